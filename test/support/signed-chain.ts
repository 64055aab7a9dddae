/** Validator keys and signed certificates, for benchmarks. */

export { noted, threadOf } from "../../packages/client/test/light/thread-items.ts";
export {
  CHAIN,
  certify,
  headEntry,
  keysOf,
  validatorsOf,
} from "../../packages/light/test/signed-chain.ts";
