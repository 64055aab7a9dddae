export * from "./blocks.ts";
export { MESSAGE_TEXT_BYTES_MAX, type MessageBody } from "./content.ts";
export * from "./conversations.ts";
export * from "./describe.ts";
export { sealMessage } from "./envelopes.ts";
export * from "./index.ts";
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
export { canSaveSecrets, listSecrets, loadSecret, saveSecret } from "./secrets.ts";
export * from "./staff.ts";
