import {
  binary,
  digestSchema,
  Height,
  idSchema,
  integer,
  list,
  Nanos,
  optional,
  SIGNATURE_BYTES,
  tuple,
  type ValueOf,
  variant,
} from "@touchmark/core";
import { choice } from "../../records/choice.ts";
import { keyspace } from "../../store/keyspace.ts";
import { acct } from "../identity/records.ts";
import { slotName, unitId } from "../units/records.ts";

export const sealId = idSchema("seal");
const VERIFIERS_MAX = 16;
export const UNIT_SEALS_MAX = 8;
const count = integer(0, Number.MAX_SAFE_INTEGER);

/** The factory-assigned UID: 4, 7 or 10 bytes for NFC chips, and up to 16 for others. */
export const uidSchema = binary(4, 16);

const chipAlgorithm = choice(["ed25519", "p256"]);
const chipKey = { algorithm: chipAlgorithm, key: binary(32, 33) } as const;

/** The chip's profile, which determines how it authenticates. */
export const chipSchema = variant({
  /** Signs a digest. */
  challenge: [1, chipKey],
  /** Signs a digest together with its counter and tamper bit. */
  counter: [2, chipKey],
  /**
   * Shares a secret with its verifiers, `threshold` of whom must agree on each response. It cannot sign a
   * binding, so the only participant allowed to bind it is named in advance.
   */
  attested: [
    3,
    { verifiers: list(acct, 1, VERIFIERS_MAX), threshold: integer(1, VERIFIERS_MAX), binder: acct },
  ],
});
export type Chip = ValueOf<typeof chipSchema>;

const SEAL_STATUSES = [
  "PROVISIONED",
  "BOUND",
  "ACTIVE",
  "SUSPENDED",
  "SUSPECT",
  "TAMPERED",
  "RETIRED",
] as const;

const seal = tuple({
  chip: chipSchema,
  uid: uidSchema,
  issuer: acct,
  unit: optional(unitId),
  slot: optional(slotName),
  boundBy: optional(acct),
  /** The last accepted counter, and the height at which it was accepted. */
  counter: count,
  counterHeight: Height.schema,
  /** The last accepted signature, not normalised, to tell a replay from a malleated copy (W-24). */
  signature: optional(binary(SIGNATURE_BYTES)),
  /** The newest block used in an accepted challenge. */
  challengeHeight: Height.schema,
  lastProof: optional(tuple({ at: Nanos.schema, by: acct })),
  /** The order whose buyer gave a receipt proof for this seal. */
  receivedFor: optional(idSchema("ordr")),
  /** The highest counter used as clone evidence. Prevents the same evidence from being submitted twice. */
  cloneCounter: optional(count),
  /** Determines who may resume the seal. */
  suspendedBy: optional(acct),
  status: choice(SEAL_STATUSES),
});
export type Seal = ValueOf<typeof seal>;
export const seals = keyspace("seals", sealId, seal);

/** Every UID ever provisioned. */
export const sealUids = keyspace("sealUids", uidSchema, sealId);

/** The seals bound to a unit, one per slot. */
const slots = list(tuple({ slot: slotName, seal: sealId }), 1, UNIT_SEALS_MAX);
export type SealSlots = ValueOf<typeof slots>;
export const sealSlots = keyspace("sealSlots", unitId, slots);

/** Matching verifier statements that have not reached the threshold yet. */
export const attestations = keyspace(
  "attestations",
  tuple({ seal: sealId, statement: digestSchema }),
  tuple({ verifiers: list(acct, 1, VERIFIERS_MAX), until: Nanos.schema }),
);

/** An open report against a seal, backed by the reporter's bond. */
const sealCase = tuple({
  by: acct,
  bond: optional(idSchema("hold")),
  digest: digestSchema,
  until: Nanos.schema,
});
export const sealCases = keyspace("sealCases", sealId, sealCase);
