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
  if [ -n "$has_proc" ]; then
    mapfile -d '' arguments 2> /dev/null < "/proc/$pid/cmdline" || return 1
  else
    # ps joins the arguments with spaces, and the folder's path may contain some.
    case $command in */kafka-broker | */kafka-broker\ *) command=kafka-broker${command##*/kafka-broker} ;; esac
    read -ra arguments <<< "$command"
  fi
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

# macOS has no /proc; there ps and lsof give the same facts.
has_proc=
[ ! -e /proc/self/cmdline ] || has_proc=yes

processes() {
  if [ -n "$has_proc" ]; then (cd /proc && printf '%s\n' [0-9]*); else ps -axww -o pid= -o command=; fi
}

environment() {
  if [ -n "$has_proc" ]; then tr '\0' '\n' 2> /dev/null < "/proc/$pid/environ"; else ps -Eww -o command= -p "$pid" | tr ' ' '\n'; fi
}

working_directory() {
  if [ -n "$has_proc" ]; then echo "/proc/$pid/cwd"; else lsof -a -p "$pid" -d cwd -Fn | sed -n 's/^n//p'; fi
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
    value=$(environment | sed -n "s/^$(tr '[:lower:]' '[:upper:]' <<< "$variable")=//p")
  fi
  if [ -z "$value" ] && [ -n "$file" ]; then
    case $file in /*) file=${has_proc:+/proc/$pid/root}$file ;; *) file=$(working_directory)/$file ;; esac
    value=$(sed -n "s/^[[:space:]]*${1//./\\.}[[:space:]=:]\{1,\}//p" "$file" 2> /dev/null | tail -n 1)
  fi
  [ -n "$value$file" ] || value=$2
  printf '%s' "${value//[[:space:]]/}"
}

sorted() { tr -d ' ' <<< "$1" | tr , '\n' | sort; }

found='' failed=0
while read -r pid command; do
  is_node || continue
  if [ -n "$node" ]; then
    id=$(property node.id)
    [ "${id:-$(property broker.id 1)}" = "$node" ] || continue
  elif [ -n "$role" ]; then
    [ "$(sorted "$(property process.roles broker,controller)")" = "$(sorted "$role")" ] || continue
  fi
  found=yes
  kill -s "$signal" "$pid" || failed=1
done <<< "$(processes)"
[ -n "$found" ] || { echo "No kafka server to stop"; exit 1; }
exit $failed
