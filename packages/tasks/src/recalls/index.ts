export { STILL_SPREADING } from "../records/recall-spread.ts";
export * from "./affected-goods.ts";
export * from "./recall-remedies.ts";
export * from "./recalls.ts";
