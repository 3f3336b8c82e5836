# The runs share one state. AWS is a mock; the providers tls and random are real.

mock_provider "aws" {
  source = "./tests/aws"
}

variables {
  vpc_id     = "vpc-0123456789abcdef0"
  subnet_ids = ["subnet-a", "subnet-b", "subnet-c"]
  image      = "123456789012.dkr.ecr.eu-central-1.amazonaws.com/team/consul-launcher:2.1"
  alarms     = { topic_arn = "arn:aws:sns:eu-central-1:123456789012:on-call" }
  prometheus = { security_group_id = "sg-0123456789abcdef0" }
}

run "three_servers_by_default" {
  assert {
    condition     = aws_autoscaling_group.server.max_size == 3 && aws_ecs_service.server.desired_count == 3
    error_message = "Group and service must have three servers."
  }

  assert {
    condition     = aws_autoscaling_group.server.wait_for_capacity_timeout == "0" && aws_ecs_service.server.wait_for_steady_state
    error_message = "Only the service must wait: clients follow it, and the group's instances need it."
  }

  assert {
    condition = toset(aws_autoscaling_group.server.initial_lifecycle_hook[*].name) == toset([
      local.environment.server.CONSUL_LAUNCH_HOOK, local.environment.server.CONSUL_TERMINATION_HOOK,
    ])
    error_message = "Servers must complete the group's hooks."
  }

  assert {
    condition     = !aws_ecs_service.server.deployment_circuit_breaker[0].enable
    error_message = "The first deployment must wait for instances that boot slowly."
  }

  assert {
    condition     = aws_ecs_service.server.cluster != aws_ecs_service.client.cluster
    error_message = "Applications must not share the servers' cluster."
  }

  assert {
    condition     = !anytrue([for flow in local.flows : flow.from == "client" && flow.port > 8301])
    error_message = "Clients must not reach the servers' API."
  }

  assert {
    condition     = strcontains(aws_iam_role_policy.execution["client"].policy, "\"arn:aws:ecr:eu-central-1:123456789012:repository/team/consul-launcher\"")
    error_message = "ECS must be allowed to pull from the image's repository."
  }
}

run "without_a_topic_there_is_no_alarm_and_no_status_line" {
  command = plan

  variables {
    alarms = null
  }

  assert {
    condition     = length(aws_cloudwatch_metric_alarm.status) == 0 && !contains(keys(local.environment.server), "CONSUL_STATUS_LOG")
    error_message = "Alarms must be asked for."
  }
}

run "a_large_fleet_deploys_a_tenth_of_its_clients_at_once" {
  command = plan

  override_data {
    target = data.aws_ecs_cluster.client
    values = { registered_container_instances_count = 40 }
  }

  assert {
    condition     = aws_ecs_service.client.deployment_minimum_healthy_percent == 90
    error_message = "Most clients must stay."
  }
}

run "a_small_fleet_can_deploy" {
  command = plan

  override_data {
    target = data.aws_ecs_cluster.client
    values = { registered_container_instances_count = 2 }
  }

  assert {
    condition     = aws_ecs_service.client.deployment_minimum_healthy_percent == 50
    error_message = "One of two clients must be allowed to stop."
  }
}

run "there_is_no_standby_client_by_default" {
  command = plan

  assert {
    condition     = length(aws_ecs_service.standby_client) == 0 && !aws_ecs_service.client.wait_for_steady_state
    error_message = "A second reservation, and waiting for the clients, must be asked for."
  }

  assert {
    condition = alltrue([
      for task in aws_ecs_task_definition.agent : jsondecode(task.container_definitions)[0].logConfiguration.options.mode == "non-blocking"
    ])
    error_message = "No agent must wait for CloudWatch Logs."
  }
}

run "the_root_is_writable_by_default" {
  command = plan

  assert {
    condition     = !anytrue([for task in aws_ecs_task_definition.agent : can(regex("readonlyRoot|tmpfs", task.container_definitions))])
    error_message = "A read-only root must be asked for."
  }
}

