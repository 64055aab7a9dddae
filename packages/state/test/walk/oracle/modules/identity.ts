import type { Named } from "../../../../src/engine/registry.ts";
import type { Op } from "../../../../src/modules/all.ts";
import { show } from "../encoding.ts";
import { StaffModel } from "./staff.ts";

interface ModelParticipant {
  readonly key: string;
  readonly recoveryKey: string | undefined;
  readonly previousKey: string | undefined;
  readonly previousKeyUntil: bigint;
  readonly status: "active" | "SUSPENDED" | "CLOSED" | "fund";
}

/** What a registered key belongs to. */
interface KeyOwner {
  readonly kind: "participant" | "machine" | "session" | "validator";
  readonly id: string;
}

/** L-7: tracks keys, sessions and delegations from events, and staff from operations too. */
export class IdentityModel {
  /** Maps each standard to its standards body. */
  readonly bodies = new Map<string, string>();
  private readonly keyOwners = new Map<string, KeyOwner>();
  private readonly participants = new Map<string, ModelParticipant>();
  private readonly machines = new Map<string, { owner: string; key: string; isActive: boolean }>();
  private readonly sessions = new Map<string, { grantor: string; until: bigint; isEnded: boolean }>();
  /** Keyed by grantor and delegate. */
  private readonly delegations = new Map<string, { accepted: boolean; until: bigint }>();
  readonly staff = new StaffModel();
  private readonly validatorKeys = new Set<string>();

  addValidatorKey(key: string, operator: string): void {
    if (!this.keyOwners.has(key)) this.keyOwners.set(key, { kind: "validator", id: operator });
    this.validatorKeys.add(key);
  }

  removeValidatorKey(key: string): void {
    this.validatorKeys.delete(key);
  }

  add(id: string, key: string, recoveryKey: string | undefined): void {
    if (this.participants.has(id)) return;
    this.participants.set(id, {
      key,
      recoveryKey,
      previousKey: undefined,
      previousKeyUntil: 0n,
      status: "active",
    });
    for (const it of [key, recoveryKey])
      if (it !== undefined) this.keyOwners.set(it, { kind: "participant", id });
  }

  /** I-13: the fund's key cannot act. */
  setFund(id: string): void {
    this.change(id, { status: "fund" });
  }

  /** I-5: a recovery key still works during a suspension. */
  isRecoveryKey(key: string): boolean {
    return this.payerOf(key)?.endsWith(" recovery") === true;
  }

  isSuspended(id: string): boolean {
    return this.participants.get(id)?.status === "SUSPENDED";
  }

  /** L-9: identifies the quota that this key's transactions are charged to. An inactive key has none. */
  payerOf(key: string): string | undefined {
    if (this.staff.isDevice(key)) return this.staff.payerOf(key);
    if (!this.keyOwners.has(key)) return "unregistered";
    const owner = this.ownerOf(key);
    if (owner === undefined) return undefined;
    const kind = this.keyOwners.get(key)?.kind;
    const person = this.participants.get(owner);
    if (kind !== "participant") return `${owner} ${kind}`;
    return `${owner} ${key === person?.key ? "current" : key === person?.recoveryKey ? "recovery" : "previous"}`;
  }

  /** The participant behind this key, or undefined if the key is no longer valid. */
  ownerOf(key: string): string | undefined {
    const use = this.keyOwners.get(key);
    if (use?.kind === "participant") {
      const person = this.participants.get(use.id);
      return person !== undefined &&
        person.status !== "fund" &&
        [person.key, person.recoveryKey, person.previousKey].includes(key)
        ? use.id
        : undefined;
    }
    if (use?.kind === "validator") return this.validatorKeys.has(key) ? use.id : undefined;
    if (use?.kind === "machine") {
      const machine = this.machines.get(use.id);
      return machine?.isActive === true && machine.key === key ? machine.owner : undefined;
    }
    const session = use?.kind === "session" ? this.sessions.get(use.id) : undefined;
    return session?.isEnded === false ? session.grantor : undefined;
  }

  /** L-8: the session or delegation that this key acts under. */
  scopeOf(key: string, actsFor: string | undefined): string | undefined {
    const use = this.keyOwners.get(key);
    if (use?.kind === "session") return use.id;
    return use?.kind === "participant" && actsFor !== undefined ? `${actsFor} ${use.id}` : undefined;
  }

  /** L-7: the expected refusal code for this sender, if any. */
  refusal(key: string, actsFor: string | undefined, now: bigint): string | undefined {
    if (this.staff.isDevice(key)) return this.staff.refusal(key, actsFor, now);
    const use = this.keyOwners.get(key);
    if (use === undefined) return actsFor === undefined ? undefined : "UNKNOWN_SENDER";
    if (use.kind === "participant") return this.refusalOfPerson(use.id, key, actsFor, now);
    // Staff can act for a company with a session, so the session itself is checked first.
    if (actsFor !== undefined)
      return (use.kind === "session" ? this.refusal(key, undefined, now) : undefined) ?? "NOT_DELEGATED";
    const owner = this.ownerOf(key);
    const session = this.sessions.get(use.id);
    const isEnded = use.kind === "session" && (session === undefined || now > session.until);
    if (owner === undefined || isEnded) return use.kind === "session" ? "SESSION_OVER" : "UNKNOWN_SENDER";
    return this.participants.get(owner)?.status === "CLOSED" ? "CLOSED" : undefined;
  }

