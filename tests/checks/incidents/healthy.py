"""Replays the traffic of BullMQ, Sidekiq and sessions quickly, with a rolling deploy to new addresses."""
from __future__ import annotations

import contextlib
import os
import random
import socket
import subprocess
import threading

from incidents.seeds import run_ticks
from incidents.shop import POOL_SIZE, Client, Command
from rig import HOST, ROOT, Process, Rig, require, run
from rig.clients import bullmq_command
from rig.servers import Server, start_server

HOSTS = 2
MINUTE_SECONDS = 0.5
JOBS, REQUESTS = 60, 300  # For each host, framework and minute.
SESSION_MINUTES = 30
KEPT_JOBS = 100
SCREEN_LINES = 24


def forward(rig: Rig, server: Server, source: str) -> int:
    """Returns a port whose connections reach the server from an address. The libraries have no option for that."""
    listener = rig.enter_context(socket.create_server((HOST, 0)))

    def copy(reading: socket.socket, writing: socket.socket) -> None:
        with contextlib.suppress(OSError), reading:
            writing.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            while data := reading.recv(65_536):
                writing.sendall(data)
            writing.shutdown(socket.SHUT_RDWR)

    def accept() -> None:
        with contextlib.suppress(OSError):
            while True:
                ends = listener.accept()[0], socket.create_connection((server.host, server.port), None, (source, 0))
                for pair in ends, ends[::-1]:
                    threading.Thread(target=copy, args=pair, daemon=True).start()

    threading.Thread(target=accept, daemon=True).start()
    return int(listener.getsockname()[1])


class Host:
    """Runs a web server's pool, and the producers and workers of both frameworks."""

    def __init__(self, rig: Rig, server: Server, number: int) -> None:
        address, jobs = f"127.0.1.{number}", ROOT / "tests/src/test/job-frameworks/jobs.rb"
        port = forward(rig, server, address)
        environment = os.environ | {"REDIS_URL": f"redis://{HOST}:{port}", "DONE": str(rig.directory / "done")}
        self.pool = [Client(server, address) for _ in range(POOL_SIZE)]
        self.worker = Process(rig, f"sidekiq{number}", "sidekiq", "-r", jobs, "-c", 4, env=environment)
        self.producers = [Process(rig, f"bullmq{number}", *bullmq_command(), "host", port, KEPT_JOBS),
                          Process(rig, f"producer{number}", "ruby", jobs, "lines", env=environment)]

    def add_jobs(self, count: int) -> None:
        for producer in self.producers:
            assert producer.stdin
            producer.stdin.write(b"1\n" * count)
            producer.stdin.flush()

    def stop(self) -> None:
        """Does not wait."""
        self.worker.is_watched = False
        self.worker.terminate()
        for producer in self.producers:
            assert producer.stdin
            producer.is_watched = False
            producer.stdin.close()
            producer.stdin = None
        for client in self.pool:
            client.disconnect()


def request(choices: random.Random, sessions: list[str]) -> Command:
    """A login, a page view or a logout."""
    kind, lifetime = choices.random(), int(1000 * MINUTE_SECONDS * SESSION_MINUTES)
    if kind < 0.15 or not sessions:
        sessions.append(f"sess:{choices.randbytes(16).hex()}")
        return ["SET", sessions[-1], "new", "PX", lifetime]
    position = choices.randrange(max(0, len(sessions) - 1000), len(sessions))
    if kind < 0.2:
        return ["DEL", sessions.pop(position)]
    return ["SET", sessions[position], kind, "PX", lifetime] if kind < 0.5 else ["PEXPIRE", sessions[position], lifetime]


def healthy(rig: Rig, seed: int, minutes: int) -> None:
    require("ruby", "sidekiq")
    node = start_server(rig, "node")
    hosts = [Host(rig, node, number) for number in range(1, HOSTS + 1)]
    choices, added = random.Random(seed), 0
    sessions: list[str] = []

    def done_counts() -> list[int]:
        logs = [[rig.directory / "done"], list(rig.directory.glob("bullmq*.log"))]
        return [sum(log.read_text().count("\n") for log in each if log.exists()) for each in logs]

    def serve_pages() -> None:
        for host in hosts:
            for client in host.pool:
                client.send_all([request(choices, sessions) for _ in range(REQUESTS // POOL_SIZE)])

    def minute(_: int) -> None:
        nonlocal added
        for host in hosts:
            host.add_jobs(JOBS)
            added += JOBS
        serve_pages()

    def minute_with_deploy(number: int) -> None:
        for position, host in enumerate(hosts):
            if number == minutes // 3 + 4 * position:
                hosts[position] = Host(rig, node, HOSTS + 1 + position)
                host.stop()
        minute(number)

    def are_jobs_done() -> bool:
        serve_pages()  # On a slow machine the jobs end late. If all sessions expired meanwhile, the database would shrink.
        return min(done_counts()) >= added

    def await_jobs() -> None:
        rig.until("all jobs", are_jobs_done, MINUTE_SECONDS)

    minute(0)
    await_jobs()
    run_ticks(minutes * 5 // 4, MINUTE_SECONDS, minute)
    since = node.call("TIMELINE", "NOW")[0]
    run_ticks(minutes, MINUTE_SECONDS, minute_with_deploy)
    await_jobs()
    until = node.call("TIMELINE", "NOW")[0]

    listed = run(*rig.heartwood, "writers", "-p", node.port, "--since", f"@{since}", "--until", f"@{until}", stderr=subprocess.STDOUT)
    print(f"{minutes} healthy minutes have {until - since:,} revisions, and {len(listed.splitlines())} lines:\n{listed}")
    rig.verdict.expect(len(listed.splitlines()) <= SCREEN_LINES, f"the list of healthy traffic has over {SCREEN_LINES} lines")
    notices = [name for name in node.call("INFO", "history") if name.startswith(("history_deletion", "history_flush"))]
    rig.verdict.expect(not notices, f"healthy traffic has raised {notices}")
