# shellcheck shell=bash
# Checks the cluster's health, and writes and reads one record in a topic of its own.
configure_commands $(seq 0 $((VOTERS - 1)))
patiently barnabas cluster status
topic=helm-test-$RANDOM$RANDOM
barnabas topics create "$topic" --partitions 1
trap 'barnabas topics delete "$topic" --yes' EXIT
echo "$topic" | barnabas produce "$topic"
[ "$(barnabas consume "$topic" --from-beginning --max 1)" = "$topic" ]
echo "A record was written and read."
