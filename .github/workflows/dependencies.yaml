name: Dependencies

on:
  push:
    branches: [main]
    paths: ["**/pom.xml", ".github/workflows/dependencies.yaml"]
  pull_request:
    paths: ["**/pom.xml", ".github/workflows/dependencies.yaml"]
  schedule:
    - cron: "43 4 * * *"
  workflow_dispatch:

permissions:
  contents: read

defaults:
  run:
    # Naming the shell turns on pipefail.
    shell: bash

jobs:
  scan:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: mamba-org/setup-micromamba@v2
      - run: micromamba create -y -p "$RUNNER_TEMP/scanner" -c conda-forge osv-scanner=2.2.2
      - name: List the bundled artifacts
        run: mvn -B -DskipTests -Pdist -pl cli -am package
      # It is no Maven artifact, and OSV finds C libraries by their commit.
      - name: Find the AWS-LC inside Corretto's provider
        run: |
          tag=$(unzip -p cli/target/lockstep.jar com/amazon/corretto/crypto/provider/version.properties |
            grep '^awsLcVersionStr=' | grep -oE 'v[0-9]+(\.[0-9]+)+')
          # An annotated tag has a second line, with its commit.
          commit=$(git ls-remote --exit-code https://github.com/aws/aws-lc "refs/tags/$tag" "refs/tags/$tag^{}" |
            tail -n 1 | cut -f 1)
          jq -n --arg commit "$commit" \
            '{results: [{packages: [{package: {name: "github.com/aws/aws-lc", commit: $commit}}]}]}' \
            >cli/target/osv-scanner.json
      - name: Scan both
        run: |
          "$RUNNER_TEMP/scanner/bin/osv-scanner" scan source \
            --lockfile cli/target/lockstep.cdx.json --lockfile osv-scanner:cli/target/osv-scanner.json
