# Searches for consensus violations from new seeds. Replay an uploaded scenario with `pnpm sim --scenario FILE`.
name: Nightly simulation

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  search:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
          package-manager-cache: false
      - run: npx -y pnpm install --frozen-lockfile
      - name: Search for an hour
        # Shorter than the job's limit, so that a scenario is uploaded even if shrinking it takes too long.
        timeout-minutes: 80
        run: |
          seed="$(shuf --input-range 1-100000000000000 --head-count 1)"
          echo "First seed: $seed" | tee --append "$GITHUB_STEP_SUMMARY"
          npx -y pnpm sim --from "$seed" --seconds 3600
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: failing-scenarios
          path: out/sim/*.scenario
