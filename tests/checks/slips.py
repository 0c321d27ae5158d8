"""Follows a section of the Compose guides with one slip, and then the printed advice.

A run without slips saves the project before each section. Each slip begins with such a copy.
Only a restore may lose a write, and two clusters must never both take writes.
"""
from __future__ import annotations

import contextlib
import itertools
import json
import os
import random
import re
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any, NamedTuple

import redis

from rig import Rig, run
from rig.compose import OLD_FILES, REDIS_IMAGE, Project, Refused
from rig.guides import STEPS, isolated_project
from rig.image import parse_with_packages

UP = "docker compose up --detach"
DOWN = "docker compose down"
THREE = "redis", "redis-2", "redis-3"
SERVES = "docker compose ps    # until each running node takes writes"  # No Docker command runs for it.
SPLIT = "Two clusters claim the same nodes"
REMOVED = "was removed from the cluster"
RETURN = re.compile("still waiting .* stop this node, run heartwood (.*?) and start it again")
WITHOUT_SLIPS = "before-you-switch", "undo-a-mistake", "upgrade", "upgrade-three-nodes"
MAX_REMEDIES = 5
HEALTH_SECONDS = 45

# The recipe of 0.8.0's guide, which lives on in scripts.
RELEASED_RESTORE = ["docker compose stop redis &&", "docker compose rm --force redis &&", "docker volume rm shop_redis-data &&",
                    "docker compose run --rm -T redis restore - --dir /data < monday.backup &&", UP]


class Slip(NamedTuple):
    """An action is a command, or the text of a Compose file."""

    section: str
    what: str
    actions: list[str]
    old_volumes: str = ""  # The section whose volumes of the further nodes are still there.


def is_file(action: str) -> bool:
    return not action.startswith("docker ")


def slips(rig: Rig) -> None:
    rig.option("--count", 30, "of runs, each with one slip")
    rig.option("--seed", 1, "of the first slip")
    rig.option("--keep", None, "a folder that saves each section's volumes for later runs")
    options = parse_with_packages(rig)
    if project := isolated_project(rig, options):
        Slips(rig, project, STEPS).run(options.seed, options.count)


