"""The plan of a round and what happened in it, as plain data and as a file with one JSON object a line."""
import gzip
import json
import math
import pathlib
from dataclasses import dataclass, field
from typing import NamedTuple

FILE = "history.jsonl.gz"
TOPICS = PLAIN, TRANSACTIONAL, COMPACTED = "plain", "transactional", "compacted"
WIDTH = 3
# After the workload, each partition gets one record with this key, and a new consumer of this name reads all up to it.
LAST_KEY, FINAL_READER = "last", "final-reader"


def partitions_of(*topics: str) -> list[str]:
    return [f"{topic}-{index}" for topic in topics for index in range(WIDTH)]


class Record(NamedTuple):
    """No value is sent twice. A position has neither key nor value, and an unknown offset is -1."""

    partition: str
    offset: int
    key: str = ""
    value: str = ""

    def __str__(self) -> str:
        return ":".join(map(str, self)).rstrip(":")


@dataclass(eq=False)
class Operation:
    """A call of a client, or an event of the client "cluster": a fault, the exit of a node, or "healed" after the last fault."""

    client: str
    call: str
    # In seconds since the start of the round, on one monotonic clock.
    began: float
    ended: float = math.inf
    # A call that has failed or not ended may still take effect, at any later time.
    error: str = ""
    # Another number means another instance of the producer or consumer.
    session: int = 0
    group: str = ""
    transaction: int = 0
    arguments: list[Record] = field(default_factory=list)
    results: list[Record] = field(default_factory=list)
    # The partitions that a rebalance gave or took before these results.
    rebalanced: list[str] = field(default_factory=list)
    detail: str = ""

    @property
    def is_ok(self) -> bool:
        return self.ended < math.inf and not self.error


@dataclass
class Plan:
    # The column in the table.
    name: str
    is_kafka: bool
    seed: int
    faults: list[str]
    # The command of each library of clients.
    libraries: dict[str, list[str]]
    acks: str
    properties: list[str]
    left_out: list[str]
    surroundings: dict[str, str]
    # The folder whose `cluster init` secures the nodes.
    our_home: str
    # One for each node, if its memory is limited.
    cgroups: list[str] = field(default_factory=list)


def write(path: pathlib.Path, plan: Plan, operations: list[Operation]) -> None:
    """The file appears by a rename, so another process finds only finished rounds."""
    with gzip.open(path.with_suffix(".part"), "wt") as file:
        print(json.dumps(vars(plan)), file=file)
        for operation in operations:
            print(json.dumps({name: value for name, value in vars(operation).items() if value and value != math.inf}), file=file)
    path.with_suffix(".part").replace(path)


def read(path: pathlib.Path) -> tuple[Plan, list[Operation]]:
    with gzip.open(path, "rt") as file:
        plan, operations = Plan(**json.loads(next(file))), [Operation(**json.loads(line)) for line in file]
    for operation in operations:
        operation.arguments = [Record(*fields) for fields in operation.arguments]
        operation.results = [Record(*fields) for fields in operation.results]
    return plan, operations
