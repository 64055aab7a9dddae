import { addNanos, DAY, Duration, HOUR, must, Nanos } from "@touchmark/core";
import {
  type Action,
  ESSENTIAL_OBJECTS,
  firstKeyBinding,
  openProposals,
  possessionDigest,
  proposals,
  readAll,
  SINGLETON_KEY,
  usageOf,
  validatorSet,
} from "@touchmark/engine";
import { describe, expect, test } from "vitest";
import { codeOf, eventsOf, TestChain } from "../../support/chain.ts";
import { genesisBodyOf } from "../../support/genesis.ts";
import { free, fundedLedger } from "../../support/money.ts";
import { digestOf, keyOf, signerOf } from "../../support/parties.ts";
import { registration } from "../identity/world.ts";
import {
  addValidatorAction,
  doubleVote,
  enact,
  open,
  openedBy,
  pass,
  proposalOf,
  READY_AFTER,
  ready,
  rotate,
  statusOf,
  validatedBy,
  vote,
} from "./support.ts";

const PAUSE: Action = { kind: "currency.pause", currency: "EUR" };
const WITHDRAW: Action = { kind: "kind.withdraw", operation: 520 };

function fundAction(ledger: TestChain): Action {
  const digest = digestOf("reasons");
  return { kind: "fund.spend", to: ledger.id("Ada"), currency: "EUR", amount: 40, digest } as Action;
}

describe("opening", () => {
  test("G-1 a new proposal is open and has the proposer's approval", () => {
    const ledger = new TestChain();
    const receipt = open(ledger, "Reg", WITHDRAW);
    expect(eventsOf(receipt)).toEqual(["proposal.opened", "proposal.voted"]);
    const { status, votes, proposer } = proposalOf(ledger, openedBy(receipt));
    expect([status, votes]).toEqual(["OPEN", [{ participant: proposer, approves: true }]]);
  });

  test("G-1 only validators can open or vote on proposals", () => {
    const ledger = new TestChain();
    expect(codeOf(open(ledger, "Ada", WITHDRAW))).toBe("NOT_A_VALIDATOR");
    const id = openedBy(open(ledger, "Reg", WITHDRAW));
    expect(codeOf(vote(ledger, "Ada", id))).toBe("NOT_A_VALIDATOR");
  });

  test("G-1 a validator can have one pending proposal per kind and target", () => {
    const ledger = new TestChain();
    open(ledger, "Reg", WITHDRAW);
    expect(codeOf(open(ledger, "Reg", WITHDRAW))).toBe("DUPLICATE");
    expect(codeOf(open(ledger, "Reg", { kind: "kind.withdraw", operation: 501 }))).toBe("ok");
  });

  test("G-1 closesAt must be in the future and within proposalTerm", () => {
    const ledger = new TestChain();
    const soon = addNanos(ledger.now, Duration.of(1_000_000_000n));
    expect(codeOf(open(ledger, "Reg", WITHDRAW, soon))).toBe("DEADLINE_PASSED");
    const term = Duration.of(14n * DAY + 1_000_000_000n);
    const late = addNanos(ledger.now, term);
    expect(codeOf(open(ledger, "Reg", WITHDRAW, Nanos.of(late + 1_000_000_001n)))).toBe(
      "DEADLINE_OUT_OF_BOUNDS",
    );
    const latest = addNanos(ledger.now, term);
    expect(codeOf(open(ledger, "Reg", WITHDRAW, latest))).toBe("ok");
  });

  test("G-1 an invalid action cannot be proposed, and the dry run changes no state", () => {
    const ledger = new TestChain();
    expect(codeOf(open(ledger, "Reg", { kind: "currency.resume", currency: "EUR" }))).toBe("WRONG_STATUS");
    expect(codeOf(open(ledger, "Reg", { kind: "currency.pause", currency: "USD" }))).toBe("NOT_FOUND");
    open(ledger, "Reg", addValidatorAction(ledger, "Ada", "x"));
    expect([...readAll(ledger.store, openProposals)]).toEqual([]);
    // Opening is only a dry run, so the operation is not withdrawn yet.
    open(ledger, "Reg", WITHDRAW);
    expect(
      codeOf(
        ledger.send("Ada", {
          kind: "evidence.submit",
          proof: { kind: "votes", votes: doubleVote(ledger, "x") },
        }),
      ),
    ).toBe("NOT_FOUND");
    expect(codeOf(open(ledger, "Reg2", { kind: "kind.restore", operation: 520 }))).toBe("WRONG_STATUS");
  });
});

