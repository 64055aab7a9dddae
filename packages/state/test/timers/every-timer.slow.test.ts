/** Takes every kind of timer through an outage, a retry and a refund. */

import { DAY, equalBytes, must } from "@touchmark/core";
import { holds, parkedTimers, parkingOf, readAll } from "@touchmark/engine";
import { enact, governanceModule, outage, open as propose } from "@touchmark/engine/testing";
import { afterEach, expect, test, vi } from "vitest";
import { registry } from "../../src/ledger/ledger.ts";
import { REVIEWED_DOMAINS } from "../reviewed/domains.ts";
import { codeOf, type Ledger } from "../support/ledger.ts";
import { SCENES, type Scene } from "./scenes.ts";
import { violations } from "./violations.ts";

afterEach(() => vi.restoreAllMocks());

/** Every other timer is a period for a response. */
const NEVER_MOVED = [
  "delegation.devicesExpire",
  ...["session.expires", "delegation.expires", "participant.suspensionEnds", "accreditation.expires"],
  ...[
    "programme.lapses",
    "programme.ends",
    "licence.expires",
    "seal.attestationEnds",
    "file.requestEnds OPEN",
  ],
  ...["offer.ends", "unit.offerExpires", "design.offerExpires"],
  ...["order.acceptanceEnds", "rfq.biddingEnds"],
  ...REVIEWED_DOMAINS.flatMap((it) => it.unmovedTimers ?? []),
  ...["validator.joiningEnds", "evidence.depositEnds", "recall.spread", "shipment.readingsEnd"],
];

const GAP = 4n * DAY;

function dueOf(ledger: Ledger, { timer }: Scene): bigint | undefined {
  const text = JSON.stringify(timer);
  const all = [...readAll(ledger.store, registry.timerSpace)];
  return all.find(([, it]) => JSON.stringify(it.timer) === text)?.[0].due;
}

test("the scenes cover every timer", () => {
  const covered = new Set(SCENES.map((it) => it.timer.kind));
  expect(registry.timers.map((it) => it.name).filter((it) => !covered.has(it))).toEqual([]);
});

test.each(SCENES)("L-54 $name and its record agree on the deadline after an outage", (scene) => {
  const ledger = scene.open();
  const { receipts } = outage(ledger, GAP);
  const { due, id } = scene.key;
  if (!NEVER_MOVED.some((it) => scene.name.startsWith(it))) expect(dueOf(ledger, scene)).toBe(due + GAP);
  else if (due > ledger.now) expect(dueOf(ledger, scene)).toBe(due);
  else
    expect(receipts.some((it) => it.kind === "timer" && equalBytes(it.id, id) && it.due === due)).toBe(true);
  expect(violations(ledger)).toEqual([]);
});

/** Makes the scene's timer throw when it is due. Other timers of its kind still work. */
function runWithBug({ open, key, timer }: Scene): Ledger {
  const ledger = open({ containsFaults: true });
  const definition = registry.timer(timer.kind);
  const { run } = definition;
  vi.spyOn(definition, "run").mockImplementation((ctx, fields) => {
    run(ctx, fields);
    if (equalBytes(ctx.cause, key.id)) throw new TypeError("a planted bug");
  });
  ledger.wait(key.due - ledger.now);
  return ledger;
}

const isGovernance = (it: Scene) => governanceModule.timers.some(({ name }) => name === it.timer.kind);
const OTHERS = SCENES.filter((it) => !isGovernance(it));

test.each(SCENES.filter(isGovernance))("L-51 a fault in $name stops the engine", (scene) => {
  expect(() => runWithBug(scene)).toThrow("a planted bug");
});

test.each(OTHERS)("L-52 $name is parked by a fault, and succeeds in a late retry", (scene) => {
  const ledger = runWithBug(scene);
  ledger.wait(100n * DAY);
  expect(parkingOf(ledger.view).count).toBe(1);
  expect(violations(ledger)).toEqual([]);
  vi.restoreAllMocks();
  expect(enact(ledger, { kind: "timer.retry" })).toBe("EXECUTED");
  expect(parkingOf(ledger.view).count).toBe(0);
  expect(dueOf(ledger, scene) ?? ledger.now + 1n).toBeGreaterThan(ledger.now);
  expect(violations(ledger)).toEqual([]);
});

test.each(OTHERS)("L-53 a refund of $name leaves no money behind it", (scene) => {
  const ledger = runWithBug(scene);
  const { subjects } = must(ledger.view.get(parkedTimers, 1), "a parked timer");
  const hasRefund = registry.timer(scene.timer.kind).refund !== undefined;
  const refund = { kind: "timer.refund", parked: 1 } as const;
  const result = hasRefund ? enact(ledger, refund) : codeOf(propose(ledger, "Reg", refund));
  expect(result).toBe(hasRefund ? "EXECUTED" : "WRONG_STATUS");
  const left = [...readAll(ledger.store, holds)].filter(([hold, { owner }]) =>
    subjects.some(({ id }) => equalBytes(id, owner.kind === "object" ? owner.id : hold)),
  );
  expect(left).toEqual([]);
  expect(parkingOf(ledger.view).count).toBe(hasRefund ? 0 : 1);
  expect(violations(ledger)).toEqual([]);
});
