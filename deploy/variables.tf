# Yours, without a default: set them in my.auto.tfvars (see my.auto.tfvars.example).

variable "key_name" {
  description = "EC2 key pair that opens the machines."
  type        = string
}

variable "ssh_ingress_cidr" {
  description = "Addresses that may reach ssh and the product ports, e.g. 203.0.113.7/32."
  type        = string

  validation {
    condition     = can(cidrhost(var.ssh_ingress_cidr, 0)) && !strcontains(var.ssh_ingress_cidr, ":")
    error_message = "ssh_ingress_cidr must be an IPv4 network, e.g. 203.0.113.7/32."
  }
  validation {
    # A bare 0.0.0.0 is only the commonest way to write it: what counts is the length.
    condition     = try(tonumber(split("/", var.ssh_ingress_cidr)[1]), 0) >= 8
    error_message = "ssh_ingress_cidr must not open the fleet to the world: use a network of /8 or smaller, e.g. 203.0.113.7/32."
  }
}

variable "ssh_key" {
  description = "File with the private key of key_name, for .env; empty: ssh's own choice."
  type        = string
  default     = ""
}

variable "profile" {
  description = "Profile of the AWS configuration; null: the environment's."
  type        = string
  default     = null
}

variable "region" {
  type    = string
  default = "us-east-1"
}

# What the Makefile sets, from the fleet that runs.

variable "account" {
  description = "Account of the fleet that runs: in another one nothing of it would be found. Null: any."
  type        = string
  default     = null
}

variable "look_for_leftovers" {
  type    = bool
  default = false
}

# What a topology file sets.

variable "topology" {
  description = "multi_az: each node in a zone of its own, the client beside node 0. single_az: all together."
  type        = string

  validation {
    condition     = contains(["multi_az", "single_az"], var.topology)
    error_message = "topology must be multi_az or single_az."
  }
}

# The fleet itself.

variable "fleet" {
  description = "Name of this fleet, for people who run several."
  type        = string
  default     = "raftperf"
}

variable "node_azs" {
  description = "Zones of nodes 0, 1 and 2, as letters of the region; single_az uses the first."
  type        = list(string)
  default     = ["a", "b", "c"]

  validation {
    condition     = length(var.node_azs) == 3 && length(distinct(var.node_azs)) == 3 && alltrue([for az in var.node_azs : can(regex("^[a-z]$", az))])
    error_message = "node_azs must be three different letters, e.g. [\"a\", \"b\", \"d\"]."
  }
}

variable "node_instance_type" {
  description = "c6i.2xlarge has no fast local disk; c6id.2xlarge has one, for runs with fsync."
  type        = string
  default     = "c6i.2xlarge"

  validation {
    condition     = can(regex("^[a-z0-9-]+\\.[a-z0-9-]+$", var.node_instance_type)) && !can(regex("^t[0-9]", var.node_instance_type))
    error_message = "node_instance_type must be a type of steady speed, e.g. c6i.2xlarge: burstable ones (t2, t3, t4g) slow down in the middle of a run."
  }
}

variable "clients" {
  description = "Machines that share the load: one is enough for some 100,000 operations a second."
  type        = number
  default     = 1

  validation {
    condition     = contains(range(1, 10), var.clients)
    error_message = "clients must be a number from 1 to 9."
  }
}

variable "client_instance_type" {
  type    = string
  default = "c6i.2xlarge"

  validation {
    condition     = can(regex("^[a-z0-9-]+\\.[a-z0-9-]+$", var.client_instance_type)) && !can(regex("^t[0-9]", var.client_instance_type))
    error_message = "client_instance_type must be a type of steady speed, e.g. c6i.2xlarge: burstable ones (t2, t3, t4g) slow down in the middle of a run."
  }
}

variable "image" {
  description = "Operating system of all machines. Null: debian-12 for a new fleet."
  type        = string
  default     = null

  validation {
    condition     = var.image == null ? true : contains(["ubuntu-22.04", "debian-12"], var.image)
    error_message = "image must be ubuntu-22.04 or debian-12."
  }
}

variable "product_ports" {
  description = "TCP ports of the systems that you want to reach from your own machine, by name. Those of braft and openraft are open too if ssh_ingress_cidr is a /32. Null closes one."
  type        = map(number)
  default     = {}

  validation {
    condition     = alltrue([for port in values(var.product_ports) : port == null ? true : port >= 1024 && port <= 65535 && floor(port) == port])
    error_message = "product_ports must be whole numbers from 1024 to 65535, e.g. { braft = 8300 }."
  }
}

variable "hours_max" {
  description = "The machines end themselves after that, in case they are forgotten."
  type        = number
  default     = 8

  validation {
    condition     = var.hours_max >= 1 && var.hours_max <= 168
    error_message = "hours_max must be from 1 to 168."
  }
}

variable "tags" {
  description = "Further tags of everything that is made."
  type        = map(string)
  default     = {}
}
