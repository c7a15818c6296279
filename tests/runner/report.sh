#!/bin/bash
# A part of tests/run: counts the results and sums them up.
results=$PWD/artifacts/test-results
export OUTDATED_SEEDS=$results/outdated-seeds

# tally PASSED FAILED SKIPPED: in a file, because several lanes count.
tally() { echo "$1 $2 $3" >> "$results/tally"; }

# skip REASON: counts as one test.
skip() { tally 0 0 1 && echo "$1" >> "$results/skipped"; }

# skip_reasons FILE: the reason of each skipped test of one trx file.
skip_reasons() {
  sed -n '/<UnitTestResult .*outcome="NotExecuted"/,/<\/UnitTestResult>/ s/.*<Message>\([^<]*\).*/\1/p' "$1"
}

# remedy REASON: how to get what the tests lack, where the reason does not say it.
remedy() {
  case $1 in
    *download-kafka*) echo "bash tests/run --download-kafka" ;;
    *SeaweedFS*) echo "install micromamba, or put weed on the PATH" ;;
    *KafkaJS* | *REGISTRY_CLIENTS* | *AZURITE* | *ESLint*) echo "install npm; the logs in artifacts/ show why it failed" ;;
    *"not installed"* | *"needs the packages"*) echo "allow sudo, so that Debian packages are installed (artifacts/apt.log)" ;;
    *root* | *namespaces* | *mount* | *loop*) echo "run as root, on a machine or in a privileged container" ;;
    *BROKER_HOME*) echo "unset BROKER_HOME, or set it to a published folder" ;;
  esac
}

list_skipped() {
  [ -s "$results/skipped" ] || return 0
  local count reason
  echo "== Skipped"
  sort "$results/skipped" | uniq -c | sort -rn | while read -r count reason; do
    printf '%5d  %s\n' "$count" "$reason"
    remedy "$reason" | sed 's/^/       to run them: /'
  done
}

# test_durations: the seconds and the name of each test in the trx files.
test_durations() {
  find "$results" -maxdepth 1 -name '*.trx' -exec awk -F '"' '/<UnitTestResult / {
    for (i = 1; i < NF; i += 2) value[$i] = $(i + 1)
    split(value[" duration="], clock, ":")
    printf "%.1f %s\n", clock[1] * 3600 + clock[2] * 60 + clock[3], value[" testName="]
    delete value
  }' {} + | sed -e 's/ KafkaCompatBroker\./ /' -e 's/&quot;/"/g'
}

# slowest COUNT: the largest of the lines "SECONDS NAME".
slowest() { LC_ALL=C sort -rn | awk -v count="$1" 'NR <= count { printf "%7s s  %.130s\n", $1, substr($0, length($1) + 2) }'; }

list_slowest() {
  echo "== Slowest parts. Processor times leave out the compilers, which run in shared servers."
  awk '{ wall = $1; processor = $2 + $3; $1 = $2 = $3 = ""; print wall, substr($0, 4) " (" processor " s of a processor)" }' \
    "$results/durations" | slowest 15
  echo "== Slowest tests"
  test_durations | slowest 20
  [ ! -s "$OUTDATED_SEEDS" ] ||
    echo "== Seeded bugs that needed a slow search: $(wc -l < "$OUTDATED_SEEDS"). Run: PIN_SEEDS=1 bash tests/run Simulation"
}

# timed NAME COMMAND...: in a subshell, or the time of another lane that ends meanwhile would count too.
timed() (
  TIMEFORMAT="%0R %0U %0S $1"
  { time "${@:2}" 2>&3 3>&-; } 3>&2 2>> "$results/durations"
)

# check NAME COMMAND...: counts as one test.
check() {
  local name=$1
  shift
  if "$@" < /dev/null; then tally 1 0 0; else tally 0 1 0 && echo "== failed: $name"; fi
}

# counters FILE: passed, failed and skipped of one trx file.
counters() {
  sed -n 's/.*<Counters total="\([0-9]*\)" executed="\([0-9]*\)" passed="\([0-9]*\)" failed="\([0-9]*\)".*/\1 \2 \3 \4/p' "$1"
}

# tally_project NAME EXIT_CODE
tally_project() {
  local trx=$results/$1.trx total executed ok bad
  read -r total executed ok bad <<< "$([ -e "$trx" ] && counters "$trx")"
  # A run that crashed or hung fails even when every test that got its turn passed.
  [ "$2" = 0 ] || [ "${bad:-0}" != 0 ] || bad=1
  tally "${ok:-0}" "${bad:-0}" $((${total:-0} - ${executed:-0}))
  [ ! -e "$trx" ] || skip_reasons "$trx" >> "$results/skipped"
  [ "$2" = 0 ] || cat "$results/$1.log"
  echo "== $1: ${ok:-0} passed, ${bad:-0} failed, after $SECONDS s"
}

sum_up() {
  awk '{ passed += $1; failed += $2; skipped += $3 }
    END { print passed " passed, " failed " failed, " skipped " skipped"; exit failed > 0 }' "$results/tally"
}
