import {
  addNanos,
  bytesToHex,
  DAY,
  Duration,
  equalBytes,
  Height,
  MINUTE,
  must,
  Prng,
  SECOND,
} from "@touchmark/core";
import { expect, test } from "vitest";
import type { Receipt } from "../../../src/engine/receipt.ts";
import type { Named } from "../../../src/engine/registry.ts";
import { readMembers } from "../../../src/engine/validators.ts";
import { type Action, type ActionKind, proposals } from "../../../src/records/governance.ts";
import type { Role } from "../../../src/records/identity.ts";
import { readAll } from "../../../src/store/store.ts";
import { governanceViolations } from "../../invariants/governance.ts";
import { genesisBodyOf } from "../../support/genesis.ts";
import type { Ledger } from "../../support/ledger.ts";
import { amount, expectMoneyConserved, fundedLedger } from "../../support/money.ts";
import { digestOf, keyOf } from "../../support/parties.ts";
import { addValidatorAction, currentSet, doubleVote, proofOf, validatorKey } from "./support.ts";

const PEOPLE = ["Reg", "Reg2", "Cert", "Cert2", "Ada", "Ben", "Mia"] as const;
const EXTRA: Readonly<Record<string, readonly Role[]>> = { Ada: ["certifier"], Ben: ["registrar"] };

/** Maps public keys back to their test names, so that the walk can sign with them. */
class Keys {
  private count = 0;
  readonly names = new Map<string, string>();

  constructor() {
    for (const name of PEOPLE) this.register(`validator of ${name}`);
  }

  private register(name: string): string {
    this.names.set(bytesToHex(keyOf(name)), name);
    return name;
  }

  fresh(): string {
    this.count++;
    return this.register(`node ${this.count}`);
  }
}

function hexOf(bytes: unknown): string {
  if (!(bytes instanceof Uint8Array)) throw new Error("bytes");
  return bytesToHex(bytes);
}

const QUORUM: readonly ActionKind[] = [
  "validator.add",
  "validator.remove",
  "params.set",
  "version.activate",
  "kind.withdraw",
  "kind.restore",
];

/** An independent tally built from events alone. It checks that every executed proposal had enough votes. */
class ReferenceTally {
  private readonly kinds = new Map<string, ActionKind>();
  private readonly votes = new Map<string, Map<string, boolean>>();
  private readonly holders = new Map<string, string>();
  private readonly suspended = new Set<string>();
  readonly faults: string[] = [];
  executed = 0;

  constructor(ledger: Ledger) {
    for (const name of ["Reg", "Reg2", "Cert", "Cert2"])
      this.holders.set(hexOf(validatorKey(name)), hexOf(ledger.id(name)));
  }

  record(receipts: readonly Receipt[], set: readonly string[]): void {
    for (const { events } of receipts) for (const it of events) this.recordEvent(it, set);
  }

  private votersOf(set: readonly string[]): Set<string> {
    return new Set(
      set.filter((key) => !this.suspended.has(key)).map((key) => must(this.holders.get(key), key)),
    );
  }

  private recordEvent(event: Named, set: readonly string[]): void {
    switch (event.kind) {
      case "validator.admitted":
        this.holders.set(hexOf(event["key"]), hexOf(event["participant"]));
        break;
      case "validator.suspended":
        this.suspended.add(hexOf(event["key"]));
        break;
      case "proposal.opened":
        this.kinds.set(hexOf(event["proposal"]), (event["action"] as Action).kind);
        this.votes.set(hexOf(event["proposal"]), new Map());
        break;
      case "proposal.voted":
        this.recordVote(event, this.votersOf(set));
        break;
      case "proposal.executed":
        this.checkExecution(hexOf(event["proposal"]), set);
        break;
      default:
    }
  }

  private recordVote(event: Named, voters: ReadonlySet<string>): void {
    const votes = must(this.votes.get(hexOf(event["proposal"])), "votes");
    for (const by of [...votes.keys()]) if (!voters.has(by)) votes.delete(by);
    if (!voters.has(hexOf(event["by"]))) this.faults.push("a participant without a vote voted");
    votes.set(hexOf(event["by"]), event["approves"] === true);
  }

  private checkExecution(id: string, set: readonly string[]): void {
    this.executed++;
    const voters = this.votersOf(set);
    const votes = must(this.votes.get(id), "votes");
    const approving = [...votes].filter(([by, approves]) => approves && voters.has(by)).length;
    const n = set.length;
    const faulty = Math.floor((n - 1) / 3);
    const isQuorum = QUORUM.includes(must(this.kinds.get(id), "kind"));
    const enough = isQuorum ? 2 * approving >= n + faulty + 1 : 2 * approving > n;
    if (!enough) this.faults.push(`${this.kinds.get(id)} was executed with ${approving} of ${n} votes`);
  }
}

