#!/bin/bash
# Boots empty Debian machines with a real systemd and a real sshd, and runs a command or a shell beside them. They end with it.
#   tests/proofs/runbooks/machines.sh COUNT [COMMAND...]
# The command reaches them with "ssh node1" and so on, and reaches nothing else. What it changes in /etc, /opt, /usr and /var/lib is
# discarded too, so it may install a package. Needs root, and Debian's debootstrap, systemd-container, openssh-client and iproute2.
# The first run downloads Debian into ~/.cache/kafka-compat-broker/machine.
set -euo pipefail
image=${XDG_CACHE_HOME:-$HOME/.cache}/kafka-compat-broker/machine
[[ ${1:-} = [1-9] ]] || { echo "Usage: $0 COUNT [COMMAND...]" >&2; exit 1; }

make_image() {
  rm -rf --one-file-system "$image" "$image.incomplete"
  unshare --mount debootstrap --variant=minbase --include=systemd-sysv,dbus,openssh-server,curl,bash-completion,needrestart,rpm,sudo \
    bookworm "$image.incomplete"
  rm "$image.incomplete"/etc/{hostname,machine-id}
  # The machines reach no mirror, so apt must not know the packages that ours recommends.
  rm "$image.incomplete"/var/lib/apt/lists/*_*
  : > "$image.incomplete/etc/resolv.conf"
  mv "$image.incomplete" "$image"
}

# overlay LOWER TARGET
overlay() {
  local changes
  changes=$(mktemp -d -p "$MACHINES")
  mkdir -p "$changes"/{upper,work} "$2"
  mount -t overlay overlay -o "lowerdir=$1,upperdir=$changes/upper,workdir=$changes/work" "$2"
}

prepare_operator() {
  local directory id
  for directory in /etc /opt /usr /var/lib; do overlay $directory $directory; done
  mount -t tmpfs tmpfs /run
  ip link set lo up
  ip link add lan up type bridge
  ip address add 10.0.0.100/24 dev lan
  { echo "127.0.0.1 localhost $HOSTNAME"; for id in {1..9}; do echo "10.0.0.$id node$id"; done; } > /etc/hosts
  : > /etc/resolv.conf
  ssh-keygen -q -t ed25519 -N '' -f "$MACHINES/key"
  echo "node? $(cat "$image/etc/ssh/ssh_host_ed25519_key.pub")" > /etc/ssh/ssh_known_hosts
  printf '%s\n' "IdentityFile $MACHINES/key" "KexAlgorithms curve25519-sha256" > /etc/ssh/ssh_config
}

boot() {
  local name=node$1 root=$MACHINES/node$1
  overlay "$image" "$root"
  cp /etc/hosts "$root/etc"
  install -Dm 600 "$MACHINES/key.pub" "$root/root/.ssh/authorized_keys"
  ip netns add "$name"
  ip link add "port$1" up master lan type veth peer name eth0 netns "$name"
  ip -n "$name" address add "10.0.0.$1/24" dev eth0
  ip -n "$name" link set eth0 up
  ip -n "$name" link set lo up
  mkdir "$CGROUP/$name"
  (
    echo 0 > "$CGROUP/$name/cgroup.procs"
    exec setsid nsenter "--net=/run/netns/$name" systemd-nspawn --boot --directory "$root" --register=no --keep-unit --console=read-only \
      --resolv-conf=off --link-journal=no
  ) < /dev/null &> "$root.log" &
}

wait_for_ssh() {
  local end=$((SECONDS + 300))
  until ssh -n "node$1" true 2> /dev/null; do
    [ $SECONDS -lt $end ] || { echo "node$1 has not booted:" >&2; cat "$MACHINES/node$1.log" >&2; exit 1; }
    sleep 0.5
  done
}

if [ $$ != 1 ]; then
  mkdir -p "${image%/*}"
  (flock 9; [ -e "$image/usr/bin/sudo" ] || make_image) 9> "$image.lock"
  MACHINES=$(mktemp -d)
  # Each systemd needs a control group of its own. They are below that of the caller.
  own=$(sed -n 's/^0:://p' /proc/self/cgroup)/machines-$$
  hierarchy=$(findmnt --first-only --noheadings --types cgroup2 --output TARGET)
  mkdir "$hierarchy$own"
  trap 'find "$hierarchy$own" -type d -delete; rm -rf --one-file-system "$MACHINES"' EXIT
  MACHINES=$MACHINES CGROUP=/sys/fs/cgroup$own unshare --net --mount --pid --mount-proc --kill-child "$0" "$@"
else
  umount --recursive /sys/fs/cgroup
  mount -t cgroup2 cgroup2 /sys/fs/cgroup
  prepare_operator
  for id in $(seq "$1"); do boot "$id"; done
  for id in $(seq "$1"); do wait_for_ssh "$id"; done
  shift
  "${@:-bash}"
fi
