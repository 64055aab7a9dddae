/** H-15: where a disclosed record is stored, in its channel and on the main chain. */
import { assertNever, concatBytes, deriveId, encode, type Id } from "@touchmark/core";
import { type ChainHasher, chainDigest, storeKey } from "@touchmark/engine";
import { certificates } from "../../records/certificates.ts";
import { publicLots } from "../../records/materials.ts";
import { publicUnits } from "../../records/units.ts";
import { type DisclosureSubject, disclosureSubject } from "./records.ts";

/** The id depends on the channel, so a channel cannot publish under another channel's record. */
export function disclosureIdOf(
  main: ChainHasher,
  channel: Id<"chan">,
  subject: DisclosureSubject,
): Id<"dscl"> {
  const digest = chainDigest(main, "disclosure", concatBytes(channel, encode(disclosureSubject, subject)));
  return deriveId(main.hasher, "dscl", digest, 0, 0);
}

/** The store key of the subject's public entry in the channel. */
export function disclosedKey(subject: DisclosureSubject): Uint8Array {
  switch (subject.kind) {
    case "unit":
      return storeKey(publicUnits, subject.id);
    case "lot":
      return storeKey(publicLots, subject.id);
    case "certificate":
      return storeKey(certificates, subject.id);
    default:
      return assertNever(subject);
  }
}
