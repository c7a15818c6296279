"""Writes the reports of a results directory."""
import pathlib
from collections.abc import Sequence

from ..results import RowResult
from . import charts, page, text


def write_reports(directory: pathlib.Path, rows: Sequence[RowResult]) -> None:
    reports = {"table.md": text.markdown(rows), "report.html": page.render(rows), "chart.svg": charts.headline(rows)}
    for name, content in reports.items():
        (directory / name).write_text(content, encoding="utf-8")
