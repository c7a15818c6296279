"""An application that creates state until it is refused. Each step creates a few hundred items, and returns how many were accepted."""
import concurrent.futures
import functools
import itertools
import struct
from collections.abc import Callable, Sequence

from drill.client import TOPIC_ALREADY_EXISTS, array, one_partition
from harness.nodes import Cluster
from harness.wire import BATCH, string

from . import clients
from .clients import GROUP, NULL, TIMEOUT_MS, TRANSACTION, Application, accepted, retried

NOT_ENOUGH_REPLICAS, POLICY_VIOLATION, GROUP_ID_NOT_FOUND, MEMBER_ID_REQUIRED, GROUP_MAX_SIZE_REACHED = 19, 44, 69, 79, 81
METADATA, ALTER_CLIENT_QUOTAS = 3, 49
STEP, SHARDS, WIDE = 500, 50, 200


def shard_of(key: str) -> int:
    code = functools.reduce(lambda code, letter: (31 * code + ord(letter)) & 0xFFFFFFFF, key, 0)
    return min(code, (1 << 32) - code) % SHARDS


def code_at(position: int, responses: Sequence[bytes]) -> list[int]:
    return [struct.unpack_from(">h", response, position)[0] for response in responses]


def names(step: int) -> list[str]:
    return [f"flood-{number:014}" for number in range(step * STEP, (step + 1) * STEP)]


def produce_request(topic: str, index: int, batch: bytes) -> bytes:
    return NULL + struct.pack(">hi", 1, TIMEOUT_MS) + one_partition(topic, index, struct.pack(">i", len(batch)) + batch)


class Flood(Application):
    def __init__(self, cluster: Cluster) -> None:
        super().__init__(cluster, "flood")
        self.topics: set[str] = set()
        self.group_ids: set[str] = set()
        self._create(self.name, WIDE)
        for key_type in GROUP, TRANSACTION:
            retried(functools.partial(self.coordinator, key_type, self.name)).socket.close()
        # The groups that later grow by members and offsets.
        retried(lambda: self.groups(-1))

    def fill(self, kind: str, most: int) -> int:
        count = 0
        for step in itertools.count():
            if count >= most or not (more := retried(functools.partial(getattr(self, kind.replace("-", "_")), step))):
                break
            count += more
        return count

    def partitions(self, step: int) -> int:
        """In a cluster each gets a record, because a replica in use takes more memory."""
        topic, count = f"flood-{step}", WIDE if len(self.cluster.nodes) > 1 else 5_000
        if not self._create(topic, count):
            return 0
        if len(self.cluster.nodes) > 1:
            requests = [produce_request(topic, index, BATCH) for index in range(count)]
            if sum(code_at(-22, self._send(node.id, clients.PRODUCE, 3, requests)).count(0) for node in self.cluster.nodes) < count:
                raise OSError(f"not all partitions of {topic} have a leader")
        return count

    def producers(self, _: int) -> int:
        with self.connect() as connection:
            responses = connection.pipeline(clients.INIT_PRODUCER_ID, 1, [NULL + bytes(4)] * STEP)
            accepted(code_at(4, responses), 0)
            leader = min(connection.leaders(self.name))
        batches = [clients.batch(int.from_bytes(response[6:14]), 0) for response in responses]
        requests = [produce_request(self.name, index, batch) for index, batch in zip(itertools.cycle(self._led_by(leader)), batches)]
        return accepted(code_at(-22, self._send(leader, clients.PRODUCE, 3, requests)), NOT_ENOUGH_REPLICAS)

    def wide_producer(self, leader: int) -> int:
        """One producer writes to every partition."""
        with self.connect(leader) as connection:
            producer = retried(lambda: connection.ask(clients.INIT_PRODUCER_ID, 1, NULL + bytes(4)).check().take("q")[0])
            batch = clients.batch(producer, 0)
            responses = connection.pipeline(clients.PRODUCE, 3, [produce_request(self.name, index, batch) for index in range(WIDE)])
        return accepted(code_at(-22, responses), NOT_ENOUGH_REPLICAS)

    def groups(self, step: int) -> int:
        self.group_ids.update(names(step))
        return self._commit(names(step), range(10))

    def offsets(self, step: int) -> int:
        """Further partitions for groups that exist."""
        groups = (names(-1) + names(0) + names(1) + names(2))[step * 50:(step + 1) * 50]
        assert groups, "offsets were never refused"
        self.group_ids.update(groups)
        return self._commit(groups, range(10, WIDE)) * (WIDE - 10)

    def members(self, _: int) -> int:
        """They get an id and never come back, as consumers do that crash at their start."""
        responses = self._coordinate(GROUP, clients.JOIN_GROUP, 4, names(-1)[:5] * (STEP // 5), clients.join_request)
        return accepted(code_at(4, responses), GROUP_MAX_SIZE_REACHED, success=MEMBER_ID_REQUIRED)

    def transactional_ids(self, step: int) -> int:
        responses = self._coordinate(
            TRANSACTION, clients.INIT_PRODUCER_ID, 1, names(step), lambda name: string(name) + struct.pack(">i", 60_000))
        return accepted(code_at(4, responses), POLICY_VIOLATION)

    def client_ids(self, step: int) -> int:
        """They are forgotten, not refused. Each has 20 KB in memory."""
        with self.connect() as connection:
            if step == 0:
                quota = array([string("client-id") + NULL]) + array([string("producer_byte_rate") + struct.pack(">d?", 1e12, False)])
                accepted(code_at(8, [connection.call(ALTER_CLIENT_QUOTAS, 0, array([quota]) + b"\0")]), 0)
            return len(connection.pipeline(METADATA, 1, [array([])] * STEP, [name * 500 for name in names(step)]))

    def delete(self) -> None:
        """Producers go with their topic. Transactional ids can only expire."""
        def delete_groups(groups: list[str]) -> None:
            responses = self._coordinate(GROUP, clients.DELETE_GROUPS, 1, groups, lambda group: array([string(group)]))
            accepted(code_at(-2, responses), GROUP_ID_NOT_FOUND)

        groups = sorted(self.group_ids)
        for first in range(0, len(groups), STEP):
            retried(functools.partial(delete_groups, groups[first:first + STEP]))
        requests = [array([string(topic)]) + struct.pack(">i", TIMEOUT_MS) for topic in self.topics]
        accepted(code_at(-2, self._send(None, clients.DELETE_TOPICS, 1, requests)), 0)

    def _create(self, topic: str, count: int) -> bool:
        request = array([string(topic) + struct.pack(">ihii", count, len(self.cluster.nodes), 0, 0)]) + struct.pack(">i", TIMEOUT_MS)
        codes = code_at(8 + len(string(topic)), self._send(None, clients.CREATE_TOPICS, 2, [request + b"\0"]))
        if codes == [TOPIC_ALREADY_EXISTS] or accepted(codes, POLICY_VIOLATION):
            self.topics.add(topic)
        return topic in self.topics

    def _commit(self, groups: list[str], partitions: range) -> int:
        offsets = [(index, 0) for index in partitions]
        responses = self._coordinate(GROUP, clients.OFFSET_COMMIT, 5, groups, lambda name: clients.commit_request(name, self.name, offsets))
        return accepted(code_at(-2, responses), POLICY_VIOLATION)

    def _led_by(self, leader: int) -> list[int]:
        with self.connect() as connection:
            return [index for (_, index), placement in connection.placements(self.name).items() if placement.leader == leader]

    def _coordinate(self, key_type: int, api: int, version: int, keys: list[str], request: Callable[[str], bytes]) -> list[bytes]:
        """Each shard gets a connection, so that their commits overlap."""
        by_shard: dict[int, list[bytes]] = {}
        for key in keys:
            by_shard.setdefault(shard_of(key), []).append(request(key))
        topic = "__consumer_offsets" if key_type == GROUP else "__transaction_state"
        with self.connect() as connection, concurrent.futures.ThreadPoolExecutor(SHARDS) as pool:
            placements = connection.placements(topic)
            sent = pool.map(lambda shard: self._send(placements[topic, shard].leader, api, version, by_shard[shard]), by_shard)
            return list(itertools.chain.from_iterable(sent))

    def _send(self, node_id: int | None, api: int, version: int, requests: list[bytes]) -> list[bytes]:
        with self.connect(node_id) as connection:
            return connection.pipeline(api, version, requests)
