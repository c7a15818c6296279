"""Four machines, node1 to node4, as namespaces on one bridge. The caller runs in network, mount and pid namespaces of its own."""
import os
import re
import shutil
import subprocess
import time
from pathlib import Path

DOCS = Path(__file__).resolve().parents[3] / "docs" / "how-to"

SSH = """host=$1; shift
exec nsenter --preserve-credentials -t "$(cat "$MACHINES/$host/pid")" -n -m -u bash -c "$*"
"""

# Like the unit, a start returns when the node is ready.
SYSTEMCTL = """pid=/var/lib/kafka/pid unit=/etc/systemd/system/kafka-broker.service
[ "$1" != daemon-reload ] && [ "$*" != "enable kafka-broker" ] || exit 0
[ "$1" != is-active ] || exec test -e $pid
if [ -e $pid ]; then
  case $1 in enable | start) exit 0 ;; esac
  kill "$(cat $pid)"
  while [ -e $pid ]; do sleep 0.1; done
fi
case $1 in disable | stop) exit 0 ;; esac
set -a && . /etc/default/kafka-broker
start=$(sed -n 's/^ExecStart=//p' $unit)
( $start & echo $! > $pid; wait; rm -f $pid ) < /dev/null >> "$MACHINES/$(uname -n)/log" 2>&1 &
until curl -sf localhost:9404/health/ready > /dev/null; do
  kill -0 $! || exit 1
  sleep 0.1
done
"""


def shell(commands):
    subprocess.run(["bash", "-ec", commands], check=True)


def blocks_under(heading, language):
    pages = (page.read_text() for page in DOCS.iterdir())
    [text] = (found for page in pages for found in re.findall(rf"^##+ {heading}\n(.*?)(?=^##|\Z)", page, re.M | re.S))
    return re.findall(rf"^```{language}\n(.*?)^```", text, re.M | re.S)


def commands_under(heading):
    [block] = blocks_under(heading, "bash")
    return block


class Machines:
    def __init__(self, work, home):
        self.work = work
        self.releases = {}
        (work / "bin").mkdir()
        # The namespace has one user only, so nothing can be given to the user kafka.
        for name, text in ("ssh", SSH), ("systemctl", SYSTEMCTL), ("chown", ""), ("useradd", "sed -i 1ikafka:x:0: /etc/group"):
            (work / "bin" / name).write_text(f"#!/bin/bash\n{text}")
            (work / "bin" / name).chmod(0o755)
        os.environ.update(MACHINES=str(work), PATH=f"{work}/bin:{home}:{home}/bin:{os.environ['PATH']}:/usr/sbin")
        (work / "hosts").write_text("127.0.0.1 localhost\n" + "".join(f"10.0.0.{node} node{node}\n" for node in range(1, 5)))
        shell(f"""mount --bind {work}/hosts /etc/hosts
            ip link set lo up
            ip link add lan up type bridge
            ip address add 10.0.0.100/24 dev lan""")
        for node in range(1, 5):
            self.build(node)

    def build(self, node):
        root = self.work / f"node{node}"
        for directory in "lib/kafka", "opt":
            (root / directory).mkdir(parents=True)
        # Not all of /etc can be read, and the nodes need little of it.
        subprocess.run(["cp", "-r", "/etc", root], stderr=subprocess.DEVNULL, check=False)
        shutil.rmtree(root / "etc/kafka", ignore_errors=True)
        for directory in "etc/systemd/system", "etc/default":
            (root / directory).mkdir(parents=True, exist_ok=True)
        (root / "etc/default/kafka-broker").write_text("")
        machine = subprocess.Popen(["unshare", "-n", "-m", "-u", "bash", "-ec", f"""hostname node{node}
            mount --bind {root}/opt /opt
            mount --bind {root}/lib /var/lib
            mount --bind {root}/etc /etc
            echo $$ > {root}/pid
            exec sleep infinity"""])
        while not (root / "pid").exists():
            assert machine.poll() is None, "the namespaces cannot be made"
            time.sleep(0.02)
        shell(f"ip link add port{node} up master lan type veth peer name eth0 netns {machine.pid}")
        self.run(node, f"ip link set lo up && ip address add 10.0.0.{node}/24 dev eth0 && ip link set eth0 up")

    def unpack(self, node, home, folder):
        """Follows install.md with an archive of that home."""
        if home not in self.releases:
            release = self.releases[home] = self.work / f"release-{len(self.releases)}"
            shell(f"""mkdir {release}; cd {release}
                tar -C {home} --owner 0 --group 0 -I 'gzip -1' -cf kafka-compat-broker-0-linux-x64.tar.gz .
                sha256sum *.gz > SHA256SUMS""")
        lines = commands_under("An archive").replace("/opt/kafka", folder).splitlines()
        self.run(node, "\n".join([f"cd {self.releases[home]}", *lines]))

    def install(self, home):
        for node in range(1, 5):
            self.unpack(node, home, "/opt/kafka")
            self.run(node, "\n".join(["set -e", *commands_under("A systemd service").splitlines()]))

    def processes(self):
        return {file: file.read_text() for file in self.work.glob("node*/lib/kafka/pid")}

    @staticmethod
    def run(node, command, given=""):
        return subprocess.run(["ssh", f"node{node}", command], input=given, stdout=subprocess.PIPE, text=True, check=True).stdout

    def lose_disks(self, *nodes, part=""):
        for node in nodes:
            self.run(node, "kill -9 $(cat /var/lib/kafka/pid)")
        for node in nodes:
            self.run(node, f"while [ -e /var/lib/kafka/pid ]; do sleep 0.1; done; rm -r /var/lib/kafka/data/{part}")

    def print_logs(self):
        for log in sorted(self.work.glob("node*/log")):
            print(f"-- {log.parent.name}", *log.read_text().splitlines()[-25:], sep="\n", flush=True)
