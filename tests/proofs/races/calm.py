"""The phase without faults: ordinary changes beside steady clients. Nothing excuses a wait, so every step is timed, with its retries."""
import collections
import concurrent.futures
import contextlib
import functools
import random
import threading
import time
from collections.abc import Callable, Iterator, Sequence

from drill import records
from drill.client import CONCURRENT_TRANSACTIONS, Placement, Refused

from . import rules
from .requests import Requests
from .stage import DIRECTORIES, NODES, Stage

# No timeout of the nodes may end a forgotten wait before the rule sees it, and a busy machine must not fence a broker.
PROPERTIES = [f"{name}={rules.CALM_TIMEOUT_MS}" for name in (
    "offsets.commit.timeout.ms", "replica.lag.time.max.ms", "broker.session.timeout.ms", "controller.quorum.fetch.timeout.ms")] + [
    "offsets.topic.replication.factor=2", "transaction.state.log.replication.factor=2", "transaction.state.log.min.isr=1",
    "group.initial.rebalance.delay.ms=0", "replica.fetch.backoff.ms=50", "log.index.interval.bytes=4096"]
COORDINATORS = ("__consumer_offsets", "__transaction_state")
GROUP, TRANSACTION = 0, 1
UNKNOWN_MEMBER_ID = 25
# A write must be between its append and its wait when the replica is removed, which takes large batches and many moves.
LEADER_MOVES, LARGE_WRITERS, LARGE_BYTES = 100, 4, 100_000
PLACEMENTS = {"loaded": [[1, 2]], "changed": [[1, 2], [2, 3]], "mortal": [[3, 1]], "untouched": [[1, 2, 3], [2, 3, 1], [3, 1, 2]]}


class User:
    """One thread's connections. Like a real client, it remembers leaders and coordinators until a request fails."""

    def __init__(self, stage: Stage, name: str) -> None:
        self.stage, self.name, self.dice = stage, name, random.Random(name)
        self.done: collections.Counter[str] = collections.Counter()
        self._connections: dict[int, Requests] = {}
        self._known: dict[tuple[str, int] | int, int] = {}
        self._member = ""

    def repeat(self, steps: Sequence["Step"], pause_seconds: float, ends: threading.Event) -> None:
        while not ends.wait(pause_seconds):
            name, step = self.dice.choice(steps)
            self.perform(name, lambda: step(self))

    def perform(self, name: str, step: Callable[[], object]) -> None:
        """Retries until the step succeeds or has broken the rule."""
        began = time.monotonic()
        while True:
            failure = self._attempt(step)
            violations = rules.slow_step(name, time.monotonic() - began, failure)
            self.stage.violations += violations
            if failure is None:
                self.done[name] += 1
            if failure is None or violations:
                return
            time.sleep(0.01)

    def produce(self, topic: str, value_bytes: int = 100) -> None:
        index = self.dice.randrange(len(PLACEMENTS[topic]))
        self._leader(topic, index).produce(topic, index, _plain_batch(value_bytes))

    def produce_if_there(self) -> None:
        """A topic that is being deleted may refuse for any time, but each single request must be answered."""
        self._attempt(lambda: self.produce("mortal", LARGE_BYTES))

    def truncate(self, topic: str) -> None:
        self._leader(topic, 0).delete_records(topic, 0, -1)

    def transact(self, topic: str) -> None:
        index = self.dice.randrange(len(PLACEMENTS[topic]))
        coordinator = self._coordinator(TRANSACTION)
        producer = coordinator.init_producer(self.name)
        coordinator.add_to_transaction(self.name, producer, topic, index)
        self._leader(topic, index).produce(topic, index, _batch(100, (*producer, 0)), self.name)
        coordinator.end_transaction(self.name, producer, commits=True)

    def commit(self) -> None:
        if not self._coordinator(GROUP).try_commit_offset(self.name, "untouched"):
            raise OSError("the commit was refused")

    def rejoin(self) -> None:
        try:
            self._member, generation = self._coordinator(GROUP).join_alone(self.name, self._member)
        except Refused as refusal:
            if refusal.code == UNKNOWN_MEMBER_ID:
                self._member = ""
            raise
        self._coordinator(GROUP).sync_alone(self.name, self._member, generation)

    def create(self, topic: str) -> None:
        self._node().create_if_missing(topic, PLACEMENTS[topic], {"segment.bytes": str(8 << 20), "retention.bytes": str(1 << 20)})

    def recreate(self) -> None:
        self._node().delete("mortal")
        self.create("mortal")

    def move_leader(self, topics: Sequence[str]) -> None:
        topic, index, placement = self._partition(topics)
        self._reassign(topic, index, [node for node in NODES if node != placement.leader])

    def replace_follower(self, topics: Sequence[str]) -> None:
        topic, index, placement = self._partition(topics)
        self._reassign(topic, index, [placement.leader, self.dice.choice([node for node in NODES if node != placement.leader])])

    def elect(self, topics: Sequence[str]) -> None:
        topic, index, placement = self._partition(topics)
        self._reassign(topic, index, placement.replicas[::-1])
        self._node().elect_preferred_leaders()

    def move_log(self, topics: Sequence[str]) -> None:
        topic, index, placement = self._partition(topics)
        node = self.dice.choice(placement.replicas)
        self._node(node).move(topic, index, str(self.stage.nodes[node].work / self.dice.choice(DIRECTORIES)))

    def disconnect(self) -> None:
        while self._connections:
            self._connections.popitem()[1].socket.close()

    def _attempt(self, step: Callable[[], object]) -> OSError | None:
        try:
            step()
            return None
        except OSError as failure:
            if not isinstance(failure, Refused):
                self.disconnect()
            if not isinstance(failure, Refused) or failure.code != CONCURRENT_TRANSACTIONS:
                self._known.clear()
            return failure

    def _reassign(self, topic: str, index: int, replicas: list[int]) -> None:
        node, deadline = self._node(), time.monotonic() + rules.CALM_STEP_SECONDS_MAX
        node.reassign(topic, index, replicas)
        while node.placements(topic)[topic, index].replicas != replicas:
            if time.monotonic() > deadline:
                raise OSError(f"{topic}-{index} does not reach the replicas {replicas}")
            time.sleep(0.02)

    def _partition(self, topics: Sequence[str]) -> tuple[str, int, Placement]:
        topic = self.dice.choice(topics)
        if not (led := [(index, found) for (_, index), found in self._node().placements(topic).items() if found.leader in NODES]):
            raise OSError(f"{topic} has no leader")
        return topic, *self.dice.choice(led)

    def _leader(self, topic: str, index: int) -> Requests:
        if (topic, index) not in self._known:
            found = self._node().placements(topic).get((topic, index))
            self._known[topic, index] = found.leader if found else -1
        return self._node(self._known[topic, index])

    def _coordinator(self, kind: int) -> Requests:
        if kind not in self._known:
            self._known[kind] = self._node().coordinator(kind, self.name)
        return self._node(self._known[kind])

    def _node(self, node: int | None = None) -> Requests:
        if (chosen := self.dice.choice(NODES) if node is None else node) not in NODES:
            raise Refused(chosen)
        if chosen not in self._connections:
            self._connections[chosen] = self.stage.connect(chosen, rules.CALM_TIMEOUT_MS)
        return self._connections[chosen]


