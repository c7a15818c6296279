"""Puts results into the pages of the benchmarks, but only those of the published method, and only those of one build."""
import dataclasses
import pathlib
import re
from collections.abc import Sequence

from ..model import BenchmarkError
from ..results import RowResult
from . import charts, front_page, text

BEGIN, END = "<!-- results: written by compare --update-readme -->", "<!-- end of results -->"
CHART = "chart.svg"
# The rows of the first page, each with the fields of the metrics that it shows there.
SUMMARY = {
    **{f"keyed-{name}-100": ("brokerCpuUsPerRequest", "p50Us", "p999Us", "floorP999Us") for name in ("1", "3", "sync")},
    "capacity-1": ("recordsPerSecond",), "capacity-3": ("recordsPerSecond",),
    "failover": ("SIGKILL, gap of the Java producer", "SIGTERM, gap of the Java producer"),
    "vanish": ("vanishing, gap of the Java producer",),
    "start": ("readyMs", "residentMib")}
SUMMARY_COLUMNS = 6


def publishable(rows: Sequence[RowResult]) -> list[RowResult]:
    kept = [row for row in rows if row.is_complete and not row.conditions.deviations]
    if not kept:
        raise BenchmarkError("no row is complete and measured by the published method")
    builds = {build for row in kept for build in re.findall(r"Ours: \S+ (\S+)\.", row.conditions.description)}
    if len(builds) > 1:
        raise BenchmarkError(f"the rows come from several builds ({', '.join(sorted(builds))}); measure the older ones again")
    return kept


def summary(rows: Sequence[RowResult]) -> list[RowResult]:
    return [dataclasses.replace(row, metrics=[metric for metric in row.metrics if metric.field in fields])
            for name, fields in SUMMARY.items() for row in rows if row.name == name]


def update(readme: pathlib.Path, rows: Sequence[RowResult]) -> None:
    kept = publishable(rows)
    first = summary(kept)
    table = text.table(text.header(first)[:SUMMARY_COLUMNS], (line[:SUMMARY_COLUMNS] for row in first for line in text.cells(row)))
    _replace_results(readme, f"{table}\n\n![Ours as a share of Kafka's figures]({CHART})\n")
    _replace_results(readme.with_name("results.md"), text.markdown(kept))
    readme.with_name(CHART).write_text(charts.ratios(first), encoding="utf-8")


def update_front_page(readme: pathlib.Path, rows: Sequence[RowResult]) -> None:
    _replace_results(readme, front_page.table(publishable(rows)))


def _replace_results(page: pathlib.Path, results: str) -> None:
    before, begin, rest = page.read_text(encoding="utf-8").partition(BEGIN)
    _, end, after = rest.partition(END)
    if not (begin and end):
        raise BenchmarkError(f"{page} needs the lines {BEGIN} and {END}")
    page.write_text(f"{before}{begin}\n\n{results}\n{end}{after}", encoding="utf-8")
