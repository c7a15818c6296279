"""Measures rows by the method: both sides up, a warm-up, then slices in turn."""
import concurrent.futures
import contextlib
import dataclasses
import pathlib
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass

from .method import (
    LIMIT_SECONDS,
    LONG_SLICE_SECONDS,
    NATIVE_WARMUP_SECONDS,
    PUBLISHED,
    Method,
    cpu_per_unit,
    fell_after_warm_up,
    is_falling,
    order,
)
from .model import BenchmarkError, Sample, Setup, Side, Sizes
from .nodes import Cluster, Site, formatted_cluster
from .programs import is_our_folder, progress
from .report.text import number
from .results import RowResult
from .rows import Row
from .workloads.base import FromStart, Slice, Steady

KAFKA_START_SECONDS = 7
RATE_KEPT = 0.95
PAIR_RUNS_MAX = 3


@dataclass(frozen=True)
class Plan:
    sites: dict[Side, Site]
    method: Method
    sizes: Sizes
    java_tools: pathlib.Path | None
    long_rows: frozenset[str] = frozenset()

    @property
    def has_jvm(self) -> bool:
        return any(not is_our_folder(site.home) for site in self.sites.values())

    def method_of(self, row: Row) -> Method:
        return dataclasses.replace(self.method, seconds=LONG_SLICE_SECONDS, pairs=1) if row.name in self.long_rows else self.method

    def expected_seconds(self, row: Row, previous: Row | None) -> float:
        workload, method, sides = row.workload, self.method_of(row), len(self.sites)
        pairs = _pairs(workload, method)
        if isinstance(workload, FromStart):
            return workload.pair_seconds * pairs * sides / 2
        starts_jvm = self.has_jvm and (previous is None or previous.setup != row.setup)
        warmup_slice = min(method.seconds, PUBLISHED.seconds)
        turn = warmup_slice + workload.overhead_seconds
        # A JVM that has just started usually needs two slices more than the least.
        warmup = (method.warmup / warmup_slice + 2 * (starts_jvm and method.warmup >= PUBLISHED.warmup)) * turn
        warmup = max(warmup, starts_jvm * (method.warmup >= PUBLISHED.warmup) * workload.first_warmup_seconds * turn / warmup_slice)
        starting = KAFKA_START_SECONDS * row.setup.nodes * starts_jvm
        own_warmup = warmup if workload.accumulates or not self.has_jvm else NATIVE_WARMUP_SECONDS + workload.overhead_seconds
        limits = pairs * (min(LIMIT_SECONDS, method.seconds) + 0.7) * workload.has_limit
        measured = pairs * sides * (method.seconds * workload.slice_factor + workload.overhead_seconds)
        return starting + warmup + own_warmup * (sides - 1) + measured + limits


def _pairs(workload: Steady | FromStart, method: Method) -> int:
    return 1 if workload.is_series else method.pairs