test("G-1 open proposals count towards openObjectsMax until they close", () => {
  const cap = [{ number: 7, value: { kind: "number" as const, value: 100 } }];
  const ledger = new TestChain({ genesis: { parameters: cap } });
  const closesAt = addNanos(ledger.now, HOUR);
  const roles = ["registrar", "certifier", "standards", "arbiter", "issuer", "attestor"] as const;
  const ops = genesisBodyOf().participants.flatMap(({ name = "" }) =>
    roles.map((role) => {
      const action = { kind: "role.grant", participant: ledger.id(name), role, until: undefined };
      return { kind: "proposal.open", action, closesAt };
    }),
  );
  const codes = ops.map((op) => codeOf(ledger.sendAny({ by: "Reg", ops: [op] })));
  expect(codes.filter((it) => it === "ok")).toHaveLength(100 + ESSENTIAL_OBJECTS);
  expect(codes.at(-1)).toBe("TOO_MANY_OPEN");
  ledger.wait(HOUR);
  expect(usageOf(ledger.view, ledger.id("Reg")).openObjects).toBe(0);
});

describe("counting", () => {
  test("G-2 with 4 validators the third vote passes a proposal, and a timer executes it", () => {
    const ledger = new TestChain();
    const id = openedBy(open(ledger, "Reg", WITHDRAW));
    expect(eventsOf(vote(ledger, "Reg2", id))).toEqual(["proposal.voted"]);
    expect(eventsOf(vote(ledger, "Cert", id))).toEqual(["proposal.voted", "proposal.passed"]);
    const { receipts } = ledger.wait(1n);
    expect(receipts.flatMap(eventsOf)).toEqual(["kind.withdrawn", "proposal.executed"]);
    expect(statusOf(ledger, id)).toBe("EXECUTED");
    expect([...readAll(ledger.store, openProposals)]).toEqual([]);
  });

  test.each([
    [1, 1],
    [2, 2],
    [3, 2],
    [4, 3],
  ])("G-2 with %i validators a quorum proposal needs %i votes", (n, needed) => {
    const names = ["Reg", "Reg2", "Cert", "Cert2"].slice(0, n);
    const ledger = new TestChain(validatedBy(...names));
    const id = openedBy(open(ledger, "Reg", WITHDRAW));
    for (const by of names.slice(1, needed)) {
      expect(statusOf(ledger, id)).toBe("OPEN");
      vote(ledger, by, id);
    }
    expect(statusOf(ledger, id)).toBe("PASSED");
  });

  test("G-1 a repeated vote is refused, and a changed vote replaces the earlier one", () => {
    const ledger = new TestChain();
    const id = openedBy(open(ledger, "Reg", WITHDRAW));
    expect(codeOf(vote(ledger, "Reg", id))).toBe("DUPLICATE");
    vote(ledger, "Reg2", id);
    expect(codeOf(vote(ledger, "Reg2", id, false))).toBe("ok");
    expect(proposalOf(ledger, id).votes).toHaveLength(2);
    vote(ledger, "Cert", id);
    expect(statusOf(ledger, id)).toBe("OPEN");
  });

  test("G-1 a proposal that can no longer pass is rejected, and can be replaced in the same transaction", () => {
    const ledger = new TestChain();
    const junk: Action = { kind: "params.set", parameter: 62, value: { kind: "duration", value: DAY } };
    const id = openedBy(open(ledger, "Reg", junk));
    vote(ledger, "Reg2", id, false);
    const replacement: Action = { ...junk, value: { kind: "duration", value: Duration.of(60n * DAY) } };
    const closesAt = addNanos(ledger.now, DAY);
    const receipt = ledger.send(
      "Cert",
      { kind: "proposal.vote", proposal: id, approves: false },
      { kind: "proposal.open", action: replacement, closesAt },
    );
    expect(eventsOf(receipt)).toContain("proposal.rejected");
    expect([statusOf(ledger, id), statusOf(ledger, openedBy(receipt))]).toEqual(["REJECTED", "OPEN"]);
    expect(codeOf(vote(ledger, "Cert2", id))).toBe("WRONG_STATUS");
  });

  test("G-1 votes are accepted through closesAt and not after", () => {
    const ledger = new TestChain();
    const closesAt = addNanos(ledger.now, HOUR);
    const id = openedBy(open(ledger, "Reg", WITHDRAW, closesAt));
    const other = openedBy(open(ledger, "Reg", { kind: "kind.withdraw", operation: 501 }, closesAt));
    const cast = (by: string, time: Nanos, proposal = id) =>
      codeOf(ledger.sendAny({ by, time, ops: [{ kind: "proposal.vote", proposal, approves: true }] }));
    expect(cast("Reg2", closesAt)).toBe("ok");
    expect(cast("Cert", Nanos.of(closesAt + 1n))).toBe("WRONG_STATUS");
    expect([statusOf(ledger, id), statusOf(ledger, other)]).toEqual(["REJECTED", "REJECTED"]);
  });

  test("G-1 a late vote is refused even if the closing timer has not run", () => {
    const ledger = new TestChain({ blockTimersMax: 0 });
    const closesAt = addNanos(ledger.now, HOUR);
    const id = openedBy(open(ledger, "Reg", WITHDRAW, closesAt));
    const late = ledger.sendAny({
      by: "Reg2",
      time: Nanos.of(closesAt + 1n),
      ops: [{ kind: "proposal.vote", proposal: id, approves: true }],
    });
    expect(codeOf(late)).toBe("DEADLINE_PASSED");
  });

  test("G-1 a vote on an unknown proposal is refused", () => {
    const ledger = new TestChain();
    const id = openedBy(open(ledger, "Reg", WITHDRAW));
    const unknown = new Uint8Array(id).fill(1) as typeof id;
    expect(codeOf(vote(ledger, "Reg", unknown))).toBe("NOT_FOUND");
    expect(
      codeOf(ledger.send("Ada", { kind: "proposal.memberVote", proposal: unknown, approves: true })),
    ).toBe("NOT_FOUND");
  });
});