  private refusalOfPerson(
    id: string,
    key: string,
    actsFor: string | undefined,
    now: bigint,
  ): string | undefined {
    const person = this.participants.get(id);
    const isPreviousKeyValid = person?.previousKey === key && now <= person.previousKeyUntil;
    if (person === undefined || !(person.key === key || person.recoveryKey === key || isPreviousKeyValid))
      return "UNKNOWN_SENDER";
    if (actsFor === undefined) {
      if (person.status === "fund") return "NOT_PERMITTED";
      return person.status === "CLOSED" ? "CLOSED" : undefined;
    }
    if (person.key !== key) return "NOT_DELEGATED";
    if (person.status !== "active" && person.status !== "fund") return person.status;
    const delegation = this.delegations.get(`${actsFor} ${id}`);
    if (delegation?.accepted !== true || this.staff.hasEnded(actsFor, id) || now > delegation.until)
      return "NOT_DELEGATED";
    return this.participants.get(actsFor)?.status === "CLOSED" ? "CLOSED" : undefined;
  }

  private change(id: string, changes: Partial<ModelParticipant>): void {
    const person = this.participants.get(id);
    if (person !== undefined) this.participants.set(id, { ...person, ...changes });
  }

  private endSessions(grantor: string): void {
    for (const it of this.sessions.values()) if (it.grantor === grantor) it.isEnded = true;
  }

  previousKeyExpires(id: string): void {
    this.change(id, { previousKey: undefined });
  }

  /** Call this with a successful transaction, before `observe` gets its events. */
  observeStaff(sender: string, company: string, ops: readonly Op[], events: readonly Named[]): void {
    const signer = this.keyOwners.get(sender)?.id ?? this.staff.accountOf(sender);
    const appointed = events.filter((it) => it.kind === "delegation.appointed").map((it) => show(it["to"]));
    for (const op of ops) {
      if (op.kind === "participant.rotate" && this.isRecoveryKey(sender)) this.staff.endAll(company);
      if (op.kind === "delegation.appoint")
        this.staff.appoint(company, appointed.shift() ?? "", signer === company ? undefined : signer, op);
      else this.staff.apply(company, op);
    }
  }

  observe(event: Named, now: bigint, rotationObjection: bigint): void {
    this.staff.observe(event);
    const field = (name: string) => show(event[name]);
    const id = field("participant");
    const key = field("key");
    switch (event.kind) {
      case "participant.registered":
        return this.add(id, key, undefined);
      case "participant.rotated":
        this.rotate(id, key, now, rotationObjection);
        return this.endSessions(id);
      case "participant.recoveryKeyPending":
      case "participant.recoveryStarted":
        return void this.keyOwners.set(key, { kind: "participant", id });
      case "participant.recoveryKeySet":
        return this.change(id, { recoveryKey: key });
      case "participant.recovered":
        this.change(id, { key, previousKey: undefined });
        return this.endSessions(id);
      case "participant.suspended":
        this.change(id, { status: "SUSPENDED" });
        return this.endSessions(id);
      case "participant.reinstated":
        return this.change(id, { status: "active" });
      case "participant.closed":
        return this.change(id, { status: "CLOSED", previousKey: undefined });
      case "validator.admitted":
        return this.addValidatorKey(key, id);
      case "validator.dropped":
        return this.removeValidatorKey(key);
      case "standard.published":
        return void this.bodies.set(field("standard"), field("body"));
      default:
        this.noteSession(event);
        this.noteDelegation(event);
        return this.noteMachine(event);
    }
  }

  /** I-6: the old key may object for a limited time, unless an earlier previous key still can. */
  private rotate(id: string, key: string, now: bigint, rotationObjection: bigint): void {
    const person = this.participants.get(id);
    if (person === undefined) return;
    const isPreviousKeyValid = person.previousKey !== undefined && now <= person.previousKeyUntil;
    const previousKey = isPreviousKeyValid
      ? {}
      : { previousKey: person.key, previousKeyUntil: now + rotationObjection };
    this.keyOwners.set(key, { kind: "participant", id });
    this.change(id, { key, ...previousKey });
  }

  private noteSession(event: Named): void {
    const id = show(event["session"]);
    if (event.kind === "session.granted") {
      this.keyOwners.set(show(event["key"]), { kind: "session", id });
      this.sessions.set(id, {
        grantor: show(event["grantor"]),
        until: BigInt(show(event["until"])),
        isEnded: false,
      });
    }
    const session = this.sessions.get(id);
    if (session !== undefined && /^session.(?:revoked|expired)$/.test(event.kind)) session.isEnded = true;
  }

  private noteDelegation(event: Named): void {
    const pair = `${show(event["from"])} ${show(event["to"])}`;
    if (event.kind === "delegation.offered")
      this.delegations.set(pair, { accepted: false, until: BigInt(show(event["until"])) });
    const delegation = this.delegations.get(pair);
    if (event.kind === "delegation.updated" && delegation !== undefined)
      delegation.until = BigInt(show(event["until"]));
    if (event.kind === "delegation.accepted" && delegation !== undefined) delegation.accepted = true;
    if (/^delegation.(?:revoked|expired)$/.test(event.kind)) this.delegations.delete(pair);
  }

  private noteMachine(event: Named): void {
    const id = show(event["machine"]);
    const key = show(event["key"]);
    if (event.kind === "machine.registered")
      this.machines.set(id, { owner: show(event["owner"]), key, isActive: true });
    const machine = this.machines.get(id);
    if (machine === undefined) return;
    if (event.kind === "machine.registered" || event.kind === "machine.rotated") {
      machine.key = key;
      this.keyOwners.set(key, { kind: "machine", id });
    }
    if (event.kind === "machine.accepted") machine.owner = show(event["to"]);
    if (event.kind === "machine.resumed") machine.isActive = true;
    if (event.kind === "machine.suspended" || event.kind === "machine.retired") machine.isActive = false;
  }
}
