"""Gives both brokers the same congestion control.

Our broker selects Reno for loopback connections, and Kafka takes the system's default. In a network namespace of our own that default
can be Reno too, for brokers and clients alike. It also keeps the benchmark's ports apart from everything else on the machine.
"""
import ctypes
import fcntl
import os
import pathlib
import socket
import struct

OURS = "reno"
DEFAULT = pathlib.Path("/proc/sys/net/ipv4/tcp_congestion_control")
CLONE_NEWUSER, CLONE_NEWNET = 0x10000000, 0x40000000
SIOCSIFFLAGS, IFF_UP = 0x8914, 0x1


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
