output "client_security_group_id" {
  description = "The security group to add to each instance of the applications' cluster."
  value       = module.consul.client_security_group_id
}

output "management_token_command" {
  description = "A command that prints the management token."
  value       = module.consul.management_token_command
}

output "ui_command" {
  description = "A command that brings a server's UI and API to `http://localhost:8500`."
  value       = module.consul.ui_command
}
