"""What comes and goes in tests/proofs/soak. Every name is used once, so whatever a node keeps of it shows as growth."""
import base64
import collections
import contextlib
import hashlib
import hmac
import struct
import time
from collections.abc import Callable

from soak_load import Load
from watched_node import Client, WatchedNode, get, string

SESSION_MS = 10_000
# Share groups never expire, so each is deleted at this age.
SHARE_GROUP_SECONDS = 30
EXPIRY = (
    "offsets.retention.minutes=1", "offsets.retention.check.interval.ms=2000", "group.initial.rebalance.delay.ms=0",
    "transactional.id.expiration.ms=30000", "transaction.remove.expired.transaction.cleanup.interval.ms=2000",
    "producer.id.expiration.ms=30000", "producer.id.expiration.check.interval.ms=2000",
    "log.roll.ms=10000", "log.cleaner.delete.retention.ms=5000", "log.cleaner.backoff.ms=2000", "log.cleaner.min.cleanable.ratio=0.01",
    "share.coordinator.state.topic.num.partitions=3", "share.coordinator.state.topic.prune.interval.ms=5000",
    "metadata.log.max.snapshot.interval.ms=2000", "metadata.log.segment.ms=5000", "metadata.max.retention.ms=20000",
    *(f"group.{kind}.{bound}session.timeout.ms={SESSION_MS}" for kind in ("consumer", "share", "streams") for bound in ("", "min.")))
SASL = ("sasl.enabled.mechanisms=SCRAM-SHA-256",
        "listener.name.sasl_plaintext.scram-sha-256.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required;")
SALTED_PASSWORD = bytes(32)
# In the flexible encoding.
NULL, EMPTY, ONE, NO_TAGS, NULL_STRUCT = b"\0", b"\1", b"\2", b"\0", b"\xff"
OK = bytes(2)


def compact(value: str | bytes) -> bytes:
    return bytes([len(value) + 1]) + (value.encode() if isinstance(value, str) else value)


def int32(*values: int) -> bytes:
    return struct.pack(f">{len(values)}i", *values)


def sized(value: bytes) -> bytes:
    return int32(len(value)) + value


def batch_of(producer: bytes) -> bytes:
    """One empty record of a producer id and epoch."""
    body, crc = bytes(22) + producer + int32(0, 1) + bytes.fromhex("0c000000010100"), 0xFFFFFFFF
    for byte in body:
        crc ^= byte
        for _ in range(8):
            crc = crc >> 1 ^ 0x82F63B78 * (crc & 1)
    return struct.pack(">qiibI", 0, len(body) + 9, -1, 2, crc ^ 0xFFFFFFFF) + body


