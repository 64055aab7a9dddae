/** A custom module for tests. */
import { Amount, type Fields, idSchema, tuple } from "@touchmark/core";
import {
  acct,
  type CustomModule,
  customModule,
  customOperation,
  DEBIT_CODES,
  entity,
  event,
  keyspace,
  MONEY_EVENTS,
  type Operation,
  pay,
  payFromEscrow,
  refundEscrow,
  takeEscrow,
} from "@touchmark/engine";
import { TEST_RIGHTS } from "./rights.ts";

export const DEFAULTS = {
  noun: "tip",
  number: 30_000,
  operationName: "",
  space: 30_000,
  path: "tips",
  idKind: "tip",
  linkIndex: 30_000,
  code: "TIP_TOO_SMALL",
  eventFields: {} as Fields,
  access: {} as Partial<Pick<Operation, "by" | "rights" | "staffCost">>,
};

/** `tip.give` pays 1 directly, and 2 from an escrow of `amount`, whose remainder it refunds. */
export function tips(changes: Partial<typeof DEFAULTS> = {}): CustomModule {
  const { noun, number, operationName, space, path, idKind, linkIndex, code, eventFields, access } = {
    ...DEFAULTS,
    ...changes,
  };
  const records = keyspace(path, space, idSchema(idKind), tuple({ to: acct }), "members");
  const manifest = {
    name: noun,
    keyspaces: [entity(records, { noun, linkIndex })],
    commands: { [noun]: "Give tips" },
    refusals: { [code]: [number, "Tip is too small", "Give more."] as const },
  };
  const given = event(`${noun}.given`, number, { tip: records.key, ...eventFields }, "members");
  const give = customOperation({
    name: operationName || `${noun}.give`,
    number,
    fields: { to: acct, amount: Amount.schema },
    who: "Anyone",
    rights: TEST_RIGHTS,
    ...access,
    description: "Give a tip.",
    codes: DEBIT_CODES,
    events: [given, ...MONEY_EVENTS],
    run(ctx, { to, amount }) {
      const tip = ctx.newId(idKind);
      pay(ctx, to, { currency: "EUR", amount: Amount.of(1) });
      const hold = takeEscrow(ctx, tip, { currency: "EUR", amount });
      payFromEscrow(ctx, hold, to, Amount.of(2));
      refundEscrow(ctx, hold);
      ctx.put(records, tip, { to });
      ctx.emit(given, { tip });
    },
  });
  return customModule({ manifest, operations: [give] });
}
