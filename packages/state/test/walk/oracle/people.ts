import type { Named } from "../../../src/engine/registry.ts";
import { show } from "./names.ts";

interface Person {
  readonly key: string;
  readonly cold: string | undefined;
  readonly lame: string | undefined;
  readonly previousKeyUntil: bigint;
  readonly status: "acts" | "SUSPENDED" | "CLOSED" | "fund";
}

/** What a key that came into the state is for. */
type Use =
  | { readonly kind: "person" | "machine" | "session"; readonly id: string }
  | { readonly kind: "none" };

/** Who acts for whom, and whose a key is (L-7), told by events alone. */
export class People {
  /** By standard: who decides about it. */
  readonly bodies = new Map<string, string>();
  private readonly uses = new Map<string, Use>();
  private readonly people = new Map<string, Person>();
  private readonly machines = new Map<string, { owner: string; key: string; acts: boolean }>();
  private readonly sessions = new Map<string, { of: string; until: bigint; isOver: boolean }>();
  /** By giver and receiver. */
  private readonly delegations = new Map<string, { accepted: boolean; until: bigint }>();

  /** A key that never sends. */
  addIdle(key: string): void {
    if (!this.uses.has(key)) this.uses.set(key, { kind: "none" });
  }

  add(id: string, key: string, cold: string | undefined): void {
    if (this.people.has(id)) return;
    this.people.set(id, { key, cold, lame: undefined, previousKeyUntil: 0n, status: "acts" });
    for (const it of [key, cold]) if (it !== undefined) this.uses.set(it, { kind: "person", id });
  }

  /** I-13: its key does nothing. */
  setFund(id: string): void {
    this.change(id, { status: "fund" });
  }

  /** I-5: suspension stops no cold key. */
  isCold(key: string): boolean {
    return this.payerOf(key)?.endsWith(" cold") === true;
  }

  isSuspended(id: string): boolean {
    return this.people.get(id)?.status === "SUSPENDED";
  }

  /** L-9: who pays for what this key sends, and which of its quotas. */
  payerOf(key: string): string | undefined {
    const owner = this.ownerOf(key);
    if (owner === undefined) return undefined;
    const kind = this.uses.get(key)?.kind;
    const person = this.people.get(owner);
    if (kind !== "person") return `${owner} ${kind}`;
    return `${owner} ${key === person?.key ? "present" : key === person?.cold ? "cold" : "lame"}`;
  }

  /** Whose key this is; nobody's if it acts no more. */
  ownerOf(key: string): string | undefined {
    const use = this.uses.get(key);
    if (use?.kind === "person") {
      const person = this.people.get(use.id);
      return person !== undefined &&
        person.status !== "fund" &&
        [person.key, person.cold, person.lame].includes(key)
        ? use.id
        : undefined;
    }
    if (use?.kind === "machine") {
      const machine = this.machines.get(use.id);
      return machine?.acts === true && machine.key === key ? machine.owner : undefined;
    }
    const session = use?.kind === "session" ? this.sessions.get(use.id) : undefined;
    return session?.isOver === false ? session.of : undefined;
  }

  /** L-8: the session or delegation by which this key acts. */
  scopeOf(key: string, actsFor: string | undefined): string | undefined {
    const use = this.uses.get(key);
    if (use?.kind === "session") return use.id;
    return use?.kind === "person" && actsFor !== undefined ? `${actsFor} ${use.id}` : undefined;
  }

  /** L-7: why nobody acts, if that is so. */
  refusal(key: string, actsFor: string | undefined, now: bigint): string | undefined {
    const use = this.uses.get(key);
    if (use === undefined) return actsFor === undefined ? undefined : "UNKNOWN_SENDER";
    if (use.kind === "none") return "UNKNOWN_SENDER";
    if (use.kind === "person") return this.refusalOfPerson(use.id, key, actsFor, now);
    if (actsFor !== undefined) return "NOT_DELEGATED";
    const owner = this.ownerOf(key);
    const session = this.sessions.get(use.id);
    const isOver = use.kind === "session" && (session === undefined || now > session.until);
    if (owner === undefined || isOver) return use.kind === "session" ? "SESSION_OVER" : "UNKNOWN_SENDER";
    return this.people.get(owner)?.status === "CLOSED" ? "CLOSED" : undefined;
  }

