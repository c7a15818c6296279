"""The few figures of the repository's README, in words that need no method."""
from collections.abc import Callable, Sequence

from ..model import BenchmarkError, Side
from ..results import RowResult

# Gives the median of a field for one side of one row.
Figure = Callable[[str], float]


def _throughput(figure: Figure) -> str:
    """The search knows a rate to within 9 %, so it gets two digits."""
    records, megabytes = (float(f"{figure(field):.2g}") for field in ("recordsPerSecond", "megabytesPerSecond"))
    return f"{records:,.0f} records/s, {megabytes:,g} MB/s"


def _tail(figure: Figure) -> str:
    return f"{figure('p999Us') / 1000:,.0f} ms"


def _seconds(field: str) -> Callable[[Figure], str]:
    return lambda figure: f"{figure(field) / 1000:.{2 if figure(field) < 995 else 1}f} s"


# The words may name {rate}, the fixed rate of the row.
LINES: list[tuple[str, str, Callable[[Figure], str]]] = [
    ("Throughput of one node for 5 s, with p99 below 50 ms", "capacity-1", _throughput),
    ("The same with three replicas", "capacity-3", _throughput),
    ("p99.9 from producer to consumer, one node, {rate:,.0f} records/s", "keyed-1-100", _tail),
    ("p99.9 with three replicas, {rate:,.0f} records/s", "keyed-3-100", _tail),
    ("p99.9 with a sync before each acknowledgement, {rate:,.0f} records/s", "keyed-sync-100", _tail),
    ("A producer's pause when a broker is killed", "failover", _seconds("SIGKILL, gap of the Java producer")),
    ("Its pause when a machine vanishes", "vanish", _seconds("vanishing, gap of the Java producer")),
    ("Start", "start", _seconds("readyMs")),
    ("Memory of an idle node", "start", lambda figure: f"{figure('residentMib'):,.0f} MiB"),
]


def table(rows: Sequence[RowResult]) -> str:
    named = {row.name: row for row in rows}
    if missing := [name for _, name, _ in LINES if name not in named]:
        raise BenchmarkError(f"the README needs the rows {', '.join(dict.fromkeys(missing))}; add them with --rows and --output")
    lines = ["| | Here | Apache Kafka |", "|---|--:|--:|"]
    for words, name, cell in LINES:
        row = named[name]
        rate = next(iter(row.values("ours", "wantedRecordsPerSecond")), 0)
        lines.append(f"| {words.format(rate=rate)} | {cell(_figure(row, 'ours'))} | {cell(_figure(row, 'kafka'))} |")
    return "\n".join(lines) + "\n"


def _figure(row: RowResult, side: Side) -> Figure:
    def median(field: str) -> float:
        if not (figure := row.figure(side, field)):
            raise BenchmarkError(f"the row {row.name} has no figure {field!r} of {row.name_of(side)}")
        return figure.median

    return median
