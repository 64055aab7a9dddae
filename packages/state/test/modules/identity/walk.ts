import { equalBytes, type Id, isRejection, must, Nanos, Prng, toId } from "@touchmark/core";
import { resolveActor } from "../../../src/engine/actor.ts";
import type { Op } from "../../../src/modules/all.ts";
import { consentDigest } from "../../../src/modules/identity/participants.ts";
import { delegations, keys, machines, participants, ROLES, sessions } from "../../../src/records/identity.ts";
import { readAll } from "../../../src/store/store.ts";
import { identityViolations } from "../../invariants/identity.ts";
import { codeOf, Ledger } from "../../support/ledger.ts";
import { digestOf, keyOf, signerOf } from "../../support/parties.ts";
import {
  later,
  machineRegistration,
  newKey,
  proofOf,
  recoveryKey,
  registration,
  rotation,
  sessionGrant,
} from "./world.ts";

const SECOND = 1_000_000_000n;
const HOUR = 3_600n * SECOND;
const DAY = 24n * HOUR;
/** Time between steps. Values are repeated to weight them. */
const TIME_STEPS = [
  ...Array.from({ length: 60 }, () => SECOND),
  ...Array.from({ length: 20 }, () => 5n * HOUR),
  ...Array.from({ length: 14 }, () => DAY),
  ...[3n * DAY, 3n * DAY, 3n * DAY, 8n * DAY, 8n * DAY, 31n * DAY],
];
const PEOPLE_MAX = 12;
const FOUNDERS = ["Reg", "Reg2", "Mia", "Max"];

type Kind = Op["kind"];

/**
 * A random walk over the identity module. Current, previous, recovery, retired and unknown keys send every
 * operation, sometimes with the wrong proof, and the invariants are checked along the way.
 */
export class Walk {
  readonly ledger: Ledger;
  /** The number of times each operation had each result code. */
  readonly counts = new Map<string, number>();
  private readonly prng: Prng;
  private readonly names: string[] = [...FOUNDERS, "Reg", "Reg2"];
  private readonly people: Id<"acct">[];
  private readonly machines: Id<"mach">[] = [];
  private readonly sessions: Id<"sess">[] = [];
  private readonly credentials: Id<"cred">[] = [];
  /** The first holder seen for each key. `dead` lists the keys that once acted and no longer can. */
  private readonly owners = new Map<string, string>();
  private readonly dead = new Set<string>();
  private keyCount = 0;
  private steps = 0;

  constructor(seed: number) {
    this.prng = new Prng(seed);
    const parameters = [{ number: 6, value: { kind: "number", value: 1 } as const }];
    this.ledger = new Ledger({ genesis: { parameters } });
    this.people = FOUNDERS.map((name) => this.ledger.id(name));
  }

  private pick<T>(items: readonly T[]): T {
    return must(items[this.prng.below(items.length)], "a random item");
  }

  private chance(percent: number): boolean {
    return this.prng.below(100) < percent;
  }

  private newName(): string {
    if (this.chance(10)) return this.pick(this.names);
    const name = `key ${this.keyCount++}`;
    this.names.push(name);
    return name;
  }

  /** The participant that holds this key, or a random one if it is not a participant key. */
  private holderOf(name: string): Id<"acct"> {
    const record = this.ledger.view.get(keys, keyOf(name));
    return record?.kind === "participant" ? record.id : this.pick(this.people);
  }

  /** Applies one block with one transaction and returns any violations. */
  step(): readonly string[] {
    const { ledger } = this;
    const [by, op] = this.randomMove();
    this.steps++;
    const time = later(ledger, this.pick(TIME_STEPS));
    const receipt = ledger.sendAny({ by, ops: [op], time });
    const outcome = `${op.kind} ${codeOf(receipt)}`;
    this.counts.set(outcome, (this.counts.get(outcome) ?? 0) + 1);
    for (const event of receipt.events) this.recordCreatedId(event);
    const timers = must(ledger.blocks.at(-1), "a block").receipts.filter((it) => it.kind === "timer");
    for (const { timer } of timers) this.counts.set(timer.kind, (this.counts.get(timer.kind) ?? 0) + 1);
    const refused = timers.filter((it) => it.refusal !== undefined);
    const timerViolations = refused.map((it) => `timer ${it.timer.kind} was refused: ${codeOf(it)}`);
    // A full scan costs more than a block, and violations persist, so scan every fifth step.
    if (this.steps % 5 !== 0) return timerViolations;
    return [
      ...timerViolations,
      ...identityViolations(ledger.store, ledger.registry),
      ...this.keyViolations(),
    ];
  }

