"""What proofs add to the launcher of the benchmarks: a directory, other programs, a node's HTTP endpoint. Ports begin at FIRST_PORT."""
import atexit
import gzip
import http.client
import os
import pathlib
import shutil
import signal
import struct
import subprocess
import sys
import tempfile

from containers import run

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "benchmarks"))

from harness.nodes import Node, wait_until  # noqa: E402
from harness.wire import Client, string  # noqa: E402

FIRST_PORT = int(os.environ.get("FIRST_PORT", 26000))
WORK = pathlib.Path(tempfile.mkdtemp(prefix="proof-"))
atexit.register(lambda: os.environ.get("KEEP") or shutil.rmtree(WORK))
signal.signal(signal.SIGTERM, signal.default_int_handler)


def until(what, condition):
    return wait_until(what, condition, seconds=180, interval=0.2)


def start(*command, log="others", **options):
    """Starts a program that ends with this one at the latest."""
    with open(WORK / f"{log}.log", "ab") as output:
        process = subprocess.Popen([str(word) for word in command], stdout=output, stderr=output, **options)
    atexit.register(lambda: (process.kill(), process.wait()))
    return process


def get(port, path):
    """Status and text of a page; None and nothing when nobody answers."""
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=30)
    try:
        connection.request("GET", path, headers={"Accept-Encoding": "gzip"})
        answer = connection.getresponse()
        body = answer.read()
        return answer.status, (gzip.decompress(body) if answer.getheader("Content-Encoding") else body).decode()
    except ConnectionError:
        return None, ""
    finally:
        connection.close()


class WatchedNode(Node):
    """A formatted node of the folder BROKER_HOME. Its ports are PLAINTEXT, CONTROLLER, any further listener, and HTTP."""

    def __init__(self, node_id, voters, *properties, home=None, more_listeners=()):
        super().__init__(home or os.environ["BROKER_HOME"], node_id, FIRST_PORT + 10 * node_id, WORK / str(node_id))
        self.program, self.http = self.home / "kafka-broker", self.port + 2 + max(1, len(more_listeners))
        self.listen("PLAINTEXT", "CONTROLLER", *more_listeners)
        self.set(f"http.listener=127.0.0.1:{self.http}",
                 "controller.quorum.voters=" + ",".join(f"{voter}@127.0.0.1:{FIRST_PORT + 10 * voter + 1}" for voter in voters),
                 f"default.replication.factor={len(voters)}", f"offsets.topic.replication.factor={len(voters)}", *properties)
        self.format()

    def tool(self, name, arguments):
        return run(self.program, name, "--bootstrap-server", self.address, *arguments.split())

    def series(self, path="/metrics"):
        samples = [line.rsplit(" ", 1) for line in get(self.http, path)[1].split("\n") if line and line[0] != "#"]
        values = {name: float(value) for name, value in samples}
        assert len(values) == len(samples), f"a series of {path} comes twice"
        return values


def tls_properties():
    """For the listener SSL. Clients trust WORK/certificate.pem."""
    run("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=127.0.0.1", "-addext", "subjectAltName=IP:127.0.0.1",
        "-keyout", WORK / "key.pem", "-out", WORK / "certificate.pem")
    (WORK / "store.pem").write_text((WORK / "key.pem").read_text() + (WORK / "certificate.pem").read_text())
    return "ssl.keystore.type=PEM", f"ssl.keystore.location={WORK}/store.pem"


def commit(nodes, groups, topic, partitions, offset):
    """Commits an offset for the first partitions of a topic, for groups that one of the nodes coordinates."""
    offsets = string(topic) + struct.pack(">i", partitions) + b"".join(struct.pack(">iqh", one, offset, 0) for one in range(partitions))

    def commits_all(node):
        with Client(node.port) as client:
            client.coordinator(0, groups[0])
            return all(client.call(8, 2, string(group) + struct.pack(">ihqi", -1, 0, -1, 1) + offsets)[-2:] == bytes(2) for group in groups)

    until("commits", lambda: any(map(commits_all, nodes)))
