# shellcheck shell=bash
# Functions of all the release's pods. NAME is the StatefulSet's name, and DOMAIN that of its Services.

address_of() {
  echo "$NAME-$1.$DOMAIN"
}

# Appends the cluster's domain to the name $1, if the pod's search list has it. A relative name could match a wildcard record in a
# search domain of the machine, or an entry in /etc/hosts.
absolute() {
  if [[ $(grep -s '^search' /etc/resolv.conf) =~ [[:space:]]"$DOMAIN"(\.[^[:space:]]+) ]]; then
    echo "$1${BASH_REMATCH[1]%.}."
  else
    echo "$1"
  fi
}

resolves() {
  getent hosts "$(absolute "$1")" >/dev/null
}

has_service() {
  resolves "$(address_of "$1")"
}

# Whether the name server works, and knows no Service for the node $1.
has_no_service() {
  ! has_service "$1" && resolves kubernetes.default.svc && ! has_service "$1"
}

# Whether the host $1 responds to the path $2 with status 200.
responds() {
  [[ $(printf 'GET %s HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n' "$2" | nc -w 10 "$1" 9404) == 'HTTP/1.1 200'* ]]
}

# Sets login to the JAAS configuration of the user "node", without its end.
read_login() {
  password=$(</etc/barnabas/internal/password)
  if [[ ! $password =~ ^[[:graph:]]+$ || $password == *[\"\\\$]* ]]; then
    echo 'The password in the Secret of internal.secretName must be one word without ", \ or $.' >&2
    return 1
  fi
  login="org.apache.kafka.common.security.plain.PlainLoginModule required username=\"node\" password=\"$password\""
}

# Lets barnabas commands use the inter-broker listeners of the nodes with these IDs.
configure_commands() {
  local id servers=
  read_login || return
  for id; do
    servers+=,$(address_of "$id"):9094
  done
  {
    echo "bootstrap.servers=${servers#,}"
    echo "security.protocol=$INTERNAL_PROTOCOL"
    echo "sasl.mechanism=PLAIN"
    echo "sasl.jaas.config=$login;"
    # On a busy machine, a pod with a small CPU request needs longer than the commands' default limits.
    echo "request.timeout.ms=30000"
    echo "default.api.timeout.ms=60000"
    [ "$INTERNAL_PROTOCOL" != SASL_SSL ] || echo ssl.truststore.location=/etc/barnabas/tls/ca.crt
  } >"$BARNABAS_CLIENT_CONFIG"
}

# Repeats a command for up to four minutes, because pods may be starting.
patiently() {
  local end=$((SECONDS + 240))
  until "$@"; do
    [ "$SECONDS" -lt "$end" ] || return 1
    sleep 5
  done
}
