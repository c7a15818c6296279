"""The requests of the drill, in old versions with a fixed layout. Any failure, an error code too, is an OSError."""
import struct
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from harness import wire
from harness.wire import string

TIMEOUT_MS = 4000
CONCURRENT_TRANSACTIONS, TOPIC_ALREADY_EXISTS = 51, 36


class Refused(OSError):
    def __init__(self, code: int) -> None:
        super().__init__(f"error code {code}")
        self.code = code


@dataclass(frozen=True)
class Placement:
    leader: int
    replicas: list[int]
    isr: list[int]


@dataclass(frozen=True)
class Fetched:
    high_watermark: int
    last_stable_offset: int
    # The producer id and first offset of each aborted transaction.
    aborted: list[tuple[int, int]]
    content: bytes


class Response:
    def __init__(self, content: bytes) -> None:
        self.content, self.at = content, 0

    def take(self, layout: str) -> tuple[Any, ...]:
        values = struct.unpack_from(">" + layout, self.content, self.at)
        self.at += struct.calcsize(">" + layout)
        return values

    def count(self) -> int:
        return max(0, int(self.take("i")[0]))

    def text(self) -> str:
        return str(self.take(f"{max(0, self.take('h')[0])}s")[0].decode())

    def numbers(self) -> list[int]:
        return list(self.take(f"{self.count()}i"))

    def check(self) -> "Response":
        if code := self.take("h")[0]:
            raise Refused(code)
        return self

    def only_partition(self) -> "Response":
        """Moves past the error code of the only partition of the only topic."""
        if self.count() != 1:
            raise OSError("the response has no topic")
        self.text()
        self.take("ii")
        return self.check()


def array(items: Sequence[bytes]) -> bytes:
    return struct.pack(">i", len(items)) + b"".join(items)


def one_partition(topic: str, index: int, rest: bytes = b"") -> bytes:
    return array([string(topic) + array([struct.pack(">i", index) + rest])])


class Client(wire.Client):
    # For the requests that wait for followers.
    timeout_ms = TIMEOUT_MS

    def __init__(self, port: int) -> None:
        super().__init__(port)
        self.socket.settimeout(TIMEOUT_MS / 1000 + 1)

    def ask(self, key: int, version: int, body: bytes, has_throttle_time: bool = True) -> Response:
        return Response(self.call(key, version, body)[4 if has_throttle_time else 0:])

    def placements(self, only_topic: str | None = None) -> dict[tuple[str, int], Placement]:
        topics = array([string(only_topic)]) if only_topic else struct.pack(">i", -1)
        response, found = self.ask(3, 4, topics + b"\0"), {}
        for _ in range(response.count()):
            response.take("i"), response.text(), response.take("i"), response.text()
        response.text(), response.take("i")
        for _ in range(response.count()):
            _, topic, _ = response.take("h"), response.text(), response.take("?")
            for _ in range(response.count()):
                _, index, leader = response.take("hii")
                found[topic, index] = Placement(leader, response.numbers(), response.numbers())
        return found

    def create(self, topic: str, replicas: Sequence[Sequence[int]], configs: Mapping[str, object]) -> None:
        placed = [struct.pack(f">ii{len(nodes)}i", index, len(nodes), *nodes) for index, nodes in enumerate(replicas)]
        settings = [string(name) + string(str(value)) for name, value in configs.items()]
        body = array([string(topic) + struct.pack(">ih", -1, -1) + array(placed) + array(settings)]) + struct.pack(">i?", TIMEOUT_MS, False)
        response = self.ask(19, 4, body)
        response.count(), response.text(), response.check()

    def configure(self, topic: str, name: str, value: object) -> None:
        response = self.ask(44, 0, array([b"\2" + string(topic) + array([string(name) + b"\0" + string(str(value))])]) + b"\0")
        response.count(), response.check()

    def produce(self, topic: str, index: int, batch: bytes, transactional_id: str | None = None) -> int:
        """With acks=all. Returns the offset."""
        head = (string(transactional_id) if transactional_id else b"\xff\xff") + struct.pack(">hi", -1, self.timeout_ms)
        response = self.ask(0, 3, head + one_partition(topic, index, struct.pack(">i", len(batch)) + batch), has_throttle_time=False)
        return int(response.only_partition().take("q")[0])

    def fetch(self, topic: str, index: int, offset: int) -> Fetched:
        """As a read_committed consumer."""
        body = struct.pack(">iiiib", -1, 500, 1, 1 << 20, 1) + one_partition(topic, index, struct.pack(">qi", offset, 1 << 20))
        response = self.ask(1, 4, body).only_partition()
        high_watermark, last_stable_offset = response.take("qq")
        aborted = [response.take("qq") for _ in range(response.count())]
        return Fetched(high_watermark, last_stable_offset, aborted, response.take(f"{response.count()}s")[0])

    def log_start(self, topic: str, index: int) -> int:
        response = self.ask(2, 2, struct.pack(">ib", -1, 0) + one_partition(topic, index, struct.pack(">q", -2)))
        return int(response.only_partition().take("qq")[1])

    def delete_records(self, topic: str, index: int, offset: int) -> None:
        response = self.ask(21, 0, one_partition(topic, index, struct.pack(">q", offset)) + struct.pack(">i", self.timeout_ms))
        response.count(), response.text(), response.take("iiq"), response.check()

    def init_producer(self, transactional_id: str) -> tuple[int, int]:
        producer_id, epoch = self.ask(22, 1, string(transactional_id) + struct.pack(">i", 2 * self.timeout_ms)).check().take("qh")
        return producer_id, epoch

    def add_to_transaction(self, transactional_id: str, producer: tuple[int, int], topic: str, index: int) -> None:
        self.ask(24, 1, string(transactional_id) + struct.pack(">qh", *producer) + one_partition(topic, index)).only_partition()

    def end_transaction(self, transactional_id: str, producer: tuple[int, int], commits: bool) -> None:
        self.ask(26, 1, string(transactional_id) + struct.pack(">qh?", *producer, commits)).check()
