/** The domain: participants rent names. It has one record, two operations, one timer and one refusal code. */
import { Amount, addNanos, Duration, integer, Nanos, SECOND, text, tuple } from "@touchmark/core";
import {
  acct,
  check,
  DEBIT_CODES,
  domain,
  event,
  fundAccount,
  keyspace,
  operation,
  participants,
  type Rights,
  requireActing,
  timer,
  transfer,
} from "@touchmark/engine";

export const CURRENCY = "COIN";
const FEE_PER_SECOND = 1;
const RENT_SECONDS_MAX = 86_400;
const NAME_LENGTH_MAX = 32;

const nameSchema = text(1, NAME_LENGTH_MAX);

// The numbers identify keyspaces, events, timers, operations, refusal codes and parameters on the wire and on disk.
// Each of these kinds has its own numbers. Choose them from 20,000 to 29,999, which the engine does not use.

/** The record: a table from a name to its owner. Anyone may read it. */
export const names = keyspace(
  "names",
  20_000,
  nameSchema,
  tuple({ owner: acct, until: Nanos.schema }),
  "public",
);

const ownerChanged = event("name.ownerChanged", 20_000, { name: nameSchema, owner: acct }, "public");

const expires = timer({
  name: "name.expires",
  number: 20_000,
  fields: { name: nameSchema },
  description: "Frees the name.",
  run: (ctx, { name }) => ctx.remove(names, name),
});

/** A company's staff cannot send these operations, and a session key needs a grant that lists them. */
const rights = { staff: [], session: "scoped", essential: false } as const satisfies Rights;

const register = operation({
  name: "name.register",
  number: 20_000,
  fields: { name: nameSchema, seconds: integer(1, RENT_SECONDS_MAX) },
  who: "Any participant",
  rights,
  description: "Rent a free name. The fee goes to the community fund.",
  codes: ["NAME_RENTED", ...DEBIT_CODES],
  events: [ownerChanged],
  // A refusal rolls back the whole transaction. `ctx.acting` is the sender, and `ctx.now` is the consensus time.
  run(ctx, { name, seconds }) {
    check(ctx.get(names, name) === undefined, "NAME_RENTED");
    const amount = Amount.of(seconds * FEE_PER_SECOND);
    transfer(ctx, { from: ctx.acting, to: fundAccount(ctx), currency: CURRENCY, amount });
    const until = addNanos(ctx.now, Duration.of(BigInt(seconds) * SECOND));
    ctx.put(names, name, { owner: ctx.acting, until });
    ctx.setTimer(expires, until, { name });
    ctx.emit(ownerChanged, { name, owner: ctx.acting });
  },
});

const give = operation({
  name: "name.give",
  number: 20_001,
  fields: { name: nameSchema, to: acct },
  who: "The owner",
  rights,
  description: "Give a name to another participant for the rest of its term.",
  events: [ownerChanged],
  run(ctx, { name, to }) {
    const record = ctx.require(names, name);
    requireActing(ctx, record.owner);
    ctx.require(participants, to);
    ctx.put(names, name, { ...record, owner: to });
    ctx.emit(ownerChanged, { name, owner: to });
  },
});

const manifest = {
  name: "names",
  keyspaces: [names],
  commands: {},
  refusals: {
    NAME_RENTED: [20_000, "The name has an owner.", "Choose another name, or wait until it expires."],
  },
} as const;

export const namesDomain = domain({
  name: "names",
  isOptional: false,
  dependsOn: [],
  modules: [
    { name: "names", operations: { "name.register": register, "name.give": give }, timers: [expires] },
  ],
  manifests: [manifest],
  parameters: {},
});

// With this declaration, the compiler checks the refusal codes that `check` receives.
declare module "@touchmark/engine" {
  interface KnownDomains {
    readonly names: { manifests: [typeof manifest]; parameters: Record<never, never> };
  }
}
