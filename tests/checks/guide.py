"""Follows the guides for Compose in docs/start, beside an application that counts its acknowledged writes.

A command's comment is checked too: "prints: TEXT", or "repeat until: TEXT". The undo logs in to the dashboard, in Chromium.
The README's container and an undo without a password come first, each with a volume of its own.
"""
from __future__ import annotations

import json
import re
import time
import uuid
from pathlib import Path
from typing import Any

import redis

from rig import ROOT, Rig, require
from rig.browser import Browser
from rig.compose import NEXT_IMAGE, OLD_FILES, OUR_IMAGE, REDIS_IMAGE, Project
from rig.guides import PAGE, PASSWORDS, STEPS, isolated_project
from rig.image import parse_with_packages
from rig.keys import value_of, write_keys
from rig.manual import blocks
from rig.servers import retry
from rig.writer import Writer

TEXT = (ROOT / "docs" / PAGE).read_text()
SCREENS = {"desktop": (1366, 768), "phone": (390, 844)}
FILE_WITHOUT_PASSWORD = """
services:
  redis:
    image: %s
    command: redis-server --appendonly yes --protected-mode no
    volumes: ["open-data:/data"]
    %s
  app:
    image: my-app
volumes:
  open-data:
"""
DASHBOARD = """environment: {HEARTWOOD_DASHBOARD: "yes"}
    ports: ["127.0.0.1:7301:7301"]"""


def guide(rig: Rig) -> None:
    rig.option("--steps", list(STEPS), "the sections to follow", choices=list(STEPS), metavar="STEP")
    rig.option("--keep", None, "a folder that keeps the file and the volumes, so that a later run can resume with --steps")
    rig.option("--pictures", str(ROOT / "target/screenshots"), "the folder for the screenshots")
    options = parse_with_packages(rig)
    require("chromium")
    assert f"undo a `FLUSHALL`](docs/{PAGE})" in (ROOT / "README.md").read_text(), "the README does not lead to the guide"
    if not (project := isolated_project(rig, options)):
        return
    pictures, kept = Path(options.pictures), project.folder / "compose.yaml"
    if kept.exists():
        project.use(kept.read_text())
    else:
        start_as_in_readme(rig, project)
        undo_without_password(rig, project, pictures)
        project.use(blocks(PAGE, "The way back", "yaml")[0])
    project.docker(["compose", "up", "--detach"])
    app = Application(rig, project)
    reader = Reader(rig, project, app, pictures)
    for step in options.steps:
        print(step)
        began = time.monotonic()
        reader.follow(step)
        lost_count = app.check_writes()
        print(f"{step}: longest pause {app.writer.longest_gap_seconds(began):.1f} s, {len(app.writer.acknowledged)} writes so far,"
              f" {lost_count} lost")
    app.writer.finish()


def start_as_in_readme(rig: Rig, project: Project) -> None:
    """Runs the README's container as a service. The host must find its write, also in a second container."""
    lines = re.fullmatch(r"docker build --tag (\S+) \.\n"
                         r"docker run --rm --name hw -p (\S+) -v hw-data:(\S+) \1 +# serves (\S+)\n"
                         r"docker (exec hw .*?) +#.*\n"
                         r"docker stop hw\n", blocks("../README.md", "Quick start")[1])
    assert lines, "the README has other commands for Docker"
    _, ports, folder, url, write = lines.groups()
    service = {"image": OUR_IMAGE, "ports": [ports], "volumes": [f"hw-data:{folder}"]}
    project.use(json.dumps({"services": {"hw": service, "app": {"image": "my-app"}}, "volumes": {"hw-data": {}}}))
    for is_first in True, False:
        project.docker(["compose", "up", "--detach"])
        with redis.Redis.from_url(url, socket_timeout=5) as client:
            retry(rig, "the README's node", client.ping)
            if is_first:
                assert project.run_line(f"docker compose {write}") == (True, "OK\n")
            assert client.get("user:1") == b"alice"
        project.docker(["compose", "down"])


