"""Healthy librdkafka consumers with unusual habits. They run until the standard input ends.

Arguments: the bootstrap servers, and a topic with three partitions.
"""
import os
import sys
import threading
import time
import traceback

from confluent_kafka import Consumer, TopicPartition

SERVERS, TOPIC = sys.argv[1:3]


def consumer(name, settings):
    return Consumer({'bootstrap.servers': SERVERS, 'group.id': name, 'client.id': name,
                     'auto.offset.reset': 'earliest', 'fetch.wait.max.ms': 2000, **settings})


def read(client, seconds):
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        record = client.poll(1)
        if record is not None and record.error():
            raise RuntimeError(record.error())


def job(name, protocol):
    """Runs every two minutes, and leaves its group in between."""
    while True:
        client = consumer(name, {'group.protocol': protocol})
        client.subscribe([TOPIC])
        while not client.assignment():
            read(client, 1)
        read(client, 10)
        client.close()
        time.sleep(110)


def sink():
    """Commits every 100 seconds, when it has written a file."""
    client = consumer('c-sink', {'enable.auto.commit': False})
    client.subscribe([TOPIC])
    while True:
        read(client, 100)
        client.commit(asynchronous=False)


def checkpoints():
    """Assigns its own partitions, and commits at each checkpoint."""
    client = consumer('c-checkpoints', {'enable.auto.commit': False})
    client.assign([TopicPartition(TOPIC, number) for number in range(3)])
    while True:
        read(client, 30)
        client.commit(asynchronous=False)


def pattern():
    client = consumer('c-pattern', {'group.protocol': 'consumer'})
    client.subscribe(['^%s.*' % TOPIC])
    read(client, float('inf'))


def fail(error):
    traceback.print_exception(error.exc_value)
    os._exit(1)


threading.excepthook = fail
for work in (lambda: job('c-job', 'classic'), lambda: job('c-job-848', 'consumer'),
             sink, checkpoints, pattern):
    threading.Thread(target=work, daemon=True).start()
sys.stdin.read()
os._exit(0)
