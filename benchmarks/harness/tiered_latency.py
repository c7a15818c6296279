"""What copying and a cold consumer cost a producer: a node with tiered storage beside two without.

The second node without is the control. Its ratio to the first shows what the machine can resolve.
"""
import argparse
import concurrent.futures
import contextlib
import os
import pathlib
import statistics
import tempfile
from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from . import method
from .commands import run_command
from .memory import evict_from_cache
from .model import BenchmarkError, Sample, Setup
from .network import equalize_congestion_control
from .nodes import SINGLE_REPLICA_INTERNAL_TOPICS, Cluster, Site, formatted_cluster, wait_until
from .programs import build_generator, is_our_folder, progress, version

LOAD_SHARE = 0.8
SLICE_SECONDS = 4
WARMUP_SECONDS = 0.5
SEGMENTS_PER_SLICE = 2
RECORD_BYTES = 1024
COLD_SEGMENT_BYTES = 250_000_000
COLD_SEGMENTS = 4
MEMORY_SAMPLE_SECONDS = 0.25
# The slowest hundredth of a slice lasts 40 ms. If the host takes more than that away, p99 measures the host.
STOLEN_MS_MAX = 40
ATTEMPTS_MAX = 100
READERS: dict[str, tuple[object, ...] | None] = {"none": None, "paced": ("--megabytes-per-second", 200), "unthrottled": ()}
PROMPT_RETENTION = ("log.retention.check.interval.ms=300", "log.initial.task.delay.ms=100", "log.segment.delete.delay.ms=100")
TIERED_TOPIC = ("remote.storage.enable=true", "local.retention.bytes=1")


@dataclass(frozen=True)
class Load:
    """One connection produces so many requests a second, beside one of the READERS."""

    reader: str
    batch_records: int
    rate: int

    @property
    def segment_bytes(self) -> int:
        return self.rate * self.batch_records * RECORD_BYTES * SLICE_SECONDS // SEGMENTS_PER_SLICE


@dataclass(frozen=True)
class Subject:
    """A running node. Its topic `cold` is in the store if it has one, and otherwise on its own disk."""

    name: str
    cluster: Cluster
    store: pathlib.Path | None

    def fill(self) -> None:
        self.cluster.create_topic("cold", configs=[f"segment.bytes={COLD_SEGMENT_BYTES}", *(TIERED_TOPIC if self.store else ())])
        self.cluster.load("produce", "--topic", "cold", "--batch-records", 15, "--depth", 5, "--warmup", 0, "--seconds", 120,
                          "--bytes", COLD_SEGMENTS * COLD_SEGMENT_BYTES)
        if self.store:
            self._await_retention("cold")

    @contextlib.contextmanager
    def hot_topic(self, segment_bytes: int) -> Iterator[str]:
        """Only its active segment stays on the node. The store keeps one more, so it also deletes in every slice."""
        retention = [*TIERED_TOPIC, f"retention.bytes={2 * segment_bytes}"] if self.store else ["retention.bytes=1"]
        with self.cluster.fresh_topic(configs=[f"segment.bytes={segment_bytes}", *retention]) as topic:
            yield topic

    def run_slice(self, topic: str, reader: str, verb: str, *options: object) -> Sample:
        """Returns when the node is quiet again, so that no node pays for another's work."""
        evict_from_cache((self.store or self.cluster.first.data).glob("**/cold-0*/*.log"))
        peak_kib, reader_options, stolen_before = 0, READERS[reader], stolen_ms()
        with concurrent.futures.ThreadPoolExecutor() as pool:
            reading = None if reader_options is None else pool.submit(
                self.cluster.load, "fetch", "--topic", "cold", "--warmup", 0, "--seconds", WARMUP_SECONDS + SLICE_SECONDS, *reader_options)
            producing = pool.submit(
                self.cluster.load, verb, "--topic", topic, "--warmup", WARMUP_SECONDS, "--seconds", SLICE_SECONDS, *options)
            while not producing.done():
                peak_kib = max(peak_kib, self.cluster.first.status_kib("RssAnon"))
                concurrent.futures.wait([producing], timeout=MEMORY_SAMPLE_SECONDS)
        own = {"anonymousMib": peak_kib / 1024, "stolenMs": stolen_ms() - stolen_before,
               "readerSpeed": reading.result()["megabytesPerSecond"] if reading else 0}
        self._await_retention(topic)
        os.sync()
        return {**producing.result(), **own}

    def run_undisturbed(self, topic: str, load: Load) -> Sample:
        """Repeats the slice while the host takes processors away. The latency has no part in that decision."""
        peak_mib = 0.0
        for repeats in range(ATTEMPTS_MAX):
            sample = self.run_slice(topic, load.reader, "paced", "--rate", load.rate, "--batch-records", load.batch_records)
            peak_mib = max(peak_mib, sample["anonymousMib"])
            if sample["stolenMs"] <= STOLEN_MS_MAX:
                return {**sample, "repeats": repeats, "anonymousMib": peak_mib}
        raise BenchmarkError(f"the host of this machine took more than {STOLEN_MS_MAX} ms from {ATTEMPTS_MAX} slices in a row")

    def _await_retention(self, topic: str) -> None:
        """With a store, a segment is deleted only after its copy. So this also proves that the slice was copied."""
        directory = self.cluster.first.data / f"{topic}-0"
        wait_until(f"{self.name} has one segment of {topic}", lambda: len(list(directory.glob("*.log*"))) == 1)


