variable "vpc_id" {
  description = "The VPC of servers and clients."
  type        = string
  nullable    = false
}

variable "subnet_ids" {
  description = "The servers' subnets, in at least three zones, with a way out to AWS's APIs and to the image's registry."
  type        = list(string)
  nullable    = false

  validation {
    condition     = length(var.subnet_ids) >= 3
    error_message = "Give at least three subnets, so that a majority of the servers survives the loss of a zone."
  }
}

variable "image" {
  description = "The launcher's image, in ECR or in a public registry. Give each build a tag of its own."
  type        = string
  nullable    = false

  validation {
    condition     = can(regex("^\\S+$", var.image))
    error_message = "The image's name must not be empty or have blanks."
  }
}

variable "name" {
  description = "The beginning of all resources' names. Unique in the account and region."
  type        = string
  default     = "consul"
  nullable    = false

  validation {
    condition     = can(regex("^[a-z][a-z0-9-]{0,19}$", var.name))
    error_message = "The name must begin with a letter and have at most 20 lower-case letters, digits and hyphens."
  }
}

variable "datacenter" {
  description = "Consul's datacenter. It can't be changed in a cluster that has data."
  type        = string
  default     = "dc1"
  nullable    = false

  validation {
    condition     = can(regex("^[a-z0-9][a-z0-9-]{0,49}$", var.datacenter))
    error_message = "The datacenter is part of a host name: at most 50 lower-case letters, digits and hyphens."
  }
}

variable "servers" {
  description = "The number of servers: 3 or 5."
  type        = number
  default     = 3
  nullable    = false

  validation {
    condition     = contains([3, 5], var.servers)
    error_message = "There must be 3 or 5 servers."
  }
}

variable "existing_cluster" {
  description = "An ECS cluster of yours, whose instances get the clients. Without it the module creates one."
  type        = object({ arn = string })
  default     = null

  validation {
    condition     = var.existing_cluster == null || can(regex("^arn:[^:]+:ecs:.+:cluster/.+$", var.existing_cluster.arn))
    error_message = "Give the cluster's ARN, not its name."
  }
}

variable "architecture" {
  description = "The servers' processor: `x86_64` or `arm64`. The image must exist for it."
  type        = string
  default     = "x86_64"
  nullable    = false

  validation {
    condition     = contains(["x86_64", "arm64"], var.architecture)
    error_message = "The architecture must be x86_64 or arm64."
  }
}

variable "instance_type" {
  description = "The servers' instance type. Without it `t3.small`, or `t4g.small` for arm64."
  type        = string
  default     = null
}

variable "ami_id" {
  description = "An AMI with the ECS agent and the root device `/dev/xvda`. Without it the ECS-optimized Amazon Linux 2023."
  type        = string
  default     = null
}

variable "ami_revision" {
  description = "Raise it to move the servers to the newest ECS-optimized AMI."
  type        = number
  default     = 1
  nullable    = false
}

variable "volume_size" {
  description = "GiB of a server's encrypted disk. At least the AMI's size, which is 30 without `ami_id`."
  type        = number
  default     = 30
  nullable    = false

  validation {
    condition     = var.volume_size >= (var.ami_id == null ? 30 : 1) && floor(var.volume_size) == var.volume_size
    error_message = "Give a whole number of GiB. EC2 launches no instance with a disk that is smaller than its AMI, and the ECS-optimized one has 30 GiB."
  }
}

variable "instance_security_group_ids" {
  description = "More security groups for the servers' instances."
  type        = list(string)
  default     = []
  nullable    = false
}

variable "instance_policy_arns" {
  description = "More managed policies for the servers' instances."
  type        = list(string)
  default     = []
  nullable    = false
}

variable "user_data" {
  description = "Lines of sh that a server's instance runs at its first boot, after the module's. Plain text: neither Base64 nor cloud-config."
  type        = string
  default     = ""
  nullable    = false

  validation {
    condition     = !can(regex("(?i)^\\s*(#cloud-config|#include|## template:|Content-Type:|MIME-Version:)", var.user_data))
    error_message = "The lines are appended to a shell script, so cloud-init's other formats, such as #cloud-config or MIME, have no effect. Give lines of sh."
  }

  validation {
    condition     = !startswith(trimspace(var.user_data), "#!") || can(regex("^\\s*#!.*\\b(ba|da)?sh\\b", var.user_data))
    error_message = "The lines are appended to a shell script, so their #! line can't choose another interpreter. Give lines of sh."
  }

  # H4sI is how gzip begins in Base64. A command of one word may be valid Base64, but not of a text with a blank or a newline.
  validation {
    condition     = !startswith(var.user_data, "H4sI") && !can(regex("\\s", base64decode(var.user_data)))
    error_message = "This is Base64. Give the lines as plain text, as by file() in the place of filebase64(): the module encodes them."
  }
}

