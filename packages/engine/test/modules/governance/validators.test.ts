import { bytesToKey, DAY, must, Nanos } from "@touchmark/core";
import { keys, type Role, readAll } from "@touchmark/engine";
import { describe, expect, test } from "vitest";
import { JOINING_TERM } from "../../../src/modules/governance/validators.ts";
import { codeOf, eventsOf, TestChain } from "../../support/chain.ts";
import { genesisBodyOf } from "../../support/genesis.ts";
import { digestOf, keyOf } from "../../support/parties.ts";
import {
  addValidatorAction,
  currentSet,
  doubleVote,
  enact,
  open,
  openedBy,
  proofOf,
  READY_AFTER,
  ready,
  recordOf,
  rotate,
  statusOf,
  validatedBy,
  validatorKey,
  vote,
} from "./support.ts";

/** A ledger in which Ada and Ben are also eligible to validate. */
function ledgerWithCertifiers(...validating: readonly string[]): TestChain {
  const extra: Readonly<Record<string, readonly Role[]>> = { Ada: ["certifier"], Ben: ["registrar"] };
  const participants = genesisBodyOf().participants.map((it) => ({
    ...it,
    roles: extra[it.name ?? ""] ?? it.roles,
  }));
  const validators = validating.length === 0 ? {} : validatedBy(...validating).genesis;
  return new TestChain({ genesis: { participants, ...validators } });
}

function remove(ledger: TestChain, name: string, voters?: readonly string[]): string {
  return enact(ledger, { kind: "validator.remove", participant: ledger.id(name) }, voters);
}

function removal(ledger: TestChain) {
  return { kind: "validator.remove", participant: ledger.id("Cert") } as const;
}

function statusOfKey(ledger: TestChain, name: string): string | undefined {
  return recordOf(ledger, keyOf(name))?.status;
}

function advanceEpoch(ledger: TestChain): readonly Uint8Array[] {
  ledger.newEpoch();
  ledger.wait(1n);
  return currentSet(ledger);
}

function has(set: readonly Uint8Array[], key: Uint8Array): boolean {
  return set.some((it) => bytesToKey(it) === bytesToKey(key));
}

function suspend(ledger: TestChain, name: string): void {
  const votes = doubleVote(ledger, `validator of ${name}`);
  const receipt = ledger.send("Cy", { kind: "evidence.submit", proof: { kind: "votes", votes } });
  expect(codeOf(receipt)).toBe("ok");
}

