# Fails if a production dependency has a known vulnerability of high or critical severity.
name: Vulnerability check

on:
  pull_request:
    paths: [pnpm-lock.yaml]
  # A new advisory can affect a lockfile that has not changed.
  schedule:
    - cron: "43 3 * * *"
  workflow_call:
  workflow_dispatch:

permissions:
  contents: read

jobs:
  audit:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
          package-manager-cache: false
      - run: npx -y pnpm audit --prod --audit-level high
