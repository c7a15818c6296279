"""A line with a delay inside the run's own network namespace. A TUN device needs no netem, which many kernels lack.

Each packet to FAR_ADDRESS comes back with source and destination exchanged, which changes no checksum. So a connection to FAR_ADDRESS
reaches a listener on NEAR_ADDRESS, and TCP sees the real round trip.
"""
import collections
import contextlib
import fcntl
import functools
import os
import select
import socket
import struct
import threading
import time

from . import network

NEAR_ADDRESS, FAR_ADDRESS = "192.0.2.1", "192.0.2.2"
ROUND_TRIP_SECONDS = 0.020
DEVICE, MTU = "distance", 9000
TUNSETIFF, IFF_TUN, IFF_NO_PI = 0x400454CA, 0x1, 0x1000


@functools.cache
def open_line() -> None:
    """The line lasts as long as this process."""
    network.require_own_namespace("a line with a delay")
    device = os.open("/dev/net/tun", os.O_RDWR | os.O_NONBLOCK)
    fcntl.ioctl(device, TUNSETIFF, struct.pack("16sH22x", DEVICE.encode(), IFF_TUN | IFF_NO_PI))
    network.ip(f"address add {NEAR_ADDRESS}/24 dev {DEVICE}", f"link set {DEVICE} up mtu {MTU} txqueuelen 10000")
    threading.Thread(target=_return_packets, args=(device,), daemon=True).start()


def _return_packets(device: int) -> None:
    under_way: collections.deque[tuple[float, bytes]] = collections.deque()
    far = socket.inet_aton(FAR_ADDRESS)
    while True:
        select.select([device], [], [], max(0.0, under_way[0][0] - time.monotonic()) if under_way else None)
        with contextlib.suppress(BlockingIOError):
            while packet := os.read(device, MTU):
                if packet[16:20] == far:
                    under_way.append((time.monotonic() + ROUND_TRIP_SECONDS / 2, packet[:12] + far + packet[12:16] + packet[20:]))
        while under_way and under_way[0][0] <= time.monotonic():
            os.write(device, under_way.popleft()[1])
