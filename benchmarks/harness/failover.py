"""Three combined nodes of Apache Kafka and of this broker in turn: how long producers wait when a node is killed, stops or vanishes.

    benchmarks/failover --kafka KAFKA_HOME --broker BROKER_HOME [--sides kafka,ours,ours,kafka] [--kills 10] [--stops 10] [--vanishings 3]

KAFKA_HOME and BROKER_HOME may come from the environment. Kafka's Java producer and kcat (librdkafka) write all the time, with acks=all and
their own retries, to three partitions of three replicas, one led by each node. The nodes, the active controller among them, are ended in
turn and come back. A gap is the longest time that any partition then goes without an acknowledged record. Properties are the defaults.
Beside them a client without a back-off times how soon a group and a transactional id of a killed node are served by another.
A node that vanishes is frozen and gets no packets, which needs root or user namespaces.
"""
import argparse
import concurrent.futures
import contextlib
import functools
import itertools
import json
import math
import os
import pathlib
import random
import re
import signal
import statistics
import subprocess
import threading
import time
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from typing import Literal, TypeVar

from . import java, network
from .commands import add_folder_options, run_command
from .method import PUBLISHED
from .model import BenchmarkError, Sample, Setup
from .nodes import PORTS_PER_NODE, Cluster, Node, Site, formatted_cluster, wait_until
from .programs import progress
from .wire import Client
from .workloads.base import Slice

NODES = 3
TOPIC = "steady"
RECORDS_PER_SECOND = 200
TIMEOUT_SECONDS = 120
# Sooner after a start or a loss, Kafka's JVMs are still compiling, and a client's timeouts of the last loss are still running.
SETTLE_SECONDS = 30
TOPIC_ALREADY_EXISTS = 36
# By FindCoordinator's key type. Each of the requests gets its response when its record is replicated.
COORDINATORS: dict[int, tuple[str, Callable[[Client, str], bool]]] = {
    0: ("group", lambda client, group: client.try_commit_offset(group, TOPIC)),
    1: ("transaction", Client.try_init_producer),
}
CONTROLLER_KILL = "SIGKILL of the active controller to the next CreateTopics"
Note = Callable[[str, float], None]
T = TypeVar("T")
Loss = Literal["SIGKILL", "SIGTERM", "vanishing"]
PROPERTIES = ("min.insync.replicas=2",)


@dataclass(frozen=True)
class Timeouts:
    """Properties beyond the defaults."""

    brokers: tuple[str, ...] = ()
    java: tuple[str, ...] = ()
    librdkafka: tuple[str, ...] = ()


# Those of docs/how-to/failover.md. With a fetch timeout of 500 ms, a busy shared disk causes elections.
SHORT_TIMEOUTS = Timeouts(
    brokers=("broker.session.timeout.ms=700", "broker.heartbeat.interval.ms=100", "controller.quorum.fetch.timeout.ms=800"),
    java=("request.timeout.ms=500", "socket.connection.setup.timeout.ms=200", "socket.connection.setup.timeout.max.ms=200"),
    librdkafka=("enable.idempotence=true", "socket.timeout.ms=500", "socket.connection.setup.timeout.ms=1000"))


class Producer:
    """A client that prints a line for each acknowledged record."""

    def __init__(self, process: "subprocess.Popen[bytes]", acknowledged: bytes) -> None:
        self._process = process
        self._times: list[list[float]] = [[] for _ in range(NODES)]
        threading.Thread(target=self._listen, args=(re.compile(acknowledged),), daemon=True).start()

    def feed(self) -> None:
        """kcat reads by the KiB. The CRC-32 of these keys leads to one partition each."""
        with contextlib.suppress(OSError, ValueError):
            while self._process.stdin:
                os.write(self._process.stdin.fileno(), b"".join(key + b":" + b"x" * 1021 + b"\n" for key in (b"a", b"b", b"g")))
                time.sleep(NODES / RECORDS_PER_SECOND)

    def wait_until_flowing(self) -> None:
        since = time.monotonic() + 0.1
        wait_until(f"{self._process.args!r} gets acknowledgements", lambda: all(times and times[-1] > since for times in self._times))

    def gap(self, since: float) -> float:
        self.wait_until_flowing()
        return max(later - max(earlier, since) for times in self._times for earlier, later in zip(times, times[1:]) if later > since)

    def _listen(self, acknowledged: re.Pattern[bytes]) -> None:
        for line in self._process.stdout or ():
            if found := acknowledged.search(line):
                self._times[int(found[1])].append(time.monotonic())


