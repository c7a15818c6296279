"""Three charts: the ratios of many rows, the figures of one metric, and latency by percentile."""
import math
from collections.abc import Sequence

from ..method import Spread
from ..model import GENERATOR, Metric, Side
from ..results import RowResult
from . import svg, text

BAR_HEIGHT, LINE_HEIGHT = 14, 24
# One ratio far above 1 must not make all others unreadable. Its bar is cut, and its label has the value.
RATIO_AXIS_MAX = 2.0
PERCENTILES = {"p10Us": 10, "p25Us": 25, "p50Us": 50, "p75Us": 75, "p90Us": 90, "p95Us": 95, "p98Us": 98, "p99Us": 99, "p999Us": 99.9}


def headline(rows: Sequence[RowResult]) -> str:
    """The chart of a run shows only real clients, unless no row has one."""
    return ratios([row for row in rows if row.client != GENERATOR] or rows)


def ratios(rows: Sequence[RowResult]) -> str:
    """A bar for each metric of which less is better, as a share of the other side's figure."""
    bars = [(row, metric, ratio) for row in rows for metric in row.metrics if metric.better == "less" and (ratio := row.ratio(metric))]
    width, left, right, top = 960, 560, 910, 76
    axis_max = min(RATIO_AXIS_MAX, max([1.0, *(math.ceil(ratio.high * 4) / 4 for _, _, ratio in bars)]))
    bottom, baseline = top + LINE_HEIGHT * len(bars), text.baseline(rows)

    def x(value: float) -> float:
        return left + (right - left) * min(max(value, 0), axis_max) / axis_max

    title = f"Ours as a share of {baseline}'s figure; shorter is better"
    elements = [svg.label(12, 18, title, is_bold=True), *_ratio_legend(38)]
    if any(row.conditions.deviations or not row.is_complete for row in rows):
        elements.append(svg.label(width - 12, 18, text.NOT_PUBLISHED, "end", "#c62828", is_bold=True))
    for tick in (quarter / 4 for quarter in range(int(axis_max * 4) + 1)):
        elements.append(svg.line([(x(tick), top - 4), (x(tick), bottom)], svg.KAFKA if tick == 1 else svg.GRID, 2 if tick == 1 else 1))
        elements.append(svg.label(x(tick), top - 14, f"{tick:g}", "middle", is_bold=tick == 1))
    for place, (row, metric, ratio) in enumerate(bars):
        y = top + LINE_HEIGHT * (place + 0.5)
        if place == 0 or bars[place - 1][0] is not row:
            elements += [svg.line([(12, y - LINE_HEIGHT / 2), (right, y - LINE_HEIGHT / 2)], svg.GRID),
                         svg.label(12, y, f"{row.name} ({row.client})")]
        elements += [svg.label(left - 8, y, metric.unit.split(", ")[0], "end"),
                     *_bar(x(0), x(ratio.median), x(ratio.low), x(ratio.high), y, svg.OURS),
                     svg.label(x(ratio.high) + 6, y, text.ratio_text(ratio.median), is_bold=True)]
        if to_limit := row.ratio_to_limit(metric):
            elements.append(svg.rectangle(x(ratio.median / to_limit.median) - 1.5, y - 10, 3, 20, svg.LIMIT))
    return svg.document(width, bottom + 12, title, elements)


def figures(row: RowResult, metric: Metric) -> str:
    """The median of each side, with its lowest and highest slice."""
    candidates = [(name, colour, row.figure(side, metric.field)) for side, name, colour in _sides(row)]
    candidates.append(("The limit", svg.LIMIT, row.limit(metric)))
    bars: list[tuple[str, str, Spread]] = [(name, colour, figure) for name, colour, figure in candidates if figure]
    if not bars:
        return ""
    left, scale = 84, 270 / max(1e-9, *(figure.high for _, _, figure in bars))
    title = f"{metric.unit} ({metric.better} is better)"
    elements = [svg.label(0, 10, title, is_bold=True)]
    for place, (name, colour, figure) in enumerate(bars):
        y = 36 + LINE_HEIGHT * place
        median, low, high = (left + scale * max(0.0, value) for value in (figure.median, figure.low, figure.high))
        elements += [svg.label(left - 8, y, name, "end"), *_bar(left, median, low, high, y, colour),
                     svg.label(high + 6, y, text.number(figure.median))]
    return svg.document(430, 30 + LINE_HEIGHT * len(bars), title, elements)


def latency(row: RowResult) -> str:
    """Each percentile is the median of the slices. Both axes are logarithmic, the horizontal one in the share of slower requests."""
    curves = [(name, colour, points) for side, name, colour in _sides(row) if len(points := _percentiles(row, side)) > 1]
    if not curves:
        return ""
    values = [value for _, _, points in curves for _, value in points]
    ticks, (left, right, top, bottom) = svg.log_ticks(min(values), max(values)), (76, 410, 32, 190)

    def x(percentile: float) -> float:
        return left + (right - left) * -math.log10(1 - percentile / 100) / 3

    def y(value: float) -> float:
        return bottom - (bottom - top) * math.log(value / ticks[0]) / math.log(ticks[-1] / ticks[0])

    title = "latency by percentile, us"
    elements = [svg.label(0, 10, title, is_bold=True)]
    for tick in ticks:
        elements += [svg.line([(left, y(tick)), (right, y(tick))], svg.GRID), svg.label(left - 8, y(tick), f"{tick:,.10g}", "end")]
    for percentile in 50, 90, 99, 99.9:
        elements += [svg.line([(x(percentile), top), (x(percentile), bottom)], svg.GRID),
                     svg.label(x(percentile), bottom + 14, f"p{percentile}", "middle")]
    for place, (name, colour, points) in enumerate(curves):
        elements += [svg.line(((x(percentile), y(value)) for percentile, value in points), colour, 2.5),
                     svg.rectangle(230 + 105 * place, 8, 16, 4, colour), svg.label(252 + 105 * place, 10, name)]
    return svg.document(430, bottom + 26, title, elements)


def _sides(row: RowResult) -> list[tuple[Side, str, str]]:
    return [("kafka", row.name_of("kafka"), svg.KAFKA), ("ours", row.name_of("ours"), svg.OURS)]


def _percentiles(row: RowResult, side: Side) -> list[tuple[float, float]]:
    return [(percentile, figure.median) for field, percentile in PERCENTILES.items()
            if (figure := row.figure(side, field)) and figure.median > 0]


def _bar(start: float, median: float, low: float, high: float, y: float, colour: str) -> list[str]:
    return [svg.rectangle(start, y - BAR_HEIGHT / 2, median - start, BAR_HEIGHT, colour), svg.whisker(low, high, y)]


def _ratio_legend(y: float) -> list[str]:
    return [svg.rectangle(12, y - 5, 18, 10, svg.OURS), svg.label(36, y, "ratio of the medians"),
            svg.whisker(176, 194, y), svg.label(200, y, "lowest and highest pair"),
            svg.rectangle(366, y - 8, 3, 16, svg.LIMIT), svg.label(376, y, "the limit: a bare loop's CPU")]
