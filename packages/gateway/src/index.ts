export { type BufferStatus, discardEvents, readBufferStatus, retryEvents } from "./buffer-admin.ts";
export { type GatewayConfig, readBufferConfig, readGatewayConfig } from "./config.ts";
export { type GatewayResult, runGateway } from "./gateway.ts";
export type { Batch, Input, InputContext, Item } from "./machine-data/input.ts";
export { requireMachine } from "./recording/recorder.ts";
