"""Gives each node a network namespace and a subnet. The round's own namespace has the clients and routes between the nodes.

A router drops packets in silence, as a broken network does. A rule in the sender's namespace would fail its calls at once.
"""
import contextlib
import socket
import subprocess
from collections.abc import Iterator
from typing import NamedTuple

from drill.stage import has_volumes, works_isolated
from harness.nodes import Node

# The last part of the router's address in each subnet.
ROUTER = 254


class Family(NamedTuple):
    number: socket.AddressFamily
    ip: str
    pattern: str
    prefix_bits: int
    # The kernel's settings, for each namespace.
    settings: str

    def address(self, subnet: int, host: int) -> str:
        return self.pattern.format(subnet, host)

    def with_prefix(self, subnet: int, host: int) -> str:
        return f"{self.address(subnet, host)}/{self.prefix_bits}"

    @property
    def routing(self) -> str:
        """The rule for local addresses moves behind those that drop, so that responses to clients can be dropped too."""
        return f"{self.settings} && {self.ip} rule add pref 100 lookup local && {self.ip} rule del pref 0"

    def is_possible(self) -> bool:
        return has_volumes() and works_isolated(
            f"{self.routing} && ip link add eth0 type veth && ip address add {self.with_prefix(1, 1)} dev eth0 && "
            f"{self.ip} rule add ipproto tcp dport 1 blackhole && "
            "touch network && unshare --net=network true && nsenter --net=network true")


V4 = Family(socket.AF_INET, "ip -4", "10.74.{}.{}", 24, "echo 1 > /proc/sys/net/ipv4/ip_forward")
# The search for duplicates would make each new address unusable for a second or two.
V6 = Family(socket.AF_INET6, "ip -6", "fd74:{}::{}", 64,
            "echo 1 > /proc/sys/net/ipv6/conf/all/forwarding && echo 0 > /proc/sys/net/ipv6/conf/default/accept_dad")


class Packets(NamedTuple):
    """From a node into the subnet of a node. In its own subnet it reaches the clients."""

    source: int
    target: int
    ports: int | str = "1-65534"


class Network:
    def __init__(self, families: list[Family]) -> None:
        self.families = families
        # The last part of each node's address.
        self.hosts: dict[int, int] = {}
        run(*(family.routing for family in families))

    def addresses(self, id: int) -> list[str]:
        return [family.address(id, self.hosts.get(id, 1)) for family in self.families]

    def connect(self, node: Node) -> None:
        namespace, link = node.work / "network", f"node{node.id}"
        node.launcher += ["nsenter", f"--net={namespace}"]
        run(f"touch '{namespace}'", f"unshare --net='{namespace}' ip link set lo up")
        run(*(family.settings for family in self.families), on=node)
        run(f"ip link add {link} up type veth peer eth0 netns '{namespace}'",
            *(f"ip address add {family.with_prefix(node.id, ROUTER)} dev {link}" for family in self.families))
        self.give_next_address(node)

    def give_next_address(self, node: Node) -> None:
        self.hosts[node.id] = self.hosts.get(node.id, 0) + 1
        run("ip link set eth0 up", "ip address flush dev eth0 scope global", on=node)
        for family in self.families:
            run(f"ip address add {family.with_prefix(node.id, self.hosts[node.id])} dev eth0",
                f"{family.ip} route replace default via {family.address(node.id, ROUTER)}", on=node)

    def dropping(self, packets: list[Packets]) -> contextlib.AbstractContextManager[None]:
        return self._rules(packets, "blackhole")

    def intercepting(self, packets: list[Packets]) -> contextlib.AbstractContextManager[None]:
        """Delivers them to the router's own sockets."""
        run(*(f"{family.ip} route replace local default dev lo table 1" for family in self.families))
        return self._rules(packets, "lookup 1")

    @contextlib.contextmanager
    def _rules(self, packets: list[Packets], action: str) -> Iterator[None]:
        run(*(f"{family.ip} rule add pref 1 iif node{source} to {family.with_prefix(target, 0)} ipproto tcp dport {ports} {action}"
              for source, target, ports in packets for family in self.families))
        yield
        run(*(f"{family.ip} rule del pref 1" for _ in packets for family in self.families))


def run(*commands: str, on: Node | None = None) -> None:
    launcher = ["nsenter", f"--net={on.work / 'network'}"] if on else []
    subprocess.run([*launcher, "sh", "-c", " && ".join(commands)], check=True)
