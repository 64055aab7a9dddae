import { addNanos, DAY, Duration, HOUR, MINUTE } from "@touchmark/core";
import { LEDGER_VERSION, previewOperations, versionDigests, versionsIn, versionsOf } from "@touchmark/engine";
import { expect, test } from "vitest";
import { codeOf, TestChain } from "../../support/chain.ts";
import { digestOf, keyOf } from "../../support/parties.ts";
import { testLedger } from "../../support/test-domain.ts";
import {
  activation,
  declareReady,
  doubleVote,
  enact,
  NEXT_RULES,
  open,
  pass,
  READY_AFTER,
  ready,
  rotate,
  statusOf,
  vote,
} from "./support.ts";

const NEXT = LEDGER_VERSION + 1;
const QUORUM = ["Reg", "Reg2", "Cert"];
const WAIVED = { waivesDelay: true };
const CANCEL = { kind: "upgrade.cancel" } as const;

function scheduled(declaring = [...QUORUM, "Cert2"]) {
  const ledger = new TestChain();
  const action = activation(ledger, 8n * DAY);
  expect(enact(ledger, action)).toBe("EXECUTED");
  for (const by of declaring) expect(codeOf(declareReady(ledger, by))).toBe("ok");
  return { ledger, time: action.time };
}

function versionAfter(ledger: TestChain, wait: bigint): number {
  ledger.wait(wait);
  return versionsOf(ledger.view).active;
}

function suspend(ledger: TestChain, name: string): void {
  const proof = { kind: "votes", votes: doubleVote(ledger, `validator of ${name}`) } as const;
  expect(codeOf(ledger.send("Cy", { kind: "evidence.submit", proof }))).toBe("ok");
}

test("L-18 a version starts in the first block at or after its time, which consensus is asked for", () => {
  const { ledger, time } = scheduled();
  expect(versionAfter(ledger, time - ledger.now - 1n)).toBe(LEDGER_VERSION);
  expect(ledger.engine.consensusState().nextTimerDue).toBe(time);
  const recovery = { height: ledger.engine.height, timersUntil: time, transactions: [], keyChanges: [] };
  expect(versionsIn(ledger.view, recovery).active).toBe(LEDGER_VERSION);
  ledger.wait(1n);
  expect(versionsOf(ledger.view)).toMatchObject({
    active: NEXT,
    from: ledger.engine.height,
    scheduled: undefined,
  });
});

test("L-1002 an upgrade waits for a ready quorum, without suspended validators and retracted declarations", () => {
  const { ledger, time } = scheduled();
  suspend(ledger, "Cert2");
  declareReady(ledger, "Reg", { isReady: false });
  expect(codeOf(declareReady(ledger, "Reg2"))).toBe("DUPLICATE");
  expect(codeOf(declareReady(ledger, "Reg", { version: 101 }))).toBe("WRONG_STATUS");
  expect(versionAfter(ledger, 9n * DAY)).toBe(LEDGER_VERSION);
  expect(ledger.engine.consensusState().nextTimerDue).not.toBe(time);
  declareReady(ledger, "Reg");
  expect(versionAfter(ledger, 1n)).toBe(NEXT);
});

test("L-1002 previews work during an overdue upgrade, until enough validators are ready for it", () => {
  const { ledger } = scheduled(["Reg", "Reg2", "Cert2"]);
  const preview = () => {
    const { store, registry, chain, now } = ledger;
    const request = {
      ledger: { ...testLedger, registry },
      chain,
      now,
      sender: keyOf("Reg"),
      for: undefined,
      ops: [],
    };
    return previewOperations(store, { ...request, validFor: Duration.of(MINUTE) });
  };
  ledger.wait(9n * DAY);
  expect(preview().kind).toBe("ok");
  declareReady(ledger, "Cert");
  expect(preview()).toEqual({ kind: "unknown", reason: expect.stringContaining("an upgrade may start") });
});

