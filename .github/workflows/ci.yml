name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:
  workflow_call:
    inputs:
      options:
        description: The argument of .ci/run
        type: string

permissions:
  contents: read

concurrency:
  group: ci-${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  verify:
    runs-on: ubuntu-latest
    timeout-minutes: ${{ inputs.options && 180 || 60 }}
    # .ci/run installs Debian's packages, as root. Tests of partitions and full disks need --privileged
    # for network namespaces and mounts, and --init reaps the processes that tests kill.
    container:
      image: debian:12
      options: --init --privileged
    env:
      LANG: C.UTF-8
    steps:
      # Before the checkout, which makes no repository without Git.
      - name: Install basic tools
        run: |
          apt-get update
          apt-get install --yes --no-install-recommends ca-certificates git openssl procps python3
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          # The upgrade tests build earlier commits.
          fetch-depth: 0
      - uses: actions/cache@v5
        with:
          path: /root/.m2/repository
          key: maven-${{ hashFiles('**/pom.xml') }}
          restore-keys: maven-
      # .ci/run installs the JDK, Node.js, actionlint, ShellCheck, MySQL and the newest PostgreSQL with micromamba.
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: .ci/run ${{ inputs.options }}
      - name: Keep reports and logs
        if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: reports
          retention-days: 14
          path: |
            **/target/surefire-reports
            src/test-integration/target/faults/**/*.log
            src/**/target/screenshots

  other-systems:
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        os: [windows-latest, macos-latest]
    defaults:
      run:
        shell: bash
    steps:
      - name: Convert line endings, as Git for Windows does by default
        run: git config --global core.autocrlf true
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: .ci/maven >> "$GITHUB_PATH"
      - run: mvn --batch-mode --no-transfer-progress verify
      - name: Test the storage and the transfer of snapshots
        run: >-
          mvn --batch-mode --no-transfer-progress test -pl submarine-cluster-raft -am -Dtests.forks=2
          -Dtest='io.submarine.cluster.internal.server.storage.*Tests,LockFileTests,OneServerTests,SnapshotTests'
      - run: .ci/try-it
      - name: Keep reports and logs
        if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: reports-${{ matrix.os }}
          retention-days: 14
          path: |
            **/target/surefire-reports
