"""Puts results into benchmarks/README.md, but only those of the published method."""
import pathlib
from collections.abc import Sequence
from dataclasses import dataclass

from ..model import BenchmarkError
from ..results import RowResult
from ..rows import GROUPS
from . import charts, text


@dataclass(frozen=True)
class Table:
    """One table of the page. Each takes most of an hour to measure, so each is replaced by itself."""

    name: str
    chart: str

    @property
    def begin(self) -> str:
        return f"<!-- {self.name}: written by compare --update-readme -->"

    @property
    def end(self) -> str:
        return f"<!-- end of {self.name} -->"


REAL, OTHERS = Table("results of the group real", "chart-real.svg"), Table("results", "chart.svg")


def publishable(rows: Sequence[RowResult]) -> list[RowResult]:
    return [row for row in rows if row.is_complete and not row.conditions.deviations]


def by_table(rows: Sequence[RowResult]) -> dict[Table, list[RowResult]]:
    places = {row.name: place for place, row in enumerate(GROUPS["real"])}
    real = sorted((row for row in publishable(rows) if row.name in places), key=lambda row: places[row.name])
    others = [row for row in publishable(rows) if row.name not in places]
    return {table: kept for table, kept in ((REAL, real), (OTHERS, others)) if kept}


def with_results(page: str, rows: Sequence[RowResult]) -> str:
    if not publishable(rows):
        raise BenchmarkError("no row is complete and measured by the published method")
    for table, kept in by_table(rows).items():
        before, begin, rest = page.partition(table.begin)
        _, end, after = rest.partition(table.end)
        if not (begin and end):
            raise BenchmarkError(f"the page needs the lines {table.begin} and {table.end}")
        page = f"{before}{begin}\n![Ours as a share of Kafka's figures]({table.chart})\n\n{text.markdown(kept)}\n{end}{after}"
    return page


def update(readme: pathlib.Path, rows: Sequence[RowResult]) -> None:
    readme.write_text(with_results(readme.read_text(encoding="utf-8"), rows), encoding="utf-8")
    for table, kept in by_table(rows).items():
        readme.with_name(table.chart).write_text(charts.headline(kept), encoding="utf-8")
