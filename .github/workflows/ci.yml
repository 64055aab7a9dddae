name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

jobs:
  test:
    name: ${{ matrix.part }}
    strategy:
      fail-fast: false
      matrix:
        part:
          - check
          - test
          - integration 1/4
          - integration 2/4
          - integration 3/4
          - integration 4/4
          - web 1/2
          - web 2/2
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    # .ci/run installs Debian packages as root. Its tests create network namespaces and mounts.
    container:
      image: node:24-bookworm
      options: --privileged --init --shm-size=2g
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
          generate-run-shell: false
      - name: Trust the checkout, which another user owns
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - name: Download the third-party test data
        if: matrix.part != 'check'
        run: node scripts/test-data.ts
      - run: bash .ci/run ${{ matrix.part }}
