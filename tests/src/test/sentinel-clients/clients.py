"""redis-py, and an imitation of go-redis, for sentinel_clients.py, which describes arguments and output."""
import contextlib
import itertools
import os
import socket
import sys
import threading
import time

import redis
from redis.backoff import NoBackoff
from redis.retry import Retry

MASTER, CHANNEL = "check", "news"
SENTINELS = [("127.0.0.1", int(port)) for port in sys.argv[1:]]
FAILURES = (redis.RedisError, OSError)


def say(*words):
    os.write(1, f"{' '.join(map(str, words))}\n".encode())


def repeat(step):
    def loop():
        for number in itertools.count(1):
            with contextlib.suppress(*FAILURES):
                step(number)
            time.sleep(0.05)

    threading.Thread(target=loop, daemon=True).start()


def write(library, append):
    def step(number):
        try:
            append(number)
            say(library, "acknowledged", number)
        except FAILURES as error:
            say(library, "failed", number, type(error).__name__, error)  # redis-py turns some error codes into classes.

    repeat(step)


def redis_py():
    client = redis.Sentinel(SENTINELS).master_for(MASTER)

    def listen(_):
        with client.pubsub(ignore_subscribe_messages=True) as subscriber:
            subscriber.subscribe(CHANNEL)
            for message in subscriber.listen():
                say("redis-py message", message["data"].decode())

    repeat(listen)
    write("redis-py", lambda number: client.rpush("redis-py", number))


class GoRedis:
    """Follows the rules of NewFailoverClient in go-redis 9.22, which neither Debian nor conda-forge has.

    It asks a Sentinel before each connection, and closes a pooled connection to another node at +switch-master. It sends a whole
    pipeline up to four times: after a timeout, a broken connection, or a first reply with one of some errors.
    A subscriber reconnects only if its connection breaks. The library keeps the Sentinel that answers fastest, but this
    class takes them in their order, so that Heartwood and Redis get the same fault.
    """

    TIMEOUT_SECONDS, ATTEMPTS = 5, 4
    RETRIED = ("LOADING", "READONLY", "CLUSTERDOWN", "TRYAGAIN", "MASTERDOWN", "NOREPLICAS")

    def __init__(self):
        self.sentinels, self.writer = list(SENTINELS), None

    def open(self, address):
        connection = redis.Connection(*address, socket_timeout=self.TIMEOUT_SECONDS, retry=Retry(NoBackoff(), 0), protocol=2,
                                      decode_responses=True)
        connection.connect()
        connection._parser.parse_error = redis.ResponseError  # Keeps each error's code.
        return connection

    def open_master(self):
        for sentinel in list(self.sentinels):
            with contextlib.suppress(*FAILURES):
                connection = self.open(sentinel)
                connection.send_command("SENTINEL", "GET-MASTER-ADDR-BY-NAME", MASTER)
                if address := connection.read_response():
                    break
            self.sentinels.sort(key=lambda each: each == sentinel)
        else:
            raise redis.ConnectionError("all sentinels are unreachable")
        return self.open(address)

    def messages(self, connection, channel):
        connection.send_command("SUBSCRIBE", channel)
        while True:
            if connection.can_read(self.TIMEOUT_SECONDS) and (reply := connection.read_response())[0] == "message":
                yield reply[2]

    def follow_switches(self, _):
        for text in self.messages(self.open(self.sentinels[0]), "+switch-master"):
            if (writer := self.writer) and writer._sock and writer.port != int(text.split()[4]):
                writer._sock.shutdown(socket.SHUT_RDWR)

    def listen(self, _):
        for text in self.messages(self.open_master(), CHANNEL):
            say("go-redis message", text)

    def attempt(self, commands):
        """Returns each command's error or None."""
        errors = []
        try:
            self.writer = self.writer or self.open_master()
            self.writer.send_packed_command(self.writer.pack_commands(commands))
            for _ in commands:
                try:
                    self.writer.read_response()
                    errors.append(None)
                except redis.ResponseError as error:
                    errors.append(error)
        except FAILURES as error:
            errors = [redis.ConnectionError(error)] * len(commands)
        if isinstance(errors[0], redis.ConnectionError) or any(str(error).startswith("READONLY") for error in errors):
            self.writer = None
        return errors

    def append(self, number):
        for attempt in range(self.ATTEMPTS):
            time.sleep(0.01 * (2 ** attempt - 1))
            first, last = self.attempt([("EXISTS", "go-redis"), ("RPUSH", "go-redis", number)])
            if not isinstance(first, redis.ConnectionError) and not str(first).startswith(self.RETRIED):
                break
        if last:
            raise last

    def start(self):
        repeat(self.follow_switches)
        repeat(self.listen)
        write("go-redis", self.append)


redis_py()
GoRedis().start()
sys.stdin.read()
