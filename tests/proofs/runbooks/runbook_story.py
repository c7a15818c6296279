"""The first year of a cluster from cluster init, with its worst days. The operator is a user with sudo.

The short story switches every feature on, changes a property and replaces a machine. The whole story then replaces the authority, loses
and restores the cluster, fails over to the second site, and comes back.
"""
import json
import os
import re
import shlex
import subprocess
from functools import partial
from pathlib import Path

import runbook_load
from runbook_load import Application
from runbook_machines import OPERATOR_ID, TwoSites, shell
from runbook_pages import Operator
from runbook_shop import AUTHORITY, Shop, curl, output_of, password_in
from runbook_steps import ADMIN, follow_checklist

PARTS = ("short-story", "story")
FIRST, SECOND = (1, 2, 3), (4, 5, 6)
SET_UP_DR = "Set up a disaster recovery cluster"
AT_SECOND_SITE = [("node1 node2 node3", "node4 node5 node6"), ("kafka-cluster", "second-site")]
ADMIN_FILE = "kafka-cluster/admin.librdkafka.properties"
USERS = "shop billing mirror prometheus"
# Segments reach the remote store within seconds. This machine's disk may be fuller than the balancer allows.
TEST_PROPERTIES = ("log.initial.task.delay.ms=1000 log.retention.check.interval.ms=2000 remote.log.manager.task.interval.ms=2000 "
                   "balance.disk.percent=100")
# Most conditions here start a tool, which must log in.
until = partial(runbook_load.until, pause_seconds=2)


def sum_offsets(topic, time):
    lines = output_of("bash", "-c", f". ./exported; kafka-get-offsets.sh {ADMIN} --topic {topic} --time {time}").split()
    return sum(int(line.split(":")[2]) for line in lines)


def sum_mirrored_offsets():
    described = subprocess.getoutput(
        "kafka-consumer-groups.sh --bootstrap-server node4:9092 --command-config second-site/admin.properties --describe --group shop")
    return sum(map(int, re.findall(r"^shop +orders +\d+ +(\d+)", described, re.M)))


def read_metrics(node):
    return curl("-u", f"admin:{password_in(ADMIN_FILE)}", f"https://node{node}:9404/metrics")


def ask_console(node, call):
    api = f"https://node{node}:9404/console/api"
    log_in = json.dumps({"user": "admin", "password": password_in(ADMIN_FILE)})
    curl("-H", "X-Kafka-Console: 1", "--cookie-jar", "cookies", "-d", log_in, f"{api}/login")
    return curl("-H", "X-Kafka-Console: 1", "--cookie", "cookies", f"{api}/{call}")


