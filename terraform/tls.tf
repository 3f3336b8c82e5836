# The CAs and the one certificate of all servers.
#
# Their keys are in the state. The tls provider signs with no ephemeral key, and such a key would differ in each run:
# an apply that is cut off could leave a key that doesn't match its certificate.

locals {
  creates_tls = var.existing_tls == null
  authorities = toset(local.creates_tls ? var.certificate_authorities : [])
  server_name = "server.${var.datacenter}.consul"

  pem_texts = local.creates_tls ? {
    tls_ca   = join("", [for authority in tls_self_signed_cert.ca : authority.cert_pem])
    tls_cert = tls_locally_signed_cert.server[0].cert_pem
    tls_key  = tls_private_key.server[0].private_key_pem
  } : {}
}

resource "tls_private_key" "ca" {
  for_each = local.authorities

  algorithm   = "ECDSA"
  ecdsa_curve = "P256"
}

resource "tls_self_signed_cert" "ca" {
  for_each = local.authorities

  private_key_pem       = tls_private_key.ca[each.key].private_key_pem
  is_ca_certificate     = true
  allowed_uses          = ["cert_signing", "crl_signing", "digital_signature"]
  validity_period_hours = 3650 * 24

  subject {
    common_name = "${var.name} CA ${each.key}"
  }
}

resource "terraform_data" "certificate_revision" {
  triggers_replace = var.rotation.server_certificate
}

resource "tls_private_key" "server" {
  count = local.creates_tls ? 1 : 0

  algorithm   = "ECDSA"
  ecdsa_curve = "P256"

  lifecycle {
    replace_triggered_by = [terraform_data.certificate_revision]
  }
}

resource "tls_cert_request" "server" {
  count = local.creates_tls ? 1 : 0

  private_key_pem = tls_private_key.server[0].private_key_pem
  dns_names       = [local.server_name, "localhost"]
  ip_addresses    = ["127.0.0.1"]

  subject {
    common_name = local.server_name
  }
}

resource "tls_locally_signed_cert" "server" {
  count = local.creates_tls ? 1 : 0

  cert_request_pem      = tls_cert_request.server[0].cert_request_pem
  ca_cert_pem           = tls_self_signed_cert.ca[var.certificate_authorities[0]].cert_pem
  ca_private_key_pem    = tls_private_key.ca[var.certificate_authorities[0]].private_key_pem
  allowed_uses          = ["digital_signature", "server_auth", "client_auth"]
  validity_period_hours = var.certificate_validity_days * 24
  early_renewal_hours   = 90 * 24
}
