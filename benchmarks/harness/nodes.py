"""Nodes of either product for benchmarks and proofs, formatted and started by the folder's own scripts."""
import atexit
import base64
import concurrent.futures
import contextlib
import os
import pathlib
import shutil
import signal
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from typing import TypeVar

from . import distance, security
from .model import BenchmarkError, Sample, Setup
from .programs import TIMEOUT_SECONDS, generate
from .wire import Client

T = TypeVar("T")

PORTS_PER_NODE = 4
SINGLE_REPLICA_INTERNAL_TOPICS = (
    "offsets.topic.replication.factor=1", "transaction.state.log.replication.factor=1", "transaction.state.log.min.isr=1",
    "share.coordinator.state.topic.replication.factor=1", "share.coordinator.state.topic.min.isr=1",
    "group.initial.rebalance.delay.ms=0")


def new_cluster_id() -> str:
    return "C" + base64.urlsafe_b64encode(os.urandom(16)).decode()[1:22]


CLUSTER_ID = new_cluster_id()


def wait_until(what: str, is_done: Callable[[], T], seconds: float = 120, interval: float = 0.01) -> T:
    """The interval grows to a hundredth of the time waited, so that polling does not slow down what it waits for."""
    began = time.monotonic()
    while not (result := is_done()):
        if (waited := time.monotonic() - began) > seconds:
            raise BenchmarkError(f"timed out after {seconds:g} s waiting until {what}")
        time.sleep(max(interval, waited / 100))
    return result


@dataclass(frozen=True)
class Site:
    """Which folder runs, on which ports, and where its data goes."""

    home: pathlib.Path
    port: int
    directory: str | None = None


