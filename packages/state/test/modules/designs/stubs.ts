import { Amount, boolean, idSchema, integer, optional } from "@touchmark/core";
import {
  createRegistry,
  DEBIT_CODES,
  type Module,
  multiplyAmount,
  operation,
  takeHold,
} from "@touchmark/engine";
import { TEST_RIGHTS } from "@touchmark/engine/testing";
import { MODULES } from "../../../src/ledger/ledger.ts";
import { designVersions } from "../../../src/records/designs.ts";
import { kits } from "../../../src/records/kits.ts";
import { feePaid, postKitFee } from "../../../src/shared/licensing/kit-fees.ts";
import {
  RESERVE_QUOTA_CODES,
  releaseQuota,
  reserveQuota,
  USE_QUOTA_CODES,
  useQuota,
} from "../../../src/shared/licensing/quota.ts";
import {
  postRoyalties,
  royaltiesPaid,
  royaltiesWithheld,
  royaltyPerUnit,
} from "../../../src/shared/licensing/royalty-split.ts";

/**
 * Stub operations that call the royalty, kit fee and quota functions directly, without the checks of orders
 * and jobs. Their numbers are far from those of real operations.
 */
const count = integer(0, Number.MAX_SAFE_INTEGER);
const common = { who: "maker", rights: TEST_RIGHTS, description: "Test stub." } as const;

/** Pays royalties for a number of units, using the version's current table. */
const pay = operation({
  ...common,
  name: "stub.pay",
  number: 60_101,
  fields: { version: idSchema("vers"), units: count },
  codes: DEBIT_CODES,
  events: [royaltiesPaid, royaltiesWithheld],
  run(ctx, { version: id, units }) {
    const { currency, table } = ctx.require(designVersions, id);
    const amount = multiplyAmount(royaltyPerUnit(table), units);
    const hold = takeHold(ctx, { payer: ctx.acting, currency, amount, owner: { kind: "object", id } });
    postRoyalties(ctx, hold, table, units);
  },
});
const fee = operation({
  ...common,
  name: "stub.fee",
  number: 60_102,
  fields: { kit: idSchema("kit"), units: count },
  codes: DEBIT_CODES,
  events: [feePaid],
  run(ctx, { kit: id, units }) {
    const { currency, fee: unitFee } = ctx.require(kits, id);
    const amount = Amount.of(multiplyAmount(unitFee, units) + 1);
    const hold = takeHold(ctx, { payer: ctx.acting, currency, amount, owner: { kind: "object", id } });
    postKitFee(ctx, hold, id, unitFee, units);
  },
});
const reserve = operation({
  ...common,
  name: "stub.reserve",
  number: 60_103,
  fields: {
    licence: idSchema("licn"),
    version: idSchema("vers"),
    machine: optional(idSchema("mach")),
    order: optional(idSchema("ordr")),
    units: count,
    test: boolean,
  },
  codes: RESERVE_QUOTA_CODES,
  events: [],
  run: (ctx, { licence, units, ...who }) => reserveQuota(ctx, licence, { maker: ctx.acting, ...who }, units),
});
const use = operation({
  ...common,
  name: "stub.use",
  number: 60_104,
  fields: { licence: idSchema("licn"), made: count, scrapped: count, test: boolean },
  codes: USE_QUOTA_CODES,
  events: [],
  run: (ctx, { licence, ...made }) => useQuota(ctx, licence, made),
});
const release = operation({
  ...common,
  name: "stub.release",
  number: 60_105,
  fields: { licence: idSchema("licn"), units: count, test: boolean },
  codes: [],
  events: [],
  run: (ctx, { licence, ...unused }) => releaseQuota(ctx, licence, unused),
});

const stubModule = {
  name: "stubs",
  operations: {
    "stub.pay": pay,
    "stub.fee": fee,
    "stub.reserve": reserve,
    "stub.use": use,
    "stub.release": release,
  },
  timers: [],
} as const satisfies Module;

export const royaltyStubRegistry = createRegistry([...MODULES, stubModule]);
