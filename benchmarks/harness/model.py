"""The types that the parts of the harness share."""
from dataclasses import dataclass
from typing import Literal

GENERATOR = "our load generator"

Side = Literal["kafka", "ours"]
Sample = dict[str, float]
"""The figures of one slice, by the load generator's field names."""


class BenchmarkError(Exception):
    """A measurement failed or cannot be trusted."""


@dataclass(frozen=True)
class Metric:
    field: str
    unit: str
    better: Literal["less", "more"] = "less"
    # Events are added up over the slices and get no ratio, because a median would hide a rare one.
    counts_events: bool = False
    # A figure of the client or the machine explains those of the brokers, and gets no ratio.
    is_context: bool = False


@dataclass(frozen=True)
class Setup:
    """The nodes that a row needs. Rows with the same setup share running brokers."""

    nodes: int = 1
    properties: tuple[str, ...] = ()
    security: Literal["none", "beside plaintext", "everywhere"] = "none"
    # Whether the brokers reach each other over a line with a delay.
    is_distant: bool = False


@dataclass(frozen=True)
class Sizes:
    """The sizes of the rows about many topics and partitions."""

    topics: int = 20_000
    partitions: int = 100_000
    idle_seconds: float = 60
