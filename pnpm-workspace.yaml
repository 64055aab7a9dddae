packages:
  - packages/*
  - examples/*
  - bench
  - test
# Scripts run on the `node` package of package.json, so engines are checked against it instead of the system's Node.
nodeVersion: 26.15.1
verifyDepsBeforeRun: install
# .npmrc selects the version of pnpm. Its own switch fails on a registry mirror without signatures.
pmOnFail: ignore
# `node` unpacks its own binary; msgpackr's accelerator is not needed by the tests that use msgpackr;
# classic-level and koffi bring their binaries along and find the right one when they are loaded.
# esbuild gets its binary from an optional dependency.
# protobufjs's script only prints a warning about version ranges.
allowBuilds:
  classic-level: false
  esbuild: false
  koffi: false
  node: true
  msgpackr-extract: false
  protobufjs: false
