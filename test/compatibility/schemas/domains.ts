/** The formats that an optional domain fixes. */
export { CROSS_CHAIN } from "./channels/cross-chain.ts";
