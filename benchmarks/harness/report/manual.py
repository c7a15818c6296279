"""Puts results into benchmarks/README.md, but only those of the published method."""
import pathlib
from collections.abc import Sequence

from ..model import BenchmarkError
from ..results import RowResult
from . import charts, text

BEGIN, END = "<!-- results: written by compare --update-readme -->", "<!-- end of results -->"
CHART = "chart.svg"


def publishable(rows: Sequence[RowResult]) -> list[RowResult]:
    return [row for row in rows if row.is_complete and not row.conditions.deviations]


def with_results(page: str, rows: Sequence[RowResult]) -> str:
    before, begin, rest = page.partition(BEGIN)
    _, end, after = rest.partition(END)
    if not (begin and end):
        raise BenchmarkError(f"the page needs the lines {BEGIN} and {END}")
    if not publishable(rows):
        raise BenchmarkError("no row is complete and measured by the published method")
    return f"{before}{BEGIN}\n![Ours as a share of Kafka's figures]({CHART})\n\n{text.markdown(publishable(rows))}\n{END}{after}"


def update(readme: pathlib.Path, rows: Sequence[RowResult]) -> None:
    readme.write_text(with_results(readme.read_text(encoding="utf-8"), rows), encoding="utf-8")
    readme.with_name(CHART).write_text(charts.headline(publishable(rows)), encoding="utf-8")
