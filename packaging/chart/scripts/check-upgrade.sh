# shellcheck shell=bash
# Fails if an upgrade would stop a node that the cluster needs, or remove a broker that is not drained. NODES is the new number of pods.

# Kubernetes replaces the last pod first, whatever the state of the others. If that pod is not in sync itself, replacing it does no harm.
last=-1
while has_service $((last + 1)) && [ $((last + 1)) -lt "$NODES" ]; do
  last=$((last + 1))
done
if [ "$last" -gt 0 ] && responds "$(address_of "$last")" /in-sync; then
  for id in $(seq 0 $((last - 1))); do
    if ! responds "$(address_of "$id")" /in-sync; then
      echo "The pod $NAME-$id is not ready, and an update would stop a second one. Wait for it." \
        "If this change repairs it, give --no-hooks or set hooks.checkUpgrade=false."
      exit 1
    fi
  done
fi

status=1
# The Secret is missing if a tool runs this hook before the first installation.
if [ -e /etc/barnabas/internal/password ]; then
  configure_commands $(seq 0 $((VOTERS - 1)))
  barnabas cluster ready-to-remove --from-node "$NODES" >/tmp/reasons && status=0 || status=$?
fi
if [ "$status" = 3 ]; then
  echo "The release cannot shrink to $NODES nodes."
  sed "s/barnabas cluster drain/kubectl exec --namespace ${DOMAIN%.svc} $NAME-0 -- &/" /tmp/reasons
  exit 1
fi
# Any other change may be the one that repairs the cluster.
if [ "$status" != 0 ] && ! has_no_service "$NODES"; then
  echo "The cluster cannot say whether the nodes from $NODES on are drained. Repair it before you remove them."
  exit 1
fi
