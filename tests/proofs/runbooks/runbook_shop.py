"""The applications of the story: a producer of Avro records, a group that reads them, and the Kafka Streams job of Billing.java."""
import json
import os
import re
import shutil
import subprocess
from pathlib import Path

from runbook_load import Application
from runbook_pages import REPOSITORY

FILES = Path("applications")
SHOP_FILE, BILLING_FILE, AUTHORITY, STATE = (
    FILES / name for name in ("shop.librdkafka.properties", "billing.properties", "shop.ca.pem", "state"))
JAVA_AUTHORITIES = r"(?s)-----BEGIN.*END CERTIFICATE-----"
JAVA_OPTIONS = ["-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx256m"]


def output_of(*command):
    return subprocess.run(command, stdout=subprocess.PIPE, text=True, timeout=300, check=True).stdout


def curl(*arguments):
    """Like a serializer, it repeats a request that gets 503."""
    return output_of("curl", "-sS", "--fail", "--retry", "6", "--cacert", AUTHORITY, *arguments)


def replace_in(file, pattern, text):
    file.write_text(re.sub(pattern, lambda _: text, file.read_text()))


def password_in(file):
    return re.search("sasl.password=(.*)", Path(file).read_text())[1]


def compile_billing():
    """Returns its class path, or None. Kafka is looked for in the places of Folders.cs."""
    named = os.environ.get("KAFKA_HOME")
    places = [Path(named)] if named else [REPOSITORY.parent / "shared/kafka", *sorted(REPOSITORY.glob("artifacts/kafka_*"))[::-1]]
    kafka = next((place for place in places if any(place.glob("libs/kafka-streams-*.jar"))), None)
    if not kafka or not shutil.which("javac"):
        print("Left out: the story's Kafka Streams job needs javac, and KAFKA_HOME or --download-kafka")
        return None
    source, path = Path(__file__).with_name("Billing.java"), f"{FILES}:{kafka}/libs/*"
    output_of("javac", *(f"-J{option}" for option in JAVA_OPTIONS), "-proc:none", "-cp", path, "-d", FILES, source)
    return path


class AvroApplication(Application):
    pause_seconds = 0.1
    producing = ["-K", ":", "-D", "~"]

    def __init__(self, shop):
        self.record = shop.record
        super().__init__(["-F", SHOP_FILE], self.producing, ["-f", "%k\n"])