describe("joining", () => {
  test("E-2 a joining key can declare only itself ready, and validator keys cannot vote on proposals", () => {
    const ledger = ledgerWithCertifiers();
    const declare = (by: string, key = "ada-node", waited: bigint = READY_AFTER) => {
      const runsSince = recordOf(ledger, keyOf("ada-node"))?.runsSince ?? ledger.now;
      const op = { kind: "validator.ready", key: keyOf(key) };
      return codeOf(ledger.sendAny({ by, time: Nanos.of(runsSince + waited), ops: [op] }));
    };
    expect(declare("ada-node")).toBe("NOT_PERMITTED");
    expect(enact(ledger, addValidatorAction(ledger, "Ada", "ada-node"))).toBe("EXECUTED");
    expect(declare("ada-node", "ada-node", READY_AFTER - 1n)).toBe("NOT_YET_VALID");
    expect(declare("validator of Reg")).toBe("NOT_YOURS");
    const ballot = {
      kind: "proposal.vote",
      proposal: openedBy(open(ledger, "Reg", removal(ledger))),
      approves: true,
    };
    expect(codeOf(ledger.sendAny({ by: "validator of Reg2", ops: [ballot] }))).toBe("NOT_PERMITTED");
    expect(declare("ada-node")).toBe("ok");
    expect(statusOfKey(ledger, "ada-node")).toBe("READY");
  });

  test("E-2 an admitted validator runs for the timestamp lifetime, declares itself ready and joins in the next epoch", () => {
    const ledger = ledgerWithCertifiers();
    expect(enact(ledger, addValidatorAction(ledger, "Ada", "ada-node"))).toBe("EXECUTED");
    const admitted = must(recordOf(ledger, keyOf("ada-node")), "record");
    expect(admitted.status).toBe("JOINING");
    expect(ledger.wait(1n).joiners).toEqual([keyOf("ada-node")]);
    const runsSince = must(admitted.runsSince, "time");
    const declare = (time: bigint, by = "Ada") =>
      codeOf(
        ledger.sendAny({
          by,
          time: Nanos.of(time),
          ops: [{ kind: "validator.ready", key: keyOf("ada-node") }],
        }),
      );
    expect(declare(runsSince + READY_AFTER - 1n)).toBe("NOT_YET_VALID");
    expect(declare(runsSince + READY_AFTER, "Ben")).toBe("NOT_YOURS");
    expect(declare(runsSince + READY_AFTER)).toBe("ok");
    expect(declare(runsSince + READY_AFTER + 1n)).toBe("WRONG_STATUS");
    expect(ledger.wait(1n).nextValidators).toHaveLength(5);
    expect(has(advanceEpoch(ledger), keyOf("ada-node"))).toBe(true);
    expect(recordOf(ledger, keyOf("ada-node"))?.status).toBe("ACTIVE");
    expect(codeOf(open(ledger, "Ada", { kind: "currency.pause", currency: "EUR" }))).toBe("ok");
  });

  test("G-4 a joiner that is not ready a day after its lane started is dropped", () => {
    const ledger = ledgerWithCertifiers();
    enact(ledger, addValidatorAction(ledger, "Ada", "ada-node"));
    const startedAt = must(recordOf(ledger, keyOf("ada-node"))?.runsSince, "time");
    ledger.wait(startedAt + JOINING_TERM - 1n - ledger.now);
    expect(recordOf(ledger, keyOf("ada-node"))?.status).toBe("JOINING");
    expect(ledger.wait(1n).receipts.flatMap(eventsOf)).toEqual(["validator.dropped"]);
    expect(recordOf(ledger, keyOf("ada-node"))).toBeUndefined();
  });

  test("G-4 a joiner that is ready is not dropped", () => {
    const ledger = ledgerWithCertifiers();
    enact(ledger, addValidatorAction(ledger, "Ada", "ada-node"));
    ledger.wait(READY_AFTER);
    ready(ledger, "Ada", "ada-node");
    ledger.wait(2n * JOINING_TERM);
    expect(recordOf(ledger, keyOf("ada-node"))?.status).toBe("READY");
  });

  test("G-4 a validator needs the registrar or certifier role, and a new, valid key with a proof of possession", () => {
    const ledger = ledgerWithCertifiers();
    const code = (action: ReturnType<typeof addValidatorAction>) => codeOf(open(ledger, "Reg", action));
    expect(code(addValidatorAction(ledger, "Mia", "mia-node"))).toBe("ROLE_MISSING");
    const good = addValidatorAction(ledger, "Ada", "ada-node");
    expect(code({ ...good, participant: ledger.id("Ben") } as typeof good)).toBe("POSSESSION_UNPROVEN");
    expect(code({ ...good, key: keyOf("Cy") } as typeof good)).toBe("KEY_USED");
    expect(code({ ...good, key: validatorKey("Reg") } as typeof good)).toBe("KEY_USED");
    expect(code({ ...good, key: new Uint8Array(32) } as typeof good)).toBe("KEY_INVALID");
    expect(code(good)).toBe("ok");
  });

  test("G-1 the dry run registers no key, sets no timer and emits no event", () => {
    const ledger = ledgerWithCertifiers();
    const receipt = open(ledger, "Reg", addValidatorAction(ledger, "Ada", "ada-node"));
    expect(eventsOf(receipt)).toEqual(["proposal.opened", "proposal.voted"]);
    expect(ledger.view.get(keys, keyOf("ada-node"))).toBeUndefined();
    expect(recordOf(ledger, keyOf("ada-node"))).toBeUndefined();
    const timers = [...readAll(ledger.store, ledger.registry.timerSpace)].map(([, it]) => it.timer.kind);
    expect(timers).toEqual(["proposal.closes"]);
  });

  test("G-4 a legal entity can have only one validator", () => {
    const sharedDigest = digestOf("register entry of Reg");
    const participants = genesisBodyOf().participants.map((it) =>
      it.name === "Ada" ? { ...it, legalDigest: sharedDigest, roles: ["certifier" as const] } : it,
    );
    const ledger = new TestChain({ genesis: { participants } });
    expect(codeOf(open(ledger, "Reg", addValidatorAction(ledger, "Ada", "ada-node")))).toBe(
      "ALREADY_VALIDATOR",
    );
    expect(codeOf(open(ledger, "Reg", addValidatorAction(ledger, "Reg", "second")))).toBe(
      "ALREADY_VALIDATOR",
    );
  });

  test("G-4 of two proposals to add the same legal entity, the second fails", () => {
    const participants = genesisBodyOf().participants.map((it) =>
      it.name === "Ada" || it.name === "Ben"
        ? { ...it, legalDigest: digestOf("one firm"), roles: ["certifier" as const] }
        : it,
    );
    const ledger = new TestChain({ genesis: { participants } });
    const [a, b] = ["Ada", "Ben"].map((it) =>
      openedBy(open(ledger, "Reg", addValidatorAction(ledger, it, `${it}-node`))),
    );
    for (const by of ["Reg2", "Cert"]) {
      for (const id of [a, b]) if (id !== undefined) vote(ledger, by, id);
    }
    ledger.wait(1n);
    expect([a, b].map((id) => statusOf(ledger, must(id, "id")))).toEqual(["EXECUTED", "FAILED"]);
  });

  test("G-4 a dropped key cannot be added again", () => {
    const ledger = ledgerWithCertifiers();
    enact(ledger, addValidatorAction(ledger, "Ada", "ada-node"));
    remove(ledger, "Ada");
    expect(codeOf(open(ledger, "Reg", addValidatorAction(ledger, "Ada", "ada-node")))).toBe("KEY_USED");
    expect(codeOf(open(ledger, "Reg", addValidatorAction(ledger, "Ada", "ada-node-2")))).toBe("ok");
  });
});

