"""Logs in with confluent-kafka; takes the arguments of LoggingIn.java.

Tries each mechanism with the right secret and with a wrong one, and prints what became of it.
"""

import threading
import time

from confluent_kafka import KafkaException
from confluent_kafka.admin import AdminClient

import login_librdkafka


def main():
    for mechanism in ["PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER", "TLS"]:
        for is_right in [True, False]:
            print(mechanism, is_right, outcome(mechanism, is_right), flush=True)


def outcome(mechanism, is_right):
    refused = threading.Event()

    def on_error(error):
        if login_librdkafka.is_refusal(error.str()):
            refused.set()

    settings = {**login_librdkafka.settings(mechanism, is_right), "error_cb": on_error}
    if mechanism == "OAUTHBEARER":
        token = login_librdkafka.secret(is_right, ".token").read_text()
        settings["oauth_cb"] = lambda _: (token, time.time() + 3600)
    client = AdminClient(settings)
    failure = None
    for _ in range(600):
        client.poll(0.05)
        if refused.is_set():
            return "refused"
        try:
            topics = client.list_topics(timeout=0.05).topics
            return "in" if "private" in topics else "without rights"
        except KafkaException as error:
            failure = error
    return repr(failure)


main()
