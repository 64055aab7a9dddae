/** Lets the benchmarks use the indexer's test helpers. */

export { FakeChainReader } from "../../packages/services/test/indexer/fake-chain-reader.ts";
export { IndexedNode } from "../../packages/services/test/indexer/indexed-node.ts";
export {
  plantDesign,
  plantedDesigner,
  plantedId,
} from "../../packages/services/test/indexer/planted-designs.ts";