describe("leaving", () => {
  test("G-4 a removed validator leaves in the next epoch", () => {
    const ledger = new TestChain();
    expect(remove(ledger, "Cert2")).toBe("EXECUTED");
    expect(has(currentSet(ledger), validatorKey("Cert2"))).toBe(true);
    expect(ledger.wait(1n).nextValidators).toHaveLength(3);
    expect(has(advanceEpoch(ledger), validatorKey("Cert2"))).toBe(false);
    expect(codeOf(open(ledger, "Reg", { kind: "validator.remove", participant: ledger.id("Cert2") }))).toBe(
      "NOT_FOUND",
    );
  });

  test("E-1 with 4 validators, two removals take effect in separate epochs", () => {
    const ledger = new TestChain();
    remove(ledger, "Cert2");
    remove(ledger, "Cert");
    expect(codeOf(open(ledger, "Reg", { kind: "validator.remove", participant: ledger.id("Cert") }))).toBe(
      "WRONG_STATUS",
    );
    expect(advanceEpoch(ledger)).toHaveLength(3);
    expect(advanceEpoch(ledger)).toHaveLength(2);
    expect(advanceEpoch(ledger)).toHaveLength(2);
  });

  test("E-1 the last remaining validator cannot be removed", () => {
    const ledger = new TestChain(validatedBy("Reg", "Reg2"));
    const both = ["Reg", "Reg2"];
    expect(remove(ledger, "Reg2", both)).toBe("EXECUTED");
    expect(codeOf(open(ledger, "Reg", { kind: "validator.remove", participant: ledger.id("Reg") }))).toBe(
      "LAST_VALIDATOR",
    );
    expect(advanceEpoch(ledger)).toHaveLength(1);
  });

  test("G-4 starting a rotation before, during or after the vote does not avoid removal", () => {
    for (const when of ["before", "during", "after"] as const) {
      const ledger = new TestChain();
      if (when === "before") rotate(ledger, "Cert2", "escape");
      const id = openedBy(open(ledger, "Reg", { kind: "validator.remove", participant: ledger.id("Cert2") }));
      if (when === "during") rotate(ledger, "Cert2", "escape");
      for (const by of ["Reg2", "Cert"]) vote(ledger, by, id);
      ledger.wait(1n);
      expect(statusOf(ledger, id)).toBe("EXECUTED");
      if (when === "after") expect(codeOf(rotate(ledger, "Cert2", "escape"))).toBe("WRONG_STATUS");
      expect(recordOf(ledger, keyOf("escape"))).toBeUndefined();
      ledger.wait(READY_AFTER);
      expect(codeOf(ready(ledger, "Cert2", "escape"))).toBe("NOT_FOUND");
      expect(advanceEpoch(ledger)).toHaveLength(3);
    }
  });

  test("G-4 completing a rotation during the vote does not avoid removal", () => {
    const ledger = new TestChain();
    const id = openedBy(open(ledger, "Reg", { kind: "validator.remove", participant: ledger.id("Cert2") }));
    rotate(ledger, "Cert2", "escape");
    ledger.wait(READY_AFTER);
    ready(ledger, "Cert2", "escape");
    expect(has(advanceEpoch(ledger), keyOf("escape"))).toBe(true);
    for (const by of ["Reg2", "Cert"]) vote(ledger, by, id);
    ledger.wait(1n);
    expect(has(advanceEpoch(ledger), keyOf("escape"))).toBe(false);
    expect(currentSet(ledger)).toHaveLength(3);
  });
});

