/**
 * N-161: decides whether a unit is genuine. It reads only public, proven state entries (U-21), so it needs no
 * key and no trust in the node. See docs/spec/authenticity.md.
 */
import { type Id, idFromText, idToText, isRejection, type Nanos } from "@touchmark/core";
import {
  type Keyspace,
  type PublicSeal,
  type PublicUnit,
  publicJobs,
  publicLots,
  publicSeals,
  publicUnits,
  sealSlots,
} from "@touchmark/state";
import { BusyRetries, type RetryTimer, systemTimer } from "../backoff.ts";
import { ApiError, ClientError } from "../errors.ts";
import type { LightClient } from "./light-client.ts";

/** If several results apply, the earliest in this list counts. */
const FAILING_RESULTS = ["suspected clone", "tampered", "stolen", "blocked material", "unverified"] as const;
export type AuthenticityResult = "genuine" | (typeof FAILING_RESULTS)[number];

/** The result that each reason leads to, and its explanation. */
const REASONS = {
  SEAL_SUSPECT: ["suspected clone", "The seal was cloned or reported, and no arbiter has cleared it."],
  SEAL_RETIRED_SUSPECT: ["suspected clone", "The seal was cloned or reported, and was then retired."],
  SEAL_TAMPERED: ["tampered", "The seal's chip reported that it was opened."],
  FLAGGED_STOLEN: ["stolen", "The owner flagged the unit as stolen."],
  FLAGGED_LOST: ["stolen", "The owner flagged the unit as lost."],
  LOT_BLOCKED: ["blocked material", "The certifier blocked this lot, which supplied material."],
  NO_SEAL: ["unverified", "The unit has no seal, so nothing links an item to this record."],
  SEAL_NOT_BOUND: ["unverified", "The seal is not bound to a unit."],
  SEAL_NOT_ACTIVATED: ["unverified", "Nobody has confirmed yet that the seal is on this unit."],
  SEAL_SUSPENDED: ["unverified", "The seal is suspended."],
  SEAL_RETIRED: ["unverified", "The seal is retired and no longer identifies a unit."],
  SEAL_REMOVED: ["unverified", "A seal was retired, and no new seal has been activated in its slot."],
  END_OF_LIFE: ["unverified", "The unit was scrapped or retired, so it should not be in use."],
  TEST_UNIT: ["unverified", "The unit was made as a test, so it should not be in use."],
  NOT_FOUND: ["unverified", "The ledger has no such record."],
  CHALLENGE_FAILED: ["unverified", "There is no proof that the ledger accepted the chip's response."],
  TOO_MANY_RECORDS: ["unverified", "The unit has too many parts and lots to check them all."],
  NOT_PROVEN: ["unverified", "The node did not prove a record."],
  NO_GENESIS: ["unverified", "There is no trusted genesis to verify the node's responses against."],
} as const satisfies Record<string, readonly [Exclude<AuthenticityResult, "genuine">, string]>;
export type AuthenticityCode = keyof typeof REASONS;

const SEAL_REASONS: Readonly<Record<PublicSeal["status"], AuthenticityCode | undefined>> = {
  PROVISIONED: "SEAL_NOT_BOUND",
  BOUND: "SEAL_NOT_ACTIVATED",
  ACTIVE: undefined,
  SUSPENDED: "SEAL_SUSPENDED",
  SUSPECT: "SEAL_SUSPECT",
  TAMPERED: "SEAL_TAMPERED",
  RETIRED: "SEAL_RETIRED",
};

export interface AuthenticityReason {
  readonly code: AuthenticityCode;
  readonly result: Exclude<AuthenticityResult, "genuine">;
  /** The id of the unit, seal or lot that the reason is about. */
  readonly subject: string;
  readonly message: string;
}

