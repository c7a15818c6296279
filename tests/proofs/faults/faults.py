"""The faults. Each is a generator that yields what it has done, and then undoes it."""
import contextlib
import itertools
import random
import signal
import time
from collections.abc import Iterator

from drill.cluster import until
from harness.clocks import set_clock

from .history import PLAIN
from .network import Packets
from .nodes import Nodes
from .proxy import Proxy

WAIT_SECONDS, ALONE_SECONDS, IDLE_SECONDS = 30, 2, 2
SYNC_DELAY_FILE = "sync-delay"
# Ours, a JVM's, and those of a node that was still starting or was killed for taking too long.
ORDERLY_EXITS = (0, 128 + signal.SIGTERM, -signal.SIGTERM, -signal.SIGKILL)


def kill(cluster: Nodes, dice: random.Random) -> Iterator[str]:
    ids = dice.sample(cluster.present, dice.choice((1, 1, 2, 3)))
    cluster.kill(ids)
    yield f"nodes {ids}"
    cluster.start(ids)


def pause(cluster: Nodes, dice: random.Random) -> Iterator[str]:
    ids = dice.sample(cluster.present, dice.choice((1, 1, 2)))
    with cluster.frozen(ids):
        yield f"nodes {ids}"


def rolling_restart(cluster: Nodes, dice: random.Random) -> Iterator[str]:
    ids = dice.sample(cluster.present, 3)
    for id in ids:
        until(cluster.are_in_sync, cluster.patience(WAIT_SECONDS))
        cluster.stop([id])
        # The round then finds that the node has ended by itself.
        if cluster.nodes[id].process.returncode not in ORDERLY_EXITS:
            break
        cluster.start([id])
    yield f"nodes {ids}"


def partition(cluster: Nodes, dice: random.Random) -> Iterator[str]:
    id, others = _leader_and_others(cluster, dice)
    with cluster.network.dropping([Packets(source, target) for other in others for source, target in ((id, other), (other, id))]):
        yield f"only clients reach node {id}"


def one_way_partition(cluster: Nodes, dice: random.Random) -> Iterator[str]:
    """By the direction of connections. If all packets of one direction were dropped, TCP would stop in both."""
    id, others = _leader_and_others(cluster, dice)
    direction, pairs = dice.choice((("from", [(id, other) for other in others]), ("to", [(other, id) for other in others])))
    with cluster.network.dropping([Packets(source, target, port) for source, target in pairs for port in cluster.ports_for_nodes(target)]):
        yield f"requests {direction} node {id} are dropped, except those of clients"


def controller_partition(cluster: Nodes, dice: random.Random) -> Iterator[str]:
    """Both ways, so that a leader that is the active controller loses that role. Followers and clients still reach it."""
    id, others = _leader_and_others(cluster, dice)
    pairs = [pair for other in others for pair in ((id, other), (other, id))]
    with cluster.network.dropping([Packets(source, target, cluster.controller_port(target)) for source, target in pairs]):
        yield f"node {id} is cut off from the other controllers"


def lost_responses(cluster: Nodes, dice: random.Random) -> Iterator[str]:
    id, _ = _leader_and_others(cluster, dice)
    with cluster.network.dropping([Packets(id, id)]):
        yield f"from node {id} to clients"


def last_replica_kill(cluster: Nodes, dice: random.Random) -> Iterator[str]:
    id, others = _leader_and_others(cluster, dice)
    with cluster.network.dropping([Packets(other, id, cluster.replication_port(id)) for other in others]):
        until(lambda: any(topic == PLAIN and place.isr == [id] for (topic, _), place in cluster.placements(id).items()), WAIT_SECONDS)
        time.sleep(ALONE_SECONDS)
        cluster.kill([id])
    until(lambda: all(place.leader != id for place in cluster.placements().values()), WAIT_SECONDS)
    yield f"node {id} loses its followers, and is then killed"
    cluster.start([id])


def clock_step(cluster: Nodes, dice: random.Random) -> Iterator[str]:
    ids, seconds = dice.sample(cluster.present, dice.randint(1, 3)), dice.choice((-60, -20, 20, 60))
    for id in ids:
        set_clock(cluster.nodes[id], seconds)
    yield f"nodes {ids} by {seconds:+} s, and back"
    for id in ids:
        set_clock(cluster.nodes[id], 0)


def reassignment(cluster: Nodes, dice: random.Random) -> Iterator[str]:
    """Three nodes have no spare one, so every partition gives up a replica and then copies it anew."""
    def move(count: int) -> bool:
        with cluster.client() as admin:
            for topic, index in (placements := admin.placements()):
                admin.reassign(topic, index, (ids[index:] + ids[:index])[:count])
        return bool(placements)

    ids = dice.sample(cluster.present, 3)
    is_accepted = until(lambda: move(2), WAIT_SECONDS)
    yield "every partition to two replicas, and back to three" if is_accepted else "not accepted"
    until(lambda: move(3), 4 * WAIT_SECONDS)


