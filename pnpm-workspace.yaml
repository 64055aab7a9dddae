packages:
  - packages/*
  - examples/*
  - bench
  - test
verifyDepsBeforeRun: install
# `node` unpacks its own binary; msgpackr's accelerator is not needed by the tests that use msgpackr;
# classic-level brings its binaries along and finds the right one when it is loaded.
# protobufjs's script only prints a warning about version ranges.
allowBuilds:
  classic-level: false
  node: true
  msgpackr-extract: false
  protobufjs: false