class Slips:
    def __init__(self, rig: Rig, project: Project, blocks: dict[str, list[tuple[str, str]]]) -> None:
        self.rig, self.project = rig, project
        self.sections = {section: [action for kind, text in found for action in ([text] if kind == "yaml" else text.splitlines())]
                         for section, found in blocks.items() if section not in WITHOUT_SLIPS}
        self.recipes = {section: blocks[section][-1][1].splitlines() for section in self.sections}
        project.expects_slips = True
        os.environ["HEARTWOOD_OPTS"] = "-XX:TieredStopAtLevel=1"

    def run(self, first_seed: int, count: int) -> None:
        drawn = {seed: self._draw(seed) for seed in range(first_seed, first_seed + count)}
        self._save_sections({section for slip in drawn.values() for section in (slip.section, slip.old_volumes) if section})
        for seed, slip in drawn.items():
            began = time.monotonic()
            print(f"slip {seed}: in {slip.section}, {slip.what}")
            try:
                user = self._begin(slip.section, seed, slip.old_volumes)
                user.follow(slip.actions)
                print(f"slip {seed}: passed in {time.monotonic() - began:.0f} s; advice: {'; '.join(user.followed) or 'none'}")
            except AssertionError as error:
                self.rig.verdict.failures.append(f"slip {seed}: {error}")
                print(f"slip {seed}: FAILED: {error}")
                for name, container in self.project.containers.items():
                    print(f"==> {name} <==", *container.process.log.read_text().splitlines()[-8:], sep="\n")

    def _draw(self, seed: int) -> Slip:
        """The kinds take turns, and no slip repeats before all have run."""
        kinds = [list(kind()) for kind in (self._skips, self._repeats, self._recipes, self._files, self._restarts, self._leftovers,
                                           self._lost_machines, self._outages, self._second_restores)]
        for kind in kinds:
            random.Random(len(kind)).shuffle(kind)
        slips = [slip for turn in itertools.zip_longest(*kinds) for slip in turn if slip]
        return slips[(seed - 1) % len(slips)]

    def _commands(self) -> Iterator[tuple[str, list[str], str, list[str]]]:
        """Each command that changes something, between the actions before and after it."""
        for section, actions in self.sections.items():
            for at, action in enumerate(actions):
                if not is_file(action) and not re.search(" (status|verify|logs|backup|certs|ACL) ", f"{action} "):
                    yield section, actions[:at], action, actions[at + 1:]

    def _skips(self) -> Iterator[Slip]:
        for section, before, command, after in self._commands():
            if command != UP:  # The user runs that in the end anyway.
                yield Slip(section, f"skips {command}", before + after)

    def _repeats(self) -> Iterator[Slip]:
        for section, before, command, after in self._commands():
            if re.search(" (run|exec) ", command):
                yield Slip(section, f"repeats {command}", [*before, command, command, *after])

    def _restarts(self) -> Iterator[Slip]:
        for section, before, command, after in self._commands():
            if before and command != UP:
                yield Slip(section, f"runs down and up before {command}", [*before, DOWN, UP, command, *after])

    def _recipes(self) -> Iterator[Slip]:
        for earlier, section in itertools.combinations(self.sections, 2):
            if re.search(" (restore|recover) ", " ".join(self.recipes[earlier])):
                yield Slip(section, f"uses the recipe of {earlier}", self.recipes[earlier])

    def _files(self) -> Iterator[Slip]:
        for earlier, section in itertools.combinations(self.sections, 2):
            for file in filter(is_file, self.sections[earlier]):
                if file != self._file_of(section) and section != "the-way-back":
                    yield Slip(section, f"uses the Compose file of {earlier}", [file, *itertools.filterfalse(is_file, self.sections[section])])

    def _leftovers(self) -> Iterator[Slip]:
        for later in "try-a-failover", "shrink-to-one-node":
            yield Slip("grow-to-three-nodes", f"finds the volumes of {later}", self.sections["grow-to-three-nodes"], later)
            yield Slip(later, "restores one volume as 0.8.0 advised, and leaves the others", RELEASED_RESTORE)

    def _lost_machines(self) -> Iterator[Slip]:
        """A machine is away during a recipe, and returns with its old disk. The section has three healthy nodes and no TLS."""
        section, two = "try-a-failover", f"{UP} --no-deps redis redis-2"
        restore = ["docker compose exec -T redis heartwood backup --to - > wednesday.backup", "docker compose kill redis-3",
                   "docker compose stop redis redis-2", "docker compose run --rm -T redis restore - --replace --dir /data < wednesday.backup",
                   "docker compose run --rm redis-2 restore --from-peers --replace --dir /data", two, SERVES]
        yield Slip(section, "brings back a machine that has missed a restore", [*restore, UP])
        yield Slip(section, "brings back a machine that has missed a restore, and restarts everything", [*restore, UP, DOWN, UP])
        yield Slip(section, "starts a machine that has missed a restore first", [*restore, DOWN, f"{UP} --no-deps redis-3", UP])
        yield Slip(section, "brings back two lost machines", ["docker compose kill redis-2", "docker compose kill redis-3", DOWN, UP])
        yield Slip(section, "replaces a node while a machine is lost, and the third has missed writes",
                   ["docker compose kill redis-3", SERVES, "docker compose kill redis-2", "docker compose stop redis",
                    "docker compose run --rm redis restore --from-peers --replace --dir /data", f"{UP} --no-deps redis redis-3", SERVES, UP])

    def _outages(self) -> Iterator[Slip]:
        for section in "grow-to-three-nodes", "back-up-and-restore-three-nodes", "replace-a-node":
            actions, kills = self.sections[section], [f"docker compose kill {name}" for name in THREE]
            yield Slip(section, "kills all nodes at its end, and restarts them", [*actions, *kills, UP])
            yield Slip(section, "kills all nodes during their first start, and restarts them", [*actions[:-1], *kills, UP])

    def _second_restores(self) -> Iterator[Slip]:
        """The first restore is a drill, and the nodes take writes after it."""
        one, three, back = "back-up-and-restore", "back-up-and-restore-three-nodes", self.recipes["take-a-restore-back"]
        twice = [*self.sections[one], *self.recipes[one]]
        yield Slip(one, "restores twice, and takes the second restore back", [*twice, *back])
        yield Slip(one, "restores twice, and returns as 0.9.0 advised", [*twice, *(line.replace(OLD_FILES, "/data/before-load") for line in back)])
        yield Slip(one, "restores and returns twice", [*self.sections[one], *back, *self.recipes[one], *back])
        yield Slip(three, "restores twice", [*self.sections[three], *self.recipes[three]])

    def _file_of(self, section: str) -> str:
        """The Compose file at the section's end."""
        names = list(self.sections)
        return [action for name in names[:names.index(section) + 1] for action in self.sections[name] if is_file(action)][-1]

    def _saved(self, section: str) -> Path:
        return self.project.folder.with_name(f"before-{section}")

    def _save_sections(self, needed: set[str]) -> None:
        names = list(self.sections)
        for previous, section in zip(["", *names], names[:max(map(names.index, needed)) + 1]):
            if not self._saved(section).exists():
                print(f"saving the project before {section}")
                user = self._begin(previous, 0) if previous else User(self.rig, self.project, 0)
                user.follow(self.sections[previous] if previous else [self._file_of("the-way-back"), UP])
                assert not user.followed, "the guide needs advice without a slip"
                self.project.stop(list(self.project.containers))
                user.notes.write_text(json.dumps(user.keys))
                run("cp", "-a", self.project.folder, self._saved(section))

    def _begin(self, section: str, seed: int, old_volumes: str = "") -> User:
        for container in self.project.containers.values():
            container.process.kill()
        self.project.stop(list(self.project.containers))
        self.project.containers.clear()
        run("rm", "-r", self.project.folder)
        run("cp", "-a", self._saved(section), self.project.folder)
        if old_volumes:
            run("cp", "-a", *self._saved(old_volumes).glob("volumes/shop_redis-[23]"), self.project.folder / "volumes")
        user = User(self.rig, self.project, seed)
        user.right_file = (self.project.folder / "compose.yaml").read_text()
        self.project.use(user.right_file)
        user.run(UP)
        return user


