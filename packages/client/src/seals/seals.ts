/** N-88: builds the seal operations that need a response from a chip. */

import { type Height, type Id, portableHasher } from "@touchmark/core";
import {
  bindingDigest,
  type Chip,
  type ChipResponse,
  challengeDigest,
  deviceAttestationContext,
  type Keyspace,
  keys,
  type ProofPurpose,
  possessionDigest,
  sealUids,
} from "@touchmark/state";
import { ignoreDenial } from "../errors.ts";
import type { OpOf } from "../submission/transaction.ts";

/** A software chip, or a reader connected to a real one. */
export interface SealChip {
  readonly uid: Uint8Array;
  readonly chip: Exclude<Chip, { kind: "attested" }>;
  /** Signs a 32-byte challenge. A chip with a counter increments it on every call. */
  respond(chainId: string, digest: Uint8Array): Promise<ChipResponse>;
}

export type ChipIdentity = Pick<SealChip, "uid" | "chip">;

/** N-830: a chip's key is unguessable, so it leads anyone to the seal. A party also finds a fake chip's seal by UID. */
export async function findSealOfChip(
  source: { get<K, V>(space: Keyspace<K, V>, key: K): Promise<V | undefined> },
  { uid, chip }: ChipIdentity,
): Promise<Id<"seal"> | undefined> {
  const holder = await source.get(keys, chip.key);
  return holder?.kind === "seal" ? holder.id : await source.get(sealUids, uid).catch(ignoreDenial);
}

function chainOf(chainId: string) {
  return { chainId, hasher: portableHasher };
}

/** SE-1: builds `seal.provision`, which registers a chip as a seal. Only `issuer` can submit it. */
export async function provisionSeal(
  chainId: string,
  chip: SealChip,
  issuer: Id<"acct">,
): Promise<OpOf<"seal.provision">> {
  const binding = deviceAttestationContext(issuer, chip.uid);
  const attestationDigest = possessionDigest(chainOf(chainId), "seal", chip.chip.key, binding);
  const response = await chip.respond(chainId, attestationDigest);
  return { kind: "seal.provision", uid: chip.uid, chip: chip.chip, response };
}

export interface SealPlacement {
  readonly seal: Id<"seal">;
  readonly unit: Id<"unit">;
  readonly slot: string;
}

/** SE-3: builds `seal.bind`. The chip signs the unit's id and its own position on the unit (`slot`). */
export async function bindSeal(
  chainId: string,
  chip: SealChip,
  placement: SealPlacement,
): Promise<OpOf<"seal.bind">> {
  const response = await chip.respond(chainId, bindingDigest(chainOf(chainId), placement));
  return { kind: "seal.bind", ...placement, response };
}

export interface SealChallenge {
  readonly seal: Id<"seal">;
  /**
   * The height and hash of a recent block. The hash is unpredictable, so it proves that the response is
   * fresh.
   */
  readonly height: Height;
  readonly block: ReturnType<typeof bindingDigest>;
  /** The participant that will submit the proof. */
  readonly by: Id<"acct">;
  readonly purpose: ProofPurpose;
}

const SALT_BYTES = 16;

/** SE-4: builds `seal.prove` from a fresh challenge. */
export async function proveSeal(
  chainId: string,
  chip: SealChip,
  { block, by, ...fields }: SealChallenge,
): Promise<OpOf<"seal.prove">> {
  const challenge = { ...fields, salt: crypto.getRandomValues(new Uint8Array(SALT_BYTES)) };
  const response = await chip.respond(
    chainId,
    challengeDigest(chainOf(chainId), { ...challenge, block, by }),
  );
  return { kind: "seal.prove", ...challenge, response };
}
