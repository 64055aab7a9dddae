import { Amount, addNanos, DAY, type Id } from "@touchmark/core";
import { balanceOf, parkingOf, setCustomModules } from "@touchmark/engine";
import { enact, TEST_RIGHTS } from "@touchmark/engine/testing";
import { afterEach, expect, test, vi } from "vitest";
import { manufacturingLedger } from "../../src/ledger/ledger.ts";
import * as tm from "../../src/module-api.ts";
import { moneyViolations } from "../invariants/payments.ts";
import { channelGenesisOf } from "../support/channel-genesis.ts";
import { codeOf, Ledger, type LedgerOptions } from "../support/ledger.ts";
import { digestOf } from "../support/parties.ts";

afterEach(() => {
  vi.restoreAllMocks();
  setCustomModules(manufacturingLedger, []);
});

const EUR = { currency: "EUR", amount: Amount.of(10) };

/** Mia has 100 EUR. */
function funded(options: LedgerOptions = {}): Ledger {
  const ledger = new Ledger({ containsFaults: true, ...options });
  const all = { currency: "EUR", amount: Amount.of(100) };
  ledger.send("Att", {
    kind: "currency.attest",
    ...all,
    until: addNanos(ledger.now, DAY),
    digest: digestOf("reserves"),
  });
  ledger.send("Iss", { kind: "currency.mint", ...all, to: ledger.id("Mia") });
  return ledger;
}

function freeOf(ledger: Ledger, name: string): number {
  return balanceOf(ledger.view, ledger.id(name), "EUR").free;
}

function throwing(value: unknown): () => never {
  return () => {
    throw value;
  };
}

/** Mia puts 10 EUR on hold for Cy until tomorrow. */
function placeHold(ledger: Ledger): Id<"hold"> {
  const payee = ledger.id("Cy");
  const { events } = ledger.send("Mia", {
    kind: "pay.hold",
    ...EUR,
    releaser: payee,
    payee,
    until: addNanos(ledger.now, DAY),
  });
  return events[0]?.["hold"] as Id<"hold">;
}

/** `stake.place` holds money twice, and also records the id of another hold. Its timer always throws. */
function brokenStakes(): tm.CustomModule {
  const [stake, hold] = [tm.idSchema("stake"), tm.idSchema("hold")];
  const stakes = tm.keyspace(
    "stakes",
    30_000,
    stake,
    tm.tuple({ own: tm.list(hold, 2, 2), other: hold }),
    "members",
  );
  const manifest = {
    name: "stakes",
    keyspaces: [tm.entity(stakes, { noun: "stake" })],
    commands: { stake: "Stake" },
    refusals: {},
  };
  const ends = tm.timer({
    name: "stake.ends",
    number: 30_000,
    fields: { stake },
    description: "Fails.",
    run: throwing(new Error("a bug")),
  });
  const place = tm.operation({
    name: "stake.place",
    number: 30_000,
    fields: { other: hold },
    who: "Anyone",
    rights: TEST_RIGHTS,
    description: "Stake money.",
    codes: tm.DEBIT_CODES,
    run(ctx, { other }) {
      const id = ctx.newId("stake");
      ctx.put(stakes, id, { own: [tm.takeEscrow(ctx, id, EUR), tm.takeEscrow(ctx, id, EUR)], other });
      ctx.setTimer(ends, addNanos(ctx.now, tm.HOUR), { stake: id });
    },
  });
  return tm.customModule({ manifest, operations: [place], timers: [ends] });
}

test("L-53 a channel's members refund the escrow of a broken custom module, and no other hold", () => {
  setCustomModules(manufacturingLedger, [brokenStakes()]);
  const ledger = funded({ genesis: channelGenesisOf() });
  const other = placeHold(ledger);
  expect(codeOf(ledger.sendAny({ by: "Mia", ops: [{ kind: "stake.place", other }] }))).toBe("ok");
  ledger.wait(tm.HOUR);
  expect(freeOf(ledger, "Mia")).toBe(70);
  expect(enact(ledger, { kind: "timer.refund", parked: 1 })).toBe("EXECUTED");
  expect([freeOf(ledger, "Mia"), parkingOf(ledger.view).count]).toEqual([90, 0]);
  expect(moneyViolations(ledger.store)).toEqual([]);
});
