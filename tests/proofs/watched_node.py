"""A node of the folder BROKER_HOME on loopback, with its HTTP endpoint. Ports begin at FIRST_PORT (26000)."""
import atexit
import gzip
import http.client
import os
import pathlib
import shutil
import socket
import struct
import subprocess
import tempfile
import time

from containers import run, wait_for

FIRST_PORT = int(os.environ.get("FIRST_PORT", 26000))
WORK = pathlib.Path(tempfile.mkdtemp(prefix="watched-"))
atexit.register(shutil.rmtree, WORK)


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


def text(value):
    return struct.pack(">h", len(value.encode())) + value.encode()


class Node:
    def __init__(self, node_id, voters, *properties, home=None, more_listeners=()):
        self.id, self.process = node_id, None
        self.program = pathlib.Path(home or os.environ["BROKER_HOME"]) / "kafka-broker"
        self.port, self.http = FIRST_PORT + 10 * node_id, FIRST_PORT + 10 * node_id + 2
        self.address, self.file = f"127.0.0.1:{self.port}", WORK / f"{node_id}.properties"
        self.file.write_text("\n".join([
            "process.roles=broker,controller", f"node.id={node_id}", f"log.dirs={WORK}/{node_id}", "controller.listener.names=CONTROLLER",
            "listeners=" + ",".join([f"PLAINTEXT://{self.address}", f"CONTROLLER://127.0.0.1:{self.port + 1}", *more_listeners]),
            f"http.listener=127.0.0.1:{self.http}",
            "controller.quorum.voters=" + ",".join(f"{one}@127.0.0.1:{FIRST_PORT + 10 * one + 1}" for one in voters),
            f"default.replication.factor={len(voters)}", f"offsets.topic.replication.factor={len(voters)}", *properties]))
        run(self.program, "storage", "format", "-t", "MkU3OEVBNTcwNTJENDM2Qg", "-c", self.file)

    def start(self):
        self.process = start(self.program, "start", self.file, log=self.id)

    def await_answer(self):
        """Waits, closely, for the first answer to ApiVersions."""
        while True:
            try:
                return self.call(18, 0, [b""])
            except ConnectionError:
                assert self.process.poll() is None, self.log()
                time.sleep(0.001)

    def stop(self):
        self.process.terminate()
        self.process.wait()

    def log(self):
        return (WORK / f"{self.id}.log").read_text()

    def tool(self, name, arguments):
        return run(self.program, name, "--bootstrap-server", self.address, *arguments.split())

    def series(self, path="/metrics"):
        samples = [line.rsplit(" ", 1) for line in get(self.http, path)[1].split("\n") if line and line[0] != "#"]
        values = {name: float(value) for name, value in samples}
        assert len(values) == len(samples), f"a series of {path} comes twice"
        return values

    def call(self, api, version, bodies):
        """Sends requests on one connection and gives their answers."""
        with socket.create_connection(("127.0.0.1", self.port)) as connection, connection.makefile("rb") as stream:
            answers = []
            for body in bodies:
                connection.sendall(struct.pack(">ihhih", 10 + len(body), api, version, 0, -1) + body)
                answers.append(stream.read(*struct.unpack(">i", stream.read(4))))
            return answers


def commit(nodes, groups, topic, partitions, offset):
    """Commits an offset for the first partitions of a topic, for groups that one of the nodes coordinates."""
    offsets = text(topic) + struct.pack(">i", partitions) + b"".join(struct.pack(">iqh", one, offset, 0) for one in range(partitions))
    requests = [text(group) + struct.pack(">ihqi", -1, 0, -1, 1) + offsets for group in groups]
    nodes[0].call(10, 0, [text(groups[0])])
    wait_for("commits", lambda: any(all(answer.endswith(b"\0\0") for answer in node.call(8, 2, requests)) for node in nodes))
