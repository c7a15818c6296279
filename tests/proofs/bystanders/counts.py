"""Counts what each habit has suffered in each event, and compares two runs. Pure."""
import bisect
import math
from collections import Counter, defaultdict
from collections.abc import Iterator
from typing import NamedTuple

from faults.history import Operation

from .habits import AUDITOR, FEED, HABITS, MISSED, OUTBOX, READS, TRANSACT, TWICE, wants

ERRORS, REBALANCES, PAUSE = "errors", "rebalances", "pause"
NODES, WRITTEN, STARVED = "Nodes", "megabytes written", "partitions left out of a fetch"
REPLAYED, REFUSED = "old records replayed after a redeployment", "first writes refused by two brokers"
# Figures that belong to no single event. Compaction follows its own clock, and the two brokers are another cluster.
OUTSIDE_EVENTS = {WRITTEN: "all events", REFUSED: "two-brokers"}
# They grow with the load of the machine, so the short form does not judge them.
TIMED = (PAUSE, WRITTEN)
# A count may exceed the other run's by this number, and by this share of it.
NOISE = {MISSED: (0, 0), TWICE: (50, 0.5), ERRORS: (3, 0.5), REBALANCES: (4, 0.5), PAUSE: (10, 0.5), WRITTEN: (10, 0.5), STARVED: (0, 0),
         REPLAYED: (0, 0), REFUSED: (0, 0)}


class Key(NamedTuple):
    habit: str
    event: str
    count: str


Counts = Counter[Key]
# What we pay on purpose, each with the words in which docs/reference/differences.md says so.
PRICES = {Key(habit, "added-partitions", TWICE): "a group that never commits therefore rereads these partitions after a rebalance"
          for habit in ("Never commits", "Never commits, new protocol")}
# librdkafka misses records of a topic that has returned under the same name. How many depends on when it notices that.
CHANCES = {Key("Has a pattern, new protocol", "recreated-topic", MISSED)}


def count(operations: list[Operation]) -> Counts:
    """An event lasts until the next begins. A missed or late record belongs to the event in which it was written."""
    def add(habit: str, time: float, name: str, number: int = 1) -> None:
        if time >= events[0].began:
            key = Key(habit, events[bisect.bisect(events, time, key=lambda event: event.began) - 1].detail, name)
            counts[key] = max(counts[key], number) if name == PAUSE else counts[key] + number

    counts, events = Counts(), [operation for operation in operations if operation.call == "event"]
    of_client: dict[str, list[Operation]] = defaultdict(list)
    for operation in operations:
        of_client[operation.client].append(operation)
    for figure in of_client[NODES]:
        if figure.call in OUTSIDE_EVENTS:
            counts[Key(NODES, OUTSIDE_EVENTS[figure.call], figure.call)] += int(figure.detail)
        else:
            add(NODES, figure.began, figure.call, int(figure.detail))
    for name, habit in HABITS.items():
        if not (calls := of_client[name]):
            continue
        reads = habit.does in READS
        receipts = _receipts(calls if reads else of_client[AUDITOR])
        rested = max((call.ended for call in calls if call.call == "rest"), default=0)
        for send in _acknowledged(of_client[FEED] if reads else calls, habit.does == TRANSACT):
            for record in send.arguments:
                if wants(habit, record.partition) and (reads or habit.topic == OUTBOX) and send.began <= events[-1].ended:
                    times = receipts[record.value]
                    add(name, send.began, MISSED, not times)
                    if times and reads:
                        add(name, send.began, PAUSE, round(times[0] - max(send.ended, rested)))
                    for time in times[1:]:
                        add(name, time, TWICE)
        for call in calls:
            add(name, call.began, ERRORS, bool(call.error))
            add(name, call.began, REBALANCES, max(Counter(call.rebalanced).values(), default=0))
            if not reads and call.call != "rest" and call.ended < math.inf:
                add(name, call.began, PAUSE, round(call.ended - call.began))
    return +counts


def _receipts(calls: list[Operation]) -> dict[str, list[float]]:
    times = defaultdict(list)
    for call in calls:
        if call.call != "send" and call.ended < math.inf:
            for record in call.results:
                times[record.value].append(call.ended)
    return times


def _acknowledged(calls: list[Operation], needs_commit: bool) -> list[Operation]:
    committed = {call.transaction for call in calls if call.call == "commit" and call.is_ok}
    return [call for call in calls if call.call == "send" and call.is_ok and (call.transaction in committed or not needs_commit)]


def worse(ours: Counts, theirs: Counts) -> Iterator[Key]:
    for key, number in ours.items():
        margin, share = NOISE[key.count]
        is_chance = key in CHANCES or key.habit in HABITS and HABITS[key.habit].risks == key.count
        if number > theirs[key] * (1 + share) + margin and not is_chance and key not in PRICES:
            yield key


def total(counts: Counts, habit: str, name: str) -> int:
    numbers = [number for key, number in counts.items() if (key.habit, key.count) == (habit, name)]
    return max(numbers, default=0) if name == PAUSE else sum(numbers)
