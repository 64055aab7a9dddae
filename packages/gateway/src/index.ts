export { type BufferStatus, discardEvents, readBufferStatus, retryEvents } from "./buffer-admin.ts";
export type { Batch, Input, InputContext, Item } from "./common/input.ts";
export { type GatewayConfig, readBufferConfig, readGatewayConfig } from "./config.ts";
export { type GatewayResult, runGateway } from "./gateway.ts";
export { requireMachine } from "./recording/recorder.ts";
