"""What the clients do. Each has a thread, and is a generator that yields wherever it may pause or stop."""
import contextlib
import random
import threading
from collections.abc import Callable, Iterator

from .clients import CONFLUENT, JAVA, Library, Recorder, Session, SessionEnded
from .history import COMPACTED, FINAL_READER, LAST_KEY, PLAIN, TOPICS, TRANSACTIONAL, Plan, Record, partitions_of

PROTOCOLS = ("classic", "consumer")
SHARE_GROUP, TRANSACTIONS_GROUP = "share", "transactions"
LONGEST_PAUSE_SECONDS = 0.5
KEYS = (20, 20, 20, 10**9)
ABORT_CHANCE, CRASH_CHANCE, LEAVE_CHANCE = 1 / 8, 1 / 200, 1 / 200
# The timeouts are shorter than most faults, so that clients retry and give up.
COMMON = "reconnect.backoff.max.ms=1000 enable.metrics.push=false"
OF_LIBRARY = {JAVA: "request.timeout.ms=4000 default.api.timeout.ms=15000 max.block.ms=15000 metadata.max.age.ms=5000 metric.reporters=",
              CONFLUENT: "socket.timeout.ms=4000 topic.metadata.refresh.interval.ms=5000"}
PRODUCER = "linger.ms=0 delivery.timeout.ms=15000"
CONSUMER = "enable.auto.commit=false isolation.level=read_committed"
FROM_START = f"{CONSUMER} auto.offset.reset=earliest"
# After two rebalances while a transaction's offsets are pending, librdkafka applies auto.offset.reset, on Apache Kafka too.
OF_TRANSACTIONS = {JAVA: FROM_START, CONFLUENT: f"{CONSUMER} auto.offset.reset=error"}
OF_PROTOCOL = {"classic": "session.timeout.ms=8000 heartbeat.interval.ms=1000 max.poll.interval.ms=30000",
               "consumer": "group.protocol=consumer max.poll.interval.ms=30000"}

Steps = Iterator[None]


