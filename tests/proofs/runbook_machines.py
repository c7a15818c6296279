"""Four machines, node1 to node4, as namespaces on one bridge. The caller runs in network, mount and pid namespaces of its own."""
import os
import re
import shutil
import subprocess
import time
from pathlib import Path

UNIT = Path(__file__).resolve().parents[2] / "src/KafkaCompatBroker.Host/deploy/kafka-broker.service"

SSH = """host=$1; shift
exec nsenter --preserve-credentials -t "$(cat "$MACHINES/$host/pid")" -n -m -u bash -c "$*"
"""

# Like the unit, a start returns when the node is ready.
SYSTEMCTL = """pid=/var/lib/kafka/pid
if [ "$1" != start ] && [ -e $pid ]; then
  kill "$(cat $pid)"
  while [ -e $pid ]; do sleep 0.1; done
fi
case $1 in disable | stop) exit 0 ;; esac
set -a && . /etc/default/kafka-broker
( EXEC_START & echo $! > $pid; wait; rm -f $pid ) < /dev/null >> "$MACHINES/$(uname -n)/log" 2>&1 &
until curl -sf localhost:9404/health/ready > /dev/null; do
  kill -0 $! || exit 1
  sleep 0.1
done
"""


def shell(commands):
    subprocess.run(["bash", "-ec", commands], check=True)


class Machines:
    def __init__(self, work, home, old_home):
        self.work = work
        start = re.search(r"^ExecStart=(.*)", UNIT.read_text(), re.M)[1]
        if old_home != home:
            # An upgrade leaves the unit of the earlier release installed.
            start = start.replace("--default-log-dir ", "--override log.dirs=")
        (work / "bin").mkdir()
        # The namespace has one user only, so nothing can be given to the user kafka.
        for name, text in ("ssh", SSH), ("systemctl", SYSTEMCTL.replace("EXEC_START", start)), ("chown", ""):
            (work / "bin" / name).write_text(f"#!/bin/bash\n{text}")
            (work / "bin" / name).chmod(0o755)
        os.environ.update(MACHINES=str(work), PATH=f"{work}/bin:{home}:{home}/bin:{os.environ['PATH']}:/usr/sbin")
        (work / "hosts").write_text("127.0.0.1 localhost\n" + "".join(f"10.0.0.{node} node{node}\n" for node in range(1, 5)))
        shell(f"""mount --bind {work}/hosts /etc/hosts
            ip link set lo up
            ip link add lan up type bridge
            ip address add 10.0.0.100/24 dev lan""")
        for node in range(1, 5):
            self.build(node, home, old_home)

    def build(self, node, home, old_home):
        root = self.work / f"node{node}"
        for directory in "lib/kafka", "opt/kafka-new", "opt/kafka-old":
            (root / directory).mkdir(parents=True)
        # Not all of /etc can be read, and the nodes need little of it.
        subprocess.run(["cp", "-r", "/etc", root], stderr=subprocess.DEVNULL, check=False)
        for directory in "etc/kafka", "etc/default":
            (root / directory).mkdir(exist_ok=True)
        (root / "etc/default/kafka-broker").write_text("")
        shutil.copy(home / "config/server.properties", root / "etc/kafka")
        (root / "opt/kafka").symlink_to("/opt/kafka-new")
        machine = subprocess.Popen(["unshare", "-n", "-m", "-u", "bash", "-ec", f"""hostname node{node}
            mount --bind {home} {root}/opt/kafka-new
            mount --bind {old_home} {root}/opt/kafka-old
            mount --rbind {root}/opt /opt
            mount --bind {root}/lib /var/lib
            mount --bind {root}/etc /etc
            echo $$ > {root}/pid
            exec sleep infinity"""])
        while not (root / "pid").exists():
            assert machine.poll() is None, "the namespaces cannot be made"
            time.sleep(0.02)
        shell(f"ip link add port{node} up master lan type veth peer name eth0 netns {machine.pid}")
        self.run(node, f"ip link set lo up && ip address add 10.0.0.{node}/24 dev eth0 && ip link set eth0 up")

    @staticmethod
    def run(node, command, given=""):
        return subprocess.run(["ssh", f"node{node}", command], input=given, stdout=subprocess.PIPE, text=True, check=True).stdout

    def lose_disks(self, *nodes):
        for node in nodes:
            self.run(node, "kill -9 $(cat /var/lib/kafka/pid)")
        for node in nodes:
            self.run(node, "while [ -e /var/lib/kafka/pid ]; do sleep 0.1; done; rm -r /var/lib/kafka/data")

    def print_logs(self):
        for log in sorted(self.work.glob("node*/log")):
            print(f"-- {log.parent.name}", *log.read_text().splitlines()[-25:], sep="\n", flush=True)
