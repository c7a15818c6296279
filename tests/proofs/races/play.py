"""One round: a new cluster, the actors for a while, and then the rules."""
import collections
import concurrent.futures
import contextlib
import itertools
import pathlib
import threading
import time

from . import calm, rules
from .actors import THROTTLES, TOPICS, Actor, roles
from .requests import BROKER, Topic
from .stage import DIRECTORIES, NODES, Stage

SETTLE_SECONDS = 90


def play(stage: Stage, seed: int, seconds: float) -> collections.Counter[str]:
    """Adds to the stage's violations. Returns how often each step was carried out."""
    stage.start()
    done = _act(stage, seed, seconds)
    if not stage.violations and not _stopped_nodes(stage):
        topics = _settle(stage)
    stage.violations += _stopped_nodes(stage) + rules.missing_work(done)
    if not stage.violations:
        # A node deletes a log whose move was hanging at its next attempt, which comes within a second or two.
        time.sleep(3)
        stage.stop(NODES)
        stage.violations += _stored_logs(stage, topics)
    stage.violations += _logged_failures(stage)
    return done


def play_calmly(stage: Stage, seed: int) -> collections.Counter[str]:
    """The same for the phase without faults."""
    stage.start()
    done = calm.act(stage, seed)
    stage.violations += _stopped_nodes(stage) + _logged_failures(stage)
    return done


def _act(stage: Stage, seed: int, seconds: float) -> collections.Counter[str]:
    ends, cast = threading.Event(), list(roles())
    actors = [Actor(stage, f"{seed}-{number}") for number in range(len(cast))]
    with concurrent.futures.ThreadPoolExecutor(len(cast)) as pool:
        runs = [pool.submit(actor.run, role, ends) for actor, role in zip(actors, cast)]
        try:
            concurrent.futures.wait(runs, seconds, concurrent.futures.FIRST_EXCEPTION)
        finally:
            ends.set()
    for run in runs:
        run.result()
    return sum((actor.done for actor in actors), collections.Counter())


def _stopped_nodes(stage: Stage) -> list[str]:
    return [f"node {id} has stopped" for id, node in stage.nodes.items() if not node.is_running]


def _logged_failures(stage: Stage) -> list[str]:
    return [line for id, node in stage.nodes.items() for line in rules.failures_in_log(id, node.log())]


def _settle(stage: Stage) -> dict[str, Topic]:
    """Removes what slows the nodes down, and waits until they have finished their work. Returns the topics on which they agree."""
    for id in NODES:
        stage.delay_fsyncs(id, 0)
    deadline, is_throttled = time.monotonic() + SETTLE_SECONDS, True
    while True:
        try:
            with contextlib.ExitStack() as stack:
                clients = {id: stack.enter_context(stage.connect(id)) for id in NODES}
                for id, name in [(id, name) for id in NODES for name in THROTTLES if is_throttled]:
                    clients[id].alter(BROKER, str(id), name, None)
                is_throttled = False
                views = {id: client.topics() for id, client in clients.items()}
                left = [line for id in NODES for line in rules.unsettled_partitions(id, views[id])]
                left += [line for client in clients.values() for line in rules.unsettled_directories(client.directories())]
            if not left and all(view == views[NODES[0]] for view in views.values()):
                return views[NODES[0]]
        except OSError as error:
            left = [f"a request fails: {error}"]
        if time.monotonic() > deadline or _stopped_nodes(stage):
            stage.violations += left or ["the nodes do not agree on the topics"]
            return {}
        time.sleep(0.5)


def _stored_logs(stage: Stage, topics: dict[str, Topic]) -> list[str]:
    found = []
    partitions = [(name, index, partition) for name in TOPICS if name in topics for index, partition in topics[name].partitions.items()]
    for (name, index, partition), id in itertools.product(partitions, NODES):
        paths = [path for directory in DIRECTORIES if (path := stage.nodes[id].work / directory / f"{name}-{index}").exists()]
        if len(paths) != (id in partition.replicas):
            found.append(f"node {id} has {len(paths)} directories for {name}-{index}, whose replicas are {partition.replicas}")
        for path in paths:
            found += rules.stored_log(f"node {id} stores", _text(path / "partition.metadata"),
                                      b"".join(file.read_bytes() for file in path.glob("*.log")), name, index, topics[name].id)
    return found


def _text(path: pathlib.Path) -> str:
    return path.read_text() if path.exists() else ""
