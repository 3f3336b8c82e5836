# The bucket for snapshots, which have every secret of Consul's.

locals {
  snapshot_prefix = "consul"
  creates_bucket  = var.snapshots && var.existing_bucket == null

  bucket      = var.snapshots && var.existing_bucket != null ? var.existing_bucket.name : one(aws_s3_bucket.snapshots[*].bucket)
  bucket_arns = var.snapshots ? ["arn:${local.partition}:s3:::${local.bucket}"] : []
}

resource "aws_s3_bucket" "snapshots" {
  count = local.creates_bucket ? 1 : 0

  bucket_prefix = "${var.name}-snapshots-"
  force_destroy = var.snapshots_force_destroy
  tags          = var.tags
}

resource "aws_s3_bucket_public_access_block" "snapshots" {
  count = local.creates_bucket ? 1 : 0

  bucket                  = aws_s3_bucket.snapshots[0].id
  block_public_acls       = true
  block_public_policy     = true
  ignore_public_acls      = true
  restrict_public_buckets = true

  # A destroy gets here before it finds that the bucket isn't empty.
  skip_destroy = true
}

resource "aws_s3_bucket_server_side_encryption_configuration" "snapshots" {
  count = local.creates_bucket ? 1 : 0

  bucket = aws_s3_bucket.snapshots[0].id

  rule {
    apply_server_side_encryption_by_default {
      sse_algorithm = "AES256"
    }
  }
}

resource "aws_s3_bucket_versioning" "snapshots" {
  count = local.creates_bucket ? 1 : 0

  bucket = aws_s3_bucket.snapshots[0].id

  versioning_configuration {
    status = "Enabled"
  }
}

# What the launcher deletes can be had back for a month.
resource "aws_s3_bucket_lifecycle_configuration" "snapshots" {
  count = local.creates_bucket ? 1 : 0

  bucket = aws_s3_bucket.snapshots[0].id

  rule {
    id     = "deleted-snapshots"
    status = "Enabled"

    filter {}

    noncurrent_version_expiration {
      noncurrent_days = 30
    }

    expiration {
      expired_object_delete_marker = true
    }
  }

  depends_on = [aws_s3_bucket_versioning.snapshots]
}

resource "aws_s3_bucket_policy" "snapshots" {
  count = local.creates_bucket ? 1 : 0

  bucket = aws_s3_bucket.snapshots[0].id
  policy = jsonencode({
    Version = "2012-10-17"
    Statement = [{
      Sid       = "OnlyHttps"
      Effect    = "Deny"
      Principal = "*"
      Action    = ["s3:*"]
      Resource  = [aws_s3_bucket.snapshots[0].arn, "${aws_s3_bucket.snapshots[0].arn}/*"]
      Condition = { Bool = { "aws:SecureTransport" = "false" } }
    }]
  })

  depends_on = [aws_s3_bucket_public_access_block.snapshots]
}
