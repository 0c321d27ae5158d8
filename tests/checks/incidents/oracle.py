"""Judges an undo. It knows which writes were good, and nothing about writers, conflicts or history."""
from __future__ import annotations

import itertools
import json
from collections import Counter, defaultdict
from collections.abc import Collection, Iterator, Sequence
from typing import Any, NamedTuple

from rig.servers import Server

# The parts of a key: its fields, members or paths, or VALUE, and TTL if it expires.
Parts = dict[str, str]
VALUE, TTL = "(value)", "(ttl)"
GOOD = ""

READ_ALL = """
local all = {}
for _, key in ipairs(redis.call('KEYS', '*')) do
  local kind, parts = redis.call('TYPE', key).ok, {}
  if kind == 'hash' then
    local fields = redis.call('HGETALL', key)
    for i = 1, #fields, 2 do parts[fields[i]] = fields[i + 1] end
  elseif kind == 'set' then
    for _, member in ipairs(redis.call('SMEMBERS', key)) do parts[member] = '' end
  elseif kind == 'ReJSON-RL' then
    parts['$'] = redis.call('JSON.GET', key)
  else
    parts[ARGV[1]] = kind == 'list' and table.concat(redis.call('LRANGE', key, 0, -1), ' ') or redis.call('GET', key)
  end
  if redis.call('TTL', key) > 0 then parts[ARGV[2]] = '' end
  all[key] = parts
end
return cjson.encode(all)
"""


def read_all(server: Server, database: int = 0) -> dict[str, Parts]:
    keys: dict[str, Parts] = json.loads(server.call("EVAL_RO", READ_ALL, 0, VALUE, TTL, db=database))
    for parts in keys.values():
        if "$" in parts:
            parts |= members_of("$", json.loads(parts.pop("$")))
    return keys


def members_of(path: str, value: Any) -> Parts:
    if not isinstance(value, dict):
        return {path: json.dumps(value)}
    return {inner: text for name, member in value.items() for inner, text in members_of(f"{path}.{name}", member).items()}


class Write(NamedTuple):
    """HGET stands for a read on which a script's writes depend."""

    number: int  # Its position among the writes of all keys.
    incident: str  # Or GOOD.
    command: str
    arguments: Sequence[str]

    def apply(self, parts: Parts) -> Parts:
        command, arguments = self.command, self.arguments
        if command == "SET":
            return {VALUE: arguments[0]} | ({TTL: ""} if "EX" in arguments else {})
        if command == "HSET":
            return parts | dict(zip(arguments[::2], arguments[1::2]))
        if command == "JSON.SET":
            return parts | members_of(arguments[0], json.loads(arguments[1]))
        if command == "HGET":
            return parts
        if command in ("HINCRBY", "JSON.NUMINCRBY"):
            return parts | {arguments[0]: str(int(parts.get(arguments[0], 0)) + int(arguments[1]))}
        if command == "SADD":
            return parts | dict.fromkeys(arguments, "")
        if command == "EXPIRE":
            return parts | {TTL: ""} if parts and int(arguments[0]) > 0 else {}
        if command in ("HDEL", "SREM"):
            left = {name: value for name, value in parts.items() if name not in arguments}
            return left if left.keys() - {TTL} else {}
        assert command in ("DEL", "UNLINK"), f"the oracle does not know {command}"
        return {}

    def overwrites_or_reads(self, part: str) -> bool:
        """HINCRBY does neither, because it adds the same whatever the field was. JSON.NUMINCRBY needs its member."""
        if self.command in ("HSET", "JSON.SET", "JSON.NUMINCRBY", "HGET"):
            return part in self.arguments[::2]
        if self.command in ("SADD", "SREM", "HDEL"):
            return part in self.arguments
        return self.command != "HINCRBY"