describe("changes to the validator set", () => {
  test("G-2 rotating a validator key does not give a second vote", () => {
    const ledger = new TestChain();
    const id = openedBy(open(ledger, "Reg", WITHDRAW));
    rotate(ledger, "Reg", "Reg's new key");
    ledger.wait(READY_AFTER);
    ready(ledger, "Reg", "Reg's new key");
    ledger.newEpoch();
    ledger.wait(1n);
    expect(codeOf(vote(ledger, "Reg", id))).toBe("DUPLICATE");
    vote(ledger, "Reg2", id);
    expect(statusOf(ledger, id)).toBe("OPEN");
  });

  test("G-2 a removed validator cannot vote, and its earlier vote is dropped", () => {
    const ledger = new TestChain();
    const id = openedBy(open(ledger, "Cert2", WITHDRAW));
    expect(enact(ledger, { kind: "validator.remove", participant: ledger.id("Cert2") })).toBe("EXECUTED");
    // It remains a validator until the epoch ends.
    expect(codeOf(vote(ledger, "Cert2", id, false))).toBe("ok");
    expect(codeOf(vote(ledger, "Cert2", id, true))).toBe("ok");
    ledger.newEpoch();
    ledger.wait(1n);
    expect(codeOf(vote(ledger, "Cert2", id, false))).toBe("NOT_A_VALIDATOR");
    // With n = 3 two votes are enough, and the removed validator's does not count.
    vote(ledger, "Reg", id);
    expect(statusOf(ledger, id)).toBe("OPEN");
    expect(proposalOf(ledger, id).votes).toHaveLength(1);
    vote(ledger, "Reg2", id);
    expect(statusOf(ledger, id)).toBe("PASSED");
  });

  test("G-2 a validator suspended by evidence loses its vote", () => {
    const ledger = new TestChain();
    const id = openedBy(open(ledger, "Cert2", WITHDRAW));
    const votes = doubleVote(ledger, "validator of Cert2");
    ledger.send("Ada", { kind: "evidence.submit", proof: { kind: "votes", votes } });
    expect(codeOf(vote(ledger, "Cert2", id, false))).toBe("NOT_A_VALIDATOR");
    expect(codeOf(open(ledger, "Cert2", PAUSE))).toBe("NOT_A_VALIDATOR");
    vote(ledger, "Reg", id);
    vote(ledger, "Reg2", id);
    expect(statusOf(ledger, id)).toBe("OPEN");
    vote(ledger, "Cert", id);
    expect(statusOf(ledger, id)).toBe("PASSED");
  });

  test("G-2 a proposal passed by a single validator fails once the set has grown to four", () => {
    const ledger = new TestChain(validatedBy("Reg"));
    const id = pass(ledger, { kind: "params.set", parameter: 62, value: { kind: "duration", value: DAY } }, [
      "Reg",
    ]);
    expect(statusOf(ledger, id)).toBe("PASSED");
    for (const [i, name] of ["Reg2", "Cert", "Cert2"].entries()) {
      const key = `new ${name}`;
      expect(
        enact(ledger, addValidatorAction(ledger, name, key), ["Reg", "Reg2", "Cert"].slice(0, i + 1)),
      ).toBe("EXECUTED");
      ledger.wait(READY_AFTER);
      expect(codeOf(ready(ledger, name, key))).toBe("ok");
      ledger.newEpoch();
      ledger.wait(1n);
    }
    expect(must(ledger.view.get(validatorSet, SINGLETON_KEY), "set").current).toHaveLength(4);
    const { receipts } = ledger.wait(7n * DAY);
    expect(receipts.flatMap((it) => it.events)).toContainEqual({
      kind: "proposal.failed",
      proposal: id,
      code: "NOT_ENOUGH_VOTES",
    });
    expect(statusOf(ledger, id)).toBe("FAILED");
  });

  test("G-2 a new validator's vote counts for a proposal that has already passed", () => {
    const ledger = new TestChain(validatedBy("Reg"));
    const id = pass(ledger, { kind: "params.set", parameter: 62, value: { kind: "duration", value: DAY } }, [
      "Reg",
    ]);
    enact(ledger, addValidatorAction(ledger, "Reg2", "new Reg2"), ["Reg"]);
    ledger.wait(READY_AFTER);
    ready(ledger, "Reg2", "new Reg2");
    ledger.newEpoch();
    ledger.wait(1n);
    expect(codeOf(vote(ledger, "Reg2", id))).toBe("ok");
    ledger.wait(7n * DAY);
    expect(statusOf(ledger, id)).toBe("EXECUTED");
  });

  test("G-2 changing a vote during the delay can make a passed proposal fail", () => {
    const ledger = new TestChain();
    const id = pass(ledger, PAUSE);
    vote(ledger, "Reg2", id, false);
    ledger.wait(DAY);
    expect(statusOf(ledger, id)).toBe("FAILED");
  });

  test("G-2 a proposal can pass at closesAt because the set has shrunk", () => {
    const ledger = new TestChain();
    const closesAt = addNanos(ledger.now, HOUR);
    const id = openedBy(open(ledger, "Reg", WITHDRAW, closesAt));
    vote(ledger, "Reg2", id);
    enact(ledger, { kind: "validator.remove", participant: ledger.id("Cert2") });
    ledger.newEpoch();
    ledger.wait(1n);
    expect(statusOf(ledger, id)).toBe("OPEN");
    ledger.wait(HOUR);
    expect(statusOf(ledger, id)).toBe("EXECUTED");
  });
});

