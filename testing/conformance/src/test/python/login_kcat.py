"""Logs in with kcat; takes the arguments of LoggingIn.java.

Tries each mechanism with the right secret and with a wrong one, and prints what became of it.
"""

import subprocess

import login_librdkafka


def main():
    for mechanism in ["PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "TLS"]:
        for is_right in [True, False]:
            print(mechanism, is_right, outcome(login_librdkafka.settings(mechanism, is_right)))


def outcome(settings):
    command = ["kcat", "-L", "-m", "60"]
    for name, value in settings.items():
        command += ["-X", name + "=" + value]
    kcat = subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    try:
        # It would go on trying for all of its time.
        for line in kcat.stdout:
            if login_librdkafka.is_refusal(line):
                return "refused"
            if 'topic "private"' in line:
                return "in"
        return "silence"
    finally:
        kcat.kill()
        kcat.wait()


main()