class Node:
    """A broker that is also a controller, unless its properties say otherwise. It is killed when this program ends."""

    def __init__(self, home: str | pathlib.Path, node_id: int, port: int, work: pathlib.Path) -> None:
        self.home, self.id, self.port, self.work = pathlib.Path(home).resolve(), node_id, port, work
        self.address, self.data, self.file = f"127.0.0.1:{port}", work / "data", work / "server.properties"
        self.spawned_at = 0.0
        # A command that runs the node's scripts, for example under a limit.
        self.launcher: list[str] = []
        self.process: subprocess.Popen[bytes] | None = None
        self._earlier_log_length = 0
        work.mkdir(exist_ok=True)
        self.file.write_text("")
        self.set("process.roles=broker,controller", f"node.id={node_id}", "controller.listener.names=CONTROLLER", f"log.dirs={self.data}")
        self.listen("PLAINTEXT", "CONTROLLER")
        atexit.register(self.kill)

    @property
    def is_running(self) -> bool:
        return self.process is not None and self.process.poll() is None

    @property
    def pid(self) -> int:
        """The scripts replace themselves with the broker; if one does not, its only child is the broker."""
        if self.process is None or not self.is_running:
            raise BenchmarkError(f"node {self.id} of {self.home} is not running: {self.log_tail()}")
        pid = self.process.pid
        while children := pathlib.Path(f"/proc/{pid}/task/{pid}/children").read_text().split():
            pid = int(children[0])
        return pid

    def set(self, *properties: str) -> None:
        """The last value of a property counts."""
        with open(self.file, "a") as file:
            file.writelines(f"{line}\n" for line in properties)

    def listen(self, *names: str) -> None:
        """Listeners on consecutive ports. Each has the protocol of its name, and CONTROLLER has PLAINTEXT."""
        addresses = ",".join(f"{name}://127.0.0.1:{self.port + place}" for place, name in enumerate(names))
        protocols = ",".join(f"{name}:{'PLAINTEXT' if name == 'CONTROLLER' else name}" for name in names)
        self.set(f"listeners={addresses}", f"listener.security.protocol.map={protocols}")

    def listen_at_a_distance(self) -> None:
        """Other brokers come over the line with a delay; clients and controllers stay on loopback."""
        distance.open_line()
        near = f"PLAINTEXT://127.0.0.1:{self.port},CONTROLLER://127.0.0.1:{self.port + 1}"
        self.set(f"listeners={near},FAR://{distance.NEAR_ADDRESS}:{self.port + 2}", "inter.broker.listener.name=FAR",
                 f"advertised.listeners={near},FAR://{distance.FAR_ADDRESS}:{self.port + 2}",
                 "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,FAR:PLAINTEXT")

    def format(self, *options: str, cluster_id: str = CLUSTER_ID) -> None:
        if self._script(self.home, "kafka-storage.sh", ["format", "-t", cluster_id, "-c", self.file, *options]).wait() != 0:
            raise BenchmarkError(f"{self.home} could not format a node: {self.log_tail()}")

    def spawn(self, home: str | pathlib.Path | None = None, **variables: str) -> None:
        """Another folder may run on the node's data."""
        self._earlier_log_length = len(self.log())
        self.spawned_at = time.monotonic()
        self.process = self._script(pathlib.Path(home or self.home), "kafka-server-start.sh", [self.file], **variables)

    def start(self, home: str | pathlib.Path | None = None, **variables: str) -> float:
        """Returns the milliseconds until it lists a broker."""
        self.spawn(home, **variables)
        return self.wait_for_brokers(1)

    def wait_for_start(self) -> None:
        """By its log, for a node without a PLAINTEXT listener."""
        self._wait_until("has started", lambda: "Kafka Server started" in self.log()[self._earlier_log_length:], interval=0.1)

    def wait_for_brokers(self, count: int) -> float:
        """Returns the milliseconds from the spawn to the first Metadata response that lists so many brokers."""
        def lists_all() -> bool:
            with contextlib.suppress(OSError), Client(self.port) as client:
                return client.broker_count() >= count
            return False

        self._wait_until(f"lists {count} broker(s)", lists_all, interval=0.002)
        return (time.monotonic() - self.spawned_at) * 1000

    def cpu_ms(self) -> float:
        # The id that clock_getcpuclockid gives for a process.
        return time.clock_gettime((~self.pid << 3) | 2) * 1000

    def disk_bytes_read(self) -> int:
        fields = dict(line.split(": ") for line in pathlib.Path(f"/proc/{self.pid}/io").read_text().splitlines())
        return int(fields["read_bytes"])

    def status_kib(self, field: str) -> int:
        lines = pathlib.Path(f"/proc/{self.pid}/status").read_text().splitlines()
        # A process that is ending has no figures of memory any more.
        return next((int(line.split()[1]) for line in lines if line.startswith(f"{field}:")), 0)

    def send_signal(self, number: signal.Signals) -> None:
        if self.process is not None and self.is_running:
            os.killpg(self.process.pid, number)

    def wait_for_exit(self, seconds: float = 600) -> None:
        wait_until(f"node {self.id} of {self.home} has ended", lambda: not self.is_running, seconds, interval=0.001)

    def stop(self) -> None:
        self.send_signal(signal.SIGTERM)
        self.wait_for_exit()

    def kill(self) -> None:
        self.send_signal(signal.SIGKILL)
        self.wait_for_exit()

    def log(self) -> str:
        return (self.work / "output.log").read_text(errors="replace")

    def log_tail(self) -> str:
        return self.log()[-2000:]

    def _wait_until(self, what: str, is_done: Callable[[], bool], interval: float) -> None:
        wait_until(f"node {self.id} of {self.home} {what}", lambda: not self.is_running or is_done(), seconds=180, interval=interval)
        if not self.is_running:
            raise BenchmarkError(f"node {self.id} of {self.home} ended: {self.log_tail()}")

    def _script(self, home: pathlib.Path, name: str, arguments: Sequence[object], **variables: str) -> "subprocess.Popen[bytes]":
        # Without LOG_DIR, Apache's scripts write into their own folder. No node may look for credentials at the machine's metadata address.
        environment = dict(os.environ, LOG_DIR=str(self.work / "logs"), AWS_EC2_METADATA_DISABLED="true", **variables)
        with open(self.work / "output.log", "ab") as log:
            return subprocess.Popen([*self.launcher, str(home / "bin" / name), *map(str, arguments)], stdin=subprocess.DEVNULL,
                                    stdout=log, stderr=log, env=environment, process_group=0)


