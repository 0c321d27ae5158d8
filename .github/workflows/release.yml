name: Release

on:
  push:
    tags: ["*"]

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}

env:
  LANG: C.UTF-8

jobs:
  build:
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    strategy:
      matrix:
        # The image takes its Java and C library from the machine that builds it. The other files run on both.
        include:
          - os: ubuntu-24.04
            parts: packages image
          - os: ubuntu-24.04-arm
            parts: image
    container:
      image: debian:bookworm
      # The check of the image mounts it, and makes a network namespace. With cgroup v2, the containers that it starts
      # need groups beside that of the job.
      options: --init --privileged --cgroupns=host
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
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
      - name: Update the packages that the image copies
        run: apt-get update && DEBIAN_FRONTEND=noninteractive apt-get upgrade -y
      - run: .ci/release/build "$GITHUB_REF_NAME" ${{ matrix.parts }}
        env:
          IMAGE_JAVA_HOME: ${{ steps.image-jdk.outputs.path }}
          MAINTAINER: ${{ vars.MAINTAINER }}
      - uses: actions/upload-artifact@v7
        with:
          name: release-${{ matrix.os }}
          path: target/release
          if-no-files-found: error

  publish:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: write
      packages: write
    container:
      image: debian:bookworm
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v8
        with:
          path: target/release
          merge-multiple: true
      - run: .ci/install-packages bzip2 ca-certificates
      - uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - name: Install Helm
        run: |
          micromamba create --yes --prefix /opt/helm --channel conda-forge kubernetes-helm=4.2
          ln -s /opt/helm/bin/helm /usr/local/bin/
      - run: .ci/release/publish "$GITHUB_REF_NAME" target/release
        env:
          GH_TOKEN: ${{ github.token }}
          REGISTRY: ${{ vars.REGISTRY }}
