#!/bin/bash
# Adds the settings that differ between pods or are secret, and executes the node.
set -euo pipefail
. "${0%/*}/common.sh"
id=${HOSTNAME##*-}
# The first process of a container ignores signals for which it has no handler, so a waiting pod could not be deleted.
trap 'exit 143' TERM

# The node takes its key and its certificate from one file, and reloads that when it changes.
join_keys() {
  local version
  # Kubernetes replaces this link when the Secret changes, so both files are of one version.
  version=$(readlink -f /etc/barnabas/tls/..data) || return
  [ "$version" != "${joined-}" ] || return 0
  { cat "$version/tls.key" && echo && cat "$version/tls.crt"; } >/tmp/keys.new && mv /tmp/keys.new /tmp/keys.pem && joined=$version
}

# Succeeds and says so if the certificate lacks a name of this node. An image without this command exits with 2.
certificate_lacks_names() {
  local status=0 output
  # shellcheck disable=SC2086 # One word for each name.
  output=$(barnabas pod check-certificate ${TLS_NAMES//'{id}'/$id} </etc/barnabas/tls/tls.crt 2>&1) || status=$?
  [ "$status" = 0 ] || [ "$status" = 2 ] || echo "$output"
  [ "$status" = 3 ]
}

configure_commands "$id"

# Without its Service, this broker would get partitions that no client can reach.
while has_no_service "$id"; do
  echo "Waiting for the Service $NAME-$id. Add nodes with the chart's value nodes, and not with kubectl scale."
  sleep 5
done

# A new broker would get partitions that no client can use. A node with data starts in any case, because the cluster may need it.
while [ -n "${TLS_NAMES-}" ] && certificate_lacks_names && [ ! -e /var/lib/kafka/data/meta.properties ]; do
  echo "Waiting for a certificate with the names of node $id. If clients and nodes check no host names, set tls.awaitNames=false."
  sleep 10
done

if [ -e /etc/barnabas/tls/tls.key ]; then
  join_keys
  while sleep 10; do
    join_keys || echo "The renewed certificate cannot be copied to /tmp/keys.pem." >&2
  done &
fi

jaas="$login user_node=\"$password\";"
export KAFKA_LISTENER_NAME_INTERNAL_PLAIN_SASL_JAAS_CONFIG=$jaas KAFKA_LISTENER_NAME_CONTROLLER_PLAIN_SASL_JAAS_CONFIG=$jaas

export KAFKA_NODE_ID=$id KAFKA_PROCESS_ROLES=broker KAFKA_LISTENERS=CLIENT://:9092,INTERNAL://:9094
KAFKA_ADVERTISED_LISTENERS=CLIENT://$(address_of "$id"):9092,INTERNAL://$(address_of "$id"):9094
export KAFKA_ADVERTISED_LISTENERS
if [ "$id" -lt "$VOTERS" ]; then
  KAFKA_PROCESS_ROLES+=,controller
  KAFKA_LISTENERS+=,CONTROLLER://:9093
  KAFKA_ADVERTISED_LISTENERS+=,CONTROLLER://$(address_of "$id"):9093
fi
if [ -n "${EXTERNAL_HOST-}" ]; then
  port=$EXTERNAL_PORT
  [ "$EXTERNAL_TYPE" != NodePort ] || port=$((port + 1 + id))
  KAFKA_LISTENERS+=,EXTERNAL://:9095
  KAFKA_ADVERTISED_LISTENERS+=,EXTERNAL://${EXTERNAL_HOST//'{id}'/$id}:$port
fi

rack=${ZONE-}
[ ! -e "/etc/barnabas/racks/$id" ] || rack=$(<"/etc/barnabas/racks/$id")
[ -z "$rack" ] || export KAFKA_BROKER_RACK=$rack

exec /etc/kafka/docker/run
