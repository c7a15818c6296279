#!/bin/bash
# A part of tests/run: the formatter and the linters.

shell_scripts() { git grep -lE '^#!.*/(ba)?sh' -- ':!*.md' ':!*.cs'; }

python_scripts() { { git ls-files '*.py' && git grep -lE '^#!.*python' -- ':!*.md' ':!*.cs'; } | sort -u; }

# The chart renders with its defaults and with every part, and refuses a mistyped value by name.
check_helm() {
  local chart=src/KafkaCompatBroker.Host/deploy/helm values
  for values in replicas=3 replicas=1,controllers=1,auth.existingSecret=a,tls.existingSecret=t,external.type=NodePort,external.host=h \
    'external.type=LoadBalancer,external.host=k{id},rackLabel=zone,auth.users={u},serviceMonitor.enabled=true' \
    'oidc.issuer=https://i,oidc.jwksUrl=https://k,oidc.audience=a,oidc.groupsClaim=g,oidc.consoleUrl=https://c,oidc.clientId=c' \
    registry.enabled=true,tiering.bucket=b,tiering.region=r,backup.to=s3://b,backup.environmentSecret=s,environmentSecret=s; do
    "$1" lint --strict --quiet $chart --set "$values" && "$1" template kafka $chart --set "$values" > /dev/null || return
  done
  values=$("$1" template kafka $chart --set backup.to=s3://b,backup.deadlineSeconds=1209600,serviceMonitor.enabled=true)
  [[ $values == *'targetLabel: backup, replacement: scheduled'* ]] || return
  [[ $values == *'activeDeadlineSeconds: 1209600'* && $values == *'resourceName: memory, restartPolicy: RestartContainer'* ]] || return
  [[ $values == *initial.broker.registration.timeout.ms=2147483647* ]] || return
  [[ $("$1" template kafka $chart --set tls.existingSecrets=t 2>&1) == Error*existingSecrets* ]] && check_helm_for_azure "$1" $chart
}

# check_helm_for_azure HELM CHART: the values reach the nodes and the backup, and no secret is rendered or repeated.
check_helm_for_azure() {
  local text values
  text=$("$1" template kafka "$2" --set tiering.container=box,tiering.account=acct,backup.to=https://a/box,backup.identity=workload)
  [[ $text == *class.name=azure*azure.account.name=acct*azure.container.name=box*backup.properties*azure.identity=workload* ]] || return
  [ "$(grep -c '"azure.workload.identity/use":"true"' <<< "$text")" = 2 ] || return
  for values in 'backup.to=https://a/box?sig=hush' 'tiering.container=box,tiering.endpoint=https://a?sig=hush' \
    'properties.rsm\.config\.storage\.azure\.account\.key=hush'; do
    text=$("$1" template kafka "$2" --set "$values" 2>&1)
    [[ $text == Error*environmentSecret* && $text != *hush* ]] || return
  done
}

check_ruff() { python_scripts | xargs "$1" check --quiet --no-cache; }

check_actionlint() { "$1" .github/workflows/*.yml; }

check_mypy() {
  python_scripts | grep -v ^tests/ | grep -vxFf tests/runner/untyped-python.txt |
    MYPYPATH=benchmarks xargs "$1" --strict --python-version 3.11 --scripts-are-modules --follow-imports silent --cache-dir artifacts/mypy
}

# lint PROGRAM [PACKAGE_OF_CONDA_FORGE]: calls check_PROGRAM with the program's path.
lint() {
  local path
  if path=$(bash tests/runner/conda-program "${2:-$1}" "$1" 2> "artifacts/$1.log"); then
    check "$1" "check_$1" "$path"
  else
    skip "$1 is missing: put it or micromamba on the PATH (artifacts/$1.log)"
  fi
}

check_style() {
  local scripts promtool
  echo "== Style"
  # The build runs the analyzers, and Tidy.Tests checks the code style. Whitespace needs no project loaded, which would take minutes.
  check "dotnet format" dotnet format whitespace . --folder --verify-no-changes --exclude artifacts '**/obj' '**/bin'
  if command -v shellcheck > /dev/null; then
    mapfile -t scripts < <(shell_scripts)
    check "shellcheck" shellcheck "${scripts[@]}"
  else
    skip "shellcheck is not installed"
  fi
  lint ruff
  lint mypy
  lint actionlint
  lint helm kubernetes-helm
  if promtool=$(bash tests/runner/promtool 2> artifacts/promtool.log); then
    check "alerts" "$promtool" test rules tests/runner/alerts.yml
  else
    skip "promtool is missing: put it on the PATH (artifacts/promtool.log)"
  fi
  if bash tests/runner/npm-packages lint > artifacts/eslint.log 2>&1; then
    check "eslint" bash tests/runner/eslint
  else
    skip "ESLint is missing"
  fi
}
