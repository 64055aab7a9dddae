export * from "./blocks.ts";
export { MESSAGE_TEXT_BYTES_MAX, type MessageBody } from "./content.ts";
export * from "./conversations.ts";
export * from "./describe.ts";
export { sealMessage } from "./envelopes.ts";
export { showToArbiter } from "./evidence.ts";
export {
  activeMessageKey,
  ensureMessageKey,
  findKeyring,
  messageSecretOf,
  requireMessageKey,
  unlockMessageSecret,
} from "./keys.ts";
export { listEnvelopes, postMessage, readMessages } from "./mailbox.ts";
export * from "./order-details.ts";
export * from "./reads.ts";
export { canSaveSecrets, listSecrets, loadSecret, saveSecret } from "./secrets.ts";
export * from "./send.ts";
export * from "./set-up.ts";
export * from "./staff.ts";