  private recordCreatedId(event: Readonly<Record<string, unknown>> & { readonly kind: string }): void {
    const idOf = (field: string) => {
      const value = event[field];
      return value instanceof Uint8Array ? value : new Uint8Array(20);
    };
    if (event.kind === "participant.registered") this.people.push(toId("acct", idOf("participant")));
    if (event.kind === "machine.registered") this.machines.push(toId("mach", idOf("machine")));
    if (event.kind === "session.granted") this.sessions.push(toId("sess", idOf("session")));
    if (event.kind === "credential.issued") this.credentials.push(toId("cred", idOf("credential")));
  }

  /** L-7: a key never changes holder, and a key that stopped acting never acts again. */
  private keyViolations(): readonly string[] {
    const { ledger } = this;
    const found: string[] = [];
    for (const name of new Set(this.names)) {
      const record = ledger.view.get(keys, keyOf(name));
      if (record === undefined) continue;
      const owner = `${record.kind} ${Buffer.from(record.id).toString("hex")}`;
      if ((this.owners.get(name) ?? owner) !== owner) found.push(`${name} changed holder`);
      this.owners.set(name, owner);
      // A machine's key stops acting during a suspension and may resume.
      if (record.kind === "machine") continue;
      const actor = resolveActor(ledger.view, ledger.now, keyOf(name), undefined);
      const canAct = !isRejection(actor) && actor.via !== "previous" && actor.via !== "recovery";
      if (canAct && this.dead.has(name)) found.push(`${name} can act again after it was retired`);
      if (!canAct && this.owners.has(`${name} acted`)) this.dead.add(name);
      if (canAct) this.owners.set(`${name} acted`, owner);
    }
    return found;
  }

  /** Usually sent by a current key, sometimes by a previous, recovery, retired or unknown one. */
  private randomMove(): readonly [by: string, op: Op] {
    const anyone = this.chance(70) ? this.nameOf(this.pick(this.people)) : this.pick(this.names);
    const registrar = this.chance(80) ? this.nameOf(this.pick(this.people.slice(0, 2))) : anyone;
    const moves: readonly (() => readonly [by: string, op: Op])[] = [
      () => [registrar, this.registrationOp(registrar)],
      () => [anyone, this.registrationOp(anyone)],
      () => [registrar, this.registrarOp()],
      () => [registrar, this.registrarOp()],
      () => [registrar, this.registrarOp()],
      () => [registrar, this.registrarOp()],
      () => [registrar, this.registrarOp()],
      () => [anyone, this.affiliationOp(anyone)],
      () => [anyone, this.ownKeyOp(anyone)],
      () => [anyone, this.machineOp(anyone)],
      () => [anyone, this.machineOp(anyone)],
      () => [anyone, this.machineRegistration(anyone)],
      () => [anyone, this.sessionOp(anyone)],
      () => [anyone, this.delegationOp(anyone)],
      () => this.objection(),
      () => this.response() ?? [anyone, this.machineOp(anyone)],
      () => this.response() ?? [anyone, this.sessionOp(anyone)],
      () => this.selfRegistration(),
      () => [registrar, this.credentialOp()],
    ];
    return this.pick(moves)();
  }

  /** The name of the participant's current key. */
  private nameOf(id: Id<"acct">): string {
    const key = this.ledger.view.get(participants, id)?.key;
    return (
      this.names.find((name) => key !== undefined && equalBytes(keyOf(name), key)) ?? this.pick(this.names)
    );
  }

  /** Picks an existing id, preferring those for which `isOwn` holds. */
  private ownId<K extends "mach" | "sess">(
    kind: K,
    ids: readonly Id<K>[],
    isOwn: (id: Id<K>) => boolean,
  ): Id<K> {
    const own = ids.filter(isOwn);
    if (own.length > 0 && this.chance(85)) return this.pick(own);
    return ids.length === 0 ? toId(kind, new Uint8Array(20)) : this.pick(ids);
  }

  private registrationOp(by: string): Op {
    if (this.people.length < PEOPLE_MAX && this.chance(70))
      return registrationBy(this.ledger, this.newName(), this.holderOf(by));
    return this.chance(30)
      ? { kind: "participant.close" }
      : rotation(this.ledger, this.pick(this.people), by);
  }

