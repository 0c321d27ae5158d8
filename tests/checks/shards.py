"""Follows the manual's recipe for sharding, with two clusters of heartwood init on loopback addresses.

A client writes to both through nutcracker while one leader is killed. No acknowledged write may be lost, and the other
cluster's keys may see no error. The check also tries what the page says is lost.
"""
from __future__ import annotations

import contextlib
import re
import secrets
import shutil
from typing import Any

import redis

from rig import ROOT, Process, Rig, peer, require, require_linux, run
from rig.cluster import Cluster, InitNode, init_cluster
from rig.manual import blocks, commands
from rig.servers import Server, retry

PAGE, HEADING = "operate/sharding.md", "Sharding with nutcracker"
UNKNOWN = ["MULTI", "SCAN 0", "BLPOP k 1", "XADD k * f v", "SUBSCRIBE c", "JSON.GET k", "FT.SEARCH i *", "ONCE 1-a INCR k",
           "HISTORY k", "HELLO 3", "CLIENT SETNAME a"]


def start_shard(rig: Rig, name: str, network: str, port: int) -> Cluster[InitNode]:
    nodes, _ = init_cluster(rig, name, port, *(f"{network}.{number}" for number in (1, 2, 3)))
    shutil.copy(rig.directory / name / "ca.crt", rig.directory / f"{name}.crt")
    return nodes


def call(shard: Cluster[InitNode], *command: object) -> Any:
    return retry(shard[0].rig, f"a reply to {command[0]}", lambda: [shard[0].call(*command)])[0]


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

    a, b = start_shard(rig, "a", "127.1.0", first), start_shard(rig, "b", "127.1.1", first)
    for cluster in a, b:
        call(cluster, *relocated(*blocks(PAGE, HEADING, "text")).split())
        cluster.await_ready()
    for name in "shards.cfg", "shards.yml":
        (rig.directory / name).write_text(relocated((ROOT / "deploy/proxy" / name).read_text()))
    for line in commands(PAGE, HEADING):
        Process(rig, line.split()[0], *relocated(line.removesuffix("&")).split(), cwd=rig.directory)
    proxy = Server(rig, ports["6400"])
    proxy.login = {"password": password}

    keys = [f"key:{number * 7919}" for number in range(200)]
    retry(rig, "both clusters through the proxy", lambda: proxy.call("MSET", *(word for key in keys for word in (key, 0))))
    of_a, of_b = ([key for key, value in zip(keys, call(cluster, "MGET", *keys)) if value] for cluster in (a, b))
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
            a.pop(a.index(a.leader())).process.kill()
        proxy.call("RPUSH", f"{{{of_b[0]}}}:log", number)
        try:
            proxy.call("RPUSH", f"{{{of_a[0]}}}:log", number)
            acknowledged.append(number)
        except redis.RedisError as error:
            errors.append(str(error))
    retry(rig, "a write after the kill", lambda: proxy.call("SET", of_a[0], "again"))
    stored = [int(number) for number in call(a, "LRANGE", f"{{{of_a[0]}}}:log", 0, -1)]
    assert stored == sorted(set(stored)) and set(acknowledged) <= set(stored), f"acknowledged: {acknowledged}; stored: {stored}"
    assert call(b, "LLEN", f"{{{of_b[0]}}}:log") == 1000
    print(f"through the kill, a has all {len(acknowledged)} acknowledged writes, and b had no error. Errors of a: {errors[:5]}")


def try_limits(proxy: Server, a: Cluster[InitNode], key_of_a: str, key_of_b: str) -> None:
    proxy.call("EVAL", "return redis.call('SET', KEYS[2], 'misplaced')", 2, key_of_a, key_of_b)
    assert (call(a, "GETDEL", key_of_b), proxy.call("GET", key_of_b)) == (b"misplaced", b"0")
    for command in UNKNOWN:
        with contextlib.suppress(redis.ConnectionError):
            raise AssertionError(f"nutcracker has answered {command} with {proxy.call(*command.split())}")


def reaches_leader(proxy: Server, cluster: Cluster[InitNode], key: str) -> bool:
    """If nutcracker's connection ends at a follower, closes it. HAProxy gives the next one to another node."""
    return proxy.accepts("GET", key) and not any(
        node.info("raft_role") != "leader" and node.call("CLIENT", "KILL", "USER", "default") for node in cluster)
