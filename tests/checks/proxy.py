"""Runs ./heartwood with an empty Maven repository, behind mocks of a proxy and a mirror that serve and forward nothing.

Maven's JVM can resolve only the mirror's name, so no request leaves loopback.
"""
import base64
import contextlib
import http.server
import os
import subprocess
import threading
from pathlib import Path
from typing import NamedTuple
from urllib.parse import quote

from rig import BOUND_SECONDS, HOST, ROOT, Rig, checkout, require

MIRROR_NAME = "maven.corp.test"
USER, SECRET = "CORP\\ada", "hunter2"
PASSWORD = f"{SECRET}@:/<&%$ '"


class Mock(http.server.ThreadingHTTPServer):
    """Asks for a login, and then refuses each request."""

    def __init__(self, rig: Rig, challenge: int) -> None:
        super().__init__((HOST, 0), Handler)
        self.challenge, self.address, self.files = challenge, f"{HOST}:{self.server_port}", rig.directory / "tmp"
        self.methods: set[str] = set()
        self.logins: set[str] = set()
        self.leaks: set[Path] = set()
        threading.Thread(target=self.serve_forever, daemon=True).start()
        rig.callback(self.server_close)
        rig.callback(self.shutdown)

    def look_for_leaks(self) -> None:
        """Maven is running now."""
        for file in [*Path("/proc").glob("[0-9]*/cmdline"), *self.files.rglob("*")]:
            with contextlib.suppress(OSError):
                if SECRET.encode() in file.read_bytes():
                    self.leaks.add(file)


class Handler(http.server.BaseHTTPRequestHandler):
    server: Mock

    def do_GET(self) -> None:
        self.server.methods.add(self.command)
        self.server.look_for_leaks()
        login = self.headers["Proxy-Authorization"] or self.headers["Authorization"]
        if login:
            self.server.logins.add(base64.b64decode(login.split()[1]).decode())
        self.send_response(403 if login else self.server.challenge)
        self.send_header("Proxy-Authenticate" if self.server.challenge == 407 else "WWW-Authenticate", 'Basic realm="mock"')
        self.send_header("Content-Length", "0")
        self.end_headers()

    do_CONNECT = do_GET

    def log_message(self, *_: object) -> None:
        pass


class Outcome(NamedTuple):
    output: str
    proxy: set[str]  # The methods of its requests.
    mirror: set[str]


class Site:
    def __init__(self, rig: Rig) -> None:
        self.proxy, self.mirror, self.other = Mock(rig, 407), Mock(rig, 401), Mock(rig, 407)
        self.root, self.home, self.temporary = rig.directory / "checkout", rig.directory / "home", rig.directory / "tmp"
        checkout.copy(ROOT, self.root)
        (self.home / ".m2").mkdir(parents=True)
        self.temporary.mkdir()
        (self.home / "hosts").write_text(f"{HOST} {MIRROR_NAME} localhost\n")
        self.url = f"http://{quote(USER, safe='')}:{quote(PASSWORD, safe='')}@{self.proxy.address}/"

    def mirror_at(self, host: str) -> str:
        return f"<mirrors><mirror><id>own</id><mirrorOf>*</mirrorOf><url>http://{host}:{self.mirror.server_port}/</url></mirror></mirrors>"

    def build(self, settings: str = "", **variables: str) -> Outcome:
        mocks = self.proxy, self.mirror, self.other
        for mock in mocks:
            mock.methods.clear()
            mock.logins.clear()
        (self.home / ".m2/settings.xml").write_text(f"<settings><!-- <proxy></proxy> -->{settings}</settings>")
        variables |= {name: os.environ[name] for name in ("PATH", "JAVA_HOME") if name in os.environ}
        variables |= {"HOME": str(self.home), "TMPDIR": str(self.temporary), "MAVEN_SKIP_RC": "yes",
                      "MAVEN_OPTS": f"-Duser.home={self.home} -Djdk.net.hosts.file={self.home}/hosts"}
        done = subprocess.run([self.root / "heartwood", "--version"], env=variables, text=True, timeout=BOUND_SECONDS,
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        assert done.returncode == 1 and "Could not transfer" in done.stdout, done.stdout
        assert SECRET not in done.stdout, "the output has the password"
        assert not (leaks := [file for mock in mocks for file in mock.leaks]), f"{leaks} had the password"
        assert not (left := list(self.temporary.iterdir())), f"the build has left {left}"
        return Outcome(done.stdout, self.proxy.methods, self.mirror.methods)


def proxy(rig: Rig) -> None:
    rig.parse(runs_heartwood=False)
    require("git", "mvn")
    site = Site(rig)
    named = site.mirror_at(MIRROR_NAME)

    outcome = site.build(https_proxy=site.url, no_proxy="localhost,::1,[::1],10.0.0.0/8")
    assert outcome.proxy == {"CONNECT"} and site.proxy.logins == {f"{USER}:{PASSWORD}"}, (outcome, site.proxy.logins)
    assert "no_proxy" in outcome.output and "trying again" in outcome.output, outcome.output
    print("ok: the requests reach the proxy, with its password")

    for settings, hosts in (named, "example.test, .corp.test:80"), (named, "*"), (site.mirror_at(HOST), "126.0.0.0/7"):
        outcome = site.build(settings, HTTP_PROXY=site.url, NO_PROXY=hosts)
        assert not outcome.proxy and outcome.mirror, (hosts, outcome)
        print(f"ok: no_proxy={hosts} leads past the proxy")

    outcome = site.build(named, http_proxy=site.proxy.address, no_proxy="orp.test,128.0.0.0/7")
    assert outcome.proxy == outcome.mirror == {"GET"} and "trying again" in outcome.output, outcome
    print("ok: a mirror that the proxy refuses is then asked directly")

    own = f"<proxies><proxy><host>{HOST}</host><port>{site.other.server_port}</port></proxy></proxies>"
    outcome = site.build(own, https_proxy=site.url)
    assert not outcome.proxy and site.other.methods == {"CONNECT"}, outcome
    print("ok: the proxy of settings.xml wins")

    outcome = site.build(site.mirror_at(f"ada:{SECRET}@{HOST}"), http_proxy=site.url.replace("http", "socks5"))
    assert not outcome.proxy and outcome.mirror and "http_proxy is ignored" in outcome.output, outcome
    print("ok: a SOCKS proxy is ignored with a warning, and a mirror's password is hidden")