def undo_without_password(rig: Rig, project: Project, pictures: Path) -> None:
    """A new user changes only the image of a Redis without a password, flushes, and only then turns the dashboard on."""
    app = redis.Redis("redis", socket_timeout=5)

    def start(image: str, more: str = "") -> None:
        text = FILE_WITHOUT_PASSWORD % (image, more)
        # Redis' image turns protected mode off by itself, but this machine's redis-server stands in for it.
        project.use(text if image == REDIS_IMAGE else text.replace(" --protected-mode no", ""))
        project.docker(["compose", "up", "--detach"])
        retry(rig, "the service", lambda: app.dbsize() >= 0)

    def read() -> dict[bytes, object]:
        return {key: value_of(app, key) for key in app.scan_iter(count=10_000)}

    def execute(command: str) -> str:
        print(f"  $ {command}")
        is_success, shown = project.run_line(f"docker compose exec redis {command}")
        assert is_success, command
        return shown

    start(REDIS_IMAGE)
    app.set("trial", 1)
    app.flushall()  # It stays in the append-only file, and is no mistake.
    write_keys(app, "typed")
    app.mset({f"order:{number}": number for number in range(1000)})
    start(OUR_IMAGE)
    keys = read()
    assert len(keys) > 1000
    assert "was down" not in project.containers["redis"].process.log.read_text()

    app.flushall()
    status = execute("heartwood status")
    assert re.findall(r"A flush deleted (\S+) keys", status) == [f"{len(keys):,}"] and "HEARTWOOD_DASHBOARD=yes" in status
    start(OUR_IMAGE, DASHBOARD)
    assert status.splitlines()[-2] in execute("heartwood status")

    browser = open_dashboard(rig, "first-undo", "desktop")
    browser.find("#login-advice code")
    command = browser.ask("Runtime.evaluate", expression="document.querySelector('#login-advice code').innerText")["result"]["value"]
    assert execute(command).strip() == "OK"
    log_in(browser, pictures / "first-undo", user="me", password=re.findall(r">(\w+)", command)[0])
    undo_flush(browser, pictures / "first-undo")

    app.connection_pool.disconnect()  # A new connection still needs no password.
    assert read() == keys
    start(OUR_IMAGE)
    assert "flush" not in execute("heartwood status") and read() == keys
    project.docker(["compose", "down"])
    print(f"without a password, all {len(keys)} keys are back")


def open_dashboard(rig: Rig, name: str, screen: str) -> Browser:
    browser = Browser(rig, name, *SCREENS[screen])
    browser.ask("Page.navigate", url=re.findall(r"Open `(http.*?)`", TEXT)[0])
    return browser


def log_in(browser: Browser, picture_prefix: Path, **fields: str) -> None:
    for name, text in fields.items():
        browser.click(f"#login-{name}")
        browser.ask("Input.insertText", text=text)
    browser.save_picture(Path(f"{picture_prefix}-1-login.png"))
    browser.click("#login .primary")
    browser.find("#log-out")


def undo_flush(browser: Browser, picture_prefix: Path) -> None:
    """Ends the browser too."""
    for picture, selector, text in (("2-flush", "#flush-undo", "Undo it…"), ("3-preview", "#restore-run", ""),
                                    ("4-done", "#restore-status", "Changed")):
        browser.find(selector, text)
        browser.save_picture(Path(f"{picture_prefix}-{picture}.png"))
        browser.click(selector, text)
    browser.process.kill()


