#!/bin/bash
# Asks the nodes on this machine for a controlled shutdown (SIGTERM, or $SIGNAL). Tools go on running.
#   kafka-server-stop.sh [--process-role broker|controller|broker,controller] [--node-id N]
# Without options every node stops; --node-id wins over --process-role. As with Apache Kafka's script it does not matter which folder a
# node was started from: after an upgrade that folder may be gone, or the node may still be Apache Kafka.
usage() {
  echo "USAGE: $0 [--process-role broker|controller|broker,controller] [--node-id N]" >&2
  exit 1
}

signal=${SIGNAL:-TERM} role='' node=''
while [ $# -gt 0 ]; do
  option=${1%%=*}
  case $1 in *=*) value=${1#*=} ;; *) value=$2; shift ;; esac
  shift
  # An empty value must not mean all nodes.
  [ -n "$value" ] || usage
  case $option in --process-role) role=$value ;; --node-id) node=$value ;; *) usage ;; esac
done
[ -n "$role" ] && [ -n "$node" ] && echo "When both node-id and process-role are provided, the value for node-id will take precedence"

# is_node: whether the process $pid is a node. Leaves the arguments after the command in $arguments.
is_node() {
  local i
  mapfile -d '' arguments 2> /dev/null < "/proc/$pid/cmdline" || return 1
  program=${arguments[0]##*/}
  case $program in
    kafka-broker) arguments=("${arguments[@]:1}") ;;
    dotnet) [ "${arguments[1]##*/}" = kafka-broker.dll ] || return 1; arguments=("${arguments[@]:2}") ;;
    java)
      for i in "${!arguments[@]}"; do
        [ "${arguments[i]}" = kafka.Kafka ] && arguments=("${arguments[@]:i+1}") && return 0
        # The main class of another program; its arguments do not count.
        case ${arguments[i]} in kafka.* | org.apache.kafka.*) return 1 ;; esac
      done
      return 1 ;;
    *) return 1 ;;
  esac
  [ "${arguments[0]-start}" = start ] && arguments=("${arguments[@]:1}")
}

# property NAME DEFAULT: what the node $pid has, by the last --override, its environment or its file; DEFAULT for a node without a file.
property() {
  local value='' file='' variable=KAFKA_${1//./_} i
  for ((i = 0; i < ${#arguments[@]}; i++)); do
    case ${arguments[i]} in
      --override) i=$((i + 1)); case ${arguments[i]} in "$1="*) value=${arguments[i]#*=} ;; esac ;;
      --override="$1"=*) value=${arguments[i]#--override="$1"=} ;;
      -*) ;;
      *) file=${arguments[i]} ;;
    esac
  done
  if [ -z "$value" ] && [ "$program" != java ]; then
    value=$(sed -zn "s/^${variable^^}=//p" "/proc/$pid/environ" 2> /dev/null | tr -d '\0')
  fi
  if [ -z "$value" ] && [ -n "$file" ]; then
    case $file in /*) file=/proc/$pid/root$file ;; *) file=/proc/$pid/cwd/$file ;; esac
    value=$(sed -n "s/^[[:space:]]*${1//./\\.}[[:space:]=:]\{1,\}//p" "$file" 2> /dev/null | tail -n 1)
  fi
  [ -n "$value$file" ] || value=$2
  printf '%s' "${value//[[:space:]]/}"
}

sorted() { tr -d ' ' <<< "$1" | tr , '\n' | sort; }

found='' failed=0
for process in /proc/[0-9]*; do
  pid=${process#/proc/}
  is_node || continue
  if [ -n "$node" ]; then
    id=$(property node.id)
    [ "${id:-$(property broker.id 1)}" = "$node" ] || continue
  elif [ -n "$role" ]; then
    [ "$(sorted "$(property process.roles broker,controller)")" = "$(sorted "$role")" ] || continue
  fi
  found=yes
  kill -s "$signal" "$pid" || failed=1
done
[ -n "$found" ] || { echo "No kafka server to stop"; exit 1; }
exit $failed