export interface Authenticity {
  /** Describes the ledger's records. Anyone can copy a genuine unit's id onto a fake: see `isPresent`. */
  readonly result: AuthenticityResult;
  /** N-162: whether the result is genuine and the seal's chip answered the caller's own challenge. */
  readonly isPresent: boolean;
  /** The caller's own challenge, if it made one. */
  readonly challenge: ChipChallenge | undefined;
  /** Most serious first. Empty if and only if the result is genuine. */
  readonly reasons: readonly AuthenticityReason[];
  readonly checked: readonly string[];
  readonly notChecked: readonly string[];
  /** Undefined if the subject is a seal whose unit is unknown. */
  readonly unit: Id<"unit"> | undefined;
  /** The proven records of the unit and, if the subject is a seal, of that seal. */
  readonly unitRecord: PublicUnit | undefined;
  readonly sealRecord: PublicSeal | undefined;
  /** Every record is at least as new as this height and time. Undefined if nothing was proven. */
  readonly height: number | undefined;
  readonly time: Nanos | undefined;
}

/** The caller's own `seal.prove` transaction. */
export type ChipChallenge =
  /** The transaction is proven to have succeeded at this height. */
  | { readonly kind: "executed"; readonly height: number }
  /** Any other outcome, including a success that is not proven. */
  | { readonly kind: "failed"; readonly detail: string };

export type AuthenticitySubject =
  | { readonly unit: Id<"unit"> }
  | { readonly seal: Id<"seal">; readonly challenge?: ChipChallenge };

/** Undefined unless the text is the id of a unit or a seal. */
export function parseSubject(id: string): AuthenticitySubject | undefined {
  const [unit, seal] = [idFromText("unit", id), idFromText("seal", id)];
  if (!isRejection(unit)) return { unit };
  return isRejection(seal) ? undefined : { seal };
}

export function subjectToText(subject: AuthenticitySubject): string {
  return "unit" in subject ? idToText("unit", subject.unit) : idToText("seal", subject.seal);
}

export interface AuthenticityOptions {
  /** The maximum number of state entries to read. */
  readonly maxEntries?: number;
  readonly timer?: RetryTimer;
}

export type ProvenReader = Pick<LightClient, "read">;

const ENTRIES_MAX = 1_000;
const ENDED_EARLY = "The remaining records: the check ended early";

/**
 * Checks a unit, or the unit that a seal is bound to. A node that fails or lies gives the result "unverified",
 * not an exception. So does a missing `light`, for callers that have no trusted genesis.
 */
export async function verifyAuthenticity(
  light: ProvenReader | undefined,
  subject: AuthenticitySubject,
  { maxEntries = ENTRIES_MAX, timer = systemTimer }: AuthenticityOptions = {},
): Promise<Authenticity> {
  const check = new AuthenticityCheck(light, subject, { maxEntries, timer });
  await check.run();
  return check.report();
}

/** The result after a further record of the unit failed verification. A more serious result remains. */
export function withUnprovenRecord(before: Authenticity, subject: string, detail: string): Authenticity {
  const reasons = [
    ...before.reasons.filter((it) => it.code !== "NOT_PROVEN"),
    reasonOf("NOT_PROVEN", subject, detail),
  ];
  const result = before.result === "genuine" ? "unverified" : before.result;
  return { ...before, result, isPresent: false, reasons, checked: [], notChecked: [ENDED_EARLY] };
}

function reasonOf(code: AuthenticityCode, subject: string, detail?: string): AuthenticityReason {
  const [result, explanation] = REASONS[code];
  return {
    code,
    result,
    subject,
    message: detail === undefined ? explanation : `${explanation} (${detail})`,
  };
}

/** Ends the check early. The reason has already been recorded. */
class CheckStopped extends Error {}

class AuthenticityCheck {
  private readonly light: ProvenReader | undefined;
  private readonly subject: AuthenticitySubject;
  private readonly challenge: ChipChallenge | undefined;
  private readonly options: Required<AuthenticityOptions>;
  private readonly reasons: AuthenticityReason[] = [];
  /** The ids of the seals, jobs and lots checked so far. Parts often share jobs and lots. */
  private readonly seen = { seal: new Set<string>(), job: new Set<string>(), lot: new Set<string>() };
  private readonly counts = { entries: 0, parts: 0, assemblies: 0, unsealedParts: 0, sealsWithoutCounter: 0 };
  private unit: Id<"unit"> | undefined;
  private oldest: { readonly height: number; readonly time: Nanos } | undefined;
  private unitRecord: PublicUnit | undefined;
  private sealRecord: PublicSeal | undefined;
  private readonly retries: BusyRetries;
  private isComplete = false;

