/** Validator keys and signed certificates, for benchmarks. */
export {
  CHAIN,
  certify,
  headEntry,
  keysOf,
  validatorsOf,
} from "../../packages/client/test/light/signed-chain.ts";
export { noted, threadOf } from "../../packages/client/test/light/thread-items.ts";
