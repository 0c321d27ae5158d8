"""Reads the examples of all commands, and derives their variants. sweep-cases.txt explains its own format."""
from __future__ import annotations

import itertools
import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, field
from fractions import Fraction
from typing import Any, NamedTuple

from rig import ROOT, Failed
from sweep.syntax import CLIENT, COUNTER, Argument, Command, Count, Form, Repeat, fields, fit, options

OWN_CASES = ROOT / "tests/src/test/resources/heartwood/tests/process/sweep-cases.txt"
EXAMPLES = [OWN_CASES.with_name("pipeline-cases.txt"),
            ROOT / "server/engine/src/test/resources/heartwood/engine/command/data/write-examples.txt"]
INTEGERS = ["2147483647", "-2147483647", "4611686018427387904"]
DECIMALS = ["1e-4900", "2.2250738585072011e-308", "1.7976931348623157e308", "0." + "3" * 4900, "1" * 4900 + "x"]
DECIMAL_NAMES = {"increment", "weight", "lowerbound", "upperbound", "min", "max"}  # Their type may not say so.
KEYWORDS = {"km", "now", "u8", "on", "nopass", "reset"}


class Size(NamedTuple):
    items: int  # Arguments, or elements of a key.
    length: int  # Bytes of a long argument.

    def tenth(self) -> Size:
        return Size(self.items // 10, self.length // 10)


@dataclass(eq=False)
class Spec:
    """What the node says about a command, and what sweep-cases.txt adds."""

    name: str
    group: str
    flags: list[str]
    arguments: list[Argument]
    marks: set[str] = field(default_factory=set)
    share: float = 0  # Of the heap, which the command may keep.

    def is_logged(self) -> bool:
        return "logged" in self.marks or "write" in self.flags

    
class Case(NamedTuple):
    spec: Spec
    given: tuple[str, ...]
    line: str

    def is_as_written(self) -> bool:
        return "plain" in self.spec.marks or "<<" in self.line + "".join(self.given)


class Variant(NamedTuple):
    spec: Spec
    label: str  # The same at both sizes.
    given: tuple[Command, ...]
    command: Command
    elements: int = 0  # So many are added to each key of the given commands.


def read_specs(infos: list[Any], docs: list[Any]) -> dict[str, Spec]:
    specs = {}
    for info in infos:
        doc = fields(fields(docs).get(info[0], ["group", ""]))  # Some HELP has none.
        specs[info[0]] = Spec(info[0], doc["group"], info[2], [Argument(each) for each in doc.get("arguments", [])])
        specs |= read_specs(info[9], doc.get("subcommands", []))
    return specs


def spec_of(specs: dict[str, Spec], words: Sequence[object]) -> Spec:
    return specs.get("|".join(map(str, words[:2])).lower()) or specs[str(words[0]).lower()]


def read_cases(specs: dict[str, Spec]) -> list[Case]:
    """Also sets the marks and shares of the specs. Cases with the same given commands are neighbours."""
    cases = [Case(spec, (), name.replace("|", " ")) for name, spec in specs.items() if name.endswith("|help")]
    for file in [*EXAMPLES, OWN_CASES]:
        given: tuple[str, ...] = ()
        for line in file.read_text().splitlines():
            mark, *rest = line.partition("  //")[0].split() or ["//"]
            if mark == "given;" or mark == "given":
                given = tuple(each for each in line.split("; ")[1:] if each != "|")
            elif mark in ("plain", "logged"):
                for name in rest:
                    specs[name].marks.add(mark)
            elif mark == "keeps":
                for name in rest[1:]:
                    specs[name].share = float(Fraction(rest[0]))
            elif mark not in ("//", "skipped"):
                first = re.sub("^[a-z]+ ", "", line.partition("  //")[0]).split("; ")[0]
                cases.append(Case(spec_of(specs, first.split()), given, first))
    containers = {name.partition("|")[0] for name in specs if "|" in name}
    if missing := specs.keys() - containers - {case.spec.name for case in cases}:
        raise Failed(f"{OWN_CASES.name} needs a case for {', '.join(sorted(missing))}")
    return sorted(dict.fromkeys(cases), key=lambda case: case.given)


def expand(text: str, times: int) -> str:
    return re.sub("<<(.*?)>>", lambda part: "".join(part[1].replace("#", str(each)) for each in range(times))
                  if "#" in part[1] else part[1] * times, text)


def parse(line: str, size: Size) -> Command:
    words: list[str | Repeat] = []
    for run, quoted, bare in re.findall(r'<< (.*?) >>|"((?:\\.|[^"\\])*)"|(\S+)', line):
        if run:
            words.append(Repeat(tuple(run.replace("#", CLIENT + COUNTER).split()), size.items))
        else:
            text = expand(quoted or bare, size.items).replace("#", "1").replace("$N", str(size.items))
            words.append(text.encode().decode("unicode_escape") if quoted else text)
    return tuple(words)


def describe(command: Command) -> str:
    text = " ".join(f"[{' '.join(word.words)}]..." if isinstance(word, Repeat) else "$N" if isinstance(word, Count)
                    else word if len(word) < 30 else f"{word[:8]}...{word[-3:]}" for word in command)
    return re.sub("[^ -~]", "?", text.replace(COUNTER, "#").replace(CLIENT, ""))


def _variant(case: Case, size: Size, command: Command, note: str = "", elements: int = 0) -> Variant:
    """Without given commands, a write runs on large keys that it has made itself."""
    lines = case.given or ((case.line,) if elements and "write" in case.spec.flags else ())
    return Variant(case.spec, describe(command) + note, tuple(parse(line, size) for line in lines), command, elements)


def _forms(case: Case, size: Size, times: int = 0, is_distinct: bool = False) -> Iterator[tuple[Command, dict[int, str]]]:
    """Yields the example and each of its options, with the positions and types of the arguments that are new."""
    example, start = parse(case.line, size), case.spec.name.count("|") + 1
    if case.is_as_written():
        yield example, {}
        return
    values = fit(case.spec.arguments, [str(word) for word in example[start:]])
    if values is None:
        yield (*example, Repeat(("a",), times)) if times else example, dict.fromkeys(range(start, len(example)), "string")
        return
    seen: set[Argument | None] = {None}
    commands = set()
    no_option: list[Argument] = []
    for option in [no_option, *options(case.spec.arguments, values)]:
        written = list(Form(values, option, times, is_distinct).write(case.spec.arguments))
        command = (*example[:start], *(word for word, _ in written))
        new = {start + position: "double" if owner.name in DECIMAL_NAMES else owner.type
               for position, (_, owner) in enumerate(written) if owner and owner not in seen}
        seen.update(owner for _, owner in written)
        if command not in commands and (not times or any(isinstance(command[position], Repeat) for position in new)):
            commands.add(command)
            yield command, new


def _replaced(command: Command, position: int, word: str) -> Command:
    return (*command[:position], word, *command[position + 1:])


def _is_number(word: object) -> bool:
    return bool(re.fullmatch(r"-?[\d.]+", str(word)))


def small_variants(case: Case, size: Size) -> Iterator[Variant]:
    """The example with each option, and with decimals that are hard to parse or to print."""
    for command, new in _forms(case, size) if "<<" not in case.line + "".join(case.given) else []:
        yield _variant(case, size, command)
        for position, number in itertools.product(new, DECIMALS):
            if new[position] == "double":
                yield _variant(case, size, _replaced(command, position, number))


def data_variants(case: Case, size: Size) -> Iterator[Variant]:
    """The example on large keys: with each option, with extreme counts and offsets, and with a key many times."""
    if case.is_as_written():
        return
    for command, new in _forms(case, size):
        yield _variant(case, size, command, ", large keys", size.items)
        for position, number in itertools.product(new, INTEGERS):
            if _is_number(command[position]) and new[position] != "double":
                yield _variant(case, size, _replaced(command, position, number), ", large keys", size.items)
    for command, _ in _forms(case, size, 20):
        yield _variant(case, size, command, ", large keys", size.items)


def large_variants(case: Case, size: Size) -> Iterator[Variant]:
    """The example with many arguments, with each argument long, and with long names in its data and costly patterns."""
    if "<<" in case.line + "".join(case.given):
        yield _variant(case, size, parse(case.line, size))._replace(label=case.line)
        return
    many = (command for is_distinct in (True, False) for command, _ in _forms(case, size, size.items, is_distinct))
    for command in dict.fromkeys(many) if not case.is_as_written() else []:
        yield _variant(case, size, command)
    tail, forms = CLIENT + "a" * size.length, list(_forms(case, size))
    for command, new in forms:
        for position in new:
            word = str(command[position])
            yield _variant(case, size, _replaced(command, position, word + ("1" * size.length if _is_number(word) else tail)))

    def stretch(command: Command) -> Command:
        return tuple(f"{word}{tail}" if position and re.fullmatch(r"[a-z]+\d?", str(word)) and word not in KEYWORDS
                     else word for position, word in enumerate(command))

    given = tuple(stretch(parse(line, size)) for line in case.given)
    half = size.length // 2
    for command, new in forms:
        commands = [_replaced(stretch(command), position, pattern) for position in new if new[position] == "pattern"
                    for pattern in ("*" + "a" * half + "b", "*a" * half + "b", "*[" + "b" * half + "]")]
        if command is forms[0][0] and given and not case.is_as_written():
            commands.append(stretch(command))
        for each in commands:
            yield Variant(case.spec, describe(each) + ", long names", given, each)


def with_users(variants: Iterable[Variant]) -> Iterator[tuple[Variant, str]]:
    """A refusal reads no options. So refused users send only the first variant with many arguments, and the first without."""
    kinds = set()
    for variant in variants:
        spec, has_many = variant.spec, any(isinstance(word, Repeat) for word in variant.command)
        yield variant, "permitted"
        if has_many not in kinds:
            kinds.add(has_many)
            yield variant, "no-commands"
            if spec.group == "pubsub" or any(each.type == "key" for each in spec.arguments):
                yield variant, "no-keys"


def by_given(cases: Sequence[Case]) -> list[list[Case]]:
    return [list(group) for _, group in itertools.groupby(cases, lambda case: case.given)]
