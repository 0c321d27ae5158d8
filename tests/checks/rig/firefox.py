"""A headless Firefox with one page, steered over loopback with Marionette. A message is its length, a colon and JSON."""
import contextlib
import itertools
import json
import os
import socket
from typing import Any

from rig import BOUND_SECONDS, HOST, Process, Rig
from rig.browser import Page

# It resolves no name, so it can reach only the addresses that a check opens. The rest keeps it from trying.
PREFERENCES: dict[str, object] = {
    "network.dns.disabled": True, "network.trr.mode": 5, "network.proxy.type": 0, "network.captive-portal-service.enabled": False,
    "network.connectivity-service.enabled": False, "services.settings.server": "data:,#remote-settings-dummy/v1",
    "app.normandy.enabled": False, "app.update.disabledForTesting": True, "extensions.update.enabled": False,
    "datareporting.policy.dataSubmissionEnabled": False, "datareporting.healthreport.uploadEnabled": False,
    "browser.safebrowsing.update.enabled": False, "browser.region.network.url": "", "dom.push.connection.enabled": False,
    "media.gmp-manager.updateEnabled": False, "browser.newtabpage.enabled": False, "security.OCSP.enabled": 0,
}
ENTER = "\ue007"


class Firefox(Page):
    def __init__(self, rig: Rig, name: str, width: int, height: int) -> None:
        self.rig, self.ids = rig, itertools.count(1)
        port, profile = next(rig.ports), rig.directory / name
        profile.mkdir()
        preferences: dict[str, object] = {"marionette.port": port}
        (profile / "user.js").write_text("".join(f"user_pref({json.dumps(preference)}, {json.dumps(value)});\n"
                                                 for preference, value in (PREFERENCES | preferences).items()))
        self.process = Process(rig, name, "firefox-esr", "--headless", "--marionette", "--no-remote", "--profile", profile,
                               "--window-size", f"{width},{height}",
                               env=os.environ | {"HOME": str(profile), "MOZ_REMOTE_SETTINGS_DEVTOOLS": "1"})
        self.connection = rig.enter_context(rig.until("Firefox", lambda: connect(port), 0.2))
        self.messages = rig.enter_context(self.connection.makefile("rb"))
        self.read()  # Its greeting.
        self.ask("NewSession", acceptInsecureCerts=True)

    def ask(self, command: str, **parameters: object) -> Any:
        message = json.dumps([0, next(self.ids), f"WebDriver:{command}", parameters]).encode()
        self.connection.sendall(b"%d:%b" % (len(message), message))
        _, _, error, result = self.read()
        assert not error or command == "ExecuteScript", f"{command}: {error['message']}"
        return result or {}

    def read(self) -> Any:
        length = b""
        while (byte := self.messages.read(1)).isdigit():
            length += byte
        assert length, "Firefox has ended"
        return json.loads(self.messages.read(int(length)))

    def open(self, url: str) -> None:
        self.ask("Navigate", url=url)

    def evaluate(self, expression: str) -> Any:
        return self.ask("ExecuteScript", script=f"return {expression}").get("value")

    def click(self, selector: str, text: str = "") -> None:
        centre = {axis: round(value) for axis, value in self.find(selector, text).items()}
        self.ask("PerformActions", actions=[{"type": "pointer", "id": "mouse", "actions": [
            {"type": "pointerMove", **centre}, {"type": "pointerDown", "button": 0}, {"type": "pointerUp", "button": 0}]}])

    def press_keys(self, text: str) -> None:
        self.ask("PerformActions", actions=[{"type": "key", "id": "keyboard", "actions": [
            {"type": kind, "value": key} for key in text.replace("\n", ENTER) for kind in ("keyDown", "keyUp")]}])


def connect(port: int) -> "socket.socket | None":
    with contextlib.suppress(ConnectionRefusedError):
        return socket.create_connection((HOST, port), BOUND_SECONDS)
    return None
