"""Plays one round in a process of its own: new nodes, the workload, each fault once, and the final read."""
import contextlib
import json
import os
import pathlib
import random
import signal
import subprocess
import sys
import time
from collections.abc import Callable, Iterator

from drill.cluster import Site, until
from harness.cgroups import launcher_in
from harness.clocks import give_own_clock
from harness.nodes import Node

from . import checker, history, machine
from .clients import Library, Recorder
from .facts import Facts
from .faults import FAULTS, LASTING, SYNC_DELAY_FILE, WAIT_SECONDS
from .history import Plan
from .nodes import Nodes
from .surroundings import SMALLEST, SMALLEST_MIB
from .workload import Workload

# A broker's session lasts 3 seconds, a follower may lag for 5, a member's session lasts 8, and a transaction 15.
FAULT_SECONDS, CALM_SECONDS = (4, 6, 8, 11, 20), 3
# How often the next fault does not wait for the replicas to catch up.
HURRY_CHANCE = 1 / 4
PROGRESS_SECONDS = 120


class Play:
    def __init__(self, plan: Plan, site: Site) -> None:
        self.plan, self.recorder = plan, Recorder()
        self.cluster = Nodes(site, plan)
        for node in self.cluster.nodes.values():
            self._set_up_machine(node)

    def _set_up_machine(self, node: Node) -> None:
        plan = self.plan
        node.launcher += ["env", f"DOTNET_PROCESSOR_COUNT={plan.surroundings['processors']}"]
        if plan.cgroups:
            node.launcher += launcher_in(pathlib.Path(plan.cgroups[node.id - 1]))
        elif plan.surroundings["memory"] == SMALLEST:
            # The share of a limit that the runtime would give to the heap.
            node.launcher += ["env", f"DOTNET_GCHeapHardLimit={(SMALLEST_MIB << 20) * 3 // 4:x}"]
        if "clock-step" in plan.faults:
            give_own_clock(node)
        if "slow-syncs" in plan.faults:
            node.launcher += ["env", f"SYNC_DELAY_FILE={node.work / SYNC_DELAY_FILE}",
                              "sh", "-c", 'LD_PRELOAD="$LD_PRELOAD $0" exec "$@"', str(machine.build_slow_syncs())]

    def run(self, output: pathlib.Path) -> None:
        cluster = self.cluster
        cluster.start(cluster.present)
        libraries = [Library(name, command, output) for name, command in self.plan.libraries.items()]
        until(lambda: not cluster.can_serve or cluster.create_topics() and cluster.are_in_sync(), cluster.patience(PROGRESS_SECONDS))
        if not cluster.can_serve or not until(cluster.create_topics, WAIT_SECONDS):
            sys.exit(f"the nodes did not form a cluster with share groups: {cluster.nodes[1].log_tail()[-1000:]}")
        workload = Workload(self.plan, libraries, self.recorder, cluster.client_properties)
        self._note("started", ", ".join(library.version for library in libraries))
        workload.start()
        self._wait_for_no(checker.stuck_clients)
        for place, name in enumerate(self.plan.faults):
            self._inject(name, random.Random(f"{self.plan.seed} {place}"))
        self._note("healed")
        self._wait_for_no(checker.stuck_clients)
        if not until(cluster.are_in_sync, cluster.patience(PROGRESS_SECONDS)):
            self._note("out-of-sync")
        workload.finish()
        self._wait_for_no(checker.unread_records)
        workload.stop()
        for library in libraries:
            library.require_running()
        history.write(output / history.FILE, self.plan, list(self.recorder.operations))

    def _inject(self, name: str, dice: random.Random) -> None:
        fault, seconds = self._note("fault", name), dice.choice(FAULT_SECONDS)
        with contextlib.contextmanager(FAULTS[name])(self.cluster, dice) as detail:
            fault.detail += f": {detail}"
            self.cluster.note(fault.detail)
            if name in LASTING:
                self._wait_for_recovery(name)
            time.sleep(max(0, fault.began + seconds - self.recorder.now()))
        fault.ended = self.recorder.now()
        self.cluster.note(f"end of {name}")
        self._restart_ended_nodes()
        if dice.random() > HURRY_CHANCE:
            until(self.cluster.are_in_sync, self.cluster.patience(WAIT_SECONDS))
            time.sleep(CALM_SECONDS)
            self._restart_ended_nodes()

    def _wait_for_recovery(self, fault: str) -> None:
        def has_recovered() -> bool:
            self._restart_ended_nodes()
            failures[:] = self.cluster.failures(topic_prefix)
            return not failures

        failures, topic_prefix = [], f"{fault}-{next(self.recorder.numbers)}"
        if not until(has_recovered, self.cluster.patience(PROGRESS_SECONDS)):
            self._note("not-recovered", f"during {fault}: {'; '.join(failures)}")

    def _restart_ended_nodes(self) -> None:
        """As a service manager would."""
        for id, node in self.cluster.nodes.items():
            if not node.is_running:
                self._note("exit", f"node {id} has ended with {node.process.returncode}")
                self.cluster.start([id])

    def _wait_for_no(self, check: Callable[[Facts], Iterator[checker.Anomaly]]) -> None:
        """If the time runs out, the history shows the anomaly."""
        def is_gone() -> bool:
            time.sleep(2)
            self._restart_ended_nodes()
            return not any(check(Facts(list(self.recorder.operations))))

        until(is_gone, self.cluster.patience(PROGRESS_SECONDS))

    def _note(self, event: str, detail: str = "") -> history.Operation:
        operation = self.recorder.begin("cluster", event, detail=detail)
        operation.ended = operation.began
        self.cluster.note(f"at {operation.began:.1f} s: {event} {detail}")
        return operation


def main(plan_json: str, site_json: str, output: str) -> None:
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    plan, site = Plan(**json.loads(plan_json)), Site(**json.loads(site_json))
    if site.has_volumes:
        # faketime names shared memory by process ids, which rounds side by side have in common. The round's directory may be there too.
        script = 'mount -t tmpfs shm /dev/shm && mkdir -p "$0" && mount --no-canonicalize --bind . "$0"'
        subprocess.run(["sh", "-c", script, site.work], cwd=site.work, check=True)
    if plan.is_kafka:
        # A folder with several releases must format with the one that the drill starts.
        os.environ["KAFKA_RELEASE"] = "4.4"
    Play(plan, site).run(pathlib.Path(output))
    print("finished")


if __name__ == "__main__":
    main(*sys.argv[1:])
