"""The load of check-pods. Adds unique members to a set until SIGTERM, then checks that no acknowledged one is lost.

    load.py ENDPOINTS    a file with the addresses that the client Service would offer; REDISCLI_AUTH is the password
"""
import collections
import itertools
import os
import random
import signal
import sys
import threading

import redis

CLIENTS = 4
PROXY_PORT = 6380
numbers = itertools.count()
acknowledged = []
errors = collections.Counter()
stopping = threading.Event()


def connect():
    with open(sys.argv[1], encoding="ascii") as endpoints:
        hosts = endpoints.read().split()
    if not hosts:
        raise redis.ConnectionError("no pod is ready")
    return redis.Redis(random.choice(hosts), PROXY_PORT, password=os.environ["REDISCLI_AUTH"], socket_timeout=10)


def write():
    """Keeps a connection until it fails, as an application does."""
    while not stopping.is_set():
        try:
            with connect() as client:
                while not stopping.wait(0.01):
                    number = next(numbers)
                    client.sadd("members", number)
                    acknowledged.append(number)
        except redis.RedisError as error:
            errors[str(error).split()[0] if isinstance(error, redis.ResponseError) else type(error).__name__] += 1
            stopping.wait(0.1)


signal.signal(signal.SIGTERM, lambda *_: stopping.set())
clients = [threading.Thread(target=write) for _ in range(CLIENTS)]
for each in clients:
    each.start()
for each in clients:
    each.join()
lost = set(acknowledged) - {int(member) for member in connect().smembers("members")}
print(f"acknowledged={len(acknowledged)} lost={len(lost)} errors={dict(errors)}")
sys.exit(1 if lost or not acknowledged else 0)
