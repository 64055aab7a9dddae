import type { ThreadEntry } from "@touchmark/api";
import { encode, Height, type Id, Nanos, toId, utf8ToBytes } from "@touchmark/core";
import { appendToThread, EMPTY_THREAD, eventDigest, registry, type Thread } from "@touchmark/state";
import { CHAIN } from "../../../light/test/signed-chain.ts";

const digestOf = (text: string) => CHAIN.hasher.sha256(utf8ToBytes(text));

/** A `unit.noted` event at height `at`. */
export function noted(unit: Id<"unit">, at: number, text = `note ${at}`): ThreadEntry {
  const by = toId("acct", digestOf("by").slice(0, 20));
  const event = { kind: "unit.noted", unit, by, digest: digestOf(text), corrects: undefined };
  const salt = digestOf(`salt ${at}`);
  return {
    kind: event.kind,
    height: Height.of(at),
    time: Nanos.of(BigInt(at)),
    cause: digestOf(`cause ${at}`),
    digest: eventDigest(CHAIN, salt, encode(registry.eventSchema, event)),
    disclosed: { salt, event },
  };
}

export function threadOf(items: readonly ThreadEntry[]): Thread {
  return items.reduce((before, it) => appendToThread(CHAIN, before, it), EMPTY_THREAD);
}
