"""Records with random keys to many partitions, shaped like the workloads of the OpenMessaging Benchmark. Batches are then tiny."""
from dataclasses import dataclass

from .. import keyed_client, segments
from ..method import CAPACITY_LOWEST_SHARE, highest_rate
from ..model import BenchmarkError, Sample
from ..nodes import wait_until
from ..programs import progress
from . import limit
from .base import Slice, Steady

# The default of linger.ms, which the slower records wait in full.
LINGER_US = 5_000
# New producers and consumers connect, and each log gets its first files.
LEAD_IN_SECONDS = 2
# With the default segments of 1 GiB, a partition would roll after hours.
ROLLING = ("segment.ms=60000", "segment.jitter.ms=30000", "retention.ms=60000")
P99_LIMIT_US = 50_000
RATE_KEPT = 0.99


@dataclass(frozen=True)
class Keyed(Steady):
    """Four producers at a fixed rate, and a group that reads every record once."""

    rate: int
    partitions: int
    is_durable: bool = False
    has_limit: bool = False

    client = "Java's clients"
    needs_java_tools = True
    first_warmup_seconds = 90
    overhead_seconds = 5

    def run(self, turn: Slice) -> Sample:
        return self._run_at(self.rate, turn, turn.seconds)

    def limit(self, turn: Slice, ours: Sample) -> float:
        return limit.appending(turn, ours, consumers=1)

    def _run_at(self, rate: float, turn: Slice, seconds: float) -> Sample:
        cluster = turn.cluster
        with cluster.fresh_topic(self.partitions, [*ROLLING, *(["flush.messages=1"] if self.is_durable else [])], spreads=True) as topic:
            sample = keyed_client.started(turn.kafka).run(cluster.first.address, topic, rate, LEAD_IN_SECONDS, seconds, cluster.cpu_ms)
            for node in cluster.nodes:
                logs = list(node.data.glob(f"{topic}-*"))
                # A follower that has left the ISR under an overload needs some time.
                wait_until(f"node {node.id} has the {sample['sentRecords']:.0f} records that were sent",
                           lambda: sum(map(segments.end_offset, logs)) == sample["sentRecords"], seconds=30, interval=1)
            stored = segments.count_active(cluster.first.data.glob(f"{topic}-*"))
        return {**sample, "floorP999Us": LINGER_US + sample["clientPauseP999Us"], "batchBytes": stored.bytes / stored.batches,
                "batchesPerSecond": sample["recordsPerSecond"] * stored.batches / stored.records,
                "batchesPerRequest": sample["sentRecords"] / sample["sentRequests"] * stored.batches / stored.records}


@dataclass(frozen=True)
class Capacity(Keyed):
    """Searches from its rate for the highest one at which p99 stays below the limit. Each rate gets half a slice."""

    is_series = True
    slice_factor = 9

    def warm_up(self, turn: Slice) -> Sample:
        return super().run(turn)

    def run(self, turn: Slice) -> Sample:
        held: dict[float, Sample] = {}

        def holds(rate: float) -> bool:
            sample = self._run_at(rate, turn, turn.seconds / self.slice_factor / 2)
            progress(f"    {rate:,.0f} records/s: p99 {sample['p99Us'] / 1000:,.1f} ms")
            if sample["p99Us"] < P99_LIMIT_US and sample["recordsPerSecond"] >= RATE_KEPT * rate:
                held[rate] = sample
            return rate in held

        # One stall of the machine must not end the search, so a rate gets a second chance.
        if not (rate := highest_rate(self.rate, lambda rate: holds(rate) or holds(rate))):
            raise BenchmarkError(f"p99 is above {P99_LIMIT_US / 1000:g} ms even at {self.rate * CAPACITY_LOWEST_SHARE:g} records/s")
        return held[rate]
