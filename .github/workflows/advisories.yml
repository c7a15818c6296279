# Every other build only warns of an advisory for a package. This one fails, also if it cannot get the advisories.
name: Advisories

on:
  schedule:
    - cron: "17 5 * * 1"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  audit:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-dotnet@v4
        with:
          global-json-file: global.json
      - run: dotnet restore -p:TreatWarningsAsErrors=true -p:WarningsNotAsErrors=
