"""heartwood changes as a process: other programs read its CSV, it is fast, and it misses nothing after kill -9."""
from __future__ import annotations

import base64
import codecs
import csv
import json
import os
import re
import subprocess
import time
from pathlib import Path
from xml.etree import ElementTree

from rig import HOST, Process, Rig, require, require_linux, run
from rig.cluster import three_members
from rig.servers import Node, retry, revision, send_all, start_server
from rig.writer import Writer

MAX_TOOL_GROWTH = 1.1
MIN_ROWS_A_SECOND = 50_000
GROWTH = 5
WIDE_FIELDS = 10
TOOL_HEAP = "-Xms32m -Xmx32m -XX:+AlwaysPreTouch -XX:TieredStopAtLevel=1"
FORMULAS = ["=1+1", "+1+1", "-1+1", "@SUM(1)", " =1+1", "\t=1+1", "\r=1+1", "a;=1+1", "a\t=1+1", 'a",=1+1', "a\n=1+1", "'=1+1",
            "Ann;=1+1;", "Ann\t=1+1\t", "a\n=1+1\nb", "a\r=1+1\rb", "a\r\n=1+1;\t", "a; =1+1;", 'a;"=1+1";', "a,=1+1,", "a;'=1+1;", "a;"]
SEPARATORS = {"commas": "44", "semicolons": "59", "tabs": "9", "all three": "44/59/9"}
TEXTS = [*FORMULAS, "", " ", 'say "hi", twice', '"', "two\nlines", "dos\r\nlines\r", "Привет, 世界 🌲", "\ufeffmark", "\ufffd", "\\x00", "AP8=",
         "-5", "NULL"]
SAMPLES = [*(text.encode() for text in TEXTS), b"\x00", b"\xff\xfe", b"\xfb\xef", b"caf\xe9", b"\x1b[2J", b"\xed\xa0\x80", bytes(range(256))]
LONG_TEXTS = ["世界".encode() * 40_000, "界世".encode() * 50_000]
TABLE = "{urn:oasis:names:tc:opendocument:xmlns:table:1.0}"
OFFICE = "{urn:oasis:names:tc:opendocument:xmlns:office:1.0}"
TEXT = "{urn:oasis:names:tc:opendocument:xmlns:text:1.0}"


def changes(node: Node, *options: object) -> list[str]:
    return [*node.rig.heartwood, "changes", "-h", HOST, "-p", str(node.port), *map(str, options)]


def export(node: Node, name: str, *options: object, java_flags: str = "") -> tuple[Path, float, int]:
    """Returns the file, the tool's seconds, and the peak of its resident memory in KB. The locale must not matter."""
    file, began = node.rig.directory / name, time.monotonic()
    variables = os.environ | {"LC_ALL": "C"} | ({"HEARTWOOD_OPTS": java_flags} if java_flags else {})
    with file.open("wb") as out, subprocess.Popen(changes(node, "--csv", *options), stdin=subprocess.DEVNULL, stdout=out, env=variables) as tool:
        _, status, usage = os.wait4(tool.pid, 0)
    assert status == 0, f"status {status} from heartwood changes"
    return file, time.monotonic() - began, usage.ru_maxrss


def rows_of(file: Path) -> list[dict[str, str]]:
    csv.field_size_limit(1 << 21)
    with file.open(encoding="utf-8-sig", newline="") as lines:
        return list(csv.DictReader(lines))


def stored(rows: list[dict[str, str]]) -> list[tuple[bytes, ...]]:
    """Decodes the cells as the manual says."""
    return [tuple(base64.b64decode(row[name], validate=True) if name in row["base64"].split() else row[name].encode()
                  for name in ("key", "field", "old", "new")) for row in rows]


def spreadsheet_cells(rig: Rig, separators: str, *files: Path) -> list[list[ElementTree.Element]]:
    run("soffice", f"-env:UserInstallation={(rig.directory / 'profile').as_uri()}", "--headless", f"--infilter=CSV:{separators},34,76",
        "--convert-to", "fods", "--outdir", rig.directory, *files)
    return [list(ElementTree.parse(file.with_suffix(".fods")).iter(f"{TABLE}table-cell")) for file in files]


def csv_readers(rig: Rig) -> None:
    rig.parse()
    require("sqlite3", "soffice")
    node = start_server(rig, "node")
    expected: list[tuple[bytes, ...]] = []
    with node.client(client_name="=1+1") as client:
        for sample, following in zip(SAMPLES, [*SAMPLES[1:], SAMPLES[0]]):
            for old, new in (b"", sample), (sample, following):
                client.hset(sample, sample, new)
                expected.append((sample, sample, old, new))
        for old, new in zip([b"", *LONG_TEXTS], LONG_TEXTS):
            client.set("long", new)
            expected.append((b"long", b"", old, new))
    raw, escaped = export(node, "raw.csv", "--raw")[0], export(node, "escaped.csv")[0]

    rig.verdict.expect(stored(rows_of(raw)) == expected, "Python's csv did not get the stored values")
    imported = run("sqlite3", "-json", ":memory:", f".import --csv {raw} changes", "SELECT * FROM changes ORDER BY rowid", encoding="utf-8")
    rig.verdict.expect(stored(json.loads(imported)) == expected, "SQLite did not get the stored values")
    unescaped = [{name: re.sub("(^|[;\t\r\n])'", r"\1", cell) for name, cell in row.items()} for row in rows_of(escaped)]
    rig.verdict.expect(unescaped == rows_of(raw), "without their apostrophes, the escaped cells differ from the raw ones")
    rig.verdict.expect(escaped.read_bytes().startswith(codecs.BOM_UTF8), "without a byte order mark, Excel garbles accents")

    for name, separators in SEPARATORS.items():  # Quotes protect a cell only from a reader that also splits at commas.
        raw_cells, cells = spreadsheet_cells(rig, separators, raw, escaped)
        raw_count, count = (sum(f"{TABLE}formula" in cell.attrib for cell in each) for each in (raw_cells, cells))
        print(f"{len(expected)} rows, split at {name}: LibreOffice finds {raw_count} formulas with --raw, and {count} without")
        rig.verdict.expect_judged(raw_count > 0, f"at {name}, LibreOffice ran no formula of the raw file either")
        rig.verdict.expect(count == 0, f"at {name}, LibreOffice ran a formula")
    texts = {cell.findtext(f"{TEXT}p") for cell in cells if cell.get(f"{OFFICE}value-type") == "string"}
    rig.verdict.expect({"time", "'=1+1", "Привет, 世界 🌲"} <= texts, "LibreOffice did not keep the texts")
    rig.verdict.expect(any(cell.get(f"{OFFICE}value") == "-5" for cell in cells), "a negative number became text")


