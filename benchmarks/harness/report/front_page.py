"""The few figures of the repository's README, in words that need no method."""
from collections.abc import Sequence
from typing import NamedTuple

from ..method import PUBLISHED, ratio, spread
from ..model import BenchmarkError
from ..results import RowResult
from . import text


class Line(NamedTuple):
    # They may name {rate}, the fixed rate of the row.
    words: str
    row: str
    field: str
    unit: str
    # So many of the field's units make one of the line's.
    divisor: int = 1


LINES = [
    Line("`kafka-producer-perf-test.sh`, one node", "perf-produce", "megabytesPerSecond", "MB/s"),
    Line("The same with three replicas", "perf-produce-3", "megabytesPerSecond", "MB/s"),
    Line("`kafka-consumer-perf-test.sh`", "perf-consume", "megabytesPerSecond", "MB/s"),
    Line("CPU for a GB from librdkafka, at {rate:,.0f} records/s", "rd-produce-1k", "brokerCpuMsPerGb", "s", 1000),
    Line("CPU for a keyed record, at {rate:,.0f} records/s to 100 partitions", "keyed-1-100", "brokerCpuUsPerRequest", "µs"),
    Line("p99 of those records, from producer to consumer", "keyed-1-100", "p99Us", "ms", 1000),
    Line("CPU for a record on three nodes with TLS, SCRAM and ACLs, at {rate:,.0f} records/s", "production", "brokerCpuUsPerRequest",
         "ms", 1000),
    Line("p99 of those records", "production", "p99Us", "ms", 1000),
    Line("A Java producer's pause after `kill -9` of a leader that is also the controller", "kill",
         "SIGKILL, gap of the Java producer", "s", 1000),
    Line("Start", "start", "readyMs", "s", 1000),
    Line("Memory of an idle node", "start", "residentMib", "MiB"),
    Line("Peak memory at 80,000 records/s", "busy-memory", "peakMib", "MiB"),
]
# What the README's sentences may quote, by the names in their comments.
QUOTED = {
    "start": Line("", "start", "readyMs", "s", 1000),
    "memory": Line("", "start", "residentMib", "MiB"),
    "cached": Line("", "aged-small", "brokerCpuMsPerGb", "s", 1000),
    "disk": Line("", "aged-small-disk", "brokerCpuMsPerGb", "s", 1000),
}
COLUMNS = ["words", "ours", "kafka", "ratio", "spread"]


def obstacles(rows: Sequence[RowResult]) -> list[str]:
    """Why these results give no table; empty if they do."""
    named = {row.name: row for row in rows}
    return list(dict.fromkeys(f"{line.row} {reason}" for line in LINES if (reason := _obstacle(named.get(line.row), line.field))))


def table(rows: Sequence[RowResult]) -> str:
    if reasons := obstacles(rows):
        raise BenchmarkError(f"the README's table is incomplete: {'; '.join(reasons)}. Measure these with --rows and --output")
    named = {row.name: row for row in rows}
    lines = ["| | Here | Apache Kafka | Ratio | Spread |", "|---|--:|--:|--:|--:|"]
    return "\n".join([*lines, *(f"| {' | '.join(_cells(line, named[line.row]))} |" for line in LINES)]) + "\n"


def figure(rows: Sequence[RowResult], name: str, column: str) -> str:
    line = QUOTED[name]
    named = {row.name: row for row in rows}
    if reason := _obstacle(named.get(line.row), line.field):
        raise BenchmarkError(f"the README's text quotes {line.row}, which {reason}. Measure it with --rows and --output")
    return _cells(line, named[line.row])[COLUMNS.index(column)]


def _obstacle(row: RowResult | None, field: str) -> str:
    if row is None or not row.is_complete or row.conditions.deviations:
        return "was not measured by the published method"
    if not row.is_warm:
        return "needs a longer --warmup"
    if min(len(row.values("ours", field)), len(row.values("kafka", field))) < PUBLISHED.pairs:
        return f"has fewer than {PUBLISHED.pairs} pairs"
    return ""


def _cells(line: Line, row: RowResult) -> list[str]:
    ours, kafka = row.values("ours", line.field), row.values("kafka", line.field)
    figures = [f"{text.number(figure.median / line.divisor)} {line.unit}" for figure in (spread(ours), spread(kafka)) if figure]
    words = line.words.format(rate=next(iter(row.values("ours", "wantedRecordsPerSecond")), 0))
    return [words, *figures, *text.ratio_cells(ratio(ours, kafka))]