  private selfRegistration(): readonly [by: string, op: Op] {
    if (this.people.length >= PEOPLE_MAX) return [this.pick(this.names), { kind: "participant.close" }];
    const by = this.newName();
    return [by, registration(this.ledger, by, undefined)];
  }

  private affiliationOp(by: string): Op {
    const [requester, other] = [this.holderOf(by), this.pick(this.people)];
    const until = later(this.ledger, 4n * DAY);
    const signer = signerOf(this.chance(80) ? this.nameOf(other) : by);
    const signature = signer.sign(consentDigest(this.ledger.chain, requester, other, until));
    return {
      kind: "participant.affiliate",
      participant: requester,
      other,
      consent: this.chance(80) ? { until, signature } : undefined,
    };
  }

  private ownKeyOp(by: string): Op {
    const account = this.holderOf(by);
    if (this.chance(50)) return rotation(this.ledger, account, this.newName());
    return recoveryKey(this.ledger, account, this.newName());
  }

  /** Prefers a participant that has something to object to, and signs with any of its keys. */
  private objection(): readonly [by: string, op: Op] {
    const pending = this.people.filter((other) => {
      const record = this.ledger.view.get(participants, other);
      return record?.recovery !== undefined || record?.pendingRecoveryKey !== undefined;
    });
    const id = this.pick(pending.length > 0 ? pending : this.people);
    const it = this.ledger.view.get(participants, id);
    const own = [it?.key, it?.previousKey, it?.recoveryKey].filter((key) => key !== undefined);
    const by = this.names.find((name) => own.length > 0 && equalBytes(keyOf(name), this.pick(own)));
    const to = it?.recovery === undefined || this.chance(10) ? "recoveryKey" : "recovery";
    return [by ?? this.nameOf(id), { kind: "participant.object", to }];
  }

  /** Responds to something pending: a machine offer, a delegation, a suspended machine or a new session. */
  private response(): readonly [by: string, op: Op] | undefined {
    const { view, store } = this.ledger;
    for (const machine of this.machines.filter(() => this.chance(30))) {
      const { offer, owner, status } = must(view.get(machines, machine), "a machine");
      if (offer !== undefined) {
        return this.chance(50)
          ? [this.nameOf(offer), { kind: "machine.accept", machine }]
          : [this.nameOf(owner), { kind: "machine.rescind", machine }];
      }
      if (status === "SUSPENDED") return [this.nameOf(owner), { kind: "machine.resume", machine }];
    }
    for (const [{ from, to }, { id, accepted }] of readAll(store, delegations)) {
      if (!accepted) return [this.nameOf(to), { kind: "delegation.accept", from, delegation: id }];
      if (this.chance(30)) return [this.nameOf(from), { kind: "delegation.revoke", from, to }];
    }
    const session = this.sessions.at(-1);
    const grantor = session && view.get(sessions, session)?.grantor;
    return session && grantor && this.chance(20)
      ? [this.nameOf(grantor), { kind: "session.revoke", session }]
      : undefined;
  }

  private registrarOp(): Op {
    const status = this.pick(["VERIFIED", "VERIFIED", "UNVERIFIED", "SUSPENDED"] as const);
    const candidates = this.people.filter((id) => this.ledger.view.get(participants, id)?.status === status);
    const participant = this.pick(candidates.length > 0 ? candidates : this.people);
    const kind = this.pick([
      "verify",
      "grant",
      "withdraw",
      "suspend",
      "reinstate",
      "recover",
      "recoverSecond",
    ] as const);
    const [affiliate] = this.ledger.view.get(participants, participant)?.affiliates ?? [];
    if (affiliate !== undefined && this.chance(30))
      return { kind: "participant.separate", participant, other: affiliate };
    if (status === "UNVERIFIED" && this.chance(80)) return { kind: "participant.verify", participant };
    if (status === "SUSPENDED" && this.chance(50)) return { kind: "participant.reinstate", participant };
    if (kind === "grant") {
      const until = this.chance(50) ? later(this.ledger, 10n * DAY) : undefined;
      return { kind: "participant.grant", participant, role: this.pick(ROLES), until };
    }
    if (kind === "withdraw") {
      const roles = this.ledger.view.get(participants, participant)?.roles.map((it) => it.role) ?? [];
      return { kind: "participant.withdraw", participant, role: this.pick([...roles, ...roles, "maker"]) };
    }
    if (kind === "recover") {
      return {
        kind: "participant.recover",
        participant,
        ...newKey(this.ledger, participant, this.newName()),
      };
    }
    if (kind === "recoverSecond") {
      // Prefer a participant whose recovery needs confirmation.
      const waiting = this.people.filter((id) => this.ledger.view.get(participants, id)?.recovery);
      const chosen = waiting.length > 0 ? this.pick(waiting) : participant;
      const key = this.ledger.view.get(participants, chosen)?.recovery?.key ?? keyOf("nobody's");
      return { kind: "participant.recoverSecond", participant: chosen, key };
    }
    return { kind: `participant.${kind}`, participant };
  }

