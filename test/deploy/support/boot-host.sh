#!/bin/bash
# Process 1 of a test host. It starts in new namespaces, enters the host's root file system, and runs INIT.
# Usage: boot-host.sh NAME ROOT DIRECTORY INIT...
# MOUNTS has one line `OPTION:SOURCE:TARGET` for each file or directory that the host shares with the tests.
set -euo pipefail
name=$1 root=$2 directory=$3

# /proc still belongs to the tests, so this is the process id that they see.
read -r outer_pid _ < /proc/self/stat

mount_root() {
  cd "$directory"
  mkdir upper work root
  mount -t overlay -o "lowerdir=$root,upperdir=$directory/upper,workdir=$directory/work" overlay root

  # A container engine cannot put its own overlays on an overlay.
  for engine in docker containerd; do
    mkdir -p "$engine" "root/var/lib/$engine"
    mount --bind "$engine" "root/var/lib/$engine"
  done

  cd root
  while IFS=: read -r option source target; do
    if [ -d "$source" ]; then mkdir -p ".$target"; elif [ ! -e ".$target" ]; then touch ".$target"; fi
    mount --bind -o "$option" "$source" ".$target"
  done <<< "$MOUNTS"
  mount -t tmpfs -o mode=755 tmpfs run
}

# The host sees no real device, and cannot read or write the kernel's log.
mount_devices() {
  mount -t tmpfs -o mode=755 tmpfs dev
  cp -a /dev/{null,zero,full,random,urandom,tty} dev
  mkdir dev/net dev/pts dev/shm
  cp -a /dev/net/tun dev/net
  mount -t devpts -o newinstance,ptmxmode=666 devpts dev/pts
  mount -t tmpfs tmpfs dev/shm
  ln -s pts/ptmx dev/ptmx
  ln -s /proc/self/fd dev/fd
  ln -s fd/0 dev/stdin
  ln -s fd/1 dev/stdout
  ln -s fd/2 dev/stderr
  touch dev/kmsg
}

# Only the settings of the host's own network can be changed.
mount_kernel_settings() {
  mount -t sysfs -o ro sysfs sys
  mount -t proc proc proc
  mount --bind proc/sys/net proc/sys/net
  mount --rbind proc/sys proc/sys
  mount -o remount,bind,ro proc/sys

  # The kubelet would change these for the whole computer, unless it reads the values that it wants.
  for setting in vm/overcommit_memory=1 kernel/panic=10 kernel/panic_on_oops=1; do
    copy=run/$(basename "${setting%=*}")
    echo "${setting#*=}" > "$copy"
    mount --bind "$copy" "proc/sys/${setting%=*}"
  done
}

mount_cgroups_v1() {
  mount -t tmpfs -o mode=755 tmpfs sys/fs/cgroup
  while IFS=: read -r _ controllers _; do
    [ -n "$controllers" ] || continue
    mkdir "sys/fs/cgroup/${controllers#name=}"
    mount -t cgroup -o "${controllers/name=/none,name=}" cgroup "sys/fs/cgroup/${controllers#name=}"
  done < /proc/self/cgroup
}

# A cgroup that has processes cannot pass its controllers on, so process 1 moves to a child.
mount_cgroups_v2() {
  mount -t cgroup2 cgroup2 sys/fs/cgroup
  mkdir sys/fs/cgroup/init.scope
  echo 1 > sys/fs/cgroup/init.scope/cgroup.procs
  sed -E 's/[^ ]+/+&/g' sys/fs/cgroup/cgroup.controllers > sys/fs/cgroup/cgroup.subtree_control
}

mount_root
mount_devices
mount_kernel_settings
if [ -f /sys/fs/cgroup/cgroup.controllers ]; then mount_cgroups_v2; else mount_cgroups_v1; fi

hostname "$name"
echo "$name" > etc/hostname
rm -f etc/resolv.conf
echo "nameserver 127.0.0.1" > etc/resolv.conf

mkdir old
pivot_root . old
cd /
hash -r
umount --lazy /old
mount --make-rshared /

echo "$outer_pid"
exec env -i container=touchmark PATH=/usr/sbin:/usr/bin setpriv --bounding-set "$DROPPED_CAPABILITIES" "${@:4}" >&2
