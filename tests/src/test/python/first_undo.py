"""A new user changes only the image of a Redis without a password, flushes, and only then turns the dashboard on."""
from __future__ import annotations

import os
import re
import shlex
from pathlib import Path

import redis

from rig import ROOT, Rig, network, peer, require, require_linux
from rig.browser import Browser
from rig.builds import build_image
from rig.compose import OUR_IMAGE, REDIS_IMAGE, Project
from rig.image import Image
from rig.keys import value_of, write_keys
from rig.servers import retry

FILE = """
services:
  redis:
    image: %s
    command: redis-server --appendonly yes --protected-mode no
    volumes: ["redis-data:/data"]
    %s
  app:
    image: my-app
volumes:
  redis-data:
"""
DASHBOARD = """environment: {HEARTWOOD_DASHBOARD: "yes"}
    ports: ["127.0.0.1:7301:7301"]"""


def first_undo(rig: Rig) -> None:
    rig.option("packages", None, "what heartwood dist --out has written; default: a new image", nargs="?")
    rig.option("--pictures", str(ROOT / "target/screenshots"), "the folder for the screenshots")
    options = rig.parse(runs_heartwood=False)
    require_linux(as_root=True)
    require("ip", "unshare", "nsenter", "chroot", "setpriv", "socat", "redis-server", "chromium", peer("compose", "docker-compose"))
    if not network.is_isolated():
        if not options.packages:
            build_image(rig)
        network.run_isolated(rig, "first-undo", *[rig.directory] * (not options.packages), *rig.arguments)
        return
    os.umask(0o022)
    network.create_network("10.77.0.1")
    project = Project(rig, Image(rig, Path(options.packages)), rig.directory.resolve() / "shop")
    app = redis.Redis("redis", socket_timeout=5)

    def start(image: str, more: str = "") -> None:
        text = FILE % (image, more)
        # Redis' image turns protected mode off by itself, but this machine's redis-server stands in for it.
        project.use(text if image == REDIS_IMAGE else text.replace(" --protected-mode no", ""))
        project.docker(["compose", "up", "--detach"])
        retry(rig, "the service", lambda: app.dbsize() >= 0)

    def read() -> dict[bytes, object]:
        return {key: value_of(app, key) for key in app.scan_iter(count=10_000)}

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
    status = _execute(project, "heartwood status")
    assert re.findall(r"A flush deleted (\S+) keys", status) == [f"{len(keys):,}"] and "HEARTWOOD_DASHBOARD=yes" in status
    start(OUR_IMAGE, DASHBOARD)
    assert status.splitlines()[-2] in _execute(project, "heartwood status")
    _undo_in_browser(rig, project, Path(options.pictures))

    app.connection_pool.disconnect()  # A new connection still needs no password.
    assert read() == keys
    start(OUR_IMAGE)
    assert "flush" not in _execute(project, "heartwood status") and read() == keys
    print(f"all {len(keys)} keys are back")


def _execute(project: Project, command: str) -> str:
    result = project.docker(["compose", "exec", "redis", *shlex.split(command)])
    print(f"$ {command}\n{(result.stdout + result.stderr).decode()}")
    assert result.returncode == 0, command
    return result.stdout.decode()


def _undo_in_browser(rig: Rig, project: Project, pictures: Path) -> None:
    browser = Browser(rig, "desktop", 1366, 768)
    browser.ask("Page.navigate", url="http://127.0.0.1:7301/")
    browser.find("#login-advice code")
    command = browser.ask("Runtime.evaluate", expression="document.querySelector('#login-advice code').innerText")["result"]["value"]
    assert _execute(project, command).strip() == "OK"
    for selector, text in ("#login-user", "me"), ("#login-password", re.findall(r">(\w+)", command)[0]):
        browser.click(selector)
        browser.ask("Input.insertText", text=text)
    for picture, selector, text in (("1-login", "#login .primary", ""), ("2-flush", "#flush-undo", "Undo it…"),
                                    ("3-preview", "#restore-run", ""), ("4-done", "#restore-status", "Changed")):
        browser.find(selector, text)
        browser.save_picture(pictures / f"first-undo-{picture}.png")
        browser.click(selector, text)
    browser.process.kill()
