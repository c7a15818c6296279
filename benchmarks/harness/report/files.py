"""Writes the reports of a results directory."""
import pathlib
from collections.abc import Sequence

from ..results import RowResult
from . import text


def write_reports(directory: pathlib.Path, rows: Sequence[RowResult]) -> None:
    (directory / "table.md").write_text(text.markdown(rows), encoding="utf-8")
