"""Plots samples over time as SVG. The axes are linear, because those of bench's charts would hide a slow rise."""
import math

WIDTH, LEFT, RIGHT = 800, 70, 760
PANEL_HEIGHT, TITLE_HEIGHT, TIME_HEIGHT = 150, 45, 35
TIME_STEPS = 6


def draw_panels(curves: dict[str, list[float]], minutes: float) -> str:
    """Draws a panel for each title. Its samples are evenly spaced, and the last one is at the end of the time."""
    height = PANEL_HEIGHT * len(curves) + TIME_HEIGHT
    lines = [f"<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 {WIDTH} {height}' font-family='sans-serif' font-size='13'>",
             f"<rect width='{WIDTH}' height='{height}' fill='white'/>"]
    for number, (title, values) in enumerate(curves.items(), 1):
        lines += _panel(title, values, PANEL_HEIGHT * number)
    for share in (step / TIME_STEPS for step in range(TIME_STEPS + 1)):
        lines.append(f"<text x='{_x(share):.0f}' y='{height - 12}' text-anchor='middle'>{round(minutes * share, 1):g} min</text>")
    return "\n".join([*lines, "</svg>\n"])


def _panel(title: str, values: list[float], bottom: int) -> list[str]:
    highest = max(1.0, *values)
    unit = 10.0 ** math.floor(math.log10(highest))
    top = unit * math.ceil(highest / unit)

    def y(value: float) -> float:
        return bottom - (PANEL_HEIGHT - TITLE_HEIGHT) * value / top

    lines = [f"<text x='{LEFT}' y='{y(top) - 10:.0f}' font-size='15'>{title}</text>"]
    for mark in 0, top / 2, top:
        lines += [f"<path d='M{LEFT} {y(mark):.1f}H{RIGHT}' stroke='#ddd'/>",
                  f"<text x='{LEFT - 8}' y='{y(mark) + 4:.1f}' text-anchor='end'>{mark:g}</text>"]
    points = " ".join(f"{_x(number / len(values)):.1f},{y(value):.1f}" for number, value in enumerate(values, 1))
    return [*lines, f"<polyline points='{points}' fill='none' stroke='#2f7d4f' stroke-width='2'/>"]


def _x(share: float) -> float:
    return LEFT + (RIGHT - LEFT) * share