def power_cut(cluster: Nodes, _: random.Random) -> Iterator[str]:
    cluster.signal(cluster.present, signal.SIGSTOP)
    for disks in cluster.disks.values():
        disks.data.cut_power()
    cluster.kill(cluster.present)
    for disks in cluster.disks.values():
        disks.data.restore_power()
    cluster.start(cluster.present)
    yield "all nodes"


def slow_resolver(cluster: Nodes, dice: random.Random) -> Iterator[str]:
    """Each look-up succeeds after five seconds."""
    with cluster.resolver.silencing(1):
        yield f"the first name server is silent, and node {_restart_leader(cluster, dice)} is killed and started"


def silent_resolver(cluster: Nodes, dice: random.Random) -> Iterator[str]:
    with cluster.resolver.silencing(2):
        yield f"both name servers are silent, and node {_restart_leader(cluster, dice)} is killed and started"


def new_address(cluster: Nodes, dice: random.Random) -> Iterator[str]:
    id, _ = _leader_and_others(cluster, dice)
    cluster.kill([id])
    cluster.network.give_next_address(cluster.nodes[id])
    cluster.start([id])
    yield f"node {id} is killed, and returns at {' and '.join(cluster.network.addresses(id))}"


def dead_connections(cluster: Nodes, dice: random.Random) -> Iterator[str]:
    """Mostly the idle ones. If all die, another controller may be elected, to which the brokers have new connections anyway."""
    packets = [Packets(source, target, port) for source, target in itertools.permutations(cluster.nodes, 2)
               for port in cluster.ports_for_nodes(target)]
    which, idle_seconds = dice.choice((("idle", IDLE_SECONDS), ("idle", IDLE_SECONDS), ("open", 0)))
    proxy, topic_prefix = Proxy(cluster.network.families, {port for _, _, port in packets}), f"proxied-{dice.randrange(10**6)}"
    with contextlib.closing(proxy), cluster.network.intercepting(packets):
        # The proxy resets the connections that it does not know. These requests make the nodes open new ones.
        until(lambda: not cluster.failures(topic_prefix), cluster.patience(WAIT_SECONDS))
        time.sleep(idle_seconds)
        yield f"all {proxy.lose_connections(idle_seconds)} {which} connections between nodes die behind a proxy"


def slow_syncs(cluster: Nodes, dice: random.Random) -> Iterator[str]:
    ids, delay_ms = dice.sample(cluster.present, dice.randint(1, 3)), dice.choice((200, 1000, 4000))
    for id in ids:
        (cluster.nodes[id].work / SYNC_DELAY_FILE).write_text(str(delay_ms))
    yield f"each takes {delay_ms} ms on nodes {ids}"
    for id in ids:
        (cluster.nodes[id].work / SYNC_DELAY_FILE).unlink()


def _restart_leader(cluster: Nodes, dice: random.Random) -> int:
    id, _ = _leader_and_others(cluster, dice)
    cluster.kill([id])
    cluster.start([id])
    return id


def _leader_and_others(cluster: Nodes, dice: random.Random) -> tuple[int, list[int]]:
    ids, leaders = dice.sample(cluster.present, 3), set()
    with contextlib.suppress(OSError):
        leaders = {place.leader for (topic, _), place in cluster.placements().items() if topic == PLAIN}
    ids.sort(key=lambda id: id not in leaders)
    return ids[0], ids[1:]


OF_NETWORK = {"partition": partition, "one-way-partition": one_way_partition, "controller-partition": controller_partition,
              "lost-responses": lost_responses, "last-replica-kill": last_replica_kill, "dead-connections": dead_connections}
OF_NAMES = {"slow-resolver": slow_resolver, "silent-resolver": silent_resolver, "new-address": new_address}
FAULTS = {"kill": kill, "pause": pause, "rolling-restart": rolling_restart, **OF_NETWORK, "clock-step": clock_step,
          "reassignment": reassignment, "power-cut": power_cut, "slow-syncs": slow_syncs, **OF_NAMES}
# The cluster must recover while these last. Their end, or a later restart, would hide that it does not.
LASTING = ("dead-connections", "slow-resolver", "new-address")
# They need nodes that run under faketime or sync every record. Even seeds leave them out, so that ordinary nodes are tested too.
OF_ODD_SEEDS = ("clock-step", "power-cut")


def draw(seed: int, has_names: bool) -> list[str]:
    return [name for name in random.Random(seed).sample([*FAULTS], len(FAULTS))
            if (seed % 2 or name not in OF_ODD_SEEDS) and (has_names or name not in OF_NAMES)]
