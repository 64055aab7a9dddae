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
      image: node:26-bookworm
      options: --privileged --init --shm-size=2g
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          # The test of the archive builds the previous release from its commit.
          fetch-depth: 0
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
          generate-run-shell: false
      - name: Install Python and GCC, because Debian's are too old
        if: startsWith(matrix.part, 'integration') || startsWith(matrix.part, 'web')
        run: |
          micromamba create -q -y -p /usr/local/languages -c conda-forge python=3.15 pip gcc=16
          ln -s /usr/local/languages/bin/python3 /usr/local/bin/python3
          # The tests load compiled code into Debian's programs, so it must use Debian's C library.
          printf '#!/bin/sh\nexec /usr/local/languages/bin/gcc --sysroot=/ "$@"\n' > /usr/local/bin/cc
          chmod +x /usr/local/bin/cc
      - name: Trust the checkout, which another user owns
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - name: Download the third-party test data
        if: matrix.part != 'check'
        run: node scripts/test-data.ts
      - run: bash .ci/run ${{ matrix.part }}

  # The platforms below have never been tested, so their failures block nothing.
  # When a job passes, remove its continue-on-error, and update "Supported platforms" in docs/guide/install.md and the README.
  platform:
    name: ${{ matrix.name }}
    strategy:
      fail-fast: false
      matrix:
        include:
          - { name: Linux arm64, runner: ubuntu-24.04-arm }
          - { name: macOS, runner: macos-15 }
    runs-on: ${{ matrix.runner }}
    continue-on-error: true
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
          # Otherwise the action looks for a global pnpm.
          package-manager-cache: false
      - run: npx -y pnpm install --frozen-lockfile
      - name: Add the loopback addresses from which tests connect
        if: runner.os == 'macOS'
        run: for host in 2 3 4 5; do sudo ifconfig lo0 alias "127.0.0.$host" up; done
      - run: npx -y pnpm start --exit
      - run: npx -y pnpm test
      - run: npx -y pnpm test:slow

  windows:
    name: Windows (CLI and SDK)
    runs-on: windows-2025
    continue-on-error: true
    defaults:
      run:
        shell: bash
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
          package-manager-cache: false
      - run: npx -y pnpm install --frozen-lockfile
      - name: Test the SDK
        run: >-
          npx -y pnpm test compatibility/platforms packages/core/test light/test client/test/light
          client/test/{http,sign-in,sqlite,submit.slow,transaction}.test.ts
      - name: Create a key and a genesis with the CLI, and read the key
        env:
          TOUCHMARK_PASSPHRASE: insecure test passphrase
        run: |
          npx -y pnpm touchmark key create ada
          npx -y pnpm touchmark key show ada
          npx -y pnpm touchmark node genesis create "$RUNNER_TEMP/genesis.json" --name mint --domains none
