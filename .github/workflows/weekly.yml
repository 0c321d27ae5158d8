name: Long checks

on:
  schedule:
    - cron: "17 2 * * 0"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 350
    strategy:
      fail-fast: false
      matrix:
        check: [upgrade, disks, history, network, limits, clients, old-releases, seeds, mutants, soak, packages, builds, cost, reports]
    container:
      image: debian:bookworm
      # The control plane for the Helm chart listens on ::1. release.yml explains --cgroupns.
      options: --init --privileged --cgroupns=host --shm-size 2g --sysctl net.ipv6.conf.all.disable_ipv6=0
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
          fetch-depth: 0
      - uses: actions/setup-java@v5
        id: image-jdk
        with:
          distribution: temurin
          java-version: 25
      # The last one is the default.
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 17
      - uses: actions/setup-node@v5
        with:
          node-version: 22
      - uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: .ci/run check ${{ matrix.check }} 2>&1 | tee check.log
        shell: bash # With pipefail.
        env:
          IMAGE_JAVA_HOME: ${{ steps.image-jdk.outputs.path }}
      - name: Keep the output and the nodes' logs
        if: always()
        uses: actions/upload-artifact@v7
        with:
          name: logs-${{ matrix.check }}
          path: |
            check.log
            target/check-logs
            **/target/surefire-reports
            **/target/node-logs
          retention-days: 30
