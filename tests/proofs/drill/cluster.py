"""The nodes of one history, ours or Apache Kafka's, with the same properties."""
import contextlib
import os
import pathlib
import random
import signal
import socket
import subprocess
import time
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass

from harness.model import BenchmarkError
from harness.nodes import Node

from . import disks, records
from .client import Client, Placement
from .history import History

# It stands for every keeping time in a history in which days pass.
DAY_MS = 3000
START_SECONDS, STOP_SECONDS = 60, 10
PROPERTIES = """
    auto.create.topics.enable=false broker.heartbeat.interval.ms=500 broker.session.timeout.ms=3000 replica.lag.time.max.ms=5000
    replica.fetch.backoff.ms=300 replica.high.watermark.checkpoint.interval.ms=500 log.flush.offset.checkpoint.interval.ms=2000
    log.initial.task.delay.ms=100 log.retention.check.interval.ms=500 log.segment.delete.delay.ms=100 log.cleaner.backoff.ms=500
    log.cleaner.dedupe.buffer.size=2097152 log.index.size.max.bytes=65536 metadata.log.max.record.bytes.between.snapshots=8000
    transaction.state.log.num.partitions=1 transaction.abort.timed.out.transaction.cleanup.interval.ms=1000
    num.network.threads=1 num.io.threads=2 background.threads=2 http.listener=
    """.split()
TIERING = """
    remote.log.storage.system.enable=true remote.log.manager.task.interval.ms=500 remote.log.metadata.manager.listener.name=PLAINTEXT
    remote.log.storage.manager.class.name=org.apache.kafka.server.log.remote.storage.LocalTieredStorage
    rlmm.config.remote.log.metadata.topic.num.partitions=1""".split()


@dataclass(frozen=True)
class Site:
    """What runs, and where. Our folder formats Kafka's disks too, which saves the start of a JVM."""

    home: str
    work: str
    has_volumes: bool
    kafka_home: str = ""
    java_options: str = ""
    storage_test_jar: str = ""


def until(is_done: Callable[[], object], seconds: float) -> bool:
    """Counts time more slowly while the machine is overloaded, so that a slow node does not pass for one that waits."""
    left = seconds
    while True:
        began = time.monotonic()
        with contextlib.suppress(OSError):
            if is_done():
                return True
        if left <= 0:
            return False
        time.sleep(0.2)
        overload = os.getloadavg()[0] / (4 * len(os.sched_getaffinity(0)))
        left -= (time.monotonic() - began) / min(3, max(1, overload))


def _free_ports(count: int) -> int:
    """The first of so many, below those that the system gives to clients."""
    while True:
        first = random.randrange(10_000, 19_000)
        with contextlib.suppress(OSError), contextlib.ExitStack() as stack:
            for port in range(first, first + count):
                stack.enter_context(socket.socket()).bind(("127.0.0.1", port))
            return first


