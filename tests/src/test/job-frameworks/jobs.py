"""The job, the producers and the RQ worker for rig/libraries.py. A job writes its number to a file."""

import importlib
import os
import select
import sys

import celery
import redis
import rq

URL = os.environ["REDIS_URL"]
MAX_PENDING_JOBS = 20

app = celery.Celery("jobs", broker=URL, backend=URL)
app.conf.task_acks_late = True


def append(variable, number):
    with open(os.environ[variable], "a") as file:
        file.write(f"{number}\n")


def record(number):
    append("DONE", number)


celery_record = app.task(name="record", ignore_result=False)(record)


def produce(send):
    """Sends jobs as fast as they run, until the input is closed. An error ends the program."""
    number = done_count = 0
    with open(os.environ["DONE"], "a+") as done:
        done.seek(0)
        while True:
            done_count += done.read().count("\n")
            is_ahead = number - done_count >= MAX_PENDING_JOBS
            if select.select([sys.stdin], [], [], 0.005 if is_ahead else 0)[0]:
                return
            if not is_ahead:
                number += 1
                send(number)
                append("SENT", number)


if __name__ == "__main__":
    queue = rq.Queue(connection=redis.from_url(URL))
    if sys.argv[1] == "celery-producer":
        produce(lambda number: celery_record.apply_async((number,), retry=False))
    elif sys.argv[1] == "rq-producer":
        produce(lambda number: queue.enqueue("jobs.record", number))
    else:
        importlib.import_module("jobs")  # Each forked work horse would import it again.
        rq.Worker([queue], connection=queue.connection).work()
