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
    timeout-minutes: 300
    strategy:
      fail-fast: false
      matrix:
        checks:
          - power-loss full-disk shared-faults
          - damage
          - uploads large-replies runaway rollout moved-peers lossy-links
          - lettuce diff-copy differential redisson
          - undo-oracle search-model search-fuzz
          - frameworks applications init-sentinel search-clients
          - connect shards drop-in release
          - backup standby reconnects false-alarm hot-undo
          - soak
          - steady
          - new-seeds seeded-tests
          - mutants weekly-tests
    container:
      image: debian:bookworm
      options: --init --privileged --shm-size 2g
    env:
      LANG: C.UTF-8
    steps:
      - name: Install Git, Maven and the JDK
        run: |
          apt-get update
          apt-get install -y --no-install-recommends bzip2 ca-certificates curl git maven openjdk-17-jdk-headless procps
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          fetch-depth: 0
      - uses: actions/setup-node@v5
        with:
          node-version: 22
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: .ci/run ${{ matrix.checks }}