  constructor(
    light: ProvenReader | undefined,
    subject: AuthenticitySubject,
    options: Required<AuthenticityOptions>,
  ) {
    this.light = light;
    this.subject = subject;
    this.challenge = "seal" in subject ? subject.challenge : undefined;
    this.options = options;
    this.retries = new BusyRetries(options.timer);
  }

  async run(): Promise<void> {
    const { subject, challenge } = this;
    if (challenge?.kind === "failed") this.add("CHALLENGE_FAILED", this.subjectId, challenge.detail);
    try {
      if ("seal" in subject) this.sealRecord = await this.checkSeal(subject.seal);
      this.unit = "unit" in subject ? subject.unit : this.sealRecord?.unit;
      if (this.unit === undefined) return;
      const record = await this.checkUnit(this.unit, "subject");
      this.unitRecord = record;
      await this.checkAssemblies(record);
      await this.checkContents(record);
      this.isComplete = true;
    } catch (error) {
      const isNodeFailure = error instanceof ClientError || error instanceof ApiError;
      if (isNodeFailure) this.add("NOT_PROVEN", this.subjectId, error.message);
      else if (!(error instanceof CheckStopped)) throw error;
    }
  }

  report(): Authenticity {
    const { unit, unitRecord, sealRecord, oldest, challenge } = this;
    const reasons = FAILING_RESULTS.flatMap((name) => this.reasons.filter((it) => it.result === name));
    const result = reasons[0]?.result ?? "genuine";
    const isPresent = result === "genuine" && challenge?.kind === "executed";
    const scope = { checked: this.checked(isPresent), notChecked: this.notChecked() };
    return {
      result,
      isPresent,
      challenge,
      reasons,
      ...scope,
      unit,
      unitRecord,
      sealRecord,
      height: oldest?.height,
      time: oldest?.time,
    };
  }

  private checked(isPresent: boolean): readonly string[] {
    if (!this.isComplete) return [];
    const { seen, counts } = this;
    return [
      ...(isPresent ? ["Presence: the seal's chip answered a new challenge"] : []),
      "The unit's status, and whether it is flagged as stolen or lost",
      `Seals: ${seen.seal.size}, and the history of retired seals`,
      `Material lots, including the lots they came from: ${seen.lot.size}`,
      ...(counts.parts > 0 ? [`Installed parts: ${counts.parts}`] : []),
      ...(counts.assemblies > 0 ? [`Flags of the assemblies that contain it: ${counts.assemblies}`] : []),
    ];
  }

  private notChecked(): readonly string[] {
    const { unsealedParts, sealsWithoutCounter } = this.counts;
    const presence = "Presence: only a chip challenge shows that an item is the one in this record";
    return [
      ...(this.isComplete ? [] : [ENDED_EARLY]),
      ...(this.challenge === undefined ? [presence] : []),
      ...(unsealedParts > 0 ? [`Identity of the parts without a seal: ${unsealedParts}`] : []),
      ...(sealsWithoutCounter > 0
        ? [`Cloning and tampering of seals without a counter: ${sealsWithoutCounter}`]
        : []),
      "Quality: inspection results and certificates",
    ];
  }