class Cluster:
    def __init__(self, history: History, site: Site) -> None:
        self.history, self.site, self.work = history, site, pathlib.Path(site.work)
        self.remote = self.work / "remote"
        self.remote.mkdir()
        first_port = _free_ports(2 * len(history.nodes))
        self.nodes = {id: Node(site.home, id, first_port + 2 * (id - 1), self.work / f"node-{id}") for id in history.nodes}
        self.disks = {id: disks.Disks(node.work, history.has_metadata_volume, site.has_volumes) for id, node in self.nodes.items()}
        # The nodes that are down for now, and those that never return.
        self.away: set[int] = set()
        self.gone: set[int] = set()
        for node in self.nodes.values():
            self._configure(node)
            self._format(node)
        self.sync()

    def host(self, id: int) -> str:
        return "127.0.0.1"

    def endpoint(self, id: int, port: int) -> str:
        return f"[{host}]:{port}" if ":" in (host := self.host(id)) else f"{host}:{port}"

    def _configure(self, node: Node) -> None:
        history, copies = self.history, len(self.history.brokers)
        is_broker, is_voter = node.id in history.brokers, node.id in history.voters
        node.address = self.endpoint(node.id, node.port)
        listeners = [f"PLAINTEXT://{node.address}"] * is_broker + [f"CONTROLLER://{self.endpoint(node.id, node.port + 1)}"] * is_voter
        node.set(*PROPERTIES, "process.roles=" + ",".join(["broker"] * is_broker + ["controller"] * is_voter),
                 "listeners=" + ",".join(listeners), f"log.dirs={self.disks[node.id].data.directory}",
                 "controller.quorum.voters=" + ",".join(f"{id}@{self.endpoint(id, self.nodes[id].port + 1)}" for id in history.voters),
                 f"min.insync.replicas={max(1, copies - 1)}", f"transaction.state.log.min.isr={max(1, copies - 1)}",
                 f"transaction.state.log.replication.factor={copies}")
        if history.has_metadata_volume:
            node.set(f"metadata.log.dir={self.disks[node.id].metadata.directory}")
        if history.syncs_every_record:
            node.set("log.flush.interval.messages=1")
        if history.has("days pass"):
            node.set(f"log.kept.retention.ms={DAY_MS}", f"log.cleaner.delete.retention.ms={DAY_MS}")
        if "tiered" in history.topics:
            node.set(*TIERING, f"rsm.config.dir={self.remote}", f"rlmm.config.remote.log.metadata.topic.replication.factor={copies}",
                     f"rlmm.config.remote.log.metadata.topic.min.isr={max(1, copies - 1)}")
            if self.site.kafka_home:
                node.set(f"remote.log.storage.manager.class.path={self.site.storage_test_jar}")

    def _format(self, node: Node) -> None:
        node.format()

    @property
    def present(self) -> list[int]:
        return [id for id in self.nodes if id not in self.away | self.gone]

    @property
    def present_brokers(self) -> list[int]:
        return [id for id in self.present if id in self.history.brokers]

    @property
    def can_serve(self) -> bool:
        """Whether a broker and a majority of the voters run."""
        running = {id for id, node in self.nodes.items() if node.is_running}
        return bool(running & {*self.history.brokers}) and 2 * len(running & {*self.history.voters}) > len(self.history.voters)

    def start(self, ids: Iterable[int]) -> None:
        """Starts those that do not run, and waits until the voters among them listen or have ended."""
        ids = [id for id in ids if id in self.present and not self.nodes[id].is_running]
        for id in ids:
            self.note(f"node {id} starts")
            if self.site.kafka_home:
                self.nodes[id].spawn(self.site.kafka_home, KAFKA_RELEASE="4.4", KAFKA_HEAP_OPTS="-Xms128m -Xmx300m",
                                     KAFKA_JMX_OPTS="-Ddrill", KAFKA_OPTS=self.site.java_options)
            else:
                self.nodes[id].spawn()
        for node in (self.nodes[id] for id in ids if id in self.history.voters):
            controller = self.host(node.id), node.port + 1
            until(lambda: not node.is_running or socket.create_connection(controller, 2).close() is None, START_SECONDS)

    def rebuild_tier_if_advised(self) -> bool:
        """Only after a mishap that has removed the list of remote segments."""
        advising = [self.nodes[id] for id in self.present_brokers if "kafka-broker tier rebuild" in self.nodes[id].log()]
        if not advising or all(mishap.topic != "__remote_log_metadata" for mishap in self.history.mishaps):
            return False
        options = ["--bootstrap-server", advising[0].address, "--config", advising[0].work / "server.properties"]
        return subprocess.run([f"{self.site.home}/kafka-broker", "tier", "rebuild", *options], capture_output=True).returncode == 0

    def accept_metadata_loss_if_advised(self) -> bool:
        """Only after mishaps that have removed the metadata log of every voter. Leaves the voters stopped."""
        voters = {*self.history.voters} - self.gone
        harmed = {id for mishap in self.history.mishaps if mishap.what in ("metadata segments", "metadata log") for id in mishap.nodes}
        if not voters <= harmed or not all("metadata-accept-loss" in self.nodes[id].log() for id in voters):
            return False
        self.stop(voters)
        for id in voters:
            (self.disks[id].metadata.directory / "metadata-accept-loss").touch()
        return True

    def signal(self, ids: Iterable[int], number: signal.Signals) -> None:
        for id in ids:
            with contextlib.suppress(ProcessLookupError):
                self.nodes[id].send_signal(number)

    def kill(self, ids: Iterable[int]) -> None:
        ids = list(ids)
        self.signal(ids, signal.SIGKILL)
        for id in ids:
            self.nodes[id].wait_for_exit()

    def stop(self, ids: Iterable[int]) -> None:
        """Voters last, because brokers need them to shut down. A node that takes too long is killed, as by a service manager."""
        for group in {*ids} - {*self.history.voters}, {*ids} & {*self.history.voters}:
            self.signal(group, signal.SIGTERM)
            until(lambda: not any(self.nodes[id].is_running for id in group), self.patience(STOP_SECONDS))
            self.kill(group)

    def patience(self, seconds: float) -> float:
        return seconds * (2 if self.site.kafka_home else 1)

    @contextlib.contextmanager
    def frozen(self, ids: Iterable[int]) -> Iterator[None]:
        ids = list(ids)
        self.signal(ids, signal.SIGSTOP)
        yield
        self.signal(ids, signal.SIGCONT)

    def format_if_needed(self, id: int) -> None:
        """As a container does before each start. If that is refused, the start shows what follows."""
        with contextlib.suppress(BenchmarkError):
            self.nodes[id].format("--ignore-formatted")

    def sync(self) -> None:
        for volume in (volume for owned in self.disks.values() for volume in owned.volumes):
            volume.sync()

    def stored(self, ids: Iterable[int]) -> set[records.Mark]:
        """The records in any file of these nodes or of the remote store. That comes last, because segments move there."""
        directories = [volume.directory for id in ids for volume in self.disks[id].volumes] + [self.remote]
        return {mark for directory in directories for content in disks.contents(directory) for mark in records.marks(content)}

    def topics_in_metadata(self) -> set[str]:
        """Those that the files of any voter name, unless it never returns."""
        logs = [self.disks[id].metadata.directory / disks.METADATA_LOG for id in self.history.voters if id not in self.gone]
        content = b"".join(content for log in logs for content in disks.contents(log))
        return {topic for topic in self.history.topics if (disks.PREFIX + topic).encode() in content}

    def client(self, id: int | None = None) -> Client:
        """Of one broker, or of any that runs."""
        running = [id for id in self.history.brokers if self.nodes[id].is_running]
        if not running or id not in (None, *running):
            raise OSError("the broker does not run")
        return self._connect(id or random.choice(running))

    def _connect(self, id: int) -> Client:
        return Client(self.nodes[id].port)

    def placements(self, id: int | None = None) -> dict[tuple[str, int], Placement]:
        with self.client(id) as client:
            return client.placements()

    def leader(self, topic: str, index: int) -> Client:
        if (placement := self.placements().get((topic, index))) is None:
            raise OSError("unknown topic")
        if placement.leader < 0:
            raise OSError("no leader")
        return self.client(placement.leader)

    def note(self, text: str) -> None:
        """Tells in the output of each node what the drill does."""
        for node in self.nodes.values():
            with open(node.work / "output.log", "a") as output:
                output.write(f"==== {time.strftime('%H:%M:%S')} drill: {text}\n")
