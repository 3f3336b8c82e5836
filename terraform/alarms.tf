# Alarms on the servers' status line: docs/alarms.md. docs/examples/cluster.yaml has the same ones.

locals {
  # Of a name with a random part, so that no application can guess it and have Consul log such a line.
  status_mark        = substr(sha256(local.secret_arns.management_token), 0, 16)
  status_environment = var.alarms == null ? {} : { CONSUL_STATUS_LOG = local.status_mark }
  metric_namespace   = "Consul/${var.name}"

  # By the section of the runbook.
  all_alarms = {
    no-leader = {
      text       = "No Consul server knows a leader"
      metric     = "leader"
      statistic  = "Maximum"
      comparison = "LessThanThreshold"
      threshold  = 1
      minutes    = 2
    }
    waiting = {
      text       = "A recovery plan or a restore waits, min_quorum is too high, or a protection doesn't work"
      metric     = "waiting"
      statistic  = "Maximum"
      comparison = "GreaterThanOrEqualToThreshold"
      threshold  = 1
      minutes    = 3
    }
    no-tolerance = {
      text       = "One more failed Consul server ends the quorum"
      metric     = "tolerance"
      statistic  = "Maximum"
      comparison = "LessThanThreshold"
      threshold  = 1
      minutes    = 15
    }
    old-snapshot = {
      text       = "Consul's newest snapshot is older than two intervals"
      metric     = "snapshot_overdue"
      statistic  = "Maximum"
      comparison = "GreaterThanOrEqualToThreshold"
      threshold  = 1
      minutes    = 5
    }
    certificate = {
      text       = "The Consul servers' certificate expires soon"
      metric     = "certificate_overdue"
      statistic  = "Maximum"
      comparison = "GreaterThanOrEqualToThreshold"
      threshold  = 1
      minutes    = 3
    }
    disk = {
      text       = "A Consul server's disk is nearly full"
      metric     = "disk_percent"
      statistic  = "Maximum"
      comparison = "GreaterThanOrEqualToThreshold"
      threshold  = 85
      minutes    = 3
    }
    silence = {
      text       = "No Consul server logs its status"
      metric     = "leader"
      statistic  = "SampleCount"
      comparison = "LessThanThreshold"
      threshold  = 1
      minutes    = 5
    }
  }
  alarms = { for name, alarm in local.all_alarms : name => alarm if var.alarms != null }

  # The metric of each member of the status line.
  metrics = var.alarms == null ? {} : merge(
    { for metric in toset([for alarm in local.all_alarms : alarm.metric]) : metric => metric },
    { not_working = "waiting" },
  )
}

resource "aws_cloudwatch_log_metric_filter" "status" {
  for_each = local.metrics

  name           = "${var.name}-${each.key}"
  log_group_name = aws_cloudwatch_log_group.agent["server"].name
  pattern        = "{ $.mark = \"${local.status_mark}\" && $.${each.key} > -100000 }"

  metric_transformation {
    namespace = local.metric_namespace
    name      = each.value
    value     = "$.${each.key}"
  }
}

resource "aws_cloudwatch_metric_alarm" "status" {
  for_each = local.alarms

  alarm_name          = "${var.name}-${each.key}"
  alarm_description   = "${each.value.text}. See docs/runbook.md#${each.key} of consul-launcher."
  namespace           = local.metric_namespace
  metric_name         = each.value.metric
  statistic           = each.value.statistic
  comparison_operator = each.value.comparison
  threshold           = each.value.threshold
  period              = 60
  evaluation_periods  = each.value.minutes
  treat_missing_data  = each.key == "silence" ? "breaching" : "notBreaching"
  alarm_actions       = [var.alarms.topic_arn]
  ok_actions          = [var.alarms.topic_arn]
  tags                = var.tags
}
