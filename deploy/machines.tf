locals {
  images = {
    "ubuntu-22.04" = { owner = "099720109477", name = "ubuntu/images/hvm-ssd/ubuntu-jammy-22.04-amd64-server-*", user = "ubuntu" }
    "debian-12"    = { owner = "136693071363", name = "debian-12-amd64-*", user = "admin" }
  }
  image = local.images[terraform_data.image.input]

  # The clients are always beside node 0, in its placement group. AWS keeps a cluster
  # placement group within one zone, so the other nodes are in it only if they are there too.
  client_az = var.node_azs[0]
  nodes = { for i, az in var.node_azs : "node${i}" => {
    type = var.node_instance_type
    az   = var.topology == "multi_az" ? az : local.client_az
  } }
  clients = { for i in range(var.clients) : i == 0 ? "client" : "client${i + 1}" => {
    type = var.client_instance_type
    az   = local.client_az
  } }
  machines = merge(local.nodes, local.clients)
}

data "aws_ami" "system" {
  owners      = [local.image.owner]
  most_recent = true

  filter {
    name   = "name"
    values = [local.image.name]
  }
}

# Not every type is offered in every zone; to learn it here is better than half a fleet.
data "aws_ec2_instance_type_offerings" "zone" {
  for_each      = toset(var.node_azs)
  location_type = "availability-zone"

  filter {
    name   = "location"
    values = ["${var.region}${each.key}"]
  }
  filter {
    name   = "instance-type"
    values = distinct([var.node_instance_type, var.client_instance_type])
  }
}

resource "aws_placement_group" "client" {
  name     = "${var.fleet}-client"
  strategy = "cluster"
}

# A new release of the image must not replace machines that run; another image must.
# The state keeps the image until var.image changes, so a new default affects only new fleets.
resource "terraform_data" "image" {
  input            = coalesce(var.image, "debian-12")
  triggers_replace = var.image

  lifecycle {
    ignore_changes = [input]
  }
}

resource "aws_instance" "machine" {
  for_each                             = local.machines
  ami                                  = data.aws_ami.system.id
  instance_type                        = each.value.type
  subnet_id                            = aws_subnet.zone[each.value.az].id
  placement_group                      = each.value.az == local.client_az ? aws_placement_group.client.name : null
  key_name                             = var.key_name
  vpc_security_group_ids               = [aws_security_group.fleet.id]
  associate_public_ip_address          = true
  instance_initiated_shutdown_behavior = "terminate" # what first_boot.sh's timer does ends the bill
  user_data                            = templatefile("${path.module}/first_boot.sh", { minutes_max = ceil(var.hours_max * 60) })
  tags                                 = { Name = "${var.fleet}-${each.key}" }

  # The machines' public addresses need the gateway, which must also outlive them.
  depends_on = [aws_internet_gateway.fleet]

  metadata_options {
    http_tokens = "required" # IMDSv2 only
  }
  root_block_device {
    encrypted   = true
    volume_type = "gp3"
    volume_size = 30
  }
  lifecycle {
    ignore_changes       = [ami, user_data]
    replace_triggered_by = [terraform_data.image.input]
    precondition {
      # Graviton families have a g after their generation: c7g, m6gd, im4gn. The first was a1.
      condition     = !can(regex("^(a1\\.|[a-z]+[0-9]+g)", each.value.type))
      error_message = "${each.value.type} is an arm64 type, but the images are x86-64: choose a type such as c6i.2xlarge."
    }
    precondition {
      condition     = contains(data.aws_ec2_instance_type_offerings.zone[each.value.az].instance_types, each.value.type)
      error_message = "${each.value.type} is not offered in ${var.region}${each.value.az}: choose other letters in node_azs, or another instance type."
    }
  }
}
