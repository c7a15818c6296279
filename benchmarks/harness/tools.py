"""The command-line tools of this folder and those of Apache Kafka in turn, against one broker of this folder.

    benchmarks/tools --kafka KAFKA_HOME --broker BROKER_HOME [--rounds 3] [--records 10000000] [--port 22950]

KAFKA_HOME and BROKER_HOME may come from the environment. Each figure is the median of the rounds, from exec to exit; CPU is the tool's own.
Records are lines of 97 bytes. Both consumers and both dumps read what Apache Kafka's producer wrote: with the default number, one segment
of 1 GB in the page cache. Exit code 1 when a floor is missed.
"""
import argparse
import os
import pathlib
import statistics
import subprocess
import tempfile
import time
from collections.abc import Callable, Sequence
from typing import NamedTuple

from .commands import add_folder_options, run_command
from .model import BenchmarkError, Setup
from .nodes import SINGLE_REPLICA_INTERNAL_TOPICS, Cluster, Site, formatted_cluster
from .wire import Client

LINE = b"%09d " + b"x" * 87 + b"\n"
LIST_SECONDS = 0.06
SETUP = Setup(1, (*SINGLE_REPLICA_INTERNAL_TOPICS, "log.segment.delete.delay.ms=0", "offsets.topic.num.partitions=1"))


class Cost(NamedTuple):
    seconds: float
    cpu_seconds: float


class Floor(NamedTuple):
    text: str
    is_met: Callable[[Cost, Cost], bool]
    """Takes our cost and Java's."""


LIST_FLOOR = Floor(f"{LIST_SECONDS} s", lambda ours, _: ours.seconds < LIST_SECONDS)
RECORDS_FLOOR = Floor("2 times, 0.2 of the CPU",
                      lambda ours, java: java.seconds >= 2 * ours.seconds and ours.cpu_seconds <= java.cpu_seconds / 5)
DUMP_FLOOR = Floor("5 times", lambda ours, java: java.seconds >= 5 * ours.seconds)


def _run(home: pathlib.Path, tool: str, *words: object, source: pathlib.Path = pathlib.Path(os.devnull)) -> Cost:
    """Runs one command, whose output goes nowhere."""
    with open(source, "rb") as lines, tempfile.TemporaryFile() as errors:
        start = time.perf_counter()
        process = subprocess.Popen([f"{home}/bin/kafka-{tool}.sh", *map(str, words)], stdin=lines, stdout=subprocess.DEVNULL, stderr=errors)
        _, process.returncode, usage = os.wait4(process.pid, 0)
        seconds = time.perf_counter() - start
        errors.seek(0)
        printed = errors.read().decode()
    # Producers and consumers end with 0 after most errors.
    if process.returncode or "ERROR" in printed:
        raise BenchmarkError(f"kafka-{tool}.sh of {home} failed:\n{printed[:2000]}")
    return Cost(seconds, usage.ru_utime + usage.ru_stime)


def _row(options: argparse.Namespace, name: str, measure: Callable[[pathlib.Path], Cost], floor: Floor, rounds: int = 1) -> bool:
    """Prints one comparison, and returns whether its floor is met."""
    pairs = [(measure(options.broker), measure(options.kafka)) for _ in range(max(rounds, options.rounds))]
    ours, java = (Cost(*(statistics.median(figures) for figures in zip(*side))) for side in zip(*pairs))
    is_met = floor.is_met(ours, java)
    print(f"| {name} | {java.seconds:.2f} ({java.cpu_seconds:.2f}) | {ours.seconds:.3f} ({ours.cpu_seconds:.3f}) "
          f"| {java.seconds / ours.seconds:.1f} | {ours.cpu_seconds / java.cpu_seconds:.3f} "
          f"| {floor.text}: {'met' if is_met else 'MISSED'} |", flush=True)
    return is_met


def _rows(options: argparse.Namespace, cluster: Cluster) -> list[bool]:
    servers = ["--bootstrap-server", cluster.first.address]
    topic, segment = [*servers, "--topic", "lines"], cluster.first.data / "lines-0" / f"{0:020}.log"
    with open(cluster.work / "lines", "wb") as lines:
        lines.writelines(LINE % number for number in range(options.records))

    def produce(home: pathlib.Path) -> Cost:
        _run(options.broker, "topics", *topic, "--delete", "--if-exists")
        _run(options.broker, "topics", *topic, "--create")
        cost = _run(home, "console-producer", *topic, "--request-timeout-ms", 30_000, source=cluster.work / "lines")
        with Client(cluster.first.port) as client:
            if (stored := client.end_offset("lines", 0)) != options.records:
                raise BenchmarkError(f"the producer of {home} stored {stored} records")
        return cost

    def consume(home: pathlib.Path) -> Cost:
        return _run(home, "console-consumer", *topic, "--from-beginning", "--max-messages", options.records)

    _run(options.broker, "topics", *topic, "--create")
    print("| command | Apache Kafka, s (CPU) | here, s (CPU) | times as fast | share of the CPU | floor |\n|---|---|---|---|---|---|")
    return [
        _row(options, "topics --list", lambda home: _run(home, "topics", *servers, "--list"), LIST_FLOOR, rounds=5),
        _row(options, f"console-producer, {options.records:,} records", produce, RECORDS_FLOOR),
        _row(options, f"console-consumer, {options.records:,} records", consume, RECORDS_FLOOR),
        _row(options, f"dump-log, {segment.stat().st_size / 1e9:.2f} GB", lambda home: _run(home, "dump-log", "--files", segment),
             DUMP_FLOOR, rounds=3),
    ]


def _compare(options: argparse.Namespace) -> int:
    with formatted_cluster(Site(options.broker, options.port), SETUP) as cluster:
        cluster.start()
        return 0 if all(_rows(options, cluster)) else 1


def main(arguments: Sequence[str]) -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    add_folder_options(parser)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--records", type=int, default=10_000_000)
    parser.add_argument("--port", type=int, default=22950)
    return run_command(_compare, parser.parse_args(arguments))
