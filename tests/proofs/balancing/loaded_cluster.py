"""The cluster, the tools and the load of a scenario. Node 1 has the ports 27110 (clients), 27111 (controllers) and 27114 (HTTP)."""
import collections
import contextlib
import os
import pathlib
import re
import socket
import subprocess
import tempfile
from collections.abc import Callable

from harness.nodes import Node, wait_until

SERVERS = "127.0.0.1:27110,127.0.0.1:27120,127.0.0.1:27130"


def port_of(node: int) -> int:
    return 27100 + 10 * node


def ours(line: str) -> list[str]:
    tool, *words = line.split()
    return [f"{os.environ['BROKER_HOME']}/kafka-broker", tool, "--bootstrap-server", SERVERS, *words]


def witness(line: str) -> list[str]:
    tool, *words = line.split()
    return [f"{os.environ['KAFKA_HOME']}/bin/kafka-{tool}.sh", *words, "--bootstrap-server", SERVERS]


def http(node: int, path: str, *options: str) -> list[str]:
    return ["curl", "-sf", *options, f"127.0.0.1:{port_of(node) + 4}{path}"]


def run(command: list[str]) -> str:
    result = subprocess.run(command, capture_output=True, text=True)
    assert result.returncode == 0, result
    return result.stdout


def prints(pattern: str, command: list[str]) -> re.Match[str] | None:
    """The command may fail."""
    return re.search(pattern, subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True).stdout, re.DOTALL)


def lacks(pattern: str, command: list[str]) -> bool:
    """False if the command fails."""
    result = subprocess.run(command, capture_output=True, text=True)
    return result.returncode == 0 and not re.search(pattern, result.stdout)


def until(what: str, holds: Callable[[], object]) -> None:
    wait_until(what, holds, seconds=300, interval=0.5)


def until_prints(pattern: str, command: list[str]) -> None:
    until(f"{command} prints {pattern}", lambda: prints(pattern, command))


def until_lacks(pattern: str, command: list[str]) -> None:
    until(f"{command} does not print {pattern}", lambda: lacks(pattern, command))


def until_ready(*nodes: int) -> None:
    for node in nodes:
        until_prints("200$", http(node, "/health/ready", "-w", "%{http_code}"))


def until_listening(*controllers: int) -> None:
    """Apache Kafka has no health route, and may not log its start."""
    def listens(node: int) -> bool:
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", port_of(node) + 1)) == 0

    until(f"the controllers {controllers} listen", lambda: all(map(listens, controllers)))