class Churn:
    """Each event returns whether it has succeeded. Members vanish without leaving."""

    def __init__(self, nodes: list[WatchedNode], load: Load) -> None:
        self.nodes, self.load = nodes, load
        self.outcomes: dict[str, collections.Counter[bool]] = {}
        self.share_groups: collections.deque[tuple[float, str]] = collections.deque()

    def start(self, pace: float) -> None:
        self.nodes[0].tool("configs", "--alter --entity-type clients --entity-default --add-config producer_byte_rate=1000000000")
        self.nodes[0].tool("topics", "--create --topic rolling --config segment.ms=200 --config retention.ms=10000 "
                                     "--config message.timestamp.type=LogAppendTime")
        per_second = {self.client_id: 100, self.user: 2, self.classic_group: 5, self.consumer_group: 5, self.streams_group: 5,
                      self.share_group: 2, self.member: 5, self.producer_id: 10, self.transactional_id: 10, self.topic: 1, self.scrape: 3}
        self.load.writers += [self.load.thread(self.repeat, event, rate * pace) for event, rate in per_second.items()]

    def repeat(self, event: Callable[[WatchedNode, str], bool], per_second: float) -> None:
        outcomes = self.outcomes[event.__name__] = collections.Counter()
        for tick in self.load.ticks(per_second):
            try:
                outcomes[event(self.nodes[tick % len(self.nodes)], f"{event.__name__}-{tick:08}")] += 1
            except OSError:
                outcomes[False] += 1

    def results(self) -> list[tuple[bool, str]]:
        """Some events fail while a node restarts."""
        return [(counts[True] > 4 * counts[False], f"{name}: {counts[True]} events, and {counts[False]} that failed")
                for name, counts in self.outcomes.items()]

    def coordinator(self, node: WatchedNode, key: str, key_type: int = 0) -> Client:
        with Client(node.port) as client:
            found = client.coordinator(key_type, key)
        return Client(next((other for other in self.nodes if other.id == found), node).port)

    def on_any_node(self, attempt: Callable[[Client], bool]) -> bool:
        for node in self.nodes:
            with contextlib.suppress(OSError), Client(node.port) as client:
                if attempt(client):
                    return True
        return False

    def client_id(self, node: WatchedNode, name: str) -> bool:
        with Client(node.port, name) as client:
            return client.call(18, 3, compact("soak") + compact(name[-8:]) + NO_TAGS, NO_TAGS)[:2] == OK and client.broker_count() > 0

    def user(self, node: WatchedNode, name: str) -> bool:
        user = ONE + compact(name) + b"\1"
        credential = user + int32(4096) + compact("salt") + compact(SALTED_PASSWORD) + NO_TAGS
        try:
            with Client(node.port) as client:
                client.call(51, 0, EMPTY + credential + NO_TAGS, NO_TAGS)
            self.load.stop_writing.wait(0.2)
            return self.authenticate(node, name)
        finally:
            self.on_any_node(lambda client: bool(client.call(51, 0, user + NO_TAGS + EMPTY + NO_TAGS, NO_TAGS)))

    def authenticate(self, node: WatchedNode, name: str) -> bool:
        with Client(node.port + 3) as client:
            client.call(17, 1, string("SCRAM-SHA-256"))
            first = f"n={name},r=nonce".encode()
            challenge = client.call(36, 0, sized(b"n,," + first))[8:]
            final, key = b"c=biws," + challenge.split(b",")[0], hmac.digest(SALTED_PASSWORD, b"Client Key", "sha256")
            signature = hmac.digest(hashlib.sha256(key).digest(), b",".join([first, challenge, final]), "sha256")
            proof = base64.b64encode(bytes(left ^ right for left, right in zip(key, signature)))
            return client.call(36, 0, sized(final + b",p=" + proof))[:2] == OK and client.broker_count() > 0

    def classic_group(self, node: WatchedNode, name: str) -> bool:
        join = string(name) + int32(SESSION_MS, SESSION_MS) + string("") + string("soak") + int32(1) + string("any") + sized(b"")
        with self.coordinator(node, name) as client:
            return client.try_commit_offset(name, "visits") and client.call(11, 2, join)[4:6] == OK

    def join(self, node: WatchedNode, api_key: int, group: str, member: str, rest: bytes) -> bool:
        with self.coordinator(node, group) as client:
            return client.call(api_key, 1, compact(group) + compact(member) + int32(0) + rest + NO_TAGS, NO_TAGS)[5:7] == OK

    def consumer_group(self, node: WatchedNode, name: str) -> bool:
        return self.member(node, name, group=name)

    def member(self, node: WatchedNode, name: str, group: str = "lasting") -> bool:
        return self.join(node, 68, group, name, 2 * NULL + int32(SESSION_MS) + ONE + compact("visits") + 2 * NULL + EMPTY)

    def streams_group(self, node: WatchedNode, name: str) -> bool:
        topology = b"\1" + int32(0) + ONE + compact("0") + ONE + compact("visits") + 5 * EMPTY + 2 * NO_TAGS
        process = compact(name) + NULL_STRUCT + EMPTY + 2 * NULL + b"\0"
        return self.join(node, 88, name, name, int32(0) + 2 * NULL + int32(SESSION_MS) + topology + 3 * EMPTY + process)

    def share_group(self, node: WatchedNode, name: str) -> bool:
        while self.share_groups and time.monotonic() - self.share_groups[0][0] > SHARE_GROUP_SECONDS:
            _, oldest = self.share_groups[0]
            with self.coordinator(node, oldest) as client:
                # 69 is GROUP_ID_NOT_FOUND.
                if client.call(42, 1, int32(1) + string(oldest))[-1] not in (0, 69):
                    return False
            self.share_groups.popleft()
        self.share_groups.append((time.monotonic(), name))
        return self.join(node, 76, name, name, NULL + ONE + compact("visits"))

    def producer_id(self, node: WatchedNode, _: str) -> bool:
        with Client(node.port) as client:
            batch = batch_of(client.call(22, 1, struct.pack(">hi", -1, 0))[6:])
        return self.on_any_node(lambda client: client.try_produce("rolling", batch))

    def transactional_id(self, node: WatchedNode, name: str) -> bool:
        with self.coordinator(node, name, key_type=1) as client:
            return client.try_init_producer(name)

    def topic(self, node: WatchedNode, name: str) -> bool:
        try:
            with Client(node.port) as client:
                client.create_topic(name, len(self.nodes))
            self.load.stop_writing.wait(0.5)
            return self.on_any_node(lambda client: client.try_produce(name))
        finally:
            self.on_any_node(lambda client: client.call(20, 1, int32(1) + string(name) + int32(10_000))[-2:] == OK)

    def scrape(self, node: WatchedNode, _: str) -> bool:
        return get(node.http, "/metrics")[0] == 200
