"""Machines called node1, node2 and so on. The caller runs in network, mount and pid namespaces of its own."""
import os
import shutil
import subprocess
import time

NODES = (1, 2, 3, 4)
OPERATOR_ID, KAFKA_ID = 2000, 2001

# The two capabilities let sudo work without a setuid file. They open no file.
AS_OPERATOR = f"""exec setpriv --reuid {OPERATOR_ID} --regid {OPERATOR_ID} --clear-groups --{{inh,ambient}}-caps=+setuid,+setgid "$@"
"""

SUDO = """[ $UID = 0 ] || root='setpriv --reuid 0 --regid 0 --clear-groups --inh-caps=-all'
exec $root env -i MACHINES="$MACHINES" PATH="$MACHINES/bin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin" "$@"
"""

SSH = """host=$1; shift
[ $UID = 0 ] || user=as-operator
exec sudo nsenter --preserve-credentials -t "$(cat "$MACHINES/$host/pid")" -n -m -u $user bash -c "cd $MACHINES/$host/home; $*"
"""

SCP = """for word; do
  case $word in node?:/*) word=$MACHINES/${word/:} ;; node?:*) word=$MACHINES/${word/://home/} ;; esac
  words+=("$word")
done
exec cp "${words[@]}"
"""

USERADD = "sed -i 1ikafka:x:{0}: /etc/group; sed -i 1ikafka:x:{0}:{0}::/:/bin/false /etc/passwd"

# Like the units, a start returns when the node is ready or the backup is made. Timers never fire.
SYSTEMCTL = r"""name=${*: -1}
pid=$MACHINES/$(uname -n)/$name.pid log=$MACHINES/$(uname -n)/log unit=/etc/systemd/system/$name.service
[ "$1" != is-active ] || exec test -e $pid
[ "$1" != show ] || { cat $pid 2> /dev/null || echo 0; exit; }
[ $UID = 0 ] || { echo "Access denied"; exit 1; }
[[ ! $1 =~ daemon-reload|reset-failed ]] || exit 0
[[ $name != *.timer ]] || exec test -e ${unit%.service}
[ -e $unit ] || { echo "Unit $name not found"; exit 1; }
[ "$*" != "enable $name" ] || exit 0
if [[ $1 =~ stop|disable|restart ]]; then
  [ ! -e $pid ] || kill "$(cat $pid)"
  while [ -e $pid ]; do sleep 0.1; done
  [ "$1" = restart ] || exit 0
fi
if [ ! -e $pid ]; then
  cd / && chown kafka: /var/lib/kafka
  set -a && eval "$(sed -n 's/^Environment=//p' $unit)"
  [ ! -e /etc/default/$name ] || . /etc/default/$name
  start=$(sed -z 's/\\\n//g; s/\$\$/$/g' $unit | sed -n 's/^ExecStart=//p')
  [ "$(id -u kafka)" = 0 ] || start="setpriv --reuid kafka --regid kafka --clear-groups $start"
  ! grep -q ^Type=oneshot $unit || eval "exec $start"
  # A node ends after a minute without a quorum. systemd would restart it, and this script does not.
  [ $name != kafka-broker ] || start+=' --override initial.broker.registration.timeout.ms=900000'
  echo "Starting $name" >> $log
  ( eval "exec $start" & echo $! > $pid; wait; rm -f $pid ) < /dev/null >> $log 2>&1 &
fi
[ $name = kafka-broker ] || exit 0
grep -q ^http.ssl.enable=true /etc/kafka/server.properties && scheme=https || scheme=http
# The log is asked first, because a TLS handshake costs far more.
until [[ $(tac $log | grep -Em 1 'Kafka Server started|^Starting kafka-broker') = *started* ]] &&
  curl -ksf $scheme://localhost:9404/health/ready > /dev/null; do
  [ -e $pid ] || kill -0 $! || exit 1
  sleep 0.2
done
"""


def shell(commands):
    subprocess.run(["bash", "-ec", commands], check=True)


