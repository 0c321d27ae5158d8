name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  part:
    name: .ci/run ${{ matrix.part }}, JDK ${{ matrix.java }}
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        java: [17, 25]
        part: [analysis, lint, tests, packages, faults, share]
    # .ci/run installs Debian's packages, as root.
    container:
      image: debian:bookworm
      # --init reaps the nodes that tests kill. Some tests mount small disks or make network namespaces.
      options: --init --privileged --shm-size 2g
    env:
      LANG: C.UTF-8
    steps:
      - name: Install Git and Maven
        run: |
          apt-get update
          apt-get install -y --no-install-recommends bzip2 ca-certificates curl git maven procps
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          # The upgrade check builds the last release.
          fetch-depth: 0
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: ${{ matrix.java }}
      - uses: actions/setup-node@v5
        with:
          node-version: 22
      - uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: .ci/run ${{ matrix.part }}
      - name: Keep the reports and the nodes' logs
        if: always()
        uses: actions/upload-artifact@v7
        with:
          name: reports-${{ matrix.part }}-jdk-${{ matrix.java }}
          if-no-files-found: ignore
          path: |
            target/check-logs
            **/target/surefire-reports
            **/target/node-logs
          retention-days: 7

  # The README's command as a newcomer runs it: without root, and with only a JDK and Maven.
  verify:
    name: mvn verify, ${{ matrix.os }}, JDK ${{ matrix.java }}
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-24.04, macos-15]
        java: [17, 25]
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: ${{ matrix.java }}
          cache: maven
      # Without CI, a test whose program is missing is skipped.
      - run: env -u CI mvn --batch-mode --no-transfer-progress verify
      - name: Keep the reports and the nodes' logs
        if: always()
        uses: actions/upload-artifact@v7
        with:
          name: reports-${{ matrix.os }}-jdk-${{ matrix.java }}
          path: |
            **/target/surefire-reports
            **/target/node-logs
          retention-days: 7
