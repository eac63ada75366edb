"""Writes in transactions with confluent-kafka, and reads what was committed.

Arguments: servers, topic.
"""

import sys

from confluent_kafka import Consumer, KafkaError, KafkaException, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic

PARTITIONS = 2
TRANSACTIONS = 12
LIMIT = 60
SHORT_TIMEOUT_MS = 3_000
LONG_TIMEOUT_MS = 300_000


def transactional(servers, name, timeout_ms=LONG_TIMEOUT_MS):
    producer = Producer(
        {
            "bootstrap.servers": servers,
            "transactional.id": name,
            "transaction.timeout.ms": timeout_ms,
        }
    )
    producer.init_transactions(LIMIT)
    return producer


def committed_reader(servers, group):
    return Consumer(
        {
            "bootstrap.servers": servers,
            "group.id": group,
            "isolation.level": "read_committed",
            "auto.offset.reset": "earliest",
            "enable.auto.commit": False,
        }
    )


def main(servers, topic):
    admin = AdminClient({"bootstrap.servers": servers})
    for created in admin.create_topics([NewTopic(topic, PARTITIONS, 1)]).values():
        created.result(LIMIT)
    slow = transactional(servers, f"{topic}-slow", SHORT_TIMEOUT_MS)
    # With the topic's leader known, the first record does not take much of the time-out.
    slow.list_topics(topic, LIMIT)
    slow.begin_transaction()
    send(slow, topic, "slow")
    consumer = committed_reader(servers, topic + "-group")
    names = ["first", "second"]
    producers = {name: transactional(servers, f"{topic}-{name}") for name in names}
    expected, committed_offset = write(producers, consumer, topic)
    # In partition 0 the slow producer's record holds them up until its time-out.
    # The second consumer begins in the middle of an aborted transaction.
    read(servers, topic, 0, expected[:1])
    read(servers, topic, 0, expected[1:])
    read(servers, topic, 1, expected)
    found = consumer.committed([TopicPartition(topic, 0)], LIMIT)[0].offset
    assert found == committed_offset, (found, committed_offset)
    consumer.close()
    fence(producers["first"], servers, topic)
    go_on(slow, servers, topic)
    print("all the same")


def send(producer, topic, value):
    producer.produce(topic, value, partition=0)
    assert producer.flush(LIMIT) == 0, "no answer"


def must_be_fenced(call):
    try:
        call()
    except KafkaException as failure:
        assert failure.args[0].fatal() and failure.args[0].code() == KafkaError._FENCED, failure
    else:
        raise AssertionError("the producer is not fenced")


def read(servers, topic, partition, expected):
    """A new consumer reads these values from its group's offset, and commits its position."""
    consumer = committed_reader(servers, topic + "-readers")
    consumer.assign([TopicPartition(topic, partition)])
    for value in expected:
        message = consumer.poll(LIMIT)
        assert message is not None and message.error() is None, message and message.error()
        assert message.value().decode() == value, (message.value(), value)
    consumer.commit(message, asynchronous=False)
    consumer.close()


def go_on(slow, servers, topic):
    """After its time-out a producer can neither write nor abort. A new one goes on."""
    must_be_fenced(lambda: send(slow, topic, "later"))
    must_be_fenced(lambda: slow.abort_transaction(LIMIT))
    successor = transactional(servers, f"{topic}-slow")
    successor.begin_transaction()
    for partition in range(PARTITIONS):
        successor.produce(topic, "again", partition=partition)
    successor.commit_transaction(LIMIT)
    # Nothing else was committed in between.
    for partition in range(PARTITIONS):
        read(servers, topic, partition, ["again"])


def write(producers, consumer, topic):
    """Has transactions of both producers open at the same time; some commit, some abort."""
    expected = []
    committed_offset = None
    for i in range(TRANSACTIONS):
        commits = {"first": i % 3 != 0, "second": i % 2 == 0}
        for producer in producers.values():
            producer.begin_transaction()
        for turn in range(2):
            for name, producer in producers.items():
                value = f"{name} {i} {turn}"
                for partition in range(PARTITIONS):
                    producer.produce(topic, value, partition=partition)
                assert producer.flush(LIMIT) == 0, "not all acknowledged"
                if commits[name]:
                    expected.append(value)
        producers["first"].send_offsets_to_transaction(
            [TopicPartition(topic, 0, i + 1)], consumer.consumer_group_metadata(), LIMIT
        )
        if commits["first"]:
            committed_offset = i + 1
        for name, producer in producers.items():
            if commits[name]:
                producer.commit_transaction(LIMIT)
            else:
                producer.abort_transaction(LIMIT)
    return expected, committed_offset


def fence(old, servers, topic):
    """Another producer with the same transactional id takes over."""
    old.begin_transaction()
    send(old, topic, "late")
    transactional(servers, f"{topic}-first")
    must_be_fenced(lambda: old.commit_transaction(LIMIT))


main(*sys.argv[1:])