run "a_read_only_root_adds_no_volume" {
  command = plan

  variables {
    read_only_root = true
    standby_client = true
  }

  assert {
    condition     = alltrue([for task in aws_ecs_task_definition.agent : jsondecode(task.container_definitions)[0].readonlyRootFilesystem])
    error_message = "Each agent must have a read-only root."
  }

  assert {
    condition = alltrue([
      for task in aws_ecs_task_definition.agent :
      length(task.volume) == 1 && jsondecode(task.container_definitions)[0].linuxParameters.tmpfs[*].containerPath == ["/consul/config", "/tmp"]
    ])
    error_message = "Secrets and temporary snapshots must stay in memory."
  }
}

run "a_standby_client_is_deployed_like_the_first" {
  variables {
    standby_client                 = true
    client_minimum_healthy_percent = 75
  }

  assert {
    condition = alltrue([
      for service in [aws_ecs_service.client, aws_ecs_service.standby_client[0]] :
      service.scheduling_strategy == "DAEMON"
    ])
    error_message = "Both services must run a task on each instance."
  }

  assert {
    condition = alltrue([
      for service in [aws_ecs_service.client, aws_ecs_service.standby_client[0]] :
      service.wait_for_steady_state && service.deployment_minimum_healthy_percent == 75
    ])
    error_message = "Each deployment must keep the same share, and end before the next begins."
  }

  assert {
    condition = [
      for name, task in aws_ecs_task_definition.agent : name if strcontains(task.container_definitions, "CONSUL_STANDBY")
    ] == ["client-standby"]
    error_message = "Only the second task must be a standby."
  }

  assert {
    condition     = startswith(jsondecode(aws_ecs_task_definition.agent["client-standby"].container_definitions)[0].healthCheck.command[1], "consul-launcher ready ||")
    error_message = "The waiting task must be healthy."
  }
}

run "a_standby_client_that_would_leave_is_refused" {
  command = plan

  variables {
    standby_client     = true
    client_environment = { CONSUL_LEAVE = "auto" }
  }

  expect_failures = [var.standby_client]
}

run "a_standby_client_in_exec_mode_is_refused" {
  command = plan

  variables {
    standby_client     = true
    client_environment = { CONSUL_LAUNCHER_MODE = "exec" }
  }

  expect_failures = [var.standby_client]
}

run "automatic_recovery_outlasts_the_termination_hook" {
  command = plan

  variables {
    server_environment = { CONSUL_QUORUM_RECOVERY = "auto" }
  }

  assert {
    condition     = local.environment.server.CONSUL_QUORUM_RECOVERY_MAX_LOSS == "5m"
    error_message = "The limit must cover the time for which the hook holds a hung instance."
  }
}

run "rotation_changes_only_what_is_asked_for" {
  variables {
    rotation                = { agent_token = 2, server_certificate = 2 }
    certificate_authorities = ["2", "1"]
  }

  override_data {
    target = data.aws_ssm_parameter.ami
    values = { insecure_value = "ami-newer" }
  }

  assert {
    condition     = [for key in local.random_secrets : key if aws_secretsmanager_secret_version.random[key].secret_string_wo_version == 2] == ["agent_token"]
    error_message = "Only the agents' token must be written again."
  }

  assert {
    condition     = length(regexall("BEGIN CERTIFICATE", aws_secretsmanager_secret_version.pem["tls_ca"].secret_string)) == 2
    error_message = "Agents must trust both CAs."
  }

  assert {
    condition     = tls_locally_signed_cert.server[0].ca_cert_pem == tls_self_signed_cert.ca["2"].cert_pem
    error_message = "The first CA must sign."
  }

  assert {
    condition     = aws_launch_template.server.image_id == "ami-0123456789abcdef0"
    error_message = "A newer AMI must not replace instances unasked."
  }
}

run "another_datacenter_is_refused" {
  command = plan

  variables {
    datacenter = "west"
  }

  expect_failures = [aws_ecs_cluster.server]
}

run "the_service_shrinks_only_after_the_group" {
  command = plan

  override_data {
    target = data.aws_ecs_cluster.server
    values = { running_tasks_count = 5 }
  }

  override_data {
    target = data.aws_instances.server
    values = { ids = ["i-1", "i-2", "i-3", "i-4", "i-5"] }
  }

  expect_failures = [aws_ecs_service.server]
}

