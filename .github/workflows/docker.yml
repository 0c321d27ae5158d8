name: Docker

on:
  push:
    branches: [main]
  # The tags of Redis and Valkey move without a commit here.
  schedule:
    - cron: "43 3 * * 0"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  switch:
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-24.04, ubuntu-24.04-arm]
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - name: Build from the git URL
        run: docker build --secret id=GIT_AUTH_TOKEN "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY.git#$GITHUB_SHA"
        env:
          GIT_AUTH_TOKEN: ${{ github.token }}
      - run: docker build .
      - run: tools/dist/checks/docker redis:latest valkey/valkey:latest
      - name: Keep the containers' logs
        if: always()
        uses: actions/upload-artifact@v7
        with:
          name: logs-${{ matrix.os }}
          path: target/check-logs
          if-no-files-found: ignore
          retention-days: 30