  private machineRegistration(by: string): Op {
    const key = this.newName();
    const owner = this.holderOf(by);
    const proof = proofOf(this.ledger, "machine", key, owner);
    const isOwn = (id: Id<"mach">) => {
      const holder = this.ledger.view.get(machines, id)?.owner;
      return holder !== undefined && equalBytes(holder, owner);
    };
    const parent = this.chance(30) ? this.ownId("mach", this.machines, isOwn) : undefined;
    return { ...machineRegistration(this.ledger, "Mia", key), proof, parent };
  }

  private machineOp(by: string): Op {
    const kinds = ["update", "rotate", "suspend", "resume", "retire", "offer", "accept", "rescind"] as const;
    const kind = this.pick(kinds);
    const actor = this.holderOf(by);
    const machine = this.ownId("mach", this.machines, (id) => {
      const it = this.ledger.view.get(machines, id);
      const holder = kind === "accept" ? it?.offer : it?.owner;
      return holder !== undefined && equalBytes(holder, actor) && it?.status !== "RETIRED";
    });
    if (kind === "update") return { kind: "machine.update", machine, site: "Hall 3", region: "", tags: [] };
    if (kind === "offer") return { kind: "machine.offer", machine, to: this.pick(this.people.slice(0, 4)) };
    if (kind !== "rotate") return { kind: `machine.${kind}`, machine };
    const key = this.newName();
    const proof = proofOf(this.ledger, "machine", key, actor);
    return { kind: "machine.rotate", machine, key: keyOf(key), proof };
  }

  private sessionOp(by: string): Op {
    const grantor = this.holderOf(by);
    if (this.chance(55)) {
      const duration = this.pick([4n * DAY, 20n * DAY, 85n * DAY, 95n * DAY]);
      return sessionGrant(this.ledger, grantor, this.newName(), duration);
    }
    const isOwn = (id: Id<"sess">) => {
      const holder = this.ledger.view.get(sessions, id)?.grantor;
      return holder !== undefined && equalBytes(holder, grantor);
    };
    return { kind: "session.revoke", session: this.ownId("sess", this.sessions, isOwn) };
  }

  private delegationOp(by: string): Op {
    const actor = this.holderOf(by);
    const existing = [...readAll(this.ledger.store, delegations)].map(([pair, it]) => ({
      ...pair,
      id: it.id,
      accepted: it.accepted,
    }));
    const own = existing.filter((it) => equalBytes(it.to, actor) && !it.accepted);
    const kind = this.pick(["offer", "accept", "accept", "revoke"] as const);
    if (kind === "offer" || existing.length === 0) {
      const { ops, objects, limits, until } = sessionGrant(
        this.ledger,
        actor,
        by,
        this.pick([40n * DAY, 95n * DAY]),
      );
      return { kind: "delegation.offer", to: this.pick(this.people), ops, objects, limits, until };
    }
    const { from, to, id } = this.pick(own.length > 0 && this.chance(85) ? own : existing);
    return kind === "revoke"
      ? { kind: "delegation.revoke", from, to }
      : { kind: "delegation.accept", from, delegation: id };
  }

  private credentialOp(): Op {
    if (this.chance(40) && this.credentials.length > 0) {
      return { kind: "credential.revoke", credential: this.pick(this.credentials) };
    }
    const until = this.chance(50) ? Nanos.of(this.ledger.now + 20n * DAY) : undefined;
    const digest = digestOf("document");
    return { kind: "credential.issue", subject: this.pick(this.people), type: "any", digest, until };
  }

  /** The number of times this operation had this result code. */
  count(kind: Kind, code: string): number {
    return this.counts.get(`${kind} ${code}`) ?? 0;
  }
}

/** A registration whose proof is bound to this registrar. */
function registrationBy(ledger: Ledger, name: string, registrar: Id<"acct">) {
  const op = registration(ledger, name, undefined);
  const binding = Uint8Array.from([...op.legalDigest, ...registrar]);
  return { ...op, proof: proofOf(ledger, "participant", name, binding) };
}
