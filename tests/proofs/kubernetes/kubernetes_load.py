"""A producer and a group that count every record, for tests/proofs/kubernetes."""
import contextlib
import threading
import time

from confluent_kafka import Consumer, Producer

from kubernetes_cluster import wait_for


@contextlib.contextmanager
def load(client, topic):
    """Runs while the block does. No send may fail, and the group must read each record once, in the order of its partition."""
    sent, failures, delays, received = [], [], [], []
    is_sending, is_reading = True, True

    def delivered(error, message):
        if error:
            failures.append(error)
        else:
            sent.append((message.partition(), message.offset(), message.value()))
            delays.append(message.latency())

    def produce():
        producer, number = Producer({**client, "enable.idempotence": True, "log_level": 0}), 0
        while is_sending:
            number += 1
            producer.produce(topic, key=str(number), value=str(number), on_delivery=delivered)
            producer.poll(0)
            time.sleep(0.005)
        if left := producer.flush(120):
            failures.append(f"{left} records were not sent")

    def consume():
        consumer = Consumer({**client, "group.id": topic, "auto.offset.reset": "earliest", "log_level": 0})
        consumer.subscribe([topic])
        while is_reading:
            received.extend((each.partition(), each.offset(), each.value()) for each in consumer.consume(1000, 0.2) if not each.error())
        consumer.close()

    producing, consuming = threading.Thread(target=produce), threading.Thread(target=consume)
    producing.start()
    consuming.start()
    try:
        wait_for("the first record", lambda: received)
        yield
        is_sending = False
        producing.join()
        wait_for("the last record", lambda: set(sent) <= set(received))
    finally:
        is_sending = is_reading = False
        consuming.join()
    assert not failures, failures[:5]
    assert sorted(received, key=lambda record: record[0]) == sorted(sent), f"{len(sent)} were sent and {len(received)} read"
    # Not a measure of speed: a leader that clients cannot reach holds sends up for most of the 30 seconds of the DNS cache.
    assert max(delays) < 15, f"a send took {max(delays):.1f} s"
    print(f"{len(sent)} records were sent and read once each; the slowest send took {max(delays):.1f} s", flush=True)
