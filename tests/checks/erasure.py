"""The part of tests/check cleanup that erases many keys. A node's memory must not grow with their number."""
from rig import HOST, Rig, run
from rig.servers import Node, send_all, start_server

BATCH = 1000
MARKER = "ada.lovelace@example.com"
FILL = "for n = ARGV[1], ARGV[2] do redis.call('HSET', string.format('session:%032d', n), 'mail', ARGV[3]) end"
DELETE = "for n = ARGV[1], ARGV[2] do redis.call('DEL', string.format('session:%032d', n)) end"


def server_of(rig: Rig) -> list[str]:
    return ["env", "HEARTWOOD_MEMORY=512m", *rig.heartwood, "server"]


def restart_and_write(node: Node, count: int) -> None:
    node.process.kill()
    node.start(program=server_of(node.rig))
    node.await_reply()
    before = node.call("DBSIZE")
    send_all(node, (["SET", f"new:{n}", n] for n in range(count)))
    assert node.call("DBSIZE") == before + count
    print(f"after kill -9, the node took {count:,} writes in {node.cpu_micros() / 1e6:.0f} s of CPU time")
    node.process.stop()


def erase_many(rig: Rig, count: int) -> None:
    node = start_server(rig, "erased", program=server_of(rig))
    node.call("SET", "other", "x" * 5000)  # A large value makes the search for orphans read all keys.
    send_all(node, (["EVAL", script, 0, first, min(first + BATCH, count) - 1, MARKER]
                    for script in (FILL, DELETE) for first in range(0, count, BATCH)))
    before = node.cpu_micros()
    output = run("env", "HEARTWOOD_OPTS=-Xmx48m", *rig.heartwood, "erase", "-h", HOST, "-p", node.port,
                 "--match", "session:*", "--yes")
    assert f"Purged the history of {count} keys" in output.replace(",", ""), output
    print(f"a node of 512m erased {count:,} keys in {(node.cpu_micros() - before) / 1e6:.0f} s of CPU time")
    node.process.kill()
    assert not [file for file in node.directory.rglob("*") if file.is_file() and MARKER.encode() in file.read_bytes()]
    restart_and_write(node, count)
