/** Lets the benchmarks use the indexer's test helpers. */
export { IndexedNode } from "../../packages/node/test/indexer/indexed-node.ts";
export { MemoryChain } from "../../packages/node/test/indexer/memory-chain.ts";
export { plantDesign, plantedDesigner, plantedId } from "../../packages/node/test/indexer/planted-designs.ts";
