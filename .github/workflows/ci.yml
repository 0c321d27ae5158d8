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
  verify:
    name: JDK ${{ matrix.java }}
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        java: [17, 25]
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
          apt-get install -y --no-install-recommends ca-certificates curl git maven procps
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: ${{ matrix.java }}
      - uses: actions/setup-node@v5
        with:
          node-version: 22
      - run: .ci/run
      - name: Keep the reports and the nodes' logs
        if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: logs-jdk-${{ matrix.java }}
          path: |
            */target/surefire-reports
            */target/node-logs
          retention-days: 7
