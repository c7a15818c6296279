"""For each anomaly a small history that has it, and the nearest one that Kafka's promises allow."""
import pathlib
import tempfile
import unittest
from typing import Any

from . import checker, history, report
from .facts import Facts
from .history import FINAL_READER, LAST_KEY, TOPICS, Operation, Plan, Record, partitions_of

A, B, C = (Record("plain-0", offset, "k", value) for offset, value in enumerate("abc"))
OTHER = Record("plain-1", 0, "k", "other")
LAST = [Record(partition, 100, LAST_KEY, partition) for partition in partitions_of(*TOPICS)]


def at(offset: int) -> Record:
    return Record("plain-0", offset)


class CheckerTests(unittest.TestCase):
    def setUp(self) -> None:
        self.operations: list[Operation] = []

    def call(self, name: str, *results: Record, client: str = "client", **fields: Any) -> Operation:
        """One after the other."""
        began = len(self.operations) + 1
        self.operations.append(Operation(client, name, began, began + 0.5, results=list(results), **fields))
        return self.operations[-1]

    def send(self, *records: Record, **fields: Any) -> Operation:
        return self.call("send", *(() if "error" in fields else records), arguments=[r._replace(offset=-1) for r in records], **fields)

    def final_log(self, *records: Record) -> None:
        self.send(*LAST, client=FINAL_READER, session=99)
        self.call("poll", *records, *LAST, client=FINAL_READER, session=99)

    def found(self, kind: str) -> list[checker.Anomaly]:
        return list(checker.CHECKS[kind](Facts(self.operations)))

    def expect(self, *kinds: str) -> None:
        """These and no others, apart from those of progress: the histories here are too short for that."""
        self.assertEqual({*kinds}, checker.check(Facts(self.operations)).keys() - {"No progress", "Unseen record"})

    def test_an_acknowledged_record_at_the_end_is_lost(self) -> None:
        self.send(A)
        send = self.send(B)
        self.final_log(A)
        self.expect("Lost write")
        self.assertEqual([[send, self.operations[-1]]], [anomaly.operations for anomaly in self.found("Lost write")])

    def test_a_failed_send_may_or_may_not_be_written_until_it_is_read(self) -> None:
        self.send(A, B, error="timeout")
        self.final_log(A)
        self.expect()
        self.call("poll", B)
        self.expect("Lost write")

    def test_what_the_final_read_has_not_reached_is_unseen_and_not_lost(self) -> None:
        self.send(A, B)
        self.call("poll", A, client=FINAL_READER)
        self.expect()
        self.assertTrue(self.found("Unseen record"))

    def test_compaction_may_remove_only_replaced_records(self) -> None:
        old, kept, newest = (record._replace(partition="compacted-0") for record in (A, B, C))
        self.send(old, kept)
        self.final_log(kept)
        self.expect()
        self.send(newest)
        self.expect("Lost write")

    def test_a_value_at_two_offsets_is_a_duplicate(self) -> None:
        self.send(A)
        self.final_log(A, A._replace(offset=1))
        self.expect("Duplicate")

    def test_two_records_at_one_offset_are_inconsistent(self) -> None:
        self.send(A, B._replace(offset=0))
        self.expect("Inconsistent offsets")

    def test_a_record_in_another_partition_was_not_written(self) -> None:
        self.send(A, error="timeout")
        self.call("poll", A._replace(partition="plain-1"))
        self.expect("Unwritten read")

    def test_only_the_records_of_one_producer_keep_their_order(self) -> None:
        self.send(C)
        self.send(A, session=1)
        self.expect()
        self.send(B)
        self.expect("Nonmonotonic send")

    def test_an_aborted_record_is_not_owed_and_must_not_be_read(self) -> None:
        self.send(A, transaction=1)
        self.call("abort", transaction=1)
        self.final_log()
        self.expect()
        self.call("poll", A)
        self.expect("Aborted read (G1a)")

    def test_a_record_may_be_read_during_its_commit_but_not_before(self) -> None:
        self.send(A, transaction=1)
        poll, commit = self.call("poll", A), self.call("commit", transaction=1)
        self.expect("Precommitted read")
        poll.ended = commit.began + 0.1
        self.expect()

    def test_a_failed_commit_takes_all_records_or_none(self) -> None:
        for log, kinds in ((), ()), ((A, OTHER), ()), ((A,), ("Torn transaction", "Lost write")):
            self.setUp()
            self.send(A, OTHER, transaction=1)
            self.call("commit", transaction=1, error="timeout")
            self.final_log(*log)
            self.expect(*kinds)

    def test_offsets_without_their_records_are_a_torn_transaction(self) -> None:
        for log, kinds in ((OTHER,), ()), ((), ("Torn transaction",)):
            self.setUp()
            self.send(OTHER, transaction=1)
            self.call("send-offsets", arguments=[at(1)], group="g", transaction=1)
            self.call("commit", group="g", transaction=1, error="timeout")
            self.call("fetch-offsets", at(1), group="g")
            self.final_log(*log)
            self.expect(*kinds)

    def test_transactions_that_read_from_each_other_are_a_cycle(self) -> None:
        sends = self.send(A, transaction=1), self.send(OTHER, transaction=2)
        polls = self.call("poll", OTHER, transaction=1), self.call("poll", A, transaction=2)
        self.call("commit", transaction=1)
        self.assertFalse(self.found("Cycle of reads (G1c)"))
        self.call("commit", transaction=2)
        self.assertEqual([{*sends, *polls}], [{*anomaly.operations} for anomaly in self.found("Cycle of reads (G1c)")])

    def test_the_writes_of_transactions_may_interleave(self) -> None:
        for record, number in (A, 1), (B, 2), (C, 1):
            self.send(record, transaction=number)
        self.call("commit", transaction=1), self.call("commit", transaction=2)
        self.final_log(A, B, C)
        self.expect()

    def test_only_one_committed_transaction_may_consume_a_record(self) -> None:
        self.send(A)
        self.call("poll", A, transaction=1, session=1), self.call("poll", A, transaction=2, session=2)
        self.call("commit", transaction=1)
        self.expect()
        self.call("commit", transaction=2)
        self.expect("Processed twice")

    def test_a_share_group_may_deliver_twice_but_accepts_once(self) -> None:
        self.send(A)
        self.call("acquire", A), self.call("acquire", A), self.call("accept", A)
        self.expect()
        self.call("accept", A)
        self.expect("Processed twice")

    def test_a_consumer_may_pass_over_offsets_but_not_over_records(self) -> None:
        for log, kinds in ((A, C), ()), ((A, B, C), ("Poll skip",)):
            self.setUp()
            self.send(*log)
            self.call("poll", A), self.call("poll", C)
            self.final_log(*log)
            self.expect(*kinds)

    def test_a_rebalance_may_pass_over_only_what_another_member_got(self) -> None:
        self.send(A, B, C)
        self.call("poll", A, group="g"), self.call("poll", C, group="g", rebalanced=["plain-0"])
        self.final_log(A, B, C)
        self.expect("Poll skip")
        poll = self.call("poll", B, group="g", session=1)
        self.expect()
        poll.transaction = 1
        self.expect("Poll skip")

    def test_a_consumer_goes_back_only_after_a_seek_or_a_rebalance(self) -> None:
        self.send(A)
        self.call("poll", A), self.call("seek", arguments=[at(0)]), self.call("poll", A), self.call("poll", A, rebalanced=["plain-0"])
        self.expect()
        self.call("poll", A)
        self.expect("Nonmonotonic poll")

    def test_a_committed_offset_goes_back_only_by_a_late_commit(self) -> None:
        first, _ = (self.call("commit-offsets", arguments=[at(offset)], group="g") for offset in (1, 2))
        self.call("fetch-offsets", at(1), group="g")
        self.expect("Committed offset goes back")
        first.error = "timeout"
        self.expect()

    def test_a_coordinator_that_is_cut_off_may_repeat_its_last_offset(self) -> None:
        self.call("fetch-offsets", at(1), group="g")
        fault = self.call("fault", detail="kill: nodes [1]")
        self.call("commit-offsets", arguments=[at(2)], group="g")
        fetch = self.call("fetch-offsets", at(1), group="g")
        self.expect("Committed offset goes back")
        fault.detail = "partition: only clients reach node 1"
        self.expect()
        fetch.results = [at(0)]
        self.expect("Committed offset goes back")
        fetch.results, fetch.began, fetch.ended = [at(1)], 100, 101
        self.expect("Committed offset goes back")

    def test_a_fetched_offset_stays(self) -> None:
        self.call("fetch-offsets", at(1), group="g"), self.call("fetch-offsets", at(-1), group="other")
        self.expect()
        self.call("fetch-offsets", at(-1), group="g")
        self.expect("Committed offset goes back")

    def test_the_offsets_of_a_transaction_count_from_its_commit(self) -> None:
        self.call("send-offsets", arguments=[at(1)], group="g", transaction=1)
        self.call("fetch-offsets", at(-1), group="g")
        self.call("commit", group="g", transaction=1)
        self.expect()
        self.call("fetch-offsets", at(-1), group="g")
        self.expect("Committed offset goes back")

    def test_producers_and_groups_must_succeed_after_the_last_fault(self) -> None:
        self.send(A), self.call("commit-offsets", group="g"), self.call("healed"), self.send(B, error="timeout")
        self.assertEqual(2, len(self.found("No progress")))
        self.send(C), self.call("commit-offsets", group="g", client="another member")
        self.assertFalse(self.found("No progress"))
        self.call("out-of-sync")
        self.assertTrue(self.found("No progress"))

    def test_a_group_must_reach_the_end_and_a_share_group_must_get_each_record(self) -> None:
        self.final_log(A)
        self.call("poll", A, group="g"), self.call("acquire", *LAST, group="share")
        self.assertEqual(2, len(self.found("Unseen record")))
        self.call("poll", *LAST, group="g"), self.call("acquire", A, group="share")
        self.assertFalse(self.found("Unseen record"))

    def test_a_reader_that_never_polls_and_a_partition_that_no_transaction_gets_are_noticed(self) -> None:
        self.final_log()
        self.call("consumer", client="reader", error="refused")
        self.assertEqual(1, len(self.found("Unseen record")))
        self.call("poll", Record("transactional-0", 0), group="g", transaction=1), self.call("commit", transaction=1)
        self.assertEqual(2, len(self.found("Unseen record")))

    def test_progress_after_a_lasting_fault_does_not_excuse_its_lack_during_it(self) -> None:
        self.call("not-recovered"), self.call("healed"), self.send(A)
        self.expect("No recovery")

    def test_no_node_may_end_by_itself(self) -> None:
        self.call("exit")
        self.expect("Node ends by itself")

    def test_kept_histories_show_an_anomaly_of_both_products_in_both_columns(self) -> None:
        self.call("started"), self.send(A), self.final_log()
        rounds = []
        with tempfile.TemporaryDirectory() as work:
            for name in "ours", "Kafka":
                plan = Plan(name, name == "Kafka", 7, [], {}, "all", [], [], {}, "")
                history.write(pathlib.Path(work, history.FILE), plan, self.operations)
                rounds.append(report.check_round(pathlib.Path(work)))
        self.assertRegex(report.table(rounds), r"Lost write +(\| \*\*1\*\* in 1 of 1 rounds ){2}")
        self.assertRegex(report.examples(rounds), rf"(?s)Lost write on ours, and on Apache Kafka too: seed 7.*client: send {A}")