@contextlib.contextmanager
def _producers(kafka: pathlib.Path, cluster: Cluster, timeouts: Timeouts) -> Iterator[dict[str, Producer]]:
    brokers, retrying = ",".join(node.address for node in cluster.nodes), cluster.work / "producer.properties"
    retrying.write_text("\n".join(["retries=2147483647", *timeouts.java]))
    with contextlib.ExitStack() as running:
        def start(acknowledged: bytes, *command: object) -> Producer:
            process = subprocess.Popen([*map(str, command)], stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                                       env=dict(os.environ, LOG_DIR=str(cluster.work / "tool-logs")))
            running.callback(process.kill)
            return Producer(process, acknowledged)

        java = start(rb'send_success.*"partition":(\d)', kafka / "bin" / "kafka-verifiable-producer.sh", "--bootstrap-server", brokers,
                     "--topic", TOPIC, "--repeating-keys", 5, "--throughput", RECORDS_PER_SECOND, "--command-config", retrying)
        # With its own longest back-off of 10 s, not Java's of 1 s, most of the run would be the wait for a node that is back.
        kcat = start(rb"delivered to partition (\d)", "kcat", "-P", "-E", "-vvv", "-K:", "-b", brokers, "-t", TOPIC,
                     *(word for each in ("reconnect.backoff.max.ms=1000", *timeouts.librdkafka) for word in ("-X", each)))
        threading.Thread(target=kcat.feed, daemon=True).start()
        yield {"Java": java, "librdkafka": kcat}


def _retry(what: str, nodes: Sequence[Node], attempt: Callable[[Client, int], T | None], interval: float = 0.01) -> T:
    """Sends numbered attempts to the nodes in turn, until one has a result."""
    deadline = time.monotonic() + TIMEOUT_SECONDS
    for number in itertools.takewhile(lambda _: time.monotonic() < deadline, itertools.count()):
        with contextlib.suppress(OSError), Client(nodes[number % len(nodes)].port) as client:
            if result := attempt(client, number):
                return result
        time.sleep(interval)
    raise BenchmarkError(f"timed out waiting until {what}: {nodes[0].log_tail()}")


def _running(cluster: Cluster, node_id: int) -> Node | None:
    return next((node for node in cluster.nodes if node.id == node_id and node.is_running), None)


def _create_topic(prefix: str, nodes: Sequence[Node]) -> None:
    _retry(f"{prefix} is created", nodes, lambda client, number: client.create_topic(f"{prefix}-{number}") == 0, interval=0.005)


def _key_coordinated_by(node: Node, key_type: int) -> str:
    def attempt(client: Client, number: int) -> str | None:
        if client.coordinator(key_type, f"key-{number}") == node.id:
            return f"key-{number}"
        client.elect_preferred_leaders()
        return None

    return _retry(f"node {node.id} coordinates a key", [node], attempt)


def _time_of_next_write(cluster: Cluster, survivor: Node, key_type: int, key: str) -> float:
    def attempt(client: Client, _: int) -> bool:
        if not (node := _running(cluster, client.coordinator(key_type, key))):
            return False
        with Client(node.port) as coordinator:
            return COORDINATORS[key_type][1](coordinator, key)

    _retry(f"{key} has a coordinator", [survivor], attempt)
    return time.monotonic()


def _heal(cluster: Cluster) -> None:
    def attempt(client: Client, _: int) -> bool:
        client.elect_preferred_leaders()
        return len(client.leaders(TOPIC, in_sync_min=NODES)) == NODES

    _retry("all replicas are in sync and each node leads a partition", [cluster.first], attempt, interval=0.1)


def _active_controller(cluster: Cluster) -> Node:
    return _retry("there is an active controller", cluster.nodes, lambda client, _: _running(cluster, client.active_controller()))


def _lose(cluster: Cluster, producers: dict[str, Producer], node: Node, by: Loss, settle_seconds: float, note: Note) -> None:
    _heal(cluster)
    keys, survivor = {key_type: _key_coordinated_by(node, key_type) for key_type in COORDINATORS}, cluster.nodes[node.id % NODES]
    for producer in producers.values():
        producer.wait_until_flowing()
    time.sleep(settle_seconds + random.uniform(0.1, 0.3))
    controller = _active_controller(cluster)
    with contextlib.ExitStack() as absent:
        began = time.monotonic()
        if by == "vanishing":
            node.send_signal(signal.SIGSTOP)
            absent.enter_context(network.dropping(range(node.port, node.port + PORTS_PER_NODE)))
            _retry(f"node {node.id} leads no partition", [survivor], lambda client, _: node.id not in client.leaders(TOPIC))
            note("vanishing, until its partition has another leader", time.monotonic() - began)
        else:
            node.send_signal(signal.Signals[by])
            node.wait_for_exit()
        if by == "SIGKILL":
            with concurrent.futures.ThreadPoolExecutor() as pool:
                writes = {kind: pool.submit(_time_of_next_write, cluster, survivor, kind, key) for kind, key in keys.items()}
                if controller is node:
                    _create_topic(f"after-{began}", [survivor])
                    note(CONTROLLER_KILL, time.monotonic() - began)
                for key_type, written in writes.items():
                    note(f"SIGKILL of a {COORDINATORS[key_type][0]} coordinator to its next write", written.result() - began)
        for name, producer in producers.items():
            note(f"{by}, gap of the {name} producer", producer.gap(began))
        node.kill()


