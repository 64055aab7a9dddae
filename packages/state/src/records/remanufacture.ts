/** Records of a unit's later life: its condition, the material in it, and core deposits. */
import {
  Amount,
  digestSchema,
  idSchema,
  integer,
  list,
  Nanos,
  optional,
  Quantity,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import {
  acct,
  BPS,
  canRead,
  choice,
  currencyCode,
  entity,
  isAmong,
  keyspace,
  type Manifest,
  recordParties,
} from "@touchmark/engine";
import { className, unitName } from "./certification.ts";
import { designId, VERSION_MATERIALS_MAX } from "./designs.ts";
import { passportReaders, unitId, units } from "./units.ts";

const work = optional(tuple({ by: acct, at: Nanos.schema }));

/** RM-4: `label` names the latest work. Each other field is the latest work of that kind, and is never cleared. */
const unitCondition = tuple({
  label: choice(["remanufactured", "reconditioned", "repaired", "recycled"]),
  remanufactured: work,
  reconditioned: work,
  repaired: work,
  recycled: work,
});
export type UnitCondition = ValueOf<typeof unitCondition>;
/** A unit without an entry is in its original condition. */
export const unitConditions = keyspace("unitConditions", 240, unitId, unitCondition, passportReaders);

/** `in` is the unit of measurement. */
const materialQuantityFields = { class: className, in: unitName, quantity: Quantity.schema } as const;
const materialQuantity = tuple(materialQuantityFields);
export type MaterialQuantity = ValueOf<typeof materialQuantity>;
export const materialQuantities = list(materialQuantity, 0, VERSION_MATERIALS_MAX);

/** RM-7: the unit's share of the material that its batch consumed. Absent if it consumed none. */
export const unitMaterials = keyspace("unitMaterials", 241, unitId, materialQuantities, {
  who: "Readers of the unit",
  includes: (member, { key }) => canRead(member, units, key),
});

const recycledShare = tuple({ class: className, bps: integer(1, BPS) });
export type RecycledShare = ValueOf<typeof recycledShare>;
/** RM-9: the recycled fraction of each of a unit's materials. Materials without any are left out. */
export const recycledContent = keyspace(
  "recycledContent",
  242,
  unitId,
  list(recycledShare, 1, VERSION_MATERIALS_MAX),
  passportReaders,
);

export const coreDepositId = idSchema("core");

const coreDeposit = tuple({
  buyer: acct,
  seller: acct,
  /** The unit whose sale required the deposit. Any unit of its `design` counts as the core. */
  sold: unitId,
  design: designId,
  currency: currencyCode,
  amount: Amount.schema,
  /** Absent once the status is final. */
  hold: optional(idSchema("hold")),
  /** The unit that the buyer returned. */
  core: optional(unitId),
  /** `digest` identifies the seller's reasons. `arbiter` is absent until one has been drawn. */
  dispute: optional(tuple({ arbiter: optional(acct), digest: digestSchema })),
  /** When the current status ends. Absent once the status is final. */
  until: optional(Nanos.schema),
  status: choice(["HELD", "RETURNED", "DISPUTED", "REFUNDED", "FORFEITED"]),
});
export type CoreDeposit = ValueOf<typeof coreDeposit>;
export const coreDeposits = entity(
  keyspace(
    "coreDeposits",
    243,
    coreDepositId,
    coreDeposit,
    recordParties("The buyer, the seller and the arbiter of a dispute", (member, it) =>
      isAmong(member, [it.buyer, it.seller, it.dispute?.arbiter]),
    ),
  ),
  { noun: "core", path: "core-deposits", columns: ["amount", "status", "until", "seller"], linkIndex: 30 },
);

export const remanufactureManifest = {
  name: "remanufacture",
  keyspaces: [unitConditions, unitMaterials, recycledContent, coreDeposits],
  commands: { core: "Return used parts (cores) against their deposits" },
  refusals: {
    REMANUFACTURE_QUOTA: [
      1400,
      "Remanufacturing quota for this period is used up",
      "Wait for the next period, or ask the design's owner for another licence.",
    ],
    OUT_OF_SPECIFICATION: [
      1401,
      "Measurements are outside the design's tolerances",
      "Rework the unit and measure it again, or record the work as reconditioning.",
    ],
    YIELD_EXCEEDS_SHARE: [
      1402,
      "Yield exceeds the material that went into the unit",
      "Use the unit's own material classes and measures, and at most the `share` in the error details.",
    ],
    UNIT_HAS_PARTS: [1403, "Unit still has installed parts", "Remove the parts first."],
    CORE_MISMATCH: [1404, "Core is of another design", "Return a unit of the design that you bought."],
  },
  staffAreas: {
    goods: {
      reads: ["unitMaterials", "unitConditions", "recycledContent", "coreDeposits"],
      events: ["core"],
    },
  },
} as const satisfies Manifest;
