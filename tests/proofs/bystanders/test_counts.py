import pathlib
import unittest
from typing import Any

from faults.history import Operation, Record

from . import events
from .counts import ERRORS, NODES, PAUSE, PRICES, REBALANCES, REFUSED, REPLAYED, STARVED, WRITTEN, Counts, Key, count, total, worse
from .habits import AUDITOR, FEED, HABITS, MISSED, TWICE

READER, RESTER, ASSIGNER = "Has a pattern", "Stops reading for a minute", "Assigns, with a group"
EVENTS = [Operation("cluster", "event", 10, 20, detail="first"), Operation("cluster", "event", 20, 100, detail="second")]


def call(client: str, name: str, time: float, **fields: Any) -> Operation:
    return Operation(client, name, time, time, **fields)


def send(time: float, value: str, partition: str = "feed-0", client: str = FEED, **fields: Any) -> Operation:
    return call(client, "send", time, arguments=[Record(partition, -1, "1", value)], **fields)


def poll(time: float, *values: str, client: str = READER, **fields: Any) -> Operation:
    return call(client, "poll", time, results=[Record("feed-0", 0, "1", value) for value in values], **fields)


class CountTests(unittest.TestCase):
    def expect(self, operations: list[Operation], *expected: tuple[str, str, str, int]) -> None:
        self.assertEqual({Key(*row[:3]): row[3] for row in expected}, count(EVENTS + operations))

    def test_a_missed_record_belongs_to_the_event_of_its_writing(self) -> None:
        self.expect([send(11, "a"), send(21, "b"), poll(21, "b")], (READER, "first", MISSED, 1))

    def test_records_before_or_after_the_events_and_failed_sends_are_not_owed(self) -> None:
        self.expect([send(1, "a"), send(101, "b"), send(11, "c", error="timed out"), poll(21)])

    def test_a_repeated_record_belongs_to_the_event_of_its_repetition(self) -> None:
        self.expect([send(11, "a"), poll(11, "a"), poll(21, "a", "a")], (READER, "second", TWICE, 2))

    def test_a_consumer_is_owed_only_what_it_has_asked_for(self) -> None:
        self.expect([send(11, "a", "feed-3"), send(11, "b", "feednew-0"), poll(12), poll(12, client=ASSIGNER)],
                    (READER, "first", MISSED, 2))

    def test_the_pause_is_the_longest_delay_that_is_not_the_consumers_own(self) -> None:
        self.expect([send(11, "a"), send(12, "b"), poll(18, "a", "b"), Operation(RESTER, "rest", 10, 70),
                     poll(72, "a", "b", client=RESTER)], (READER, "first", PAUSE, 7), (RESTER, "first", PAUSE, 2))

    def test_rebalances_within_one_poll_are_counted_each(self) -> None:
        self.expect([poll(11, rebalanced=["feed-0", "feed-1"] * 3, error="failed")], (READER, "first", REBALANCES, 3),
                    (READER, "first", ERRORS, 1))

    def test_the_auditor_tells_what_became_of_committed_writes(self) -> None:
        writer = "Writes transactions"
        sends = [send(11, value, "outbox-0", writer, transaction=number) for number, value in enumerate("abc")]
        commits = [call(writer, "commit", 11, transaction=number) for number in (0, 1)]
        self.expect([*sends, *commits, poll(12, "b", "b", client=AUDITOR)], (writer, "first", MISSED, 1), (writer, "first", TWICE, 1))

    def test_figures_of_the_nodes_belong_to_their_event_except_the_bytes(self) -> None:
        self.expect([call(NODES, STARVED, 21, detail="92"), call(NODES, WRITTEN, 11, detail="1"), call(NODES, WRITTEN, 21, detail="2")],
                    (NODES, "second", STARVED, 92), (NODES, "all events", WRITTEN, 3))

    def test_one_replayed_record_or_refused_first_write_is_worse_than_none(self) -> None:
        counts = count([*EVENTS, call(NODES, REPLAYED, 11, detail="1"), call(NODES, REFUSED, 101, detail="1")])
        self.assertEqual([Key(NODES, "first", REPLAYED), Key(NODES, "two-brokers", REFUSED)], list(worse(counts, Counts())))

    def test_a_total_adds_counts_but_not_pauses(self) -> None:
        counts = Counts({Key(READER, event, name): 3 for event in ("first", "second") for name in (TWICE, PAUSE)})
        self.assertEqual((6, 3), (total(counts, READER, TWICE), total(counts, READER, PAUSE)))


class LawTests(unittest.TestCase):
    def test_a_count_is_worse_only_beyond_its_noise(self) -> None:
        for name, theirs, allowed in (MISSED, 0, 0), (TWICE, 0, 50), (TWICE, 100, 200), (REBALANCES, 2, 7):
            key = Key(READER, "first", name)
            self.assertEqual([[], [key]], [list(worse(Counts({key: ours}), Counts({key: theirs}))) for ours in (allowed, allowed + 1)])

    def test_a_price_or_a_risk_excuses_nothing_else(self) -> None:
        price, risk = Key("Never commits", "added-partitions", TWICE), Key("Never commits", "restart", MISSED)
        others = [price._replace(event="restarted-consumers"), price._replace(habit=READER), risk._replace(count=ERRORS)]
        self.assertEqual(others, list(worse(Counts(dict.fromkeys([price, risk, *others], 1000)), Counts())))

    def test_the_manual_names_each_price(self) -> None:
        page = (pathlib.Path(__file__).resolve().parents[3] / "docs/reference/differences.md").read_text()
        for key, words in PRICES.items():
            self.assertIn(words, page)
            self.assertIn(key.habit, HABITS)
            self.assertIn(key.event, events.EVENTS)

    def test_each_seed_has_each_event_once(self) -> None:
        orders = {tuple(events.draw(seed)) for seed in range(5)}
        self.assertEqual([sorted(events.EVENTS)] * 5, [sorted(order) for order in orders])
