import { Nanos, Quantity } from "@touchmark/core";
import { createRegistry, type Module, operation, timer } from "@touchmark/engine";
import { TEST_RIGHTS } from "@touchmark/engine/testing";
import { MODULES } from "../../../src/ledger/ledger.ts";
import { lotId } from "../../../src/records/materials.ts";
import {
  consumeLot,
  lotConsumed,
  lotReleased,
  lotReserved,
  releaseLot,
  reserveLot,
  STOCK_CODES,
} from "../../../src/shared/stock/stock.ts";

const STOCK_EVENTS = [lotReserved, lotReleased, lotConsumed];

/**
 * A test module that exposes the stock functions as operations, without the fabrication module's rules. Its
 * numbers are far from those of real modules.
 */
const stockFields = { lot: lotId, quantity: Quantity.schema } as const;
const common = {
  fields: stockFields,
  who: "maker",
  rights: TEST_RIGHTS,
  description: "Call the stock function of the same name.",
  codes: STOCK_CODES,
  events: STOCK_EVENTS,
} as const;

const reserve = operation({
  ...common,
  name: "workshop.reserve",
  number: 60_001,
  run: (ctx, { lot, quantity }) => reserveLot(ctx, { lot, quantity, owner: ctx.acting }),
});
const release = operation({
  ...common,
  name: "workshop.release",
  number: 60_002,
  run: (ctx, { lot, quantity }) => releaseLot(ctx, { lot, quantity }),
});
const consume = operation({
  ...common,
  name: "workshop.consume",
  number: 60_003,
  run: (ctx, { lot, quantity }) => consumeLot(ctx, ctx.newId("job"), { lot, quantity }),
});

/** Releases a reservation from a timer, as a job's end does. Timers must never be refused. */
const jobEnds = timer({
  name: "workshop.over",
  number: 60_001,
  fields: stockFields,
  description: "Release the reservation.",
  codes: STOCK_CODES,
  events: STOCK_EVENTS,
  run: (ctx, { lot, quantity }) => releaseLot(ctx, { lot, quantity }),
});
const open = operation({
  ...common,
  name: "workshop.open",
  number: 60_004,
  fields: { ...stockFields, due: Nanos.schema },
  run(ctx, { lot, quantity, due }) {
    reserveLot(ctx, { lot, quantity, owner: ctx.acting });
    ctx.setTimer(jobEnds, due, { lot, quantity });
  },
});

const workshop = {
  name: "workshop",
  operations: {
    "workshop.reserve": reserve,
    "workshop.release": release,
    "workshop.consume": consume,
    "workshop.open": open,
  },
  timers: [jobEnds],
} as const satisfies Module;

export const workshopRegistry = createRegistry([...MODULES, workshop]);
