# Precedes each script. A check that fails prints a line with CHECK FAILED, and the script goes on.
set -o pipefail
cd "$(dirname "$0")" || exit
work=$PWD count=0
declare -A pids
PATH=$work:$PATH:/usr/sbin
unset "${!BARNABAS_@}"
mkdir output
echo "127.0.0.1 localhost $HOSTNAME log1.example.org kafka1.example.org" >hosts
mount --bind hosts /etc/hosts && ip link set lo up || exit

# Shows a command. Sets $command to it, with its absolute paths below this directory, and $last to a file for its output.
begin() {
  echo "\$ $1"
  command=${1//\/var\/lib\/barnabas/$work/lib}
  command=${command//\/disk1\//$work/disk1/}
  command=${command//\/disk2\//$work/disk2/}
  last=$work/output/$((++count))
  : >"$last"
}

# exits CODE COMMAND…
exits() {
  local each code
  for each in "${@:2}"; do
    begin "$each"
    eval "$command" >>"$last" 2>&1 </dev/null
    code=$?
    cat "$last"
    [ $code = "$1" ] || echo "CHECK FAILED with the exit code $code: $each"
  done
}

run() {
  exits 0 "$@"
}

# shows PATTERN: the output of the last command has it.
shows() {
  grep -Eq -- "$1" "$last" || echo "CHECK FAILED, because the output lacks '$1': $command"
}

# await COMMAND…: repeats it until it succeeds.
await() {
  local end=$((SECONDS + 90))
  until "$@" >/dev/null 2>&1; do
    [ $SECONDS -lt $end ] || { echo "CHECK FAILED, because this never held: $*" && return; }
    sleep 0.5
  done
}

# prints PATTERN: waits until the last command, which still runs, has printed it.
prints() {
  await grep -Eq -- "$1" "$last"
  grep -E -- "$1" "$last" || cat "$last"
}

# launch NAME COMMAND: as in another terminal.
launch() {
  begin "$2"
  eval "exec env $command" >>"$last" 2>&1 &
  pids[$1]=$!
}

stop() {
  kill "${pids[$1]}" || echo "CHECK FAILED, because $1 has ended by itself"
  wait "${pids[$1]}"
}

# serve NAME COMMAND
serve() {
  launch "$@"
  prints '^ready |All nodes are ready'
}

# briefly PATTERN COMMAND…: interrupts each command once it has printed the pattern.
briefly() {
  local each
  for each in "${@:2}"; do
    launch brief "$each"
    prints "$1"
    stop brief
  done
}

