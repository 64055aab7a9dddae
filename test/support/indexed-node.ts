/** Lets the benchmarks use the indexer's test helpers. */

export { FakeChainReader } from "../../packages/node/test/indexer/fake-chain-reader.ts";
export { IndexedNode } from "../../packages/node/test/indexer/indexed-node.ts";
export { plantDesign, plantedDesigner, plantedId } from "../../packages/node/test/indexer/planted-designs.ts";
