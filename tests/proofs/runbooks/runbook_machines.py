"""Four machines, node1 to node4. The caller runs in network, mount and pid namespaces of its own."""
import os
import shutil
import subprocess
import time

NODES = (1, 2, 3, 4)

SSH = """host=$1; shift
unset KAFKA_COMMAND_CONFIG
PATH=$MACHINES/bin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
exec nsenter --preserve-credentials -t "$(cat "$MACHINES/$host/pid")" -n -m -u bash -c "cd $MACHINES/$host/home; $*"
"""

SCP = """for word; do
  case $word in node?:/*) word=$MACHINES/${word/:} ;; node?:*) word=$MACHINES/${word/://home/} ;; esac
  words+=("$word")
done
exec cp "${words[@]}"
"""

# The namespace has one user only, so kafka is another name for it.
USERADD = "sed -i 1ikafka:x:0: /etc/group; sed -i 1ikafka:x:0:0::/:/bin/false /etc/passwd"

# Like the unit, a start returns when the node is ready.
SYSTEMCTL = """pid=/var/lib/kafka/pid unit=/etc/systemd/system/kafka-broker.service
[ "$1" != daemon-reload ] && [ "$*" != "enable kafka-broker" ] || exit 0
[ "$1" != is-active ] || exec test -e $pid
[ "$1" != show ] || { cat $pid 2> /dev/null || echo 0; exit; }
if [ "$1" = stop ] || [ "$1" = disable ]; then
  [ ! -e $pid ] || kill "$(cat $pid)"
  while [ -e $pid ]; do sleep 0.1; done
  exit 0
fi
if [ ! -e $pid ]; then
  set -a && . /etc/default/kafka-broker
  start=$(sed -n 's/^ExecStart=//p' $unit)
  # A node ends after a minute without a quorum. systemd would restart it, and this script does not.
  start+=' --override initial.broker.registration.timeout.ms=900000'
  ( $start & echo $! > $pid; wait; rm -f $pid ) < /dev/null >> "$MACHINES/$(uname -n)/log" 2>&1 &
fi
grep -q ^http.ssl.enable=true /etc/kafka/server.properties && scheme=https || scheme=http
until curl -ksf $scheme://localhost:9404/health/ready > /dev/null; do
  [ -e $pid ] || kill -0 $! || exit 1
  sleep 0.2
done
"""


def shell(commands):
    subprocess.run(["bash", "-ec", commands], check=True)


class Machines:
    """Those that machines.sh has booted."""

    has_systemd = True

    @staticmethod
    def run(node, command, given=""):
        return subprocess.run(["ssh", f"node{node}", command], input=given, stdout=subprocess.PIPE, text=True, check=True).stdout

    def configure(self, node, lines):
        self.run(node, "cat >> /etc/kafka/server.properties", lines)

    def process(self, node):
        return int(self.run(node, "systemctl show --property MainPID --value kafka-broker"))

    def processes(self):
        return [self.process(node) for node in NODES]

    def program(self, node):
        return self.run(node, f"readlink /proc/{self.process(node)}/exe").strip()

    def lose_disks(self, *nodes, part=""):
        for node in nodes:
            process = self.process(node)
            assert process, f"node{node} does not run"
            self.run(node, f"kill -9 {process}; systemctl stop kafka-broker")
        for node in nodes:
            self.run(node, f"rm -r /var/lib/kafka/data/{part}")

    def log(self, node):
        return self.run(node, "journalctl -u kafka-broker -o cat")


class StandIns(Machines):
    """Namespaces on one bridge, with scripts in place of ssh and systemd. They need no download, and start at once."""

    has_systemd = False

    def __init__(self, work):
        self.work = work
        (work / "bin").mkdir()
        for name, text in ("ssh", SSH), ("scp", SCP), ("systemctl", SYSTEMCTL), ("useradd", USERADD), ("sudo", 'exec "$@"'):
            (work / "bin" / name).write_text(f"#!/bin/bash\n{text}")
            (work / "bin" / name).chmod(0o755)
        os.environ.update(MACHINES=str(work), PATH=f"{work}/bin:{os.environ['PATH']}:/usr/sbin")
        (work / "hosts").write_text("127.0.0.1 localhost\n" + "".join(f"10.0.0.{node} node{node}\n" for node in NODES))
        shell(f"""mount --bind {work}/hosts /etc/hosts
            ip link set lo up
            ip link add lan up type bridge
            ip address add 10.0.0.100/24 dev lan""")
        for node in NODES:
            self.build(node)

    def build(self, node):
        root = self.work / f"node{node}"
        for directory in "lib/kafka", "opt", "home", "bin":
            (root / directory).mkdir(parents=True)
        # Not all of /etc can be read, and the nodes need little of it.
        subprocess.run(["cp", "-r", "/etc", root], stderr=subprocess.DEVNULL, check=False)
        shutil.rmtree(root / "etc/kafka", ignore_errors=True)
        for directory in "etc/systemd/system", "etc/default":
            (root / directory).mkdir(parents=True, exist_ok=True)
        (root / "etc/default/kafka-broker").write_text("")
        machine = subprocess.Popen(["unshare", "-n", "-m", "-u", "bash", "-ec", f"""hostname node{node}
            mount --bind {root}/opt /opt
            mount --bind {root}/bin /usr/local/bin
            mount --bind {root}/lib /var/lib
            mount --bind {root}/etc /etc
            echo $$ > {root}/pid
            exec sleep infinity"""])
        while not (root / "pid").exists():
            assert machine.poll() is None, "the namespaces cannot be made"
            time.sleep(0.02)
        shell(f"ip link add port{node} up master lan type veth peer name eth0 netns {machine.pid}")
        self.run(node, f"ip link set lo up && ip address add 10.0.0.{node}/24 dev eth0 && ip link set eth0 up")

    def log(self, node):
        log = self.work / f"node{node}/log"
        return log.read_text() if log.exists() else ""
