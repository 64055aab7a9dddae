import type { Module } from "@touchmark/engine";
import { setMessageKey } from "./message-keys.ts";

/** The keys that encrypt messages. The messages themselves are not on the ledger. */
export const messagesModule = {
  name: "messages",
  operations: {
    "participant.setMessageKey": setMessageKey,
  },
  timers: [],
} as const satisfies Module;
