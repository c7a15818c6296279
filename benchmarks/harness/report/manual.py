"""Puts results into the pages of the benchmarks, but only those of the published method, and only those of one build."""
import dataclasses
import pathlib
import re
from collections.abc import Sequence

from ..model import BenchmarkError
from ..results import RowResult
from . import charts, text

BEGIN, END = "<!-- results: written by compare --update-readme -->", "<!-- end of results -->"
CHART = "chart.svg"
# The rows of the first page, each with the field of the one metric that it shows there.
SUMMARY = {
    "production": "brokerCpuUsPerRequest", "rd-produce-1k": "brokerCpuMsPerGb", "rd-end-to-end": "p99Us",
    "java-tools": "brokerCpuMsPerGb", "tls-one": "brokerCpuUsPerRequest", "tls-produce": "brokerCpuMsPerGb",
    "aged-1": "brokerCpuMsPerGb", "aged-4": "brokerCpuMsPerGb", "compaction": "brokerCpuMsPerGb", "replicated-20ms": "megabytesPerSecond",
    "sustained": "longestGapMs", "shared-disk": "elections", "scraped-10k": "longestMs", "crash-start": "acknowledgedMs",
    "start": "readyMs"}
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
    return [dataclasses.replace(row, metrics=[metric for metric in row.metrics if metric.field == field])
            for name, field in SUMMARY.items() for row in rows if row.name == name]


def update(readme: pathlib.Path, rows: Sequence[RowResult]) -> None:
    kept = publishable(rows)
    first = summary(kept)
    table = text.table(text.header(first)[:SUMMARY_COLUMNS], (line[:SUMMARY_COLUMNS] for row in first for line in text.cells(row)))
    _replace_results(readme, f"{table}\n\n![Ours as a share of Kafka's figures]({CHART})\n")
    _replace_results(readme.with_name("results.md"), text.markdown(kept))
    readme.with_name(CHART).write_text(charts.ratios(first), encoding="utf-8")


def _replace_results(page: pathlib.Path, results: str) -> None:
    before, begin, rest = page.read_text(encoding="utf-8").partition(BEGIN)
    _, end, after = rest.partition(END)
    if not (begin and end):
        raise BenchmarkError(f"{page} needs the lines {BEGIN} and {END}")
    page.write_text(f"{before}{begin}\n\n{results}\n{end}{after}", encoding="utf-8")