class Application:
    """Uses the address and the CA of the service app. After an error, it connects again."""

    def __init__(self, rig: Rig, project: Project) -> None:
        self.rig, self.project, self.prefix = rig, project, f"order:{uuid.uuid4().hex[:4]}:"
        self.client: Any = None
        self.lost: set[int] = set()
        self.backup_time = self.restore_time = 0.0  # Only the writes in between may be lost.
        self.writer = Writer(rig, self._write, 0.05)
        self.writer.await_writes(100)
        write_keys(self._connect(), f"{self.prefix}typed")
        self.typed_values = self._read_typed_values()

    def _connect(self) -> Any:
        service = self.project.app
        trust = {"ssl_ca_certs": service["volumes"][0]["source"], "ssl_check_hostname": True} if "volumes" in service else {}
        return redis.Redis.from_url(service["environment"]["REDIS_URL"], socket_timeout=5, **trust)

    def _write(self, number: int) -> None:
        client, self.client = self.client or self._connect(), None
        client.set(f"{self.prefix}{number}", number)
        self.client = client

    def _read_typed_values(self) -> dict[bytes, object]:
        client = self._connect()
        return {key: value_of(client, key) for key in client.scan_iter(f"{self.prefix}typed:*", 10_000)}

    def check_writes(self) -> int:
        """Returns how many writes a restore has lost since the last call."""
        self.writer.await_writes(20)
        assert retry(self.rig, "the keys of all types", self._read_typed_values) == self.typed_values
        writes = [write for write in self.writer.acknowledged if write.number not in self.lost]
        values = retry(self.rig, "the keys", lambda: self._connect().mget([f"{self.prefix}{write.number}" for write in writes]))
        missing = [write for write, value in zip(writes, values) if value != b"%d" % write.number]
        assert all(self.backup_time < write.replied < self.restore_time for write in missing), f"{len(missing)} writes are lost"
        self.lost.update(write.number for write in missing)
        self.restore_time = 0
        return len(missing)


class Reader:
    def __init__(self, rig: Rig, project: Project, app: Application, pictures: Path) -> None:
        self.rig, self.project, self.app, self.pictures = rig, project, app, pictures
        self.restore_time = 0.0

    def follow(self, step: str) -> None:
        if step == "undo-a-mistake":
            for screen in SCREENS:
                browser = self._log_in(screen)
                self._run_blocks(step)
                undo_flush(browser, self.pictures / f"guide-{screen}")
                self.app.check_writes()
        elif step.startswith("upgrade"):
            self.project.use((self.project.folder / "compose.yaml").read_text().replace(OUR_IMAGE, NEXT_IMAGE))
            self._run_blocks(step)
            assert all(each.service["image"] == NEXT_IMAGE for each in self.project.containers.values()), "a node has the old image"
        else:
            self._run_blocks(step)
        for name, container in self.project.containers.items():
            assert not any((path / "ca.key").exists() for path in container.service["mounts"].values()), f"{name} has the CA's key"
        if step == "switch":
            log = self.project.containers["redis"].process.log.read_text()
            assert "Imported 0 keys" not in log and re.search(r"Heartwood has [\d,]{3,} keys", log), "the import does not count its keys"
        if step == "grow-to-three-nodes":
            browser = self._log_in("desktop")
            browser.find("#members", "redis-3")
            browser.save_picture(self.pictures / "guide-three-nodes.png")
            browser.process.kill()

    def _run_blocks(self, step: str) -> None:
        for language, block in STEPS[step]:
            if language == "yaml":
                self.project.use(block)
            else:
                for line in block.replace("\\\n", "").splitlines():
                    self._run(line)

    def _run(self, line: str) -> None:
        print(f"  $ {line}")
        words = line.split()
        if "backup" in words:
            self.app.backup_time = time.monotonic()
        elif OLD_FILES in words:  # The writes that the restore took away return, and the later ones go.
            self.app.lost.clear()
            self.app.backup_time, self.app.restore_time = self.restore_time, time.monotonic()
        elif "restore" in words and "--from-peers" not in words:
            self.app.restore_time = self.restore_time = time.monotonic()

        def succeeds() -> bool:
            is_success, shown = self.project.run_line(line)
            assert "REMOVE" not in words or re.search("OK|TRYAGAIN", shown), line
            return is_success and not re.search("Warnings unknown|heartwood server", shown)

        if "# repeat until" in line or "REMOVE" in words:  # The page says to repeat a removal.
            self.app.writer.await_writes()  # A tool would take CPU time from the starting nodes.
            self.rig.until(line, succeeds, 1)
        else:
            assert succeeds(), line
        if "kill" in words:
            self.app.check_writes()

    def _log_in(self, screen: str) -> Browser:
        browser = open_dashboard(self.rig, screen, screen)
        log_in(browser, self.pictures / f"guide-{screen}", password=PASSWORDS["REDIS_PASSWORD"])
        return browser
