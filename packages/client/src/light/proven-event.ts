/** N-158, N-475: the digest and the value of an event in a proof. */

import type { ProvenEvent } from "@touchmark/api";
import { type Digest, decode, decodeFirst, encode, isRejection, type Schema } from "@touchmark/core";
import { eventDigest, isCustomNumber, type Named, registry } from "@touchmark/state";
import type { LightClient } from "./light-client.ts";

const kindNumber: Pick<Schema<number>, "read"> = {
  read(reader) {
    reader.listLength();
    return reader.integer();
  },
};

export function digestOfEvent(light: LightClient, proven: ProvenEvent): Digest {
  if (proven.kind === "withheld") return proven.digest;
  if (proven.kind === "disclosed") {
    return eventDigest(light.chain, proven.salt, encode(registry.eventSchema, proven.event));
  }
  // Custom events may be skipped, so a node must not be able to pass off another event as one.
  const number = decodeFirst(kindNumber, proven.bytes);
  if (isRejection(number) || !isCustomNumber(number)) {
    throw light.unproven("an event is marked as custom, but belongs to no custom module");
  }
  return eventDigest(light.chain, proven.salt, proven.bytes);
}

/** The decoded event. Undefined if it is withheld, or belongs to a module that this client lacks. */
export function valueOfEvent(proven: ProvenEvent): Named | undefined {
  if (proven.kind === "withheld") return undefined;
  if (proven.kind === "disclosed") return proven.event;
  const event = decode(registry.eventSchema, proven.bytes);
  return isRejection(event) ? undefined : event;
}
