"""Prepares tables for theme/css/manual.css, which cannot tell a column of sentences from one of names."""
import re
from typing import Any

CELL = re.compile(r"<td([^>]*)>(.*?)</td>")
# Letters outside code, on average. A table is prose if a column has the first number. Its columns with the second get space.
SENTENCE_LETTERS = 22
PHRASE_LETTERS = 14


def on_page_content(content: str, **_: Any) -> str:
    return re.sub(r"<table>(.*?)</thead>(.*?)</table>", lambda table: laid_out(table[1], table[2]), content, flags=re.DOTALL)


def laid_out(head: str, body: str) -> str:
    labels = [re.sub(r'<[^>]*>|"', "", label) for label in re.findall(r"<th(?: [^>]*)?>(.*?)</th>", head)]
    cells = [text for _, text in CELL.findall(body)]
    letters = [mean_letters(cells[column::len(labels)]) for column in range(len(labels))]
    prose = [count if count >= PHRASE_LETTERS and max(letters) >= SENTENCE_LETTERS else 0 for count in letters]

    # Sentences share most of the width, by their length.
    percent = 100 if all(prose) else 62 if sum(map(bool, prose)) == 1 else 75
    columns = "".join(f'<col style="width: {percent * count ** .5 / sum(each ** .5 for each in prose):.0f}%">'
                      if count else "<col>" for count in prose)

    # On a phone, a row becomes a paragraph. Its cells then need the names of their columns.
    label_of_cell = iter(labels * len(cells))
    body = CELL.sub(lambda cell: f'<td{cell[1]} data-label="{next(label_of_cell)}">{breakable(cell[2])}</td>', body)
    kind = "figures" if not any(prose) else "prose" if len(labels) <= 2 else "prose labelled"
    # The theme's script adds the table's classes too late: the browser has scrolled to a row by then.
    return (f'<div class="{kind}"><table class="table table-striped table-hover">'
            f"<colgroup>{columns}</colgroup>{head}</thead>{body}</table></div>")


def mean_letters(cells: list[str]) -> float:
    return sum(len(re.sub(r"<code>.*?</code>|<[^>]*>", "", cell)) for cell in cells) / max(1, len(cells))


def breakable(cell: str) -> str:
    """Keeps a short name on one line, and lets a long word such as A:B:C or a|b|c wrap."""
    cell = re.sub(r"<code>(?=[^<]{1,24}</code>)", '<code class="whole">', cell)
    return re.sub(r'<code class="whole">.*?</code>|<[^>]*>|([:|@])(?=\w)', lambda part: part[0] + ("<wbr>" if part[1] else ""), cell)
