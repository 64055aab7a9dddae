/** The digital-thread events of remanufacture, recycling, core deposits and warranties. */
import { Amount, digestSchema, idSchema, list, Nanos, optional, tuple } from "@touchmark/core";
import {
  acct,
  choice,
  countSchema,
  currencyCode,
  event,
  measureSchema,
  named,
  readersOf,
} from "@touchmark/engine";
import { perCharacteristic, VERSION_MATERIALS_MAX } from "../../records/designs.ts";
import { lotId, priceSchema } from "../../records/materials.ts";
import { coreDepositId, coreDeposits } from "../../records/remanufacture.ts";
import { unitId } from "../../records/units.ts";
import {
  CLAIM_OUTCOMES,
  remedySchema,
  warrantyClaimId,
  warrantyClaims,
  warrantyFields,
} from "../../records/warranties.ts";
import { passportEvent } from "./passport-event.ts";

/** `values` are in the order of the version's characteristics, and all are within tolerance. */
export const remanufactured = passportEvent(
  "unit.remanufactured",
  1400,
  {
    unit: unitId,
    by: acct,
    instrument: idSchema("mach"),
    values: perCharacteristic(measureSchema),
    digest: digestSchema,
  },
  named("by"),
);
export const refurbishment = choice(["reconditioned", "repaired"]);
export const refurbished = passportEvent(
  "unit.refurbished",
  1401,
  { unit: unitId, by: acct, work: refurbishment, digest: digestSchema },
  named("by"),
);
/** The quantities are in the `lot.registered` events, which are private. */
export const recycled = passportEvent(
  "unit.recycled",
  1402,
  { unit: unitId, by: acct, lots: list(lotId, 0, VERSION_MATERIALS_MAX), digest: digestSchema },
  named("by"),
);

export const depositFields = {
  deposit: coreDepositId,
  buyer: acct,
  seller: acct,
  currency: currencyCode,
  amount: Amount.schema,
} as const;
export const depositReaders = readersOf(coreDeposits, "deposit");
/** Emitted for the unit that was sold. */
export const depositHeld = event(
  "core.depositHeld",
  1410,
  { unit: unitId, ...depositFields, until: Nanos.schema },
  depositReaders,
);
/** Emitted for the core. */
export const coreReturned = event(
  "core.returned",
  1411,
  { unit: unitId, deposit: coreDepositId, until: Nanos.schema },
  depositReaders,
);

export const warrantyStarted = passportEvent(
  "warranty.started",
  1450,
  { unit: unitId, ...warrantyFields },
  named("warrantor"),
);

const claim = { unit: unitId, claim: warrantyClaimId, claimant: acct, warrantor: acct } as const;
const claimReaders = readersOf(warrantyClaims, "claim");
export const claimOpened = event(
  "warranty.claimed",
  1451,
  { ...claim, warranty: countSchema, digest: digestSchema, until: Nanos.schema },
  claimReaders,
);
/** The warrantor staked `fee`. */
export const claimAnswered = event(
  "warranty.answered",
  1452,
  { ...claim, remedy: remedySchema, refund: priceSchema, fee: priceSchema, digest: digestSchema },
  claimReaders,
);
/** The claimant staked `fee`. */
/** `arbiter` is absent if one has to be drawn. */
export const claimDisputed = event(
  "warranty.disputed",
  1453,
  { ...claim, arbiter: optional(acct), fee: priceSchema },
  claimReaders,
);
export const claimReassigned = event("warranty.reassigned", 1454, { ...claim, arbiter: acct }, claimReaders);
/** `refunded` lists the sides whose stake of `fee` was returned. With a `ruling`, the other stake paid the arbiter. */
export const claimEnded = event(
  "warranty.claimEnded",
  1455,
  {
    ...claim,
    outcome: choice(CLAIM_OUTCOMES),
    fee: priceSchema,
    refunded: list(acct, 0, 2),
    ruling: optional(tuple({ arbiter: acct, digest: digestSchema })),
  },
  claimReaders,
);

export const LATER_LIFE_EVENTS = [
  ...[remanufactured, refurbished, recycled, depositHeld, coreReturned],
  ...[warrantyStarted, claimOpened, claimAnswered, claimDisputed, claimReassigned, claimEnded],
] as const;