variable "server_memory" {
  description = "MiB for a server's task. Without it as in `server-task.json`."
  type        = number
  default     = null
}

variable "client_memory" {
  description = "MiB for a client's task. Without it as in `client-task.json`."
  type        = number
  default     = null
}

variable "client_minimum_healthy_percent" {
  description = "The share of clients that stays during a deployment. Without it 50 to 90, by the cluster's number of instances. With a single instance it must be 0."
  type        = number
  default     = null

  validation {
    condition     = var.client_minimum_healthy_percent == null ? true : var.client_minimum_healthy_percent >= 0 && var.client_minimum_healthy_percent < 100
    error_message = "The share must be from 0 to 99: an old client has to stop before the new one starts."
  }
}

variable "standby_client" {
  description = "Whether each instance gets [a second client](#a-standby-client), which takes over when the first stops. It doubles the clients' reservation."
  type        = bool
  default     = false
  nullable    = false

  validation {
    condition     = !(var.standby_client && strcontains(lower(lookup(var.client_environment, "CONSUL_LAUNCHER_MODE", "")), "exec"))
    error_message = "A standby client doesn't work in exec mode: remove CONSUL_LAUNCHER_MODE from client_environment."
  }

  validation {
    condition     = !var.standby_client || contains(["with-instance", "never"], lower(lookup(var.client_environment, "CONSUL_LEAVE", "never")))
    error_message = "With a standby client no agent may leave at a handover: remove CONSUL_LEAVE from client_environment."
  }
}

variable "read_only_root" {
  description = "Whether the agents' containers have [a read-only root file system](#a-read-only-root-file-system)."
  type        = bool
  default     = false
  nullable    = false
}

variable "server_access" {
  description = "`shared`, or `strict`: [what a client's tokens allow at a server](../docs/acl.md#between-clients-and-servers). Without it `shared`."
  type        = string
  default     = null

  validation {
    condition     = contains(["shared", "strict"], coalesce(var.server_access, "shared"))
    error_message = "The mode must be one of shared, strict."
  }
}

variable "quorum_recovery" {
  description = "`advise`, `auto` or `off`: who [recovers a lost quorum](../docs/recovery.md). Without it `advise`."
  type        = string
  default     = null

  validation {
    condition     = contains(["advise", "auto", "off"], coalesce(var.quorum_recovery, "advise"))
    error_message = "The mode must be one of advise, auto, off."
  }
}

variable "snapshot_restore" {
  description = "`advise`, `auto` or `off`: who [restores a lost cluster](../docs/snapshots.md). Without it `auto`."
  type        = string
  default     = null

  validation {
    condition     = contains(["advise", "auto", "off"], coalesce(var.snapshot_restore, "auto"))
    error_message = "The mode must be one of advise, auto, off."
  }
}

variable "server_environment" {
  description = "More variables for the servers, which beat the module's. No secrets."
  type        = map(string)
  default     = {}
  nullable    = false

  validation {
    condition     = !anytrue([for name in keys(var.server_environment) : can(regex(local.secret_variable_pattern, name))])
    error_message = "Keys, certificates and tokens don't belong here: everybody who may describe a task definition reads its environment."
  }
}

variable "client_environment" {
  description = "More variables for the clients, which beat the module's. No secrets."
  type        = map(string)
  default     = {}
  nullable    = false

  validation {
    condition     = !anytrue([for name in keys(var.client_environment) : can(regex(local.secret_variable_pattern, name))])
    error_message = "Keys, certificates and tokens don't belong here: everybody who may describe a task definition reads its environment."
  }
}

variable "snapshots" {
  description = "Whether snapshots are kept in a versioned bucket."
  type        = bool
  default     = true
  nullable    = false
}

