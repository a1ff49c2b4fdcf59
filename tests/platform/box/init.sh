#!/bin/sh
# The first process of a box. Arguments: the folder of the box, its addresses, and MOUNT:CONTROLLERS for
# each cgroup hierarchy. The box ends when the standard input of this process closes.
set -eu
[ $$ = 1 ] || { echo "init.sh runs only in the namespaces of box.ts" >&2; exit 1; }
box=$1
addresses=$2
shift 2

# The platforms read the table of mounts, which must not list the cgroups of the machine.
umount --lazy /sys
mount -t sysfs -o ro sysfs /sys
mount -t tmpfs -o mode=755 tmpfs /sys/fs/cgroup
for hierarchy in "$@"; do
  path=${hierarchy%:*}
  controllers=${hierarchy#*:}
  mkdir -p "$path"
  if [ -n "$controllers" ]; then
    mount -t cgroup -o "$controllers" cgroup "$path"
    continue
  fi
  mount -t cgroup2 cgroup2 "$path"
  # In version 2, only a group without processes can give controllers to its children.
  mkdir "$path/init"
  echo 1 > "$path/init/cgroup.procs"
  sed 's/[^ ]\+/+&/g' "$path/cgroup.controllers" > "$path/cgroup.subtree_control"
done

mount -t tmpfs -o mode=755 tmpfs /run
for path in /etc /opt /usr/libexec; do
  mkdir -p "$box/upper$path" "$box/work$path"
  mount -t overlay -o "lowerdir=$path,upperdir=$box/upper$path,workdir=$box/work$path" overlay "$path"
done
for path in /var/lib /var/log; do
  mkdir -p "$box$path"
  mount --bind "$box$path" "$path"
done
mkdir -p "$HOME" "$TMPDIR"
# These files are on the overlay. The platforms must not use the settings of the machine's own.
rm -rf /etc/docker /etc/containerd /etc/cni /etc/resolv.conf /etc/hosts

# Only the settings of the network belong to the box.
mount --bind /proc/sys/net /proc/sys/net
mount --rbind /proc/sys /proc/sys
mount -o remount,bind,ro /proc/sys
# The kubelet writes these settings unless they have its values, so plain files take their place.
for setting in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 \
  kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000; do
  file=$(mktemp -p /run)
  echo "${setting#*=}" > "$file"
  [ ! -e "/proc/sys/${setting%=*}" ] || mount --bind "$file" "/proc/sys/${setting%=*}"
done

# The default route leads to a bridge without ports, so no packet leaves the box.
hostname box
ip link set lo up
ip link add box0 type bridge
for address in $addresses; do ip address add "$address/24" dev box0; done
ip link set box0 up
ip route add default dev box0
printf '127.0.0.1 localhost\n%s box\n' "${addresses%% *}" > /etc/hosts
echo "nameserver ${addresses%% *}" > /etc/resolv.conf

# unshare has made all mounts private, so this shares them only within the box.
mount --make-rshared /
echo ready
exec tini -- cat
