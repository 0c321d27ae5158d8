"""Checks the answers of FT.SEARCH: against recorded ones, against a plain scan, and for damaged queries."""
import collections
import gzip
import json
import math
import os
from typing import Any

import redis

from rig import Failed, Rig, Skipped, run
from rig.builds import java_with_tests_of
from rig.seeds import parse_with_seed
from rig.servers import start_server
from rig.surefire import junit

MIN_AGREEMENT = 0.99
FORMAT = ('JSON lines, compressed with gzip. {"set", "setup"} names a data set and lists its commands. Requests follow as '
          '{"command", "reply"} in RESP2, or {"command", "error": true}. {"hex"} stands for bytes that are not UTF-8')


def decoded(value: Any) -> Any:
    if isinstance(value, list):
        return [decoded(each) for each in value]
    if isinstance(value, dict):
        return bytes.fromhex(value["hex"])
    return value.encode() if isinstance(value, str) else value


def results_of(command: list[bytes], reply: list[Any]) -> dict[bytes, dict[bytes, bytes]]:
    """The fields of each key, in the order of the reply. A sort key is the field without a name."""
    results, rest = {}, iter(reply[1:])
    for key in rest:
        sort_key = {b"": next(rest)} if b"WITHSORTKEYS" in command else {}
        fields = next(rest)
        results[key] = sort_key | dict(zip(fields[::2], fields[1::2]))
    return results


def is_same(name: bytes, ours: bytes, theirs: bytes) -> bool:
    if name.endswith(b"_score"):
        return math.isclose(float(ours), float(theirs), rel_tol=1e-5, abs_tol=1e-6)
    return ours == theirs


def difference(command: list[bytes], reply: Any, recorded: list[Any] | None) -> str | None:
    """Names what differs. Without a recorded reply, an error is expected."""
    if isinstance(reply, redis.ResponseError):
        return None if recorded is None else "refused only here"
    if recorded is None:
        return "answered only here"
    if reply[0] != recorded[0]:
        return "more matches" if reply[0] > recorded[0] else "fewer matches"
    ours, theirs = results_of(command, reply), results_of(command, recorded)
    if ours.keys() != theirs.keys() or len(reply) != len(recorded):
        return "other keys"
    for key, fields in ours.items():
        if fields.keys() != theirs[key].keys() or not all(is_same(name, fields[name], theirs[key][name]) for name in fields):
            return "other fields"
    is_ordered = b"SORTBY" in command or b"KNN" in command[2]
    return "another order" if is_ordered and list(ours) != list(theirs) else None


def search_answers(rig: Rig) -> None:
    rig.option("file", os.environ.get("SEARCH_ANSWERS"), f"{FORMAT}. The variable SEARCH_ANSWERS can name it", nargs="?")
    rig.option("--examples", 3, "how many to show of each kind of difference", least=0)
    options = rig.parse()
    if not options.file:
        raise Skipped("it needs a file of answers, as its argument or in SEARCH_ANSWERS")
    node = start_server(rig, "node")
    client: Any = node.client()
    differences, count, data_set = collections.defaultdict(list), 0, ""
    with gzip.open(options.file) as lines:
        for case in map(json.loads, lines):
            if "set" in case:
                data_set = case["set"]
                for command in [["FLUSHALL"], *decoded(case["setup"])]:
                    client.execute_command(*command)
                continue
            command, recorded = decoded(case["command"]), decoded(case.get("reply"))
            try:
                reply = client.execute_command(*command)
            except redis.ResponseError as error:
                reply = error
            count += 1
            if kind := difference(command, reply, recorded):
                differences[kind].append(f"  {data_set}: {command[2:]}\n    here: {reply!s:.300}\n    recorded: {recorded!s:.300}")
    for kind, cases in differences.items():
        print(f"{kind}: {len(cases)}", *cases[:options.examples], sep="\n")
    agreed = count - sum(map(len, differences.values()))
    share = agreed / max(1, count)
    print(f"{agreed} of {count} answers agree ({share:.2%})")
    if share < MIN_AGREEMENT:
        raise Failed(f"fewer than {MIN_AGREEMENT:.0%} agree")


def search_fuzz(rig: Rig) -> None:
    rig.option("--seconds", 600, "how long it runs")
    rig.option("--heap-mb", 96, "the heap of the engine and the fuzzer together")
    options = parse_with_seed(rig)
    run(*java_with_tests_of("server/engine"), f"-Xmx{options.heap_mb}m", "-XX:+ExitOnOutOfMemoryError",
        f"-Dfuzz.seconds={options.seconds}", f"-Dfuzz.seed={options.seed}", "heartwood.engine.search.query.QueryFuzzTest",
        is_shown=True)


def search_model(rig: Rig) -> None:
    rig.option("--seeds", 100, "how many histories")
    options = parse_with_seed(rig)
    junit(rig, "server", "SearchModelTest,VectorModelTest",
          f"-Dsearch.seed={options.seed}", f"-Dsearch.seeds={options.seeds}", f"-Dvector.seeds={options.seeds}")
