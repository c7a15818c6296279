# shellcheck shell=bash
# Tab completion of this folder's commands, for bash and zsh. In ~/.bashrc, or in ~/.zshrc after compinit:  . FOLDER/completion.sh
# Commands and options come from the executable's parsers; topics and groups from the cluster that the words before them choose.
_kafka_home=$(dirname "$(readlink -f "${BASH_SOURCE[0]:-$0}")")

_kafka_tools() {
  local script
  for script in "$_kafka_home"/bin/kafka-*.sh; do
    script=${script##*/kafka-}
    case $script in server-* | run-class.sh) ;; *) echo "${script%.sh}" ;; esac
  done
}

# _kafka_choices BEGUN_WORD COMMAND WORD...: what may stand there, a line each.
_kafka_choices() {
  local begun=$1 tool=${2##*/} word last=''
  local -a cluster=() mark=()
  shift 2
  tool=${tool#kafka-}
  [ "$tool" = broker ] || { mark=(--require-server); set -- "${tool%.sh}" "$@"; }
  for word in "$@"; do
    case $last in --bootstrap-server | --command-config) cluster+=("$last" "${word/#\~/$HOME}") ;; esac
    case $word in --bootstrap-server=* | --command-config=*) cluster+=("$word") ;; esac
    last=$word
  done
  case $* in produce | consume) last=--topic ;; esac
  case "$last $begun" in
    *' '-*) ;;
    '--topic '* | '--topics '* | '--input-topic '*) _kafka_names "${mark[@]}" topics "${cluster[@]}"; return ;;
    '--group '*)
      case $1 in *-groups) tool=$1 ;; *) tool=consumer-groups ;; esac
      _kafka_names "${mark[@]}" "$tool" "${cluster[@]}"
      return ;;
  esac
  "$_kafka_home/kafka-broker" --complete "$@" "$begun" 2> /dev/null < /dev/null
}

# Anybody may name a group: only names that mean nothing to a shell are offered.
_kafka_names() {
  timeout 2 "$_kafka_home/kafka-broker" "$@" --list 2> /dev/null < /dev/null | grep -xE '[A-Za-z0-9._-]+'
}

_kafka_complete_bash() {
  local line=${COMP_LINE:0:COMP_POINT} begun choice before
  # Not COMP_WORDS: it cuts host:port in three.
  begun=${line##*[[:space:]]}
  read -ra before <<< "${line%"$begun"}"
  COMPREPLY=()
  while read -r choice; do
    if [[ -n $choice && $choice == "$begun"* ]]; then COMPREPLY+=("$choice"); fi
  done < <(_kafka_choices "$begun" "${before[@]}")
}

# shellcheck disable=SC2046,SC2154 # zsh sets these variables, and no choice has a blank
_kafka_complete_zsh() {
  compadd -- $(_kafka_choices "$PREFIX" "${words[@]:0:$((CURRENT - 1))}") || _files
}

for _kafka_tool in broker $(_kafka_tools); do
  if [ -n "${ZSH_VERSION:-}" ]; then
    compdef _kafka_complete_zsh "kafka-$_kafka_tool" "kafka-$_kafka_tool.sh"
  else
    complete -o default -F _kafka_complete_bash "kafka-$_kafka_tool" "kafka-$_kafka_tool.sh"
  fi
done
unset _kafka_tool
