"""Kafka's two performance tools at full speed, as a user runs them. The throughput is the one that the tool prints."""
import contextlib
import os
import re
import subprocess
import tempfile
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from typing import IO

from .. import segments
from ..memory import load_into_cache, supplying_pages
from ..model import BenchmarkError, Sample
from ..nodes import Cluster, wait_until
from ..programs import TIMEOUT_SECONDS
from . import fetches
from .base import Slice, Steady

RECORD_BYTES = 1024
PARTITIONS = 3
CONSUMED_RECORDS = 900_000
# The last line of each tool. Their MB is 2^20 bytes, so the records a second are read.
PRODUCED = r"{records} records sent, ([\d.]+) records/sec.*99th"
CONSUMED = r", (\d+), [\d.]+, \d+, \d+, [\d.]+, ([\d.]+)\n"


def tool_environment(cluster: Cluster) -> dict[str, str]:
    # In another locale the tools may print decimal commas.
    return dict(os.environ, LOG_DIR=str(cluster.work / "tool-logs"), LC_ALL="C.UTF-8")


@dataclass(frozen=True)
class Tool:
    name: str
    process: "subprocess.Popen[bytes]"
    output: IO[bytes]

    @staticmethod
    @contextlib.contextmanager
    def start(turn: Slice, role: str, properties: Iterable[str], *options: object) -> Iterator["Tool"]:
        name, environment = f"kafka-{role}-perf-test.sh", tool_environment(turn.cluster)
        # The producer's tool keeps only its last --command-property, and refuses a value that contains "=".
        with tempfile.NamedTemporaryFile("w") as config, tempfile.TemporaryFile() as output:
            print(*properties, sep="\n", file=config, flush=True)
            command = [f"{turn.java_tools}/bin/{name}", "--command-config", config.name, *map(str, options)]
            with subprocess.Popen(command, stdout=output, stderr=output, env=environment) as process:
                try:
                    yield Tool(name, process, output)
                finally:
                    process.kill()

    def expect(self, pattern: str) -> re.Match[str]:
        self.output.seek(0)
        printed = self.output.read().decode(errors="replace")
        if not (found := re.search(pattern, printed)):
            raise BenchmarkError(f"{self.name} did not print {pattern!r}: {printed[-1000:]}")
        return found


@dataclass(frozen=True)
class ProducerPerf(Steady):
    """Both sides get the same number of records: so many for each second of a slice."""

    records_per_second: int
    first_warmup_seconds: int

    client = "kafka-producer-perf-test.sh"
    needs_java_tools = True
    overhead_seconds = 5

    def run(self, turn: Slice) -> Sample:
        cluster, records = turn.cluster, int(self.records_per_second * turn.seconds)
        with cluster.fresh_topic(PARTITIONS, spreads=True) as topic:
            logs = [node.data / f"{topic}-{index}" for node in cluster.nodes for index in range(PARTITIONS)]
            stored_per_second = self.records_per_second * (RECORD_BYTES + segments.FRAMING_BYTES) * len(cluster.nodes)
            with supplying_pages(logs, stored_per_second, turn.seconds):
                printed, cpu_ms = _run(turn, "producer", PRODUCED.format(records=records), "--topic", topic, "--num-records", records,
                                       "--record-size", RECORD_BYTES, "--throughput", -1)
            wait_until(f"every node has the {records} records that were sent",
                       lambda: segments.count(*logs).records == records * len(cluster.nodes), seconds=30, interval=1)
        return _sample(records, float(printed[1]), cpu_ms)


class ConsumerPerf(fetches.OnFilledPartition):
    """The time in which the consumer joins its group does not count."""

    client = "kafka-consumer-perf-test.sh"
    needs_java_tools = True

    def run(self, turn: Slice) -> Sample:
        load_into_cache(segments.files(turn.cluster.first.data / f"{fetches.TOPIC}-0"))
        printed, cpu_ms = _run(turn, "consumer", CONSUMED, "--topic", fetches.TOPIC, "--num-records", CONSUMED_RECORDS,
                               "--group", turn.cluster.new_name())
        if int(printed[1]) < CONSUMED_RECORDS:
            raise BenchmarkError(f"{self.client} read only {printed[1]} of {CONSUMED_RECORDS} records")
        return _sample(int(printed[1]), float(printed[2]), cpu_ms)


def _run(turn: Slice, role: str, result: str, *options: object) -> tuple[re.Match[str], float]:
    """The tool's result, and the milliseconds of CPU that the brokers used while it ran."""
    cpu_before = turn.cluster.cpu_ms()
    with Tool.start(turn, role, [], "--bootstrap-server", turn.cluster.first.address, *options) as tool:
        tool.process.wait(TIMEOUT_SECONDS)
        return tool.expect(result), turn.cluster.cpu_ms() - cpu_before


def _sample(records: int, records_per_second: float, cpu_ms: float) -> Sample:
    return {"records": records, "recordsPerSecond": records_per_second, "megabytesPerSecond": records_per_second * RECORD_BYTES / 1e6,
            "brokerCpuMs": cpu_ms, "brokerCpuMsPerGb": cpu_ms / (records * RECORD_BYTES / 1e9)}