  private refusalOfPerson(
    id: string,
    key: string,
    actsFor: string | undefined,
    now: bigint,
  ): string | undefined {
    const person = this.people.get(id);
    const isLame = person?.lame === key && now <= person.previousKeyUntil;
    if (person === undefined || !(person.key === key || person.cold === key || isLame))
      return "UNKNOWN_SENDER";
    if (actsFor === undefined) {
      if (person.status === "fund") return "NOT_PERMITTED";
      return person.status === "CLOSED" ? "CLOSED" : undefined;
    }
    if (person.key !== key) return "NOT_DELEGATED";
    if (person.status !== "acts" && person.status !== "fund") return person.status;
    const delegation = this.delegations.get(`${actsFor} ${id}`);
    if (delegation?.accepted !== true || now > delegation.until) return "NOT_DELEGATED";
    return this.people.get(actsFor)?.status === "CLOSED" ? "CLOSED" : undefined;
  }

  private change(id: string, changes: Partial<Person>): void {
    const person = this.people.get(id);
    if (person !== undefined) this.people.set(id, { ...person, ...changes });
  }

  private endSessions(of: string): void {
    for (const it of this.sessions.values()) if (it.of === of) it.isOver = true;
  }

  previousKeyExpires(id: string): void {
    this.change(id, { lame: undefined });
  }

  note(event: Named, now: bigint, rotationObjection: bigint): void {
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
        return void this.uses.set(key, { kind: "person", id });
      case "participant.recoveryKeySet":
        return this.change(id, { cold: key });
      case "participant.recovered":
        this.change(id, { key, lame: undefined });
        return this.endSessions(id);
      case "participant.suspended":
        this.change(id, { status: "SUSPENDED" });
        return this.endSessions(id);
      case "participant.reinstated":
        return this.change(id, { status: "acts" });
      case "participant.closed":
        return this.change(id, { status: "CLOSED", lame: undefined });
      case "validator.admitted":
        return this.addIdle(key);
      case "standard.published":
        return void this.bodies.set(field("standard"), field("body"));
      default:
        this.noteSession(event);
        this.noteDelegation(event);
        return this.noteMachine(event);
    }
  }

  /** I-6: the one before may object for a while, unless one does so already. */
  private rotate(id: string, key: string, now: bigint, rotationObjection: bigint): void {
    const person = this.people.get(id);
    if (person === undefined) return;
    const isLame = person.lame !== undefined && now <= person.previousKeyUntil;
    const lame = isLame ? {} : { lame: person.key, previousKeyUntil: now + rotationObjection };
    this.uses.set(key, { kind: "person", id });
    this.change(id, { key, ...lame });
  }

  private noteSession(event: Named): void {
    const id = show(event["session"]);
    if (event.kind === "session.granted") {
      this.uses.set(show(event["key"]), { kind: "session", id });
      this.sessions.set(id, {
        of: show(event["grantor"]),
        until: BigInt(show(event["until"])),
        isOver: false,
      });
    }
    const session = this.sessions.get(id);
    if (session !== undefined && /^session.(?:revoked|expired)$/.test(event.kind)) session.isOver = true;
  }

  private noteDelegation(event: Named): void {
    const pair = `${show(event["from"])} ${show(event["to"])}`;
    if (event.kind === "delegation.offered")
      this.delegations.set(pair, { accepted: false, until: BigInt(show(event["until"])) });
    const delegation = this.delegations.get(pair);
    if (event.kind === "delegation.accepted" && delegation !== undefined) delegation.accepted = true;
    if (/^delegation.(?:revoked|expired)$/.test(event.kind)) this.delegations.delete(pair);
  }

  private noteMachine(event: Named): void {
    const id = show(event["machine"]);
    const key = show(event["key"]);
    if (event.kind === "machine.registered")
      this.machines.set(id, { owner: show(event["owner"]), key, acts: true });
    const machine = this.machines.get(id);
    if (machine === undefined) return;
    if (event.kind === "machine.registered" || event.kind === "machine.rotated") {
      machine.key = key;
      this.uses.set(key, { kind: "machine", id });
    }
    if (event.kind === "machine.accepted") machine.owner = show(event["to"]);
    if (event.kind === "machine.resumed") machine.acts = true;
    if (event.kind === "machine.suspended" || event.kind === "machine.retired") machine.acts = false;
  }
}
