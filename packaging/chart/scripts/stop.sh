#!/bin/bash
# Runs before the node gets SIGTERM, and waits until the cluster can do without it. The node serves meanwhile.
set -u
. "${0%/*}/common.sh"
id=${HOSTNAME##*-}
# Kubernetes shows only the output of the container's first process.
exec >/proc/1/fd/1 2>&1

# The command prints its decision, and then keeps running until the container ends, so that other pods see that this one is stopping.
read -r decision < <(
  barnabas pod await-stop "$id" --wait-seconds "$STOP_WAIT_SECONDS" --address "$POD_IP" --claim-port 9096 --http-port 9404 \
    --pods "$(absolute "$NAME-pods.$DOMAIN")" --service "$(absolute "$(address_of "$id")")" --api-service "$(absolute kubernetes.default.svc)"
)
case $decision in
  SAFE | REMOVED | NOT_SERVING) exit 0 ;;
  TIMED_OUT) exit 1 ;;
esac
echo "barnabas pod await-stop has made no decision, as in an older image. The chart's own script checks the cluster instead."
. "${0%/*}/stop-fallback.sh"