def csv_speed(rig: Rig) -> None:
    """The node compares two versions of a key for each write, so writes of one field are the slowest case. Times include the tool's start."""
    rig.option("--rows", 200_000, f"of the small export; the large ones have {GROWTH} and {2 * WIDE_FIELDS} times as many", least=20_000)
    count = rig.parse().rows
    require_linux()
    node = start_server(rig, "node", "--checkpoint-idle-seconds", 1, "--history-max-bytes", "8gb")

    def write(rounds: range, field_count: int) -> str:
        for value in rounds:
            fields = [word for field in range(field_count) for word in (f"field{field}", value)]
            send_all(node, (["HSET", f"product:{n}", *fields] for n in range(count)))
        return revision(node)

    start, small_end, large_end = write(range(1), 1), write(range(1, 2), 1), write(range(2, GROWTH + 1), 1)
    wide_end = write(range(GROWTH + 1, GROWTH + 3), WIDE_FIELDS)
    node.await_checkpoint()

    def measure(what: str, since: str, until: str, rows: int, java_flags: str = "") -> tuple[float, int]:
        micros = node.cpu_micros_without_jit()
        file, seconds, kilobytes = export(node, "all.csv", "--from", since, "--until", until, java_flags=java_flags)
        with file.open("rb") as lines:
            assert sum(1 for _ in lines) == 1 + rows, "rows are missing"
        print(f"{rows:,} rows, {what}: {seconds:.1f} s, {rows / seconds:,.0f} a second; "
              f"the node takes {(node.cpu_micros_without_jit() - micros) / rows:.0f} µs a row; the tool has {kilobytes >> 10} MB", flush=True)
        return rows / seconds, kilobytes

    small = measure("in a heap of 32 MB", start, small_end, count, TOOL_HEAP)[1]
    large = measure("in a heap of 32 MB", start, large_end, GROWTH * count, TOOL_HEAP)[1]
    rig.verdict.expect(large <= small * MAX_TOOL_GROWTH, f"{GROWTH} times as many rows took more memory in the tool")
    for what, since, until, rows in [("one a write", start, large_end, GROWTH * count),
                                     (f"{WIDE_FIELDS} a write", large_end, wide_end, 2 * WIDE_FIELDS * count)]:
        rig.verdict.target(measure(what, since, until, rows)[0] >= MIN_ROWS_A_SECOND, f"{what}: under {MIN_ROWS_A_SECOND:,} rows a second")


def feed_cursor(rig: Rig) -> None:
    """After each kill, the check also appends half a row, as a write that was cut short leaves it."""
    rig.option("--kills", 6, "of the tool; the leader is killed as often")
    kills = rig.parse().kills
    require_linux()
    nodes = three_members(rig).start()
    output = rig.directory / "audit.csv"
    output.touch()

    def follow(node: Node) -> Process:
        command = changes(node, "--csv", "--follow", "--cursor-file", rig.directory / "cursor", "--match", "n:*", "--match", "end:*")
        return Process(rig, "tool", "sh", "-c", 'exec "$@" >> "$0"', output, *command)

    def await_end(name: object) -> None:
        retry(rig, "a write", lambda: nodes[0].accepts("SET", f"end:{name}", 1) or nodes[1].accepts("SET", f"end:{name}", 1))
        rig.until(f"the row of end:{name}", lambda: f",end:{name},".encode() in output.read_bytes())

    tool = follow(nodes[0])
    rig.until("the first cursor", lambda: (rig.directory / "cursor").exists() and (rig.directory / "cursor").read_text())
    tool.kill()  # It has printed no change yet.
    nodes[0].call("SET", "n:first", 'a "b"\nc')
    with Writer(rig, lambda number: nodes[number % 3].call("SET", f"n:{number}", 'a "b"\nc')):
        for number in range(kills):
            leader = nodes.leader()
            tool = follow(leader)
            await_end(f"{number}-started")
            leader.process.kill()
            await_end(f"{number}-failed-over")
            tool.kill()
            with output.open("ab") as torn:
                torn.write(b'torn,"a ""b""\n' if number % 2 else b"torn,1")
            leader.start()
            nodes.await_ready()
    follow(nodes[0])
    await_end("all")

    rows = [row for row in rows_of(output) if row["time"] != "torn"]
    rig.verdict.expect(output.read_bytes().count(codecs.BOM_UTF8) == 1, "a later run has written another byte order mark")
    keys = {key.decode() for key in nodes[0].call("KEYS", "*")}
    print(f"{len(keys):,} keys, {len(rows):,} rows")
    rig.verdict.expect({row["key"] for row in rows} == keys, "the output misses a write, or has a damaged row")
    rig.verdict.expect(all(re.fullmatch('1|a "b"\nc', row["new"] or "") for row in rows), "a row has a wrong value")