class Workload:
    def __init__(self, plan: Plan, libraries: list[Library], recorder: Recorder, access: Callable[[str], str]) -> None:
        """`access` gives the properties with which a library reaches the cluster."""
        self._plan, self._libraries, self._recorder, self._access = plan, libraries, recorder, access
        self._writers: list[threading.Thread] = []
        self._writers_stop, self._all_stop = threading.Event(), threading.Event()
        self._has_first_offsets = threading.Event()

    def start(self) -> None:
        dice = random.Random(self._plan.seed)
        protocol = dice.choice(PROTOCOLS)
        for library in self._libraries:
            # A producer waits for its records, so one for all partitions would stand still during every fault.
            for partition in partitions_of(PLAIN):
                self._start(library, f"producer-{partition}", self._produce, [partition], writes=True)
            self._start(library, "producer-compacted", self._produce, partitions_of(COMPACTED), writes=True)
            for number in 1, 2:
                self._start(library, f"transactions-{number}", self._transact, protocol, group=TRANSACTIONS_GROUP, writes=True)
            self._start(library, "reader", self._read)
            for group in PROTOCOLS:
                self._start(library, f"member-{group}", self._consume, group=group)
            if library.name == JAVA:
                for number in 1, 2:
                    self._start(library, f"share-member-{number}", self._share, group=SHARE_GROUP)
        for group in *PROTOCOLS, TRANSACTIONS_GROUP:
            self._start(dice.choice(self._libraries), f"offsets-{group}", self._watch_offsets, group=group)

    def finish(self) -> None:
        """Ends the writing, and starts the final read."""
        self._writers_stop.set()
        for writer in self._writers:
            writer.join()
        self._start(self._libraries[0], FINAL_READER, self._read_finally)

    def stop(self) -> None:
        self._all_stop.set()

    def _start(self, library: Library, role: str, steps: Callable[..., Steps], *arguments: object, group: str = "",
               writes: bool = False) -> None:
        client = role if role == FINAL_READER else f"{library.name}-{role}"
        dice, stop = random.Random(f"{self._plan.seed} {client}"), self._writers_stop if writes else self._all_stop

        def run() -> None:
            while not stop.wait(LONGEST_PAUSE_SECONDS):
                with contextlib.suppress(SessionEnded, OSError):
                    with contextlib.closing(Session(library, self._recorder, client, group)) as session:
                        for _ in steps(session, dice, *arguments):
                            if stop.wait(dice.uniform(0, LONGEST_PAUSE_SECONDS)):
                                return

        thread = threading.Thread(target=run, daemon=True)
        thread.start()
        if writes:
            self._writers.append(thread)

    def _open(self, session: Session, kind: str, properties: str) -> None:
        common = f"{self._access(session.library.name)} client.id={session.client} {COMMON} {OF_LIBRARY[session.library.name]}"
        session.require(kind, detail=f"{common} {properties}")

    def _new_records(self, dice: random.Random, partitions: list[str]) -> list[Record]:
        """Some keys hardly ever return, so that compaction excuses no loss of their records."""
        return [self._new_record(dice.choice(partitions), f"k{dice.randrange(dice.choice(KEYS))}") for _ in range(dice.randint(1, 4))]

    def _new_record(self, partition: str, key: str) -> Record:
        return Record(partition, -1, key, f"v{next(self._recorder.numbers)}")

    def _produce(self, session: Session, dice: random.Random, partitions: list[str]) -> Steps:
        self._open(session, "producer", f"{PRODUCER} acks={self._plan.acks} enable.idempotence={str(self._plan.acks == 'all').lower()}")
        while True:
            session.call("send", self._new_records(dice, partitions))
            yield

    def _transact(self, session: Session, dice: random.Random, protocol: str) -> Steps:
        """Transactions poll the topic to which they have just sent, so a lack of isolation lets them read from each other."""
        self._open(session, "producer", f"{PRODUCER} transactional.id={session.client} transaction.timeout.ms=15000")
        session.require("init")
        while not self._has_first_offsets.is_set():
            yield
        self._open(session, "consumer", f"{OF_TRANSACTIONS[session.library.name]} group.id={session.group} {OF_PROTOCOL[protocol]}")
        session.require("subscribe", detail=TRANSACTIONAL)
        while True:
            session.transaction = next(self._recorder.numbers)
            session.require("begin")
            is_ok = session.call("send", self._new_records(dice, partitions_of(TRANSACTIONAL))).is_ok
            yield
            polled = session.require("poll").results
            is_ok = is_ok and session.call("send", self._new_records(dice, partitions_of(TRANSACTIONAL, COMPACTED))).is_ok
            if is_ok and polled:
                is_ok = session.call("send-offsets", _positions_after(polled)).is_ok
            if dice.random() < CRASH_CHANCE:
                return
            if is_ok and dice.random() > ABORT_CHANCE:
                session.require("commit")
            else:
                session.require("abort")
                session.require("seek", {record.partition: record for record in reversed(polled)}.values())

    def _consume(self, session: Session, dice: random.Random) -> Steps:
        self._open(session, "consumer", f"{FROM_START} group.id={session.group} {OF_PROTOCOL[session.group]}")
        session.require("subscribe", detail=PLAIN)
        while dice.random() > LEAVE_CHANCE:
            if polled := session.call("poll").results:
                session.call("commit-offsets", _positions_after(polled))
            yield

    def _share(self, session: Session, _: random.Random) -> Steps:
        self._open(session, "share-consumer", f"group.id={session.group}")
        session.require("share-subscribe", detail=PLAIN)
        while True:
            if acquired := session.call("acquire").results:
                session.call("accept", acquired)
            yield

    def _watch_offsets(self, session: Session, _: random.Random) -> Steps:
        self._open(session, "consumer", f"{CONSUMER} group.id={session.group}")
        if session.group == TRANSACTIONS_GROUP and not self._has_first_offsets.is_set():
            session.require("commit-offsets", _starts(TRANSACTIONAL))
            self._has_first_offsets.set()
        while True:
            # After a timeout, the Java client would give the next call the response to this one.
            session.require("fetch-offsets", _starts(TRANSACTIONAL if session.group == TRANSACTIONS_GROUP else PLAIN))
            yield

    def _read(self, session: Session, _: random.Random) -> Steps:
        # Confluent.Kafka needs the name of a group even if it never joins.
        self._open(session, "consumer", FROM_START + " group.id=unused" * (session.library.name == CONFLUENT))
        session.require("assign", _starts(*TOPICS))
        while True:
            session.call("poll")
            yield

    def _read_finally(self, session: Session, dice: random.Random) -> Steps:
        """A read_committed consumer reaches the last records only when every transaction before them has ended."""
        self._open(session, "producer", f"{PRODUCER} enable.idempotence=true")
        session.require("send", [self._new_record(partition, LAST_KEY) for partition in partitions_of(*TOPICS)])
        yield from self._read(session, dice)


def _starts(*topics: str) -> list[Record]:
    return [Record(partition, 0) for partition in partitions_of(*topics)]


def _positions_after(polled: list[Record]) -> list[Record]:
    return list({record.partition: Record(record.partition, record.offset + 1) for record in polled}.values())
