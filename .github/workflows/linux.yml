name: Linux

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

env:
  TreatWarningsAsErrors: "true"

# The two groups of .ci/run side by side.
jobs:
  # With only the SDK and without root, by the README's command and as an IDE runs them.
  quick:
    strategy:
      fail-fast: false
      matrix:
        command: [bash tests/run, dotnet test]
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-dotnet@v4
        with:
          global-json-file: global.json
      - run: ${{ matrix.command }}

  slow:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    # The README's system. Tests of full disks, power cuts and network partitions mount file systems and make namespaces.
    container:
      image: debian:12
      options: --privileged --init
    steps:
      - name: What the checkout, the SDK and the native linker need
        run: |
          apt-get update -q
          apt-get install -y -q --no-install-recommends ca-certificates curl git libicu72 gcc libc6-dev zlib1g-dev bzip2 procps
      - uses: actions/checkout@v4
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-dotnet@v4
        with:
          global-json-file: global.json
      # For ruff, mypy, helm, actionlint and SeaweedFS.
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: bash .ci/run slow --download-kafka
      - uses: actions/upload-artifact@v4
        if: ${{ failure() }}
        with:
          name: test-results
          path: artifacts/test-results