def _start(cluster: Cluster, note: Note) -> None:
    for node in cluster.nodes:
        node.spawn()
    _create_topic("first", cluster.nodes)
    note("start to the first CreateTopics", time.monotonic() - cluster.first.spawned_at)
    for node in cluster.nodes:
        _create_topic(f"ready-{node.id}", [node])
    _retry(f"{TOPIC} is created", [cluster.first], lambda client, _: client.create_topic(TOPIC, NODES) in (0, TOPIC_ALREADY_EXISTS))


def _measure(cluster: Cluster, kafka: pathlib.Path, losses: Sequence[Loss], timeouts: Timeouts, settle_seconds: float, note: Note) -> None:
    _start(cluster, note)
    with _producers(kafka, cluster, timeouts) as producers:
        for number, by in enumerate(losses):
            _lose(cluster, producers, cluster.nodes[number % NODES], by, settle_seconds, note)
            cluster.nodes[number % NODES].spawn()
        _heal(cluster)
        began = time.monotonic()
        for node in cluster.nodes:
            node.send_signal(signal.SIGTERM)
        for node in cluster.nodes:
            node.wait_for_exit()
        note("SIGTERM of all three until they have ended", time.monotonic() - began)


def worst_times(losses: Sequence[Loss], timeouts: Timeouts, turn: Slice) -> Sample:
    """For a row of benchmarks/compare: the longest milliseconds of each kind, by the names that this script prints."""
    sample: Sample = {}
    _measure(turn.cluster, turn.kafka, losses, timeouts, _settle_seconds(turn), functools.partial(_note_worst, sample))
    return sample


def kill_of_controller(turn: Slice) -> Sample:
    """As worst_times, for one kill of the node that leads a partition and is also the active controller."""
    sample: Sample = {}
    note = functools.partial(_note_worst, sample)
    _start(turn.cluster, note)
    with _producers(turn.kafka, turn.cluster, Timeouts()) as producers:
        # The busy start of the JVMs may end in an election, so the node is chosen late.
        time.sleep(_settle_seconds(turn) / 3)
        _lose(turn.cluster, producers, _active_controller(turn.cluster), "SIGKILL", _settle_seconds(turn), note)
    if CONTROLLER_KILL not in sample:
        raise BenchmarkError("the quorum has elected another leader just before the kill")
    return sample


def _settle_seconds(turn: Slice) -> float:
    return SETTLE_SECONDS * turn.seconds / PUBLISHED.seconds


def _note_worst(sample: Sample, name: str, seconds: float) -> None:
    sample[name] = max(sample.get(name, 0), seconds * 1000)
    progress(f"    {name}: {seconds * 1000:.0f} ms")


def _compare(options: argparse.Namespace) -> int:
    results: dict[str, dict[str, list[float]]] = {}

    def note(side: str, name: str, seconds: float) -> None:
        results.setdefault(name, {"kafka": [], "ours": []})[side].append(seconds * 1000)
        progress(f"{side}: {name}: {seconds * 1000:.0f} ms")

    if unknown := set(options.sides.split(",")) - {"kafka", "ours"}:
        raise BenchmarkError(f"--sides takes kafka and ours, not {', '.join(unknown)}")
    java.choose()
    if options.vanishings:
        network.equalize_congestion_control()
    losses: list[Loss] = [*["SIGKILL"] * options.kills, *["SIGTERM"] * options.stops, *["vanishing"] * options.vanishings]
    timeouts = SHORT_TIMEOUTS if options.short_timeouts else Timeouts()
    for side in options.sides.split(",") * options.rounds:
        site = Site(options.kafka if side == "kafka" else options.broker, options.port)
        with formatted_cluster(site, Setup(NODES, (*PROPERTIES, *timeouts.brokers))) as cluster:
            _measure(cluster, options.kafka, losses, timeouts, options.settle, functools.partial(note, side))
    print("| three nodes | metric | Kafka | ours | ours / Kafka |\n|---|---|---|---|---|")
    summaries: dict[str, Callable[[list[float]], float]] = {"ms median": statistics.median, "ms worst": max}
    for name, sides in results.items():
        for metric, summary in summaries.items():
            kafka, ours = (summary(sides[side] or [math.nan]) for side in ("kafka", "ours"))
            print(f"| {name} | {metric} | {kafka:,.0f} | {ours:,.0f} | {ours / kafka:.2f} |".replace("nan", "-"))
    if options.results:
        options.results.write_text(json.dumps(results))
    return 0


def main(arguments: Sequence[str]) -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    add_folder_options(parser)
    parser.add_argument("--sides", default="kafka,ours,ours,kafka", help="the starts of one round")
    parser.add_argument("--rounds", type=int, default=1)
    parser.add_argument("--kills", type=int, default=10)
    parser.add_argument("--stops", type=int, default=10)
    parser.add_argument("--vanishings", type=int, default=0)
    parser.add_argument("--settle", type=float, default=SETTLE_SECONDS, help="seconds of steady load before each loss")
    parser.add_argument("--short-timeouts", action="store_true", help="those of docs/how-to/failover.md, for brokers and clients")
    parser.add_argument("--port", type=int, default=22900)
    parser.add_argument("--results", type=pathlib.Path, help="every raw result, as JSON")
    return run_command(_compare, parser.parse_args(arguments))