variable "existing_bucket" {
  description = "A bucket of yours for the snapshots, such as that of a destroyed cluster. They are below `consul/`. You protect it."
  type        = object({ name = string })
  default     = null

  validation {
    condition     = var.existing_bucket == null || can(regex("^[\\w.-]+$", var.existing_bucket.name))
    error_message = "Give the bucket's name alone: no s3://, no ARN and no prefix. The snapshots are always below consul/."
  }
}

variable "snapshots_force_destroy" {
  description = "Whether Terraform may delete the module's bucket with snapshots in it."
  type        = bool
  default     = false
  nullable    = false
}

variable "rotation" {
  description = "Raise a number to [replace that secret](#rotation)."
  type = object({
    gossip_key         = optional(number, 1)
    management_token   = optional(number, 1)
    agent_token        = optional(number, 1)
    default_token      = optional(number, 1)
    server_certificate = optional(number, 1)
  })
  default  = {}
  nullable = false

  validation {
    condition     = alltrue([for revision in values(var.rotation) : revision >= 1 && floor(revision) == revision])
    error_message = "Each revision must be a whole number from 1."
  }
}

variable "certificate_authorities" {
  description = "Labels of the CAs that the module makes. Agents trust all; the first signs the servers' certificate."
  type        = list(string)
  default     = ["1"]
  nullable    = false

  validation {
    condition     = length(var.certificate_authorities) > 0
    error_message = "There must be a certificate authority."
  }
}

variable "certificate_validity_days" {
  description = "How long the servers' certificate is valid. An apply in its last 90 days renews it."
  type        = number
  default     = 730
  nullable    = false

  validation {
    condition     = var.certificate_validity_days > 90 && var.certificate_validity_days <= 3650
    error_message = "The certificate must be valid for 91 to 3650 days."
  }
}

variable "existing_tls" {
  description = "Whole ARNs of three secrets with PEM texts of your own: the CA's certificate, the servers' certificate and its key. Then no key is in the state."
  type = object({
    ca_arn   = string
    cert_arn = string
    key_arn  = string
  })
  default = null

  validation {
    condition = var.existing_tls == null ? true : alltrue([
      for arn in values(var.existing_tls) : can(regex("^arn:[^:]+:secretsmanager:[^:]+:[0-9]{12}:secret:[^:*?]+$", arn))
    ])
    error_message = "Give ARNs of Secrets Manager, without a wildcard, a JSON key or a version."
  }

  validation {
    condition     = var.existing_tls == null ? true : var.existing_tls.ca_arn != var.existing_tls.key_arn
    error_message = "Clients read the CA's secret, so the key needs another one."
  }
}

variable "secrets_kms_key_arn" {
  description = "The KMS key of all secrets, those of `existing_tls` included. Without it AWS's own."
  type        = string
  default     = null
}

variable "api_cidr_blocks" {
  description = "IPv4 networks that may reach the servers' API and UI by HTTPS, on port 8501."
  type        = list(string)
  default     = []
  nullable    = false

  validation {
    condition     = alltrue([for block in var.api_cidr_blocks : can(cidrnetmask(block))])
    error_message = "Each network must have the form 10.0.0.0/16."
  }
}

variable "ui" {
  description = "For a load balancer: target groups for HTTPS at port 8501 that get the servers, and security groups that may reach that port."
  type = object({
    target_group_arns  = optional(list(string), [])
    security_group_ids = optional(list(string), [])
  })
  default  = {}
  nullable = false
}

variable "session_manager" {
  description = "Whether Session Manager reaches the servers, for the UI and for a shell."
  type        = bool
  default     = true
  nullable    = false
}

variable "permissions_boundary_arn" {
  description = "A permissions boundary for all roles."
  type        = string
  default     = null
}

variable "alarms" {
  description = "Turns [the alarms](../docs/alarms.md) on, which notify this SNS topic."
  type        = object({ topic_arn = string })
  default     = null
}

variable "prometheus" {
  description = "Turns [the servers' metrics](../docs/prometheus.md) on, and lets this security group reach port 8501."
  type        = object({ security_group_id = string })
  default     = null
}

variable "log_retention_days" {
  description = "How long CloudWatch keeps the logs."
  type        = number
  default     = 30
  nullable    = false
}

variable "tags" {
  description = "Tags for all resources."
  type        = map(string)
  default     = {}
  nullable    = false
}
