/** L-95: repeats an operation as a verified business that knows its ids, but is a party to nothing. */
import { bytesToKey, Duration, encode, must, toId } from "@touchmark/core";
import {
  allows,
  keyOf as decodeKey,
  decodeStored,
  keys,
  numberOfKey,
  participants,
  previewOperations,
  storeKey,
  viewOf,
} from "@touchmark/engine";
import { manufacturingLedger } from "../../src/ledger/ledger.ts";
import type { Ledger, Sent } from "../support/ledger.ts";
import { digestOf, keyOf } from "../support/parties.ts";

const sender = keyOf("outsider");
const id = toId("acct", sender.slice(0, 20));
const roles = (["designer", "maker", "supplier", "financier"] as const).map((role) => ({
  role,
  by: undefined,
  until: undefined,
}));

/** Many operations update these for other participants. L-94 covers them. */
const COUNTERS = ["balances", "accountCurrencies", "accountUsage"];
const PRIVATE = new Map(
  manufacturingLedger.keyspaces
    .filter((it) => typeof it.visibility !== "string" && !COUNTERS.includes(it.name))
    .map((it) => [it.number, it]),
);

/** The result, with its details, if the handler has read a record that is hidden from the outsider. */
export function outsiderResult(
  { store, registry, chain }: Ledger,
  { ops, time: now }: Sent,
): string | undefined {
  const [, model] = must(store.all(participants)[0], "a participant");
  const own = { key: sender, legalDigest: digestOf("outsider"), roles, affiliates: [], delegates: [] };
  const added = new Map([
    [bytesToKey(storeKey(keys, sender)), encode(keys.value, { kind: "participant", id })],
    [
      bytesToKey(storeKey(participants, id)),
      encode(participants.value, { ...model, ...own, status: "VERIFIED" }),
    ],
  ]);
  const read = (key: Uint8Array) => added.get(bytesToKey(key)) ?? store.get(key);
  const member = { id, state: viewOf({ get: read }), now, isBusiness: true };
  let hasReadHidden = false;
  const get = (key: Uint8Array) => {
    const [space, bytes] = [PRIVATE.get(numberOfKey(key)), read(key)];
    if (space !== undefined && bytes !== undefined) {
      const entry = { key: decodeKey(space, key), value: decodeStored(space.value, bytes, space.name) };
      hasReadHidden ||= !allows(space.visibility, member, entry);
    }
    return bytes;
  };
  const result = previewOperations(
    { get },
    {
      ledger: { ...manufacturingLedger, registry },
      chain,
      sender,
      for: undefined,
      ops,
      now,
      validFor: Duration.of(0n),
    },
  );
  if (!hasReadHidden || result.kind === "unknown") return undefined;
  return result.kind === "ok"
    ? "ok"
    : [result.refusal.code, ...result.refusal.data.map((it) => it.name)].join(" ");
}