class User:
    """Runs commands as a shell would, writes to each node in between, and does what messages say."""

    def __init__(self, rig: Rig, project: Project, seed: int) -> None:
        self.rig, self.project, self.random = rig, project, random.Random(seed)
        self.notes = project.folder / "keys.json"
        # The keys that must exist "now", and those in each backup and folder of old files.
        self.keys: dict[str, list[str]] = json.loads(self.notes.read_text()) if self.notes.exists() else {"now": []}
        self.restored: list[str] | None = None  # What a restore has promised, if the user keeps its cluster.
        self.right_file = ""
        self.began_nanos = time.time_ns()
        self.ways_back: dict[str, str] = {}  # The last command for each service that returns to its old files.
        self.removed: set[str] = set()  # The services that the user has given up, although the file still has them.
        self.followed: list[str] = []

    def follow(self, actions: list[str]) -> None:
        skips = False
        for action in actions:
            if is_file(action):
                self.project.use(action)
            elif action == SERVES:
                self._make_running_nodes_serve()
            elif "# repeat until" in action:
                self._make_healthy()
            else:
                skips = (skips or not self._run_as_advised(action)) and action.endswith("&&")
        if "# repeat until" not in actions[-1]:
            self._make_healthy()

    def run(self, line: str) -> tuple[bool, str]:
        print(f"  $ {line}")
        try:
            line = self.project.expand(line)
            is_success, shown = self.project.run_line(line)
        except Refused as error:
            print(f"    {error}")
            return False, ""
        if is_success and (backup := re.search(r"> (\S+backup)", line)):
            self.keys[backup[1]] = list(self.keys["now"])
        if is_success and (source := re.search(r" redis restore (?:- .*< )?(/data/\S+|\S+backup)", line)):
            promised = list(self.keys.get(source[1], []))
            for kept in re.findall(r"The old files are in (\S+)\.", shown):
                self.keys[kept] = list(self.restored or self.keys["now"])
            self.restored = promised
        if is_success and " restore " in line and "--replace" in line:
            self._require_dates(re.findall(r" (redis\S*) ", line)[0], shown)
        for command in re.findall(r"stop the node and run: heartwood (.*)", shown):
            self.ways_back[re.findall(r" (redis\S*) ", line)[0]] = command
        if line.startswith(UP):
            self.rig.until("the nodes' starts", lambda: all(map(self._has_started, self.project.containers)))
        if " status" not in line:
            self._write()
        return is_success, shown

    def _require_dates(self, name: str, shown: str) -> None:
        volume = self.project.file["volumes"][self.project.file["services"][name]["volumes"][0]["source"]]["name"]
        for log in (self.project.folder / "volumes" / volume).glob("before-load*/log"):
            assert re.search(rf"/data/{log.parent.name}[. ].*last write: \d", shown), f"{log.parent.name} is not named with its last write"

    def _log(self, name: str) -> str:
        return self.project.containers[name].process.log.read_text()

    def _has_started(self, name: str) -> bool:
        return not self.project.is_running(name) or bool(re.search(f"eady to accept|{SPLIT}|waiting", self._log(name)))

    def _running(self) -> list[str]:
        return sorted(filter(self.project.is_running, self.project.containers))

    def _services(self) -> list[str]:
        return [name for name in self.project.file["services"] if name.startswith("redis") and name not in self.removed]

    def _has_tls(self, name: str) -> bool:
        return "HEARTWOOD_TLS_CLIENTS" in self.project.containers[name].service.get("environment", {})

    def _ask(self, name: str, *words: str) -> Any:
        """None after an error."""
        trust: dict[str, Any] = {"ssl": True, "ssl_ca_certs": self.project.folder / "ca.crt"} if self._has_tls(name) else {}
        with contextlib.suppress(redis.RedisError), redis.Redis(self.project.hosts[name].address, socket_timeout=2,
                                                                password=os.environ["REDIS_PASSWORD"], **trust) as client:
            return client.execute_command(*words)
        return None

    def _write(self) -> dict[str, str]:
        """Returns the new key of each node that has acknowledged one."""
        keys = {name: f"{name}:{time.time_ns()}" for name in self._running()}
        written = {name: key for name, key in keys.items() if self._ask(name, "SET", key, "1")}
        self.keys["now"] += written.values()
        if self.restored is not None and "redis" in written:
            self.keys["now"], self.restored = [*self.restored, *written.values()], None
        for name in written:
            assert self._ask(name, "EXISTS", *written.values()) in (None, len(written)), "two clusters take writes"
        return written

    def _run_as_advised(self, line: str) -> bool:
        is_success, shown = self.run(line)
        if "/data/before-load " in line:
            self._return_to_latest(line, shown)
        for _ in range(MAX_REMEDIES):
            if is_success:
                return True
            if re.search("Stop the node|in use by another node", shown):
                self.followed.append("stop the node")
                self.project.stop(re.findall(r" (redis\S*) ", line)[:1])
            elif "stop all its nodes" in shown:
                self.followed.append("restore the whole cluster")
                self.project.stop(self._running())
                self.project.use(self.right_file)
                assert self.run(line)[0], "the advised restore fails"
                if "Each node must return to its own old files" in shown:
                    for name in THREE[1:]:
                        assert self.run(line.replace(" redis restore ", f" {name} restore "))[0], "the advised return fails"
                else:
                    self._run_on(["redis-2", "redis-3"], shown)
                return True
            elif " logs " in line:  # The guide says not to go on without that line.
                self.followed.append("start and stop once more")
                self.run(UP)
                self.project.stop(["redis"])
            elif "too few of the voters" in shown and not self.project.is_running("redis-3"):
                self.followed.append("remove the stopped member first")
                self.run(line.replace("redis-2", "redis-3"))
            elif "TRYAGAIN" not in shown:
                return False
            is_success, shown = self.run(line)
        raise AssertionError(f"the advice does not help: {shown}")

    def _return_to_latest(self, line: str, shown: str) -> None:
        """The user has named the first folder, but means the data from before the last restore."""
        if advice := re.search("To return to that folder instead, run: heartwood (.*)", shown):
            self.followed.append("return to the later writes")
            line = f"docker compose run --rm redis {advice[1]}"
            assert self.run(line)[0], "the advised return fails"
        assert self.project.expand(OLD_FILES) in line.split(), "a return to earlier data has no warning"

    def _make_running_nodes_serve(self) -> None:
        """A stopped machine is lost for now."""
        def look() -> bool | tuple[str, str]:
            if list(self._write()) == self._running():
                return True
            return next(((name, last) for name in self._running() if RETURN.search(last := self._log(name).splitlines()[-1])), False)

        for _ in range(MAX_REMEDIES):
            names = self._running()
            if (trouble := self.rig.until("writes, or advice", look, 1, HEALTH_SECONDS)) is True:
                return
            self._remedy(*trouble)
            self.run(f"{UP} --no-deps {' '.join(names)}")
        raise AssertionError(f"the advice does not help: {self.followed}")

    def _run_on(self, names: list[str], message: str) -> None:
        """Runs the last command in a message."""
        command = re.findall(r"heartwood (re\w+ --[^\n:]*?--dir /data)", message)[-1]
        for name in names:
            is_success, shown = self.run(f"docker compose run --rm {name} {command}")
            assert is_success, f"the advised command fails: {shown}"

    def _make_healthy(self) -> None:
        for _ in range(MAX_REMEDIES):
            trouble = self.rig.until("health, or advice", self._look, 1, HEALTH_SECONDS)
            if trouble is True:
                for name in self._services():
                    count = self.rig.until("the keys", lambda: self._ask(name, "EXISTS", *self.keys["now"]))
                    assert count == len(self.keys["now"]), f"{name} lacks {len(self.keys['now']) - count} acknowledged writes"
                return
            self._remedy(*trouble)
            self.run(UP)
        raise AssertionError(f"the advice does not help: {self.followed}")

    def _look(self) -> bool | tuple[str, str]:
        """Whether all is well, or a node and its message. The logs are cheaper than the status, so they come first."""
        names = self._services()
        for name in names:
            if not self.project.is_running(name):
                has_refused = name in self.project.containers and self.project.containers[name].process.returncode in (1, 2)
                return name, self._log(name).splitlines()[-1] if has_refused else ""
        if self._write().keys() >= set(names):
            return self.project.containers["redis"].service["image"] == REDIS_IMAGE or self._status("redis")[0]
        for name in names:
            if SPLIT in self._log(name) and SPLIT in (status := self._status(name)[1]):
                return name, status
            if "still waiting to found or join" in (last := self._log(name).splitlines()[-1]):
                return name, last
            if "there is no leader" in last and REMOVED in self._status(name)[1]:
                return name, REMOVED
        return False

    def _status(self, name: str) -> tuple[bool, str]:
        return self.run(f"docker compose exec {name} heartwood status" + " --cacert /tls/ca.crt" * self._has_tls(name))

    def _remedy(self, name: str, message: str) -> None:
        print(f"  {name}: {'a split' if SPLIT in message else message or 'stopped'}")
        if not message:
            return
        if SPLIT in message:
            self._keep_a_side(message)
        elif message == REMOVED:
            self.followed.append(f"stop the removed {name}")
            self.project.stop([name])
            self.removed.add(name)
        elif advice := RETURN.search(message):
            self.followed.append("return before any recovery")
            self.project.stop([name])
            assert self.run(f"docker compose run --rm {name} {advice[1]}")[0], "the advised return fails"
        elif "To make a cluster of a single node's data" in message:
            self.followed.append("recover, to grow")
            self._run_on([name], message)
        elif "with that cluster's settings" in message and (self.project.folder / "compose.yaml").read_text() != self.right_file:
            self.followed.append("use the cluster's settings")
            self.project.use(self.right_file)
        elif self.ways_back:
            self.followed.append("return to the old files")
            self.project.stop(list(self.ways_back))
            for service, command in list(self.ways_back.items()):
                assert self.run(f"docker compose run --rm {service} {command}")[0], "the way back fails"
        else:
            raise AssertionError(f"no advice in: {message}")

    def _keep_a_side(self, message: str) -> None:
        """Cluster A has the first node. The user may give it up if it is a restore that has taken no write."""
        choices = dict(re.findall(r"To keep cluster (.), stop ([^,]*),", message))
        sides = [[host.replace("redis-1", "redis") for host in re.findall(r"redis-\d", names)] for names in choices.values()]
        if ["redis-2"] in sides or ["redis-3"] in sides:  # Only the first node is ever a cluster by itself.
            others = [name for name in self._running() if [name] not in sides or name == "redis"]
            self.rig.until("writes beside a rival without a majority", lambda: self._write().keys() >= set(others), 1, HEALTH_SECONDS)
        letter = self.random.choice("AB") if self.restored else "A"
        dropped = [host.replace("redis-1", "redis") for host in re.findall(r"redis-\d", choices[letter])]
        self.followed.append(f"give up {' and '.join(dropped)}")
        self.restored = None if "redis" in dropped else self.restored
        if letter == "A":
            assert "does not get the other's writes" in message
            self.keys["now"] = [key for key in self.keys["now"] if key.startswith("redis:") or int(key.split(":")[1]) < self.began_nanos]
        self.project.stop(dropped)
        self._run_on(dropped, message[:message.index("The cluster that you keep")])
