# shellcheck shell=bash
# Sets the passwords of the users in the arguments and the cluster-wide settings, unregisters the brokers that a scale-down has stopped,
# and applies the release's file.
configure_commands $(seq 0 $((VOTERS - 1)))
for user; do
  patiently barnabas users create --password-file "/etc/barnabas/users/$user" -- "$user"
done
for setting in $CLUSTER_SETTINGS; do
  patiently barnabas cluster config set --yes "$setting"
done
patiently barnabas cluster ready-to-remove --from-node "$NODES"
patiently barnabas cluster remove-broker --from-node "$NODES"
if [ -n "$APPLY_OPTIONS" ]; then
  # Until three brokers have registered, a new topic gets one replica by default, and keeps it.
  for id in $(seq 0 $((NODES < 3 ? NODES - 1 : 2))); do
    # An authorizer plug-in may wait for a topic of the file.
    patiently responds "$(address_of "$id")" '/ready?exclude=authorizer' ||
      { echo "The pod $NAME-$id is not ready, so the file is not applied." && exit 1; }
  done
  # shellcheck disable=SC2086 # One word for each argument.
  patiently barnabas apply $APPLY_OPTIONS
fi
