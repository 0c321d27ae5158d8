"""A headless Chromium with one page, steered over a pair of pipes with its DevTools protocol."""
import abc
import base64
import itertools
import json
import os
import socket
from pathlib import Path
from typing import Any

from rig import BOUND_SECONDS, Process, Rig

FLAGS = ("--headless --disable-gpu --disable-quic --no-first-run --disable-background-networking --disable-component-update"
         " --disable-sync --remote-debugging-pipe").split()


class Page(abc.ABC):
    """What a person does in any browser. rig.firefox has the other one."""

    rig: Rig
    process: Process

    @abc.abstractmethod
    def open(self, url: str) -> None:
        """Accepts the certificates of the check's own CA, and so any other."""

    @abc.abstractmethod
    def evaluate(self, expression: str) -> Any:
        """Returns None if it throws, or while the page loads another one."""

    @abc.abstractmethod
    def click(self, selector: str, text: str = "") -> None:
        """Uses the mouse."""

    @abc.abstractmethod
    def press_keys(self, text: str) -> None:
        """A line feed at the end is Enter."""

    def find(self, selector: str, text: str = "") -> Any:
        """Waits until a person could click an element that has this text. Returns its centre.

        It scrolls the element to the middle, because the dashboard's command bar covers the bottom of the window.
        """
        script = """((element, text) => {
            element.scrollIntoView({ block: 'center' });
            const box = element.getBoundingClientRect(), x = box.x + box.width / 2, y = box.y + box.height / 2;
            return element.contains(document.elementFromPoint(x, y)) && !element.disabled && element.innerText.includes(text) && { x, y };
        })""" + f"(document.querySelector({selector!r}), {text!r})"
        return self.rig.until(f"{selector} {text}", lambda: self.evaluate(script), 0.2)

    def write(self, selector: str, text: str) -> None:
        """Replaces the text of an input."""
        self.click(selector)
        self.evaluate("document.activeElement.select()")
        self.press_keys(text)


class Browser(Page):
    def __init__(self, rig: Rig, name: str, width: int, height: int) -> None:
        self.rig, self.ids, self.unread = rig, itertools.count(1), b""
        self.pipe, other = socket.socketpair()
        rig.enter_context(self.pipe).settimeout(BOUND_SECONDS)
        with other:
            self.process = Process(rig, name, "bash", "-c", 'exec chromium "$@" 3<&"$0" 4>&"$0"', other.fileno(), *FLAGS,
                                   *["--no-sandbox"] * (os.geteuid() == 0), f"--user-data-dir={rig.directory / name}",
                                   pass_fds=[other.fileno()], env=os.environ | {"TMPDIR": "/tmp"})  # Its socket needs a short path.
        self.session: dict[str, str] = {}
        self.session = self.ask("Target.attachToTarget", flatten=True, **self.ask("Target.createTarget", url="about:blank"))
        self.ask("Emulation.setDeviceMetricsOverride", width=width, height=height, deviceScaleFactor=1, mobile=width < height)

    def ask(self, method: str, **parameters: object) -> Any:
        """Returns nothing if the request fails, as it does while the page loads another one."""
        number = next(self.ids)
        self.pipe.sendall(json.dumps({"id": number, "method": method, "params": parameters, **self.session}).encode() + b"\0")
        while True:
            while b"\0" not in self.unread:
                received = self.pipe.recv(1 << 20)
                assert received, "Chromium has ended"
                self.unread += received
            text, _, self.unread = self.unread.partition(b"\0")
            if (message := json.loads(text)).get("id") == number:
                return message.get("result", {})

    def open(self, url: str) -> None:
        self.ask("Security.setIgnoreCertificateErrors", ignore=True)
        self.ask("Page.navigate", url=url)

    def evaluate(self, expression: str) -> Any:
        return self.ask("Runtime.evaluate", expression=expression, returnByValue=True).get("result", {}).get("value")

    def press_keys(self, text: str) -> None:
        self.ask("Input.insertText", text=text.removesuffix("\n"))
        if text.endswith("\n"):
            self.ask("Input.dispatchKeyEvent", type="keyDown", key="Enter", windowsVirtualKeyCode=13, text="\r")

    def click(self, selector: str, text: str = "") -> None:
        centre = self.find(selector, text)
        for kind in "mousePressed", "mouseReleased":
            self.ask("Input.dispatchMouseEvent", type=kind, button="left", clickCount=1, **centre)

    def save_picture(self, file: Path) -> None:
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_bytes(base64.b64decode(self.ask("Page.captureScreenshot")["data"]))
