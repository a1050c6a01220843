#!/bin/sh
# Run by cloud-init on every machine of the fleet. Terraform fills in minutes_max.
# No `set -e`: a failure must not leave the machine without its shutdown timer.
set -u

# Background upgrades would hold apt's locks and disturb measurements. The setting also ends a job
# that a timer has already queued.
echo 'APT::Periodic::Enable "0";' >/etc/apt/apt.conf.d/99raftperf
systemctl disable --now apt-daily.timer apt-daily-upgrade.timer

# Aeron's window cannot exceed the socket buffer. These are limits: default sizes stay.
printf 'net.core.%s = 16777216\n' rmem_max wmem_max >/etc/sysctl.d/90-raftperf.conf
sysctl -q -p /etc/sysctl.d/90-raftperf.conf

# At each boot: a restart forgets the timer and what was mounted, and a machine that was stopped
# comes back with an empty instance store, or as another type.
cat >/var/lib/cloud/scripts/per-boot/raftperf <<'BOOT'
#!/bin/sh
# A forgotten machine ends itself: shutting down terminates it. cloud-init reports a failure.
shutdown -h +${minutes_max}
status=$?
[ $status = 0 ] || echo "the shutdown timer is not set, so this machine runs until: make destroy" >&2

# /data is the instance store. A type without one (c6i) has no /data.
rmdir /data 2>/dev/null
for disk in /dev/disk/by-id/nvme-Amazon_EC2_NVMe_Instance_Storage_*; do
  case $disk in *-part* | *_1 | *'*') continue ;; esac
  # Lazy initialisation would write to the disk during the first runs.
  blkid "$disk" >/dev/null || mkfs.ext4 -q -F -E nodiscard,lazy_itable_init=0,lazy_journal_init=0 "$disk"
  mkdir -p /data
  mount -o noatime "$disk" /data && chmod 1777 /data
  break
done
exit $status
BOOT
chmod +x /var/lib/cloud/scripts/per-boot/raftperf
/var/lib/cloud/scripts/per-boot/raftperf
status=$?

if command -v snap >/dev/null; then
  timeout 60 snap refresh --hold
fi
# Let a running upgrade finish: stopping it could leave packages half configured.
for _ in $(seq 300); do
  systemctl is-active apt-daily.service apt-daily-upgrade.service | grep -qx activating || break
  sleep 1
done
exit $status
