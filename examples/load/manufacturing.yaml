# A load test for a devnet: touchmark node load examples/load/manufacturing.yaml --html report.html
# docs/guide/load-testing.md describes every key.
workload: manufacturing
currency: EUR

# Names from `touchmark key list`. With several keys for one part, the orders rotate through them.
keys:
  buyer: [cy, ben]
  maker: [mia, max]
  inspector: ivo
  carrier: carl
  seal-issuer: sealer
  designer: ada
  standards-body: bureau
  auditor: auditor
# A key name or account id. The arbiter signs nothing.
arbiter: arbiter

order:
  units: 2
  telemetry: 4 # reports from the machine
  seals: p256 # or ed25519, or none
  passport-reads: 2

# Rates are requests per second, from all processes together.
stages:
  - { rate: 10, duration: 15s }
  - { ramp-to: 60, duration: 30s }
  - { rate: 60, duration: 15s }
processes: 1

targets:
  p99: 2s
  failed: 1 # percent