function drawAction(prng: Prng, ledger: Ledger, keys: Keys): Action {
  const participant = ledger.id(prng.pick(PEOPLE));
  const days = Duration.of(BigInt(prng.between(0, 100)) * DAY);
  return prng.pick<() => Action>([
    () => addValidatorAction(ledger, prng.pick(PEOPLE), keys.fresh()),
    () => addValidatorAction(ledger, prng.pick(PEOPLE), keys.fresh()),
    () => addValidatorAction(ledger, prng.pick(PEOPLE), keys.fresh()),
    () => ({ kind: "validator.remove", participant }),
    () => ({
      kind: "params.set",
      parameter: prng.pick([7, 62, 90, 92, 141]),
      value: { kind: "duration", value: days },
    }),
    () => ({
      kind: "role.grant",
      participant,
      role: prng.pick(["certifier", "issuer", "maker"]),
      until: undefined,
    }),
    () => ({ kind: "role.withdraw", participant, role: prng.pick(["certifier", "issuer", "registrar"]) }),
    () => ({ kind: prng.pick(["currency.pause", "currency.resume"]), currency: "EUR" }),
    () => ({
      kind: prng.pick(["participant.suspend", "participant.reinstate", "participant.reinstate"]),
      participant: ledger.id(prng.pick(["Ada", "Mia", "Cert2"])),
    }),
    () => ({
      kind: "version.activate",
      version: prng.between(2, 5),
      height: Height.of(prng.between(1, 2_000)),
    }),
    () => ({
      kind: prng.pick(["kind.withdraw", "kind.restore"]),
      operation: prng.pick([501, 502, 520, 522, 1_000]),
    }),
    () => ({
      kind: "fund.spend",
      to: participant,
      currency: "EUR",
      amount: amount(prng.below(60)),
      digest: digestOf("why"),
    }),
    () => ({ kind: "fundBps", bps: prng.between(0, 2_500) }),
    () => ({
      kind: prng.pick(["arbiter.add", "arbiter.remove"]),
      participant: ledger.id(prng.pick(["Arb", "Backup", "Ada"])),
    }),
  ])();
}

interface Move {
  readonly by: string;
  readonly op: Named;
}

function drawOp(prng: Prng, ledger: Ledger, keys: Keys): Move {
  const open = [...readAll(ledger.store, proposals)].filter(([, it]) =>
    ["OPEN", "PASSED"].includes(it.status),
  );
  const members = readMembers(ledger.view);
  const member = prng.pick(members);
  const owner = PEOPLE.find((it) => equalBytes(ledger.id(it), member.participant)) ?? "Mia";
  // Usually sent by a validator, sometimes by any participant.
  const by = prng.chance(0.8) ? owner : prng.pick(PEOPLE);
  const draw = prng.below(100);
  if (open.length > 0 && draw < 55) {
    const [proposal] = prng.pick(open);
    const kind = prng.chance(0.1) ? "proposal.memberVote" : "proposal.vote";
    return { by, op: { kind, proposal, approves: prng.chance(0.9) } };
  }
  if (draw < 75) {
    const closesAt = addNanos(ledger.now, Duration.of(BigInt(prng.between(0, 15 * 24)) * 60n * MINUTE));
    return { by, op: { kind: "proposal.open", action: drawAction(prng, ledger, keys), closesAt } };
  }
  if (draw < 94) {
    const joiner = members.find((it) => it.status === "JOINING") ?? member;
    const holder = PEOPLE.find((it) => equalBytes(ledger.id(it), joiner.participant)) ?? by;
    return { by: prng.chance(0.9) ? holder : by, op: { kind: "validator.ready", key: joiner.key } };
  }
  if (draw < 98) {
    const key = keys.fresh();
    const proof = proofOf(ledger, key, ledger.id(by));
    return { by, op: { kind: "validator.rotate", key: member.key, newKey: keyOf(key), proof } };
  }
  // Suspend at most f validators. Beyond that, no proposal could pass.
  const canTolerateFault = members.length >= 4 && members.every((it) => it.suspendedAt === undefined);
  const signer = canTolerateFault ? must(keys.names.get(bytesToHex(member.key)), "a key's name") : "nobody";
  const votes = doubleVote(ledger, signer);
  return { by, op: { kind: "evidence.submit", proof: { kind: "votes", votes } } };
}

test.each([1, 2, 3, 4, 5, 6])(
  "G-1, G-2, G-4 the invariants hold and every executed proposal had enough votes (seed %i)",
  (seed) => {
    const prng = new Prng(seed);
    const keys = new Keys();
    const participants = genesisBodyOf().participants.map((it) => ({
      ...it,
      roles: EXTRA[it.name ?? ""] ?? it.roles,
    }));
    const ledger = fundedLedger({ Fund: 500 }, { genesis: { participants } });
    const count = new ReferenceTally(ledger);
    for (let i = 0; i < 400; i++) {
      const step = prng.chance(0.1)
        ? BigInt(prng.between(1, 4)) * DAY
        : BigInt(prng.between(1, 400)) * SECOND;
      const time = addNanos(ledger.now, Duration.of(step));
      if (prng.chance(0.12)) ledger.newEpoch();
      const { by, op } = drawOp(prng, ledger, keys);
      const { receipts } = ledger.block([{ by, ops: [op], time }]);
      const set = currentSet(ledger).map((it) => bytesToHex(it));
      count.record(receipts, set);
      expect(governanceViolations(ledger.store)).toEqual([]);
      expect(count.faults).toEqual([]);
      expectMoneyConserved(ledger);
    }
    const allReceipts = ledger.blocks.flatMap((it) => it.receipts);
    expect(allReceipts.filter((it) => it.kind === "timer" && it.refusal !== undefined)).toEqual([]);
    expect(count.executed).toBeGreaterThan(3);
  },
);