describe("members", () => {
  function memberVote(ledger: TestChain, by: string, id: ReturnType<typeof openedBy>, approves: boolean) {
    return codeOf(ledger.send(by, { kind: "proposal.memberVote", proposal: id, approves }));
  }

  test("G-3 a majority of member votes vetoes a fund payment", () => {
    const ledger = fundedLedger({ Fund: 100 });
    const id = pass(ledger, fundAction(ledger));
    expect(memberVote(ledger, "Ada", id, true)).toBe("ok");
    expect(memberVote(ledger, "Ben", id, false)).toBe("ok");
    expect(memberVote(ledger, "Mia", id, false)).toBe("ok");
    const { receipts } = ledger.wait(3n * DAY);
    expect(receipts.flatMap(eventsOf)).toContain("proposal.vetoed");
    expect([statusOf(ledger, id), free(ledger, "Fund")]).toEqual(["VETOED", 100]);
  });

  test("G-3 one operator cannot veto a payment when the members abstain", () => {
    const ledger = fundedLedger({ Fund: 100 });
    const id = pass(ledger, fundAction(ledger));
    expect(memberVote(ledger, "Cert2", id, false)).toBe("ok");
    ledger.wait(3n * DAY);
    expect(statusOf(ledger, id)).toBe("EXECUTED");
  });

  test("G-3 a tied member vote does not veto", () => {
    const ledger = fundedLedger({ Fund: 100 });
    const id = pass(ledger, fundAction(ledger));
    for (const name of ["Ada", "Cy"]) expect(memberVote(ledger, name, id, true)).toBe("ok");
    for (const name of ["Ben", "Mia"]) expect(memberVote(ledger, name, id, false)).toBe("ok");
    ledger.wait(3n * DAY);
    expect([statusOf(ledger, id), free(ledger, "Fund"), free(ledger, "Ada")]).toEqual(["EXECUTED", 60, 40]);
  });

  test("G-3 a member votes once, and only on actions that can be vetoed", () => {
    const ledger = fundedLedger({ Fund: 100 });
    const id = pass(ledger, fundAction(ledger));
    memberVote(ledger, "Ben", id, false);
    expect(memberVote(ledger, "Ben", id, false)).toBe("DUPLICATE");
    expect(memberVote(ledger, "Ben", id, true)).toBe("DUPLICATE");
    const other = pass(ledger, PAUSE);
    expect(memberVote(ledger, "Ben", other, false)).toBe("NOT_VETOABLE");
  });

  test("G-3 accounts of one legal entity share a vote, and unverified accounts have none", () => {
    const cast = genesisBodyOf().participants.map((it) =>
      it.name === "Mia" ? { ...it, legalDigest: digestOf("register entry of Ben") } : it,
    );
    const selfRegistration = [{ number: 6, value: { kind: "number" as const, value: 1 } }];
    const ledger = fundedLedger(
      { Fund: 100 },
      { genesis: { participants: cast, parameters: selfRegistration } },
    );
    const id = pass(ledger, fundAction(ledger));
    expect(memberVote(ledger, "Ben", id, false)).toBe("ok");
    expect(memberVote(ledger, "Mia", id, false)).toBe("DUPLICATE");
    const legalDigest = digestOf("register entry of Newcomer");
    const proof = signerOf("Newcomer").sign(
      possessionDigest(
        ledger.chain,
        "participant",
        keyOf("Newcomer"),
        firstKeyBinding({ legalDigest, name: undefined, country: "DE" }, undefined),
      ),
    );
    const register = {
      kind: "participant.register",
      key: keyOf("Newcomer"),
      legalDigest,
      name: undefined,
      country: "DE",
      proof,
    };
    expect(codeOf(ledger.sendAny({ by: "Newcomer", ops: [register] }))).toBe("ok");
    expect(memberVote(ledger, "Newcomer", id, true)).toBe("NOT_VERIFIED");
  });

  test("G-3 suspended members can still veto", () => {
    const ledger = fundedLedger({ Fund: 100 });
    const id = pass(ledger, fundAction(ledger));
    expect(enact(ledger, { kind: "participant.suspend", participant: ledger.id("Ben") })).toBe("EXECUTED");
    for (const name of ["Ben", "Mia"]) expect(memberVote(ledger, name, id, false)).toBe("ok");
    ledger.wait(3n * DAY);
    expect(statusOf(ledger, id)).toBe("VETOED");
  });

  test("G-3 a participant verified after the proposal opened cannot vote on it", () => {
    const ledger = fundedLedger({ Fund: 100 });
    const nia = registration(ledger, "Nia", "Reg");
    const [before, max] = [registration(ledger, "Ned", "Reg"), registration(ledger, "Max II", "Reg")];
    expect(codeOf(ledger.send("Reg", before))).toBe("ok");
    const closesAt = addNanos(ledger.now, DAY);
    const opening = { kind: "proposal.open", action: fundAction(ledger), closesAt } as const;
    // This includes a participant registered in the same transaction.
    const id = openedBy(ledger.send("Reg", max, opening));
    expect(codeOf(ledger.send("Reg", nia))).toBe("ok");
    expect(memberVote(ledger, "Max II", id, true)).toBe("MEMBER_TOO_NEW");
    expect(memberVote(ledger, "Nia", id, true)).toBe("MEMBER_TOO_NEW");
    expect(memberVote(ledger, "Ned", id, true)).toBe("ok");
  });

  test("G-3 members can vote through the execution time", () => {
    const ledger = fundedLedger({ Fund: 100 });
    const id = pass(ledger, fundAction(ledger));
    const at = must(proposalOf(ledger, id).executesAt, "a time");
    memberVote(ledger, "Ada", id, false);
    const op = { kind: "proposal.memberVote", proposal: id, approves: false };
    expect(codeOf(ledger.sendAny({ by: "Ben", time: at, ops: [op] }))).toBe("ok");
    expect(statusOf(ledger, id)).toBe("VETOED");
    expect(codeOf(ledger.sendAny({ by: "Mia", time: Nanos.of(at + 1n), ops: [op] }))).toBe("WRONG_STATUS");
  });
});

test("G-1 an action that is no longer valid at execution fails and changes nothing", () => {
  const ledger = fundedLedger({ Fund: 100 });
  const spend = pass(ledger, fundAction(ledger));
  const other = pass(ledger, { ...fundAction(ledger), to: ledger.id("Ben"), amount: 70 } as Action);
  const { receipts } = ledger.wait(3n * DAY);
  expect(receipts.map((it) => it.refusal)).toEqual([undefined, undefined]);
  expect([statusOf(ledger, spend), statusOf(ledger, other)]).toEqual(["EXECUTED", "FAILED"]);
  expect([free(ledger, "Ada"), free(ledger, "Ben"), free(ledger, "Fund")]).toEqual([40, 0, 60]);
  expect([...readAll(ledger.store, openProposals)]).toEqual([]);
  expect([...readAll(ledger.store, proposals)]).toHaveLength(2);
});
