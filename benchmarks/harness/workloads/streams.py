"""Real clients that produce at a fixed rate, so that both brokers do the same work."""
import contextlib
import os
import pathlib
import subprocess
import tempfile
import time
from collections.abc import Iterator
from dataclasses import dataclass
from typing import IO, NamedTuple

from .. import segments
from ..memory import supplying_pages
from ..model import BenchmarkError, Sample
from . import limit
from .base import LEAD_IN_SECONDS, Slice, Steady

# More than the framing of a record, also of one that is alone in its batch.
FRAMING_BYTES = 80


def _partitions(turn: Slice, topic: str) -> list[pathlib.Path]:
    return [node.data / f"{topic}-0" for node in turn.cluster.nodes]


@dataclass(frozen=True)
class LibrdkafkaStream(Steady):
    rate: int
    record_bytes: int = 1024
    consumers: int = 0
    producer_configs: tuple[str, ...] = ()

    client = "librdkafka"
    has_limit = True
    overhead_seconds = 2

    def run(self, turn: Slice) -> Sample:
        configs = [word for config in self.producer_configs for word in ("--config", config)]
        written = self.rate * (self.record_bytes + FRAMING_BYTES) * len(turn.cluster.nodes)
        with turn.cluster.fresh_topic() as topic:
            with supplying_pages(_partitions(turn, topic), written, turn.seconds + LEAD_IN_SECONDS):
                sample = turn.load("stream", "--topic", topic, "--rate", self.rate, "--record-bytes", self.record_bytes,
                                   "--consumers", self.consumers, *configs)
            stored = limit.check_logs(turn, topic, sample["sentRecords"], sample["recordsPerSecond"])
        return {**sample, **stored, "wantedRecordsPerSecond": self.rate}

    def limit(self, turn: Slice, ours: Sample) -> float:
        return limit.appending(turn, ours, self.consumers)


class Reading(NamedTuple):
    time: float
    cpu_ms: float
    log_bytes: int


@dataclass(frozen=True)
class JavaStream(Steady):
    """The tools take seconds to start and to compile, so the slice is the end of their run, as the log's growth shows it."""

    rate: int
    consumers: int

    client = "Java's perf tools"
    has_limit = True
    needs_java_tools = True
    overhead_seconds = 6
    RECORD_BYTES = 1024
    START_SECONDS = 3

    def run(self, turn: Slice) -> Sample:
        records = int(self.rate * (turn.seconds + self.START_SECONDS))
        with turn.cluster.fresh_topic() as topic, contextlib.ExitStack() as running:
            partitions = _partitions(turn, topic)
            running.enter_context(supplying_pages(partitions, self.rate * (self.RECORD_BYTES + FRAMING_BYTES), records / self.rate))
            common = ["--bootstrap-server", turn.cluster.first.address, "--topic", topic, "--num-records", records]
            producer = running.enter_context(
                _Tool.start(turn, "producer", *common, "--record-size", self.RECORD_BYTES, "--throughput", self.rate))
            consumers = [running.enter_context(_Tool.start(turn, "consumer", *common, "--group", f"{topic}-{index}", "--timeout", 60_000))
                         for index in range(self.consumers)]
            readings = self._watch(turn, partitions[0], [producer, *consumers])
            producer.expect(f"{records} records sent")
            for consumer in consumers:
                consumer.expect(f", {records}, ")
            sample = self._last_seconds(readings, turn.seconds, records)
            return {**sample, **limit.check_logs(turn, topic, records, sample["recordsPerSecond"])}

    def limit(self, turn: Slice, ours: Sample) -> float:
        return limit.appending(turn, ours, self.consumers)

    @staticmethod
    def _watch(turn: Slice, partition: pathlib.Path, tools: list["_Tool"]) -> list[Reading]:
        readings, deadline = [], time.monotonic() + 4 * turn.seconds + 120
        while any(tool.process.poll() is None for tool in tools) and not any(tool.process.poll() for tool in tools):
            if time.monotonic() > deadline:
                raise BenchmarkError("Java's perf tools did not end in time")
            time.sleep(0.05)
            readings.append(Reading(time.monotonic(), turn.cluster.cpu_ms(), segments.size([partition])))
        return readings

    def _last_seconds(self, readings: list[Reading], seconds: float, all_records: int) -> Sample:
        last = next(reading for reading in readings if reading.log_bytes == readings[-1].log_bytes)
        first = next((reading for reading in reversed(readings) if reading.time <= last.time - seconds), readings[0])
        records, cpu_ms = all_records * (last.log_bytes - first.log_bytes) / last.log_bytes, last.cpu_ms - first.cpu_ms
        return {"seconds": last.time - first.time, "records": records, "recordsPerSecond": records / (last.time - first.time),
                "wantedRecordsPerSecond": self.rate, "brokerCpuMs": cpu_ms,
                "brokerCpuMsPerGb": cpu_ms / (records * self.RECORD_BYTES / 1e9)}


@dataclass(frozen=True)
class _Tool:
    name: str
    process: "subprocess.Popen[bytes]"
    output: IO[bytes]

    @staticmethod
    @contextlib.contextmanager
    def start(turn: Slice, role: str, *options: object) -> Iterator["_Tool"]:
        name, environment = f"kafka-{role}-perf-test.sh", dict(os.environ, LOG_DIR=str(turn.cluster.work / "tool-logs"))
        command = [f"{turn.java_tools}/bin/{name}", *map(str, options)]
        with tempfile.TemporaryFile() as output, subprocess.Popen(command, stdout=output, stderr=output, env=environment) as process:
            try:
                yield _Tool(name, process, output)
            finally:
                process.kill()

    def expect(self, text: str) -> None:
        self.output.seek(0)
        printed = self.output.read().decode(errors="replace")
        if text not in printed:
            raise BenchmarkError(f"{self.name} did not print {text!r}: {printed[-1000:]}")
