# One server that gets its first keys from keys.json, and an application that starts once they are there.
# docs/compose.md explains it; bin/compose-test runs and checks it.

services:
  consul:
    image: ${IMAGE:-consul-launcher}
    command: agent -server -bootstrap-expect=1
    environment:
      CONSUL_METADATA: none
      # The first election comes after 1 to 2 s, where Consul's default waits 5 to 10 s.
      CONSUL_RAFT_MULTIPLIER: "1"
    volumes: ["data:/consul/data"]
    networks: [cluster]

  # Imports only while config/ is empty, so that the next "up" keeps your edits.
  keys:
    image: ${IMAGE:-consul-launcher}
    depends_on: [consul]
    environment: {CONSUL_HTTP_ADDR: "consul:8500"}
    volumes: ["./keys.json:/keys.json:ro"]
    command:
      - consul-launcher
      - wait
      - --timeout
      - 120s
      - --
      - sh
      - -ec
      - |
        existing=$$(consul kv get -keys config/)
        [ -n "$$existing" ] || consul kv import @/keys.json
    networks: [cluster]

  # Stands for your application: it prints one key and ends.
  application:
    image: ${IMAGE:-consul-launcher}
    depends_on:
      keys:
        condition: service_completed_successfully
    environment: {CONSUL_HTTP_ADDR: "consul:8500"}
    command: consul kv get config/application/greeting
    networks: [cluster]

networks:
  cluster:

volumes:
  data:
