"""Runs whole programs on Redis, and then at a follower while its leader is killed. Their results must be equal."""
from __future__ import annotations

import contextlib
import http.client
import json
import re
import socket
from collections.abc import Callable
from pathlib import Path
from typing import Any

from redis.sentinel import Sentinel

from rig import BOUND_SECONDS, HOST, Process, Rig, Skipped, peer, require, require_linux
from rig.clients import redisson_command
from rig.cluster import init_cluster, three_members
from rig.servers import Server, retry, start_server

Kill = Callable[[], None]
NCHAN = Path("/usr/lib/nginx/modules/ngx_nchan_module.so")
NGINX = """load_module %s; daemon off; pid nginx.pid; events {}
http {
  access_log off; client_body_temp_path t; proxy_temp_path t; fastcgi_temp_path t; uwsgi_temp_path t; scgi_temp_path t;
  upstream store { nchan_redis_server redis://127.0.0.1:%d; nchan_redis_accurate_subscriber_count on; nchan_redis_command_timeout 60s; }
  server {
    listen 127.0.0.1:%d;
    location /pub { nchan_publisher; nchan_channel_id news; nchan_redis_pass store; }
    location /sub { nchan_subscriber eventsource; nchan_channel_id news; nchan_redis_pass store; }
  }
}"""


def applications(rig: Rig) -> None:
    programs = {program.__name__: program for program in (seaweedfs, nchan, redisson)}
    rig.option("--only", list(programs), "the programs", choices=programs)
    options = rig.parse("more flags for the nodes")
    real = start_server(rig, "redis", "--save", "", program=[peer("redis", "redis-server")])
    nodes = three_members(rig, "--leader-wait-ms", 30_000, *options.rest).start()  # An overloaded machine elects slowly.
    for name in options.only:
        expected = programs[name](rig, real, lambda: None)
        leader = nodes.leader()
        found = programs[name](rig, nodes.follower_of(leader), leader.process.kill)
        assert found == expected, f"{name}: {found}, but on Redis {expected}"
        print(f"{name}, as on Redis: {found}")
        leader.start()
        nodes.await_ready()
        nodes.await_equal_digests()


def seaweedfs(rig: Rig, store: Server, kill: Kill) -> str:
    folder = rig.directory / f"weed-{store.port}"
    folder.mkdir()
    (folder / "filer.toml").write_text(f'[redis2]\nenabled = true\naddress = "{HOST}:{store.port}"\ndatabase = 1\n')
    ports = {f"{part}.port{kind}": next(rig.ports) for part in ("master", "volume", "filer") for kind in ("", ".grpc")}
    weed = Process(rig, folder.name, peer("seaweedfs", "weed"), "-logtostderr", "server", "-filer", f"-ip={HOST}",
                   f"-ip.bind={HOST}", "-dir=.", "-filer.localSocket=filer.sock", "-master.peers=none",
                   "-master.telemetry=false", "-master.telemetry.url=", "-master.volumeSizeLimitMB=8",
                   *(f"-{name}={port}" for name, port in ports.items()), cwd=folder)
    port = ports["filer.port"]
    rig.until("the filer", lambda: request(port, "PUT", "/ready", "ready")[0] == 201, 0.5)
    statuses = set()
    for number in range(100):
        if number == 50:
            kill()
        statuses.add(request(port, "PUT", f"/new/{number}", f"{number} " * 1000)[0])
        statuses.add(request(port, "POST", f"/files/{number}?mv.from=/new/{number}")[0])
        if number % 4 == 0:
            statuses.add(request(port, "DELETE", f"/files/{number}")[0])
    paths = [entry["FullPath"] for entry in json.loads(request(port, "GET", "/files/?limit=1000")[1])["Entries"]]
    intact = sum(request(port, "GET", path)[1] == f"{Path(path).name} " * 1000 for path in paths)
    weed.kill()
    assert store.call("EXISTS", *paths, db=1) == len(paths), "the filer uses another store"
    return f"{len(paths)} files, {intact} intact, statuses {sorted(statuses)}"


def nchan(rig: Rig, store: Server, kill: Kill) -> str:
    require("nginx")
    if not NCHAN.exists():
        raise Skipped("it needs Debian's libnginx-mod-nchan")
    port = next(rig.ports)
    (rig.directory / "nginx.conf").write_text(NGINX % (NCHAN, store.port, port))
    nginx = Process(rig, f"nginx-{store.port}", "nginx", "-e", "stderr", "-p", rig.directory, "-c", "nginx.conf")
    rig.until("Nchan", lambda: request(port, "GET", "/pub")[0] == 404, 0.2)
    subscribers = [rig.enter_context(socket.create_connection((HOST, port), BOUND_SECONDS)) for _ in range(3)]
    for subscriber in subscribers:
        subscriber.sendall(b"GET /sub HTTP/1.0\r\nAccept: text/event-stream\r\n\r\n")

    def count(method: str, message: str = "") -> tuple[int, object]:
        status, text = request(port, method, "/pub", message)
        return status, json.loads(text)["subscribers"] if 200 <= status < 300 else None

    rig.until("three subscribers", lambda: count("GET") == (200, 3), 0.2)
    answers = set()
    for number in range(100):
        if number == 50:
            kill()
        answers.add(count("POST", str(number)))
    for subscriber in subscribers:
        with subscriber, subscriber.makefile() as lines:
            messages = (int(line[5:]) for line in lines if line.startswith("data:"))
            assert [next(messages) for _ in range(100)] == list(range(100))
    rig.until("no subscribers", lambda: count("GET") == (200, 0), 0.2)
    nginx.kill()
    return f"100 messages in order, statuses and counts {answers}"


def redisson(rig: Rig, store: Server, kill: Kill) -> str:
    listener = Process(rig, f"redisson-{store.port}", *redisson_command(rig, "ExpiryListener.java"), store.port)
    rig.until("the first event", lambda: "expired " in listener.log.read_text())
    kill()
    listener.finish()
    keys = re.findall(r"^expired (\d+)", listener.log.read_text(), re.MULTILINE)
    assert len(set(keys)) == 100, f"the listener has heard of {len(set(keys))} entries"
    return f"{len(keys)} events for {len(set(keys))} entries"


def request(port: int, method: str, path: str, body: str = "") -> tuple[int, str]:
    """The status is 0 if the port is closed."""
    with contextlib.closing(http.client.HTTPConnection(HOST, port, timeout=BOUND_SECONDS)) as connection:
        try:
            connection.request(method, path, body, {"Accept": "application/json"})
        except ConnectionRefusedError:
            return 0, ""
        response = connection.getresponse()
        return response.status, response.read().decode()


def init_sentinel(rig: Rig) -> None:
    """The client knows only what init has printed. Each node dies once, the master first."""
    rig.parse()
    require_linux()
    hosts = ["127.0.0.11", "127.0.0.12", "127.0.0.13"]
    cluster, printed = init_cluster(rig, "cluster", rig.base_port() + 1, *hosts)
    [(addresses, name, ca, user, password_file)] = re.findall(
        r"Sentinels.*?:\s+(\S+).*name is (\w+).*clients need TLS and (\S+)\. .*the user (\w+) is in (\S+)\.\n", printed, re.DOTALL)
    login: dict[str, Any] = {"username": user, "password": Path(password_file).read_text(), "socket_timeout": 30,
                             "ssl": True, "ssl_ca_certs": ca, "ssl_check_hostname": True}
    sentinel = Sentinel([(host, int(port)) for host, port in re.findall(r"([^,]+):(\d+)", addresses)], sentinel_kwargs=login, **login)
    client = sentinel.master_for(name)
    nodes = dict(zip(hosts, cluster))
    for count in 1, 2, 3:
        retry(rig, "three live nodes", lambda: len(sentinel.discover_slaves(name)) == 2 and client.set("ready", 1))
        master = retry(rig, "a master", lambda: sentinel.discover_master(name))[0]
        dead = master if master in hosts else hosts[0]
        hosts.remove(dead)
        nodes[dead].process.kill()
        retry(rig, "a write", lambda: client.sadd("dead", dead) >= 0)
        assert retry(rig, "a read", lambda: client.scard("dead")) == count
        print(f"the client goes on without {dead}{', its master' if dead == master else ''}")
        nodes[dead].start()
