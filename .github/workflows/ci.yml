name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  check:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    # .ci/run needs root on Debian 12, and its stories create namespaces.
    container:
      image: rust:1.100-bookworm
      options: --privileged --init
    steps:
      - uses: actions/checkout@v7
      - name: Install micromamba, clippy and rustfmt
        run: |
          rustup component add clippy rustfmt
          curl --fail --location --output /usr/local/bin/micromamba \
            https://github.com/mamba-org/micromamba-releases/releases/latest/download/micromamba-linux-64
          chmod +x /usr/local/bin/micromamba
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: bash .ci/run

  # This is a job of its own, because a new advisory can make it fail without any change.
  advisories:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    container:
      image: rust:1.100-bookworm
    steps:
      - uses: actions/checkout@v7
      - run: .ci/deny check advisories
