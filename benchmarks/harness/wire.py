"""The few Kafka requests that the harness sends by itself, in old versions with a fixed layout."""
import socket
import struct

RESPONSE_SECONDS = 20
# A batch of one record with neither key nor value.
BATCH = bytes.fromhex("000000000000000000000038ffffffff0234bb927300000000000000000000000000"
                      "000000000000000000ffffffffffffffffffffffffffff000000010c000000010100")


def string(value: str) -> bytes:
    return struct.pack(">h", len(value.encode())) + value.encode()


class Client:
    """One connection to one broker on loopback; any failure is an OSError."""

    def __init__(self, port: int, client_id: str = "benchmark") -> None:
        self.client_id = client_id
        self.socket = socket.create_connection(("127.0.0.1", port), 2)
        # A port of the ephemeral range on which nobody listens may connect to itself.
        if self.socket.getsockname() == self.socket.getpeername():
            self.socket.close()
            raise OSError("connected to itself")
        self.socket.settimeout(RESPONSE_SECONDS)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)

    def __enter__(self) -> "Client":
        return self

    def __exit__(self, *_: object) -> None:
        self.socket.close()

    def call(self, key: int, version: int, body: bytes, header_tail: bytes = b"") -> bytes:
        request = struct.pack(">hhi", key, version, 1) + string(self.client_id) + header_tail + body
        self.socket.sendall(struct.pack(">i", len(request)) + request)
        return self._read(struct.unpack(">i", self._read(4))[0])[4:]

    def broker_count(self) -> int:
        """Metadata v1, without topics."""
        return int(struct.unpack_from(">i", self.call(3, 1, struct.pack(">i", 0)))[0])

    def end_offset(self, topic: str, partition: int) -> int:
        """ListOffsets v1; -1 after an error."""
        response = self.call(2, 1, struct.pack(">ii", -1, 1) + string(topic) + struct.pack(">iiq", 1, partition, -1))
        return int(struct.unpack(">q", response[-8:])[0])

    def create_topic(self, name: str, width: int = 1) -> int:
        """The error code of CreateTopics v2 for a topic with so many partitions and replicas."""
        response = self.call(19, 2, struct.pack(">i", 1) + string(name) + struct.pack(">ihiii?", width, width, 0, 0, 10_000, False))
        return int(struct.unpack_from(">h", response, 4 + 4 + len(string(name)))[0])

    def replace_topic_configs(self, topic: str, configs: dict[str, str]) -> int:
        """The error code of AlterConfigs v1."""
        entries = struct.pack(">i", len(configs)) + b"".join(string(name) + string(value) for name, value in configs.items())
        return int(struct.unpack_from(">h", self.call(33, 1, struct.pack(">ib", 1, 2) + string(topic) + entries + bytes(1)), 8)[0])

    def metadata_of_all_topics(self) -> bytes:
        """Metadata v1."""
        return self.call(3, 1, struct.pack(">i", -1))

    def try_produce(self, topic: str, batch: bytes = BATCH) -> bool:
        """Produce v3 of one record to partition 0, with acks=all."""
        body = struct.pack(">hhii", -1, -1, 10_000, 1) + string(topic) + struct.pack(">iii", 1, 0, len(batch)) + batch
        return self.call(0, 3, body)[-22:-20] == bytes(2)

    def active_controller(self) -> int:
        """DescribeQuorum v0; -1 when there is none."""
        name = b"__cluster_metadata"
        response = self.call(55, 0, bytes([2, len(name) + 1]) + name + bytes([2]) + struct.pack(">i", 0) + bytes(3), header_tail=b"\0")
        if struct.unpack_from(">h", response, 1)[0] != 0:
            return -1
        error, leader = struct.unpack_from(">hi", response, 1 + 2 + 1 + 1 + len(name) + 1 + 4)
        return int(leader) if error == 0 else -1

    def elect_preferred_leaders(self) -> None:
        """ElectLeaders v0, for all partitions."""
        self.call(43, 0, struct.pack(">ii", -1, 10_000))

    def leaders(self, topic: str, in_sync_min: int = 0) -> set[int]:
        """The leaders of those partitions whose ISR has at least so many members (Metadata v1)."""
        response = self.call(3, 1, struct.pack(">i", 1) + string(topic))
        position, found = response.rindex(topic.encode()) + len(topic) + 5, set()
        while position < len(response):
            leader, replicas = struct.unpack_from(">6xii", response, position)
            in_sync = struct.unpack_from(">i", response, position + 14 + 4 * replicas)[0]
            position += 18 + 4 * (replicas + in_sync)
            if in_sync >= in_sync_min:
                found.add(leader)
        return found

    def coordinator(self, key_type: int, key: str) -> int:
        """The node of a group or of a transactional id, or -1 (FindCoordinator v1)."""
        response = self.call(10, 1, string(key) + bytes([key_type]))
        return int(struct.unpack_from(">i", response, 8 + max(0, struct.unpack_from(">h", response, 6)[0]))[0])

    def try_commit_offset(self, group: str, topic: str) -> bool:
        """OffsetCommit v5, without being a member."""
        body = string(group) + struct.pack(">ihi", -1, 0, 1) + string(topic) + struct.pack(">iiqh", 1, 0, 1, 0)
        return self.call(8, 5, body)[-2:] == bytes(2)

    def try_init_producer(self, transactional_id: str) -> bool:
        """InitProducerId v1."""
        return self.call(22, 1, string(transactional_id) + struct.pack(">i", 60_000))[4:6] == bytes(2)

    def _read(self, count: int) -> bytes:
        data = b""
        while len(data) < count:
            more = self.socket.recv(count - len(data))
            if not more:
                raise OSError("the broker closed the connection")
            data += more
        return data
