import { integer, Nanos } from "@touchmark/core";
import { createRegistry, keyspace, operation, refuse, timer } from "@touchmark/engine";
import { TEST_RIGHTS } from "./rights.ts";

/** A minimal module for testing the engine's timers, quotas and checks. */
const small = integer(0, 100);

/** Timers with this tag make this many state reads. */
export const HEAVY_READER = { tag: 80, reads: 3_200 } as const;

/** How often the timers of each tag have fired. */
export const rings = keyspace("rings", 40, small, integer(0, 1_000_000), "public");

const ring = timer({
  name: "toy.ring",
  number: 1,
  /** The timer re-arms itself `left` more times, one nanosecond apart. */
  fields: { tag: small, left: small },
  description: "rings",
  codes: ["SAME_PARTY"],
  events: [],
  run(ctx, { tag, left }) {
    ctx.put(rings, tag, (ctx.get(rings, tag) ?? 0) + 1);
    if (tag === HEAVY_READER.tag) for (let i = 1; i < HEAVY_READER.reads; i++) ctx.get(rings, tag);
    // Timers with a tag of 90 or more refuse after writing.
    if (tag >= 90) refuse("SAME_PARTY");
    if (left > 0) ctx.setTimer(ring, Nanos.of(ctx.now + 1n), { tag, left: left - 1 });
  },
});

const timed = { due: Nanos.schema, tag: small, left: small } as const;

const set = operation({
  name: "toy.set",
  number: 1,
  fields: timed,
  who: "anyone",
  rights: TEST_RIGHTS,
  description: "due > now",
  codes: [],
  events: [],
  run(ctx, { due, tag, left }) {
    ctx.setTimer(ring, due, { tag, left });
  },
});

const cancel = operation({
  name: "toy.cancel",
  number: 2,
  fields: timed,
  who: "anyone",
  rights: TEST_RIGHTS,
  description: "–",
  codes: [],
  events: [],
  run(ctx, { due, tag, left }) {
    ctx.cancelTimer(ring, due, { tag, left });
  },
});

const fail = operation({
  name: "toy.fail",
  number: 3,
  fields: {},
  who: "anyone",
  rights: TEST_RIGHTS,
  description: "never",
  codes: ["SAME_PARTY"],
  events: [],
  run() {
    refuse("SAME_PARTY");
  },
});

const read = operation({
  name: "toy.read",
  number: 7,
  fields: {},
  who: "anyone",
  rights: TEST_RIGHTS,
  description: "always refuses, after many reads",
  codes: ["SAME_PARTY"],
  events: [],
  run(ctx) {
    for (let i = 0; i < 3_190; i++) ctx.get(rings, 1);
    refuse("SAME_PARTY");
  },
});

const undeclared = operation({
  name: "toy.undeclared",
  number: 4,
  fields: {},
  who: "anyone",
  rights: TEST_RIGHTS,
  description: "refuses with an undeclared code",
  codes: [],
  events: [],
  run() {
    refuse("FROZEN");
  },
});

const exit = operation({
  name: "toy.exit",
  number: 6,
  fields: {},
  who: "anyone",
  rights: { ...TEST_RIGHTS, essential: true },
  description: "always allowed",
  codes: [],
  events: [],
  alwaysAllowed: true,
  run(ctx) {
    ctx.put(rings, 1, 1);
  },
});

export const toyRegistry = createRegistry([
  {
    name: "toy",
    operations: {
      "toy.set": set,
      "toy.cancel": cancel,
      "toy.fail": fail,
      "toy.read": read,
      "toy.undeclared": undeclared,
      "toy.exit": exit,
    },
    timers: [ring],
  },
]);
