# Series production on a devnet: touchmark node load examples/load/series.yaml
# docs/guide/load-testing.md describes every key.
workload: series
currency: EUR

keys:
  supplier: sue
  maker: mia
  buyer: cy
prefix: "9521234" # the maker's confirmed GS1 Company Prefix

batch:
  pieces: 1000
  per-pallet: 100

# Rates are tasks per second. A batch takes three tasks.
stages:
  - { rate: 3, duration: 30s }