class Runner:
    """Keeps the brokers of one setup running from row to row."""

    def __init__(self, plan: Plan, on_sample: Callable[[RowResult, Side, Sample], None]) -> None:
        self._plan, self._on_sample = plan, on_sample
        self._running = contextlib.ExitStack()
        self._setup: Setup | None = None
        self._clusters: dict[Side, Cluster] = {}
        self._warmed: set[Side] = set()

    def stop_brokers(self) -> None:
        self._setup = None
        self._warmed.clear()
        self._running.close()

    def measure(self, row: Row, result: RowResult) -> None:
        if isinstance(row.workload, FromStart):
            self._measure_from_start(row.workload, row.setup, result)
        else:
            self._start_brokers(row.setup)
            self._measure_steady(row.workload, result)
        result.is_complete = True

    def _measure_from_start(self, workload: FromStart, setup: Setup, result: RowResult) -> None:
        self.stop_brokers()
        for pair in range(_pairs(workload, result.conditions.method)):
            for side in order(pair, list(self._plan.sites)):
                with self._surviving_kafka(workload, side, result), formatted_cluster(self._plan.sites[side], setup) as cluster:
                    self._record(result, side, workload.run(self._slice(cluster, result.conditions.method.seconds)))

    @contextlib.contextmanager
    def _surviving_kafka(self, workload: Steady | FromStart, side: Side, result: RowResult) -> Iterator[None]:
        """A series drives each side to its limits. If Kafka gives up there, that is its result, and ours is still measured."""
        try:
            yield
        except BenchmarkError as cause:
            if side == "ours" or not (workload.is_series and self._plan.has_jvm):
                raise
            result.notes.append(f"Kafka has no figure: {str(cause).partition(':')[0]}.")
            progress(f"  Kafka failed: {cause}")

    def _start_brokers(self, setup: Setup) -> None:
        if setup == self._setup:
            return
        self.stop_brokers()
        self._clusters = {side: self._running.enter_context(formatted_cluster(site, setup)) for side, site in self._plan.sites.items()}
        with concurrent.futures.ThreadPoolExecutor() as pool:
            list(pool.map(Cluster.start, self._clusters.values()))
        self._setup = setup
        pids = (f"{side} {' '.join(str(node.pid) for node in cluster.nodes)}" for side, cluster in self._clusters.items())
        progress(f"  started processes: {'; '.join(pids)}")

    def _measure_steady(self, workload: Steady, result: RowResult) -> None:
        for cluster in self._clusters.values():
            workload.prepare(cluster)
        for side in self._clusters if workload.warms_up else ():
            self._warm_up(workload, side, result)
        for repeats_left in reversed(range(PAIR_RUNS_MAX)):
            self._measure_pairs(workload, result)
            costs = [cpu_per_unit(sample) for sample in result.samples.get("kafka", [])]
            # The cost of a long slice includes write-back and retention, which the slices of the warm-up do not reach.
            is_long = workload.slice_factor > 1 or result.conditions.method.seconds >= LONG_SLICE_SECONDS
            if is_long or not (self._plan.has_jvm and fell_after_warm_up(result.warmups.get("kafka", []), costs)):
                return
            if repeats_left:
                progress("  Kafka was still warming up, so these pairs count as warm-up")
                result.warmups["kafka"] += costs
                result.samples.clear()
                result.limits.clear()
                result.notes.clear()
                result.is_warm = True
        result.is_warm = False
        result.notes.append("Kafka's CPU per unit fell further during the pairs, which favours us. Use a longer --warmup.")

    def _measure_pairs(self, workload: Steady, result: RowResult) -> None:
        method = result.conditions.method
        for pair in range(_pairs(workload, method)):
            for side in order(pair, list(self._clusters)):
                with self._surviving_kafka(workload, side, result):
                    self._record(result, side, workload.run(self._slice(self._clusters[side], method.seconds * workload.slice_factor)))
            if workload.has_limit and "ours" in self._clusters:
                turn = self._slice(self._clusters["ours"], min(LIMIT_SECONDS, method.seconds))
                result.limits.append(workload.limit(turn, result.samples["ours"][-1]))

    def _warm_up(self, workload: Steady, side: Side, result: RowResult) -> None:
        method, costs = result.conditions.method, result.warmups.setdefault(side, [])

        def run(seconds: float) -> float:
            began = time.monotonic()
            costs.append(cpu_per_unit(workload.warm_up(self._slice(self._clusters[side], seconds))))
            progress(f"  {result.name_of(side):11} warm-up, us of CPU per unit: {number(costs[-1])}")
            return min(seconds, time.monotonic() - began)

        slice_seconds = method.seconds if workload.accumulates else min(method.seconds, method.warmup, PUBLISHED.seconds)
        if side == "ours" and workload.accumulates and "kafka" in result.warmups:
            for _ in result.warmups["kafka"]:
                run(slice_seconds)
        elif side == "ours" and self._plan.has_jvm and method.warmup > 0:
            run(min(NATIVE_WARMUP_SECONDS, method.warmup))
        else:
            seconds = 0.0
            least = workload.first_warmup_seconds if method.warmup >= PUBLISHED.warmup and side not in self._warmed else 0
            while seconds < least or not method.is_warm(seconds, costs):
                seconds += run(slice_seconds)
            self._warmed.add(side)
            if method.warmup >= PUBLISHED.warmup and is_falling(costs):
                result.is_warm = False
                result.notes.append(f"{result.name_of(side)}: CPU per unit was still falling after {seconds:.0f} s of warm-up.")

    def _slice(self, cluster: Cluster, seconds: float) -> Slice:
        return Slice(cluster, seconds, self._plan.sizes, self._plan.java_tools)

    def _record(self, result: RowResult, side: Side, sample: Sample) -> None:
        result.samples.setdefault(side, []).append(sample)
        if sample.get("recordsPerSecond", 0) < RATE_KEPT * sample.get("wantedRecordsPerSecond", 0):
            result.notes.append(f"{result.name_of(side)} reached only {sample['recordsPerSecond']:,.0f} records/s in one slice.")
        figures = "; ".join(f"{metric.unit}: {number(sample.get(metric.field))}" for metric in result.metrics)
        progress(f"  {result.name_of(side):11} {figures}")
        self._on_sample(result, side, sample)
