"""One HTML page without scripts or other files."""
from collections.abc import Sequence
from html import escape

from ..results import RowResult
from . import charts, text

STYLE = """
body { font: 15px/1.5 system-ui, sans-serif; color: #1f2328; background: #fff; max-width: 1160px; margin: 2em auto; padding: 0 1em; }
svg { max-width: 100%; height: auto; }
h3 { margin: 1.6em 0 .2em; }
.table { overflow-x: auto; }
table { border-collapse: collapse; font-size: 13px; width: 100%; }
th, td { padding: 3px 8px; text-align: left; vertical-align: top; white-space: nowrap; }
td:nth-child(2) { white-space: normal; }
th:nth-child(n+4), td:nth-child(n+4) { text-align: right; font-variant-numeric: tabular-nums; }
tbody { border-top: 1px solid #dfe3e8; }
.warning { background: #fdecea; border-left: 4px solid #c62828; padding: .5em 1em; }
.charts { display: flex; flex-wrap: wrap; gap: 12px 40px; align-items: flex-start; }
.detail { color: #59636e; font-size: 13px; margin: 0 0 .8em; }
li { overflow-wrap: anywhere; }
"""
EXPLANATION = (
    "A figure is the median of its slices. The ratio is our figure divided by the other side's; its spread is the "
    "lowest and the highest pair. The limit is the CPU of a bare loop that moves the same bytes at the same rate.")


def render(rows: Sequence[RowResult]) -> str:
    title = escape(f"KafkaCompatBroker beside {text.baseline(rows)}")
    return "\n".join([
        '<!doctype html><html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width">',
        f"<title>{title}</title><style>{STYLE}</style></head><body><h1>{title}</h1>",
        *(f'<p class="warning">{escape(warning)}</p>' for warning in text.warnings(rows)),
        charts.ratios(rows), f"<h2>Table</h2><p>{escape(EXPLANATION)}</p>", _table(rows),
        "<ul>", *(f"<li>{escape(note)}</li>" for note in text.notes(rows)), "</ul>",
        "<h2>Rows</h2>", *(_section(row) for row in rows), "</body></html>", ""])


def _table(rows: Sequence[RowResult]) -> str:
    def line(tag: str, cells: Sequence[str]) -> str:
        return "<tr>" + "".join(f"<{tag}>{escape(cell)}</{tag}>" for cell in cells) + "</tr>"

    bodies = "\n".join("<tbody>" + "".join(line("td", cells) for cells in text.cells(row)) + "</tbody>" for row in rows)
    return f'<div class="table"><table><thead>{line("th", text.header(rows))}</thead>\n{bodies}</table></div>'


def _section(row: RowResult) -> str:
    warmups = "; ".join(f"{row.name_of(side)} {' → '.join(map(text.number, costs))}" for side, costs in row.warmups.items() if costs)
    detail = f"Client: {row.client}. " + (f"Microseconds of CPU for each unit in the warm-up: {warmups}." if warmups else "No warm-up.")
    drawings = "".join([*(charts.figures(row, metric) for metric in row.metrics), charts.latency(row)])
    return f'<h3>{escape(f"{row.name}: {row.title}")}</h3><p class="detail">{escape(detail)}</p><div class="charts">{drawings}</div>'
