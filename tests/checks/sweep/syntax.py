"""Fits an example to its command's syntax from COMMAND DOCS, and writes it again with an option, or with many arguments."""
from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from typing import Any, NamedTuple, Union

COUNTER = "\0" * 6  # In repeated words, the number of the repetition takes its place.
CLIENT = "~~"  # In a crowd, the number of the client takes its place.
DEFAULTS = {
    "encoding": "u8", "path": "$", "start": "-", "end": "+", "seconds": "100000", "milliseconds": "100000",
    "time": "now", "from": "now", "to": "now", "until": "now", "threshold": "1", "id": "1", "cursor": "0",
    "key": "j", "integer": "1", "double": "1", "unix-time": "4000000000000", "pattern": "*",
}


class Repeat(NamedTuple):
    words: tuple[str, ...]
    times: int


class Count(str):
    """A word such as numkeys, which says how often the following words are repeated."""


Command = tuple[Union[str, Repeat], ...]


def word_count(command: Command) -> int:
    return sum(len(word.words) * word.times if isinstance(word, Repeat) else 1 for word in command)


def fields(pairs: list[Any]) -> dict[str, Any]:
    return dict(zip(pairs[::2], pairs[1::2]))


class Argument:
    def __init__(self, pairs: list[Any]) -> None:
        doc = fields(pairs)
        self.name, self.type, self.token, self.flags = doc["name"], doc["type"], doc.get("token"), doc.get("flags", [])
        self.parts = [Argument(part) for part in doc.get("arguments", [])]


Values = dict[Argument, list[str]]  # A word for each time that the example has the argument.


def fit(arguments: Sequence[Argument], words: Sequence[str]) -> Values | None:
    return next((values for rest, values in _fit_all(arguments, words) if not rest), None)


def _fit_all(arguments: Sequence[Argument], words: Sequence[str]) -> Iterator[tuple[Sequence[str], Values]]:
    if not arguments:
        yield words, {}
        return
    if "optional" in arguments[0].flags:
        yield from _fit_all(arguments[1:], words)
    for rest, own in _fit_one(arguments[0], words):
        repeats = "multiple" in arguments[0].flags and len(rest) < len(words)
        for following in [arguments[1:], arguments] if repeats else [arguments[1:]]:
            for last, others in _fit_all(following, rest):
                yield last, {each: own.get(each, []) + others.get(each, []) for each in own | others}


def _fit_one(argument: Argument, words: Sequence[str]) -> Iterator[tuple[Sequence[str], Values]]:
    if not words or argument.token and words[0].upper() != argument.token:
        return
    rest = words[1:] if argument.token else words
    if argument.parts or argument.type == "pure-token":
        for parts in [[part] for part in argument.parts] if argument.type == "oneof" else [argument.parts]:
            for last, values in _fit_all(parts, rest):
                yield last, values | {argument: [""]}
    elif rest:
        yield rest[1:], {argument: [rest[0]]}


def options(arguments: Sequence[Argument], values: Values, is_choice: bool = False) -> Iterator[list[Argument]]:
    """Yields the path to each optional argument and each alternative that the example lacks."""
    for argument in arguments:
        if argument not in values and (is_choice or "optional" in argument.flags) and argument.type != "oneof":
            yield [argument]
        for path in options(argument.parts, values, argument.type == "oneof"):
            yield [argument, *path]


class Form(NamedTuple):
    """An example with one more option. With a count, it repeats all arguments that may be repeated."""

    values: Values
    option: list[Argument]
    times: int = 0
    is_distinct: bool = False

    def write(self, arguments: Sequence[Argument], turn: int = 0) -> Iterator[tuple[str | Repeat, Argument | None]]:
        """Yields each word with its argument, which is None for a token."""
        for argument in arguments:
            if "optional" in argument.flags and argument not in self.values and argument not in self.option:
                continue
            token = [argument.token] if argument.token else []
            is_multiple = "multiple" in argument.flags
            if is_multiple and self.times:
                again = token if "multiple_token" in argument.flags else []
                unit = [self._numbered(str(word), owner) for word, owner in self._replace(times=0)._body(argument, 0)]
                yield from ((word, None) for word in token[len(again):])
                yield Repeat((*again, *unit), self.times), argument
                continue
            yield from ((word, None) for word in token)
            for each in range(len(self.values.get(argument, [""]))) if is_multiple else [turn]:
                yield from self._body(argument, each)

    def _body(self, argument: Argument, turn: int) -> Iterator[tuple[str | Repeat, Argument | None]]:
        if argument.type == "oneof":
            chosen = max(argument.parts, key=lambda part: (part in self.option, part in self.values))
            yield from self.write([chosen], turn)
        elif argument.parts:
            yield from self.write(argument.parts, turn)
        elif self.times and re.fullmatch("num-?(keys|fields|ids|vertices)", argument.name):
            yield Count(self.times), None
        elif argument in self.values and argument.type != "pure-token":
            yield self.values[argument][turn % len(self.values[argument])], argument
        elif argument.type != "pure-token":
            yield DEFAULTS.get(argument.name if argument.type == "string" else argument.type) or "a", argument

    def _numbered(self, word: str, owner: Argument | None) -> str:
        if not self.is_distinct or not owner or owner.type == "double" or not word.isalnum():
            return word
        return word + ("" if word.isdigit() else CLIENT) + COUNTER