run "a_daemon_is_no_server" {
  command = plan

  override_data {
    target = data.aws_ecs_cluster.server
    values = { running_tasks_count = 6 }
  }

  override_data {
    target = data.aws_instances.server
    values = { ids = ["i-1", "i-2", "i-3"] }
  }

  assert {
    condition     = aws_ecs_service.server.desired_count == 3
    error_message = "Three servers with a daemon beside each must be planned."
  }
}

run "more_inputs_reach_their_resources" {
  command = plan

  variables {
    quorum_recovery             = "auto"
    snapshot_restore            = "off"
    server_access               = "strict"
    existing_bucket             = { name = "kept" }
    ui                          = { target_group_arns = ["arn:aws:elasticloadbalancing:eu-central-1:123456789012:targetgroup/ui/1"], security_group_ids = ["sg-ui"] }
    instance_security_group_ids = ["sg-more"]
    instance_policy_arns        = ["arn:aws:iam::aws:policy/CloudWatchAgentServerPolicy"]
    user_data                   = "#!/bin/bash\r\necho more\r\n"
    tags                        = { team = "ours" }
  }

  assert {
    condition = [for name in ["QUORUM_RECOVERY", "QUORUM_RECOVERY_MAX_LOSS", "SNAPSHOT_RESTORE", "SERVER_ACCESS", "SNAPSHOT_URL"] :
      local.environment.server["CONSUL_${name}"]
    ] == ["auto", "5m", "off", "strict", "s3://kept/consul"]
    error_message = "The modes and the bucket must reach the servers."
  }

  assert {
    condition     = length(aws_s3_bucket.snapshots) == 0 && strcontains(aws_iam_role_policy.task["server"].policy, "arn:aws:s3:::kept/consul/*")
    error_message = "The servers must be allowed to use the existing bucket."
  }

  assert {
    condition     = length(aws_autoscaling_attachment.ui) == 1 && aws_vpc_security_group_ingress_rule.ui[0].referenced_security_group_id == "sg-ui"
    error_message = "The load balancer must reach the servers."
  }

  assert {
    condition     = contains(aws_launch_template.server.vpc_security_group_ids, "sg-more") && length(aws_iam_role_policy_attachment.more) == 1
    error_message = "The instances must get the group and the policy."
  }

  assert {
    condition     = endswith(base64decode(aws_launch_template.server.user_data), "ecs.config\n#!/bin/bash\necho more\n")
    error_message = "The user's lines must follow the module's, without a CR."
  }

  assert {
    condition     = aws_launch_template.server.tag_specifications[0].tags.team == "ours" && aws_ecs_service.client.propagate_tags == "SERVICE"
    error_message = "Disks and tasks must get the tags."
  }
}

run "five_arm_servers_with_existing_cluster_and_tls_without_snapshots" {
  command = plan

  plan_options {
    replace = [terraform_data.identity]
  }

  variables {
    servers             = 5
    architecture        = "arm64"
    datacenter          = "west"
    image               = "registry.example/consul-launcher:2.1"
    snapshots           = false
    server_environment  = { CONSUL_QUORUM_RECOVERY = "auto" }
    secrets_kms_key_arn = "arn:aws:kms:eu-central-1:123456789012:key/ours"
    existing_cluster    = { arn = "arn:aws:ecs:eu-central-1:123456789012:cluster/ours" }
    existing_tls = {
      ca_arn   = "arn:aws:secretsmanager:eu-central-1:123456789012:secret:ca-AbCdEf"
      cert_arn = "arn:aws:secretsmanager:eu-central-1:123456789012:secret:cert-AbCdEf"
      key_arn  = "arn:aws:secretsmanager:eu-central-1:123456789012:secret:key-AbCdEf"
    }
  }

  assert {
    condition     = aws_autoscaling_group.server.min_size == 5 && aws_ecs_service.server.desired_count == 5 && local.environment.server.BOOTSTRAP_EXPECT == "5"
    error_message = "Group, service and Consul must agree on five servers."
  }

  assert {
    condition     = aws_launch_template.server.instance_type == "t4g.small" && strcontains(data.aws_ssm_parameter.ami.name, "/arm64/")
    error_message = "Instance type and AMI must be for arm64."
  }

  assert {
    condition     = length(aws_ecs_cluster.client) == 0 && output.client_cluster_name == "ours"
    error_message = "Clients must run in the existing cluster."
  }

  assert {
    condition     = output.snapshot_bucket == null && !can(local.environment.server.CONSUL_SNAPSHOT_URL) && !strcontains(aws_iam_role_policy.task["server"].policy, "s3:")
    error_message = "Nothing of snapshots must be left."
  }

  assert {
    condition     = length(tls_private_key.ca) + length(tls_private_key.server) == 0
    error_message = "No key must be in the state."
  }

  assert {
    condition     = [for agent in local.agents : agent if strcontains(aws_iam_role_policy.execution[agent].policy, var.existing_tls.key_arn)] == ["server"]
    error_message = "Only servers must read the existing key."
  }

  assert {
    condition     = strcontains(aws_iam_role_policy.execution["client"].policy, "kms:Decrypt") && !strcontains(aws_iam_role_policy.execution["client"].policy, "ecr:")
    error_message = "ECS needs the KMS key here, and nothing of ECR."
  }

  assert {
    condition     = contains(jsondecode(aws_ecs_task_definition.agent["client"].container_definitions)[0].command, "-datacenter=west")
    error_message = "The datacenter must reach the task."
  }

  assert {
    condition     = contains(jsondecode(aws_ecs_task_definition.agent["server"].container_definitions)[0].environment, { name = "CONSUL_QUORUM_RECOVERY", value = "auto" })
    error_message = "The user's variables must beat the module's."
  }
}

