"""What the threads of the generator do. Every request is legal, and may be refused: only what the nodes do afterwards is judged."""
import collections
import contextlib
import random
import threading
import time
from collections.abc import Callable, Iterator

from drill import records
from drill.client import CONCURRENT_TRANSACTIONS, Refused

from . import rules
from .requests import BROKER, TOPIC, Partition, Requests, Topic
from .stage import DIRECTORIES, NODES, Stage

LONG, INT = 2**63 - 1, 2**31 - 1
# How likely each topic is to be the one that is deleted. The last lives long enough to roll, compact and expire segments.
LIFETIMES = {"brief": 12, "short": 6, "lasting": 1}
TOPICS = list(LIFETIMES)
OF_TOPICS: dict[str, tuple[object, ...]] = {
    "cleanup.policy": ("delete", "compact", "compact,delete", ""),
    "compression.type": ("producer", "uncompressed", "zstd"),
    "delete.retention.ms": (0, LONG),
    "file.delete.delay.ms": (0, 1, LONG),
    "flush.messages": (1, 3, LONG),
    "flush.ms": (0, 1, LONG),
    "index.interval.bytes": (0, 1, INT),
    "max.compaction.lag.ms": (1, LONG),
    "max.message.bytes": (0, 300, INT),
    "message.timestamp.type": ("CreateTime", "LogAppendTime"),
    "min.cleanable.dirty.ratio": (0, 1),
    "min.insync.replicas": (1, 2, 3, INT),
    "preallocate": ("true", "false"),
    "retention.bytes": (-1, 0, 2000, LONG),
    "retention.ms": (-1, 0, 2000, LONG),
    "segment.bytes": (1 << 20, INT),
    "segment.index.bytes": (4, 24, 1000, INT),
    "segment.jitter.ms": (0, LONG),
    "segment.ms": (1, 300, LONG),
    "unclean.leader.election.enable": ("true", "false"),
    "leader.replication.throttled.replicas": ("*", ""),
    "follower.replication.throttled.replicas": ("*", ""),
}
OF_BROKERS: dict[str, tuple[object, ...]] = {
    "leader.replication.throttled.rate": (1, 10_000, LONG),
    "follower.replication.throttled.rate": (1, 10_000, LONG),
    "replica.alter.log.dirs.io.max.bytes.per.second": (1, 10_000, LONG),
    "log.cleaner.threads": (1, 2),
    "log.retention.ms": (-1, 1000, LONG),
    "log.roll.ms": (2000, LONG),
    "min.insync.replicas": (1, 2, 3),
    "num.replica.fetchers": (1, 2),
    "producer.id.expiration.ms": (1, INT),
}
THROTTLES = [name for name in OF_BROKERS if name.endswith((".rate", ".second"))]
# Slow fsyncs of only some files open windows that a disk on which everything is slow does not.
SLOW_FILES = ("", "checkpoint", "__cluster_metadata", "/brief", "/short", "/lasting", "/first", "/second")


