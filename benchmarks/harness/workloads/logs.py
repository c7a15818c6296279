"""The work of a broker on its own logs: recovery and compaction."""
import os
import time
from dataclasses import dataclass

from .. import segments
from ..memory import evict_from_cache, load_into_cache
from ..model import BenchmarkError, Sample
from ..nodes import Cluster, wait_until
from ..wire import Client
from .base import Slice, Steady


class CrashStart(Steady):
    """The node is killed right after a burst of records, and starts with none of its files in the page cache."""

    TOPIC, PARTITIONS = "crashed", 200
    FILLED_BYTES, BURST_BYTES = 10_000_000_000, 50_000_000
    # A broker fills its active segments over hours, so nearly all of their records are older than this.
    AGE_SECONDS = 60
    warms_up = False
    overhead_seconds = 35

    def __init__(self) -> None:
        self._filled_at: dict[Cluster, float] = {}

    def prepare(self, cluster: Cluster) -> None:
        cluster.create_topic(self.TOPIC, self.PARTITIONS)
        self._produce(cluster, self.FILLED_BYTES)
        self._evict(cluster)
        self._filled_at[cluster] = time.monotonic()

    def run(self, turn: Slice) -> Sample:
        cluster, node = turn.cluster, turn.cluster.first
        time.sleep(max(0.0, self._filled_at[cluster] + self.AGE_SECONDS - time.monotonic()))
        self._produce(cluster, self.BURST_BYTES)
        records = self._count(cluster)
        node.kill()
        self._evict(cluster)
        node.start()
        with Client(node.port) as client:
            wait_until("a record is acknowledged", lambda: client.try_produce(self.TOPIC), interval=0.002)
        acknowledged_ms = (time.monotonic() - node.spawned_at) * 1000
        read_bytes = node.disk_bytes_read()
        wait_until("all records are served again", lambda: self._count(cluster) > records, seconds=30)
        return {"acknowledgedMs": acknowledged_ms, "readMegabytes": read_bytes / 1e6}

    def _produce(self, cluster: Cluster, size: int) -> None:
        cluster.load("produce", "--topic", self.TOPIC, "--partitions", self.PARTITIONS, "--connections", self.PARTITIONS,
                     "--batch-records", 60, "--bytes", size, "--warmup", 0, "--seconds", 600)

    def _count(self, cluster: Cluster) -> int:
        with Client(cluster.first.port) as client:
            return sum(client.end_offset(self.TOPIC, partition) for partition in range(self.PARTITIONS))

    def _evict(self, cluster: Cluster) -> None:
        os.sync()
        evict_from_cache(path for path in cluster.first.data.glob(f"{self.TOPIC}-*/*") if path.suffix != ".tmp")


@dataclass(frozen=True)
class Compaction(Steady):
    """A cached topic with random keys gets cleanup.policy=compact. The time runs until the cleaner's checkpoint has reached its end."""

    records: int
    segment_bytes: int
    producer_configs: tuple[str, ...] = ()
    overhead_seconds: float = 1.5

    RECORD_BYTES, RECORDS_PER_KEY = 100, 2.5
    client = "librdkafka"

    def run(self, turn: Slice) -> Sample:
        cluster, keys = turn.cluster, int(self.records / self.RECORDS_PER_KEY)
        with cluster.fresh_topic(configs=[f"segment.bytes={self.segment_bytes}"]) as topic, Client(cluster.first.port) as client:
            cluster.load("sustained", "--topic", topic, "--keys", keys, "--record-bytes", self.RECORD_BYTES, "--warmup", 0,
                         "--seconds", 120, "--bytes", self.records * self.RECORD_BYTES,
                         *(word for config in self.producer_configs for word in ("--config", config)))
            directory, checkpoint = cluster.first.data / f"{topic}-0", cluster.first.data / "cleaner-offset-checkpoint"
            *closed, active = segments.files(directory)
            load_into_cache([*closed, active])
            size, began, cpu_ms = sum(path.stat().st_size for path in closed), time.monotonic(), cluster.cpu_ms()
            if error := client.replace_topic_configs(topic, {"cleanup.policy": "compact", "segment.bytes": str(self.segment_bytes)}):
                raise BenchmarkError(f"AlterConfigs failed with error {error}")
            wait_until("the topic is compacted", lambda: checkpoint.exists() and f"{topic} 0 {int(active.stem)}" in checkpoint.read_text())
            seconds, cpu_ms = time.monotonic() - began, cluster.cpu_ms() - cpu_ms
            if not 0.8 < (segments.count(directory).records - segments.count_active([directory]).records) / keys <= 1:
                raise BenchmarkError("compaction has not left about one record for each key")
        return {"records": int(active.stem), "megabytesPerSecond": size / seconds / 1e6, "brokerCpuMs": cpu_ms,
                "brokerCpuMsPerGb": cpu_ms / size * 1e9}
