"""Produces 1, 2, 3, ... to the three partitions of `numbers` until a file exists, and prints each acknowledged number with the time."""
import os
import sys
import time

from confluent_kafka import KafkaException, Producer

servers, stop_file = sys.argv[1:]


def acknowledged(error, record):
    if error:
        raise KafkaException(error)
    print(int(record.value()), time.time(), flush=True)


producer = Producer({"bootstrap.servers": servers, "enable.idempotence": True})
number = 0
while not os.path.exists(stop_file):
    number += 1
    producer.produce("numbers", str(number), partition=number % 3, on_delivery=acknowledged)
    producer.poll(0)
    time.sleep(0.02)
producer.flush()
