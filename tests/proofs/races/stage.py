"""Three real nodes with two log directories each, whose fsyncs can be slowed down."""
import contextlib
import pathlib
import signal
import time
from collections.abc import Sequence

from drill.client import TIMEOUT_MS
from faults.machine import build_slow_syncs
from harness.model import BenchmarkError
from harness.nodes import PORTS_PER_NODE, Node, wait_until

from .requests import Requests

NODES = (1, 2, 3)
DIRECTORIES = ("first", "second")
STOP_SECONDS = 120
# Background work that takes minutes by default must meet the requests within a round.
PROPERTIES = """auto.create.topics.enable=false http.listener= offsets.topic.num.partitions=2 transaction.state.log.num.partitions=2
    log.initial.task.delay.ms=0 log.retention.check.interval.ms=300 log.cleaner.backoff.ms=300 log.segment.delete.delay.ms=500
    log.cleaner.dedupe.buffer.size=4194304 log.flush.offset.checkpoint.interval.ms=1000 replica.lag.time.max.ms=5000
    replica.high.watermark.checkpoint.interval.ms=1000 log.flush.start.offset.checkpoint.interval.ms=1000 replica.fetch.backoff.ms=100
    transaction.abort.timed.out.transaction.cleanup.interval.ms=1000 initial.broker.registration.timeout.ms=600000
    log.index.interval.bytes=0""".split()


class Stage:
    def __init__(self, home: pathlib.Path, port: int, work: pathlib.Path, properties: Sequence[str] = ()) -> None:
        self.nodes = {id: Node(home, id, port + PORTS_PER_NODE * (id - 1), work / f"node-{id}") for id in NODES}
        self.violations: list[str] = []
        voters = ",".join(f"{node.id}@127.0.0.1:{node.port + 1}" for node in self.nodes.values())
        for node in self.nodes.values():
            directories = ",".join(str(node.work / name) for name in DIRECTORIES)
            node.set(*PROPERTIES, *properties, f"controller.quorum.voters={voters}", f"log.dirs={directories}")
            node.format()
            node.launcher = ["env", f"SYNC_DELAY_FILE={node.work / 'fsync-delay'}", f"LD_PRELOAD={build_slow_syncs()}"]

    def start(self) -> None:
        for node in self.nodes.values():
            node.spawn()
        for node in self.nodes.values():
            node.wait_for_brokers(len(NODES))

    def connect(self, id: int, timeout_ms: int = TIMEOUT_MS) -> Requests:
        return Requests(self.nodes[id].port, timeout_ms)

    def delay_fsyncs(self, id: int, milliseconds: int, part_of_path: str = "") -> None:
        (self.nodes[id].work / "fsync-delay").write_text(f"{milliseconds} {part_of_path}")

    def stop(self, ids: Sequence[int], is_killed: bool = False) -> list[Node]:
        """Returns the nodes that it has stopped. One that has ended by itself is not among them, so it stays down and is noticed."""
        running = [self.nodes[id] for id in ids if self.nodes[id].is_running]
        for node in running:
            node.send_signal(signal.SIGKILL if is_killed else signal.SIGTERM)
        for node in running:
            try:
                node.wait_for_exit(STOP_SECONDS)
                # A node that is still starting has no handler for the signal yet.
                if not is_killed and node.process and node.process.returncode not in (0, 128 + signal.SIGTERM, -signal.SIGTERM):
                    self.violations.append(f"node {node.id} exits with {node.process.returncode} after SIGTERM")
            except BenchmarkError:
                self.violations.append(f"node {node.id} does not stop within {STOP_SECONDS} s")
                node.kill()
        return running

    def restart(self, ids: Sequence[int], is_killed: bool, down_seconds: float) -> None:
        stopped = self.stop(ids, is_killed)
        time.sleep(down_seconds)
        for node in stopped:
            node.spawn()
        # A signal that arrives before the node has its handler would be a kill. The rules judge a node that does not come up.
        for node in stopped:
            with contextlib.suppress(BenchmarkError):
                wait_until("the node serves", lambda: not node.is_running or self._serves(node.id), seconds=20, interval=0.1)

    def _serves(self, id: int) -> bool:
        with contextlib.suppress(OSError), self.connect(id) as client:
            return client.broker_count() > 0
        return False
