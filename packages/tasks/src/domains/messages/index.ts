export { blockSender, unblockSender } from "./blocks.ts";
export type { ConversationSummary } from "./conversations.ts";
export { showToArbiter } from "./evidence.ts";
export * from "./reads.ts";
export * from "./send.ts";
export * from "./set-up.ts";
export { shareOrderMessages } from "./share-messages.ts";
