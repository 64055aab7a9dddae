import { DAY } from "@touchmark/core";
import { arbiterRoster, SINGLETON_KEY } from "@touchmark/engine";
import { expect, test } from "vitest";
import { ARBITERS, describeDisputes, digest, RULING_TERM, send } from "../arbitration/dispute-cases.ts";
import { plantSameLegalEntity } from "../certification/world.ts";
import { LaterLifeFixture } from "./later-life-fixture.ts";

describeDisputes("core", () => {
  const it = new LaterLifeFixture();
  const [deposit, arbiter] = it.disputedCore();
  return [it.ledger, arbiter, { kind: "core.rule", deposit, upheld: true, digest }];
});

describeDisputes("warranty", () => {
  const it = new LaterLifeFixture();
  const claim = it.disputedClaim();
  it.ledger.wait(RULING_TERM);
  return [it.ledger, "Backup", { kind: "warranty.rule", claim, upheld: true, digest }];
});

test.each([
  [["Reg", "Reg"], "DUPLICATE", true],
  [["Reg", "Reg2"], "ok", false],
])(
  "AR-1 attack: only a second registrar's affiliation excludes an arbiter (%j)",
  (registrars, second, isDrawn) => {
    const it = new LaterLifeFixture();
    const [{ ledger }, deposit] = [it, it.returned()];
    for (const name of ARBITERS) {
      const op = {
        kind: "participant.affiliate",
        participant: ledger.id(name),
        other: ledger.id("Cy"),
        consent: undefined,
      };
      expect(registrars.map((by) => send(ledger, by, op))).toEqual(["ok", second]);
    }
    expect(send(ledger, "Mia", { kind: "core.dispute", deposit, digest })).toBe("ok");
    for (let period = 0; period < 2; period++) ledger.wait(8n * DAY);
    const { status, dispute } = it.coreDeposit(deposit);
    expect([status, dispute?.arbiter !== undefined]).toEqual(["DISPUTED", isDrawn]);
  },
);

test("AR-1 attack: a side with a copy of the only arbiter's legal digest cannot prevent a dispute", () => {
  const it = new LaterLifeFixture();
  const [{ ledger }, deposit] = [it, it.returned()];
  ledger.plant(arbiterRoster, SINGLETON_KEY, [ledger.id("Arb")]);
  plantSameLegalEntity(ledger, "Cy", "Arb");
  expect(send(ledger, "Mia", { kind: "core.dispute", deposit, digest })).toBe("ok");
  for (let period = 0; period < 3; period++) ledger.wait(RULING_TERM);
  expect(it.coreDeposit(deposit)).toMatchObject({ status: "DISPUTED", dispute: { arbiter: undefined } });
  ledger.plant(arbiterRoster, SINGLETON_KEY, [ledger.id("Arb"), ledger.id("Backup")]);
  ledger.wait(RULING_TERM + DAY);
  expect(send(ledger, "Backup", { kind: "core.rule", deposit, upheld: true, digest })).toBe("ok");
});
