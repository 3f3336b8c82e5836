# For promtool test rules.
rule_files: [../../../../docs/prometheus-rules.yaml]
tests:
  # An election is no outage. A lost leader is one, until there is a new one.
  - interval: 1m
    input_series:
      - series: consul_server_isLeader{job="consul-servers",instance="a"}
        values: 1 0 0 0 0 0 0 0 0 0
      - series: consul_server_isLeader{job="consul-servers",instance="b"}
        values: 0 0 1 1 0 0 0 0 1 1
    alert_rule_test:
      - eval_time: 1m
        alertname: ConsulNoLeader
        exp_alerts: []
      - eval_time: 5m
        alertname: ConsulNoLeader
        exp_alerts: []
      - eval_time: 6m
        alertname: ConsulNoLeader
        exp_alerts: [{exp_annotations: {runbook: no-leader}}]
      - eval_time: 8m
        alertname: ConsulNoLeader
        exp_alerts: []
  # Only the leader tells the tolerance.
  - interval: 1m
    input_series:
      - series: consul_server_isLeader{job="consul-servers",instance="a"}
        values: 1+0x20
      - series: consul_server_isLeader{job="consul-servers",instance="b"}
        values: 0+0x20
      - series: consul_autopilot_failure_tolerance{job="consul-servers",instance="a"}
        values: 0+0x17 1 1 1
      - series: consul_autopilot_failure_tolerance{job="consul-servers",instance="b"}
        values: 1+0x20
    alert_rule_test:
      - eval_time: 14m
        alertname: ConsulNoTolerance
        exp_alerts: []
      - eval_time: 16m
        alertname: ConsulNoTolerance
        exp_alerts: [{exp_annotations: {runbook: no-tolerance}}]
      - eval_time: 19m
        alertname: ConsulNoTolerance
        exp_alerts: []
  # A follower's tolerance is 0 until its autopilot has reported one.
  - interval: 1m
    input_series:
      - series: consul_server_isLeader{job="consul-servers",instance="a"}
        values: 1+0x20
      - series: consul_server_isLeader{job="consul-servers",instance="b"}
        values: 0+0x20
      - series: consul_autopilot_failure_tolerance{job="consul-servers",instance="a"}
        values: 1+0x20
      - series: consul_autopilot_failure_tolerance{job="consul-servers",instance="b"}
        values: 0+0x20
    alert_rule_test:
      - eval_time: 16m
        alertname: ConsulNoTolerance
        exp_alerts: []
  # One server has 10 days left, and is renewed.
  - interval: 1m
    input_series:
      - series: consul_agent_tls_cert_expiry{job="consul-servers",instance="a"}
        values: 864000+0x4 31536000
      - series: consul_agent_tls_cert_expiry{job="consul-servers",instance="b"}
        values: 31536000+0x5
    alert_rule_test:
      - eval_time: 4m
        alertname: ConsulCertificate
        exp_alerts: [{exp_annotations: {runbook: certificate}}]
      - eval_time: 5m
        alertname: ConsulCertificate
        exp_alerts: []
  # A tool renews a certificate of three days, and then fails to.
  - interval: 1m
    input_series:
      - series: consul_agent_tls_cert_expiry{job="consul-servers",instance="a"}
        values: 86400 259200-60x9 20000-60x5
    alert_rule_test:
      - eval_time: 9m
        alertname: ConsulCertificate
        exp_alerts: []
      - eval_time: 15m
        alertname: ConsulCertificate
        exp_alerts: [{exp_annotations: {runbook: certificate}}]
  # A server without a certificate shows 0, and one that can't read its certificate NaN.
  - interval: 1m
    input_series:
      - series: consul_agent_tls_cert_expiry{job="consul-servers",instance="a"}
        values: 0+0x5
      - series: consul_agent_tls_cert_expiry{job="consul-servers",instance="b"}
        values: NaN NaN NaN NaN NaN NaN
    alert_rule_test:
      - eval_time: 4m
        alertname: ConsulCertificate
        exp_alerts: []
  # Neither hides another server's expired certificate.
  - interval: 1m
    input_series:
      - series: consul_agent_tls_cert_expiry{job="consul-servers",instance="a"}
        values: 0+0x5
      - series: consul_agent_tls_cert_expiry{job="consul-servers",instance="b"}
        values: NaN NaN NaN NaN NaN NaN
      - series: consul_agent_tls_cert_expiry{job="consul-servers",instance="c"}
        values: -3600+0x5
    alert_rule_test:
      - eval_time: 4m
        alertname: ConsulCertificate
        exp_alerts: [{exp_annotations: {runbook: certificate}}]
  # No server is scraped for a while.
  - interval: 1m
    input_series:
      - series: consul_server_isLeader{job="consul-servers",instance="a"}
        values: 1 stale _x7 1
    alert_rule_test:
      - eval_time: 5m
        alertname: ConsulSilence
        exp_alerts: []
      - eval_time: 7m
        alertname: ConsulSilence
        exp_alerts: [{exp_labels: {job: consul-servers}, exp_annotations: {runbook: silence}}]
      - eval_time: 10m
        alertname: ConsulSilence
        exp_alerts: []