describe("rotating", () => {
  test("G-4 the new key replaces the old one in a single epoch change", () => {
    const ledger = new TestChain();
    expect(eventsOf(rotate(ledger, "Reg", "new"))).toEqual(["validator.admitted"]);
    ledger.wait(READY_AFTER);
    expect(ledger.wait(1n).nextValidators).toBeUndefined();
    expect(codeOf(ready(ledger, "Reg", "new"))).toBe("ok");
    const set = advanceEpoch(ledger);
    expect([has(set, keyOf("new")), has(set, validatorKey("Reg")), set.length]).toEqual([true, false, 4]);
    expect(recordOf(ledger, validatorKey("Reg"))).toBeUndefined();
    expect(recordOf(ledger, keyOf("new"))?.replaces).toBeUndefined();
  });

  test("G-4 attack: after 32 rotations in a row, a validator can rotate only once a week", () => {
    const ledger = new TestChain();
    let count = 0;
    const rotateAgain = () => {
      const code = codeOf(
        rotate(ledger, "Reg", `key ${count + 1}`, count === 0 ? undefined : keyOf(`key ${count}`)),
      );
      if (code !== "ok") return code;
      ledger.wait(READY_AFTER);
      ready(ledger, "Reg", `key ${++count}`);
      advanceEpoch(ledger);
      return code;
    };
    expect(Array.from({ length: 33 }, rotateAgain).indexOf("STILL_WAITING")).toBe(32);
    ledger.wait(7n * DAY);
    expect([rotateAgain(), rotateAgain()]).toEqual(["ok", "STILL_WAITING"]);
  });

  test("G-4 only the validator's participant can rotate, to one new, proven key at a time", () => {
    const ledger = new TestChain();
    expect(codeOf(rotate(ledger, "Ada", "new", validatorKey("Reg")))).toBe("NOT_YOURS");
    expect(codeOf(rotate(ledger, "Reg", "new", keyOf("nobody")))).toBe("NOT_FOUND");
    const proof = proofOf(ledger, "other", ledger.id("Reg"));
    const op = { kind: "validator.rotate", key: validatorKey("Reg"), newKey: keyOf("new"), proof } as const;
    expect(codeOf(ledger.send("Reg", op))).toBe("POSSESSION_UNPROVEN");
    expect(codeOf(rotate(ledger, "Reg", "Cy"))).toBe("KEY_USED");
    expect(codeOf(rotate(ledger, "Reg", "new"))).toBe("ok");
    expect(codeOf(rotate(ledger, "Reg", "newer"))).toBe("ALREADY_VALIDATOR");
    expect(codeOf(rotate(ledger, "Reg", "newer", keyOf("new")))).toBe("WRONG_STATUS");
  });

  test("G-4 a sole validator can rotate its key", () => {
    const ledger = new TestChain(validatedBy("Reg"));
    rotate(ledger, "Reg", "new");
    ledger.wait(READY_AFTER);
    ready(ledger, "Reg", "new");
    expect(advanceEpoch(ledger)).toEqual([keyOf("new")]);
  });
});

describe("suspended by evidence", () => {
  test("G-6 suspension drops a pending replacement key and prevents rotation", () => {
    const ledger = new TestChain();
    rotate(ledger, "Reg", "escape");
    ledger.wait(READY_AFTER);
    ready(ledger, "Reg", "escape");
    suspend(ledger, "Reg");
    expect(recordOf(ledger, keyOf("escape"))).toBeUndefined();
    expect(codeOf(rotate(ledger, "Reg", "another"))).toBe("WRONG_STATUS");
    expect(has(advanceEpoch(ledger), validatorKey("Reg"))).toBe(true);
    expect(ledger.wait(1n).suspended).toEqual([validatorKey("Reg")]);
  });

  test("G-6 a suspended validator can be voted back in with a new key", () => {
    const ledger = new TestChain();
    suspend(ledger, "Reg");
    const others = ["Reg2", "Cert", "Cert2"];
    expect(enact(ledger, addValidatorAction(ledger, "Reg", "second"), others)).toBe("EXECUTED");
    expect(codeOf(open(ledger, "Reg2", addValidatorAction(ledger, "Reg", "third")))).toBe(
      "ALREADY_VALIDATOR",
    );
    ledger.wait(READY_AFTER);
    ready(ledger, "Reg", "second");
    const set = advanceEpoch(ledger);
    expect([has(set, keyOf("second")), has(set, validatorKey("Reg")), set.length]).toEqual([true, false, 4]);
    expect(codeOf(open(ledger, "Reg", { kind: "currency.pause", currency: "EUR" }))).toBe("ok");
    expect(ledger.wait(1n).suspended).toEqual([]);
  });

  test("G-6 a suspended validator can be removed", () => {
    const ledger = new TestChain();
    suspend(ledger, "Reg");
    expect(remove(ledger, "Reg", ["Reg2", "Cert", "Cert2"])).toBe("EXECUTED");
    expect(advanceEpoch(ledger)).toHaveLength(3);
  });
});
