export { Actors } from "./devnet/actors.ts";
export { CHANNEL_NAME, DevnetChannel } from "./devnet/channel.ts";
export { DEMOS } from "./devnet/demo/all.ts";
export { equipMaker, makeStock, publishProduct } from "./devnet/demo/products.ts";
export {
  apiUrl,
  createDevnet,
  type Devnet,
  existingDevnet,
  nodeHome,
  openDevnet,
} from "./devnet/devnet-home.ts";
export { giveMoney } from "./devnet/faucet.ts";
export { NodeProcesses } from "./devnet/node-processes.ts";
export { setUp } from "./devnet/setup.ts";
export { runCliMain } from "./process.ts";
export { run } from "./program.ts";
export { EXIT, type ExitCode } from "./terminal/errors.ts";
export type { Io } from "./terminal/io.ts";
