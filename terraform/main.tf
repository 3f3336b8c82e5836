# The ECS clusters, task definitions and services.

data "aws_caller_identity" "current" {}
data "aws_partition" "current" {}
data "aws_region" "current" {}

locals {
  account   = data.aws_caller_identity.current.account_id
  partition = data.aws_partition.current.partition
  region    = data.aws_region.current.region

  agents = toset(["server", "client"])

  # The task definitions, each with the agent whose roles, secrets and settings it has.
  tasks = merge({ server = "server", client = "client" }, var.standby_client ? { client-standby = "client" } : {})

  # Limits, health checks, volumes and timeouts are those of the documented task definitions, of which these are copies.
  example_tasks      = { for task in keys(local.tasks) : task => jsondecode(file("${path.module}/tasks/${task}-task.json")) }
  example_containers = { for task, definition in local.example_tasks : task => one(definition.containerDefinitions) }

  command = {
    server = concat(["agent", "-server", "-datacenter=${var.datacenter}"], local.prometheus_flags)
    client = ["agent", "-datacenter=${var.datacenter}"]
  }
  chosen_memory = { server = var.server_memory, client = var.client_memory }
  memory        = { for task, agent in local.tasks : task => coalesce(local.chosen_memory[agent], local.example_containers[task].memory) }

  # What read_only_root adds to a container. The configuration and temporary snapshots hold secrets, so both are in memory:
  # even a task's own volume stays on the disk until the ECS agent cleans up. Sizes are limits in MiB, not reservations.
  read_only_root = {
    for task, memory in local.memory : task => {
      readonlyRootFilesystem = true
      linuxParameters = {
        tmpfs = [
          { containerPath = "/consul/config", size = 16 },
          { containerPath = "/tmp", size = floor(memory / 2) },
        ]
      }
    }
  }

  common_environment = {
    AWS_REGION        = local.region
    CONSUL_ACL_POLICY = "deny"
    TAG_KEY           = local.join_tag.key
    TAG_VALUE         = local.join_tag.value
  }
  server_environment = {
    BOOTSTRAP_EXPECT         = tostring(var.servers)
    CONSUL_AUTOSCALING_GROUP = local.group_name
    CONSUL_LAUNCH_HOOK       = local.launch_hook
    CONSUL_TERMINATION_HOOK  = local.termination_hook
  }
  snapshot_environment = var.snapshots ? { CONSUL_SNAPSHOT_URL = "s3://${local.bucket}/${local.snapshot_prefix}" } : {}

  modes = {
    CONSUL_QUORUM_RECOVERY  = var.quorum_recovery
    CONSUL_SERVER_ACCESS    = var.server_access
    CONSUL_SNAPSHOT_RESTORE = var.snapshot_restore
  }
  chosen_environment = merge({ for name, mode in local.modes : name => mode if mode != null }, var.server_environment)

  # The hook holds a hung instance for 120 s, and EC2 says terminated a minute later. That time counts as possible loss.
  recovers_by_itself   = lower(lookup(local.chosen_environment, "CONSUL_QUORUM_RECOVERY", "")) == "auto"
  recovery_environment = local.recovers_by_itself ? { CONSUL_QUORUM_RECOVERY_MAX_LOSS = "5m" } : {}

  example_environment = {
    for task, container in local.example_containers : task => { for pair in container.environment : pair.name => pair.value }
  }
  environment = {
    server = merge(
      local.common_environment,
      local.server_environment,
      local.snapshot_environment,
      local.recovery_environment,
      local.status_environment,
      local.chosen_environment,
    )
    client = merge(local.common_environment, var.client_environment)
  }

  client_cluster_arn = var.existing_cluster == null ? aws_ecs_cluster.client[0].arn : var.existing_cluster.arn
}

# What the cluster was made with. Another name replaces all servers at once, and another datacenter parts them.
resource "terraform_data" "identity" {
  input = "${var.name} in ${var.datacenter}"

  lifecycle {
    ignore_changes = [input]
  }
}

# The servers' own cluster. In a shared one ECS would place applications on the instances that hold Consul's secrets.
resource "aws_ecs_cluster" "server" {
  name = "${var.name}-server"
  tags = var.tags

  lifecycle {
    precondition {
      condition     = terraform_data.identity.output == "${var.name} in ${var.datacenter}"
      error_message = "This cluster is ${terraform_data.identity.output}, and a new name or datacenter ends it. See 'Changes' in the module's README."
    }
  }
}

data "aws_ecs_cluster" "server" {
  cluster_name = aws_ecs_cluster.server.name
}

resource "aws_ecs_cluster" "client" {
  count = var.existing_cluster == null ? 1 : 0

  name = var.name
  tags = var.tags
}

resource "aws_cloudwatch_log_group" "agent" {
  for_each = local.agents

  name              = "/ecs/${var.name}/${each.key}"
  retention_in_days = var.log_retention_days
  tags              = var.tags
}

