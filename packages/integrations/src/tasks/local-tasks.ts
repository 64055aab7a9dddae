/** The tasks that have no route. */
import type { AnyTask } from "@touchmark/tasks";

export const LOCAL_REASONS: Readonly<Record<NonNullable<AnyTask["localReason"]>, string>> = {
  newKey: "It creates a key, which must stay with its user",
  secret: "It handles a secret code, which the server's journal must not keep",
  fileKey: "The company's key must open a file's key and encrypt it again",
  deviceKey: "A machine or a meter must sign with its own key",
  chip: "It needs a seal's chip, or a tap on an NFC tag",
  outsideLedger: "The company's key must sign something other than a transaction",
  severalSteps: "It has work left after a step that only the company's key can sign",
  messages: "It needs the keys of the company's private messages",
  channel: "It needs both the main chain and a private channel, and a server connects to one chain",
};
