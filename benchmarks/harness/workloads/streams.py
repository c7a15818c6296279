"""Real clients that produce at a fixed rate, so that both brokers do the same work."""
import contextlib
import subprocess
import time
from collections.abc import Iterable
from dataclasses import dataclass
from typing import NamedTuple

from .. import security, segments
from ..memory import supplying_pages
from ..model import BenchmarkError, Sample
from ..nodes import Cluster
from . import limit
from .base import LEAD_IN_SECONDS, Slice, Steady
from .perf_tools import Tool, tool_environment


@dataclass(frozen=True)
class _Stream(Steady):
    """One producer, and consumers that each read all of its records. The nodes take turns as the partitions' leaders."""

    rate: int
    consumers: int = 0
    record_bytes: int = 1024
    partitions: int = 1
    producer_configs: tuple[str, ...] = ()
    is_secured: bool = False
    has_limit: bool = True
    first_warmup_seconds: int = 0

    def prepare(self, cluster: Cluster) -> None:
        if not self.is_secured:
            return
        command = [cluster.first.home / "bin" / "kafka-acls.sh", "--bootstrap-server", cluster.first.address, "--add", "--producer",
                   "--consumer", "--allow-principal", f"User:{security.USER}", "--resource-pattern-type", "prefixed",
                   "--topic", "load-", "--group", "load-"]
        subprocess.run(list(map(str, command)), check=True, capture_output=True, env=tool_environment(cluster))

    def limit(self, turn: Slice, ours: Sample) -> float:
        return limit.appending(turn, ours, self.consumers)

    def _address(self, cluster: Cluster) -> str:
        return f"127.0.0.1:{cluster.first.port + 2}" if self.is_secured else cluster.first.address

    def _supplying_pages(self, turn: Slice, topic: str, seconds: float) -> contextlib.AbstractContextManager[None]:
        """Watching the files of many partitions would take the CPU from the brokers. Those rows write little."""
        if self.partitions > 1:
            return contextlib.nullcontext()
        directories = [node.data / f"{topic}-0" for node in turn.cluster.nodes]
        return supplying_pages(directories, self.rate * (self.record_bytes + segments.FRAMING_BYTES) * len(directories), seconds)


def _repeated(option: str, values: Iterable[str]) -> list[str]:
    return [word for value in values for word in (option, value)]


@dataclass(frozen=True)
class LibrdkafkaStream(_Stream):
    commits: bool = False

    client = "librdkafka"
    overhead_seconds = 2

    def run(self, turn: Slice) -> Sample:
        cluster = turn.cluster
        options = [*_repeated("--config", self.producer_configs), *(["--commit"] if self.commits else []),
                   *_repeated("--client-config", security.of_librdkafka(cluster.work) if self.is_secured else [])]
        with cluster.fresh_topic(self.partitions, spreads=True) as topic:
            with self._supplying_pages(turn, topic, turn.seconds + LEAD_IN_SECONDS):
                sample = turn.load("stream", "--bootstrap", self._address(cluster), "--topic", topic, "--partitions", self.partitions,
                                   "--rate", self.rate, "--record-bytes", self.record_bytes, "--consumers", self.consumers, *options)
            stored = limit.check_logs(turn, topic, sample["sentRecords"], sample["recordsPerSecond"])
        return {**sample, **stored, "wantedRecordsPerSecond": self.rate}


class Reading(NamedTuple):
    time: float
    cpu_ms: float
    log_bytes: int


@dataclass(frozen=True)
class JavaStream(_Stream):
    """The tools take seconds to start and to compile, so the slice is the end of their run, as the log's growth shows it."""

    start_seconds: float = 3

    client = "Java's perf tools"
    needs_java_tools = True
    overhead_seconds = 6

    def run(self, turn: Slice) -> Sample:
        cluster, records = turn.cluster, int(self.rate * (turn.seconds + self.start_seconds))
        secured = security.of_java(cluster.work) if self.is_secured else []
        with cluster.fresh_topic(self.partitions, spreads=True) as topic, contextlib.ExitStack() as running:
            running.enter_context(self._supplying_pages(turn, topic, records / self.rate))
            common = ["--bootstrap-server", self._address(cluster), "--topic", topic, "--num-records", records]
            producer = running.enter_context(Tool.start(
                turn, "producer", [*secured, *self.producer_configs], *common,
                "--record-size", self.record_bytes, "--throughput", self.rate))
            consumers = [running.enter_context(Tool.start(
                turn, "consumer", secured, *common, "--group", f"{topic}-{index}", "--timeout", 60_000)) for index in range(self.consumers)]
            readings = self._watch(turn, topic, [producer, *consumers])
            producer.expect(f"{records} records sent")
            for consumer in consumers:
                consumer.expect(f", {records}, ")
            sample = self._last_seconds(readings, turn.seconds, records)
            return {**sample, **limit.check_logs(turn, topic, records, sample["recordsPerSecond"])}

    def _watch(self, turn: Slice, topic: str, tools: list[Tool]) -> list[Reading]:
        partitions = [turn.cluster.first.data / f"{topic}-{index}" for index in range(self.partitions)]
        readings, deadline = [], time.monotonic() + 4 * turn.seconds + 120
        while any(tool.process.poll() is None for tool in tools) and not any(tool.process.poll() for tool in tools):
            if time.monotonic() > deadline:
                raise BenchmarkError("Java's perf tools did not end in time")
            # Listing many partitions takes long, and must not become the load.
            time.sleep(0.05 + self.partitions / 1000)
            readings.append(Reading(time.monotonic(), turn.cluster.cpu_ms(), segments.size(partitions)))
        readings.append(Reading(time.monotonic(), turn.cluster.cpu_ms(), segments.size(partitions)))
        return readings

    def _last_seconds(self, readings: list[Reading], seconds: float, all_records: int) -> Sample:
        all_bytes = readings[-1].log_bytes
        last = next((reading for reading in reversed(readings) if reading.log_bytes < all_bytes), readings[0])
        first = next((reading for reading in reversed(readings) if reading.time <= last.time - seconds), readings[0])
        records, cpu_ms = all_records * (last.log_bytes - first.log_bytes) / all_bytes, last.cpu_ms - first.cpu_ms
        return {"seconds": last.time - first.time, "records": records, "recordsPerSecond": records / (last.time - first.time),
                "wantedRecordsPerSecond": self.rate, "brokerCpuMs": cpu_ms, "brokerCpuUsPerRequest": 1000 * cpu_ms / records,
                "brokerCpuMsPerGb": cpu_ms / (records * self.record_bytes / 1e9)}