def stolen_ms() -> float:
    """For how long the host of a virtual machine has given its processors to others."""
    return int(pathlib.Path("/proc/stat").read_text().split()[8]) * 1000 / os.sysconf("SC_CLK_TCK")


def store_properties(store: pathlib.Path) -> tuple[str, ...]:
    metadata_topic = ("num.partitions=1", "replication.factor=1", "min.isr=1")
    return (
        "remote.log.storage.system.enable=true", "remote.log.manager.task.interval.ms=300", f"rsm.config.dir={store}",
        "remote.log.storage.manager.class.name=org.apache.kafka.server.log.remote.storage.LocalTieredStorage",
        f"remote.log.storage.manager.class.path={os.environ.get('KAFKA_STORAGE_TEST_JAR', 'none')}",
        "remote.log.metadata.manager.listener.name=PLAINTEXT", *(f"rlmm.config.remote.log.metadata.topic.{one}" for one in metadata_topic),
        # The generator starts again at offset 0 after an empty response.
        "remote.fetch.max.wait.ms=20000")


@contextlib.contextmanager
def running_subject(name: str, site: Site, store: pathlib.Path | None) -> Iterator[Subject]:
    properties = (*SINGLE_REPLICA_INTERNAL_TOPICS, *PROMPT_RETENTION, *(store_properties(store) if store else ()))
    with formatted_cluster(site, Setup(properties=properties)) as cluster:
        cluster.start()
        subject = Subject(name, cluster, store)
        subject.fill()
        yield subject


def find_load(plain: Subject, reader: str, batch_records: int, warmup_slices: int) -> Load:
    """A share of what the node without tiered storage takes beside the same reader, one request at a time."""
    with plain.hot_topic(COLD_SEGMENT_BYTES) as topic:
        rates = [plain.run_slice(topic, reader, "produce", "--batch-records", batch_records)["requestsPerSecond"]
                 for _ in range(warmup_slices + 3)]
    return Load(reader, batch_records, int(LOAD_SHARE * statistics.median(rates[warmup_slices:])))


