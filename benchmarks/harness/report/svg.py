"""The few SVG elements that the charts are made of. All text is escaped here."""
import math
from collections.abc import Iterable
from html import escape

KAFKA, OURS, LIMIT, INK, GRID = "#8b929c", "#1668c7", "#d9730d", "#1f2328", "#dfe3e8"


def document(width: float, height: float, title: str, elements: Iterable[str]) -> str:
    """It has a background of its own, so that it can be read on a dark page too."""
    return (f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {width:g} {height:g}" width="{width:g}" height="{height:g}" role="img"'
            f' font-family="system-ui, sans-serif" font-size="12"><title>{escape(title)}</title>\n'
            + "\n".join([rectangle(0, 0, width, height, "#fff"), *elements]) + "\n</svg>\n")


def rectangle(x: float, y: float, width: float, height: float, colour: str) -> str:
    return f'<rect x="{x:.1f}" y="{y:.1f}" width="{max(0.0, width):.1f}" height="{height:.1f}" fill="{colour}"/>'


def line(points: Iterable[tuple[float, float]], colour: str, width: float = 1) -> str:
    return f'<polyline points="{" ".join(f"{x:.1f},{y:.1f}" for x, y in points)}" fill="none" stroke="{colour}" stroke-width="{width:g}"/>'


def label(x: float, y: float, text: str, anchor: str = "start", colour: str = INK, is_bold: bool = False) -> str:
    weight = ' font-weight="600"' if is_bold else ""
    return f'<text x="{x:.1f}" y="{y + 4:.1f}" text-anchor="{anchor}" fill="{colour}"{weight}>{escape(text)}</text>'


def whisker(low: float, high: float, y: float) -> str:
    return line([(low, y - 4), (low, y + 4), (low, y), (high, y), (high, y - 4), (high, y + 4)], INK)


def log_ticks(low: float, high: float) -> list[float]:
    """Round values that enclose a positive range: 1, 2, 5, 10 and so on, or only the powers of ten if the range is wide."""
    steps = (1,) if high / low > 200 else (1, 2, 5)
    ticks = [step * 10.0**power for power in range(math.floor(math.log10(low)) - 1, math.ceil(math.log10(high)) + 2) for step in steps]
    first, last = max(tick for tick in ticks if tick <= low), min(tick for tick in ticks if tick > high)
    return [tick for tick in ticks if first <= tick <= last]
