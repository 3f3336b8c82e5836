variable "vpc_id" {
  description = "An existing VPC."
  type        = string
}

variable "subnet_ids" {
  description = "Private subnets in three zones, with a NAT gateway."
  type        = list(string)
}

variable "image" {
  description = "The launcher's image, for arm64 and for the applications' instances."
  type        = string
}
