"""The drill's three nodes, with the addresses and the security of the round, and with what groups need."""
import pathlib
import socket
import ssl
import struct

from drill.client import TIMEOUT_MS, TOPIC_ALREADY_EXISTS, Client, Refused, array
from drill.cluster import Cluster, Site, until
from drill.history import History
from harness.nodes import Node
from harness.wire import BATCH, string

from .history import COMPACTED, TOPICS, WIDTH, Plan
from .network import V4, V6, Network
from .resolver import Resolver, name_of
from .security import CLIENT_PORT, NODE_PORT, ClusterFiles
from .surroundings import IPV4, IPV6, NAMES, SECURED
from .workload import SHARE_GROUP

PROPERTIES = """
    offsets.topic.num.partitions=3 transaction.state.log.num.partitions=3 share.coordinator.state.topic.num.partitions=1
    group.initial.rebalance.delay.ms=0 group.consumer.min.heartbeat.interval.ms=1000 group.consumer.heartbeat.interval.ms=1000
    group.consumer.min.session.timeout.ms=8000 group.consumer.session.timeout.ms=8000 group.share.min.heartbeat.interval.ms=1000
    group.share.heartbeat.interval.ms=1000 group.share.min.session.timeout.ms=8000 group.share.session.timeout.ms=8000
    group.share.record.lock.duration.ms=15000 group.share.delivery.count.limit=10 leader.imbalance.check.interval.seconds=5
    initial.broker.registration.timeout.ms=600000 log.roll.ms=15000 log.cleaner.min.cleanable.ratio=0.01""".split()
GROUP_RESOURCE = b"\x20"


class Admin(Client):
    def __init__(self, host: str, port: int, tls: ssl.SSLContext | None) -> None:
        self.client_id, self.socket = "faults", socket.create_connection((host, port), TIMEOUT_MS / 1000 + 1)
        if tls:
            self.socket = tls.wrap_socket(self.socket, server_hostname=host)

    def create_if_missing(self, topic: str, replicas: list[list[int]], configs: dict[str, str]) -> None:
        try:
            self.create(topic, replicas, configs)
        except Refused as refusal:
            if refusal.code != TOPIC_ALREADY_EXISTS:
                raise

    def share_from_start(self, group: str) -> None:
        setting = string("share.auto.offset.reset") + b"\0" + string("earliest")
        response = self.ask(44, 0, array([GROUP_RESOURCE + string(group) + array([setting])]) + b"\0")
        response.count(), response.check()

    def reassign(self, topic: str, index: int, replicas: list[int]) -> None:
        """AlterPartitionReassignments v0."""
        partition = bytes([2, len(topic) + 1]) + topic.encode() + struct.pack(">bi", 2, index)
        body = struct.pack(">i", TIMEOUT_MS) + partition + struct.pack(f">b{len(replicas)}i3x", len(replicas) + 1, *replicas)
        if partition + bytes(2) not in self.call(45, 0, body, header_tail=b"\0"):
            raise OSError("the reassignment was refused")


class Nodes(Cluster):
    def __init__(self, site: Site, plan: Plan) -> None:
        history = History("three voters", (), (), syncs_every_record="power-cut" in plan.faults)
        addresses, is_secured, work = plan.surroundings["addresses"], plan.surroundings["security"] == SECURED, pathlib.Path(site.work)
        families = [family for family in {IPV4: [V4], IPV6: [V6], NAMES: [V4, V6]}[addresses] if site.has_volumes and family.is_possible()]
        self.network = Network(families) if families else None
        # Not every librdkafka can verify a server by an IPv6 address, so a secured cluster gets names that have only one.
        self.has_names = addresses == NAMES or addresses == IPV6 and is_secured
        # For SASL, Apache Kafka looks up the name of an address. The machine's resolver cannot answer inside the namespaces.
        self.resolver = Resolver(self.network, work) if self.has_names or is_secured else None
        self.files = ClusterFiles(plan.our_home, work / "cluster", {id: self.host(id) for id in history.nodes}) if is_secured else None
        super().__init__(history, site)
        for node in self.nodes.values():
            node.set(*PROPERTIES, *plan.properties)

    def host(self, id: int) -> str:
        if self.has_names:
            return name_of(id)
        return self.network.addresses(id)[0] if self.network else super().host(id)

    def replication_port(self, id: int) -> int:
        return NODE_PORT if self.files else self.nodes[id].port

    def controller_port(self, id: int) -> int:
        return self.nodes[id].port + 1

    def ports_for_nodes(self, id: int) -> tuple[int, int]:
        return self.replication_port(id), self.controller_port(id)

    def client_properties(self, library: str) -> str:
        if self.files:
            # On a busy machine, a shorter timeout makes all clients repeat their handshakes.
            return "socket.connection.setup.timeout.ms=10000 " + self.files.of_clients()[library]
        return "socket.connection.setup.timeout.ms=3000 bootstrap.servers=" + ",".join(node.address for node in self.nodes.values())

    def _configure(self, node: Node) -> None:
        if self.network:
            self.network.connect(node)
        if self.files:
            node.port = CLIENT_PORT
        super()._configure(node)
        if self.has_names:
            node.set(f"listeners=PLAINTEXT://:{node.port},CONTROLLER://:{node.port + 1}",
                     f"advertised.listeners=PLAINTEXT://{node.address},CONTROLLER://{self.endpoint(node.id, node.port + 1)}")

    def _format(self, node: Node) -> None:
        if self.files:
            self.files.install(node)
        else:
            node.format()

    def _connect(self, id: int) -> Admin:
        return Admin(self.host(id), self.replication_port(id), self.files.tls if self.files else None)

    def create_topics(self) -> bool:
        ids = list(self.nodes)
        with self.client() as admin:
            for topic in TOPICS:
                admin.create_if_missing(topic, [ids[index:] + ids[:index] for index in range(WIDTH)],
                                        {"cleanup.policy": "compact" if topic == COMPACTED else "delete"})
            admin.share_from_start(SHARE_GROUP)
        return True

    def failures(self, topic_prefix: str) -> list[str]:
        """Empty if a topic can be created through each broker and then written, and all replicas are in sync."""
        found = []
        for id in self.nodes:
            topic, step = f"{topic_prefix}-{id}", f"create a topic through node {id}"
            try:
                with self.client(id) as admin:
                    admin.create_if_missing(topic, [[id, *self.nodes.keys() - {id}]], {"retention.ms": "-1"})
                step = f"write to {topic}"
                with self.leader(topic, 0) as leader:
                    leader.produce(topic, 0, BATCH)
            except OSError as error:
                found.append(f"cannot {step} ({error})")
        return found or ([] if until(self.are_in_sync, 0) else ["some replicas are not in the ISR"])

    def are_in_sync(self) -> bool:
        views = (self.placements(id) for id in self.nodes)
        return all(view and all(len(placement.isr) == len(self.nodes) for placement in view.values()) for view in views)