Step = tuple[str, Callable[[User], None]]


def roles() -> Iterator[tuple[float, list[Step]]]:
    """Each thread's pause in seconds, and the steps from which it chooses."""
    for _ in range(LARGE_WRITERS):
        yield 0.002, [("produce loaded", lambda user: user.produce("loaded", LARGE_BYTES))]
    yield 0.01, [("produce mortal", User.produce_if_there)]
    for topic in ("changed", "untouched"):
        yield 0.02, [(f"produce {topic}", functools.partial(User.produce, topic=topic))]
        yield 0.02, [(f"transact {topic}", functools.partial(User.transact, topic=topic))]
    yield 0.1, [("truncate", lambda user: user.truncate("changed"))]
    yield 0.02, [("commit", User.commit)]
    yield 0.05, [("rejoin", User.rejoin)]
    yield 0.5, [("recreate", User.recreate)]
    # One thread for these, so that no reassignment replaces another that is being waited for.
    changes = (User.move_leader, User.replace_follower, User.elect, User.move_log)
    yield 0.1, [(change.__name__, functools.partial(change, topics=("changed", *COORDINATORS))) for change in changes]


def act(stage: Stage, seed: int) -> collections.Counter[str]:
    """Lasts until the leader of the loaded topic has moved often enough, or until a violation."""
    ends, cast = threading.Event(), list(roles())
    mover, *users = [User(stage, f"calm-{seed}-{number}") for number in range(len(cast) + 1)]
    for topic in PLACEMENTS:
        mover.perform("create", lambda: mover.create(topic))
    with concurrent.futures.ThreadPoolExecutor(len(cast)) as pool, contextlib.ExitStack() as stack:
        stack.callback(ends.set)
        runs = [pool.submit(user.repeat, steps, pause_seconds, ends) for user, (pause_seconds, steps) in zip(users, cast)]
        while mover.done["move loaded"] < LEADER_MOVES and not stage.violations and not any(run.done() for run in runs):
            time.sleep(0.1)
            mover.perform("move loaded", lambda: mover.move_leader(["loaded"]))
    for run in runs:
        run.result()
    for user in mover, *users:
        user.disconnect()
    done = sum((user.done for user in users), mover.done)
    stage.violations += [] if stage.violations else rules.missing_work(done, [name for _, steps in cast for name, _ in steps])
    return done


def _batch(value_bytes: int, producer: Sequence[int] = records.NO_PRODUCER) -> bytes:
    return records.encode(("calm-0", 0), "key", False, int(time.time() * 1000), producer, bytes(value_bytes))


# The checksum of a large batch takes Python much longer than the broker needs for the write.
_plain_batch = functools.cache(_batch)
