"""Reads the changes of stock:* from the change feed, and continues where it stopped."""

import re
import time
import uuid
from typing import Any

import redis

SENTINELS = [("127.0.0.1", 7401), ("127.0.0.1", 7402), ("127.0.0.1", 7403)]
CURSOR = "cursor:stock"

client = redis.Sentinel(SENTINELS, socket_timeout=5).master_for(
    "mymaster", client_name="warehouse", decode_responses=True, socket_timeout=5
)


def call(*command: str) -> Any:
    """Repeats a command for up to a minute, until a node answers. It must be safe to repeat."""
    deadline = time.monotonic() + 60
    while True:
        try:
            return client.execute_command(*command)
        except redis.RedisError as error:
            lost = (redis.ConnectionError, redis.TimeoutError, redis.exceptions.ClusterDownError)
            is_temporary = isinstance(error, lost) or re.match("CLUSTERDOWN|UNCERTAIN|FUTURE", str(error))
            if not is_temporary or time.monotonic() > deadline:
                raise
            time.sleep(0.1)


def once(*command: str) -> Any:
    """Makes a write safe to repeat: all attempts have the same token."""
    return call("ONCE", f"{time.time_ns() // 1_000_000}-{uuid.uuid4()}", *command)


def report(revision: int, change: dict[str, str]) -> None:
    event = change["event"]
    if event in ("set", "del", "expired"):
        old = call("AT", f"@{revision - 1}", "GET", change["key"])
        print(f"@{revision} {change['key']}: {old} -> {change.get('value')}, by {change.get('client')}")
    elif event != "progress":  # A flush, or a key without history.
        print(f"@{revision} {event}: read {change.get('key', 'all keys')} again")


def catch_up() -> None:
    """Reports the changes after the stored cursor. After a crash it may repeat some, but skips none."""
    cursor = call("GET", CURSOR)
    while reply := call("XREAD", "COUNT", "100", "STREAMS", "__changes__:stock:*", cursor):
        for cursor, change in reply[0][1]:
            report(int(cursor.split("-")[0]), change)
        once("SET", CURSOR, cursor)
    print("up to date")


def main() -> None:
    revision = call("TIMELINE", "NOW")[0]
    once("SET", CURSOR, f"{revision + 1}-0", "NX")  # The first run begins at the next write.

    once("SET", "stock:tea", "100")
    once("DECRBY", "stock:tea", "3")
    catch_up()

    once("DECRBY", "stock:tea", "7")  # No reader is waiting for these two.
    once("DEL", "stock:tea")
    catch_up()


if __name__ == "__main__":
    main()
