# Read by `make env`, which puts it into .env (docs/FLEET.md).
output "env" {
  value = length(aws_instance.machine) == 0 ? null : join("\n", concat(
    ["FLEET=${var.topology}", "SSH_USER=${local.image.user}"],
    var.ssh_key == "" ? [] : ["SSH_KEY=\"${pathexpand(var.ssh_key)}\""],
    flatten([for name, machine in aws_instance.machine : [
      for setting, value in {
        ""          = machine.public_ip
        "_PRIVATE"  = machine.private_ip
        "_INSTANCE" = machine.id
        "_TYPE"     = machine.instance_type
        "_ZONE"     = machine.availability_zone
      } : "${contains(keys(local.clients), name) ? upper(name) : "NODE${index(keys(local.nodes), name) + 1}"}${setting}=${value}"
    ]])
  ))
}

# Read by the Makefile: plan, deploy and destroy keep to it unless told otherwise.
output "topology" {
  value = length(aws_instance.machine) == 0 ? null : var.topology
}

# What AWS itself says is still there of any fleet, only where `make destroy` asks for it.
data "aws_instances" "left" {
  count                = var.look_for_leftovers ? 1 : 0
  instance_tags        = { Project = "raftperf" }
  instance_state_names = ["pending", "running", "stopping", "stopped"]
}

output "machines_left" {
  value = !var.look_for_leftovers ? null : join(" ", concat(["${length(data.aws_instances.left[0].ids)}"], data.aws_instances.left[0].ids))
}
