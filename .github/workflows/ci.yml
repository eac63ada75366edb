name: CI

on:
  push:
    branches: [main]
    tags: ['v[0-9]*']
  pull_request:
  schedule:
    - cron: '17 1 * * *'

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ github.event_name == 'schedule' && 360 || 40 }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          # The upgrade scenarios build the released commits.
          fetch-depth: 0
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: .ci/run ${{ github.event_name == 'schedule' && 'soak' || '' }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: test-reports
          path: |
            **/target/surefire-reports/
            **/target/*.log
            **/target/subjects/**/*.log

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
      - run: packaging/release "${GITHUB_REF_NAME#v}"
        env:
          BARNABAS_URL: ${{ github.server_url }}/${{ github.repository }}
      # A maintainer adds the notes, and publishes the draft.
      - run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag --title "Barnabas ${GITHUB_REF_NAME#v}" --notes '' target/release/*
        env:
          GH_TOKEN: ${{ github.token }}