test("L-1002 an upgrade waits for a joining node that the next epoch's quorum needs", () => {
  const { ledger } = scheduled();
  rotate(ledger, "Reg", "validator of Reg's new host");
  ledger.wait(READY_AFTER);
  expect(codeOf(ready(ledger, "Reg", "validator of Reg's new host"))).toBe("ok");
  expect(versionAfter(ledger, 9n * DAY)).toBe(LEDGER_VERSION);
  declareReady(ledger, "Reg's new host");
  expect(versionAfter(ledger, 1n)).toBe(NEXT);
});

test("L-1003 a cancellation that has passed holds, even if the next block comes after the upgrade's time", () => {
  const { ledger } = scheduled();
  pass(ledger, CANCEL);
  expect(versionAfter(ledger, 9n * DAY)).toBe(LEDGER_VERSION);
  expect(versionsOf(ledger.view).scheduled).toBeUndefined();
});

test("L-1000 postponing and cancelling need no notice, but an earlier time does", () => {
  const { ledger } = scheduled();
  ledger.wait(8n * DAY - HOUR);
  expect(codeOf(open(ledger, "Reg", activation(ledger, MINUTE)))).toBe("NOTICE_TOO_SHORT");
  expect(enact(ledger, activation(ledger, DAY))).toBe("EXECUTED");
  expect(versionsOf(ledger.view).scheduled?.ready).toHaveLength(4);
  expect(versionAfter(ledger, DAY - HOUR)).toBe(LEDGER_VERSION);
  expect(enact(ledger, CANCEL)).toBe("EXECUTED");
  expect(versionAfter(ledger, DAY)).toBe(LEDGER_VERSION);
  expect(codeOf(open(ledger, "Reg", CANCEL))).toBe("NOT_FOUND");
});

test("L-1000 only the next version can be scheduled", () => {
  const { ledger } = scheduled();
  const codeFor = (version: number) => codeOf(open(ledger, "Reg", activation(ledger, 9n * DAY, { version })));
  expect(codeFor(NEXT + 1)).toBe("VERSION_ORDER");
  ledger.wait(8n * DAY);
  expect([NEXT, NEXT + 2, NEXT + 1].map(codeFor)).toEqual(["VERSION_ORDER", "VERSION_ORDER", "ok"]);
});

test("L-1000 the notice counts from the deciding vote, and is at most a year", () => {
  const ledger = new TestChain();
  const id = pass(ledger, activation(ledger, 7n * DAY + MINUTE), ["Reg", "Reg2"]);
  ledger.wait(2n * MINUTE);
  vote(ledger, "Cert", id);
  ledger.wait(1n);
  expect(statusOf(ledger, id)).toBe("FAILED");
  expect(codeOf(open(ledger, "Reg", activation(ledger, 366n * DAY)))).toBe("DEADLINE_OUT_OF_BOUNDS");
});

test("L-1003 a cancellation rejects an open postponement", () => {
  const { ledger } = scheduled();
  const stale = pass(ledger, activation(ledger, 30n * DAY), ["Cert2"]);
  enact(ledger, CANCEL);
  expect(statusOf(ledger, stale)).toBe("REJECTED");
});

test("L-1003 of two proposals that pass at the same time, only one executes", () => {
  const { ledger } = scheduled();
  const ids = [
    ["Reg", "Reg2"],
    ["Reg2", "Reg"],
  ].map((voters) => pass(ledger, CANCEL, voters));
  ledger.sendAny({
    by: "Cert",
    ops: ids.map((proposal) => ({ kind: "proposal.vote", proposal, approves: true })),
  });
  ledger.wait(2n * DAY);
  expect(new Set(ids.map((it) => statusOf(ledger, it)))).toEqual(new Set(["EXECUTED", "REJECTED"]));
});

