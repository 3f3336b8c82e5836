# Alerts on Consul's own metrics: docs/prometheus.md. Each names its section of docs/runbook.md.
groups:
  - name: consul-servers
    rules:
      - alert: ConsulNoLeader
        expr: max(consul_server_isLeader{job="consul-servers"}) < 1
        for: 2m
        annotations:
          runbook: no-leader
      # A former leader can go on showing its last value.
      # In a quiet cluster autopilot can count a stalled voter for half an hour or more.
      - alert: ConsulNoTolerance
        expr: max(consul_autopilot_failure_tolerance{job="consul-servers"} and on (instance) consul_server_isLeader == 1) < 1
        for: 15m
        annotations:
          runbook: no-tolerance
      # A server without a certificate shows 0. An expired certificate gives a negative number.
      # Consul doesn't show a certificate's lifetime. After a renewal, which is a change but no decrease, the highest
      # value stands for it.
      - alert: ConsulCertificate
        expr: |
          min(consul_agent_tls_cert_expiry{job="consul-servers"} != 0) < 30 * 24 * 3600
          unless (
            min(consul_agent_tls_cert_expiry{job="consul-servers"} != 0)
              > max(max_over_time(consul_agent_tls_cert_expiry{job="consul-servers"}[15d])) / 10
            and
            max(changes(consul_agent_tls_cert_expiry{job="consul-servers"}[15d])
              - resets(consul_agent_tls_cert_expiry{job="consul-servers"}[15d])) > 0
          )
        for: 3m
        annotations:
          runbook: certificate
      - alert: ConsulSilence
        expr: absent(consul_server_isLeader{job="consul-servers"})
        for: 5m
        annotations:
          runbook: silence
