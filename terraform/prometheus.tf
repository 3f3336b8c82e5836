# Consul's own metrics of the servers, for Prometheus: docs/prometheus.md.

locals {
  prometheus_flags = var.prometheus == null ? [] : [
    "-hcl=telemetry { prometheus_retention_time = \"2h\", disable_hostname = true }",
  ]
}

resource "aws_vpc_security_group_ingress_rule" "prometheus" {
  count = var.prometheus == null ? 0 : 1

  description                  = "Metrics by HTTPS"
  security_group_id            = aws_security_group.agent["server"].id
  referenced_security_group_id = var.prometheus.security_group_id
  ip_protocol                  = "tcp"
  from_port                    = 8501
  to_port                      = 8501
  tags                         = var.tags
}
