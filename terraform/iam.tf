# Servers and clients each have a task role, for launcher and Consul, and an execution role, with which ECS starts them.

locals {
  tasks_trust = jsonencode({
    Version = "2012-10-17"
    Statement = [{
      Effect    = "Allow"
      Principal = { Service = "ecs-tasks.amazonaws.com" }
      Action    = "sts:AssumeRole"
      Condition = { StringEquals = { "aws:SourceAccount" = local.account } }
    }]
  })

  # IAM can't restrict the Describe actions to a resource.
  find_servers = [{ Effect = "Allow", Action = ["ec2:DescribeInstances"], Resource = ["*"] }]

  complete_hooks = [
    { Effect = "Allow", Action = ["autoscaling:DescribeLifecycleHooks"], Resource = ["*"] },
    {
      Effect = "Allow"
      Action = ["autoscaling:CompleteLifecycleAction", "autoscaling:RecordLifecycleActionHeartbeat"]
      # By name: a reference would make the service depend on the group.
      Resource = ["arn:${local.partition}:autoscaling:${local.region}:${local.account}:autoScalingGroup:*:autoScalingGroupName/${local.group_name}"]
    },
  ]

  # For the whole bucket: without that right to list, S3 answers a missing object with 403.
  keep_snapshots = flatten([for arn in local.bucket_arns : [
    { Effect = "Allow", Action = ["s3:ListBucket"], Resource = [arn] },
    { Effect = "Allow", Action = ["s3:GetObject", "s3:PutObject", "s3:DeleteObject"], Resource = ["${arn}/${local.snapshot_prefix}/*"] },
  ]])

  task_statements = {
    server = concat(local.find_servers, local.complete_hooks, local.keep_snapshots)
    client = local.find_servers
  }

  # One repository if the image is in ECR, else none.
  ecr_repositories = regexall("^(?P<account>[0-9]{12})\\.dkr[.-]ecr(?:-fips)?\\.(?P<region>[^.]+)\\.[^/]+/(?P<name>[^:@]+)", var.image)

  pull_image = flatten([for repository in local.ecr_repositories : [
    { Effect = "Allow", Action = ["ecr:GetAuthorizationToken"], Resource = ["*"] },
    {
      Effect   = "Allow"
      Action   = ["ecr:BatchCheckLayerAvailability", "ecr:BatchGetImage", "ecr:GetDownloadUrlForLayer"]
      Resource = ["arn:${local.partition}:ecr:${repository.region}:${repository.account}:repository/${repository.name}"]
    },
  ]])

  decrypt_secrets = [for arn in compact([var.secrets_kms_key_arn]) : {
    Effect    = "Allow"
    Action    = ["kms:Decrypt"]
    Resource  = [arn]
    Condition = { StringEquals = { "kms:ViaService" = "secretsmanager.${local.region}.amazonaws.com" } }
  }]
}

resource "aws_iam_role" "task" {
  for_each = local.agents

  name_prefix          = "${var.name}-${each.key}-task-"
  assume_role_policy   = local.tasks_trust
  permissions_boundary = var.permissions_boundary_arn
  tags                 = var.tags
}

resource "aws_iam_role_policy" "task" {
  for_each = local.agents

  name   = "consul"
  role   = aws_iam_role.task[each.key].name
  policy = jsonencode({ Version = "2012-10-17", Statement = local.task_statements[each.key] })
}

resource "aws_iam_role" "execution" {
  for_each = local.agents

  name_prefix          = "${var.name}-${each.key}-execution-"
  assume_role_policy   = local.tasks_trust
  permissions_boundary = var.permissions_boundary_arn
  tags                 = var.tags
}

resource "aws_iam_role_policy" "execution" {
  for_each = local.agents

  name = "start-task"
  role = aws_iam_role.execution[each.key].name
  policy = jsonencode({
    Version = "2012-10-17"
    Statement = concat(local.pull_image, local.decrypt_secrets, [
      {
        Effect   = "Allow"
        Action   = ["secretsmanager:GetSecretValue"]
        Resource = [for key in local.secrets_of[each.key] : local.secret_arns[key]]
      },
      {
        Effect   = "Allow"
        Action   = ["logs:CreateLogStream", "logs:PutLogEvents"]
        Resource = ["${aws_cloudwatch_log_group.agent[each.key].arn}:*"]
      },
    ])
  })
}

resource "aws_iam_role" "instance" {
  name_prefix          = "${var.name}-server-instance-"
  permissions_boundary = var.permissions_boundary_arn
  tags                 = var.tags

  assume_role_policy = jsonencode({
    Version   = "2012-10-17"
    Statement = [{ Effect = "Allow", Principal = { Service = "ec2.amazonaws.com" }, Action = "sts:AssumeRole" }]
  })
}

resource "aws_iam_instance_profile" "server" {
  name_prefix = "${var.name}-server-"
  role        = aws_iam_role.instance.name
  tags        = var.tags
}

resource "aws_iam_role_policy_attachment" "ecs_agent" {
  role       = aws_iam_role.instance.name
  policy_arn = "arn:${local.partition}:iam::aws:policy/service-role/AmazonEC2ContainerServiceforEC2Role"
}

resource "aws_iam_role_policy_attachment" "more" {
  count = length(var.instance_policy_arns)

  role       = aws_iam_role.instance.name
  policy_arn = var.instance_policy_arns[count.index]
}

# Sessions alone. AWS's managed policy for them also reads every parameter of the account.
resource "aws_iam_role_policy" "session_manager" {
  count = var.session_manager ? 1 : 0

  name = "session-manager"
  role = aws_iam_role.instance.name
  policy = jsonencode({
    Version = "2012-10-17"
    Statement = [{
      Effect = "Allow"
      Action = [
        "ssm:UpdateInstanceInformation",
        "ssmmessages:CreateControlChannel",
        "ssmmessages:CreateDataChannel",
        "ssmmessages:OpenControlChannel",
        "ssmmessages:OpenDataChannel",
      ]
      Resource = ["*"]
    }]
  })
}
