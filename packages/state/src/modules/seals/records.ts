/** Seals: chips on units that prove that they are there. */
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
import { choice } from "../../engine/choice.ts";
import { keyspace } from "../../store/keyspace.ts";
import { acct } from "../identity/records.ts";
import { slotName, unitId } from "../units/records.ts";

export const sealId = idSchema("seal");
const VERIFIERS_MAX = 16;
export const UNIT_SEALS_MAX = 8;
const count = integer(0, Number.MAX_SAFE_INTEGER);

/** As the chip's maker burned it in: 4, 7 or 10 bytes with NFC, up to 16 elsewhere. */
export const uidSchema = binary(4, 16);

const chipAlgorithm = choice(["ed25519", "p256"]);
const chipKey = { algorithm: chipAlgorithm, key: binary(32, 33) } as const;

/** How a chip proves itself: its profile. */
export const chipSchema = variant({
  /** It signs a digest. */
  challenge: [1, chipKey],
  /** It signs a digest together with its counter and its tamper bit. */
  counter: [2, chipKey],
  /**
   * It has a secret that it shares with verifiers: so many of these must agree on what it said. Nobody else hears it when it
   * comes onto a unit, so it is said beforehand who may do that.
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
  /** The last that it showed, and the height at which that was taken in. */
  counter: count,
  shownAt: Height.schema,
  /** The last of its signatures that was taken, as it came: so the same one again, or its twin (W-24), is told apart. */
  signature: optional(binary(SIGNATURE_BYTES)),
  /** The newest block to which it has answered. */
  answeredTo: Height.schema,
  lastProof: optional(tuple({ at: Nanos.schema, by: acct })),
  /** The order for which its buyer proved the seal on receiving the unit. */
  receivedFor: optional(idSchema("ordr")),
  /** The highest number of which somebody has shown that two chips gave it: the same answers prove it once. */
  accused: optional(count),
  /** Only who suspended it resumes it. */
  suspendedBy: optional(acct),
  status: choice(SEAL_STATUSES),
});
export type Seal = ValueOf<typeof seal>;
export const seals = keyspace("seals", sealId, seal);

/** Every UID that a seal ever had. */
export const sealUids = keyspace("sealUids", uidSchema, sealId);

/** The live seals of a unit, one a slot. */
const slots = list(tuple({ slot: slotName, seal: sealId }), 1, UNIT_SEALS_MAX);
export type SealSlots = ValueOf<typeof slots>;
export const sealSlots = keyspace("sealSlots", unitId, slots);

/** What verifiers have said alike of one answer of an attested chip, until there are enough of them. */
export const attestations = keyspace(
  "attestations",
  tuple({ seal: sealId, statement: digestSchema }),
  tuple({ verifiers: list(acct, 1, VERIFIERS_MAX), until: Nanos.schema }),
);

/** Somebody says that a seal isn't what it seems, with money of its own. */
const sealCase = tuple({
  by: acct,
  bond: optional(idSchema("hold")),
  digest: digestSchema,
  until: Nanos.schema,
});
export const sealCases = keyspace("sealCases", sealId, sealCase);