run "wrong_inputs_are_refused" {
  command = plan

  variables {
    servers            = 4
    datacenter         = "DC 1"
    client_environment = { CONSUL_ACL_MANAGEMENT_TOKEN = "secret" }
    existing_cluster   = { arn = "ours" }
    existing_tls = {
      ca_arn   = "arn:aws:secretsmanager:eu-central-1:123456789012:secret:all-AbCdEf"
      cert_arn = "arn:aws:secretsmanager:eu-central-1:123456789012:secret:all-AbCdEf"
      key_arn  = "arn:aws:secretsmanager:eu-central-1:123456789012:secret:all-AbCdEf"
    }
  }

  expect_failures = [var.servers, var.datacenter, var.client_environment, var.existing_cluster, var.existing_tls]
}

run "a_bucket_url_a_small_disk_and_cloud_config_are_refused" {
  command = plan

  variables {
    existing_bucket = { name = "s3://kept" }
    volume_size     = 20
    user_data       = "#cloud-config\npackages: [jq]\n"
  }

  expect_failures = [var.existing_bucket, var.volume_size, var.user_data]
}

run "a_bucket_arn_a_fraction_of_a_gib_and_base64_are_refused" {
  command = plan

  variables {
    existing_bucket = { name = "arn:aws:s3:::kept" }
    volume_size     = 30.5
    user_data       = base64encode("echo more")
  }

  expect_failures = [var.existing_bucket, var.volume_size, var.user_data]
}

run "a_bucket_prefix_and_another_interpreter_are_refused" {
  command = plan

  variables {
    existing_bucket = { name = "kept/prefix" }
    user_data       = "#!/usr/bin/env python3\nprint('more')\n"
  }

  expect_failures = [var.existing_bucket, var.user_data]
}

run "compressed_user_data_is_refused" {
  command = plan

  variables {
    user_data = base64gzip("echo more")
  }

  expect_failures = [var.user_data]
}

run "a_small_disk_for_another_ami_and_a_command_of_one_word_are_accepted" {
  command = plan

  variables {
    ami_id      = "ami-small"
    volume_size = 20
    user_data   = "/usr/bin/foo"
  }

  assert {
    condition     = aws_launch_template.server.block_device_mappings[0].ebs[0].volume_size == 20
    error_message = "The size of another AMI is unknown."
  }
}

run "subnets_in_one_zone_are_refused" {
  command = plan

  override_data {
    target = data.aws_subnet.server
    values = { availability_zone = "eu-central-1a" }
  }

  expect_failures = [aws_autoscaling_group.server]
}

# The example's cluster has no ARN until it is applied.
run "example_can_be_planned" {
  command = plan

  module {
    source = "./examples/complete"
  }
}