  private async checkUnit(id: Id<"unit">, role: "subject" | "part"): Promise<PublicUnit> {
    const name = idToText("unit", id);
    const unit = await this.require(publicUnits, id, name);
    const { status, compromisedSeal, unsealedSlots } = unit;
    this.checkFlag(unit, name);
    if (compromisedSeal !== undefined) {
      const code = compromisedSeal.status === "SUSPECT" ? "SEAL_RETIRED_SUSPECT" : "SEAL_TAMPERED";
      this.add(code, idToText("seal", compromisedSeal.seal));
    }
    if (status === "RETIRED" || status === "SCRAPPED") {
      this.add("END_OF_LIFE", name);
      return unit;
    }
    for (const slot of unsealedSlots) this.add("SEAL_REMOVED", name, `Slot: ${slot}`);
    const slots = (await this.read(sealSlots, id)) ?? [];
    for (const { seal } of slots) if (!this.seen.seal.has(idToText("seal", seal))) await this.checkSeal(seal);
    if (slots.length > 0 || unsealedSlots.length > 0) return unit;
    // Small parts rarely have seals of their own. The seals of the assembly vouch for them.
    if (role === "part") this.counts.unsealedParts++;
    else this.add("NO_SEAL", name);
    return unit;
  }

  private checkFlag({ flag }: PublicUnit, name: string, detail?: string): void {
    if (flag !== "none") this.add(flag === "stolen" ? "FLAGGED_STOLEN" : "FLAGGED_LOST", name, detail);
  }

  private async checkSeal(id: Id<"seal">): Promise<PublicSeal> {
    const name = idToText("seal", id);
    this.seen.seal.add(name);
    const seal = await this.require(publicSeals, id, name);
    const code = SEAL_REASONS[seal.status];
    if (code !== undefined) this.add(code, name);
    if (seal.profile === "challenge") this.counts.sealsWithoutCounter++;
    return seal;
  }

  /** A part of a stolen assembly is stolen too, although only the assembly is flagged. */
  private async checkAssemblies({ parent }: PublicUnit): Promise<void> {
    if (parent === undefined) return;
    const name = idToText("unit", parent);
    const assembly = await this.require(publicUnits, parent, name);
    this.counts.assemblies++;
    this.checkFlag(assembly, name, "It contains the unit that was checked");
    await this.checkAssemblies(assembly);
  }

  /** Checks the unit's material, and its parts with their material and parts. */
  private async checkContents({ job, children }: PublicUnit): Promise<void> {
    await this.checkJob(job);
    for (const { unit } of children) {
      this.counts.parts++;
      await this.checkContents(await this.checkUnit(unit, "part"));
    }
  }

  private async checkJob(id: Id<"job">): Promise<void> {
    const name = idToText("job", id);
    if (this.seen.job.has(name)) return;
    this.seen.job.add(name);
    const { isTest, lots } = await this.require(publicJobs, id, name);
    if (isTest) this.add("TEST_UNIT", name);
    for (const lot of lots) await this.checkLot(lot);
  }

  private async checkLot(id: Id<"lot">): Promise<void> {
    const name = idToText("lot", id);
    if (this.seen.lot.has(name)) return;
    this.seen.lot.add(name);
    const { isBlocked, parents } = await this.require(publicLots, id, name);
    if (isBlocked) this.add("LOT_BLOCKED", name);
    for (const parent of parents) await this.checkLot(parent);
  }

  private async require<K, V>(space: Keyspace<K, V>, key: K, name: string): Promise<V> {
    return (await this.read(space, key)) ?? this.stop("NOT_FOUND", name);
  }

  private async read<K, V>(space: Keyspace<K, V>, key: K): Promise<V | undefined> {
    const { light, challenge } = this;
    const { maxEntries } = this.options;
    if (light === undefined) return this.stop("NO_GENESIS", this.subjectId);
    if (++this.counts.entries > maxEntries)
      this.stop("TOO_MANY_RECORDS", this.subjectId, `Limit: ${maxEntries} records`);
    // N-162: a proof that reveals a clone also succeeds. Only the state after it shows the difference.
    const minHeight = challenge?.kind === "executed" ? challenge.height : undefined;
    const { value, height, time } = await this.retries.run(() => light.read(space, key, { minHeight }));
    this.oldest ??= { height, time };
    return value;
  }

  private get subjectId(): string {
    return subjectToText(this.subject);
  }

  private add(code: AuthenticityCode, subject: string, detail?: string): void {
    this.reasons.push(reasonOf(code, subject, detail));
  }

  private stop(code: AuthenticityCode, subject: string, detail?: string): never {
    this.add(code, subject, detail);
    throw new CheckStopped();
  }
}