class Cluster:
    """One node or several. The first leads every topic that is created here, unless its leaders are spread."""

    def __init__(self, site: Site, count: int, work: pathlib.Path) -> None:
        self.work = work
        self.nodes = [Node(site.home, index + 1, site.port + PORTS_PER_NODE * index, work / f"node-{index + 1}") for index in range(count)]
        self.first = self.nodes[0]
        self._names = 0

    def format(self, setup: Setup) -> None:
        properties, options, listeners = list(setup.properties), [], ["PLAINTEXT", "CONTROLLER"]
        if len(self.nodes) == 1:
            properties.append(f"controller.quorum.bootstrap.servers=127.0.0.1:{self.first.port + 1}")
            options.append("--standalone")
        else:
            properties.append("controller.quorum.voters=" + ",".join(f"{node.id}@127.0.0.1:{node.port + 1}" for node in self.nodes))
        if setup.security == "everywhere":
            security.create_authority(self.work)
            properties += security.everywhere(self.work)
            listeners += ["CLIENT", "NODE"]
        elif setup.security == "beside plaintext":
            security.create_certificate(self.work)
            properties += security.beside_plaintext(self.work)
            listeners += ["SSL", "SASL_PLAINTEXT"]
        if setup.security != "none":
            options += security.FORMAT_OPTIONS
        for node in self.nodes:
            node.listen(*listeners)
            node.set(*properties)
            if setup.is_distant:
                node.listen_at_a_distance()
        cluster_id = new_cluster_id()
        with concurrent.futures.ThreadPoolExecutor() as pool:
            list(pool.map(lambda node: node.format(*options, cluster_id=cluster_id), self.nodes))

    def start(self) -> float:
        """Returns the milliseconds until every node lists all brokers."""
        for node in self.nodes:
            node.spawn()
        return max(node.wait_for_brokers(len(self.nodes)) for node in self.nodes)

    def load(self, verb: str, *options: object, timeout: float = TIMEOUT_SECONDS) -> Sample:
        """Runs the load generator, which also measures the CPU of all nodes, and the memory of the first."""
        pids = [word for node in reversed(self.nodes) if node.is_running for word in ("--pid", node.pid)]
        return generate(verb, "--bootstrap", self.first.address, *pids, *options, timeout=timeout)

    def cpu_ms(self) -> float:
        return sum(node.cpu_ms() for node in self.nodes)

    def new_name(self) -> str:
        self._names += 1
        return f"load-{self._names:04}"

    def create_topic(self, name: str, partitions: int = 1, configs: Sequence[str] = (), spreads: bool = False) -> None:
        """Every node gets a replica."""
        replicas = ",".join(str(node.id) for node in self.nodes)
        all_configs = [*configs, "min.insync.replicas=2"] if len(self.nodes) > 1 else configs
        self.load("topic", "--topic", name, "--partitions", partitions, "--replicas", replicas, *(["--spread"] if spreads else []),
                  *(word for config in all_configs for word in ("--config", config)), timeout=300)

    @contextlib.contextmanager
    def fresh_topic(self, partitions: int = 1, configs: Sequence[str] = (), spreads: bool = False) -> Iterator[str]:
        """A topic for one slice. Its files are gone before the next slice begins, so no side pays for the other's dirty pages."""
        name = self.new_name()
        self.create_topic(name, partitions, configs, spreads)
        yield name
        self.load("delete", "--topic", name, timeout=60)
        wait_until(f"the files of {name} are deleted",
                   lambda: not any(entry.startswith(f"{name}-") for node in self.nodes for entry in os.listdir(node.data)))


@contextlib.contextmanager
def formatted_cluster(site: Site, setup: Setup) -> Iterator[Cluster]:
    """A cluster that has not started yet. At the end its nodes are killed and its directories deleted."""
    work = pathlib.Path(tempfile.mkdtemp(prefix="benchmark-", dir=site.directory)).resolve()
    cluster = Cluster(site, setup.nodes, work)
    try:
        cluster.format(setup)
        yield cluster
    finally:
        for node in cluster.nodes:
            node.kill()
        shutil.rmtree(work, ignore_errors=True)
