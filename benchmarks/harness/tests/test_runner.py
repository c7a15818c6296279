import pathlib
import unittest
from unittest import mock

from ..method import Method
from ..model import BenchmarkError, Sample, Sizes
from ..nodes import Site
from ..results import Conditions, RowResult
from ..runner import Plan, Runner
from ..workloads.base import Slice, Steady


class Scripted(Steady):
    """Each slice costs the next of the given values."""

    def __init__(self, costs: list[float]) -> None:
        self._costs = iter(costs)

    def run(self, turn: Slice) -> Sample:
        return {"brokerCpuMs": next(self._costs), "records": 1000}


class TooHardForKafka(Steady):
    is_series = True
    warms_up = False

    def __init__(self) -> None:
        self._runs = 0

    def run(self, turn: Slice) -> Sample:
        self._runs += 1
        if self._runs == 1:
            raise BenchmarkError("timed out: the end of a log")
        return {"records": 7}


class RunnerTests(unittest.TestCase):
    def measure(self, costs: list[float]) -> RowResult:
        method = Method(warmup=0)
        result = RowResult("row", "", "", [], Conditions(method, "Kafka", "", []), warmups={"kafka": [40]})
        runner = Runner(Plan({"kafka": Site(pathlib.Path("kafka"), 0)}, method, Sizes(), None), lambda *_: None)
        with mock.patch("harness.runner.formatted_cluster"), mock.patch("harness.runner.Cluster"), mock.patch("harness.runner.progress"):
            runner.measure(mock.Mock(workload=Scripted(costs)), result)
        return result

    def test_pairs_during_which_kafka_gets_cheaper_are_measured_again(self) -> None:
        result = self.measure([30, 20, 10, 9, 10, 9])
        self.assertEqual([40, 30, 20, 10], result.warmups["kafka"])
        self.assertEqual([9, 10, 9], result.values("kafka", "brokerCpuMs"))
        self.assertEqual([], result.notes)

    def test_a_series_that_kafka_fails_still_has_our_figure(self) -> None:
        result = RowResult("row", "", "", [], Conditions(Method(), "Kafka", "", []))
        site = Site(pathlib.Path("kafka"), 0)
        runner = Runner(Plan({"kafka": site, "ours": site}, Method(), Sizes(), None), lambda *_: None)
        with mock.patch("harness.runner.formatted_cluster"), mock.patch("harness.runner.Cluster"), mock.patch("harness.runner.progress"):
            runner.measure(mock.Mock(workload=TooHardForKafka()), result)
        self.assertEqual(([], [7]), (result.values("kafka", "records"), result.values("ours", "records")))
        self.assertEqual(["Kafka has no figure: timed out."], result.notes)

    def test_a_fall_that_does_not_end_gets_a_note(self) -> None:
        result = self.measure([32, 16, 8, 4, 2, 1, 0.5, 0.25, 0.125])
        self.assertEqual([0.5, 0.25, 0.125], result.values("kafka", "brokerCpuMs"))
        self.assertIn("fell further", result.notes[0])
        self.assertFalse(result.is_warm)
