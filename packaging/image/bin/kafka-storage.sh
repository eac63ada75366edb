#!/bin/bash
# Replaces Kafka's kafka-storage for scripts that call it. `random-uuid` prints a cluster ID. `format` does not touch the data directory:
# it adds the ID and the first users of a new cluster to a node's settings.
set -o nounset -o errexit
. "$(dirname "$(readlink -f "$0")")/../../../etc/kafka/docker/properties"

fail() {
  echo "$1" >&2
  exit 1
}

# Prints NAME=PASSWORD for initial.scram.users, from text like SCRAM-SHA-512=[name=NAME,password=PASSWORD]. As in Kafka, quotes around a name
# or password are not part of it, and a comma always ends it.
scram_user() {
  local name='' password='' part value
  [[ $1 =~ ^SCRAM-SHA-(256|512)=\[(.*)]$ ]] || fail_scram
  while IFS= read -r -d , part; do
    value=${part#*=}
    [[ $value != \"*\" ]] || value=${value:1:-1}
    case $part in
      name=*) name=$value ;;
      password=*) password=$value ;;
      *) fail_scram ;;
    esac
  done <<<"${BASH_REMATCH[2]},"
  [ -n "$name" ] && [ -n "$password" ] || fail_scram
  [[ $name != *[=\;]* && $password != *\;* ]] ||
    fail "--add-scram does not support = or ; in a name, or ; in a password. Create this user once the cluster is running."
  # The final semicolon preserves spaces at the end of the password.
  printf ';%s=%s;' "$name" "$password"
}

fail_scram() {
  fail "--add-scram must be like SCRAM-SHA-512=[name=NAME,password=PASSWORD]."
}

random_uuid() {
  local id=-
  while [[ $id == -* ]]; do # An ID that begins with a hyphen would look like an option.
    id=$(head -c 16 /dev/urandom | base64 | tr '+/' '-_' | tr -d '=')
  done
  echo "$id"
}

format() {
  local id='' file='' ignores=false users='' directory
  while [ $# -gt 0 ]; do
    case $1 in
      --*=*) set -- "${1%%=*}" "${1#*=}" "${@:2}" ;;
      -t | --cluster-id) id=$2 && shift 2 ;;
      -c | --config) file=$2 && shift 2 ;;
      -g | --ignore-formatted) ignores=true && shift ;;
      # The controllers in the node's settings become the voters.
      -s | --standalone | -N | --no-initial-controllers) shift ;;
      -I | --initial-controllers) shift 2 ;;
      -S | --add-scram)
        users=$users$(scram_user "$2")
        shift 2
        ;;
      *) fail "kafka-storage format has no option $1 here." ;;
    esac
  done
  [ -n "$id" ] && [ -n "$file" ] || fail "kafka-storage format needs --cluster-id and --config."
  while IFS= read -r directory; do
    if [ -e "$directory/meta.properties" ]; then
      $ignores || fail "Log directory $directory is already formatted. Use --ignore-formatted to ignore this directory."
      return
    fi
  done < <(directories log.dirs)
  [ -z "$(tail -c 1 "$file")" ] || echo >>"$file"
  add cluster.id "$id"
  [ -z "$users" ] || printf 'initial.scram.users=%s%s\n' "$(escaped_setting initial.scram.users)" "$(escape "$users")" >>"$file"
}

case ${1-} in
  format) format "${@:2}" ;;
  random-uuid) random_uuid ;;
  *) fail "kafka-storage has the commands format and random-uuid here." ;;
esac
