"""The requests of the generator, beyond those of the drill. Any failure of a connection is an OSError."""
import struct
import time
from collections.abc import Sequence
from dataclasses import dataclass

from drill.client import TIMEOUT_MS, Response, array, one_partition
from faults.nodes import Admin
from harness.wire import string

TIMEOUT = struct.pack(">i", TIMEOUT_MS)
NO_TAGS = b"\0"
TOPIC, BROKER = b"\2", b"\4"


@dataclass(frozen=True)
class Partition:
    leader: int
    leader_epoch: int
    replicas: list[int]
    isr: list[int]


@dataclass(frozen=True)
class Topic:
    id: int
    partitions: dict[int, Partition]


@dataclass(frozen=True)
class Directory:
    path: str
    error: int
    # The partitions that are still being copied into it.
    future_replicas: list[str]


def _size(count: int) -> bytes:
    """The length of a compact array or string."""
    rest, encoded = count + 1, b""
    while rest > 127:
        encoded += bytes([rest & 127 | 128])
        rest >>= 7
    return encoded + bytes([rest])


def _by_id(topic_id: int, index: int, rest: bytes) -> bytes:
    return _size(1) + topic_id.to_bytes(16) + _size(1) + struct.pack(">i", index) + rest + 2 * NO_TAGS


class CompactResponse(Response):
    """A flexible version whose arrays and strings are short."""

    def count(self) -> int:
        return max(0, int(self.take("B")[0]) - 1)

    def text(self) -> str:
        return str(self.take(f"{self.count()}s")[0].decode())


class Requests(Admin):
    def __init__(self, port: int, timeout_ms: int = TIMEOUT_MS) -> None:
        super().__init__("127.0.0.1", port, None)
        self.timeout_ms = timeout_ms
        self.socket.settimeout(timeout_ms / 1000 + 1)

    def ask_compactly(self, key: int, version: int, body: bytes) -> bytes:
        return self.call(key, version, body + NO_TAGS, header_tail=NO_TAGS)[len(NO_TAGS):]

    def topics(self) -> dict[str, Topic]:
        """Metadata v12, which has the topic ids."""
        response, found = CompactResponse(self.ask_compactly(3, 12, bytes(3))[4:]), {}
        for _ in range(response.count()):
            response.take("i"), response.text(), response.take("i"), response.text(), response.take("x")
        response.text(), response.take("i")
        for _ in range(response.count()):
            _, name, (topic_id,) = response.take("h"), response.text(), response.take("16sx")
            found[name] = Topic(int.from_bytes(topic_id), {})
            for _ in range(response.count()):
                index, leader, epoch = response.take("2xiii")
                found[name].partitions[index] = Partition(leader, epoch, response.numbers(), response.numbers())
                response.numbers(), response.take("x")
            response.take("ix")
        return found

    def directories(self) -> list[Directory]:
        response, found = self.ask(35, 1, struct.pack(">i", -1)), []
        for _ in range(response.count()):
            found.append(Directory(error=response.take("h")[0], path=response.text(), future_replicas=[]))
            for _ in range(response.count()):
                name = response.text()
                replicas = [response.take("i16x?") for _ in range(response.count())]
                found[-1].future_replicas.extend(f"{name}-{index}" for index, is_future in replicas if is_future)
        return found

    def delete(self, topic: str) -> None:
        self.ask(20, 1, array([string(topic)]) + TIMEOUT)

    def grow(self, topic: str, partitions: int) -> None:
        self.ask(37, 1, array([string(topic) + struct.pack(">ii", partitions, -1)]) + TIMEOUT + b"\0")

    def cancel_reassignment(self, topic: str, index: int) -> None:
        self.ask_compactly(45, 0, TIMEOUT + _size(1) + _size(len(topic)) + topic.encode() + _size(1) + struct.pack(">i3x", index))

    def move(self, topic: str, index: int, directory: str) -> None:
        self.ask(34, 1, array([string(directory) + one_partition(topic, index)]))

    def alter(self, kind: bytes, resource: str, name: str, value: object | None) -> None:
        """None deletes the value."""
        operation = b"\1\xff\xff" if value is None else b"\0" + string(str(value))
        response = self.ask(44, 0, array([kind + string(resource) + array([string(name) + operation])]) + b"\0")
        response.count(), response.check()

    def produce_by_id(self, topic_id: int, index: int, batch: bytes, acks: int) -> bool:
        """Produce v13: a topic of the same name with another id must refuse it."""
        response = self.ask_compactly(0, 13, b"\0" + struct.pack(">h", acks) + TIMEOUT + _by_id(topic_id, index, _size(len(batch)) + batch))
        return response[22:24] == bytes(2)

    def fetch_by_id(self, topic_id: int, index: int, offset: int, is_committed: bool, bytes_min: int) -> bytes:
        """Fetch v13, which followers serve too. Returns the whole response."""
        head = struct.pack(">iiiibii", -1, 50, bytes_min, 1 << 16, is_committed, 0, -1)
        return self.ask_compactly(1, 13, head + _by_id(topic_id, index, struct.pack(">iqiqi", -1, offset, -1, -1, 1 << 16)) + 2 * _size(0))

    def join_alone(self, group: str, member: str) -> tuple[str, int]:
        """JoinGroup v2 with a new subscription, which starts a rebalance. Returns the member id and the generation."""
        protocols = array([string("any") + struct.pack(">iq", 8, time.monotonic_ns())])
        timeouts = struct.pack(">ii", self.timeout_ms, self.timeout_ms)
        response = self.ask(11, 2, string(group) + timeouts + string(member) + string("races") + protocols).check()
        (generation,), _, _ = response.take("i"), response.text(), response.text()
        return response.text(), generation

    def sync_alone(self, group: str, member: str, generation: int) -> None:
        self.ask(14, 1, string(group) + struct.pack(">i", generation) + string(member) + array([string(member) + bytes(4)])).check()

    def offset(self, topic: str, index: int, timestamp: int, replica_id: int = -1) -> int:
        body = struct.pack(">ib", replica_id, 0) + one_partition(topic, index, struct.pack(">q", timestamp))
        return int(self.ask(2, 2, body).only_partition().take("qq")[1])

    def end_of_epoch(self, topic: str, index: int, epoch: int) -> None:
        self.ask(23, 2, one_partition(topic, index, struct.pack(">ii", -1, epoch)))

    def describe_producers(self, topic: str, indexes: Sequence[int]) -> None:
        numbers = struct.pack(f">{len(indexes)}i", *indexes)
        self.ask_compactly(61, 0, _size(1) + _size(len(topic)) + topic.encode() + _size(len(indexes)) + numbers + NO_TAGS)