test("L-1001 a waiver needs every validator that is not suspended, and ten minutes", () => {
  const ledger = new TestChain();
  expect(codeOf(open(ledger, "Reg", activation(ledger, 9n * MINUTE, WAIVED)))).toBe("NOTICE_TOO_SHORT");
  const id = pass(ledger, activation(ledger, HOUR, WAIVED), QUORUM);
  expect(statusOf(ledger, id)).toBe("OPEN");
  vote(ledger, "Cert2", id, false);
  expect(statusOf(ledger, id)).toBe("REJECTED");
  expect(enact(ledger, activation(ledger, 2n * HOUR, WAIVED))).toBe("EXECUTED");
  suspend(ledger, "Cert2");
  expect(enact(ledger, activation(ledger, HOUR, WAIVED), QUORUM)).toBe("EXECUTED");
});

test.each([
  [QUORUM, "WAIVER_BLOCKED"],
  [["Cert2", ...QUORUM], "ok"],
])("L-1001 after %j remove Cert2, a waiver is %s", (voters, code) => {
  const ledger = new TestChain();
  enact(ledger, { kind: "validator.remove", participant: ledger.id("Cert2") }, voters);
  const waive = () => codeOf(open(ledger, "Reg", activation(ledger, HOUR, WAIVED)));
  expect(waive()).toBe(code);
  ledger.wait(7n * DAY);
  expect(waive()).toBe("ok");
});

test("L-1004 the main chain refuses a custom module", () => {
  const ledger = new TestChain();
  const module = { name: "notes", version: "1.0.0", digest: digestOf("code") };
  const { time, waivesDelay } = activation(ledger, 8n * DAY);
  expect(codeOf(open(ledger, "Reg", { kind: "module.activate", module, time, waivesDelay }))).toBe(
    "CHANNEL_ONLY",
  );
});

const OTHER_BUILD = { digest: digestOf("another build") };

test("L-1005 a version does not start while two of four validators have another build", () => {
  const { ledger } = scheduled(["Reg", "Reg2"]);
  for (const by of ["Cert", "Cert2"])
    expect(codeOf(declareReady(ledger, by, OTHER_BUILD))).toBe("WRONG_STATUS");
  expect(versionAfter(ledger, 9n * DAY)).toBe(LEDGER_VERSION);

  for (const by of ["Cert", "Cert2"]) declareReady(ledger, by);
  expect(versionAfter(ledger, 1n)).toBe(NEXT);
  expect(ledger.view.get(versionDigests, NEXT)).toEqual(NEXT_RULES);
});

test("L-1005 a proposal or a declaration in the format of version 1 is refused", () => {
  const { ledger } = scheduled([]);
  const action = { ...activation(ledger, 20n * DAY), digest: undefined };
  const closesAt = addNanos(ledger.now, DAY);
  expect(codeOf(ledger.send("Reg", { kind: "proposal.open", action, closesAt }))).toBe("WRONG_STATUS");

  const upgrade = { kind: "ledger", version: NEXT } as const;
  const declaration = { kind: "validator.setUpgradeReady", upgrade, isReady: true } as const;
  expect(codeOf(ledger.send("validator of Reg", declaration))).toBe("WRONG_STATUS");
});

test("L-1005 another digest needs the full notice and new declarations, and a cancellation removes it", () => {
  const { ledger } = scheduled();
  ledger.wait(6n * DAY);
  const action = activation(ledger, 3n * DAY, OTHER_BUILD);
  const closesAt = addNanos(ledger.now, DAY);
  expect(codeOf(ledger.send("Reg", { kind: "proposal.open", action, closesAt }))).toBe("NOTICE_TOO_SHORT");

  expect(enact(ledger, activation(ledger, 8n * DAY, OTHER_BUILD))).toBe("EXECUTED");
  expect(codeOf(declareReady(ledger, "Reg"))).toBe("WRONG_STATUS");
  expect(versionAfter(ledger, 9n * DAY)).toBe(LEDGER_VERSION);

  expect(enact(ledger, CANCEL)).toBe("EXECUTED");
  expect(ledger.view.get(versionDigests, NEXT)).toBeUndefined();
});
