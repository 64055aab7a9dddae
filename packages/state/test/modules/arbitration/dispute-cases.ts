/** The tests that every kind of dispute must pass. */
import { DAY } from "@touchmark/core";
import type { Named } from "@touchmark/engine";
import { plantAccount } from "@touchmark/engine/testing";
import { describe, expect, test } from "vitest";
import { codeOf, type Ledger } from "../../support/ledger.ts";
import { digestOf } from "../../support/parties.ts";
import { participantOf } from "../certification/world.ts";
import { sendOk } from "../identity/world.ts";

export const digest = digestOf("reasons");
export const ARBITERS = ["Arb", "Backup"];
export const RULING_TERM = 14n * DAY;

/** A dispute that waits for the ruling of the last arbiter that it would get. */
export type Dispute = readonly [ledger: Ledger, arbiter: string, ruling: Named];

export function send(ledger: Ledger, by: string, op: Named): string {
  return codeOf(ledger.sendAny({ by, ops: [op] }));
}

export function extensionsWithin(ledger: Ledger, duration: bigint): readonly Named[] {
  const events = ledger.wait(duration).receipts.flatMap((it) => it.events);
  return events.filter((it) => it.kind === "arbiter.deadlineExtended");
}

export function affiliateFalsely(ledger: Ledger, a: string, b: string): void {
  const pair = { participant: ledger.id(a), other: ledger.id(b) };
  sendOk(ledger, "Reg", { kind: "participant.affiliate", ...pair, consent: undefined });
}

export function describeDisputes(kind: string, open: () => Dispute): void {
  describe(`${kind} disputes`, () => {
    test("AR-5 the sides get an event when their dispute is extended", () => {
      const [ledger] = open();
      for (const name of ARBITERS) plantAccount(ledger, ledger.id(name), { roles: [] });
      expect(extensionsWithin(ledger, 50n * DAY).length).toBeGreaterThan(1);
    });

    test("AR-5 a dispute whose arbiters are dismissed waits, until another arbiter can take it over", () => {
      const [ledger, arbiter, ruling] = open();
      const other = arbiter === "Arb" ? "Backup" : "Arb";
      const { roles } = participantOf(ledger, other);
      for (const name of ARBITERS) plantAccount(ledger, ledger.id(name), { roles: [] });
      expect(send(ledger, arbiter, ruling)).toBe("ROLE_MISSING");
      ledger.wait(50n * DAY);
      plantAccount(ledger, ledger.id(other), { roles });
      // Any arbiter can rule on a seal at once.
      if (ruling.kind !== "seal.clear") ledger.wait(RULING_TERM);
      expect(send(ledger, other, ruling)).toBe("ok");
    });

    test("AR-5 a dispute that never gets an arbiter ends by default", () => {
      const [ledger, arbiter, ruling] = open();
      const { roles } = participantOf(ledger, arbiter);
      for (const name of ARBITERS) plantAccount(ledger, ledger.id(name), { roles: [] });
      for (let period = 0; period < 18; period++) ledger.wait(RULING_TERM + DAY);
      plantAccount(ledger, ledger.id(arbiter), { roles });
      expect(send(ledger, arbiter, ruling)).toMatch(/^(WRONG_STATUS|NOT_FOUND|NOT_YOURS)$/);
    });
  });
}
