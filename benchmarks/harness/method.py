"""The rules of the method, without any input or output."""
import itertools
import math
import statistics
from collections.abc import Callable, Sequence
from dataclasses import dataclass

from .model import Sample, Side

# A slice that is cheaper than the one before by less than this share counts as level.
FALL_TOLERANCE = 0.05
STEP_TOLERANCE = 0.25
WARMUP_SECONDS_MAX = 300
# Our folder is compiled ahead of time, so it only has to open its files and fill its pools.
NATIVE_WARMUP_SECONDS = 2
LIMIT_SECONDS = 2
# One slice of this length has more in it than several short ones: write-back, rolls and retention.
LONG_SLICE_SECONDS = 300
CAPACITY_BISECTIONS = 3
CAPACITY_LOWEST_SHARE = 1 / 32
BUCKET = "bucketNs"


@dataclass(frozen=True)
class Method:
    warmup: float = 30
    seconds: float = 10
    pairs: int = 3

    def deviations(self) -> list[str]:
        """Why results of this method must not be published."""
        checks = [
            (self.warmup < PUBLISHED.warmup, f"warm-up of {self.warmup:g} s"),
            (self.seconds < PUBLISHED.seconds, f"slices of {self.seconds:g} s"),
            (self.pairs < PUBLISHED.pairs and self.seconds < LONG_SLICE_SECONDS, f"{self.pairs} pair(s)"),
        ]
        return [text for deviates, text in checks if deviates]

    def is_warm(self, seconds: float, costs: Sequence[float]) -> bool:
        """Whether a warm-up may end after these slices. One that is shorter than the published one ends by time alone."""
        if seconds < self.warmup:
            return False
        return self.warmup < PUBLISHED.warmup or not is_falling(costs) or seconds >= max(self.warmup, WARMUP_SECONDS_MAX)


PUBLISHED = Method()


def is_falling(costs: Sequence[float]) -> bool:
    """Whether the last slice is clearly cheaper than the one before. One slice alone shows no trend, so it counts as falling."""
    return len(costs) < 2 or costs[-1] < costs[-2] * (1 - FALL_TOLERANCE)


def fell_after_warm_up(warm_up: Sequence[float], measured: Sequence[float]) -> bool:
    """Whether a warm-up ended on a plateau: the measured slices keep getting cheaper, have a step, or end far below it."""
    if not warm_up or not measured:
        return False
    costs = [warm_up[-1], *measured]
    falls_throughout = all(later < earlier for earlier, later in zip(costs, costs[1:]))
    has_step = len(measured) > 1 and max(measured[1:]) < measured[0] * (1 - STEP_TOLERANCE)
    ends_lower = statistics.mean(measured[-2:]) < min(warm_up[-2:]) * (1 - 3 * FALL_TOLERANCE)
    return has_step or ends_lower or (falls_throughout and statistics.median(measured) < warm_up[-1] * (1 - 3 * FALL_TOLERANCE))


def cpu_per_unit(sample: Sample) -> float:
    """The broker's microseconds of CPU for each record, or for each request where there are no records."""
    return 1000 * sample.get("brokerCpuMs", 0) / (sample.get("records") or sample.get("requests") or 1)


def highest_rate(first: float, holds: Callable[[float], bool]) -> float:
    """The highest rate that was seen to hold, to within 9 %. It is 0 if not even the lowest share of the first one holds."""
    low = first
    while not holds(low):
        if (low := low / 2) < first * CAPACITY_LOWEST_SHARE:
            return 0
    while low >= first and holds(2 * low):
        low *= 2
    high = 2 * low
    for _ in range(CAPACITY_BISECTIONS):
        middle = math.sqrt(low * high)
        low, high = (middle, high) if holds(middle) else (low, middle)
    return low


def order(pair: int, sides: Sequence[Side]) -> Sequence[Side]:
    """The sides take turns at going first, so that a drift of the machine favours neither."""
    return sides if pair % 2 == 0 else sides[::-1]


@dataclass(frozen=True)
class Spread:
    median: float
    low: float
    high: float


def spread(values: Sequence[float]) -> Spread | None:
    return Spread(statistics.median(values), min(values), max(values)) if values else None


def ratios(numerators: Sequence[float], denominators: Sequence[float]) -> list[float]:
    """The ratios of neighbouring slices. A slice without a partner, or with one that is not positive, has none."""
    return [numerator / denominator for numerator, denominator in zip(numerators, denominators) if denominator > 0]


def ratio(numerators: Sequence[float], denominators: Sequence[float]) -> Spread | None:
    """The ratio of the two medians, so that it follows from the published figures, with the lowest and the highest pair."""
    pairs = ratios(numerators, denominators)
    if not pairs or statistics.median(denominators) <= 0:
        return None
    return Spread(statistics.median(numerators) / statistics.median(denominators), min(pairs), max(pairs))


def median_interval(values: Sequence[float]) -> Spread | None:
    """The median and its 95 % confidence interval, which assumes no distribution. Fewer than six values have none."""
    ordered, count = sorted(values), len(values)
    ranks = [rank for rank in range(count // 2) if sum(math.comb(count, below) for below in range(rank + 1)) <= 0.025 * 2 ** count]
    return Spread(statistics.median(ordered), ordered[ranks[-1]], ordered[-1 - ranks[-1]]) if ranks else None


def pooled_percentile_us(samples: Sequence[Sample], percentile: float) -> float:
    """A percentile of the requests of all slices together, from the buckets that the load generator prints."""
    buckets = sorted((int(field.removeprefix(BUCKET)), count)
                     for sample in samples for field, count in sample.items() if field.startswith(BUCKET))
    wanted = sum(count for _, count in buckets) * percentile / 100
    counted = itertools.accumulate(count for _, count in buckets)
    return next(floor_ns for (floor_ns, _), total in zip(buckets, counted) if total >= wanted) / 1000
