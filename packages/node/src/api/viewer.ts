/** N-173: decides which state entries and events a request may read. */
import type { Id, Nanos } from "@touchmark/core";
import {
  allows,
  type Keyspace,
  type Member,
  type Named,
  registry,
  type StateView,
  type Visibility,
} from "@touchmark/state";
import type { AccessMode, Caller } from "./caller.ts";

const EVENT_VISIBILITY = new Map(registry.events.map((it) => [it.name, it.visibility]));

/** The latest state and time. Access is always decided against them, also for past records and events. */
interface Present {
  readonly state: StateView;
  now(): Nanos;
}

export class Viewer {
  /** True for the operator, and for every caller in public mode. */
  readonly seesEverything: boolean;
  /** The signed-in participant, if any. */
  readonly participant: Id<"acct"> | undefined;
  private readonly present: Present;

  constructor(mode: AccessMode, caller: Caller, present: Present) {
    this.seesEverything = mode === "public" || caller.kind === "operator";
    this.participant = caller.kind === "member" ? caller.participant : undefined;
    this.present = present;
  }

  /** With an undefined `value`: whether the viewer may learn that the entry is absent. */
  canSeeEntry<K, V>(space: Keyspace<K, V>, key: K, value: V | undefined): boolean {
    return this.canSee(space.visibility, { key, value });
  }

  canSeeEvent(event: Named): boolean {
    return this.canSee(EVENT_VISIBILITY.get(event.kind) ?? "operator", event);
  }

  private canSee<Subject>(visibility: Visibility<Subject>, subject: Subject): boolean {
    if (this.seesEverything || visibility === "public") return true;
    if (this.participant === undefined) return false;
    const member: Member = { id: this.participant, state: this.present.state, now: this.present.now() };
    return allows(visibility, member, subject);
  }
}
