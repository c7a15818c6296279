"""Sets nodes and clients up with the files of `kafka-broker cluster init`. Apache Kafka runs with them too."""
import pathlib
import re
import ssl
import subprocess

from harness.nodes import Node

from .clients import CONFLUENT, JAVA

CLIENT_PORT, NODE_PORT = 9092, 9094


class ClusterFiles:
    def __init__(self, home: str, directory: pathlib.Path, hosts: dict[int, str]) -> None:
        subprocess.run([f"{home}/kafka-broker", "cluster", "init", *hosts.values(), "--dir", directory],
                       stdout=subprocess.DEVNULL, check=True)
        self._directory, self._folders = directory, {id: directory / host for id, host in hosts.items()}
        # The suite's own requests go to the listener for nodes, which needs no SCRAM client.
        self.tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        self.tls.load_verify_locations(directory / "ca.pem")
        self.tls.load_cert_chain(self._folders[1] / "node.pem")

    def install(self, node: Node) -> None:
        """As `nodes install` does, but without a service, and with the node's own directories."""
        folder = self._folders[node.id]
        properties = _read(node.file) | _read(folder / "server.properties") | {"log.dirs": _read(node.file)["log.dirs"]}
        del properties["controller.quorum.voters"]
        node.file.write_text("".join(f"{name}={value.replace('/etc/kafka', str(folder))}\n" for name, value in properties.items()))
        first = _read(folder / "first-start.properties")
        node.format("--initial-controllers", first["voters"], "--add-scram", first["administrator"], cluster_id=first["cluster.id"])

    def of_clients(self) -> dict[str, str]:
        """The administrator's properties for each library, each as one word."""
        return {library: " ".join(f"{name}={value}".replace(" ", r"\u0020") for name, value in _read(self._directory / file).items())
                for library, file in ((JAVA, "admin.properties"), (CONFLUENT, "admin.librdkafka.properties"))}


def _read(file: pathlib.Path) -> dict[str, str]:
    return dict(re.findall(r"^([^#=\n]+)=(.*)", re.sub(r"\\\n *", "", file.read_text()), re.MULTILINE))
