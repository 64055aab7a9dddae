import { Amount, boolean, idSchema, integer, optional } from "@touchmark/core";
import { type Machine, operation } from "../../../src/engine/module.ts";
import { createRegistry } from "../../../src/engine/registry.ts";
import { MACHINES } from "../../../src/modules/all.ts";
import { designVersions } from "../../../src/modules/designs/records.ts";
import { postRoyalties, ROYALTY_EVENTS, tableCost } from "../../../src/modules/designs/royalties.ts";
import { KIT_FEE_EVENTS, postKitFee } from "../../../src/modules/kits/fees.ts";
import { kits } from "../../../src/modules/kits/records.ts";
import {
  RESERVE_QUOTA_CODES,
  releaseQuota,
  reserveQuota,
  USE_QUOTA_CODES,
  useQuota,
} from "../../../src/modules/licences/quota.ts";
import { DEBIT_CODES, takeHold, timesAmount } from "../../../src/modules/payments/money.ts";

/**
 * What orders and jobs do with designs, kits and licences, as bare operations: when they may is said by machines of
 * their own. Numbers are far from those of the ledger's machines.
 */
const count = integer(0, Number.MAX_SAFE_INTEGER);
const common = { who: "maker", guard: "as the functions say", since: 1 } as const;

/** Pays for so many units of a version, as the table is now. */
const pay = operation({
  ...common,
  name: "press.pay",
  number: 60_101,
  fields: { version: idSchema("vers"), units: count },
  codes: DEBIT_CODES,
  events: ROYALTY_EVENTS,
  run(ctx, { version: id, units }) {
    const { currency, table } = ctx.need(designVersions, id);
    const amount = timesAmount(tableCost(table), units);
    const hold = takeHold(ctx, { payer: ctx.acting, currency, amount, owner: { kind: "object", id } });
    postRoyalties(ctx, hold, table, units);
  },
});
const fee = operation({
  ...common,
  name: "press.fee",
  number: 60_102,
  fields: { kit: idSchema("kit"), units: count },
  codes: DEBIT_CODES,
  events: KIT_FEE_EVENTS,
  run(ctx, { kit: id, units }) {
    const { currency, fee: each } = ctx.need(kits, id);
    const amount = Amount.of(timesAmount(each, units) + 1);
    const hold = takeHold(ctx, { payer: ctx.acting, currency, amount, owner: { kind: "object", id } });
    postKitFee(ctx, hold, id, each, units);
  },
});
const reserve = operation({
  ...common,
  name: "press.reserve",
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
  name: "press.use",
  number: 60_104,
  fields: { licence: idSchema("licn"), made: count, scrapped: count, test: boolean },
  codes: USE_QUOTA_CODES,
  events: [],
  run: (ctx, { licence, ...made }) => useQuota(ctx, licence, made),
});
const release = operation({
  ...common,
  name: "press.release",
  number: 60_105,
  fields: { licence: idSchema("licn"), units: count, test: boolean },
  codes: [],
  events: [],
  run: (ctx, { licence, ...given }) => releaseQuota(ctx, licence, given),
});

const press = {
  name: "press",
  operations: {
    "press.pay": pay,
    "press.fee": fee,
    "press.reserve": reserve,
    "press.use": use,
    "press.release": release,
  },
  timers: [],
} as const satisfies Machine;

export const pressRegistry = createRegistry([...MACHINES, press]);
