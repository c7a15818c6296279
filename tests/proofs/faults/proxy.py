"""A transparent proxy on the router, as in a service mesh. It is there only during its fault, because it hides refused connections."""
import contextlib
import select
import socket
import threading
import time

from .network import Family

# IP_TRANSPARENT and IPV6_TRANSPARENT let a socket answer for the address of another machine.
TRANSPARENT = {socket.AF_INET: (socket.IPPROTO_IP, 19), socket.AF_INET6: (socket.IPPROTO_IPV6, 75)}
POLL_SECONDS = 0.2


class Proxy:
    def __init__(self, families: list[Family], ports: set[int]) -> None:
        self._is_closed = False
        self._last_used: dict[socket.socket, float] = {}
        self._dead: set[socket.socket] = set()
        self._listeners = [socket.create_server(("", port), family=family.number) for family in families for port in ports]
        for listener in self._listeners:
            listener.setsockopt(*TRANSPARENT[listener.family], 1)
        self._acceptor = threading.Thread(target=self._accept, daemon=True)
        self._acceptor.start()

    def lose_connections(self, idle_seconds: float) -> int:
        """Those that have been idle for so long stay open and take bytes, but pass nothing on. Returns their number."""
        self._dead = {caller for caller, used in self._last_used.copy().items() if time.monotonic() - used >= idle_seconds}
        return len(self._dead)

    def close(self) -> None:
        self._is_closed = True
        self._acceptor.join()
        for listener in self._listeners:
            listener.close()

    def _accept(self) -> None:
        while not self._is_closed:
            for listener in select.select(self._listeners, [], [], POLL_SECONDS)[0]:
                threading.Thread(target=self._relay, args=(listener.accept()[0],), daemon=True).start()

    def _relay(self, caller: socket.socket) -> None:
        with contextlib.suppress(OSError), caller, socket.create_connection(caller.getsockname()[:2]) as target:
            for side in caller, target:
                side.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            while not self._is_closed:
                for source in select.select([caller] if caller in self._dead else [caller, target], [], [], POLL_SECONDS)[0]:
                    if not (content := source.recv(1 << 16)):
                        raise ConnectionResetError
                    self._last_used[caller] = time.monotonic()
                    if caller not in self._dead:
                        (target if source is caller else caller).sendall(content)
        self._last_used.pop(caller, None)
