"""The clients of tests/proofs/soak. All are librdkafka.

    events      300 records/s, deleted by retention. One group reads them steadily and gives the latency.
                The members of a second group join and leave all the time, every other one over TLS.
    table       100 records/s over TLS on 1,000 keys, compacted.
    orders      2 transactions/s of 10 records. Every fifth is aborted.
    visits      kcat, once a second: it produces, reads metadata, or is killed while it fetches. Every other one uses TLS.
"""
import itertools
import subprocess
import threading
import time
import traceback

from confluent_kafka import Consumer, KafkaError, KafkaException, Producer, TopicPartition

from containers import wait_for

RECORD_BYTES, KEYS, PARTITIONS = 1000, 1000, 3
DELETED = "retention.ms=60000 segment.ms=30000"
# The lag gives the consumer time to read each record before compaction may remove it.
TOPICS = {"events": DELETED, "orders": DELETED, "visits": DELETED,
          "table": "cleanup.policy=compact min.compaction.lag.ms=45000 min.cleanable.dirty.ratio=0.1"}


class Ledger:
    """The numbers of the acknowledged records of a topic, and how often each group has read each number."""

    def __init__(self, *groups):
        self.acknowledged, self.reads = bytearray(), {group: bytearray() for group in groups}

    def next_record(self):
        for counts in *self.reads.values(), self.acknowledged:
            counts.append(0)
        number = len(self.acknowledged) - 1
        return number, (b"%d %d " % (number, time.monotonic_ns())).ljust(RECORD_BYTES, b"x")

    def count(self, group, record):
        """Returns the seconds since the record was sent."""
        number, sent = map(int, record.value().split(b" ", 2)[:2])
        self.reads[group][number] = min(self.reads[group][number] + 1, 255)
        return (time.monotonic_ns() - sent) / 1e9

    def is_balanced(self):
        return all(counts == self.acknowledged for counts in self.reads.values())

    def results(self, topic):
        for group, counts in self.reads.items():
            pairs = list(zip(self.acknowledged, counts))
            yield counts == self.acknowledged and any(counts), (
                f"group {group} read each of the {sum(self.acknowledged)} acknowledged records of {topic} once: "
                f"{pairs.count((1, 0))} missing, {sum(reads > 1 for _, reads in pairs)} repeated, "
                f"{pairs.count((0, 1))} read but aborted or not acknowledged")