class Oracle:
    def __init__(self) -> None:
        self.write_count = 0
        self.writes: defaultdict[str, list[Write]] = defaultdict(list)
        self.damaged: defaultdict[str, set[str]] = defaultdict(set)  # The keys of each incident.

    def add(self, incident: str, command: str, key: str, *arguments: str) -> None:
        self.write_count += 1
        self.writes[key].append(Write(self.write_count, incident, command, arguments))
        if incident != GOOD:
            self.damaged[incident].add(key)

    def replay(self, key: str, without: Collection[str]) -> Parts:
        parts: Parts = {}
        for write in self.writes[key]:
            parts = parts if write.incident in without else write.apply(parts)
        return parts

    def _replays(self, key: str, without: Collection[str]) -> list[Parts]:
        """Each has all good writes, and leaves out any further incidents."""
        others = [each for each, keys in self.damaged.items() if key in keys and each not in without]
        return [self.replay(key, [*without, *more]) for count in range(len(others) + 1) for more in itertools.combinations(others, count)]

    def faults(self, before: dict[str, Parts], after: dict[str, Parts], undone: Collection[str], named: Collection[str]) -> Iterator[str]:
        """Compares the keys before and after the undos of some incidents."""
        damaged = set().union(*self.damaged.values())
        for key in sorted(before.keys() | after.keys() | damaged):
            was, now = before.get(key, {}), after.get(key, {})
            if key not in damaged:
                if was != now:
                    yield f"{key} had only good writes, and went from {was} to {now}"
                continue
            assert was == self.replay(key, ()), f"the oracle has {self.replay(key, ())} for {key}, and the node {was}"
            possible, repaired = self._replays(key, ()), self._replays(key, undone)
            for part in set(now).union(*possible):
                if all(now.get(part) != each.get(part) for each in possible):
                    yield f"{key} has lost a good write of {part}: it is {now} after {self.writes[key]}"
                elif key not in named and all(now.get(part) != each.get(part) for each in repaired):
                    yield f"{key} keeps a bad write of {part}, and is not named: it is {now} after {self.writes[key]}"

    def wrong_parts(self, keys: dict[str, Parts], undone: Collection[str], named: Collection[str]) -> Iterator[str]:
        """Compares the keys with the replay without exactly these incidents. So clients may write during an undo."""
        damaged = set().union(*self.damaged.values())
        for key in sorted(keys.keys() | self.writes.keys()):
            now, right = keys.get(key, {}), self.replay(key, undone)
            for part in sorted(part for part in now.keys() | right.keys() if now.get(part) != right.get(part)):
                facts = f"it is {now.get(part)}, not {right.get(part)}, after {self.story(key)}"
                if key not in damaged or all(now.get(part) != each.get(part) for each in self._replays(key, ())):
                    yield f"{key} has lost a good write of {part}: {facts}"
                elif key not in named:
                    yield f"{key} has a wrong {part}, and is not named: {facts}"

    def repairs(self, keys: dict[str, Parts], before: Collection[str], after: Collection[str], since: int = 0) -> dict[tuple[str, str], bool]:
        """Whether each part is right that an undo had to change, unless another write has overwritten or read it.

        Before and after are the undone incidents. Other writes count from the key's first bad write, and after the number since.
        """
        incidents, found = {*before} ^ {*after}, {}
        for key in sorted(set().union(*(self.damaged[each] for each in incidents))):
            was, right = self.replay(key, before), self.replay(key, after)
            first = max(since, min(write.number for write in self.writes[key] if write.incident in incidents))
            later = [write for write in self.writes[key] if write.number > first and write.incident not in {*before, *after}]
            for part in was.keys() | right.keys():
                if was.get(part) != right.get(part) and not any(write.overwrites_or_reads(part) for write in later):
                    found[key, part] = keys.get(key, {}).get(part) == right.get(part)
        return found

    def story(self, key: str) -> str:
        return "; ".join(" ".join([f"{write.number}:", *[f"({write.incident})"] * bool(write.incident), write.command, *write.arguments])
                         for write in self.writes[key])


class Jobs:
    """Knows which jobs were added to a queue, which of them an incident has deleted, and how often each one has run."""

    def __init__(self) -> None:
        self.added: list[str] = []
        self.deleted: set[str] = set()
        self.runs: Counter[str] = Counter()

    def delete_waiting(self) -> None:
        self.deleted |= {job for job in self.added if not self.runs[job]}

    def faults(self, waiting: Sequence[str], are_back: bool) -> Iterator[str]:
        """Takes the waiting jobs with the next one first, and whether the deleted ones must be among them."""
        right = [job for job in self.added if not self.runs[job] and (are_back or job not in self.deleted)]
        counts = self.runs + Counter(waiting)
        found = {"are lost": [job for job in right if not counts[job]], "are doubled": [job for job in counts if counts[job] > 1],
                 "wait although they should be gone": sorted({*waiting} - {*right})}
        yield from (f"{len(jobs)} jobs {what}, such as {jobs[0]}" for what, jobs in found.items() if jobs)
        if not any(found.values()) and list(waiting) != right:
            yield "the jobs wait in another order"
