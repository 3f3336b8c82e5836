# What the mock provider answers, where a random text would not do.

mock_data "aws_caller_identity" {
  defaults = { account_id = "123456789012" }
}

mock_data "aws_partition" {
  defaults = { partition = "aws" }
}

mock_data "aws_region" {
  defaults = { region = "eu-central-1" }
}

mock_data "aws_ssm_parameter" {
  defaults = { insecure_value = "ami-0123456789abcdef0" }
}

mock_data "aws_ecs_cluster" {
  defaults = { registered_container_instances_count = 0 }
}

mock_resource "aws_launch_template" {
  defaults = { id = "lt-0123456789abcdef0", latest_version = 1 }
}

mock_resource "aws_iam_instance_profile" {
  defaults = { arn = "arn:aws:iam::123456789012:instance-profile/server" }
}

mock_resource "aws_s3_bucket" {
  defaults = { bucket = "consul-snapshots", arn = "arn:aws:s3:::consul-snapshots" }
}

override_resource {
  target = aws_iam_role.task["server"]
  values = { arn = "arn:aws:iam::123456789012:role/server-task" }
}

override_resource {
  target = aws_iam_role.task["client"]
  values = { arn = "arn:aws:iam::123456789012:role/client-task" }
}

override_resource {
  target = aws_iam_role.execution["server"]
  values = { arn = "arn:aws:iam::123456789012:role/server-execution" }
}

override_resource {
  target = aws_iam_role.execution["client"]
  values = { arn = "arn:aws:iam::123456789012:role/client-execution" }
}