class Machines:
    """Those that machines.sh has booted."""

    has_systemd = True
    nodes = NODES

    @staticmethod
    def run(node, command, given=""):
        return subprocess.run(["ssh", f"node{node}", command], input=given, stdout=subprocess.PIPE, text=True, check=True).stdout

    def configure(self, node, lines):
        self.run(node, "cat >> /etc/kafka/server.properties", lines)

    def process(self, node):
        return int(self.run(node, "systemctl show --property MainPID --value kafka-broker"))

    def processes(self):
        return [self.process(node) for node in self.nodes]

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

    def print_logs(self):
        for node in self.nodes:
            print(f"-- node{node}", *self.log(node).splitlines()[-25:], sep="\n", flush=True)


class StandIns(Machines):
    """Namespaces on one bridge, with scripts in place of ssh, sudo and systemd. They need no download, and start at once."""

    has_systemd = False
    # A user namespace has one user only, so kafka is another name for it.
    kafka_id = 0

    def __init__(self, work):
        self.work = work
        (work / "bin").mkdir()
        scripts = {"ssh": SSH, "scp": SCP, "sudo": SUDO, "as-operator": AS_OPERATOR, "systemctl": SYSTEMCTL,
                   "useradd": USERADD.format(self.kafka_id)}
        for name, text in scripts.items():
            (work / "bin" / name).write_text(f"#!/bin/bash\n{text}")
            (work / "bin" / name).chmod(0o755)
        os.environ.update(MACHINES=str(work), PATH=f"{work}/bin:{os.environ['PATH']}:/usr/sbin")
        (work / "hosts").write_text("127.0.0.1 localhost\n" + "".join(f"10.0.0.{node} node{node}\n" for node in self.nodes))
        # Nothing here needs the public authorities, which each tool and node would parse at its first handshake.
        shell(f"""mount --bind {work}/hosts /etc/hosts
            mount -t tmpfs tmpfs /etc/ssl/certs
            ip link set lo up
            ip link add lan address 02:00:00:00:00:64 up type bridge
            ip address add 10.0.0.100/24 dev lan""")
        for node in self.nodes:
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
        # With fixed hardware addresses, a replaced machine is reached at once.
        shell(f"ip link add port{node} up master lan type veth peer name eth0 address 02:00:00:00:00:0{node} netns {machine.pid}")
        self.run(node, f"ip link set lo up && ip address add 10.0.0.{node}/24 dev eth0 && ip link set eth0 up")

    def log(self, node):
        log = self.work / f"node{node}/log"
        return log.read_text() if log.exists() else ""


class TwoSites(StandIns):
    """Three machines at each site, on which root, the operator and kafka are different users. That needs the real root."""

    nodes = (1, 2, 3, 4, 5, 6)
    kafka_id = KAFKA_ID

    @staticmethod
    def are_possible():
        there_and_back = ["bash", "-c", AS_OPERATOR, "-", "bash", "-c", SUDO, "-", "unshare", "--net", "--mount", "true"]
        return subprocess.run(there_and_back, capture_output=True, check=False).returncode == 0

    def build(self, node):
        super().build(node)
        # The disk for tiered storage is shared by a site. That for backups outlasts its machine.
        site = self.work / ("first-disks" if node <= 3 else "second-disks")
        self.run(node, f"""set -e
            chown {OPERATOR_ID} .
            install -d -o {KAFKA_ID} {site}/mnt/big
            mkdir -p {site}/backups/kafka
            mount --bind {site}/mnt /mnt
            mount --bind {site}/backups /var/backups""")

    def power_off(self, *nodes):
        shell(f"kill -9 {' '.join(str(self.process(node) or 'none') for node in nodes)}")
        for node in nodes:
            self.run(node, "systemctl stop kafka-broker 2> /dev/null")

    def replace(self, *nodes):
        """Empty machines take over the names and addresses."""
        self.power_off(*nodes)
        for node in nodes:
            shell(f"cd {self.work}; ip link delete port{node}; kill $(cat node{node}/pid); rm -r node{node}")
            self.build(node)
