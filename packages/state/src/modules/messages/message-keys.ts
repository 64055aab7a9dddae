import {
  acct,
  check,
  countSchema,
  event,
  isUsableEncryptionKey,
  operation,
  requireNotClosed,
} from "@touchmark/engine";
import { messageKeyFields, messageKeys, replacedMessageKeys } from "./records.ts";

const messageKeySet = event(
  "participant.messageKeySet",
  2500,
  { participant: acct, number: countSchema },
  "public",
);

/** MS-1: the recovery key may sign it, so that it can share a transaction with any rotation. */
export const setMessageKey = operation({
  name: "participant.setMessageKey",
  number: 2500,
  fields: messageKeyFields,
  who: "The participant, with its current key or its recovery key",
  rights: { staff: [], session: "never", essential: true },
  description:
    "Register the keys that sign and encrypt your messages. They are in use until your participant key is replaced. Earlier message keys stay on record.",
  codes: ["KEY_INVALID"],
  events: [messageKeySet],
  by: ["key", "recovery"],
  run(ctx, { signingKey, encryptionKey, orderKey, addressKey, previousSecret }) {
    const participant = ctx.acting;
    const { key: participantKey } = requireNotClosed(ctx, participant);
    check(ctx.chain.isRegistrableKey("ed25519", signingKey), "KEY_INVALID");
    check([encryptionKey, orderKey, addressKey].every(isUsableEncryptionKey), "KEY_INVALID");

    const latest = ctx.get(messageKeys, participant);
    if (latest !== undefined) {
      ctx.put(
        replacedMessageKeys,
        { participant, number: latest.number },
        { ...latest, replacedAt: ctx.now },
      );
    }

    const number = latest === undefined ? 0 : latest.number + 1;
    const keys = { signingKey, encryptionKey, orderKey, addressKey, previousSecret };
    ctx.put(messageKeys, participant, { number, participantKey, ...keys, replacedAt: undefined });
    ctx.emit(messageKeySet, { participant, number });
  },
});
