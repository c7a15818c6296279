"""The run's own network namespace: the same congestion control for both brokers, and ports that get no packets.

Our broker selects Reno for loopback connections, and Kafka takes the system's default. In a network namespace of our own that default
can be Reno too, for brokers and clients alike. It also keeps the benchmark's ports apart from everything else on the machine.
"""
import contextlib
import ctypes
import fcntl
import functools
import os
import pathlib
import socket
import struct
import subprocess
from collections.abc import Iterator

from .model import BenchmarkError

OURS = "reno"
DEFAULT = pathlib.Path("/proc/sys/net/ipv4/tcp_congestion_control")
CLONE_NEWUSER, CLONE_NEWNET = 0x10000000, 0x40000000
SIOCSIFFLAGS, IFF_UP = 0x8914, 0x1
SILENT_TABLE = 7
NAMESPACE = pathlib.Path("/proc/self/ns/net")
# The parent's would not do, because the parent may end during a run of an hour.
FIRST_NAMESPACE = NAMESPACE.resolve().name


def equalize_congestion_control() -> str:
    """Moves this process into a new namespace where the system allows it. Returns the congestion control that Kafka will get.

    The process must not have started a thread yet.
    """
    # There is no way back from a namespace in which a later step is refused, so a child tries first.
    child = os.fork()
    if child == 0:
        try:
            _enter_namespace()
        except OSError:
            os._exit(1)
        os._exit(0)
    if os.waitpid(child, 0)[1] == 0:
        _enter_namespace()
    return DEFAULT.read_text().strip() if DEFAULT.exists() else "unknown"


def require_own_namespace(purpose: str) -> None:
    if NAMESPACE.resolve().name == FIRST_NAMESPACE:
        raise BenchmarkError(f"{purpose} needs a network namespace of its own, and so root or user namespaces")


def ip(*commands: str) -> None:
    subprocess.run(["ip", "-batch", "-"], input="\n".join(commands) + "\n", text=True, check=True)


@contextlib.contextmanager
def dropping(ports: range) -> Iterator[None]:
    """Packets to these ports go to a device that nobody reads. A blackhole route would fail the sender's calls at once."""
    _add_silent_device()
    ip(f"rule add pref 1 ipproto tcp dport {ports[0]}-{ports[-1]} lookup {SILENT_TABLE}")
    try:
        yield
    finally:
        ip("rule del pref 1")


@functools.cache
def _add_silent_device() -> None:
    require_own_namespace("a node that vanishes")
    # The rule for local addresses moves behind the one that drops.
    ip("tuntap add silent mode tun", "link set silent up", f"route add default dev silent table {SILENT_TABLE}",
       "rule add pref 100 lookup local", "rule del pref 0")
    pathlib.Path("/proc/sys/net/ipv4/conf/silent/route_localnet").write_text("1")


def _enter_namespace() -> None:
    user, group = os.geteuid(), os.getegid()
    unshare = ctypes.CDLL(None, use_errno=True).unshare
    if unshare(CLONE_NEWNET) != 0:
        if unshare(CLONE_NEWUSER | CLONE_NEWNET) != 0:
            raise OSError(ctypes.get_errno(), "unshare")
        for name, text in ("setgroups", "deny"), ("uid_map", f"{user} {user} 1"), ("gid_map", f"{group} {group} 1"):
            pathlib.Path("/proc/self", name).write_text(text)
    with socket.socket() as control:
        fcntl.ioctl(control, SIOCSIFFLAGS, struct.pack("16sH22x", b"lo", IFF_UP))
    DEFAULT.write_text(OURS)
