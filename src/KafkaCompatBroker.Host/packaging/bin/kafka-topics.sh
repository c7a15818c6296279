#!/bin/bash
# The tool of this name: kafka-topics.sh is `kafka-broker topics` without a default cluster, as in Apache Kafka.
# --help tells its options.
script=$0
name=${script##*/}
while [ -L "$script" ]; do
  link=$(readlink "$script")
  case $link in /*) script=$link ;; *) script=$(dirname "$script")/$link ;; esac
done
case $name in kafka-*) ;; *) name=${script##*/} ;; esac
case $script in */*) home=${script%/*}/.. ;; *) home=.. ;; esac

# The runtime finds itself in the usual places; a dotnet that is only on the PATH needs this.
if [ -z "$DOTNET_ROOT" ] && [ ! -d /usr/share/dotnet ] && [ ! -d /usr/lib/dotnet ] && [ ! -e /etc/dotnet ] && command -v dotnet > /dev/null; then
  DOTNET_ROOT=$(dirname "$(readlink -f "$(command -v dotnet)")")
  export DOTNET_ROOT
fi

name=${name#kafka-}
exec "$home/kafka-broker" --require-server "${name%.sh}" "$@"