class Load:
    def __init__(self, admin, plaintext, tls):
        self.admin, self.plaintext, self.tls = admin, plaintext, tls
        self.ledgers = {"events": Ledger("steady", "changing"), "table": Ledger("table"), "orders": Ledger("orders")}
        self.latencies, self.failures = [], []
        self.stop_writing, self.stop_reading = threading.Event(), threading.Event()
        self.writers, self.readers = [], []

    def start(self):
        for topic, configs in TOPICS.items():
            self.admin.tool("topics", f"--create --topic {topic} --partitions {PARTITIONS} --config segment.bytes={1 << 20} "
                            + " ".join(f"--config {config}" for config in configs.split()))
        self.readers = [
            self.thread(self.consume, "events", "steady", {**self.plaintext, "group.protocol": "consumer"}),
            self.thread(self.consume, "table", "table", {**self.tls, "group.protocol": "consumer"}),
            self.thread(self.consume, "orders", "orders", {**self.plaintext, "isolation.level": "read_committed"}),
            self.thread(self.join_and_leave, 17), self.thread(self.join_and_leave, 23)]
        self.writers = [self.thread(self.produce, "events", 300, self.plaintext), self.thread(self.produce, "table", 100, self.tls),
                        self.thread(self.transact), self.thread(self.visit)]
        wait_for("each group has read a record", lambda: self.failures or all(
            any(counts) for ledger in self.ledgers.values() for counts in ledger.reads.values()))
        self.take_latencies()

    def thread(self, work, *arguments):
        def report_failure():
            try:
                work(*arguments)
            except Exception:
                self.failures.append(traceback.format_exc())

        thread = threading.Thread(target=report_failure, daemon=True)
        thread.start()
        return thread

    def take_latencies(self):
        assert not self.failures, self.failures[0]
        taken, self.latencies = self.latencies, []
        return taken

    def ticks(self, per_second):
        """Counts at a steady rate. It does not catch up after a delay, which would be a burst."""
        due = time.monotonic()
        for tick in itertools.count():
            due = max(due + 1 / per_second, time.monotonic())
            if self.stop_writing.wait(due - time.monotonic()):
                return
            yield tick

    def produce(self, topic, per_second, connection):
        producer, ledger = Producer({**connection, "enable.idempotence": True, "linger.ms": 1}), self.ledgers[topic]

        def delivered(error, record):
            if error:
                raise KafkaException(error)
            ledger.acknowledged[int(record.value().split(b" ", 1)[0])] = 1

        for _ in self.ticks(per_second / 10):
            for _ in range(10):
                number, value = ledger.next_record()
                producer.produce(topic, value, key=b"%d" % (number % KEYS), on_delivery=delivered)
            producer.poll(0)
        assert producer.flush(60) == 0

    def transact(self):
        producer, ledger = Producer({**self.plaintext, "transactional.id": "orders"}), self.ledgers["orders"]
        producer.init_transactions(60)
        for tick in self.ticks(2):
            producer.begin_transaction()
            records = [ledger.next_record() for _ in range(10)]
            for number, value in records:
                producer.produce("orders", value, partition=number % PARTITIONS)
            if tick % 5 == 4:
                producer.flush(60)
                producer.abort_transaction(60)
            else:
                producer.commit_transaction(60)
                for number, _ in records:
                    ledger.acknowledged[number] = 1

    def consume(self, topic, group, connection, seconds=float("inf")):
        consumer = Consumer({**connection, "group.id": group, "auto.offset.reset": "earliest", "auto.commit.interval.ms": 1000})
        consumer.subscribe([topic])
        end = time.monotonic() + seconds
        while not self.stop_reading.is_set() and time.monotonic() < end:
            if (record := consumer.poll(0.2)) is not None:
                # If the coordinator moves between an assignment and the fetch of its offsets, librdkafka does not ask again
                # and never reads those partitions, with Apache Kafka too. The next member takes them over.
                if record.error() and record.error().code() == KafkaError.NOT_COORDINATOR and group == "changing":
                    break
                if record.error():
                    raise KafkaException(record.error())
                latency = self.ledgers[topic].count(group, record)
                if group == "steady":
                    self.latencies.append(latency)
        consumer.close()

    def join_and_leave(self, seconds):
        """A member commits when it gives up its partitions, so the group as a whole reads each record once."""
        for connection in itertools.cycle([self.plaintext, self.tls]):
            if self.stop_reading.is_set():
                return
            self.consume("events", "changing", {**connection, "group.protocol": "consumer"}, seconds)

    def visit(self):
        for tick in self.ticks(1):
            connection = self.tls if tick % 2 else self.plaintext
            kcat = ["kcat", "-q", "-t", "visits", *(f"-X{name}={value}" for name, value in connection.items())]
            if tick % 3 == 2:
                with subprocess.Popen([*kcat, "-C", "-o", "beginning"], stdout=subprocess.DEVNULL) as reader:
                    time.sleep(0.7)
                    reader.kill()
            else:
                subprocess.run([*kcat, "-L" if tick % 3 else "-P"], input=b"visit\n", stdout=subprocess.DEVNULL, check=True, timeout=60)

    def read_table(self):
        """The numbers of the records that compaction has left."""
        consumer = Consumer({**self.plaintext, "group.id": "final", "enable.partition.eof": True, "enable.auto.commit": False})
        consumer.assign([TopicPartition("table", partition, 0) for partition in range(PARTITIONS)])
        numbers, ended = set(), set()
        while len(ended) < PARTITIONS:
            record = consumer.poll(60)
            assert record is not None, "the compacted topic cannot be read"
            if not record.error():
                numbers.add(int(record.value().split(b" ", 1)[0]))
            elif record.error().code() == KafkaError._PARTITION_EOF:
                ended.add(record.partition())
        consumer.close()
        return numbers

    def finish(self):
        """Stops the clients. Yields for each check whether it holds, and what it says."""
        self.stop_writing.set()
        for thread in self.writers:
            thread.join()
        deadline = time.monotonic() + 60
        while time.monotonic() < deadline and not all(ledger.is_balanced() for ledger in self.ledgers.values()):
            time.sleep(0.2)
        self.stop_reading.set()
        for thread in self.readers:
            thread.join()

        yield not self.failures, "no client failed" + "".join(f"\n{failure}" for failure in self.failures)
        for topic, ledger in self.ledgers.items():
            yield from ledger.results(topic)
        starts = [int(line.rsplit(":", 1)[1]) for line in self.admin.tool("get-offsets", "--topic events --time earliest").split()]
        yield min(starts) > 0, f"retention has deleted {sum(starts)} records of events"
        left, written = self.read_table(), len(self.ledgers["table"].acknowledged)
        yield len(left) < written and left.issuperset(range(written - KEYS, written)), (
            f"compaction has left {len(left)} of {written} records of table, and the latest of each key")
