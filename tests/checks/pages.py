"""The main paths of the web pages on a cluster from heartwood init, while the leader that serves them dies."""
import re
import shutil
import signal
from typing import Any

from rig import ROOT, Process, Rig, require, require_linux, run
from rig.browser import Browser, Page
from rig.cluster import init_cluster
from rig.firefox import Firefox
from rig.manual import NGINX
from rig.servers import retry

HOSTS = "127.0.0.11", "127.0.0.12", "127.0.0.13"
PROXY_HOST = "127.0.0.10"
PARTS = [f"{browser}-{route}" for browser in ("chromium", "firefox") for route in ("direct", "nginx")]
PRICES = "for i = 1, ARGV[1] do redis.call('SET', 'price:' .. i, ARGV[2]) end"
GOOD_PRICES = "local n = 0 for i = 1, ARGV[1] do n = n + (redis.call('GET', 'price:' .. i) == 'good' and 1 or 0) end return n"


def pages(rig: Rig) -> None:
    rig.option("--parts", PARTS, "each browser, directly and behind the manual's nginx", choices=PARTS, metavar="PART")
    rig.option("--keys", 25_000, "how many keys the undo restores; it takes 10,000 at a time")
    options = rig.parse()
    require_linux()
    require("chromium", "firefox-esr", "nginx")
    site = Site(rig)
    for part in options.parts:
        browser, route = part.split("-")
        page = Browser(rig, part, 1280, 900) if browser == "chromium" else Firefox(rig, part, 1280, 900)
        print(part)
        site.lead_from_first()
        log_in(site, page, site.proxied if route == "nginx" else site.direct)
        edit(site, page)
        site.lead_from_first()
        undo(site, page, site.proxied if route == "nginx" else site.direct, options.keys)
        page.click("#log-out")
        page.find("#login-user")
        assert page.evaluate("sessionStorage.length") == 0 and "price" not in page.evaluate("document.body.textContent")
        page.process.kill()


class Site:
    """The first node serves the pages, also behind nginx."""

    def __init__(self, rig: Rig) -> None:
        self.rig, port = rig, rig.base_port() + 1
        self.cluster, _ = init_cluster(rig, "cluster", port, *HOSTS)
        self.first, self.other = self.cluster[:2]
        self.is_first_dead = False
        self.direct, self.proxied = f"https://{HOSTS[0]}:{port + 3}/", f"https://{PROXY_HOST}:{port}/heartwood/"
        run(*rig.heartwood, "certs", "--ca", "cluster", "--out", "ops", PROXY_HOST, cwd=rig.directory)
        shutil.copy(rig.directory / "cluster/ca.crt", rig.directory)
        recipe = (ROOT / "deploy/proxy/nginx.conf").read_text().replace("listen 443", f"listen {PROXY_HOST}:{port}")
        recipe = re.sub(r"10\.0\.0\.(\d):6382", rf"127.0.0.1\1:{port + 3}", recipe)
        recipe = re.sub(r"/etc/ssl/private/[^;]*", "ops/node.key", re.sub(r"/etc/ssl/certs/[^;]*", "ops/node.crt", recipe))
        (rig.directory / "nginx.conf").write_text(NGINX % recipe)
        Process(rig, "nginx", "nginx", "-e", "stderr", "-p", rig.directory, "-c", "nginx.conf")
        rig.until("nginx", (rig.directory / "nginx.pid").exists)  # It has bound its port by then.

    def call(self, *command: object) -> Any:
        """For commands that are safe to repeat."""
        return retry(self.rig, str(command[0]), lambda: [self.other.call(*command)])[0]

    def lead_from_first(self) -> None:
        def leads() -> bool:
            if (leader := self.cluster.leader()) is not self.first:
                leader.accepts("RAFT", "TRANSFER", "n1")
            return leader is self.first

        if self.is_first_dead:
            self.first.start()
            self.first.await_reply()
            self.is_first_dead = False
        self.rig.until("the first node leads", leads, 0.2)

    def kill_first(self) -> None:
        self.first.process.kill()
        self.is_first_dead = True


def log_in(site: Site, page: Page, address: str) -> None:
    site.call("FLUSHALL")
    site.other.call("RPUSH", "jobs", "old")
    page.open(address)
    page.write("#login-user", "admin")
    page.write("#login-password", site.first.login["password"].strip() + "\n")
    page.find("#title", "leads")
    page.write("#line", "LLEN jobs\n")
    page.find("#reply", "(integer) 1")
    page.click("#to-data")
    page.click("[data-key=jobs]")
    page.find("#rows", "old")


def edit(site: Site, page: Page) -> None:
    """The leader dies with the request in its socket. A list would show a write that has run twice."""
    page.click("#add-element")
    page.write("#edit-text", "new")
    site.first.process.send_signal(signal.SIGSTOP)
    page.click("#edit-save")
    site.kill_first()
    page.find("#edited-text", "Added")
    page.find("#rows", "new")
    assert site.call("LRANGE", "jobs", 0, -1) == [b"old", b"new"]
    page.write("#line", "LLEN jobs\n")
    page.find("#reply", "(integer) 2")
    print("  the edit has run once")


def undo(site: Site, page: Page, address: str, key_count: int) -> None:
    """The leader dies once the undo has written its first keys."""
    def revision() -> int:
        return int(site.call("TIMELINE", "NOW")[0])

    site.call("EVAL", PRICES, 0, key_count, "good")
    before = revision()
    site.call("EVAL", PRICES, 0, key_count, "bad")
    page.open("about:blank")
    page.open(f"{address}data.html#to={before}&until={revision()}&db=0")
    page.find("#restore-run", f"{key_count:,}")
    with site.first.client() as client:
        client.ping()
        page.click("#restore-run")
        site.rig.until("the first keys", lambda: b"good" in client.mget([f"price:{i}" for i in range(1, key_count, 500)]), 0.005)
    site.kill_first()
    assert "Changed" not in page.evaluate("document.querySelector('#restore-status').textContent"), "the undo was too quick: raise --keys"
    page.find("#restore-status", "Changed")
    assert site.call("EVAL_RO", GOOD_PRICES, 0, key_count) == key_count
    said = page.evaluate("document.querySelector('#restore-status').textContent")
    assert f"Changed {key_count:,} keys" in said or "repeated a request" in said, said
    print("  the undo says:", said)
    page.click("#restore-close")
