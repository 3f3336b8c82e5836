# A security group for servers and one for clients.

locals {
  flows = {
    for flow in [
      { from = "server", to = "server", protocol = "tcp", port = 8300, purpose = "Raft and RPC" },
      { from = "server", to = "server", protocol = "tcp", port = 8301, purpose = "Gossip" },
      { from = "server", to = "server", protocol = "udp", port = 8301, purpose = "Gossip" },
      { from = "server", to = "server", protocol = "tcp", port = 8302, purpose = "WAN gossip" },
      { from = "server", to = "server", protocol = "udp", port = 8302, purpose = "WAN gossip" },
      { from = "server", to = "server", protocol = "tcp", port = 8500, purpose = "Launchers ask the other servers" },
      { from = "server", to = "server", protocol = "tcp", port = 8501, purpose = "Launchers ask the other servers" },
      { from = "server", to = "client", protocol = "tcp", port = 8301, purpose = "Gossip" },
      { from = "server", to = "client", protocol = "udp", port = 8301, purpose = "Gossip" },
      { from = "client", to = "server", protocol = "tcp", port = 8300, purpose = "RPC" },
      { from = "client", to = "server", protocol = "tcp", port = 8301, purpose = "Gossip" },
      { from = "client", to = "server", protocol = "udp", port = 8301, purpose = "Gossip" },
      { from = "client", to = "client", protocol = "tcp", port = 8301, purpose = "Gossip" },
      { from = "client", to = "client", protocol = "udp", port = 8301, purpose = "Gossip" },
    ] : "${flow.from}-${flow.to}-${flow.protocol}-${flow.port}" => flow
  }
}

resource "aws_security_group" "agent" {
  for_each = local.agents

  name_prefix = "${var.name}-${each.key}-"
  description = "Consul ${each.key}s"
  vpc_id      = var.vpc_id
  tags        = merge({ Name = "${var.name}-${each.key}" }, var.tags)

  lifecycle {
    create_before_destroy = true
  }
}

resource "aws_vpc_security_group_ingress_rule" "agent" {
  for_each = local.flows

  description                  = each.value.purpose
  security_group_id            = aws_security_group.agent[each.value.to].id
  referenced_security_group_id = aws_security_group.agent[each.value.from].id
  ip_protocol                  = each.value.protocol
  from_port                    = each.value.port
  to_port                      = each.value.port
  tags                         = var.tags
}

resource "aws_vpc_security_group_egress_rule" "agent" {
  for_each = local.flows

  description                  = each.value.purpose
  security_group_id            = aws_security_group.agent[each.value.from].id
  referenced_security_group_id = aws_security_group.agent[each.value.to].id
  ip_protocol                  = each.value.protocol
  from_port                    = each.value.port
  to_port                      = each.value.port
  tags                         = var.tags
}

resource "aws_vpc_security_group_egress_rule" "server" {
  description       = "AWS APIs and the registry"
  security_group_id = aws_security_group.agent["server"].id
  cidr_ipv4         = "0.0.0.0/0"
  ip_protocol       = "tcp"
  from_port         = 443
  to_port           = 443
  tags              = var.tags
}

resource "aws_vpc_security_group_ingress_rule" "api" {
  for_each = toset(var.api_cidr_blocks)

  description       = "API and UI by HTTPS"
  security_group_id = aws_security_group.agent["server"].id
  cidr_ipv4         = each.key
  ip_protocol       = "tcp"
  from_port         = 8501
  to_port           = 8501
  tags              = var.tags
}

resource "aws_vpc_security_group_ingress_rule" "ui" {
  count = length(var.ui.security_group_ids)

  description                  = "API and UI by HTTPS"
  security_group_id            = aws_security_group.agent["server"].id
  referenced_security_group_id = var.ui.security_group_ids[count.index]
  ip_protocol                  = "tcp"
  from_port                    = 8501
  to_port                      = 8501
  tags                         = var.tags
}
