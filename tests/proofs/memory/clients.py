"""Pipelined requests, and the producer and the group that count every record."""
import functools
import struct
import time
from collections.abc import Callable, Iterable, Sequence
from typing import TypeVar

from drill import records
from drill.client import Client, Refused, Response, array, one_partition
from harness.nodes import Cluster
from harness.wire import string

T = TypeVar("T")
PRODUCE, OFFSET_COMMIT, OFFSET_FETCH, JOIN_GROUP, LEAVE_GROUP, SYNC_GROUP = 0, 8, 9, 11, 13, 14
CREATE_TOPICS, DELETE_TOPICS, INIT_PRODUCER_ID, DELETE_GROUPS = 19, 20, 22, 42
GROUP, TRANSACTION = 0, 1
TIMEOUT_MS = 120_000
NULL = b"\xff\xff"


def retried(call: Callable[[], T]) -> T:
    deadline = time.monotonic() + TIMEOUT_MS / 1000
    while True:
        try:
            return call()
        except OSError:
            if time.monotonic() > deadline:
                raise
            time.sleep(0.1)


def batch(producer: int, sequence: int) -> bytes:
    """One record of an idempotent producer, whose value is its sequence."""
    now_ms = int(time.time() * 1000)
    body = struct.pack(">hiqqqhii", 0, 0, now_ms, now_ms, producer, 0, sequence, 1) + b"\x14\0\0\0\1\x08" + struct.pack(">ix", sequence)
    return records.with_header(body)


def join_request(group: str) -> bytes:
    """JoinGroup v2 to v4."""
    return string(group) + struct.pack(">ii", 600_000, 5_000) + string("") + string("proof") + array([string("all") + bytes(4)])


def commit_request(group: str, topic: str, offsets: Iterable[tuple[int, int]], generation: int = -1, member: str = "") -> bytes:
    """OffsetCommit v5."""
    partitions = array([struct.pack(">iqh", index, offset, 0) for index, offset in offsets])
    return string(group) + struct.pack(">i", generation) + string(member) + array([string(topic) + partitions])


class Connection(Client):
    def __init__(self, port: int, client_id: str) -> None:
        super().__init__(port)
        self.client_id = client_id
        self.socket.settimeout(TIMEOUT_MS / 1000)

    def __enter__(self) -> "Connection":
        return self

    def pipeline(self, key: int, version: int, bodies: Sequence[bytes], client_ids: Sequence[str] = ()) -> list[bytes]:
        requests = [struct.pack(">hhi", key, version, 1) + string(client_id) + body
                    for client_id, body in zip(client_ids or [self.client_id] * len(bodies), bodies, strict=True)]
        self.socket.sendall(b"".join(struct.pack(">i", len(request)) + request for request in requests))
        with self.socket.makefile("rb") as stream:
            responses = [stream.read(int.from_bytes(stream.read(4)))[4:] for _ in bodies]
        if not all(responses):
            raise OSError("the broker closed the connection")
        return responses


class Application:
    def __init__(self, cluster: Cluster, name: str) -> None:
        self.cluster, self.name = cluster, name

    def connect(self, node_id: int | None = None) -> Connection:
        for node in self.cluster.nodes:
            if node.is_running and node_id in (None, node.id):
                return Connection(node.port, self.name)
        raise OSError(f"node {node_id} does not run")

    def leader(self, topic: str, index: int) -> int:
        with self.connect() as connection:
            placement = connection.placements(topic).get((topic, index))
        return placement.leader if placement else -1

    def coordinator(self, key_type: int, key: str) -> Connection:
        with self.connect() as connection:
            return self.connect(connection.coordinator(key_type, key))


class Orders(Application):
    """A producer and a group that begin before the state is filled. They first use only partition 0."""

    def __init__(self, cluster: Cluster) -> None:
        super().__init__(cluster, "orders")
        self.written = [0, 0]
        self.consumed: list[list[int]] = [[], []]
        ids = [node.id for node in cluster.nodes]
        with self.connect() as connection:
            connection.create(self.name, [ids, ids[::-1]], {})
            self.producer = retried(lambda: connection.ask(INIT_PRODUCER_ID, 1, NULL + bytes(4)).check().take("q")[0])

    def write(self, index: int) -> None:
        self.written[index] += 1
        self.send_last(index)

    def send_last(self, index: int) -> None:
        def send() -> int:
            with self.connect(self.leader(self.name, index)) as leader:
                return leader.produce(self.name, index, batch(self.producer, self.written[index] - 1))

        offset = retried(send)
        assert offset == self.written[index] - 1, f"record {self.written[index] - 1} of partition {index} is at offset {offset}"

    def consume(self) -> None:
        """A new consumer goes on from the group's offsets, commits and leaves. The whole log is checked too."""
        retried(self._consume)
        expected = [list(range(count)) for count in self.written]
        assert self.consumed == expected == [retried(functools.partial(self._read, index, 0)) for index in (0, 1)], self.consumed

    def _consume(self) -> None:
        with self.coordinator(GROUP, self.name) as coordinator:
            joined = coordinator.ask(JOIN_GROUP, 3, join_request(self.name)).check()
            generation, _, _, member = joined.take("i")[0], joined.text(), joined.text(), joined.text()
            coordinator.ask(SYNC_GROUP, 1, string(self.name) + struct.pack(">i", generation) + string(member) + array([])).check()
            for index in (index for index, count in enumerate(self.written) if count):
                response = coordinator.call(OFFSET_FETCH, 1, string(self.name) + one_partition(self.name, index))
                Response(response[-2:]).check()
                start = max(0, struct.unpack(">q4x", response[-12:])[0])
                values = self._read(index, start)
                request = commit_request(self.name, self.name, [(index, start + len(values))], generation, member)
                retried(functools.partial(self._commit, request))
                self.consumed[index] += values
            coordinator.ask(LEAVE_GROUP, 1, string(self.name) + string(member)).check()

    def _commit(self, request: bytes) -> None:
        with self.coordinator(GROUP, self.name) as coordinator:
            coordinator.ask(OFFSET_COMMIT, 5, request).only_partition()

    def _read(self, index: int, offset: int) -> list[int]:
        with self.connect(self.leader(self.name, index)) as leader:
            fetched = leader.fetch(self.name, index, offset)
        if fetched.high_watermark < self.written[index]:
            raise OSError(f"partition {index} ends at {fetched.high_watermark}, before its {self.written[index]} records")
        return [int.from_bytes(each.content[-5:-1]) for each in records.batches(fetched.content)]


def accepted(codes: Sequence[int], refusal: int, success: int = 0) -> int:
    """How many requests have succeeded. Any error but the expected refusal is raised."""
    for code in set(codes) - {success, refusal}:
        raise Refused(code)
    return codes.count(success)
