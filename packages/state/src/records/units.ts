/** Unit records. A unit can be installed as a part (child) of another unit, which forms an assembly. */
import {
  Amount,
  binary,
  Duration,
  digestSchema,
  Height,
  idSchema,
  integer,
  list,
  Nanos,
  optional,
  text,
  trailing,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import { keyspace, type Member, withProjection } from "../store/keyspace.ts";
import { canRead, isAmong, recordParties } from "../store/visibility.ts";
import { versionId } from "./designs.ts";
import { choice, countSchema, currencyCode } from "./fields.ts";
import { acct } from "./identity.ts";
import { entity, type Manifest } from "./manifest.ts";
import { priceSchema } from "./materials.ts";
import { orders } from "./orders.ts";

export const unitId = idSchema("unit");
export const CHILDREN_MAX = 64;
/** L-15: fewer parts while a unit is MADE, since scrapping a whole order's units must fit in one receipt. */
export const MADE_CHILDREN_MAX = 16;
export const ASSEMBLY_DEPTH_MAX = 8;
export const FINGERPRINTS_MAX = 4;
export const UNIT_SEALS_MAX = 8;
export const slotName = text(1, 32);
export const serialText = text(1, 64);
/** J-5: a defect that an inspector observed, such as a crack. */
export const defectText = text(1, 128);

export const offeredRight = choice(["ownership", "custody", "both"]);

/** RM-5: a deposit that the buyer pays on top of the price, and gets back for a used unit returned within `term`. */
const coreCharge = tuple({ currency: currencyCode, amount: Amount.schema, term: Duration.schema });
export type CoreCharge = ValueOf<typeof coreCharge>;
export const coreChargeField = { coreCharge: trailing(coreCharge) } as const;

const publicFields = {
  job: idSchema("job"),
  version: versionId,
  kit: optional(idSchema("kit")),
  maker: acct,
  serial: serialText,
  /** Digests of features that identify this physical unit, such as a surface scan. */
  fingerprints: list(digestSchema, 0, FINGERPRINTS_MAX),
  quality: choice(["NONE", "PASS", "FAIL", "CONCESSION"]),
  parent: optional(unitId),
  slot: optional(slotName),
  children: list(tuple({ unit: unitId, slot: slotName }), 0, CHILDREN_MAX),
  bestBefore: optional(Nanos.schema),
  flag: choice(["none", "stolen", "lost"]),
  /** U-20: the first seal that was retired while it had this status. Never cleared. */
  compromisedSeal: optional(tuple({ seal: idSchema("seal"), status: choice(["SUSPECT", "TAMPERED"]) })),
  /** U-20: the slots whose activated seal was retired, until a new seal is activated there. */
  unsealedSlots: list(slotName, 0, UNIT_SEALS_MAX),
  /** U-1: the running hash and count of the unit's events. */
  head: digestSchema,
  seq: countSchema,
  status: choice(["MADE", "LIVE", "INSTALLED", "RETIRED", "SCRAPPED"]),
} as const;

/** U-21: the part of a unit that anyone may read. */
const publicUnit = tuple(publicFields);
export type PublicUnit = ValueOf<typeof publicUnit>;
export const publicUnits = keyspace("publicUnits", 123, unitId, publicUnit, "public");

const unit = tuple({
  ...publicFields,
  order: optional(idSchema("ordr")),
  /** Both are absent while the unit is INSTALLED. `holdersOf` then takes them from the assembly. */
  owner: optional(acct),
  custodian: optional(acct),
  /** Whether the unit's royalty has been paid. DUE changes exactly once, to PAID or VOID. */
  royalty: choice(["DUE", "PAID", "VOID"]),
  /** A failed unit passes if designer and buyer both accept its deviation. `by` has accepted it so far. */
  concession: optional(tuple({ digest: digestSchema, by: choice(["designer", "buyer"]) })),
  /** Levels of parts below this unit. */
  height: integer(0, ASSEMBLY_DEPTH_MAX),
  market: text(0, 32),
  /** The financier to whom the unit is pledged. The unit cannot be sold until the lien is released. */
  lien: optional(acct),
  offer: optional(
    tuple({ what: offeredRight, to: acct, price: priceSchema, until: Nanos.schema, ...coreChargeField }),
  ),
  /** SC-12: the service contract that is offered or running for the unit. */
  contract: trailing(idSchema("ctrt")),
});
export type Unit = ValueOf<typeof unit>;
const unitSpace = keyspace(
  "units",
  121,
  unitId,
  unit,
  recordParties(
    "The owner, custodian, financier and recipient of an offer, and the parties to its order until that is settled. For an installed part, the readers of the assembly",
    canReadUnit,
  ),
);
// A schema encodes only its own fields, so the projection drops the others.
export const units = entity(
  withProjection(unitSpace, publicUnits, (it) => it),
  {
    noun: "unit",
    columns: ["serial", "status", "quality", "owner"],
    linkIndex: 10,
  },
);

/** The maker loses access with the sale, so that it does not learn later owners and prices. */
function canReadUnit(member: Member, it: Unit): boolean {
  return (
    isAmong(member, [it.owner, it.custodian, it.lien, it.offer?.to]) ||
    (it.royalty === "DUE" && canRead(member, orders, it.order)) ||
    canRead(member, units, it.parent)
  );
}

/** A maker can never reuse a serial. */
export const unitSerials = keyspace(
  "unitSerials",
  122,
  tuple({ maker: acct, serial: serialText }),
  unitId,
  "public",
);

const UNIT_EVENT_BYTES_MAX = 8_192;

const unitEvent = tuple({
  height: Height.schema,
  time: Nanos.schema,
  cause: digestSchema,
  /** In its receipt encoding (W-7). */
  event: binary(1, UNIT_EVENT_BYTES_MAX),
});
export type UnitEvent = ValueOf<typeof unitEvent>;

/**
 * U-22: the events of each digital thread, which must outlive their blocks. Each event has its own readers, so
 * participants get them only through the digital thread's endpoint (N-160).
 */
export const unitEvents = keyspace(
  "unitEvents",
  126,
  tuple({ unit: unitId, seq: countSchema }),
  unitEvent,
  "operator",
);

export const unitsManifest = {
  name: "units",
  keyspaces: [units, unitSerials, publicUnits, unitEvents],
  commands: { unit: "Track serialised units and their digital threads" },
  refusals: {
    UNIT_FLAGGED: [800, "Unit is flagged as stolen or lost", "Its owner must remove the flag first."],
    UNIT_PLEDGED: [801, "Unit is pledged as collateral", "The financier must release the pledge first."],
    CUSTODY_MISMATCH: [
      802,
      "Units have different custodians",
      "Transfer custody first. Two units that are assembled need the same custodian.",
    ],
    ASSEMBLY_TOO_DEEP: [803, "Assembly is nested too deeply", "Use fewer levels of parts."],
  },
} as const satisfies Manifest;
