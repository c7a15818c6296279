#!/bin/bash
# Starts the node that a properties file describes; stands where Apache Kafka's script of this name stood.
#   kafka-server-start.sh [-daemon] server.properties [--override property=value]...
# With LOG_DIR set, the node also logs to $LOG_DIR/server.log.
# With -daemon the node runs in the background and its output goes to $LOG_DIR/kafkaServer.out (LOG_DIR: the folder's logs/).
script=$0
while [ -L "$script" ]; do
  link=$(readlink "$script")
  case $link in /*) script=$link ;; *) script=$(dirname "$script")/$link ;; esac
done
case $script in */*) ;; *) script=./$script ;; esac
home=$(CDPATH='' cd "${script%/*}/.." && pwd)

daemon=
if [ "$1" = -daemon ]; then daemon=yes; shift; fi
if [ $# -lt 1 ]; then
  echo "USAGE: $0 [-daemon] server.properties [--override property=value]*"
  exit 1
fi

# The runtime finds itself in the usual places; a dotnet that is only on the PATH needs this.
if [ -z "$DOTNET_ROOT" ] && [ ! -d /usr/share/dotnet ] && [ ! -d /usr/lib/dotnet ] && [ ! -e /etc/dotnet ] && command -v dotnet > /dev/null; then
  DOTNET_ROOT=$(dirname "$(readlink -f "$(command -v dotnet)")")
  export DOTNET_ROOT
fi

# A config/ that was taken over from Kafka keeps its log levels.
for file in log4j2.yaml log4j2.properties log4j.properties; do
  if [ -z "$KAFKA_LOG4J_OPTS" ] && [ -e "$home/config/$file" ]; then
    KAFKA_LOG4J_OPTS=-Dlog4j2.configurationFile=file:$(printf %s "$home" | sed 's/ /%20/g')/config/$file
    export KAFKA_LOG4J_OPTS
  fi
done

if [ -z "$daemon" ]; then exec "$home/kafka-broker" start "$@"; fi
export LOG_DIR="${LOG_DIR:-$home/logs}"
mkdir -p "$LOG_DIR" || exit 1
nohup "$home/kafka-broker" start "$@" > "$LOG_DIR/kafkaServer.out" 2>&1 < /dev/null &
