export { EXIT, type ExitCode } from "./common/errors.ts";
export type { Io } from "./common/io.ts";
export { Actors } from "./devnet/actors.ts";
export { DEMOS } from "./devnet/demo/all.ts";
export { equipMaker, makeStock, publishProduct } from "./devnet/demo/products.ts";
export { existingDevnet } from "./devnet/devnet-home.ts";
export { giveMoney } from "./devnet/faucet.ts";
export { runCliMain } from "./process.ts";
export { run } from "./program.ts";
