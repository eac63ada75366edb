# shellcheck shell=bash disable=SC2154 # stop.sh has set id.
# Sourced by stop.sh for an image that lacks `barnabas pod await-stop`. It follows the same steps, which the class PodStop explains.

# A busy node may miss a request, or be fenced for some seconds.
serves() {
  for _ in 1 2 3 4 5; do
    ! responds 127.0.0.1 /ready || return 0
    sleep 2
  done
  return 1
}

# Two pods that are deleted together would each count on the other. So a pod opens port 9096 before it checks the cluster, and keeps it
# open until its container ends. It gives way if it finds that port open at another pod.
claim() {
  nc -dkl "$POD_IP" 9096 >/dev/null 2>&1 &
  listener=$!
  until nc -z -w 1 "$POD_IP" 9096 2>/dev/null; do
    kill -0 "$listener" || return
    sleep 0.1
  done
}

# That command responds with a word, and this script keeps the connection open in silence. The sidecar of a service mesh accepts the
# connection and closes it. nc serves one connection at a time, so connecting may take as long as another pod's wait for the word.
has_claim() {
  local response status=0
  nc -z -w 5 "$1" 9096 2>/dev/null || return
  response=$(timeout 3 nc "$1" 9096 <<<"Is this pod stopping?" 2>/dev/null) || status=$?
  [ "$status" = 124 ] || [ "$response" = stopping ]
}

is_only_claim() {
  local pods address
  pods=$(getent ahosts "$NAME-pods.$DOMAIN") || return
  for address in $(cut -d ' ' -f 1 <<<"$pods" | sort -u); do
    if [ "$address" != "$POD_IP" ] && has_claim "$address"; then
      echo "The pod at $address is stopping too."
      return 1
    fi
  done
}

# A node without a Service has been drained, or the release has been uninstalled.
until has_no_service "$id"; do
  if ! serves; then
    echo "Node $id stops now, because it serves no clients."
    exit 0
  fi
  if claim && is_only_claim && barnabas cluster ready-to-stop "$id" --avoidable; then
    exit 0
  fi
  kill "$listener"
  wait "$listener"
  if [ "$SECONDS" -ge "$STOP_WAIT_SECONDS" ]; then
    echo "Node $id stops although the cluster needs it, because stopWaitSeconds have passed."
    exit 1
  fi
  sleep "$((2 + RANDOM % 4)).$((RANDOM % 10))"
done
