"""Logs in with kafka-python; takes the arguments of LoggingIn.java.

Tries each mechanism with the right secret and with a wrong one, and prints what became of it.
"""

import ssl
import sys
from pathlib import Path
from types import SimpleNamespace

from kafka import KafkaConsumer
from kafka.errors import KafkaError

SASL_SERVERS, TLS_SERVERS, USER, PASSWORD, SECRETS = sys.argv[1:]

# The client looks for the broker's version first, and tells of nothing else if it cannot log in.
REFUSALS = ["NoBrokersAvailable", "AuthenticationFailedError", "SaslAuthenticationFailedError"]


def main():
    for mechanism in ["PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER", "TLS"]:
        for is_right in [True, False]:
            # A refused client tries for all of this time. One that gets in may need it on a busy machine.
            limit_ms = 60_000 if is_right else 2_000
            print(mechanism, is_right, outcome(login(mechanism, is_right), limit_ms))


def login(mechanism, is_right):
    owner = USER if is_right else "stranger"
    if mechanism == "TLS":
        return {
            "bootstrap_servers": TLS_SERVERS,
            "security_protocol": "SSL",
            "ssl_cafile": str(Path(SECRETS, "node.crt.pem")),
            "ssl_keyfile": str(Path(SECRETS, owner + ".key.pem")),
            "ssl_certfile": str(Path(SECRETS, owner + ".crt.pem")),
        }
    token = Path(SECRETS, owner + ".token")
    return {
        "bootstrap_servers": SASL_SERVERS,
        "security_protocol": "SASL_PLAINTEXT",
        "sasl_mechanism": mechanism,
        "sasl_plain_username": USER,
        "sasl_plain_password": PASSWORD if is_right else "wrong",
        "sasl_oauth_token_provider": SimpleNamespace(token=token.read_text),
    }


def outcome(settings, limit_ms):
    try:
        consumer = KafkaConsumer(**settings, api_version_auto_timeout_ms=limit_ms)
        topics = consumer.topics()
        consumer.close()
        return "in" if "private" in topics else "without rights"
    except ssl.SSLError:
        # A node refuses a certificate with an alert of TLS, and closes the connection.
        return "refused"
    except KafkaError as error:
        return "refused" if type(error).__name__ in REFUSALS else repr(error)


main()
