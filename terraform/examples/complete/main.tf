# Five servers on Graviton, and a client on each instance of the applications' cluster.
# Region and credentials come from the environment, as for the AWS CLI.

resource "aws_ecs_cluster" "applications" {
  name = "applications"
}

module "consul" {
  source = "../.."

  vpc_id     = var.vpc_id
  subnet_ids = var.subnet_ids
  image      = var.image

  servers          = 5
  architecture     = "arm64"
  existing_cluster = { arn = aws_ecs_cluster.applications.arn }

  server_environment = { CONSUL_SNAPSHOT_INTERVAL = "15m" }
  # Containers in bridge mode reach their client at Docker's gateway.
  client_environment = { CONSUL_CLIENT = "127.0.0.1 172.17.0.1" }

  tags = { Service = "consul" }
}
