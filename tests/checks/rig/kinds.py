"""A command of each kind that a cluster version has added."""
import shlex

from rig.servers import Server

# With their replies. They leave nothing behind, so they can run again.
COMMANDS: list[tuple[str, object]] = [
    ("SET string a", b"OK"),
    ("HSET doc:1 title tree", 1),
    ("HEXPIRE doc:1 1000 FIELDS 1 title", [1]),
    ("LPUSH list a b", 2),
    ("BLPOP list 1", [b"list", b"b"]),
    ("SADD set a", 1),
    ("ZADD zset 1 a", 1),
    ("XADD stream 1-1 a 1", b"1-1"),
    ("XGROUP CREATE stream workers 0", b"OK"),
    ("GEOADD places 13 38 a", 1),
    ("PFADD visitors a", 1),
    ("MULTI", b"OK"),
    ("INCR count", b"QUEUED"),
    ("EXEC", [1]),
    ("EVAL \"return redis.call('INCR', KEYS[1])\" 1 count", 2),
    ("FUNCTION LOAD \"#!lua name=kinds\nredis.register_function('seven', function() return 7 end)\"", b"kinds"),
    ("FCALL seven 0", 7),
    ("FUNCTION DELETE kinds", b"OK"),
    ("JSON.SET json $ '{\"a\":1}'", b"OK"),
    ("JSON.NUMINCRBY json $.a 2", b"[3]"),
    ("FT.CREATE titles PREFIX 1 found: SCHEMA title TEXT", b"OK"),
    ("HSET found:1 title tree", 1),
    ("FT.SEARCH titles tree NOCONTENT", [1, b"found:1"]),
    ("FT.DROPINDEX titles", b"OK"),
    ("PUBLISH news a", 0),
    ("DEL string doc:1 list set zset stream places visitors count json found:1", 11),
]


def require_every_kind(node: Server) -> None:
    """Never repeats a command, so the node must serve each one at once."""
    with node.client(single_connection_client=True) as client:
        client.response_callbacks.clear()
        for command, expected in COMMANDS:
            reply = client.execute_command(*shlex.split(command))
            assert reply == expected, f"{command}: {reply!r} (expected: {expected!r})"
