"""The clients that run while the operator works."""
import subprocess
import threading
import time
from pathlib import Path


def until(holds, what, pause_seconds=0.2):
    end = time.monotonic() + 120
    while not holds():
        assert time.monotonic() < end, f"never true: {what}"
        time.sleep(pause_seconds)


def numbers(records):
    """Leaves out the record that the manual sends."""
    return (int(record.split()[0]) for record in records if record.strip() != b"first order")


class Application:
    """A producer of numbered records and a member of the group shop."""

    sent = 0
    received = set()
    pause_seconds = 0.02

    def __init__(self, options, producing=(), consuming=()):
        self.errors = Path("producer.log")
        common = ["kcat", *options, "-X", "reconnect.backoff.max.ms=500"]
        self.producer = subprocess.Popen(
            [*common, *producing, "-E", "-P", "-t", "orders", "-X", "enable.idempotence=true"],
            stdin=subprocess.PIPE, stderr=self.errors.open("w"))
        self.consumer = subprocess.Popen(
            [*common, *consuming, "-Euq", "-X", "auto.offset.reset=earliest", "-X", "session.timeout.ms=10000", "-G", "shop", "orders"],
            stdout=subprocess.PIPE, stderr=Path("consumer.log").open("w"))
        self.stopping = threading.Event()
        self.sender = threading.Thread(target=self.send, daemon=True)
        self.sender.start()
        threading.Thread(target=self.receive, daemon=True).start()
        self.flows()

    def record(self, number):
        return b"%d %s\n" % (number, b"x" * 200)

    def send(self):
        while not self.stopping.wait(self.pause_seconds):
            self.producer.stdin.write(self.record(Application.sent))
            self.producer.stdin.flush()
            Application.sent += 1
        self.producer.stdin.close()

    def receive(self):
        for number in numbers(self.consumer.stdout):
            self.received.add(number)

    def flows(self):
        mark = Application.sent
        until(lambda: mark in self.received, "a new record reaches the group")

    def stop(self):
        self.flows()
        self.stopping.set()
        self.sender.join()
        self.producer.wait(120)
        assert "Delivery failed" not in self.errors.read_text(), self.errors.read_text()
        until(lambda: len(self.received) == Application.sent, f"the group has all {Application.sent} records")
        self.consumer.terminate()
        self.consumer.wait(60)
