"""Starts, restarts, idle nodes, and very many topics or partitions."""
import contextlib
import math
import os
import pathlib
import time
from collections.abc import Callable

from ..model import BenchmarkError, Sample
from ..nodes import Cluster, wait_until
from ..wire import Client
from .base import Slice, Steady
from .generated import ShareGroup

SETTLE_SECONDS = 10
TOPICS_SINGLE = 1_000
TOPIC_PARTITIONS = 500
OFFSETS_RELOADED = 1_000_000


class TopicMemory(Steady):
    """Each slice adds topics, and reads the resident memory at its end, when the broker has had time to collect garbage."""

    accumulates = True
    overhead_seconds = 1
    # Kafka keeps a file open for each, and even the longest warm-up must leave it below a limit of 20,000.
    TOPICS_PER_SECOND = 150

    def run(self, turn: Slice) -> Sample:
        cluster, count = turn.cluster, math.ceil(self.TOPICS_PER_SECOND * turn.seconds)
        began, cpu_ms, before, prefix = time.monotonic(), cluster.cpu_ms(), _memory(cluster), cluster.new_name()
        cluster.load("topics", "--topic", prefix, "--topics", count, "--per-request", 100, "--seconds", 600)
        _wait_for_broker(cluster)
        time.sleep(max(0.0, began + turn.seconds - time.monotonic()))
        after = _memory(cluster)
        with Client(cluster.first.port) as client:
            if any(client.end_offset(f"{prefix}-{number:07}", 0) != 0 for number in {0, count // 2, count - 1}):
                raise BenchmarkError(f"the broker does not serve all topics of {prefix}")
        return {"records": count, "brokerCpuMs": cluster.cpu_ms() - cpu_ms,
                "kibPerTopic": (after["dataKib"] - before["dataKib"]) / count, "residentMib": after["residentKib"] / 1024}


def start(turn: Slice) -> Sample:
    cluster = turn.cluster
    ready_ms = cluster.start()
    time.sleep(min(SETTLE_SECONDS, turn.seconds))
    idle = cluster.load("idle", "--connections", 0, "--seconds", turn.seconds / 2, "--warmup", 0)
    connected = cluster.load("idle", "--connections", 1000, "--seconds", 0.1, "--warmup", 1)
    return {"readyMs": ready_ms, "residentMib": idle["residentKib"] / 1024, "anonymousMib": idle["anonymousKib"] / 1024,
            "cpuMsPerSecond": idle["cpuMsPerSecond"], "kibPerConnection": connected["kibPerConnection"]}


def memory_under(workload: Steady, turn: Slice) -> Sample:
    turn.cluster.start()
    workload.run(turn)
    node = turn.cluster.first
    return {"peakMib": node.status_kib("VmHWM") / 1024, "anonymousMib": node.status_kib("RssAnon") / 1024}


def cluster_start(turn: Slice) -> Sample:
    cluster = turn.cluster
    serving_ms = cluster.start()
    with contextlib.ExitStack() as connections:
        clients = [connections.enter_context(Client(node.port)) for node in cluster.nodes]
        wait_until("a topic is created", lambda: clients[0].create_topic("first", width=3) == 0, interval=0.002)
        wait_until("a record is acknowledged", lambda: any(each.try_produce("first") for each in clients), interval=0.002)
        acknowledged_ms = (time.monotonic() - cluster.first.spawned_at) * 1000
    return {"servingMs": serving_ms, "acknowledgedMs": acknowledged_ms}


def reload(turn: Slice) -> Sample:
    """A coordinator of one partition is filled, stopped in order and started again."""
    cluster = turn.cluster
    cluster.start()
    cluster.create_topic("reloaded", 50)
    filled = cluster.load("commit", "--topic", "reloaded", "--partitions", 50, "--connections", 8, "--warmup", 0, "--seconds", 120,
                          "--bytes", OFFSETS_RELOADED)
    if filled["records"] < OFFSETS_RELOADED:
        raise BenchmarkError(f"only {filled['records']:.0f} offsets were committed")
    cluster.first.stop()
    cluster.start()
    return cluster.load("loaded", "--group", "load-0-000000000")


def share_hold(turn: Slice) -> Sample:
    workload = ShareGroup("share-hold", "--connections 250 --max-records 2000")
    turn.cluster.start()
    workload.prepare(turn.cluster)
    return workload.run(turn)


def many_topics(turn: Slice) -> Sample:
    """A node gets very many topics, first one by one, then by the hundred, and is started again with them."""
    cluster, node, count = turn.cluster, turn.cluster.first, turn.sizes.topics
    cluster.start()
    warm = cluster.load("topics", "--topic", "warm", "--topics", min(count, 200), "--seconds", 60)
    single = cluster.load("topics", "--topic", "single", "--topics", min(count, TOPICS_SINGLE), "--seconds", 60)
    by_hundreds = ["--topic", "batched", "--topics", count, "--per-request", 100, "--seconds", 600]
    _wait_for_broker(cluster)
    batched = cluster.load("topics", *by_hundreds)
    created_ms = batched["seconds"] * 1000 + _timed_ms(lambda: _wait_for_broker(cluster))
    all_led = ["--topics", int(warm["records"] + single["records"] + batched["records"]), "--seconds", 600]
    metadata = cluster.load("led", *all_led)
    restarts_ms = []
    for end in node.stop, node.kill:
        end()
        restarts_ms.append(_timed_ms(node.spawn, lambda: cluster.load("led", *all_led)))
    _wait_for_broker(cluster)
    deleted_ms = cluster.load("untopics", *by_hundreds)["seconds"] * 1000 + _timed_ms(lambda: _wait_for_broker(cluster))
    return {"singlePerSecond": single["topicsPerSecond"], "singleP99Us": single["p99Us"], "batchedPerSecond": batched["topicsPerSecond"],
            "kibPerPartition": batched["kibPerPartition"], "metadataMs": metadata["answerMs"], "loadedMs": restarts_ms[0],
            "killedMs": restarts_ms[1], "usablePerSecond": count * 1000 / created_ms, "deletedPerSecond": count * 1000 / deleted_ms}


def many_partitions(turn: Slice) -> Sample:
    node = turn.cluster.first
    return {**_crowd(turn, turn.sizes.partitions), "stoppedMs": _timed_ms(node.stop),
            "loadedMs": _timed_ms(node.spawn, lambda: _wait_for_leaders(turn.cluster, 1))}


def many_replicas(turn: Slice) -> Sample:
    cluster, last = turn.cluster, turn.cluster.nodes[-1]
    return {**_crowd(turn, turn.sizes.partitions // 2), "failoverMs": _timed_ms(last.kill, lambda: _wait_for_leaders(cluster, 2)),
            "loadedMs": _timed_ms(last.spawn, lambda: _wait_for_leaders(cluster, 3))}


def _crowd(turn: Slice, partitions: int) -> Sample:
    """Gives each node a replica of so many partitions, and measures what they cost the first."""
    cluster, replicas = turn.cluster, len(turn.cluster.nodes)
    cluster.start()
    empty_kib = _memory(cluster)["dataKib"]
    topics = ["--topic", "crowd", "--topics", partitions // TOPIC_PARTITIONS, "--partitions", TOPIC_PARTITIONS, "--seconds", 600]
    created_ms = _timed_ms(lambda: cluster.load("topics", *topics, "--replication-factor", replicas), lambda: cluster.create_topic("busy"))
    produced = turn.load("produce", "--topic", "busy", "--acks", -1)
    idle = cluster.load("idle", "--connections", 0, "--seconds", turn.sizes.idle_seconds, "--warmup", 2)
    process = pathlib.Path(f"/proc/{cluster.first.pid}")
    return {**produced, "createdMs": created_ms, "cpuMsPerSecond": idle["cpuMsPerSecond"],
            "kibPerReplica": (idle["dataKib"] - empty_kib) / partitions, "descriptors": len(os.listdir(process / "fd")),
            "mappings": (process / "maps").read_text().count("\n"), "answerMs": _wait_for_leaders(cluster, replicas)["answerMs"]}


def _wait_for_broker(cluster: Cluster) -> None:
    """Kafka's controller responds before its broker has acted. The broker has caught up when it serves a later topic."""
    cluster.create_topic(cluster.new_name())


def _wait_for_leaders(cluster: Cluster, in_sync: int) -> Sample:
    return cluster.load("led", "--topics", 1, "--in-sync", in_sync, "--seconds", 600)


def _memory(cluster: Cluster) -> Sample:
    return cluster.load("idle", "--connections", 0, "--seconds", 0.01, "--warmup", 0)


def _timed_ms(*steps: Callable[[], object]) -> float:
    began = time.monotonic()
    for step in steps:
        step()
    return (time.monotonic() - began) * 1000
