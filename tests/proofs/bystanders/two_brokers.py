"""A second, new cluster of two brokers and a voter that is only a controller. No third broker will ever come."""
import contextlib
import dataclasses
import pathlib
import shutil

from drill.cluster import Cluster, Site
from drill.history import History
from faults.clients import Library, Recorder, Session
from faults.history import Record

# Just below the minute after which a Java producer gives up by default, and at which the test gives up a call.
TIMEOUT_MS = 50_000


class TwoBrokers(History):
    @property
    def brokers(self) -> tuple[int, ...]:
        return 1, 2


def refuses_first_write(site: Site, library: Library, recorder: Recorder, output: pathlib.Path) -> bool:
    """Whether a producer fails to write to a topic that is created automatically, with the default replication factor."""
    (work := pathlib.Path(site.work, "two-brokers")).mkdir()
    cluster = Cluster(TwoBrokers("three voters", (), ()), dataclasses.replace(site, work=str(work), has_volumes=False))
    for node in cluster.nodes.values():
        node.set("auto.create.topics.enable=true", "broker.session.timeout.ms=18000")
    try:
        cluster.start(cluster.present)
        cluster.nodes[1].wait_for_brokers(2)
        with contextlib.closing(Session(library, recorder, "First producer", "")) as session:
            session.require("producer", detail=f"bootstrap.servers={cluster.nodes[1].address} message.timeout.ms={TIMEOUT_MS}")
            return not session.call("send", [Record("first-0", -1, "1", "v1")]).is_ok
    finally:
        cluster.kill(cluster.present)
        for node in cluster.nodes.values():
            shutil.copy(node.work / "output.log", output / f"two-brokers-{node.work.name}.log")
