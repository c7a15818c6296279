"""The topics, their producers, which note every record, and a consumer."""
import contextlib
import threading
import time
from dataclasses import dataclass

from . import records
from .client import CONCURRENT_TRANSACTIONS, Client, Refused
from .cluster import Cluster, until
from .disks import PREFIX

REAL_DAY_MS = 86_400_000
RECORDS_PER_SEGMENT = 7
SMALL = {"internal.segment.bytes": 1500, "retention.ms": -1}
CONFIGS: dict[str, dict[str, object]] = {
    "plain": SMALL,
    # As "large", but created after the first copies were made.
    "late": {"retention.ms": -1},
    "compacted": {**SMALL, "cleanup.policy": "compact", "min.cleanable.dirty.ratio": 0.01},
    "transactional": SMALL,
    "tiered": {**SMALL, "remote.storage.enable": "true", "local.retention.bytes": 3000},
    # DeleteRecords shortens it before each mishap.
    "trimmed": SMALL,
    # Its records are six days old, and at the end its retention is shortened to one day.
    "expiring": {**SMALL, "retention.ms": 7 * REAL_DAY_MS},
    # Retention deletes its segments all the time, so none of its records is owed.
    "brief": {**SMALL, "retention.ms": 2000},
    # Its only segment is never full, so it is never synced, and every start after a crash recovers all of it.
    "large": {"retention.ms": -1},
}
# Producers slow down after so many records of a phase, so that logs are alike however long a product takes to start.
RECORDS_PER_PHASE = 16
PAUSE_SECONDS, SLOW_PAUSE_SECONDS, RETRY_SECONDS = 0.06, 2, 0.3
READ_SECONDS, READ_AGAIN_SECONDS = 10, 2


@dataclass
class Sent:
    number: int
    phase: int
    key: str
    is_tombstone: bool = False
    # Known once the record is acknowledged, or its transaction is committed.
    offset: int | None = None
    is_aborted: bool = False
    # DeleteRecords was sent for it, and the first phase in which that was acknowledged.
    may_be_deleted: bool = False
    deletion_phase: int | None = None


