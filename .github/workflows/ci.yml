name: CI

on:
  push:
    branches: [main]
    tags: ['v[0-9]*']
  pull_request:
  schedule:
    - cron: '17 1 * * *'
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    if: github.event_name == 'push' || github.event_name == 'pull_request'
    runs-on: ubuntu-24.04
    timeout-minutes: 40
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
        with:
          init-shell: none
      - run: .ci/run
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: test-reports
          path: |
            **/target/surefire-reports/
            **/target/*.log
            **/target/subjects/**/*.log

  soak-parts:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      parts: ${{ steps.list.outputs.parts }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - id: list
        run: |
          parts=$(.ci/run soak --list)
          echo "parts=$(jq --raw-input --null-input --compact-output '[inputs]' <<<"$parts")" >>"$GITHUB_OUTPUT"

  soak:
    needs: soak-parts
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.soak-parts.outputs.parts) }}
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          # The upgrade scenario builds the released commits.
          fetch-depth: 0
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      # The manual's commands run in a user namespace.
      - if: matrix.part == 'manual'
        run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - run: FIRST_SEED=$((GITHUB_RUN_NUMBER * 1000000)) .ci/run soak "$PART"
        env:
          PART: ${{ matrix.part }}
      - if: always()
        uses: actions/upload-artifact@v4
        with:
          name: soak-${{ matrix.part }}
          path: |
            target/soak/**/*.md
            target/soak/*/*.log
            */*/target/*.log
            */*/target/surefire-reports/
            testing/simulator/*/target/surefire-reports/
            testing/conformance/target/subjects/**/*.log

  release:
    if: github.ref_type == 'tag'
    needs: test
    runs-on: ubuntu-24.04
    timeout-minutes: 40
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - run: sudo apt-get update -qq && sudo apt-get install -y -qq debootstrap debian-archive-keyring podman
      - run: . .ci/install-maven && packaging/release "${GITHUB_REF_NAME#v}"
        env:
          BARNABAS_URL: ${{ github.server_url }}/${{ github.repository }}
      # A maintainer adds the notes, and publishes the draft.
      - run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag --title "Barnabas ${GITHUB_REF_NAME#v}" --notes '' target/release/*
        env:
          GH_TOKEN: ${{ github.token }}
