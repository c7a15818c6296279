"""Puts results into the pages of the benchmarks, but only those of the published method, and only those of one build."""
import dataclasses
import pathlib
import re
from collections.abc import Sequence

from ..model import BenchmarkError
from ..results import RowResult
from . import charts, front_page, text

BEGIN, END = "<!-- results: written by compare --update-readme -->", "<!-- end of results -->"
FIGURE = re.compile(r"(<!-- figure: (\w+) (\w+) -->).*?(?=<!-- end -->)")
CHART = "chart.svg"


def publishable(rows: Sequence[RowResult]) -> list[RowResult]:
    kept = [row for row in rows if row.is_complete and not row.conditions.deviations]
    if not kept:
        raise BenchmarkError("no row is complete and measured by the published method")
    builds = {build for row in kept for build in re.findall(r"Ours: \S+ (\S+)\.", row.conditions.description)}
    if len(builds) > 1:
        raise BenchmarkError(f"the rows come from several builds ({', '.join(sorted(builds))}); measure the older ones again")
    return kept


def update(results: pathlib.Path, rows: Sequence[RowResult]) -> None:
    """The chart has the metrics of the front page, and the CPU of its rows."""
    kept = publishable(rows)
    _replace_results(results, text.markdown(kept))
    shown = {(line.row, field) for line in front_page.LINES for field in (line.field, "brokerCpuMsPerGb")}
    charted = [dataclasses.replace(row, metrics=[each for each in row.metrics if (row.name, each.field) in shown]) for row in kept]
    results.with_name(CHART).write_text(charts.ratios(charted), encoding="utf-8")


def update_front_page(readme: pathlib.Path, rows: Sequence[RowResult]) -> None:
    kept = publishable(rows)
    table = front_page.table(kept)
    quoted = FIGURE.sub(lambda found: found[1] + front_page.figure(kept, found[2], found[3]), readme.read_text(encoding="utf-8"))
    readme.write_text(quoted, encoding="utf-8")
    _replace_results(readme, table)


def _replace_results(page: pathlib.Path, results: str) -> None:
    before, begin, rest = page.read_text(encoding="utf-8").partition(BEGIN)
    _, end, after = rest.partition(END)
    if not (begin and end):
        raise BenchmarkError(f"{page} needs the lines {BEGIN} and {END}")
    page.write_text(f"{before}{begin}\n\n{results}\n{end}{after}", encoding="utf-8")
