# The secrets: NAME/server/… for servers alone, NAME/shared/… for all agents.

locals {
  secrets = {
    gossip_key       = { scope = "shared", variable = "CONSUL_ENCRYPT" }
    agent_token      = { scope = "shared", variable = "CONSUL_ACL_AGENT_TOKEN" }
    default_token    = { scope = "shared", variable = "CONSUL_ACL_DEFAULT_TOKEN" }
    tls_ca           = { scope = "shared", variable = "CONSUL_TLS_CA" }
    management_token = { scope = "server", variable = "CONSUL_ACL_MANAGEMENT_TOKEN" }
    tls_cert         = { scope = "server", variable = "CONSUL_TLS_CERT" }
    tls_key          = { scope = "server", variable = "CONSUL_TLS_KEY" }
  }
  secrets_of = {
    server = keys(local.secrets)
    client = [for key, secret in local.secrets : key if secret.scope == "shared"]
  }
  secret_variable_pattern = "^CONSUL_(ENCRYPT|.*_TOKEN|TLS_(CA|CERT|KEY))$"

  tokens         = toset(["management_token", "agent_token", "default_token"])
  random_secrets = setunion(local.tokens, ["gossip_key"])
  pem_secrets    = toset(local.creates_tls ? ["tls_ca", "tls_cert", "tls_key"] : [])

  # Other values in each run. Each goes into one secret and nowhere else, so a partial apply leaves no two that disagree.
  random_values = merge(
    { gossip_key = ephemeral.random_bytes.gossip_key.base64 },
    { for key in local.tokens : key => join("-", regex("(.{8})(.{4})(.{4})(.{4})(.{12})", ephemeral.random_bytes.token[key].hex)) },
  )

  existing_arns = local.creates_tls ? {} : {
    tls_ca   = var.existing_tls.ca_arn
    tls_cert = var.existing_tls.cert_arn
    tls_key  = var.existing_tls.key_arn
  }
  secret_arns = merge(local.existing_arns, { for key, secret in aws_secretsmanager_secret.this : key => secret.arn })

  # Tasks name a secret's version. So a rotation is a deployment, and no task gets a new key with an old certificate.
  secret_sources = merge(
    local.existing_arns,
    { for key in local.random_secrets : key => "${local.secret_arns[key]}:::${aws_secretsmanager_secret_version.random[key].version_id}" },
    { for key in local.pem_secrets : key => "${local.secret_arns[key]}:::${aws_secretsmanager_secret_version.pem[key].version_id}" },
  )
}

ephemeral "random_bytes" "gossip_key" {
  length = 32
}

ephemeral "random_bytes" "token" {
  for_each = local.tokens

  length = 16
}

resource "aws_secretsmanager_secret" "this" {
  for_each = setunion(local.random_secrets, local.pem_secrets)

  # A prefix, since the name of a deleted secret stays taken for 30 days.
  name_prefix = "${var.name}/${local.secrets[each.key].scope}/${each.key}-"
  description = "${local.secrets[each.key].variable} of ${var.name}"
  kms_key_id  = var.secrets_kms_key_arn
  tags        = var.tags
}

resource "aws_secretsmanager_secret_version" "random" {
  for_each = local.random_secrets

  secret_id                = aws_secretsmanager_secret.this[each.key].arn
  secret_string_wo         = local.random_values[each.key]
  secret_string_wo_version = var.rotation[each.key]
}

# The provider plans an update for a text that isn't known yet, and fails when it needs a replacement (its issue 47907).
resource "terraform_data" "pem_hash" {
  for_each = local.pem_secrets

  triggers_replace = sha256(local.pem_texts[each.key])
}

resource "aws_secretsmanager_secret_version" "pem" {
  for_each = local.pem_secrets

  secret_id     = aws_secretsmanager_secret.this[each.key].arn
  secret_string = local.pem_texts[each.key]

  lifecycle {
    replace_triggered_by = [terraform_data.pem_hash[each.key]]
  }
}
