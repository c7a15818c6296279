"""What a run has measured so far. It is saved after every slice, and all reports are made from it."""
import dataclasses
import json
import pathlib
from dataclasses import dataclass, field

from .method import Method, Spread, ratio, spread
from .model import BenchmarkError, Metric, Sample, Side

FILE = "results.json"


@dataclass(frozen=True)
class Conditions:
    """Kept with each row, because rows may be added to a directory later."""

    method: Method
    baseline: str
    """The name of the side that `kafka` stands for."""
    description: str
    deviations: list[str]
    """Why the row is not by the published method; empty if it is."""


@dataclass
class RowResult:
    name: str
    title: str
    client: str
    metrics: list[Metric]
    conditions: Conditions
    warmups: dict[Side, list[float]] = field(default_factory=dict)
    """The microseconds of CPU for each unit of work in the warm-up slices."""
    samples: dict[Side, list[Sample]] = field(default_factory=dict)
    limits: list[float] = field(default_factory=list)
    """For each of our samples, the CPU milliseconds a second of the bare loop."""
    notes: list[str] = field(default_factory=list)
    is_complete: bool = False
    seconds: float = 0
    is_warm: bool = True
    """False if the CPU per unit of a side was still falling."""

    def name_of(self, side: Side) -> str:
        return self.conditions.baseline if side == "kafka" else "Ours"

    def values(self, side: Side, name: str) -> list[float]:
        return [sample[name] for sample in self.samples.get(side, []) if name in sample]

    def figure(self, side: Side, name: str) -> Spread | None:
        return spread(self.values(side, name))

    def ratio(self, metric: Metric) -> Spread | None:
        if metric.counts_events or metric.is_context:
            return None
        return ratio(self.values("ours", metric.field), self.values("kafka", metric.field))

    def limit(self, metric: Metric) -> Spread | None:
        """The bare loop's CPU in the unit of a CPU metric."""
        return spread(self._limits(metric))

    def ratio_to_limit(self, metric: Metric) -> Spread | None:
        return ratio(self.values("ours", metric.field), self._limits(metric))

    def _limits(self, metric: Metric) -> list[float]:
        values = self.values("ours", metric.field) if metric.field.startswith("brokerCpu") else []
        return [value * limit / ours for value, limit, ours in zip(values, self.limits, self._our_cpu())]

    def _our_cpu(self) -> list[float]:
        return [cpu_ms / seconds for cpu_ms, seconds in zip(self.values("ours", "brokerCpuMs"), self.values("ours", "seconds")) if seconds]


def save(directory: pathlib.Path, rows: list[RowResult]) -> None:
    temporary = directory / f"{FILE}.tmp"
    temporary.write_text(json.dumps({"rows": [dataclasses.asdict(row) for row in rows]}, indent=1))
    temporary.replace(directory / FILE)


def load(directory: pathlib.Path) -> list[RowResult]:
    if not (directory / FILE).exists():
        return []
    try:
        return [
            RowResult(**{**row, "metrics": [Metric(**metric) for metric in row["metrics"]],
                         "conditions": Conditions(**{**row["conditions"], "method": Method(**row["conditions"]["method"])})})
            for row in json.loads((directory / FILE).read_text())["rows"]]
    except (ValueError, KeyError, TypeError) as cause:
        raise BenchmarkError(f"{directory / FILE} is not a file of results: {cause!r}") from cause