def measure(subjects: Sequence[Subject], load: Load, rounds: int, warmup_slices: int) -> dict[str, list[Sample]]:
    """In each round every node has a slice, and another one goes first."""
    samples: dict[str, list[Sample]] = {subject.name: [] for subject in subjects}
    with contextlib.ExitStack() as stack:
        turns = [(subject, stack.enter_context(subject.hot_topic(load.segment_bytes))) for subject in subjects]
        for number in range(warmup_slices + rounds):
            first = number % len(turns)
            for subject, topic in turns[first:] + turns[:first]:
                samples[subject.name].append(subject.run_undisturbed(topic, load))
            progress("p99, us: " + ", ".join(f"{name} {slices[-1]['p99Us']:.0f}" for name, slices in samples.items()))
    return {name: slices[warmup_slices:] for name, slices in samples.items()}


def table(samples: dict[str, list[Sample]]) -> str:
    """The ratios are to the first node."""
    lines = ["| Node | p50, us | p99, us | Ratio of p99 | Its 95 % interval | p99 of all slices, us | Reader, MB/s | Peak memory, MiB |"
             " Repeated slices |",
             "| --- |" + " --: |" * 8]
    reference = next(iter(samples.values()))
    for name, slices in samples.items():
        p50, p99, speed = (statistics.median(one[field] for one in slices) for field in ("p50Us", "p99Us", "readerSpeed"))
        ratios = method.ratios([one["p99Us"] for one in slices], [one["p99Us"] for one in reference])
        interval = method.median_interval(ratios)
        bounds = f"{interval.low:.2f} to {interval.high:.2f}" if interval and slices is not reference else ""
        lines.append(f"| {name} | {p50:.0f} | {p99:.0f} | {statistics.median(ratios):.2f} | {bounds} | "
                     f"{method.pooled_percentile_us(slices, 99):.0f} | {speed:.0f} | {max(one['anonymousMib'] for one in slices):.0f} | "
                     f"{sum(one['repeats'] for one in slices):.0f} |")
    return "\n".join(lines)


def run(options: argparse.Namespace) -> int:
    home = options.home.resolve()
    if not is_our_folder(home) and "KAFKA_STORAGE_TEST_JAR" not in os.environ:
        raise BenchmarkError("Apache Kafka needs KAFKA_STORAGE_TEST_JAR, the test jar of its module kafka-storage")
    build_generator()
    equalize_congestion_control()
    print(version(home), flush=True)
    warmup_slices = 1 if is_our_folder(home) else int(method.PUBLISHED.warmup // SLICE_SECONDS) + 1
    nodes = [("off", home, False), ("off, control", home, False), ("tiered", home, True)]
    if options.against:
        nodes.append(("tiered, other build", options.against.resolve(), True))
    with contextlib.ExitStack() as stack:
        stores = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="benchmark-", dir=options.store)))
        subjects = [stack.enter_context(running_subject(name, Site(folder, 26000 + 10 * index), stores / str(index) if is_tiered else None))
                    for index, (name, folder, is_tiered) in enumerate(nodes)]
        for reader in options.readers:
            load = find_load(subjects[0], reader, options.batch_records, warmup_slices)
            samples = measure(subjects, load, options.rounds, warmup_slices)
            print(f"\n{load.rate} requests/s of {load.batch_records} KiB; reader: {reader}; {options.rounds} rounds")
            print(table(samples), flush=True)
    return 0


def main(arguments: Sequence[str]) -> int:
    parser = argparse.ArgumentParser(prog="tiered-latency", description=__doc__)
    parser.add_argument("home", type=pathlib.Path, help="our folder or Apache Kafka's")
    parser.add_argument("--against", type=pathlib.Path, help="another build of ours, which gets a tiered node too")
    parser.add_argument("--readers", nargs="+", choices=READERS, default=["paced", "unthrottled"], help="paced is 200 MB/s")
    parser.add_argument("--batch-records", type=int, default=1, help="records of 1 KiB in a request")
    parser.add_argument("--rounds", type=int, default=30)
    parser.add_argument("--store", help="a directory for the remote segments; by default on the disk of the nodes")
    return run_command(run, parser.parse_args(arguments))
