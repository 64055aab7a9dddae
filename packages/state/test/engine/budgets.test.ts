import { MILLISECOND, must } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { registry } from "../../src/ledger/ledger.ts";
import { createdId, later, sessionGrant } from "../modules/identity/world.ts";
import { REVIEWED_DOMAINS } from "../reviewed/domains.ts";
import { codeOf, Ledger } from "../support/ledger.ts";
import { SAMPLES } from "../wire/samples/all.ts";

const KIB = 1_024;
const MIB = KIB * KIB;
const LARGE = 64 * KIB;
const FLOOD_MAX = 2_000;

const samples = new Map(SAMPLES.flatMap((it) => it.operations).map((it) => [it.kind, it]));
const sample = (name: string) => must(samples.get(name), `a sample of ${name}`);

function send(ledger: Ledger, by: string, names: readonly string[], bytes = 300): string {
  return codeOf(ledger.sendAny({ by, ops: names.map(sample), bytes, time: later(ledger, MILLISECOND) }));
}

/** Sends large transactions that are refused, until the budget is used up. Returns their total size. */
function flood(ledger: Ledger, by: string, name = "lot.merge"): number {
  for (let count = 0; count < FLOOD_MAX; count++)
    if (send(ledger, by, [name], LARGE) === "DAILY_BUDGET") return count * LARGE;
  return expect.fail("the budget was never used up");
}

describe("essential transactions", () => {
  test("L-57 an always-allowed operation is essential, unless programs send it routinely", () => {
    const routine = registry.operations.filter((it) => it.alwaysAllowed && it.rights.essential !== true);
    const inDomains = REVIEWED_DOMAINS.flatMap((it) => it.routineOperations ?? []);
    expect(new Set(routine.map((it) => it.name))).toEqual(
      new Set(["file.reportMissing", "meter.submit", ...inDomains]),
    );
  });

  test("L-57 a used-up budget blocks no settlement, refund, dispute, recall, reveal, revocation, objection or vote", () => {
    const ledger = new Ledger();
    const session = createdId(ledger.send("Cy", sessionGrant(ledger, ledger.id("Cy"), "shop")), "session");
    flood(ledger, "Cy");
    const names = [
      "order.confirm",
      "order.approve",
      "pay.void",
      "order.dispute",
      "design.appeal",
      "arbiter.reject",
      "design.rescind",
      "file.replace",
      "file.register",
      "recall.open",
      "rfq.reveal",
      "rfq.choose",
      "rfq.cancel",
      "order.ship",
      "participant.setRecoveryKey",
      "licence.revoke",
      "participant.object",
      "proposal.vote",
      ...REVIEWED_DOMAINS.flatMap((it) => it.essentialOperations ?? []),
    ];
    expect(names.filter((name) => send(ledger, "Cy", [name]) === "DAILY_BUDGET")).toEqual([]);
    expect(codeOf(ledger.sendAny({ by: "Cy", ops: [{ kind: "session.revoke", session }] }))).toBe("ok");
  });

  test("QU-7 quarantine and inspections use the reserve until it is used up too", () => {
    const ledger = new Ledger();
    send(ledger, "Cy", ["lot.merge"], 48 * MIB);
    for (const name of ["lot.quarantine", "lot.inspect", "batch.inspect", "job.inspect"])
      expect(send(ledger, "Cy", [name]), name).toBe("NOT_FOUND");
    expect(send(ledger, "Cy", ["lot.release"])).toBe("DAILY_BUDGET");
    expect(flood(ledger, "Cy", "lot.inspect")).toBeLessThan(MIB);
  });

  test.each(["lot.inspect", "batch.inspect"])("QU-7 a flood of %s leaves the reserve for recalls", (name) => {
    const ledger = new Ledger();
    send(ledger, "Cy", ["lot.merge"], 48 * MIB);
    flood(ledger, "Cy", name);
    expect(send(ledger, "Cy", ["recall.open"])).not.toBe("DAILY_BUDGET");
  });

  test("L-57 the reserve is small, and pays for no large, mixed or routine transaction", () => {
    const ledger = new Ledger();
    flood(ledger, "Cy");
    const codes = [
      send(ledger, "Cy", ["pay.void", "pay.void"], 8 * KIB),
      send(ledger, "Cy", ["pay.void", "pay.void"], 8 * KIB + 1),
      send(ledger, "Cy", ["pay.void", "lot.merge"]),
      send(ledger, "Cy", ["meter.submit"]),
    ];
    expect(codes).toEqual(["NOT_FOUND", "DAILY_BUDGET", "DAILY_BUDGET", "DAILY_BUDGET"]);
    expect(flood(ledger, "Cy", "pay.void")).toBeLessThan(MIB);
  });
});
