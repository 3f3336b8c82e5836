# A Consul cluster as on ECS, on one machine: three servers and a client, each in a container of the launcher's image that
# asks EC2's metadata service who it is, at the address that it has on EC2. docs/compose.md explains it; bin/compose-test
# runs and checks it. Works with "docker compose" and with docker-compose 1.29.
#
#   docker compose up -d                                      the cluster; its web UI is http://localhost:8500
#   SERVERS=1 docker compose up -d server-1 client visitor    one server
#   IMDS=v1 docker compose up -d                              metadata of the old kind only, without session tokens
#   IMDS=off docker compose up -d                             no metadata: see why the launchers end

x-launcher: &launcher
  image: ${IMAGE:-consul-launcher}
  depends_on:
    ec2:
      condition: service_healthy
  # As ECS does.
  restart: on-failure
  healthcheck: &ready
    test: ["CMD", "consul-launcher", "ready"]
    interval: 2s
    timeout: 5s
    retries: 30

x-environment: &environment
  # Nothing else here is a sign of AWS, and no agent is to start without its metadata.
  CONSUL_METADATA: ec2
  # On AWS this is TAG_KEY and TAG_VALUE: Consul then asks the EC2 API, which isn't here.
  CONSUL_RETRY_JOIN: 10.213.100.11 10.213.100.12 10.213.100.13

services:
  server-1:
    <<: *launcher
    environment: &server
      <<: *environment
      CONSUL_SERVER: "true"
      BOOTSTRAP_EXPECT: ${SERVERS:-3}
      # The first election comes after 1 to 2 s, where Consul's default waits 5 to 10 s.
      CONSUL_RAFT_MULTIPLIER: "1"
    command: agent
    volumes: ["server-1:/consul/data"]
    ports: ["127.0.0.1:${PORT:-8500}:8500"]
    networks:
      metadata: {ipv4_address: 169.254.169.11}
      cluster: {ipv4_address: 10.213.100.11}

  server-2:
    <<: *launcher
    environment: *server
    command: agent
    volumes: ["server-2:/consul/data"]
    networks:
      metadata: {ipv4_address: 169.254.169.12}
      cluster: {ipv4_address: 10.213.100.12}

  server-3:
    <<: *launcher
    environment: *server
    command: agent
    volumes: ["server-3:/consul/data"]
    networks:
      metadata: {ipv4_address: 169.254.169.13}
      cluster: {ipv4_address: 10.213.100.13}

  # The agent of an instance that runs applications.
  client:
    <<: *launcher
    environment: *environment
    command: agent
    networks:
      metadata: {ipv4_address: 169.254.169.21}
      cluster: {ipv4_address: 10.213.100.21}

  # An application that waits for the client's agent and registers itself, as registrator would do it.
  web:
    image: ${IMAGE:-consul-launcher}
    depends_on:
      client:
        condition: service_started
    environment:
      CONSUL_HTTP_ADDR: 10.213.100.21:8500
    command:
      - consul-launcher
      - wait
      - --timeout
      - 120s
      - --
      - sh
      - -c
      - |
        consul services register -name=web -address=10.213.100.31 -port=8080 || exit
        while printf 'HTTP/1.0 200 OK\r\n\r\nhello from web\n' | nc -l -p 8080; do :; done
    networks:
      cluster: {ipv4_address: 10.213.100.31}

  # Finds the application by asking a server, visits it and ends.
  visitor:
    image: ${IMAGE:-consul-launcher}
    depends_on:
      web:
        condition: service_started
    command:
      - sh
      - -c
      - |
        until place=$$(wget -q -O - http://10.213.100.11:8500/v1/catalog/service/web |
          sed -n 's/.*"ServiceAddress": *"\([0-9.]*\)".*"ServicePort": *\([0-9]*\).*/\1:\2/p') && [ -n "$$place" ]
        do sleep 1; done
        echo "web is at $$place"
        # What has registered itself may not listen yet.
        until wget -q -O - "http://$$place/"; do sleep 1; done
    networks:
      cluster:

  # EC2's metadata service, as each instance sees it.
  ec2:
    image: ${MOCK_IMAGE:-consul-launcher-mock}
    build:
      context: ..
      dockerfile: src/main/image/Dockerfile
      target: mock
      args:
        IMAGE: ${IMAGE:-consul-launcher}
        JDK_IMAGE: ${JDK_IMAGE:-eclipse-temurin:25-jdk-alpine}
    command:
      - --listen
      - 0.0.0.0
      - --port
      - "80"
      - --instance
      - id=i-00000000000000001,address=10.213.100.11,caller=169.254.169.11,zone=eu-central-1a,imds=${IMDS:-v2}
      - --instance
      - id=i-00000000000000002,address=10.213.100.12,caller=169.254.169.12,zone=eu-central-1b,imds=${IMDS:-v2}
      - --instance
      - id=i-00000000000000003,address=10.213.100.13,caller=169.254.169.13,zone=eu-central-1c,imds=${IMDS:-v2}
      - --instance
      - id=i-00000000000000004,address=10.213.100.21,caller=169.254.169.21,zone=eu-central-1a,imds=${IMDS:-v2}
    healthcheck:
      test: ["CMD", "wget", "-q", "-O", "/dev/null", "http://127.0.0.1/ecs/credentials"]
      interval: 1s
      retries: 30
    networks:
      metadata: {ipv4_address: 169.254.169.254}

networks:
  cluster:
    ipam:
      config:
        - subnet: 10.213.100.0/24
  # Where metadata is on EC2. Internal, and without an address for this machine: nothing here is routed, neither to this
  # machine nor to an EC2 instance that it may be.
  metadata:
    internal: true
    driver_opts:
      com.docker.network.bridge.inhibit_ipv4: "true"
    ipam:
      config:
        - subnet: 169.254.169.0/24

volumes:
  server-1:
  server-2:
  server-3:
