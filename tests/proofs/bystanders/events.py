"""The ordinary events. Each returns when it is over, and ends the test if it could not take place."""
import contextlib
import random
import socket
import struct
import subprocess
import sys
import time
from collections.abc import Callable

from drill import records
from drill.client import Client, array
from drill.cluster import until
from faults.clients import CONFLUENT, Session
from faults.faults import rolling_restart
from faults.network import Packets
from harness.wire import string

from .counts import NODES, REPLAYED, STARVED
from .crowd import Crowd
from .habits import FEED, NEW_FEED, NEW_PROTOCOL, WIDTH

WAIT_SECONDS, LAG_SECONDS, GRACE_SECONDS, NOTICE_SECONDS = 90, 6, 3, 15
# A new partition gets so many records at once, before its consumers know of it.
BURST = 60
# docs/how-to/sizing.md allows 100 clients on the smallest node.
HUNG_CONSUMERS, WIDE, WIDE_PARTITIONS, WIDE_VALUE = 60, "wide", 100, b"v" * 8000
ARCHIVE = "archive"
# For each group of a late subscription. Frequent heartbeats shorten the rebalance of the classic one.
REDEPLOYED = {"redeployed_classic": "heartbeat.interval.ms=500", "redeployed_consumer": NEW_PROTOCOL}


def require(what: str, is_done: Callable[[], object]) -> None:
    if not until(is_done, WAIT_SECONDS):
        sys.exit(f"the test could not {what}; see the logs of the nodes")


def added_partitions(crowd: Crowd) -> None:
    require("add partitions", lambda: crowd.cluster.grow(FEED, WIDTH + 2))
    _fill(crowd, [f"{FEED}-{index}" for index in (WIDTH, WIDTH + 1)])


def restarted_consumers(crowd: Crowd) -> None:
    for reader in crowd.readers:
        reader.must_restart = not reader.is_resting


def new_topic(crowd: Crowd) -> None:
    require("create a topic", lambda: crowd.cluster.create(NEW_FEED, crowd.cluster.spread(1)))
    _fill(crowd, [f"{NEW_FEED}-0"])


def late_subscription(crowd: Crowd) -> None:
    """A topic is created and filled while groups run. A rolling deployment then adds it to their subscription."""
    def deploy(topics: str) -> list[Session]:
        started = []
        for group, properties in REDEPLOYED.items():
            session = Session(crowd.libraries[CONFLUENT], crowd.recorder, group, group, commits_by_itself=True)
            started.append(stack.enter_context(contextlib.closing(session)))
            session.require("consumer", detail=f"bootstrap.servers={crowd.cluster.servers(False)} group.id={group} {properties}")
            session.require("subscribe", detail=topics)
        return started

    def have_joined() -> bool:
        joined.update(session.group for session in old if session.call("poll").rebalanced)
        return joined == REDEPLOYED.keys()

    def have_read_a_new_record() -> bool:
        crowd.write(partition)
        for session in old + new:
            offsets[session.group] |= {record.offset for record in session.call("poll").results if record.partition == partition}
        return all(max(read, default=0) >= BURST for read in offsets.values())

    partition, joined, offsets = f"{ARCHIVE}-0", set(), {group: set() for group in REDEPLOYED}
    with contextlib.ExitStack() as stack:
        old = deploy(FEED)
        require("start the groups that are redeployed", have_joined)
        require("create a topic", lambda: crowd.cluster.create(ARCHIVE, crowd.cluster.spread(1)))
        for _ in range(BURST):
            require(f"write to {partition}", lambda: crowd.write(partition))
        new = deploy(f"{FEED} {ARCHIVE}")
        require("read a topic after a redeployment", have_read_a_new_record)
    crowd.recorder.begin(NODES, REPLAYED, detail=str(sum(offset < BURST for read in offsets.values() for offset in read)))


def recreated_topic(crowd: Crowd) -> None:
    crowd.fed.remove(f"{NEW_FEED}-0")
    time.sleep(GRACE_SECONDS)
    crowd.catch_up()
    require("delete a topic", lambda: crowd.cluster.delete(NEW_FEED))
    new_topic(crowd)
    # Some clients never read the new topic, on any broker. Nothing waits for them.
    crowd.fed.remove(f"{NEW_FEED}-0")
    time.sleep(NOTICE_SECONDS)


def leader_change(crowd: Crowd) -> None:
    """Of all partitions, so the coordinators move too."""
    before = {partition: place.replicas for partition, place in crowd.cluster.placements().items()}
    _move(crowd, {partition: replicas[1:] + replicas[:1] for partition, replicas in before.items()})
    time.sleep(GRACE_SECONDS)
    _move(crowd, before)


def drain(crowd: Crowd) -> None:
    before = {partition: place.replicas for partition, place in crowd.cluster.placements().items()}
    _move(crowd, {partition: [id for id in replicas if id != 3] for partition, replicas in before.items()})
    time.sleep(GRACE_SECONDS)
    _move(crowd, before)


def lagging_follower(crowd: Crowd) -> None:
    """Node 3 is in the rack of the consumers that have one."""
    cluster = crowd.cluster
    assert cluster.network
    _move(crowd, {(FEED, 0): cluster.spread(1)[0]})
    with cluster.network.dropping([Packets(3, 1, cluster.replication_port(1))]):
        require("make a follower lag", lambda: 3 not in cluster.placements(3)[FEED, 0].isr)
        time.sleep(LAG_SECONDS)


def restart(crowd: Crowd) -> None:
    list(rolling_restart(crowd.cluster, random.Random(0)))


def backup(crowd: Crowd) -> None:
    cluster = crowd.cluster
    (store := cluster.work / "backup").mkdir()
    subprocess.run([f"{cluster.site.home}/kafka-broker", "backup", "--bootstrap-server", cluster.servers(False), "--to", store],
                   stdout=subprocess.DEVNULL, stderr=subprocess.STDOUT, check=True)


def changed_retention(crowd: Crowd) -> None:
    def change() -> bool:
        with crowd.cluster.client() as admin:
            admin.configure(FEED, "retention.ms", 3_600_000)
        return True

    require("change the retention", change)
    time.sleep(GRACE_SECONDS)


def hung_consumers(crowd: Crowd) -> None:
    """Their machine hangs after they have asked for 0.8 MB. No library tells what one fetch has got, so the test asks by itself."""
    def served(client: Client) -> int:
        return client.call(1, 4, fetch).count(WIDE_VALUE)

    def fill() -> bool:
        with cluster.client(1) as client:
            while empty:
                client.produce(WIDE, empty[-1], batch)
                empty.pop()
            return served(client) == WIDE_PARTITIONS

    cluster, empty = crowd.cluster, list(range(WIDE_PARTITIONS))
    batch = records.encode((WIDE, 0), "", False, int(time.time() * 1000), value=WIDE_VALUE)
    positions = array([struct.pack(">iqi", index, 0, 1 << 20) for index in empty])
    fetch = struct.pack(">iiiib", -1, 500, 1, 50 << 20, 0) + array([string(WIDE) + positions])
    require("create a wide topic", lambda: cluster.create(WIDE, [[1]] * WIDE_PARTITIONS, {"min.insync.replicas": "1"}))
    require("fill the wide topic", fill)
    with contextlib.ExitStack() as stack:
        *hung, reader = (stack.enter_context(cluster.client(1)) for _ in range(HUNG_CONSUMERS + 1))
        for client in *hung, reader:
            client.socket.settimeout(WAIT_SECONDS)
        for client in hung:
            client.socket.sendall(struct.pack(">ihhih", len(fetch) + 10, 1, 4, 0, -1) + fetch)
            client.socket.recv(1, socket.MSG_PEEK)
        crowd.recorder.begin(NODES, STARVED, detail=str(WIDE_PARTITIONS - served(reader)))
        crowd.catch_up()
    require("delete the wide topic", lambda: cluster.delete(WIDE))


def _fill(crowd: Crowd, partitions: list[str]) -> None:
    for partition in partitions:
        for _ in range(BURST):
            require(f"write to {partition}", lambda: crowd.write(partition))
        crowd.feed(partition)


def _move(crowd: Crowd, wanted: dict[tuple[str, int], list[int]]) -> None:
    """Until each partition has these replicas, and the first leads."""
    def is_done() -> bool:
        with crowd.cluster.admin() as admin:
            places = admin.placements()
            left = [key for key, ids in wanted.items() if (places[key].replicas, places[key].leader) != (ids, ids[0])]
            for topic, index in left:
                if places[topic, index].replicas != wanted[topic, index]:
                    admin.reassign(topic, index, wanted[topic, index])
            if left:
                admin.elect_preferred_leaders()
        return not left

    require("move partitions", is_done)


# The first change the feed, and build on each other.
FIRST = {"added-partitions": added_partitions, "restarted-consumers": restarted_consumers, "new-topic": new_topic}
SHUFFLED = {"lagging-follower": lagging_follower, "hung-consumers": hung_consumers, "leader-change": leader_change, "drain": drain,
            "restart": restart, "backup": backup, "changed-retention": changed_retention, "late-subscription": late_subscription}
# A consumer may never recover from it, which would spoil the counts of later events.
LAST = {"recreated-topic": recreated_topic}
EVENTS = FIRST | SHUFFLED | LAST
SHORT = [*FIRST, "lagging-follower", "hung-consumers", "late-subscription"]


def draw(seed: int) -> list[str]:
    return [*FIRST, *random.Random(seed).sample([*SHUFFLED], len(SHUFFLED)), *LAST]
