"""Writes the reports of a results directory."""
import pathlib
from collections.abc import Sequence

from ..model import GENERATOR
from ..results import RowResult
from . import charts, page, text


def write_reports(directory: pathlib.Path, rows: Sequence[RowResult]) -> None:
    """The chart for the manual shows only real clients, unless no row has one."""
    of_real_clients = [row for row in rows if row.client != GENERATOR]
    reports = {"table.md": text.markdown(rows), "report.html": page.render(rows), "chart.svg": charts.ratios(of_real_clients or rows)}
    for name, content in reports.items():
        (directory / name).write_text(content, encoding="utf-8")
