# A network of its own: the fleet works in any account, and nothing else is touched.

resource "aws_vpc" "fleet" {
  cidr_block           = "10.77.0.0/16"
  enable_dns_hostnames = true
  tags                 = { Name = var.fleet }
}

resource "aws_internet_gateway" "fleet" {
  vpc_id = aws_vpc.fleet.id
}

resource "aws_route_table" "fleet" {
  vpc_id = aws_vpc.fleet.id
}

resource "aws_route" "out" {
  route_table_id         = aws_route_table.fleet.id
  destination_cidr_block = "0.0.0.0/0"
  gateway_id             = aws_internet_gateway.fleet.id
}

data "aws_availability_zones" "account" {}

# One for each zone, in both topologies, so that changing from one to the other moves
# machines and nothing else.
resource "aws_subnet" "zone" {
  for_each          = toset(var.node_azs)
  vpc_id            = aws_vpc.fleet.id
  availability_zone = "${var.region}${each.key}"
  cidr_block        = cidrsubnet(aws_vpc.fleet.cidr_block, 8, index(local.letters, each.key))

  lifecycle {
    precondition {
      condition     = contains(data.aws_availability_zones.account.names, "${var.region}${each.key}")
      error_message = "This account has no zone ${var.region}${each.key}: choose node_azs from ${join(", ", data.aws_availability_zones.account.names)}. Both topologies need all three."
    }
  }
}

resource "aws_route_table_association" "zone" {
  for_each       = aws_subnet.zone
  subnet_id      = each.value.id
  route_table_id = aws_route_table.fleet.id
}

resource "aws_security_group" "fleet" {
  name_prefix = "${var.fleet}-"
  description = "raftperf: machines of one fleet"
  vpc_id      = aws_vpc.fleet.id

  lifecycle {
    create_before_destroy = true
  }
}

# Client and nodes reach each other on every port, UDP too: a system with other ports needs
# no change here.
resource "aws_vpc_security_group_ingress_rule" "fleet" {
  security_group_id            = aws_security_group.fleet.id
  referenced_security_group_id = aws_security_group.fleet.id
  ip_protocol                  = "-1"
  description                  = "the fleet itself"
}

resource "aws_vpc_security_group_ingress_rule" "outside" {
  for_each          = { for name, port in merge(local.default_ports, var.product_ports, { ssh = 22 }) : name => port if port != null }
  security_group_id = aws_security_group.fleet.id
  cidr_ipv4         = var.ssh_ingress_cidr
  ip_protocol       = "tcp"
  from_port         = each.value
  to_port           = each.value
  description       = each.key
}

resource "aws_vpc_security_group_egress_rule" "all" {
  security_group_id = aws_security_group.fleet.id
  cidr_ipv4         = "0.0.0.0/0"
  ip_protocol       = "-1"
}

locals {
  letters = split("", "abcdefghijklmnopqrstuvwxyz")

  # These ports administer a cluster without a login, so only a single machine gets them unasked.
  default_ports = endswith(var.ssh_ingress_cidr, "/32") ? { braft = 8300, openraft = 21001 } : {}
}
