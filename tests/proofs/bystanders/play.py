"""Plays one run in a process of its own: new nodes, all habits, and each event once."""
import concurrent.futures
import json
import pathlib
import signal
import sys

from drill.cluster import Site
from faults import history
from faults.clients import CONFLUENT, Library, Recorder
from faults.history import Plan

from .cluster import RackedNodes
from .counts import NODES, REFUSED, WRITTEN
from .crowd import Crowd
from .events import EVENTS, WAIT_SECONDS, require
from .habits import AUDITOR, DISTANT, FEED, HABITS, OF_AUDITOR, OUTBOX, READS, TABLE, WIDTH
from .two_brokers import refuses_first_write

OF_TABLE = {"cleanup.policy": "compact", "max.compaction.lag.ms": "30000", "delete.retention.ms": "2000"}


def play(plan: Plan, site: Site, recorder: Recorder, output: pathlib.Path) -> None:
    cluster = RackedNodes(site, plan)
    cluster.start(cluster.present)
    libraries = {name: Library(name, command, output) for name, command in plan.libraries.items()}
    # That case mostly waits, so it runs beside the others.
    is_refused = concurrent.futures.ThreadPoolExecutor(1).submit(refuses_first_write, site, libraries[CONFLUENT], recorder, output)
    for topic, width, configs in (FEED, WIDTH, {}), (OUTBOX, WIDTH, {}), (TABLE, 1, OF_TABLE):
        require(f"create {topic}", lambda: cluster.create(topic, cluster.spread(width), configs))
    habits = {name: habit for name, habit in HABITS.items() if habit.library in libraries and (cluster.network or name != DISTANT)}
    crowd = Crowd(cluster, recorder, habits | {AUDITOR: OF_AUDITOR}, libraries)
    require("start the producers", lambda: all(each.newest for each in crowd.bystanders if each.habit.does not in READS))
    if behind := crowd.catch_up(WAIT_SECONDS):
        sys.exit(f"these consumers have not begun to read: {'; '.join(behind)}")
    recorder.begin("cluster", "started", detail=", ".join(library.version for library in libraries.values()))
    crowd.has_begun = True
    for name in plan.faults:
        written, event = cluster.bytes_written(), recorder.begin("cluster", "event", detail=name)
        cluster.note(f"at {event.began:.1f} s: {name}")
        EVENTS[name](crowd)
        require(f"get all replicas in sync after {name}", cluster.are_in_sync)
        crowd.catch_up()
        recorder.begin(NODES, WRITTEN, detail=str(round((cluster.bytes_written() - written) / 1e6)))
        event.ended = recorder.now()
    crowd.finish()
    recorder.begin(NODES, REFUSED, detail=str(int(is_refused.result())))
    for library in libraries.values():
        library.require_running()


def main(plan_json: str, site_json: str, output: str) -> None:
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    plan, recorder = Plan(**json.loads(plan_json)), Recorder()
    try:
        play(plan, Site(**json.loads(site_json)), recorder, pathlib.Path(output))
    finally:
        history.write(pathlib.Path(output, history.FILE), plan, list(recorder.operations))
    print("finished")


if __name__ == "__main__":
    main(*sys.argv[1:])
