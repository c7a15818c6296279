"""Runs each habit in a thread of its own, and writes the feed."""
import contextlib
import itertools
import re
import threading
import time
from collections.abc import Iterator

from drill import records
from drill.cluster import until
from faults.clients import CONFLUENT, JAVA, Library, Recorder, Session, SessionEnded
from faults.history import Record, partitions_of

from .cluster import RackedNodes
from .habits import ASSIGN, AUDITOR, DELETE, DISTANT, FEED, OF_LIBRARY, OUTBOX, PATTERN, READS, TRANSACT, Habit, wants

PACE_SECONDS, WAIT_SECONDS = 1, 30
# Both mean the committed offset, or else auto.offset.reset, because JavaClients passes no offset on.
STORED = {CONFLUENT: -1000, JAVA: 0}
TABLE_KEYS, TABLE_VALUE = 2000, "v" * 1000


class Bystander:
    """Like an application, it replaces a client that keeps failing."""

    def __init__(self, name: str, habit: Habit, library: Library, crowd: "Crowd") -> None:
        self.name, self.habit, self._library, self._crowd = name, habit, library, crowd
        self.is_resting = self.must_restart = self._has_rested = False
        # The number of the newest record that it has read from each partition, or written to it.
        self.newest: dict[str, int] = {}
        self.thread = threading.Thread(target=self._run, daemon=True)
        self.thread.start()

    def _run(self) -> None:
        crowd, habit = self._crowd, self.habit
        word = re.sub(r"\W+", "_", self.name)
        servers = crowd.cluster.servers(self.name == DISTANT)
        properties = f"bootstrap.servers={servers} client.id={word} {OF_LIBRARY[habit.library]} {habit.properties.format(word)}"
        while habit.does in READS or not crowd.is_over.is_set():
            with contextlib.suppress(SessionEnded, OSError):
                with contextlib.closing(Session(self._library, crowd.recorder, self.name, word, commits_by_itself=True)) as session:
                    session.require("consumer" if habit.does in READS else "producer", detail=properties)
                    (self._read if habit.does in READS else self._write)(session)
            time.sleep(PACE_SECONDS)

    def _read(self, session: Session) -> None:
        if self.habit.does == ASSIGN:
            session.require(ASSIGN, [Record(partition, STORED[self.habit.library]) for partition in partitions_of(self.habit.topic)])
        else:
            session.require(self.habit.does, detail=f"^{FEED}.*" if self.habit.does == PATTERN else FEED)
        while not self.must_restart:
            poll = session.call("poll")
            self._note(poll.results)
            # If the coordinator is not ready for its first request, a librdkafka consumer that assigns never asks again.
            if poll.error and not self.newest:
                raise SessionEnded
            self._rest_once()
            time.sleep(PACE_SECONDS / 3)
        self.newest, self.must_restart = {}, False
        session.call("leave")

    def _write(self, session: Session) -> None:
        is_transactional = self.habit.does == TRANSACT
        if is_transactional:
            session.require("init")
        for batch in self._batches():
            is_last = self._crowd.is_over.is_set()
            if is_transactional:
                session.transaction = next(self._crowd.recorder.numbers)
                session.require("begin"), session.require("send", batch), session.require("commit")
            if is_transactional or session.call("send", batch).is_ok:
                self.newest[batch[0].partition] = int(batch[0].key)
            if is_last:
                return
            if not self._rest_once():
                time.sleep(PACE_SECONDS)

    def _batches(self) -> Iterator[list[Record]]:
        if self.habit.does == DELETE:
            partition = f"{self.habit.topic}-0"
            for first in range(0, TABLE_KEYS, 500):
                yield [Record(partition, -1, str(key), TABLE_VALUE) for key in range(first, first + 500)]
            yield from ([Record(partition, -1, str(key))] for key in itertools.count())
        for partition in itertools.cycle(partitions_of(OUTBOX)):
            yield [self._crowd.new_record(partition)]

    def _note(self, received: list[Record]) -> None:
        for record in received:
            self.newest[record.partition] = max(int(record.key), self.newest.get(record.partition, 0))

    def _rest_once(self) -> bool:
        if not self.habit.rest_seconds or self._has_rested or not self._crowd.has_begun:
            return False
        self.is_resting = self._has_rested = True
        rest = self._crowd.recorder.begin(self.name, "rest")
        self._crowd.is_over.wait(self.habit.rest_seconds)
        rest.ended, self.is_resting = self._crowd.recorder.now(), False
        return True


class Crowd:
    def __init__(self, cluster: RackedNodes, recorder: Recorder, habits: dict[str, Habit], libraries: dict[str, Library]) -> None:
        self.cluster, self.recorder, self.has_begun, self.is_over = cluster, recorder, False, threading.Event()
        self.libraries = libraries
        self.fed: set[str] = set()
        self.bystanders = [Bystander(name, habit, libraries[habit.library], self) for name, habit in habits.items()]
        self.readers = [each for each in self.bystanders if each.habit.topic == FEED]
        for partition in partitions_of(FEED):
            self.feed(partition)

    def new_record(self, partition: str) -> Record:
        number = next(self.recorder.numbers)
        return Record(partition, -1, str(number), f"v{number}")

    def write(self, partition: str) -> bool:
        """By the test's own requests and without retries, so that the feed has no duplicates."""
        (topic, index), record = partition.split("-"), self.new_record(partition)
        batch = records.encode((partition, 0), record.key, False, int(time.time() * 1000), value=record.value.encode())
        send = self.recorder.begin(FEED, "send", arguments=[record])
        with contextlib.suppress(OSError), self.cluster.leader(topic, int(index)) as leader:
            leader.produce(topic, int(index), batch)
            send.ended = self.recorder.now()
        return send.is_ok

    def feed(self, partition: str) -> None:
        """Until it is removed from `fed`."""
        def run() -> None:
            while partition in self.fed:
                self.write(partition)
                time.sleep(PACE_SECONDS)

        self.fed.add(partition)
        threading.Thread(target=run, daemon=True).start()

    def catch_up(self, seconds: float = WAIT_SECONDS) -> list[str]:
        """Waits until each consumer has read a record from each of its partitions that is written from now on. Returns the others."""
        def behind() -> list[str]:
            return [reader.name for reader in self.readers if not reader.is_resting and (reader.must_restart or any(
                reader.newest.get(partition, 0) < now for partition in self.fed if wants(reader.habit, partition)))]

        now = next(self.recorder.numbers)
        until(lambda: not behind(), seconds)
        return behind()

    def finish(self) -> None:
        """Each producer writes a last record, and the auditor reads them all."""
        self.is_over.set()
        writers = [each for each in self.bystanders if each.habit.does not in READS]
        until(lambda: not any(each.is_resting for each in self.readers) and not any(each.thread.is_alive() for each in writers),
              WAIT_SECONDS)
        auditor = next(each for each in self.bystanders if each.name == AUDITOR)
        self.readers.append(auditor)
        for partition in partitions_of(OUTBOX):
            self.feed(partition)
        self.catch_up()
