"""Loads of our own generator, which sends prebuilt requests as fast as the broker responds."""
import contextlib
from dataclasses import dataclass
from typing import Literal

from ..memory import supplying_pages
from ..model import GENERATOR, BenchmarkError, Sample
from ..nodes import Cluster
from ..security import PASSWORD, USER
from ..wire import Client
from .base import LEAD_IN_SECONDS, Slice, Steady
from .fetches import TOPIC as FETCHED_TOPIC
from .fetches import RawFetch

# Without a fixed rate, only retention bounds the data. It also makes new segments reuse the pages of deleted ones.
RETAINED_BYTES = 256 << 20
# Above what producers that wait for the disk can write.
DURABLE_BYTES_PER_SECOND = 60e6
Listener = Literal["plaintext", "tls", "scram"]


def listener_options(cluster: Cluster, listener: Listener) -> list[object]:
    options: dict[Listener, list[object]] = {
        "plaintext": [],
        "tls": ["--bootstrap", f"127.0.0.1:{cluster.first.port + 2}", "--tls", cluster.work / "certificate.der"],
        "scram": ["--bootstrap", f"127.0.0.1:{cluster.first.port + 3}", "--scram", f"{USER}:{PASSWORD}"],
    }
    return options[listener]


@dataclass(frozen=True)
class Produce(Steady):
    options: str
    partitions: int = 1
    is_durable: bool = False
    listener: Listener = "plaintext"

    def run(self, turn: Slice) -> Sample:
        cluster, share = turn.cluster, RETAINED_BYTES // self.partitions
        configs = ["flush.messages=1"] if self.is_durable else [f"segment.bytes={share}", f"retention.bytes={share}"]
        with cluster.fresh_topic(self.partitions, configs) as topic:
            if len(cluster.nodes) > 1:
                # Kafka's followers may take seconds to begin fetching a new topic, which must not fall into the slice.
                cluster.load("produce", "--topic", topic, "--acks", -1, "--bytes", 1, "--warmup", 0, "--seconds", 60)
            directories = [node.data / f"{topic}-{partition}" for node in cluster.nodes for partition in range(self.partitions)]
            supply = supplying_pages(directories, DURABLE_BYTES_PER_SECOND, turn.seconds + LEAD_IN_SECONDS)
            with supply if self.is_durable else contextlib.nullcontext():
                sample = turn.load("produce", "--topic", topic, "--partitions", self.partitions, *self.options.split(),
                                   *listener_options(cluster, self.listener))
            with Client(cluster.first.port) as client:
                stored = sum(client.end_offset(topic, partition) for partition in range(self.partitions))
        if not 0 < sample["records"] <= stored:
            raise BenchmarkError(f"{sample['records']:.0f} records were acknowledged, and the end offsets add up to {stored}")
        return {**sample, "storedRecords": stored}


class ProduceAmongAcls(Produce):
    def prepare(self, cluster: Cluster) -> None:
        """The prefixed ACL for `load-0` covers the topics of the slices."""
        cluster.load("acls", "--topic", "load", "--topics", 10_000)


class TlsFetch(RawFetch):
    has_limit = False

    def run(self, turn: Slice) -> Sample:
        return turn.load("fetch", "--topic", FETCHED_TOPIC, *listener_options(turn.cluster, "tls"))


@dataclass(frozen=True)
class Requests(Steady):
    """Any other verb. It gets a group of its own, and a topic unless it has no partitions."""

    verb: str
    options: str = ""
    partitions: int = 1
    listener: Listener = "plaintext"
    client: str = GENERATOR
    overhead_seconds: float = Steady.overhead_seconds

    def run(self, turn: Slice) -> Sample:
        cluster = turn.cluster
        with cluster.fresh_topic(self.partitions) if self.partitions else contextlib.nullcontext("none") as topic:
            sample = turn.load(self.verb, "--topic", topic, "--partitions", max(1, self.partitions), "--group", cluster.new_name(),
                               *self.options.split(), *listener_options(cluster, self.listener),
                               setup_seconds=120 + 10 * self.overhead_seconds)
        if not sample["requests"]:
            raise BenchmarkError(f"no request was completed in {turn.seconds:g} s")
        return sample


@dataclass(frozen=True)
class ShareGroup(Steady):
    """Members read a partition of 100-byte records that was filled before."""

    verb: str
    options: str
    batch_records: int = 100

    def prepare(self, cluster: Cluster) -> None:
        if not (cluster.first.data / f"{self._topic}-0").exists():
            cluster.create_topic(self._topic)
            cluster.load("produce", "--topic", self._topic, "--record-bytes", 100, "--batch-records", self.batch_records, "--depth", 16,
                         "--bytes", 200_000_000 if self.batch_records > 1 else 10_000_000, "--warmup", 0, "--seconds", 60)

    def run(self, turn: Slice) -> Sample:
        return turn.load(self.verb, "--topic", self._topic, *self.options.split())

    @property
    def _topic(self) -> str:
        return f"queue-{self.batch_records}"
