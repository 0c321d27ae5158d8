"""History records the address and the connection of each write. A node's heap must not grow with their number.

Each write comes on a new connection, and each of the 50 clients has its own loopback address.
"""
from __future__ import annotations

import random
import socket
import struct

from rig import BOUND_SECONDS, Rig, require, require_linux
from rig.costs import CLIENTS, Waves
from rig.heap import await_merges, live_bytes
from rig.servers import encode, force_checkpoint, start_server

KEYS, VALUE_BYTES = 100_000, 100
MAX_HEAP_GROWTH_BYTES = 2 << 20
SAMPLES = 5


def connection_churn(rig: Rig) -> None:
    rig.option("--connections", 1_000_000, "each with one write", least=CLIENTS * SAMPLES)
    each = rig.parse().connections // SAMPLES
    require_linux()
    require("jcmd")
    node = start_server(rig, "node")
    node.client().mset({f"key:{number:06d}": b"v" * VALUE_BYTES for number in range(KEYS)})
    waves, heaps = Waves([node]), []
    for sample in range(1, SAMPLES + 1):
        for _ in range(each // CLIENTS):
            reconnect(waves)
            waves.send([encode(["SET", f"key:{random.randrange(KEYS):06d}", random.randbytes(VALUE_BYTES // 2).hex()]) for _ in range(CLIENTS)], 1)
        force_checkpoint(node)
        for _ in range(2):  # A node keeps the rows of its last checkpoint in memory, which can be tens of megabytes.
            node.call("SET", "ready", 1)
            force_checkpoint(node)
        await_merges(node)
        heaps.append(live_bytes(node))
        print(f"after {sample * each} connections: {heaps[-1] / 2**20:.1f} MB of live objects", flush=True)
    rig.verdict.expect(heaps[-1] - heaps[0] <= MAX_HEAP_GROWTH_BYTES, f"the heap grows with the connections: {heaps}")


def reconnect(waves: Waves) -> None:
    """Gives each client a new connection from its own address."""
    (node,), (clients,) = waves.nodes, waves.clients
    for number, old in enumerate(clients):
        old.close()
        clients[number] = socket.create_connection((node.host, node.port), BOUND_SECONDS, (f"127.42.{number * 5}.{100 + number}", 0))
        # Closed connections must not use up the machine's ports.
        clients[number].setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