class Story:
    def __init__(self, machines):
        self.machines = machines
        self.operator = Operator(machines, is_root=False)

    def install(self, nodes):
        """The chains unpack the archive, which would cost a second on each machine."""
        for node in nodes:
            self.machines.run(node, "mkdir /opt/kafka && mount --bind $MACHINES/tools /opt/kafka")
            self.operator.follow_on(node, "A systemd service")

    def set_up(self):
        operator = self.operator
        self.install(FIRST)
        for heading in "Start the cluster", "Add a user", "Add a Kafka Streams application":
            operator.follow(heading)
        assert operator.attempt(["ssh node1 cat /etc/kafka/node.pem"]).returncode, "the operator needs no sudo"

    def configure(self, command):
        """Types a cluster config, and the loop that it prints."""
        ended = self.operator.attempt([command])
        loops = re.findall(r"^for h in .*", ended.stdout, re.M)
        assert (ended.returncode, len(loops)) == (1, 1), "cluster config has not printed one loop and exited with 1"
        self.operator.type(*loops)

    def switch_on_features(self):
        operator = self.operator
        self.configure(f"kafka-broker cluster config {TEST_PROPERTIES}")
        for heading in "Choose the features", "Configure the store", "Tier a topic", "Register a schema":
            operator.follow(heading)
        operator.type(f"kafka-topics.sh {ADMIN} --create --topic bills",
                      f"kafka-topics.sh {ADMIN} --create --topic orders --partitions 3 --config remote.storage.enable=true "
                      "--config segment.ms=10000 --config local.retention.ms=1000")
        self.shop = Shop()
        self.shop.start()
        until(lambda: any('lag_sum{consumergroup="shop"' in read_metrics(node) for node in FIRST), "the group has a lag")
        operator.follow("Scrape the metrics")
        operator.follow("Back up every hour", language="sh")

    def add_second_site(self):
        operator = self.operator
        self.install(SECOND)
        operator.type(operator.read(SET_UP_DR, language="sh")[0])
        shown = json.loads(output_of("bash", "-c", ". ./exported; kafka-broker cluster config --json"))
        values = {each["name"]: each["values"][0]["value"] for each in shown["properties"]}
        self.start_cluster(*AT_SECOND_SITE)
        own = json.loads(output_of("bash", "-c", ". ./exported; kafka-broker cluster config --json"))
        lacking = values.keys() - {each["name"] for each in own["properties"]}
        self.configure(shlex.join(["kafka-broker", "cluster", "config", *(f"{name}={values[name]}" for name in lacking)]))
        operator.follow("Bring users to another cluster")
        operator.type("export KAFKA_COMMAND_CONFIG=$PWD/kafka-cluster/admin.properties")
        operator.follow("Add a user for the mirror", language="sh")
        operator.follow("Start the mirror", language="sh")

    def start_cluster(self, *edits):
        self.operator.type(*self.operator.read("Start the cluster", edits)[1:])

    def change_property(self):
        self.operator.follow("Change a property")

    def replace_machine(self):
        self.await_tiering()
        self.machines.replace(3)
        self.shop.application.flows()
        self.install([3])
        self.operator.follow("Replace a machine")
        self.check_features()

    def check_features(self):
        """On node 3, which has been replaced."""
        operator = self.operator
        properties = output_of("bash", "-c", f". ./exported; kafka-configs.sh {ADMIN} --describe --all --broker 3").split()
        assert {"log.retention.ms=2592000000", "offsets.retention.minutes=43200", "balance.mode=auto"}.issubset(properties)
        refused = operator.attempt([f"kafka-topics.sh {ADMIN} --create --topic single --replication-factor 1"])
        assert "Rule 'all' requires" in refused.stdout
        self.shop.register_schemas()
        until(lambda: "register-schema" in self.machines.run(3, "cat /var/lib/kafka/audit.log"), "the audit log has the new schema")
        assert "orders-value" in ask_console(3, "subjects")
        if self.shop.job:
            until(lambda: sum_offsets("billing-billed-repartition", "earliest") > 0, "the job purges its repartition topic")
        operator.type("ssh node1 sudo systemctl start kafka-backup")
        self.await_mirror()
        # The ACLs may reach the second site after the records.
        known = f"https://node4:8081/schemas/ids/{self.shop.schema_ids[-1]}"
        assert "Order" in curl("--retry-all-errors", "-u", self.shop.log_in, known)

    def change_property_at_second_site(self):
        self.operator.type("export KAFKA_COMMAND_CONFIG=$PWD/second-site/admin.properties")
        self.operator.follow("Change a property", *AT_SECOND_SITE)
        self.operator.type("export KAFKA_COMMAND_CONFIG=$PWD/kafka-cluster/admin.properties")

    def replace_authority(self):
        operator = self.operator
        old = Path("kafka-cluster/ca.pem").read_text()
        Path("kafka-cluster/ca.key").unlink()
        files = " ".join(f"{user}.properties" for user in [*USERS.split(), "second-site/admin"])
        steps = operator.read("Replace the CA", [("shop.properties", files)])
        for blocks in steps[:3], [*steps[3:6], *operator.read(SET_UP_DR, language="sh")[1:], steps[6]]:
            operator.type(*blocks)
            self.shop.stop_and_count()
            self.shop.take_authorities()
            self.shop.start()
            operator.follow("Start the mirror", language="sh")
        for trusted in AUTHORITY.read_text(), *(self.machines.run(node, "cat /etc/kafka/ca.pem") for node in FIRST):
            assert old.strip() not in trusted, "the old authority is still trusted"
        self.check_features()

    def lose_and_restore(self):
        operator, shop = self.operator, self.shop
        copied = set(Application.received)
        operator.type("ssh node1 sudo systemctl start kafka-backup")
        never_copied = self.work_on_and_stop()
        self.machines.replace(*FIRST)

        operator.type("ssh node4 sudo systemctl disable --now kafka-mirror")
        self.install(FIRST)
        operator.follow("Keep the CA for a restored cluster")
        self.start_cluster()
        [restore] = operator.read("The cluster is gone", language="sh")
        differing = re.search(r"files that differ here: (.*)", operator.type(f"{restore.strip()} --dry-run"))[1]
        self.configure(shlex.join(["kafka-broker", "cluster", "config", *re.split(r" (?=[\w.]+=)", differing)]))
        restored = operator.type(restore)
        assert "state.dir" in restored or not shop.job
        rule = re.search(r"Not restored: the dynamic defaults.* (policy\.all\.require=\S+?)\.? ", restored)[1]
        operator.type(shlex.join(["kafka-broker", "cluster", "config", rule]))
        operator.follow("Bring users to another cluster", ("shop billing", USERS))
        shop.accept_loss(copied, never_copied)
        shop.delete_state()
        shop.start()
        self.resume_copies()
        self.check_features()
        shop.stop_and_count()
        shop.send_lost_orders()
        shop.start()

    def fail_over(self):
        shop = self.shop
        copied = self.await_mirror()
        self.machines.run(4, "ip route add blackhole 10.0.0.0/30")
        never_copied = self.work_on_and_stop()
        self.machines.power_off(*FIRST)
        self.machines.run(4, "ip route delete blackhole 10.0.0.0/30")

        self.operator.follow("Fail over", language="sh")
        shop.use_servers(SECOND)
        shop.accept_loss(copied, never_copied)
        shop.delete_state()
        shop.start()

    def come_back(self):
        operator, shop = self.operator, self.shop
        operator.follow("Start all nodes")
        operator.follow("Fail back", language="sh")
        _, compare, save_and_delete, mirror, promote, restore_saved = operator.read("Fail back")
        compared = operator.attempt([compare])
        assert compared.returncode == 1 and "orders-" in compared.stdout, "the orders that only the first site has are not named"
        operator.type(save_and_delete, mirror)
        shop.stop_and_count()
        operator.type(promote, restore_saved)
        shop.use_servers(FIRST)
        saved = output_of("kcat", "-F", ADMIN_FILE, "-Ceq", "-t", "orders-before", "-f", "%k\n")
        assert shop.lost.issubset(map(int, saved.split())), "orders that only the first site had are gone"
        shop.send_lost_orders()
        shop.delete_state()
        shop.start()
        self.resume_copies()
        operator.type(f"kafka-configs.sh {ADMIN} --alter --topic orders --add-config remote.storage.enable=true,local.retention.ms=1000")
        self.await_tiering()
        self.check_features()

    def resume_copies(self):
        for heading in "Use a new store", "Back up every hour", "Mirror to the DR cluster again", "Start the mirror":
            self.operator.follow(heading, language="sh")

    def work_on_and_stop(self):
        """Returns the orders that were sent meanwhile."""
        # The sender may have written a record that it has not counted yet.
        first = Application.sent + 1
        until(lambda: Application.sent > first, "another order is sent")
        self.shop.stop_and_count()
        return range(first, Application.sent)

    @staticmethod
    def await_tiering():
        until(lambda: sum_offsets("orders", "earliest-local") > 0, "the first orders are only in the remote store")

    def await_mirror(self):
        """Waits until the second site has the orders that the group has now, and its offsets after them. Returns these orders."""
        orders = set(Application.received) - self.shop.lost
        end = sum_offsets("orders", "latest")
        until(lambda: sum_mirrored_offsets() > end, "the mirror has copied the group's offsets")
        return orders


def default_parts():
    if TwoSites.are_possible():
        return ["short-story"]
    print("Left out: the story of a secured cluster needs a root who can become other users")
    return []


def run(part, home):
    # The operator may have no way to the folder under test.
    shell(f"chown {OPERATOR_ID} .; mkdir tools; mount --bind -o ro {home} tools")
    os.environ.update(PATH=f"{Path.cwd()}/tools:{Path.cwd()}/tools/bin:{os.environ['PATH']}", HOME=os.getcwd(), no_proxy="*")
    story = Story(TwoSites(Path.cwd()))
    steps = [story.set_up, story.switch_on_features, story.add_second_site, story.change_property, story.replace_machine]
    if part == "story":
        steps += [story.change_property_at_second_site, story.replace_authority, story.lose_and_restore, story.fail_over, story.come_back]
    try:
        for step in steps:
            step()
        story.shop.stop_and_count()
        follow_checklist(story.operator)
    except (AssertionError, subprocess.SubprocessError):
        story.machines.print_logs()
        raise