class LoadedCluster(contextlib.ExitStack):
    """At the end its processes are killed, and its volumes and files removed."""

    def __init__(self) -> None:
        super().__init__()
        self.work = pathlib.Path(self.enter_context(tempfile.TemporaryDirectory()))
        self.nodes: dict[int, Node] = {}
        self.clients: dict[str, subprocess.Popen[bytes]] = {}
        # For every later start of a node.
        self.properties: list[str] = []
        self._brokers = self._voters = range(0)

    def mount(self, name: object, megabytes: int) -> None:
        run(["mount", "--mkdir", "-t", "tmpfs", "-o", f"size={megabytes}m", "tmpfs", f"{self.work}/{name}"])
        self.callback(run, ["umount", f"{self.work}/{name}"])

    def begin(self, count: int, *properties: str, controllers_home: str | None = None) -> None:
        """Starts brokers, and creates the topic orders. {rack} in a property is 0, 1 or 2. Up to three of the brokers are voters, or else
        three further nodes of controllers_home."""
        self.properties, self._brokers = list(properties), range(1, count + 1)
        self._voters = range(count + 1, count + 4) if controllers_home else self._brokers[:3]
        if controllers_home:
            self.start(*self._voters, home=controllers_home)
            until_listening(*self._voters)
        self.start(*self._brokers)
        until_ready(*self._brokers)
        run(ours(f"topics --create --topic orders --partitions 24 --replication-factor {min(count, 3)}"))

    def start(self, *numbers: int, home: str | None = None) -> None:
        for number in numbers:
            node = self.nodes.get(number) or self._add(number)
            node.set(*(line.format(rack=(number - 1) % 3) for line in self.properties))
            node.format("--ignore-formatted")
            node.spawn(home, KAFKA_OPTS="-XX:TieredStopAtLevel=1" if home else "")

    def until_logged(self, number: int, pattern: str) -> None:
        until(f"node {number} logs {pattern}", lambda: re.search(pattern, self.nodes[number].log()))

    def begin_client(self, name: str, command: list[str]) -> subprocess.Popen[bytes]:
        with open(self.work / name, "wb") as output:
            client = self.clients[name] = self.enter_context(subprocess.Popen(command, stdout=output, stderr=subprocess.DEVNULL))
        self.callback(client.kill)
        return client

    def printed(self, name: str, pattern: str) -> list[str]:
        return re.findall(pattern, (self.work / name).read_text())

    def until_more(self, name: str, pattern: str, count: int = 1) -> None:
        wanted = len(self.printed(name, pattern)) + count
        until(f"{name} prints {pattern}", lambda: len(self.printed(name, pattern)) >= wanted)

    def errors(self, name: str = "load") -> dict[str, int]:
        return dict(collections.Counter(self.printed(name, r'send_error.*"exception":"[^"]*\.(\w+)"')))

    def begin_load(self, name: str = "load", properties: str = "") -> None:
        """Kafka's verifiable producer, on all partitions. It sets retries=0 unless the properties say otherwise."""
        (self.work / f"{name}.properties").write_text(properties)
        self.begin_client(name, witness("verifiable-producer --topic orders --acks -1 --throughput 200 --repeating-keys 200 "
                                        f"--value-prefix {len(self.clients) + 1} --command-config {self.work}/{name}.properties"))
        self.until_more(name, "send_success")

    def end_load(self, *others: str) -> None:
        """Stops the producers. Each acknowledged record must be there exactly once."""
        for name in "load", *others:
            self.until_more(name, "send_success")
            self._stop_client(name)
        records = sum(int(line.split(":")[2]) for line in run(ours("get-offsets --topic orders")).split())
        read = collections.Counter(
            run(witness(f"console-consumer --topic orders --from-beginning --max-messages {records} --timeout-ms 60000")).splitlines())
        for name in "load", *others:
            acknowledged = self.printed(name, r'send_success.*"value":"([0-9.]*)"')
            assert {read[value] for value in acknowledged} == {1}, "acknowledged records are missing or repeated"
            print(f"{name}: {len(acknowledged)} records acknowledged and read once; errors: {self.errors(name) or 'none'}")

    def begin_group(self) -> None:
        """Kafka's verifiable consumer, which commits after each poll."""
        self.begin_client("group", witness("verifiable-consumer --topic orders --group-id shop"))
        self.until_more("group", "offsets_committed")

    def end_group(self) -> None:
        self.until_more("group", "offsets_committed")
        assert not (failed := self.printed("group", '(?m)^.*"success":false.*')), f"commits have failed: {failed}"
        print(f"{len(self.printed('group', 'offsets_committed'))} commits, none failed")
        self._stop_client("group")

    def _stop_client(self, name: str) -> None:
        self.clients[name].terminate()
        self.clients[name].wait()

    def _add(self, number: int) -> Node:
        node = self.nodes[number] = Node(os.environ["BROKER_HOME"], number, port_of(number), self.work / f"node-{number}")
        self.callback(node.kill)
        node.set("controller.quorum.voters=" + ",".join(f"{voter}@127.0.0.1:{port_of(voter) + 1}" for voter in self._voters),
                 f"log.dirs={self.work}/{number}", f"http.listener=127.0.0.1:{node.port + 4}", "min.insync.replicas=2",
                 "offsets.topic.num.partitions=3", "balance.disk.percent=100")
        if number not in self._voters:
            node.set("process.roles=broker", f"listeners=PLAINTEXT://{node.address}")
        elif number not in self._brokers:
            node.set("process.roles=controller", f"listeners=CONTROLLER://127.0.0.1:{node.port + 1}")
        return node
