/** Custodians' encryption keys (F-4), and the checks on a file's key shares. */

import { bytesToKey, type Id, type TupleOf } from "@touchmark/core";
import {
  acct,
  type Context,
  check,
  encryptionKeySchema,
  encryptionKeys,
  event,
  isUsableEncryptionKey,
  operation,
  type RefusalCode,
  requireDistinct,
} from "@touchmark/engine";
import { type custodyFields, fileCustody } from "../../records/files.ts";

const keySet = event("custodian.keySet", 1120, { custodian: acct, key: encryptionKeySchema }, "public");

export const setKey = operation({
  name: "custodian.setKey",
  number: 1120,
  fields: { key: encryptionKeySchema },
  who: "Any participant, or its validator",
  rights: { staff: [], session: "never", essential: false },
  description:
    "Register or replace the X25519 key to which new key shares for you are encrypted. Keep the previous private key: existing shares stay encrypted to it.",
  events: [keySet],
  by: ["key", "validator"],
  run(ctx, { key }) {
    // Encrypting to such a key fails, so one custodian could otherwise stop everyone from storing files.
    check(isUsableEncryptionKey(key), "KEY_INVALID");
    ctx.put(encryptionKeys, ctx.acting, key);
    ctx.emit(keySet, { custodian: ctx.acting, key });
  },
});

export const CUSTODY_CODES: readonly RefusalCode[] = ["THRESHOLD_INVALID", "NOT_A_CUSTODIAN"];

/**
 * A share's `key` is not compared with the custodian's current key. Otherwise a custodian could make every
 * registration fail by replacing its key in each block.
 */
export function putCustody(
  ctx: Context,
  id: Id<"file">,
  { threshold, shares, ownerCopies }: TupleOf<typeof custodyFields>,
): void {
  const custodians = shares.length;
  const isValid = threshold <= custodians && (threshold > 1 || threshold === custodians);
  check(isValid, "THRESHOLD_INVALID", { threshold, custodians });
  requireDistinct(shares.map((it) => bytesToKey(it.custodian)));
  for (const { custodian } of shares) {
    check(ctx.get(encryptionKeys, custodian) !== undefined, "NOT_A_CUSTODIAN", { custodian });
  }
  ctx.put(fileCustody, id, { threshold, shares, ownerCopies, sharedAt: ctx.now });
}
