# shellcheck shell=bash
# Sets the passwords of the users in the arguments and the cluster-wide settings, and unregisters the brokers that a scale-down has stopped.
configure_commands $(seq 0 $((VOTERS - 1)))
for user; do
  patiently barnabas users create --password-file "/etc/barnabas/users/$user" -- "$user"
done
for setting in $CLUSTER_SETTINGS; do
  patiently barnabas cluster config set --yes "$setting"
done
patiently barnabas cluster ready-to-remove --from-node "$NODES"
patiently barnabas cluster remove-broker --from-node "$NODES"