resource "aws_ecs_task_definition" "agent" {
  for_each = local.tasks

  family                   = "${var.name}-${each.key}"
  network_mode             = local.example_tasks[each.key].networkMode
  requires_compatibilities = local.example_tasks[each.key].requiresCompatibilities
  task_role_arn            = aws_iam_role.task[each.value].arn
  execution_role_arn       = aws_iam_role.execution[each.value].arn
  tags                     = var.tags

  # Earlier revisions are the way back.
  skip_destroy = true

  container_definitions = jsonencode([merge(local.example_containers[each.key], var.read_only_root ? local.read_only_root[each.key] : null, {
    image       = var.image
    command     = local.command[each.value]
    memory      = local.memory[each.key]
    environment = [for name, value in merge(local.example_environment[each.key], local.environment[each.value]) : { name = name, value = value }]
    secrets     = [for key in local.secrets_of[each.value] : { name = local.secrets[key].variable, valueFrom = local.secret_sources[key] }]
    logConfiguration = {
      logDriver = "awslogs"
      options = merge(local.example_containers[each.key].logConfiguration.options, {
        awslogs-group         = aws_cloudwatch_log_group.agent[each.value].name
        awslogs-region        = local.region
        awslogs-stream-prefix = each.key
      })
    }
  })])

  dynamic "volume" {
    for_each = local.example_tasks[each.key].volumes

    content {
      name      = volume.value.name
      host_path = volume.value.host.sourcePath
    }
  }
}

# Each number alone can be too high: a daemon adds tasks, and a replacement adds an instance for some minutes.
locals {
  running_servers = min(data.aws_ecs_cluster.server.running_tasks_count, length(data.aws_instances.server.ids))
}

# The image that is deployed while the first instances boot. Empty for a cluster that had instances already.
resource "terraform_data" "first_boot" {
  input            = length(data.aws_instances.server.ids) == 0 ? var.image : ""
  triggers_replace = local.group_name

  lifecycle {
    ignore_changes = [input]
  }
}

# Must not depend on the group, whose instances are in service only once the servers run.
resource "aws_ecs_service" "server" {
  name            = "${var.name}-server"
  cluster         = aws_ecs_cluster.server.arn
  task_definition = aws_ecs_task_definition.agent["server"].arn
  desired_count   = var.servers
  launch_type     = "EC2"
  propagate_tags  = "SERVICE"
  tags            = var.tags

  # One server at a time. 67 % of three rounds up to three and would block every deployment.
  deployment_minimum_healthy_percent = 66
  deployment_maximum_percent         = 100
  availability_zone_rebalancing      = "DISABLED"

  # Clients get a new image or token only after the servers have worked with it.
  wait_for_steady_state = true

  # Three tasks that find no instance trip the breaker, so only the timeout ends a deployment of the first image:
  # https://repost.aws/knowledge-center/ecs-troubleshoot-deployment-failures
  # No rollback: an older Consul may not read a newer one's data.
  # The block is dynamic for an image that the plan doesn't know. The provider would plan an unknown `enable` as false.
  dynamic "deployment_circuit_breaker" {
    for_each = var.image == terraform_data.first_boot.input ? [false] : [true]

    content {
      enable   = deployment_circuit_breaker.value
      rollback = false
    }
  }

  placement_constraints {
    type = "distinctInstance"
  }

  timeouts {
    create = "30m"
    update = "60m"
  }

  lifecycle {
    # ECS and the group would each choose two servers to end, and not the same two.
    precondition {
      condition     = local.running_servers <= var.servers
      error_message = "More than ${var.servers} servers run, so the group has to shrink first. See 'Changes' in the module's README."
    }
  }

  depends_on = [aws_iam_role_policy.execution, aws_iam_role_policy.task]
}

module "server_deployment" {
  source = "./deployment"

  service    = aws_ecs_service.server
  depends_on = [aws_ecs_service.server]
}

data "aws_ecs_cluster" "client" {
  cluster_name = basename(local.client_cluster_arn)
}

# ECS rounds the clients that must stay up, so a share that is too high for a small fleet blocks every deployment.
# This one still lets one client go when the fleet has halved since the last apply.
locals {
  smallest_fleet = max(2, floor(data.aws_ecs_cluster.client.registered_container_instances_count / 2))
  client_percent = min(90, floor(100 * (local.smallest_fleet - 1) / local.smallest_fleet))
}

resource "aws_ecs_service" "client" {
  name                               = "${var.name}-client"
  cluster                            = local.client_cluster_arn
  task_definition                    = aws_ecs_task_definition.agent["client"].arn
  scheduling_strategy                = "DAEMON"
  launch_type                        = "EC2"
  propagate_tags                     = "SERVICE"
  deployment_minimum_healthy_percent = coalesce(var.client_minimum_healthy_percent, local.client_percent)
  tags                               = var.tags

  # The standby is deployed only after this deployment has succeeded.
  wait_for_steady_state = var.standby_client

  timeouts {
    create = "30m"
    update = "60m"
  }

  depends_on = [module.server_deployment]
}

module "client_deployment" {
  source = "./deployment"
  count  = var.standby_client ? 1 : 0

  service    = aws_ecs_service.client
  depends_on = [aws_ecs_service.client]
}

# A second task on each instance, which runs Consul while the first is away.
resource "aws_ecs_service" "standby_client" {
  count = var.standby_client ? 1 : 0

  name                               = "${var.name}-client-standby"
  cluster                            = local.client_cluster_arn
  task_definition                    = aws_ecs_task_definition.agent["client-standby"].arn
  scheduling_strategy                = "DAEMON"
  launch_type                        = "EC2"
  propagate_tags                     = "SERVICE"
  deployment_minimum_healthy_percent = aws_ecs_service.client.deployment_minimum_healthy_percent
  tags                               = var.tags

  # The next apply may deploy the clients again, which needs their standby.
  wait_for_steady_state = true

  timeouts {
    create = "30m"
    update = "60m"
  }

  depends_on = [module.client_deployment]
}

module "standby_client_deployment" {
  source = "./deployment"
  count  = var.standby_client ? 1 : 0

  service    = aws_ecs_service.standby_client[0]
  depends_on = [aws_ecs_service.standby_client]
}
