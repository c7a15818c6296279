"""Consumers that read one filled partition again and again."""
import concurrent.futures
import pathlib
import time
from dataclasses import dataclass

from .. import segments
from ..memory import evict_from_cache, load_into_cache
from ..model import BenchmarkError, Sample
from ..nodes import Cluster
from ..wire import Client
from . import limit
from .base import Slice, Steady

TOPIC = "fetched"
MEBIBYTE = 1 << 20


@dataclass(frozen=True)
class Content:
    """What a partition is filled with. The size counts the values of its records."""

    topic: str
    batch_records: int
    record_bytes: int
    size: int
    depth: int


# The batches are so small that the limit of a fetch decides the size of its response.
FULL_BATCHES = Content(TOPIC, 15, 1024, 1_000_000_000, depth=5)
SINGLE_RECORDS = Content("single", 1, 100, 150_000_000, depth=64)


def _segments(cluster: Cluster, topic: str = TOPIC) -> list[pathlib.Path]:
    return segments.files(cluster.first.data / f"{topic}-0")


def _fill(cluster: Cluster, topic: str, content: Content = FULL_BATCHES) -> None:
    if not _segments(cluster, topic):
        cluster.create_topic(topic)
        cluster.load("produce", "--topic", topic, "--batch-records", content.batch_records, "--record-bytes", content.record_bytes,
                     "--depth", content.depth, "--bytes", content.size, "--warmup", 0, "--seconds", 300)


class OnFilledPartition(Steady):
    def prepare(self, cluster: Cluster) -> None:
        _fill(cluster, TOPIC)


@dataclass(frozen=True)
class LibrdkafkaCatchUp(OnFilledPartition):
    consumers: int

    client = "librdkafka"
    has_limit = True

    def run(self, turn: Slice) -> Sample:
        load_into_cache(_segments(turn.cluster))
        return turn.load("catch-up", "--topic", TOPIC, "--consumers", self.consumers)

    def limit(self, turn: Slice, ours: Sample) -> float:
        return limit.serving(turn, ours, _segments(turn.cluster)[0], MEBIBYTE, self.consumers)


@dataclass(frozen=True)
class RawFetch(OnFilledPartition):
    response_bytes: int
    consumers: int
    has_limit = True

    def run(self, turn: Slice) -> Sample:
        load_into_cache(_segments(turn.cluster))
        sample = turn.load("fetch", "--topic", TOPIC, "--max-bytes", self.response_bytes, "--connections", self.consumers)
        if sample["bytes"] < sample["requests"] * self.response_bytes / 2 or not sample["records"]:
            raise BenchmarkError(f"{sample['requests']:.0f} fetches returned only {sample['bytes']:.0f} bytes")
        return sample

    def limit(self, turn: Slice, ours: Sample) -> float:
        return limit.serving(turn, ours, _segments(turn.cluster)[0], round(ours["bytes"] / ours["requests"]), self.consumers)


@dataclass(frozen=True)
class AgedFetch(Steady):
    """Consumers read once what was neither written nor read lately. Our broker checks such batches before it serves them.

    The age makes no difference to Kafka, but the history of the memory does to any reader, so both brokers get the same treatment.
    """

    consumers: int
    content: Content = FULL_BATCHES
    is_cached: bool = True

    AGE_SECONDS = 62
    # They are read in turn, so that they age meanwhile.
    COPIES = 3
    overhead_seconds = 5

    def prepare(self, cluster: Cluster) -> None:
        for topic in [*self._copies(), self.content.topic]:
            _fill(cluster, topic, self.content)

    def warm_up(self, turn: Slice) -> Sample:
        load_into_cache(_segments(turn.cluster, self.content.topic))
        return turn.load("fetch", "--topic", self.content.topic, "--connections", self.consumers)

    def run(self, turn: Slice) -> Sample:
        cluster = turn.cluster
        used_at, topic = min((_segments(cluster, topic)[0].stat().st_mtime, topic) for topic in self._copies())
        files = _segments(cluster, topic)
        time.sleep(max(0.0, used_at + self.AGE_SECONDS - turn.seconds - time.time()))
        # The measured pass takes about a second, which would not keep Kafka warm.
        self.warm_up(turn)
        load_into_cache(files)
        if not self.is_cached:
            evict_from_cache(files)
        size, read_before = segments.size([files[0].parent]) * 9 // 10, cluster.first.disk_bytes_read()
        sample = cluster.load("fetch", "--topic", topic, "--connections", self.consumers, "--warmup", 0, "--seconds", 60,
                              "--bytes", size * self.consumers)
        files[0].touch()
        if not self.is_cached and cluster.first.disk_bytes_read() - read_before < size / 2:
            raise BenchmarkError("the records did not come from a disk; name a directory on one with --directory")
        return {**sample, "clientCpuMsPerGb": sample["clientCpuMs"] / (sample["bytes"] / 1e9)}

    def _copies(self) -> list[str]:
        return [f"{self.content.topic}-aged{copy}" for copy in range(self.COPIES)]


class ColdFetch(OnFilledPartition):
    """What other connections notice of a consumer: first it reads from memory, then for as long again from the disk."""

    overhead_seconds = 14

    def run(self, turn: Slice) -> Sample:
        load_into_cache(_segments(turn.cluster))
        warm = self._ping_beside_fetch(turn, [])
        return {"warmP99Us": warm["p99Us"], **self._ping_beside_fetch(turn, _segments(turn.cluster))}

    @staticmethod
    def _ping_beside_fetch(turn: Slice, evicted: list[pathlib.Path]) -> Sample:
        with concurrent.futures.ThreadPoolExecutor() as pool:
            fetch, ping = pool.submit(turn.load, "fetch", "--topic", TOPIC), pool.submit(turn.load, "ping", "--connections", 4)
            while not ping.done():
                evict_from_cache(evicted)
                time.sleep(0.25)
            return {**ping.result(), "megabytesPerSecond": fetch.result()["megabytesPerSecond"]}


class Sustained(OnFilledPartition):
    """A producer at full speed for so long that its records reach the disk, beside a consumer whose records are not cached."""

    client = "librdkafka"
    slice_factor = 18
    overhead_seconds = 4
    RETAINED_BYTES = 4 << 30
    CONSUMED_MEGABYTES_PER_SECOND = 50
    # By default the producer queues 100 MB, and a record's time in that queue would hide the broker's.
    QUEUE = "queue.buffering.max.messages=16384"

    def run(self, turn: Slice) -> Sample:
        cluster = turn.cluster
        # Only clean pages can be evicted.
        load_into_cache(_segments(cluster))
        with cluster.fresh_topic(configs=[f"retention.bytes={self.RETAINED_BYTES}"]) as topic:
            with concurrent.futures.ThreadPoolExecutor() as pool:
                fetch = pool.submit(turn.load, "fetch", "--topic", TOPIC, "--megabytes-per-second", self.CONSUMED_MEGABYTES_PER_SECOND)
                produce = pool.submit(turn.load, "sustained", "--topic", topic, "--config", self.QUEUE)
                while not produce.done():
                    evict_from_cache(_segments(cluster))
                    concurrent.futures.wait([produce], timeout=5)
            sample = produce.result()
            with Client(cluster.first.port) as client:
                if (stored := client.end_offset(topic, 0)) != sample["sentRecords"]:
                    raise BenchmarkError(f"{sample['sentRecords']:.0f} records were sent, but the end offset is {stored}")
        return {**sample, "consumedMegabytesPerSecond": fetch.result()["megabytesPerSecond"]}
