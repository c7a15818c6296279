"""Nodes with tiered storage, ours or Apache Kafka's, and SeaweedFS, all on loopback. Ports begin at FIRST_PORT (26000)."""
import json
import os
import pathlib
import shutil
import subprocess

from watched_node import FIRST_PORT, WORK, WatchedNode, start, until

# No command may look for credentials at the machine's metadata address.
os.environ["AWS_EC2_METADATA_DISABLED"] = "true"
KEY_ID, SECRET = "proof-key-id", "proof-secret-key"
RECORD_BYTES = 1000
QUICK = [
    "remote.log.storage.system.enable=true", "remote.log.manager.task.interval.ms=300", "log.retention.check.interval.ms=300",
    "log.initial.task.delay.ms=100", "log.segment.delete.delay.ms=100", "remote.log.metadata.manager.listener.name=PLAINTEXT",
    "rlmm.config.remote.log.metadata.topic.num.partitions=3", "rlmm.config.remote.log.metadata.topic.min.isr=1",
    "auto.create.topics.enable=false", "offsets.topic.num.partitions=1",
]


def lines(first, end):
    return b"".join(b"%09d" % offset + b"x" * (RECORD_BYTES - 9) + b"\n" for offset in range(first, end))


def kafkas_store(directory):
    """LocalTieredStorage. The real Kafka needs KAFKA_STORAGE_TEST_JAR, the test jar of its module kafka-storage."""
    return ["remote.log.storage.manager.class.name=org.apache.kafka.server.log.remote.storage.LocalTieredStorage",
            f"rsm.config.dir={directory}", f"remote.log.storage.manager.class.path={os.environ.get('KAFKA_STORAGE_TEST_JAR', 'none')}"]


def bucket_store(port, secret=SECRET):
    keys = [f"rsm.config.storage.aws.access.key.id={KEY_ID}", f"rsm.config.storage.aws.secret.access.key={secret}"]
    return ["remote.log.storage.manager.class.name=s3", "rsm.config.storage.s3.bucket.name=segments",
            f"rsm.config.storage.s3.endpoint.url=http://127.0.0.1:{port}", "rsm.config.storage.s3.path.style.access.enabled=true",
            *(keys if secret else [])]


class TieredNode(WatchedNode):
    def __init__(self, node_id, *properties, voters=None):
        voters = voters or [node_id]
        super().__init__(node_id, voters, *QUICK, f"rlmm.config.remote.log.metadata.topic.replication.factor={len(voters)}", *properties)

    def launch(self, is_kafka=False):
        self.spawn(os.environ["KAFKA_HOME"] if is_kafka else None, KAFKA_RELEASE="4.4")

    def up(self, is_kafka=False):
        self.launch(is_kafka)
        self.wait_for_brokers(1)
        return self

    def command(self, arguments, **options):
        """Runs a command of our executable, which may fail."""
        return subprocess.run([self.program, *arguments.split()], capture_output=True, text=True, timeout=150, check=False, **options)

    def admin(self, arguments):
        return self.command(f"{arguments} --bootstrap-server {self.address}")

    def create(self, topic, configs="", segment_bytes=1 << 20, placement="--partitions 1"):
        configs = f"remote.storage.enable=true local.retention.bytes=1 segment.bytes={segment_bytes} {configs}".split()
        self.tool("topics", f"--create --topic {topic} {placement} " + " ".join(f"--config {config}" for config in configs))

    def alter(self, topic, change):
        return self.admin(f"configs --alter --entity-type topics --entity-name {topic} {change}")

    def produce(self, topic, first, end):
        subprocess.run(["kcat", "-P", "-b", self.address, "-t", topic, "-X", "enable.idempotence=true", "-X", "batch.num.messages=50"],
                       input=lines(first, end), check=True, timeout=150)

    def consume(self, topic):
        """The numbers of all records. Each must be whole."""
        output = subprocess.run(["kcat", "-C", "-e", "-q", "-b", self.address, "-t", topic, "-o", "beginning", "-X", "check.crcs=true"],
                                capture_output=True, check=True, timeout=150).stdout.splitlines()
        assert all(len(line) == RECORD_BYTES for line in output)
        return [int(line[:9]) for line in output]

    def offset(self, topic, timestamp):
        output = self.admin(f"get-offsets --topic {topic} --time {timestamp}").stdout
        return int(output.rsplit(":", 1)[1]) if output else -1

    def await_tiered(self, topic, least):
        """Waits until the offsets below `least` are only remote."""
        until(f"{topic} is remote up to {least}", lambda: self.offset(topic, -4) >= least)


def seaweed_program():
    return subprocess.check_output(["bash", pathlib.Path(__file__).parents[2] / "runner/seaweedfs"], text=True).strip()


class Seaweed:
    def __init__(self):
        self.port, directory = FIRST_PORT + 200, WORK / "seaweed"
        directory.mkdir()
        credentials = [{"accessKey": KEY_ID, "secretKey": SECRET}]
        (directory / "s3.json").write_text(json.dumps(
            {"identities": [{"name": "proof", "credentials": credentials, "actions": ["Admin", "Read", "Write", "List"]}]}))
        ports = ["s3.port", "s3.port.grpc", "master.port", "master.port.grpc", "volume.port", "volume.port.grpc", "filer.port",
                 "filer.port.grpc"]
        self.process = start(
            seaweed_program(), "server", f"-dir={directory}", "-ip=127.0.0.1", "-ip.bind=127.0.0.1", "-master.telemetry=false",
            "-master.peers=none", "-master.volumeSizeLimitMB=1024", "-volume.max=64", f"-filer.localSocket={directory}/f.sock", "-s3",
            "-s3.port.iceberg=0", f"-s3.config={directory}/s3.json", f"-s3.localSocket={directory}/s.sock",
            *(f"-{name}={self.port + index}" for index, name in enumerate(ports)),
            log="seaweed", env={**os.environ, "TMPDIR": str(directory)})
        until("SeaweedFS has a bucket", lambda: self.request("PUT", "").returncode == 0)

    def remove(self):
        self.process.kill()
        self.process.wait()
        shutil.rmtree(WORK / "seaweed")

    def request(self, method, query):
        return subprocess.run(["curl", "-sf", "--noproxy", "*", "-X", method, "--aws-sigv4", "aws:amz:us-east-1:s3",
                               "-u", f"{KEY_ID}:{SECRET}",
                               "-H", "x-amz-content-sha256: UNSIGNED-PAYLOAD", f"http://127.0.0.1:{self.port}/segments{query}"],
                              capture_output=True, text=True, check=False)

    def count(self, prefix):
        response = self.request("GET", f"?list-type=2&prefix={prefix}")
        response.check_returncode()
        return response.stdout.count("<Key>")
