"""The two kinds of workload."""
import abc
import pathlib
from collections.abc import Callable
from dataclasses import dataclass

from ..model import GENERATOR, BenchmarkError, Sample, Sizes
from ..nodes import Cluster

# Each slice has a new client, which connects and compiles its code in this time before the measurement.
LEAD_IN_SECONDS = 0.5


@dataclass(frozen=True)
class Slice:
    """What a workload needs to take one sample."""

    cluster: Cluster
    seconds: float
    sizes: Sizes
    java_tools: pathlib.Path | None

    @property
    def kafka(self) -> pathlib.Path:
        """The folder with Java's clients."""
        if self.java_tools is None:
            raise BenchmarkError("Java's clients need --kafka")
        return self.java_tools

    def load(self, verb: str, *options: object, setup_seconds: float = 120) -> Sample:
        """Runs the load generator for the length of this slice."""
        timeout = 4 * self.seconds + setup_seconds
        return self.cluster.load(verb, "--seconds", self.seconds, "--warmup", LEAD_IN_SECONDS, *options, timeout=timeout)


class Steady(abc.ABC):
    """A load on brokers that stay up. It is repeated to warm them, and then measured in slices."""

    client = GENERATOR
    has_limit = False
    needs_java_tools = False
    # Set where each slice leaves something behind, so that both sides must have had the same number of them.
    accumulates = False
    # Cleared where each slice starts the brokers again.
    warms_up = True
    # The least warm-up of brokers that have just started, where their CPU per unit falls too slowly for the method to notice.
    first_warmup_seconds = 0
    overhead_seconds = 1.5
    # A measured slice is so many times as long as the method says. Those of the warm-up are not.
    slice_factor = 1
    # Set where one sample is a series of measurements, so that each side takes only one.
    is_series = False

    def warm_up(self, turn: Slice) -> Sample:
        return self.run(turn)

    def prepare(self, cluster: Cluster) -> None:
        """Creates what all slices use; most workloads need nothing."""
        return

    @abc.abstractmethod
    def run(self, turn: Slice) -> Sample:
        """Takes one sample, and raises BenchmarkError unless the broker did all the work that was counted."""

    def limit(self, turn: Slice, ours: Sample) -> float:
        """The CPU milliseconds a second that a bare loop needs for the sizes and the rate of our sample."""
        raise TypeError(f"{type(self).__name__} has no limit")


@dataclass(frozen=True)
class FromStart:
    """A measurement that begins with the start of fresh nodes, so it has no warm-up. Each sample gets nodes of its own."""

    run: Callable[[Slice], Sample]
    pair_seconds: float
    client: str = GENERATOR
    needs_java_tools: bool = False
    is_series: bool = False
