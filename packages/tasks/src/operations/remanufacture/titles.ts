import type { Op } from "@touchmark/state";

export const REMANUFACTURE_TITLES = {
  "core.dispute": "Dispute a returned core",
  "core.refund": "Refund a core deposit",
  "core.return": "Return a used unit for your deposit",
  "core.rule": "Decide the dispute about a core",
  "licence.grantRemanufacture": "Grant a licence to remanufacture",
  "unit.recycle": "Recycle a unit",
  "unit.refurbish": "Record a unit as reconditioned or repaired",
  "unit.remanufacture": "Record a unit as remanufactured",
} satisfies Partial<Record<Op["kind"], string>>;
