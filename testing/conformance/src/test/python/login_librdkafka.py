"""The settings of librdkafka for each login, from the arguments of LoggingIn.java."""

import sys
from pathlib import Path

SASL_SERVERS, TLS_SERVERS, USER, PASSWORD, SECRETS = sys.argv[1:]


def secret(is_right, ending):
    """The user's file with this ending, or the stranger's."""
    return Path(SECRETS, (USER if is_right else "stranger") + ending)


def settings(mechanism, is_right):
    if mechanism == "TLS":
        return {
            "bootstrap.servers": TLS_SERVERS,
            "security.protocol": "SSL",
            "ssl.ca.location": str(Path(SECRETS, "node.crt.pem")),
            "ssl.key.location": str(secret(is_right, ".key.pem")),
            "ssl.certificate.location": str(secret(is_right, ".crt.pem")),
        }
    return {
        "bootstrap.servers": SASL_SERVERS,
        "security.protocol": "SASL_PLAINTEXT",
        "sasl.mechanism": mechanism,
        "sasl.username": USER,
        "sasl.password": PASSWORD if is_right else "wrong",
    }


def is_refusal(error):
    """A node refuses a certificate with an alert of TLS."""
    return "SASL authentication error" in error or "SSL alert number" in error
