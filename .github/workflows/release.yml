# Builds a draft release from a tag such as v1.2.3 or v1.3.0-rc.1. A maintainer reviews and publishes it.
name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  version:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          fetch-depth: 0
      - name: Check that the main branch records this commit as the release
        run: |
          git show origin/main:releases.json |
            jq --exit-status --arg release "${GITHUB_REF_NAME#v}" --arg commit "$(git rev-parse HEAD)" \
              'any(.release == $release and .commit == $commit)'
      - name: Check that the tag is the version of every package
        run: |
          for manifest in package.json packages/*/package.json; do
            version="$(jq --raw-output .version "$manifest")"
            if [ "v$version" != "$GITHUB_REF_NAME" ]; then
              echo "::error file=$manifest::The tag is $GITHUB_REF_NAME, but $manifest has version $version."
              exit 1
            fi
          done

  test:
    needs: version
    uses: ./.github/workflows/ci.yml

  audit:
    needs: version
    uses: ./.github/workflows/audit.yml

  build:
    needs: version
    strategy:
      fail-fast: false
      matrix:
        include:
          - { arch: x64, runner: ubuntu-24.04 }
          - { arch: arm64, runner: ubuntu-24.04-arm }
    runs-on: ${{ matrix.runner }}
    # arm64 has never been tested. If it fails, the release has only the x64 archive.
    continue-on-error: ${{ matrix.arch == 'arm64' }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          # The archive contains the previous release, which is built from its commit.
          fetch-depth: 0
      - uses: actions/setup-node@v5
        with:
          node-version: 26
          package-manager-cache: false
      - name: Check that npx runs the pinned pnpm
        run: test "pnpm@$(npx -y pnpm --version)" = "$(jq --raw-output .packageManager package.json)"
      - run: npx -y pnpm install --frozen-lockfile
      - run: npx -y pnpm release
      - name: Run the Compose network from the archive, until a transaction is final
        run: |
          tar --extract --file out/release/touchmark-*.tar.gz --directory "$RUNNER_TEMP"
          cd "$RUNNER_TEMP/touchmark-${GITHUB_REF_NAME#v}/deploy"
          export DOMAINS=all
          trap 'docker compose logs --tail 50; docker compose down --volumes' EXIT
          docker compose up --build --wait
          curl --fail --retry 30 --retry-delay 2 --retry-all-errors http://localhost:3000/api/dashboards/uid/touchmark-nodes > /dev/null
          docker compose exec -T node-0 touchmark devnet fund mia 100 --home /var/lib/touchmark/network
      - uses: actions/upload-artifact@v4
        with:
          name: ${{ matrix.arch }}
          path: out/release
          if-no-files-found: error

  deploy:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          # The consortium starts on the previous release, which the tests build from the Git history.
          fetch-depth: 0
      - uses: actions/setup-node@v5
        with:
          node-version: 26
          package-manager-cache: false
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
          generate-run-shell: false
      - name: Install GCC, because Ubuntu's is too old
        run: |
          micromamba create -q -y -p "$RUNNER_TEMP/gcc" -c conda-forge gcc=16
          printf '#!/bin/sh\nexec %s/gcc/bin/gcc --sysroot=/ "$@"\n' "$RUNNER_TEMP" | sudo install /dev/stdin /usr/local/bin/cc
      - uses: actions/download-artifact@v5
        with: { name: x64, path: out/release }
      - run: npx -y pnpm install --frozen-lockfile
      - name: Run the archive on Docker, Kubernetes and systemd
        run: |
          archive="out/release/touchmark-${GITHUB_REF_NAME#v}-linux-x64.tar.gz"
          sudo --preserve-env env "PATH=$PATH" "RELEASE_ARCHIVE=$archive" npx -y pnpm test:deploy
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: deploy-logs
          path: out/deploy

  draft:
    needs: [test, audit, build, deploy]
    runs-on: ubuntu-24.04
    permissions:
      contents: write
      # Sigstore certifies this workflow's identity, so the project stores no signing key.
      id-token: write
      attestations: write
    steps:
      # Without a name, the action would not create a directory for a single artifact.
      - uses: actions/download-artifact@v5
        with: { name: x64, path: x64 }
      - uses: actions/download-artifact@v5
        continue-on-error: true
        with: { name: arm64, path: arm64 }
      - name: Add the arm64 archive to the x64 files, which include the npm packages
        id: combine
        run: |
          if [ -f arm64/SHA256SUMS ]; then
            mv arm64/*-linux-arm64.* x64
            grep -e -linux-arm64 arm64/SHA256SUMS >> x64/SHA256SUMS
          else
            echo "::warning::The arm64 build failed, so this release has no arm64 archive."
          fi
          cd x64
          sha256sum --check SHA256SUMS
      - uses: sigstore/cosign-installer@v4.1.2
      - name: Sign the checksums, and verify them as docs/guide/install.md describes
        working-directory: x64
        run: |
          cosign sign-blob SHA256SUMS --bundle SHA256SUMS.sigstore.json --yes
          cosign verify-blob SHA256SUMS --bundle SHA256SUMS.sigstore.json \
            --certificate-identity "https://github.com/$GITHUB_REPOSITORY/.github/workflows/release.yml@refs/tags/$GITHUB_REF_NAME" \
            --certificate-oidc-issuer https://token.actions.githubusercontent.com
      - name: Attest the build provenance of every file
        uses: actions/attest@v4
        with:
          subject-checksums: x64/SHA256SUMS
      - name: Create the draft
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
          IS_CANDIDATE: ${{ contains(github.ref_name, '-rc.') }}
        run: gh release create "$GITHUB_REF_NAME" x64/* --draft --prerelease="$IS_CANDIDATE" --verify-tag --title "Touchmark ${GITHUB_REF_NAME#v}" --notes "See CHANGELOG.md in the archive."