class Shop:
    """It copies its client files once. Later only their servers and their authorities change."""

    def __init__(self):
        FILES.mkdir()
        for file in SHOP_FILE, BILLING_FILE, AUTHORITY:
            shutil.copy(file.name, file)
        replace_in(SHOP_FILE, "ssl.ca.location=.*", f"ssl.ca.location={AUTHORITY}")
        self.log_in = f"shop:{password_in(SHOP_FILE)}"
        self.class_path = compile_billing()
        self.nodes = (1, 2, 3)
        self.schema_ids = []
        self.lost = set()
        # Lost orders that no copy can know, because they were sent after it had ended.
        self.never_copied = set()
        self.may_repeat_work = False

    def use_servers(self, nodes):
        self.nodes = nodes
        for file in SHOP_FILE, BILLING_FILE:
            replace_in(file, "bootstrap.servers=.*", "bootstrap.servers=" + ",".join(f"node{node}:9092" for node in nodes))

    @staticmethod
    def take_authorities():
        shutil.copy(AUTHORITY.name, AUTHORITY)
        replace_in(BILLING_FILE, JAVA_AUTHORITIES, re.search(JAVA_AUTHORITIES, Path(BILLING_FILE.name).read_text())[0])

    def delete_state(self):
        if self.class_path:
            shutil.rmtree(STATE)

    def register_schemas(self):
        """A new version on each node."""
        for node in self.nodes:
            fields = [{"name": "number", "type": "string"}, {"name": f"note{len(self.schema_ids) + 1}", "type": "string", "default": ""}]
            request = json.dumps({"schema": json.dumps({"type": "record", "name": "Order", "fields": fields})})
            url = f"https://node{node}:8081/subjects/orders-value/versions"
            response = curl("-u", self.log_in, "-H", "Content-Type: application/json", "-d", request, url)
            self.schema_ids.append(json.loads(response)["id"])
        assert len(set(self.schema_ids)) == len(self.schema_ids), f"an id was given twice: {self.schema_ids}"

    def record(self, number):
        """The note has the name of its field, so a record that is read with another version shows."""
        version = len(self.schema_ids)
        strings = b"".join(bytes([2 * len(text)]) + text for text in (b"%d" % number, b"note%-56d" % version))
        return b"%d:\0%s%s~" % (number, self.schema_ids[version - 1].to_bytes(4, "big"), strings)

    def start(self):
        self.register_schemas()
        self.job = self.class_path and subprocess.Popen(
            ["java", *JAVA_OPTIONS, f"-Djava.io.tmpdir={FILES}",
             f"-Dlog4j2.configurationFile={REPOSITORY}/tests/runner/kafka-log4j2.properties",
             "-cp", self.class_path, "Billing", BILLING_FILE, STATE], stdin=subprocess.PIPE)
        self.application = AvroApplication(self)
        if self.job:
            self.await_bills({Application.sent})

    def stop_and_count(self):
        self.application.stop()
        expected = set(range(Application.sent)) - self.lost
        assert self.stored_orders() == sorted(expected), "not each order is stored once"
        print(f"Counted: {len(expected)} of {Application.sent} orders are stored once, have their schema, and have reached the group")
        if self.job:
            billed = self.await_bills(expected)
            repeats = len(billed) - len(set(billed))
            assert self.may_repeat_work or not repeats, f"{repeats} orders are billed twice"
            assert self.never_copied.isdisjoint(billed), "the job has kept state that is newer than the cluster's"
            print(f"Counted: all of them are in the job's state, with {repeats} repeats")
            self.job.stdin.close()
            assert self.job.wait(300) == 0

    def stored_orders(self):
        count = len(output_of("kcat", "-F", SHOP_FILE, "-Ceq", "-t", "orders", "-f", "%k\n").split())
        registry = [f"schema.registry.url=https://node{self.nodes[-1]}:8081", f"basic.auth.user.info={self.log_in}",
                    "schema.registry.ssl.truststore.type=PEM", f"schema.registry.ssl.truststore.location={AUTHORITY}"]
        lines = output_of(
            "kafka-console-consumer.sh", "--bootstrap-server", f"node{self.nodes[0]}:9092",
            "--command-config", self.admin_file("properties"), "--topic", "orders", "--from-beginning", "--max-messages", str(count),
            "--formatter", "io.confluent.kafka.formatter.AvroMessageFormatter", *(f"--formatter-property={each}" for each in registry))
        numbers = []
        for line in lines.splitlines():
            (_, number), (field, note) = json.loads(line).items()
            assert field == note.strip(), f"a schema id has changed its meaning: {line}"
            numbers.append(int(number))
        return sorted(numbers)

    def admin_file(self, ending):
        return f"{'kafka-cluster' if 1 in self.nodes else 'second-site'}/admin.{ending}"

    def await_bills(self, orders):
        """Returns the orders on the customers' last bills, once they include these."""
        last, billed = {}, []
        command = ["timeout", "300", "kcat", "-F", self.admin_file("librdkafka.properties"), "-CEuq", "-t", "bills", "-K", " "]
        with subprocess.Popen(command, stdout=subprocess.PIPE) as reader:
            for line in reader.stdout:
                customer, *numbers = line.split()
                last[customer] = [int(number) for number in numbers]
                billed = sum(last.values(), [])
                if orders.issubset(billed):
                    reader.terminate()
                    reader.communicate()
                    return billed
        raise AssertionError(f"the job has skipped the orders {sorted(orders.difference(billed))}")

    def accept_loss(self, copied, never_copied):
        """After a restore or a failover."""
        self.lost = set(range(Application.sent)).difference(self.stored_orders())
        self.never_copied, self.may_repeat_work = set(never_copied), True
        assert self.lost.isdisjoint(copied), f"the copy lacks the orders {sorted(self.lost.intersection(copied))}"
        assert self.never_copied and self.never_copied <= self.lost
        print(f"Counted: the copy lacks {len(self.lost)} orders, all sent after it was last seen complete")

    def send_lost_orders(self):
        Application.received -= self.lost
        subprocess.run(["kcat", "-F", SHOP_FILE, "-P", "-t", "orders", "-X", "enable.idempotence=true", *AvroApplication.producing],
                       input=b"".join(map(self.record, sorted(self.lost))), timeout=300, check=True)
        self.lost, self.never_copied = set(), set()