class Producer(threading.Thread):
    """Writes to one partition. It never sends a record twice."""

    def __init__(self, cluster: Cluster, topic: str, index: int) -> None:
        super().__init__(name=f"{topic}-{index}", daemon=True)
        self.cluster, self.topic, self.index = cluster, topic, index
        self.sent: list[Sent] = []
        self.phase, self.age_ms = 0, 6 * REAL_DAY_MS if topic == "expiring" else 0
        self.last_error = ""
        # The highest epoch that it has had with each producer id.
        self.epochs: dict[int, int] = {}
        self.writes, self.idle, self.woken = threading.Event(), threading.Event(), threading.Event()

    def acknowledged(self, phase: int) -> list[Sent]:
        return [record for record in self.sent if record.phase == phase and record.offset is not None]

    def begin(self, phase: int) -> None:
        self.phase = phase
        self.writes.set()
        self.woken.set()

    def run(self) -> None:
        while True:
            self.idle.set()
            self.writes.wait()
            self.idle.clear()
            try:
                with self.cluster.leader(PREFIX + self.topic, self.index) as leader:
                    if self.topic == "transactional":
                        self._write_transactions(leader)
                    else:
                        self._write(leader)
            except OSError as error:
                self.last_error = str(error)
                time.sleep(RETRY_SECONDS)

    def _write(self, leader: Client) -> None:
        while self.writes.is_set():
            record = self._next()
            record.offset = leader.produce(PREFIX + self.topic, self.index, self._encode(record))
            self._pause()

    def _write_transactions(self, leader: Client) -> None:
        """Two records each; every fourth is aborted."""
        with self.cluster.client() as client:
            id = client.coordinator(1, self.name)
        with self.cluster.client(id) as coordinator:
            producer, sequence = self._init_producer(coordinator), 0
            while self.writes.is_set():
                self._begin_transaction(coordinator, producer)
                written = []
                for _ in range(2):
                    record = self._next()
                    batch = self._encode(record, (*producer, sequence))
                    written.append((record, leader.produce(PREFIX + self.topic, self.index, batch, self.name)))
                    sequence += 1
                commits = sequence % 8 != 4
                coordinator.end_transaction(self.name, producer, commits)
                for record, offset in written:
                    record.offset, record.is_aborted = offset if commits else None, not commits
                self._pause()

    def _init_producer(self, coordinator: Client) -> tuple[int, int]:
        """A coordinator that lost the end of its log repeats epochs, as Kafka's does, and new records would then pass for retries."""
        while (producer := coordinator.init_producer(self.name))[1] <= self.epochs.get(producer[0], -1):
            pass
        self.epochs[producer[0]] = producer[1]
        return producer

    def _begin_transaction(self, coordinator: Client, producer: tuple[int, int]) -> None:
        while True:
            try:
                return coordinator.add_to_transaction(self.name, producer, PREFIX + self.topic, self.index)
            except Refused as error:
                if error.code != CONCURRENT_TRANSACTIONS or not self.writes.is_set():
                    raise
                time.sleep(PAUSE_SECONDS)

    def _next(self) -> Sent:
        number = len(self.sent)
        record = Sent(number, self.phase, f"key-{number}")
        # Of four records of a compacted topic one stays, one is overwritten, and one is erased by a tombstone some segments later.
        if self.topic == "compacted" and number % 4 == 1:
            record.key = f"overwritten-{number % 3}"
        if self.topic == "compacted" and number % 4 == 3:
            record.key, record.is_tombstone = f"key-{number - 17}", True
        self.sent.append(record)
        return record

    def _encode(self, record: Sent, producer: tuple[int, int, int] = records.NO_PRODUCER) -> bytes:
        return records.encode((self.name, record.number), record.key, record.is_tombstone, int(time.time() * 1000) - self.age_ms, producer)

    def _pause(self) -> None:
        self.woken.wait(PAUSE_SECONDS if len(self.acknowledged(self.phase)) < RECORDS_PER_PHASE else SLOW_PAUSE_SECONDS)
        self.woken.clear()

    def delete_records(self) -> None:
        """Deletes about half of the records that are left, if this phase has had an acknowledgement."""
        if not (recent := self.acknowledged(self.phase)):
            return
        end = recent[-1].offset or 0
        left = [record for record in self.sent if record.offset is not None and record.offset <= end and not record.may_be_deleted]
        offset = sorted(record.offset or 0 for record in left)[len(left) // 2] if left else 0
        doomed = [record for record in self.sent if record.offset is not None and record.offset < offset]
        with contextlib.suppress(OSError), self.cluster.leader(PREFIX + self.topic, self.index) as leader:
            for record in doomed:
                record.may_be_deleted = True
            leader.delete_records(PREFIX + self.topic, self.index, offset)
            for record in doomed:
                if record.deletion_phase is None:
                    record.deletion_phase = self.phase


def partition_count(cluster: Cluster) -> int:
    return min(2, len(cluster.history.brokers))


def create(cluster: Cluster, topic: str) -> None:
    """The partitions of a topic have different leaders, and so have the topics."""
    brokers = [id for id in cluster.history.brokers if id not in cluster.gone]
    shifts = [(list(CONFIGS).index(topic) + index) % len(brokers) for index in range(partition_count(cluster))]
    with cluster.client() as client:
        client.create(PREFIX + topic, [brokers[shift:] + brokers[:shift] for shift in shifts], CONFIGS[topic])


class Consumer:
    """Reads a partition with read_committed from its start. It follows the leader, and gives up when it gets no further."""

    def __init__(self, cluster: Cluster, topic: str, index: int) -> None:
        self.cluster, self.topic, self.index = cluster, PREFIX + topic, index
        # The offset of each record's number.
        self.served: dict[int, int] = {}
        self.position, self.is_behind_transaction = -1, False
        # Why it did not reach the end by itself.
        self.obstacle = self._last_error = ""
        self.stuck_at: set[int] = set()

    def read(self, fallback_offsets: list[int]) -> "Consumer":
        """Where it is stuck, it goes on at the next fallback offset, as other consumers would that had been further."""
        while not self._read_while_advancing(READ_AGAIN_SECONDS if self.obstacle else READ_SECONDS):
            self.obstacle = self.obstacle or self._last_error
            self.stuck_at.add(self.position)
            further = [offset for offset in fallback_offsets if offset > self.position]
            if not further or self.is_behind_transaction:
                break
            self.position = min(further)
        return self

    def _read_while_advancing(self, seconds: float) -> bool:
        while True:
            position = max(0, self.position)
            if until(self._read_to_end, self.cluster.patience(seconds)):
                return True
            if self.position <= position:
                return False

    def _read_to_end(self) -> bool:
        try:
            with self.cluster.leader(self.topic, self.index) as leader:
                self.position = max(self.position, leader.log_start(self.topic, self.index))
                while True:
                    position, fetched = self.position, leader.fetch(self.topic, self.index, self.position)
                    self._accept(fetched.content, sorted(fetched.aborted, key=lambda transaction: transaction[1]))
                    self.is_behind_transaction = fetched.last_stable_offset <= self.position < fetched.high_watermark
                    if self.position >= fetched.high_watermark:
                        return True
                    if self.position == position:
                        raise OSError(f"no records; the last stable offset is {fetched.last_stable_offset} of {fetched.high_watermark}")
        except OSError as error:
            self._last_error = f"at offset {self.position}: {error}"
            return False

    def _accept(self, content: bytes, aborted: list[tuple[int, int]]) -> None:
        aborting: set[int] = set()
        for batch in records.batches(content):
            while aborted and aborted[0][1] < batch.next_offset:
                aborting.add(aborted.pop(0)[0])
            if batch.attributes & records.CONTROL:
                aborting.discard(batch.producer_id)
            elif batch.producer_id not in aborting and batch.offset >= self.position:
                self.served.update({number: batch.offset for _, number in records.marks(batch.content)})
            self.position = max(self.position, batch.next_offset)
