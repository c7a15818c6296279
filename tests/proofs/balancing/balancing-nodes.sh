#!/bin/bash
# The nodes and the load of tests/proofs/balancing. Node N has the ports 271N0 (clients), 271N1 (controllers) and 271N4 (HTTP).
work=$(mktemp -d)
servers=127.0.0.1:27110,127.0.0.1:27120,127.0.0.1:27130
voters=3
loads=0
properties=()
declare -A pids
export KAFKA_RELEASE=4.4 KAFKA_HEAP_OPTS=-Xmx300M

ours() { "$BROKER_HOME/kafka-broker" "$1" --bootstrap-server $servers "${@:2}"; }
witness() { "$KAFKA_HOME/bin/kafka-$1.sh" "${@:2}" --bootstrap-server $servers; }
fail() { echo "FAILED: $*"; tail -n "${LOG_LINES:-5}" "$work"/*.log; exit 1; }
until_true() { for _ in {1..400}; do "$@" && return; sleep 0.5; done; fail "$*"; }
prints() { [[ $("${@:2}" 2>&1) =~ $1 ]]; }
lacks() { local output; output=$("${@:2}") && ! [[ $output =~ $1 ]]; }
is_ready() { curl -sfo /dev/null "127.0.0.1:271${1}4/health/ready"; }
is_in_sync() { lacks Partition: ours topics --describe --under-replicated-partitions; }
active_controller() { ours metadata-quorum describe --status 2> /dev/null | awk '/LeaderId/ { print $2 }'; }
layout() { witness topics --describe --topic "$1" | grep -o 'Replicas: [0-9,]*'; }
stop() { kill "${2:--TERM}" "${pids[$1]}" || true; wait "${pids[$1]}" 2> /dev/null || true; unset "pids[$1]"; }

clear_up() {
  for name in "${!pids[@]}"; do stop "$name" -KILL; done
  for directory in "$work"/?; do ! mountpoint -q "$directory" || umount "$directory"; done
  rm -rf "${work:?}"/*
}
trap 'clear_up; rmdir "$work"' EXIT

configure() {
  local id=$1 roles=broker listeners=PLAINTEXT://127.0.0.1:271${1}0
  if ((id <= voters)); then roles+=,controller; listeners+=,CONTROLLER://127.0.0.1:271${id}1; fi
  printf '%s\n' "node.id=$id" "process.roles=$roles" "listeners=$listeners" controller.listener.names=CONTROLLER "log.dirs=$work/$id" \
    "controller.quorum.voters=$(seq $voters | sed 's/.*/&@127.0.0.1:271&1/' | paste -sd,)" "http.listener=127.0.0.1:271${id}4" \
    min.insync.replicas=2 offsets.topic.num.partitions=3 balance.disk.percent=100 "${properties[@]//ID/$(((id - 1) % 3))}" > "$work/$id.properties"
  "$BROKER_HOME/kafka-broker" storage format -g -t cHJvb2Ytb2YtYmFsYW5jZQ -c "$work/$id.properties" > /dev/null
}

start() {
  configure "$1"
  "$BROKER_HOME/kafka-broker" start "$work/$1.properties" >> "$work/$1.log" 2>&1 &
  pids[$1]=$!
}

start_kafka() {
  configure "$1"
  KAFKA_OPTS=-XX:TieredStopAtLevel=1 "$KAFKA_HOME/bin/kafka-server-start.sh" "$work/$1.properties" >> "$work/kafka-$1.log" 2>&1 &
  pids[$1]=$!
}

cluster() {
  for id in $(seq "$1"); do start "$id"; done
  for id in $(seq "$1"); do until_true is_ready "$id"; done
  ours topics --create --topic orders --partitions 24 --replication-factor $(($1 < 3 ? $1 : 3)) > /dev/null
}

# The topic bulk, with so many megabytes in all its replicas together.
fill() {
  ours topics --create --topic bulk --partitions 24 --replication-factor 3 > /dev/null
  ours producer-perf-test --topic bulk --num-records $(($1 * 1000 / 3)) --record-size 1000 --throughput -1 > /dev/null
}

# begin_load [NAME PROPERTY]: Kafka's verifiable producer, on all partitions. It sets retries=0 unless the property says otherwise.
begin_load() {
  local name=${1:-load}
  loads=$((loads + 1))
  rm -f "$work/$name"
  printf '%s\n' "${@:2}" > "$work/$name.properties"
  "$KAFKA_HOME/bin/kafka-verifiable-producer.sh" --bootstrap-server $servers --topic orders --acks -1 --throughput 200 \
    --repeating-keys 200 --value-prefix $loads --command-config "$work/$name.properties" > "$work/$name" 2> /dev/null &
  pids[$name]=$!
  until_true grep -qs send_success "$work/$name"
}

# Kafka's verifiable consumer, which commits after each poll.
begin_group() {
  "$KAFKA_HOME/bin/kafka-verifiable-consumer.sh" --bootstrap-server $servers --topic orders --group-id shop > "$work/group" 2>&1 &
  pids[group]=$!
  until_true grep -qs offsets_committed "$work/group"
}

end_group() {
  until_true has_more offsets_committed group "$(count offsets_committed group)"
  ! grep '"success":false' "$work/group" || fail "a commit has failed"
  echo "$(count offsets_committed group) commits, none failed"
  stop group
}

count() { grep -c "$1" "$work/$2" || true; }
has_more() { (($(count "$1" "$2") > $3)); }
errors() { sed -n '/send_error/s/.*"exception":"[^"]*\.\([A-Za-z]*\)".*/\1/p' "$work/${1:-load}" | sort | uniq -c | xargs; }

# end_load [NAME]: stops the producers. Each acknowledged record must be there exactly once.
end_load() {
  local name records
  for name in load "$@"; do
    until_true has_more send_success "$name" "$(count send_success "$name")"
    stop "$name"
  done
  records=$(ours get-offsets --topic orders 2> /dev/null | awk -F: '{ sum += $3 } END { print sum }')
  witness console-consumer --topic orders --from-beginning --max-messages "$records" --timeout-ms 60000 2> /dev/null | sort | uniq -u > "$work/read"
  for name in load "$@"; do
    sed -n '/send_success/s/.*"value":"\([0-9.]*\)".*/\1/p' "$work/$name" | sort > "$work/acknowledged"
    [ -z "$(comm -23 "$work/acknowledged" "$work/read")" ] || fail "acknowledged records are missing or repeated"
    echo "$name: $(wc -l < "$work/acknowledged") records acknowledged and read once; errors: $(errors "$name" | grep . || echo none)"
  done
}
