"""The clusters, commands and clients of tests/proofs/mirrors."""
import contextlib
import os
import pathlib
import socket
import socketserver
import struct
import subprocess
import threading

import confluent_kafka

from harness.nodes import Cluster, wait_until

PATIENCE_SECONDS = 600
# The highest version of each API that the commands use, in Kafka 2.5.
KAFKA_2_5 = {1: 11, 2: 5, 3: 9, 9: 7, 10: 3, 15: 5, 16: 3, 17: 1, 18: 3, 29: 2, 32: 2, 35: 1, 36: 2}


def until(what, is_done):
    wait_until(what, is_done, PATIENCE_SECONDS, interval=0.5)


def check(holds, what):
    if not holds:
        raise AssertionError(what)


class Side:
    """A cluster of either product, with the tools of the folder under test."""

    def __init__(self, cluster: Cluster, broker: pathlib.Path, java: list[str]):
        self.cluster, self.broker, self.java = cluster, broker, java
        self.servers = ",".join(node.address for node in cluster.nodes)

    def line(self, *words):
        return [str(self.broker / "kafka-broker"), *map(str, words), "--bootstrap-server", self.servers]

    def run(self, *words, code=0):
        """Returns both outputs of a command, which must end with the code unless that is None."""
        done = subprocess.run(self.line(*words), text=True, stdin=subprocess.DEVNULL, capture_output=True, timeout=PATIENCE_SECONDS)
        check(code in (None, done.returncode), f"{words} ended with {done.returncode}:\n{done.stdout}{done.stderr}")
        return done.stdout + done.stderr

    def background(self, *words):
        return running(self.line(*words), self.cluster.work)

    def create(self, topic, partitions=1, *configs):
        self.run("topics", "--create", "--topic", topic, "--partitions", partitions, *(f"--config={config}" for config in configs))

    def ends(self, topics, time="latest"):
        return sorted(line for line in self.run("get-offsets", "--topic", topics, "--time", time, code=None).split() if ":" in line)

    def delete_records(self, topic, offset):
        plan = self.cluster.work / "delete.json"
        plan.write_text(f'{{"partitions":[{{"topic":"{topic}","partition":0,"offset":{offset}}}]}}')
        self.run("delete-records", "--offset-json-file", plan)

    def producer(self, **properties):
        producer = confluent_kafka.Producer({"bootstrap.servers": self.servers, "enable.idempotence": True, "log_level": 0,
                                             **{name.replace("_", "."): value for name, value in properties.items()}})
        if "transactional_id" in properties:
            producer.init_transactions(PATIENCE_SECONDS)
        return producer

    def write(self, topic, values, producer=None, partition=-1, **properties):
        producer, errors = self.producer(**properties) if producer is None else producer, []
        for number, value in enumerate(values):
            while len(producer) > 20_000:
                producer.poll(0.01)
            producer.produce(topic, value, key=str(number), partition=partition, headers={"h": b"1"},
                             on_delivery=lambda error, _: error and errors.append(error))
        check(producer.flush(PATIENCE_SECONDS) == 0 and not errors, f"writing to {topic}: {errors[:1]}")

    def read(self, topic, field="%s"):
        """The committed values of partition 0, or another field of kcat."""
        done = subprocess.run(["kcat", "-C", "-q", "-e", "-b", self.servers, "-t", topic, "-p", "0", "-o", "beginning", "-f", f"{field} "],
                              capture_output=True, text=True, check=True, timeout=PATIENCE_SECONDS)
        return done.stdout.split()

    def digest(self, topics):
        return subprocess.run([*self.java, "MirrorClients", "digest", self.servers, topics], capture_output=True, text=True, check=True,
                              timeout=PATIENCE_SECONDS).stdout


def check_equal(source, copy, topics):
    """Kafka's own consumer reads the same from both, in both isolation levels, with the same starts and ends."""
    await_copy(source, copy, topics)
    theirs, ours = source.digest(topics), copy.digest(topics)
    check(theirs == ours and theirs, f"the source has\n{theirs}and the copy\n{ours}")


def await_copy(source, copy, topics):
    until(f"{topics} are copied", lambda: all(source.ends(topics, time) == copy.ends(topics, time) for time in ("latest", "earliest")))


def numbers(first, end):
    return [str(number) for number in range(first, end)]


def payloads(megabytes):
    return (os.urandom(500).hex() for _ in range(int(megabytes * 1000)))


@contextlib.contextmanager
def running(line, directory):
    """A program that is killed at the end. Its attribute said returns what it has printed."""
    path = directory / f"output-{os.urandom(4).hex()}"
    with open(path, "w") as output:
        process = subprocess.Popen(line, stdin=subprocess.DEVNULL, stdout=output, stderr=output)
    process.said = path.read_text
    try:
        yield process
    except Exception:
        print(f"{line[1:4]} said:\n{path.read_text()[-3000:]}")
        raise
    finally:
        process.kill()
        process.wait()


class OldVersions(socketserver.ThreadingTCPServer):
    """A proxy that offers only the versions of Kafka 2.5, and notes every request beyond them."""

    allow_reuse_address = daemon_threads = True

    def __init__(self, port, broker_port):
        super().__init__(("127.0.0.1", port), socketserver.BaseRequestHandler)
        self.broker_port, self.too_new = broker_port, set()
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def finish_request(self, request, client_address):
        with contextlib.suppress(OSError, struct.error), socket.create_connection(("127.0.0.1", self.broker_port)) as broker:
            requests, responses = request.makefile("rb"), broker.makefile("rb")
            while True:
                frame = self._read(requests)
                api, version = struct.unpack_from(">hh", frame)
                if version > KAFKA_2_5.get(api, -1):
                    self.too_new.add((api, version))
                broker.sendall(struct.pack(">i", len(frame)) + frame)
                frame = self._read(responses)
                if api == 18:
                    ranges = b"".join(struct.pack(">hhhb", key, 0, highest, 0) for key, highest in KAFKA_2_5.items())
                    frame = frame[:6] + bytes([len(KAFKA_2_5) + 1]) + ranges + bytes(5)
                request.sendall(struct.pack(">i", len(frame)) + frame)

    @staticmethod
    def _read(stream):
        return stream.read(struct.unpack(">i", stream.read(4))[0])
