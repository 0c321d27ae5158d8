"""Follows the manual's recipe for sharding, with two clusters of heartwood init on loopback addresses.

A client writes to both through nutcracker while one leader is killed. No acknowledged write may be lost, and the other
cluster's keys may see no error. The check also tries what the page says is lost.
"""
from __future__ import annotations

import contextlib
import re
import secrets
import shutil
from collections.abc import Callable
from typing import Any

import redis

from rig import BOUND_SECONDS, ROOT, Process, Rig, peer, require, require_linux, run
from rig.manual import blocks, commands
from rig.servers import Server

PAGE, HEADING = "proxies.md", "Sharding over several clusters"
UNKNOWN = ["MULTI", "SCAN 0", "BLPOP k 1", "XADD k * f v", "SUBSCRIBE c", "JSON.GET k", "FT.SEARCH i *", "ONCE 1-a INCR k",
           "HISTORY k", "HELLO 3", "CLIENT SETNAME a"]


class Cluster:
    """Three nodes from heartwood init, at the addresses NETWORK.1 to NETWORK.3."""

    def __init__(self, rig: Rig, name: str, network: str, port: int) -> None:
        self.rig, folder, hosts = rig, rig.directory / name, [f"{network}.{number}" for number in (1, 2, 3)]
        run(*rig.heartwood, "init", "--out", folder, "--port", port, *hosts)
        shutil.copy(folder / "ca.crt", rig.directory / f"{name}.crt")
        self.nodes: dict[Process, Any] = {
            Process(rig, host, *rig.heartwood, "server", folder / host / "heartwood.conf"):
            redis.Redis(host, port, username="admin", password=(folder / "admin-password").read_text(), ssl=True,
                        ssl_ca_certs=str(folder / "ca.crt"), socket_timeout=BOUND_SECONDS) for host in hosts}

    def call(self, *command: object) -> Any:
        """The command must be safe to repeat."""
        return retry(self.rig, f"a reply to {command[0]}", lambda: next(iter(self.nodes.values())).execute_command(*command))

    def kill_leader(self) -> None:
        [leader, *_] = self.rig.until("a leader", lambda: [
            node for node, client in self.nodes.items() if client.info("raft")["raft_role"] == "leader"])
        leader.kill()
        del self.nodes[leader]


def retry(rig: Rig, what: str, call: Callable[[], object]) -> Any:
    def attempt() -> list[object] | None:
        with contextlib.suppress(redis.RedisError):
            return [call()]
        return None

    return rig.until(what, attempt, 0.2)[0]


def shards(rig: Rig) -> None:
    rig.parse()
    require_linux()
    require("haproxy", "nutcracker")
    first, password = rig.base_port() + 1, secrets.token_hex(16)
    ports = {"6379": first, "6382": first + 3} | {f"640{number}": first + 100 + number for number in range(4)}

    def relocated(text: str) -> str:
        text = re.sub(r"\b6\d{3}\b", lambda port: str(ports[port[0]]), text).replace("10.0.", "127.1.").replace("PASSWORD", password)
        assert all(address.startswith("127.") for address in re.findall(r"\d+\.\d+\.\d+\.\d+", text)), text
        return text

    a, b = Cluster(rig, "a", "127.1.0", first), Cluster(rig, "b", "127.1.1", first)
    for cluster in a, b:
        cluster.call(*relocated(*blocks(PAGE, HEADING, "text")).split())
        for client in cluster.nodes.values():
            retry(rig, "a node", client.dbsize)
    for name in "shards.cfg", "shards.yml":
        (rig.directory / name).write_text(relocated((ROOT / "deploy/proxy" / name).read_text()))
    for line in commands(PAGE, HEADING):
        Process(rig, line.split()[0], *relocated(line.removesuffix("&")).split(), cwd=rig.directory)
    proxy = Server(rig, ports["6400"])
    proxy.login = {"password": password}

    keys = [f"key:{number * 7919}" for number in range(200)]
    retry(rig, "both clusters through the proxy", lambda: proxy.call("MSET", *(word for key in keys for word in (key, 0))))
    of_a, of_b = ([key for key in keys if cluster.call("EXISTS", key)] for cluster in (a, b))
    assert of_a and of_b and sorted(of_a + of_b) == sorted(keys), f"a has {of_a}, and b has {of_b}"
    assert proxy.call("MGET", *keys) == [b"0"] * len(keys)
    assert not proxy.accepts("GET", keys[0], password=None), "a client needs no password"
    print(f"{len(of_a)} keys in a, {len(of_b)} in b")

    try_limits(proxy, a, of_a[0], of_b[0])
    run(peer("redis-py", "python"), "-Wignore", "-c", f"""import redis
redis.from_url('redis://:{password}@127.0.0.1:{proxy.port}', protocol=2, lib_name='', lib_version='').get('k')""")

    rig.until("nutcracker at the leader", lambda: reaches_leader(proxy, a, of_a[0]), 0.2)
    acknowledged, errors = [], []
    for number in range(1000):
        if number == 100:
            a.kill_leader()
        proxy.call("RPUSH", f"{{{of_b[0]}}}:log", number)
        try:
            proxy.call("RPUSH", f"{{{of_a[0]}}}:log", number)
            acknowledged.append(number)
        except redis.RedisError as error:
            errors.append(str(error))
    retry(rig, "a write after the kill", lambda: proxy.call("SET", of_a[0], "again"))
    stored = [int(number) for number in a.call("LRANGE", f"{{{of_a[0]}}}:log", 0, -1)]
    assert stored == sorted(set(stored)) and set(acknowledged) <= set(stored), f"acknowledged: {acknowledged}; stored: {stored}"
    assert b.call("LLEN", f"{{{of_b[0]}}}:log") == 1000
    print(f"through the kill, a has all {len(acknowledged)} acknowledged writes, and b had no error. Errors of a: {errors[:5]}")


def try_limits(proxy: Server, a: Cluster, key_of_a: str, key_of_b: str) -> None:
    proxy.call("EVAL", "return redis.call('SET', KEYS[2], 'misplaced')", 2, key_of_a, key_of_b)
    assert (a.call("GETDEL", key_of_b), proxy.call("GET", key_of_b)) == (b"misplaced", b"0")
    for command in UNKNOWN:
        with contextlib.suppress(redis.ConnectionError):
            raise AssertionError(f"nutcracker has answered {command} with {proxy.call(*command.split())}")


def reaches_leader(proxy: Server, cluster: Cluster, key: str) -> bool:
    """If nutcracker's connection ends at a follower, closes it. HAProxy gives the next one to another node."""
    if not proxy.accepts("GET", key):
        return False
    for client in cluster.nodes.values():
        if client.info("raft")["raft_role"] != "leader" and client.execute_command("CLIENT", "KILL", "USER", "default"):
            return False
    return True
