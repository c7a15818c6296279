"""Each rule finds the outcome that it is about, and accepts that of a healthy cluster."""
import unittest

from drill import records

from . import rules
from .requests import Directory, Partition, Topic

STAMP = "[2027-01-02 09:49:48,171]"
METADATA_OF_TOPIC_7 = "version: 0\ntopic_id: AAAAAAAAAAAAAAAAAAAABw"


def batch(topic_id: int, index: int = 0) -> bytes:
    return records.encode(rules.mark("brief", index, topic_id), "key", False, 0)


class RulesTest(unittest.TestCase):
    def test_records_of_a_predecessor_or_of_another_partition_are_foreign(self) -> None:
        self.assertEqual([], rules.foreign_records("it serves", batch(7) + batch(rules.ANY_TOPIC), "brief", 0, 7))
        self.assertEqual(2, len(rules.foreign_records("it serves", batch(7) + batch(6) + batch(7, index=1), "brief", 0, 7)))

    def test_what_compression_leaves_of_a_mark_is_not_foreign(self) -> None:
        name, number = rules.mark("brief", 0, 7 << 100)
        self.assertEqual([], rules.foreign_records("it serves", f"<<{name}:{str(number)[4:]}>>".encode(), "brief", 0, 7 << 100))

    def test_a_round_needs_successful_requests(self) -> None:
        self.assertEqual(["no step 'transact' has succeeded"], rules.missing_work({"produce": 1, "consume": 1, "commit": 1}))

    def test_a_step_near_its_timeout_is_slow_whether_it_succeeds_or_not(self) -> None:
        self.assertEqual([], rules.slow_step("produce", 14.9, None))
        self.assertEqual(["'produce' takes 15 s on a healthy cluster, and it succeeds"], rules.slow_step("produce", 15, None))
        self.assertIn("fails with: error code 7", rules.slow_step("produce", 30, OSError("error code 7"))[0])

    def test_a_directory_needs_the_id_of_its_topic(self) -> None:
        self.assertEqual([], rules.stored_log("it stores", METADATA_OF_TOPIC_7, batch(7), "brief", 0, 7))
        self.assertEqual(1, len(rules.stored_log("it stores", METADATA_OF_TOPIC_7, b"", "brief", 0, 8)))
        self.assertEqual(1, len(rules.stored_log("it stores", METADATA_OF_TOPIC_7, batch(6), "brief", 0, 7)))

    def test_any_error_but_a_refused_append_is_a_failure(self) -> None:
        healthy = f"{STAMP} WARN brief-0 is offline\n{STAMP} ERROR Error processing append operation on partition brief-0\n"
        self.assertEqual([], rules.failures_in_log(1, healthy))
        for line in (f"{STAMP} ERROR Stopping serving logs in dir /a", f"{STAMP} FATAL Exiting Kafka", "Unhandled exception. Any",
                     f"{STAMP} WARN A background task of the controller failed"):
            self.assertEqual([f"node 1 logs: {line}"], rules.failures_in_log(1, healthy + line))

    def test_a_partition_needs_a_leader_and_a_full_isr(self) -> None:
        partitions = {0: Partition(1, 0, [1, 2], [2, 1]), 1: Partition(-1, 0, [1], [1]), 2: Partition(1, 0, [1, 2], [1])}
        self.assertEqual(2, len(rules.unsettled_partitions(1, {"brief": Topic(7, partitions)})))

    def test_a_directory_is_online_and_has_no_future_replica(self) -> None:
        directories = [Directory("/a", 0, []), Directory("/b", 56, []), Directory("/c", 0, ["brief-0"])]
        self.assertEqual(["/b has error code 56", "brief-0 still moves to /c"], rules.unsettled_directories(directories))