class Actor:
    """One thread's connections and dice. A seed repeats its choices, but not their timing."""

    def __init__(self, stage: Stage, seed: str) -> None:
        self.stage, self.dice, self.name = stage, random.Random(seed), seed
        self.done: collections.Counter[str] = collections.Counter()
        self._connections: dict[int, Requests] = {}

    def run(self, role: "Role", ends: threading.Event) -> None:
        pause_seconds, weights = role
        while not ends.wait(self.dice.expovariate(1 / pause_seconds)):
            step = self.dice.choices([*weights], [*weights.values()])[0]
            try:
                step(self)
                self.done[step.__name__] += 1
            except Refused:
                pass
            except OSError:
                self._disconnect()
        self._disconnect()

    def create(self, name: str | None = None) -> None:
        configs = {key: self.dice.choice(OF_TOPICS[key]) for key in self.dice.sample([*OF_TOPICS], self.dice.randrange(4))}
        width = self.dice.randint(1, len(NODES))
        replicas = [self.dice.sample(NODES, width) for _ in range(self.dice.randint(1, 2))]
        self._node().create(name or self.dice.choice(TOPICS), replicas, configs)

    def delete(self) -> None:
        self._node().delete(self._mortal())

    def recreate(self) -> None:
        name = self._mortal()
        self._node().delete(name)
        self.create(name)

    def grow(self) -> None:
        self._node().grow(self.dice.choice(TOPICS), self.dice.randint(2, 3))

    def reassign(self) -> None:
        name, _, index, _ = self._partition()
        self._node().reassign(name, index, self.dice.sample(NODES, self.dice.randint(1, len(NODES))))

    def cancel_reassignment(self) -> None:
        name, _, index, _ = self._partition()
        self._node().cancel_reassignment(name, index)

    def elect(self) -> None:
        self._node().elect_preferred_leaders()

    def move(self) -> None:
        name, _, index, partition = self._partition()
        node = self.dice.choice(partition.replicas + self.dice.sample(NODES, 1))
        self._node(node).move(name, index, str(self.stage.nodes[node].work / self.dice.choice(DIRECTORIES)))

    def move_and_replace(self) -> None:
        """The last steps of a move take a fraction of a second even with slow fsyncs, which independent threads would seldom hit."""
        name, _, index, partition = self._partition(self._mortal())
        node = self.dice.choice(partition.replicas)
        paths = [self.stage.nodes[node].work / directory / f"{name}-{index}" for directory in DIRECTORIES]
        target, source = sorted(paths, key=lambda path: path.exists())
        self.stage.delay_fsyncs(node, self.dice.choice((100, 600)), self.dice.choice(("checkpoint", "checkpoint", f"/{name}")))
        self._node(node).move(name, index, str(target.parent))
        deadline = time.monotonic() + self.dice.choice((0.05, 3, 3, 3))
        while time.monotonic() < deadline and not target.exists():
            time.sleep(0.01)
        self._node().delete(name)
        self._node(node).move(name, index, str(source.parent))
        self._node().create(name, [partition.replicas] * (index + 1), {})

    def truncate(self) -> None:
        name, _, index, partition = self._partition()
        leader = self._node(partition.leader)
        leader.delete_records(name, index, self.dice.choice((-1, -1, 0, self.dice.randint(0, leader.offset(name, index, -1)), LONG)))

    def configure_topic(self) -> None:
        key = self.dice.choice([*OF_TOPICS, "min.insync.replicas", "segment.ms"])
        self._node().alter(TOPIC, self.dice.choice(TOPICS), key, self.dice.choice((*OF_TOPICS[key], None)))

    def configure_brokers(self) -> None:
        key = self.dice.choice([*OF_BROKERS])
        node = self.dice.choice(NODES) if key in THROTTLES else None
        self._node(node).alter(BROKER, str(node or ""), key, self.dice.choice((*OF_BROKERS[key], None)))

    def produce(self) -> None:
        name, topic, index, partition = self._partition()
        for _ in range(self.dice.randint(1, 8)):
            batch = self._batch(rules.mark(name, index, topic.id))
            if not self._node(partition.leader).produce_by_id(topic.id, index, batch, acks=self.dice.choice((1, 1, 1, -1))):
                raise Refused(-1)

    def transact(self) -> None:
        """By the topic's name, as clients before KIP-890 do, so its records belong to whichever topic has that name."""
        coordinator = self._node(self._node().coordinator(1, self.name))
        producer = _again_if_concurrent(lambda: coordinator.init_producer(self.name))
        name, _, index, partition = self._partition()
        coordinator.add_to_transaction(self.name, producer, name, index)
        for sequence in range(self.dice.randint(1, 3)):
            batch = self._batch(rules.mark(name, index, rules.ANY_TOPIC), (*producer, sequence))
            self._node(partition.leader).produce(name, index, batch, self.name)
        if self.dice.random() < 0.9:
            coordinator.end_transaction(self.name, producer, commits=self.dice.random() < 0.5)

    def consume(self) -> None:
        name, topic, index, partition = self._partition()
        offset = self.dice.choice((0, self._node(partition.leader).log_start(name, index)))
        node = self.dice.choice([partition.leader, *partition.replicas])
        response = self._node(node).fetch_by_id(topic.id, index, offset, self.dice.random() < 0.5, self.dice.choice((1, INT)))
        self.stage.violations.extend(rules.foreign_records(f"node {node} serves", response, name, index, topic.id))

    def commit(self) -> None:
        self._node(self._node().coordinator(0, "group")).try_commit_offset("group", self.dice.choice(TOPICS))

    def ask_any_node(self) -> None:
        """As clients with outdated metadata and monitoring tools do."""
        name, topic, index, partition = self._partition()
        for node in NODES:
            with contextlib.suppress(Refused):
                self._node(node).offset(name, index, self.dice.choice((-2, -1, 0, LONG)), replica_id=self.dice.choice((-1, -2)))
        self._node().fetch_by_id(topic.id, index, self.dice.choice((0, LONG)), is_committed=True, bytes_min=0)
        self._node().end_of_epoch(name, index, self.dice.randint(0, max(0, partition.leader_epoch)))
        self._node().describe_producers(name, [index])
        self._node().directories()

    def slow_down(self) -> None:
        self.stage.delay_fsyncs(self.dice.choice(NODES), self.dice.choice((0, 5, 30, 150, 400)), self.dice.choice(SLOW_FILES))

    def restart(self) -> None:
        nodes = self.dice.sample(NODES, self.dice.choice((1, 1, 1, 2, 3)))
        self.stage.restart(nodes, is_killed=self.dice.random() < 0.4, down_seconds=self.dice.random())

    def _batch(self, mark: records.Mark, producer: tuple[int, int, int] = records.NO_PRODUCER) -> bytes:
        now_ms = int(time.time() * 1000)
        timestamp = self.dice.choices((now_ms, 0, -1, now_ms + 1_000_000), (30, 1, 1, 1))[0]
        return records.encode(mark, f"key-{self.dice.randrange(5)}", self.dice.random() < 0.1, timestamp, producer)

    def _mortal(self) -> str:
        return self.dice.choices(TOPICS, [*LIFETIMES.values()])[0]

    def _partition(self, name: str | None = None) -> tuple[str, Topic, int, Partition]:
        name = name or self.dice.choice(TOPICS)
        if not (topic := self._node().topics().get(name)) or not topic.partitions:
            raise Refused(3)
        return name, topic, *self.dice.choice([*topic.partitions.items()])

    def _node(self, node: int | None = None) -> Requests:
        """Any node for None, and for the -1 of a missing leader."""
        chosen = node if node in NODES else self.dice.choice(NODES)
        if chosen not in self._connections:
            self._connections[chosen] = self.stage.connect(chosen)
        return self._connections[chosen]

    def _disconnect(self) -> None:
        while self._connections:
            self._connections.popitem()[1].socket.close()


def _again_if_concurrent(request: Callable[[], tuple[int, int]]) -> tuple[int, int]:
    try:
        return request()
    except Refused as refusal:
        if refusal.code != CONCURRENT_TRANSACTIONS:
            raise
    time.sleep(0.05)
    return request()


# A thread's mean pause in seconds, and the weights of its steps.
Role = tuple[float, dict[Callable[[Actor], None], int]]


def roles() -> Iterator[Role]:
    for _ in range(2):
        yield 0.7, {Actor.create: 4, Actor.recreate: 2, Actor.move_and_replace: 8, Actor.delete: 1, Actor.grow: 1}
        yield 0.3, {Actor.reassign: 8, Actor.cancel_reassignment: 1, Actor.elect: 1}
        yield 0.1, {Actor.move: 1}
        yield 0.05, {Actor.produce: 1}
        yield 0.1, {Actor.transact: 1}
    yield 0.2, {Actor.truncate: 1}
    yield 0.2, {Actor.configure_topic: 3, Actor.configure_brokers: 1}
    yield 0.03, {Actor.consume: 5, Actor.commit: 1}
    yield 0.02, {Actor.ask_any_node: 1}
    yield 1.5, {Actor.slow_down: 1}
    yield 10, {Actor.restart: 1}
