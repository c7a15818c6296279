"""Two name servers on the router. In the round's mount namespace they replace the machine's, with the C library's default timeouts."""
import contextlib
import pathlib
import socket
import struct
import threading
from collections.abc import Iterator

from drill.stage import works_isolated

from .network import Network, run

RECORD_TYPES = {socket.AF_INET: 1, socket.AF_INET6: 28}
HEADER_BYTES, NO_ERROR, NO_SUCH_NAME, NAME_OF_QUESTION, TTL_SECONDS = 12, 0x8180, 0x8183, 0xC00C, 1
# The machine's nscd would answer from outside the namespaces.
MOUNTS = ("for file in hosts resolv.conf nsswitch.conf; do touch $file && mount --bind $file /etc/$file || exit; done && "
          "if [ -d /run/nscd ]; then mount -t tmpfs none /run/nscd; fi")


def is_possible() -> bool:
    return works_isolated(MOUNTS)


def name_of(id: int) -> str:
    return f"node{id}.test"


class Resolver:
    def __init__(self, network: Network, work: pathlib.Path) -> None:
        family = network.families[0]
        self._network, self._servers = network, [family.address(53, host) for host in (1, 2)]
        self._silent: list[str] = []
        (work / "hosts").write_text(f"127.0.0.1 localhost {socket.gethostname()}\n")
        (work / "resolv.conf").write_text("search .\n" + "".join(f"nameserver {server}\n" for server in self._servers))
        (work / "nsswitch.conf").write_text("hosts: files dns\n")
        run(*(f"ip address add {server} dev lo{' nodad' * (':' in server)}" for server in self._servers), f"cd '{work}'", MOUNTS)
        for server in self._servers:
            listener = socket.socket(family.number, socket.SOCK_DGRAM)
            listener.bind((server, 53))
            threading.Thread(target=self._serve, args=(listener, server), daemon=True).start()

    @contextlib.contextmanager
    def silencing(self, count: int) -> Iterator[None]:
        """So many servers ignore the nodes. The clients still get answers, because their resolvers are not under test."""
        self._silent = self._servers[:count]
        yield
        self._silent = []

    def _serve(self, listener: socket.socket, server: str) -> None:
        while True:
            query, sender = listener.recvfrom(512)
            if server not in self._silent or sender[0] in self._servers:
                listener.sendto(self._answer(query), sender)

    def _answer(self, query: bytes) -> bytes:
        at, labels = HEADER_BYTES, []
        while length := query[at]:
            labels.append(query[at + 1:at + 1 + length].decode().lower())
            at += 1 + length
        record_type, = struct.unpack_from(">H", query, at + 1)
        ids = [id for id in self._network.hosts if name_of(id) == ".".join(labels)]
        found = [socket.inet_pton(family.number, address) for id in ids
                 for family, address in zip(self._network.families, self._network.addresses(id))
                 if RECORD_TYPES[family.number] == record_type]
        header = query[:2] + struct.pack(">5H", NO_ERROR if ids else NO_SUCH_NAME, 1, len(found), 0, 0)
        records = (struct.pack(">3HIH", NAME_OF_QUESTION, record_type, 1, TTL_SECONDS, len(address)) + address for address in found)
        return header + query[HEADER_BYTES:at + 5] + b"".join(records)
