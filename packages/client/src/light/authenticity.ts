/**
 * N-161: decides whether a unit is genuine. It reads the restricted passport (U-21), which is the public part of a
 * unit's records, with proofs. It therefore needs no key and no trust in the node. Only for an unpaid royalty does it
 * also read private records: the unit and its order, if the caller may. See docs/spec/manufacturing/authenticity.md.
 *
 * The subject is a unit, one of its seals, a piece or a batch. The check collects reasons, each of which is one finding
 * against the subject. The result is that of the most serious reason, and "genuine" means that there is none. A piece
 * or a batch has no seal, so its best result is "unverified".
 *
 * "Genuine" describes the records, and anyone can copy an id onto a fake. Presence is the separate claim that the item
 * in hand is the recorded one. It needs a challenge: the caller's own scan of the unit's identifying seal, which the
 * ledger has accepted. This file takes the challenge as given, so the caller must have proven it.
 *
 * These rules must hold:
 *
 * - A check that ends early must leave a reason, because no reason means "genuine". So a failed or invalid read, a
 *   missing record and the limit on reads each add one.
 * - Earlier reasons remain after such a failure. A node cannot turn a proven clone into "unverified" by failing later.
 * - After a challenge, records must be no older than its block. A challenge that reveals a clone also succeeds, and
 *   only the later state shows the difference.
 * - The ledger version is read last. This client could misread the records of a later version as sound.
 */
import { equalBytes, type Id, idFromText, idToText, isRejection, type Nanos } from "@touchmark/core";
import type { Proven, Viewer } from "@touchmark/light";
import {
  assemblyFlags,
  describeReport,
  isOrderEnded,
  type Keyspace,
  orders,
  type PublicSeal,
  type PublicUnit,
  publicSeals,
  publicUnits,
  type RecallSubject,
  recallBacklog,
  recalls,
  remedies,
  SEAL_PROBLEMS,
  SINGLETON_KEY,
  sealSlots,
  subjectsOfUnit,
  tokenToText,
  type UnitProblem,
  units,
  versions,
} from "@touchmark/state";
import { ApiError, ClientError, ignoreDenial } from "../errors.ts";
import { BusyRetries, type RetryTimer, systemTimer } from "../http/backoff.ts";
import { isOutdated, requireKnownVersion } from "./known-version.ts";
import type { LightClient } from "./light-client.ts";
import { type BatchItem, type BatchSubject, batchSubjectIn } from "./pieces.ts";
import { isUnrepaired, openRecallsOn, type UnitRecall } from "./recalls.ts";

/** If several results apply, the earliest in this list counts. */
const FAILING_RESULTS = [
  "suspected clone",
  "tampered",
  "stolen",
  "recalled",
  "blocked material",
  "quality warning",
  "unverified",
] as const;
export type AuthenticityResult = "genuine" | (typeof FAILING_RESULTS)[number];

/** The result that each reason leads to, and its explanation. */
const REASONS = {
  SEAL_SUSPECT: ["suspected clone", "The seal was cloned or reported, and no arbiter has cleared it."],
  SEAL_RETIRED_SUSPECT: ["suspected clone", "The seal was cloned or reported, and was then retired."],
  SEAL_TAMPERED: ["tampered", "The seal's chip reported that it was opened."],
  FLAGGED_STOLEN: ["stolen", "The owner flagged the unit as stolen."],
  FLAGGED_LOST: ["stolen", "The owner flagged the unit as lost."],
  RECALLED: ["recalled", "The unit is recalled."],
  PART_RECALLED: ["recalled", "An installed part is recalled."],
  RECALLS_PENDING: ["recalled", "The ledger is still copying recalls from the unit's material or parts."],
  LOT_BLOCKED: ["blocked material", "A certifier blocked a lot that supplied material."],
  BATCH_FAILED: ["quality warning", "The item, a part or a material failed an inspection or a test."],
  TRANSPORT_BREACH: ["quality warning", "The item, a part or a material was outside its transport limits."],
  READINGS_PENDING: ["quality warning", "The logger of a reversed despatch can still report a breach."],
  SEAL_COMPROMISED: [
    "quality warning",
    "A seal of the item, a part or a material was opened, cloned or reported by its issuer.",
  ],
  SUSPECT_MATERIAL: ["quality warning", "The item may contain blocked or unsuitable material."],
  ROYALTY_UNPAID: ["unverified", "The designer has not been paid for this unit."],
  NO_SEAL: ["unverified", "The unit has no seal, so nothing links an item to this record."],
  SEAL_NOT_BOUND: ["unverified", "The seal is not bound to a unit."],
  SEAL_NOT_ACTIVATED: ["unverified", "Nobody has confirmed yet that the seal is on this unit."],
  SEAL_SUSPENDED: ["unverified", "The seal is suspended."],
  SEAL_RETIRED: ["unverified", "The seal is retired and no longer identifies a unit."],
  SEAL_REMOVED: ["unverified", "A seal was retired, and no new seal has been activated in its slot."],
  END_OF_LIFE: ["unverified", "The unit was scrapped or retired, so it should not be in use."],
  PIECE_LOST: ["unverified", "The piece was written off, so it should not be in use."],
  TEST_UNIT: ["unverified", "The unit was made as a test, so it should not be in use."],
  NOT_FOUND: ["unverified", "The ledger has no such record."],
  CHALLENGE_FAILED: ["unverified", "There is no proof that the ledger accepted the chip's response."],
  TAP_REPLAYED: ["unverified", "The tag's link was used before, or is older than one that was used."],
  TOO_MANY_RECORDS: ["unverified", "The unit has too many recalls to check them all."],
  NOT_PROVEN: ["unverified", "A record could not be verified."],
  NO_GENESIS: ["unverified", "There is no trusted genesis to verify the node's responses against."],
} as const satisfies Record<string, readonly [Exclude<AuthenticityResult, "genuine">, string]>;
export type AuthenticityCode = keyof typeof REASONS;

const CAUSE_CODES = {
  block: "LOT_BLOCKED",
  failure: "BATCH_FAILED",
  breach: "TRANSPORT_BREACH",
  readings: "READINGS_PENDING",
  seal: "SEAL_COMPROMISED",
  correction: "SUSPECT_MATERIAL",
} as const;

export interface AuthenticityReason {
  readonly code: AuthenticityCode;
  readonly result: Exclude<AuthenticityResult, "genuine">;
  /** The id of the unit, seal or recall that the reason is about. */
  readonly subject: string;
  readonly message: string;
  /** N-711: set with NOT_PROVEN if the node lacks a record, which is no sign of a forgery. */
  readonly isUnavailable?: true;
  /** N-378: set with NOT_PROVEN if the chain seems to have a later ledger version than this client. */
  readonly isClientOutdated?: true;
}

export interface FurtherSeal {
  readonly slot: string;
  /** The slot of the seal that identifies the unit. */
  readonly identifyingSlot: string;
}

export function describeFurtherSeal({ slot, identifyingSlot }: FurtherSeal): string {
  return `This seal protects the position "${slot}", and does not prove that the item is present. Check the seal at "${identifyingSlot}".`;
}

export interface Authenticity {
  /** Describes the ledger's records. Anyone can copy a genuine unit's id onto a fake: see `isPresent`. */
  readonly result: AuthenticityResult;
  /** N-162: whether the result is genuine and the identifying seal answered the caller's own challenge. */
  readonly isPresent: boolean;
  /** SE-8: set if the subject is a seal that only protects its position. */
  readonly furtherSeal: FurtherSeal | undefined;
  /** The caller's own challenge, if it made one. */
  readonly challenge: ChipChallenge | undefined;
  /** Most serious first. Empty if and only if the result is genuine. */
  readonly reasons: readonly AuthenticityReason[];
  /** N-314: the open recalls of the unit and its parts. A repaired one is not a reason. */
  readonly recalls: readonly UnitRecall[];
  /** Since when the ledger has been spreading some recall, if it is. This never changes the result. */
  readonly backlogSince: Nanos | undefined;
  readonly checked: readonly string[];
  readonly notChecked: readonly string[];
  /** Undefined for a batch, a piece that is not a unit, and a seal whose unit is unknown. */
  readonly unit: Id<"unit"> | undefined;
  /** The proven records of the unit and, if the subject is a seal, of that seal. */
  readonly unitRecord: PublicUnit | undefined;
  readonly sealRecord: PublicSeal | undefined;
  /** Every record is at least as new as this height and time. Undefined if nothing was proven. */
  readonly height: number | undefined;
  readonly time: Nanos | undefined;
}

/** The caller's own `seal.prove` transaction, or the attestation of its own tap (N-613). */
export type ChipChallenge =
  /** The transaction is proven to have succeeded at this height. */
  | { readonly kind: "executed"; readonly height: number; readonly isTap?: true }
  /** The tag's verifier reported that the URL of the tap is not new. */
  | { readonly kind: "replayed" }
  /** Any other outcome, including a success that is not proven. */
  | { readonly kind: "failed"; readonly detail: string };

/** Whether the caller's proof of presence is the tap of an NFC tag, which answers no challenge. */
export function isTap(challenge: ChipChallenge | undefined): boolean {
  return challenge?.kind === "executed" && challenge.isTap === true;
}

export type AuthenticitySubject =
  { readonly unit: Id<"unit"> } | { readonly seal: Id<"seal">; readonly challenge?: ChipChallenge };

/** Parses the id of a unit or a seal. Undefined for any other text. */
export function parseSubject(id: string): AuthenticitySubject | undefined {
  const unit = idFromText("unit", id);
  const seal = idFromText("seal", id);
  if (!isRejection(unit)) return { unit };
  return isRejection(seal) ? undefined : { seal };
}

/** Anything that has a passport. */
export type PassportSubject = AuthenticitySubject | BatchSubject;

/** Like `parseSubject`, but also accepts the token of a piece and the id of a batch. */
export function parsePassportSubject(id: string): PassportSubject | undefined {
  return /^\w+$/.test(id) ? (parseSubject(id) ?? batchSubjectIn(id)) : undefined;
}

export function subjectToText(subject: PassportSubject): string {
  if ("piece" in subject) return tokenToText(subject.piece);
  if ("batch" in subject) return idToText("lot", subject.batch);
  return "unit" in subject ? idToText("unit", subject.unit) : idToText("seal", subject.seal);
}

export interface AuthenticityOptions {
  /** The maximum number of state entries to read. */
  readonly maxEntries?: number;
  readonly timer?: RetryTimer;
}

export interface ProvenReader extends Pick<LightClient, "read"> {
  readonly viewer?: Viewer | undefined;
}

const ENTRIES_MAX = 1_000;
const IN_PART = "In an installed part";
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

/** PC-6: checks a piece or a batch. `item` is undefined if it was not found or not proven. */
export async function verifyBatchItem(
  light: ProvenReader,
  subject: BatchSubject,
  item: BatchItem | undefined,
): Promise<Authenticity> {
  const check = new AuthenticityCheck(light, subject, { maxEntries: ENTRIES_MAX, timer: systemTimer });
  await check.run(item);
  return check.report();
}

/** The result after a further record of the unit failed verification. A more serious result remains. */
export function withUnprovenRecord(
  before: Authenticity,
  subject: string,
  failure: NodeFailure,
): Authenticity {
  const reasons = [
    ...before.reasons.filter((it) => it.code !== "NOT_PROVEN" && it.code !== "NOT_FOUND"),
    reasonOfFailure(subject, failure),
  ];
  const result = before.result === "genuine" ? "unverified" : before.result;
  return { ...before, result, isPresent: false, reasons, checked: [], notChecked: [ENDED_EARLY] };
}

export type NodeFailure = ClientError | ApiError;

/** N-711: whether the node lacks a record, as opposed to serving one that fails verification. */
export function isUnavailableError({ code }: NodeFailure): boolean {
  return ["THREAD_UNAVAILABLE", "FILE_UNAVAILABLE", "SET_CHANGES_PRUNED", "DATA_DAMAGED"].includes(code);
}

function reasonOfFailure(subject: string, failure: NodeFailure): AuthenticityReason {
  const reason = reasonOf("NOT_PROVEN", subject, failure.message);
  if (isOutdated(failure)) {
    const message = `This client is too old to read the records. ${failure.advice}`;
    return { ...reason, message, isClientOutdated: true };
  }

  if (!isUnavailableError(failure)) return reason;
  return { ...reason, message: `A record is unavailable. (${failure.message})`, isUnavailable: true };
}

function reasonOf(code: AuthenticityCode, subject: string, detail?: string): AuthenticityReason {
  const [result] = REASONS[code];
  return { code, result, subject, message: explain(code, detail) };
}

function explain(code: AuthenticityCode, detail: string | undefined): string {
  const [, explanation] = REASONS[code];
  return detail === undefined ? explanation : `${explanation} (${detail})`;
}

/** The message of the reason that a check would give for this problem. */
export function describeUnitProblem({ code, isInPart }: UnitProblem): string {
  return explain(code, isInPart ? IN_PART : undefined);
}

/** Ends the check early. The reason has already been recorded. */
class CheckStopped extends Error {}

class AuthenticityCheck {
  private readonly light: ProvenReader | undefined;
  private readonly subject: PassportSubject;
  private readonly challenge: ChipChallenge | undefined;
  private readonly options: Required<AuthenticityOptions>;
  private readonly reasons: AuthenticityReason[] = [];
  private readonly seals = new Set<string>();
  /** By id, because a recall can mark both the unit and its version. */
  private readonly recalls = new Map<string, UnitRecall>();
  private backlogSince: Nanos | undefined;
  private hasUnsealedParts = false;
  private readonly counts = { entries: 0, sealsWithoutCounter: 0 };
  private unit: Id<"unit"> | undefined;
  private oldest: { readonly height: number; readonly time: Nanos } | undefined;
  private newestHeight = 0;
  private unitRecord: PublicUnit | undefined;
  private sealRecord: PublicSeal | undefined;
  private furtherSeal: FurtherSeal | undefined;
  private isUnpaidInOrder = false;
  private readonly retries: BusyRetries;
  private isComplete = false;

  constructor(
    light: ProvenReader | undefined,
    subject: PassportSubject,
    options: Required<AuthenticityOptions>,
  ) {
    this.light = light;
    this.subject = subject;
    this.challenge = "seal" in subject ? subject.challenge : undefined;
    this.options = options;
    this.retries = new BusyRetries(options.timer);
  }

  async run(item?: BatchItem): Promise<void> {
    const { subject, challenge } = this;
    if (challenge?.kind === "failed") this.add("CHALLENGE_FAILED", this.subjectId, challenge.detail);
    if (challenge?.kind === "replayed") this.add("TAP_REPLAYED", this.subjectId);
    try {
      if ("piece" in subject || "batch" in subject) return await this.checkBatchItem(item);
      if ("seal" in subject) this.sealRecord = await this.checkSeal(subject.seal);
      this.unit = "unit" in subject ? subject.unit : this.sealRecord?.unit;
      if (this.unit === undefined) return;
      const record = await this.checkUnit(this.unit);
      this.unitRecord = record;
      await this.checkAssemblies(record, idToText("unit", this.unit));
      await this.checkRecalls(this.unit, record, subjectsOfUnit(this.unit, record));
      await this.complete();
    } catch (error) {
      const isNodeFailure = error instanceof ClientError || error instanceof ApiError;
      if (isNodeFailure) this.reasons.push(reasonOfFailure(this.subjectId, error));
      else if (!(error instanceof CheckStopped)) throw error;
    }
  }

  report(): Authenticity {
    const { unit, unitRecord, sealRecord, furtherSeal, oldest, challenge } = this;

    // The seal's own reason is more exact than its mark.
    const hasSealReason = this.reasons.some(
      (it) => it.result === "suspected clone" || it.result === "tampered",
    );
    const marks = this.recallReasons().filter((it) => !hasSealReason || it.code !== "SEAL_COMPROMISED");
    const found = [...this.reasons, ...marks];
    const reasons = FAILING_RESULTS.flatMap((name) => found.filter((it) => it.result === name));

    const result = reasons[0]?.result ?? "genuine";
    const isPresent = result === "genuine" && challenge?.kind === "executed" && furtherSeal === undefined;

    return {
      result,
      isPresent,
      furtherSeal,
      challenge,
      reasons,
      recalls: [...this.recalls.values()].filter((it) => it.record.cause === "recall"),
      backlogSince: this.backlogSince,
      checked: this.checked(isPresent),
      notChecked: this.notChecked(),
      unit,
      unitRecord,
      sealRecord,
      height: oldest?.height,
      time: oldest?.time,
    };
  }

  private recallReasons(): readonly AuthenticityReason[] {
    return [...this.recalls.values()].filter(isUnrepaired).map(({ id, record, isInPart, decision }) => {
      if (record.cause !== "recall") {
        return reasonOf(
          CAUSE_CODES[record.cause],
          idToText("rcll", id),
          record.cause === "block" ? undefined : describeReport(record, decision),
        );
      }
      return reasonOf(isInPart ? "PART_RECALLED" : "RECALLED", idToText("rcll", id), record.reason);
    });
  }

  private checked(isPresent: boolean): readonly string[] {
    if (!this.isComplete) return [];
    if ("batch" in this.subject) {
      return ["Recalls and blocks of the whole batch, and of what it was made from"];
    }
    if ("piece" in this.subject) {
      return [
        "That the label belongs to this batch, and whether the piece was written off by its serial number",
        "Recalls and blocks of the lots that have held the piece, and of what it was made from",
      ];
    }
    const presence = isTap(this.challenge)
      ? "Presence: the seal's tag produced this link, and nobody used it or a later one before"
      : "Presence: the seal's chip answered a new challenge";
    return [
      ...(isPresent ? [presence] : []),
      "The unit's status, and whether it is flagged as stolen or lost",
      `Seals: ${this.seals.size}, and the history of retired seals`,
      "Recalls and blocks of the unit, its parts, and everything that they were made from or with",
      "The seals and flags of its parts, and the flags of the assemblies that contain it",
    ];
  }

  private notChecked(): readonly string[] {
    const { sealsWithoutCounter } = this.counts;
    const presence = "Presence: only a chip challenge shows that an item is the one in this record";
    return [
      ...(this.isComplete ? [] : [ENDED_EARLY]),
      ...(this.challenge === undefined ? [presence] : []),
      ...(this.isUnpaidInOrder
        ? ["The royalty: others see the unit as genuine only once your order has paid it"]
        : []),
      ...(isTap(this.challenge) ? ["When the tag was tapped: someone may have saved the link earlier"] : []),
      ...(this.backlogSince === undefined
        ? []
        : ["Recalls that are still spreading and have not reached this unit"]),
      ...("batch" in this.subject ? ["Recalls of only a part of the batch"] : []),
      ...("piece" in this.subject ? ["Whether the piece is still in stock: only its holder sees that"] : []),
      ...(this.hasUnsealedParts ? ["Identity of the parts without a seal"] : []),
      ...(sealsWithoutCounter > 0
        ? [`Cloning and tampering of seals without a counter: ${sealsWithoutCounter}`]
        : []),
      "Quality: whether the inspections and certificates meet your needs",
    ];
  }

  private async checkBatchItem(item: BatchItem | undefined): Promise<void> {
    const { id, unit, lot } = item ?? this.stop("NOT_FOUND", this.subjectId);
    if (unit.status === "SCRAPPED") this.add("PIECE_LOST", this.subjectId);
    this.add("NO_SEAL", this.subjectId);
    await this.checkRecalls(id, unit, [
      { kind: "lot", id: lot },
      { kind: "version", id: unit.version },
    ]);
    await this.complete();
  }

  /** N-378: a version from before the other entries could hide an upgrade. */
  private async checkVersion(): Promise<void> {
    requireKnownVersion((await this.prove(versions, SINGLETON_KEY, this.newestHeight)).value);
  }

  private async complete(): Promise<void> {
    await this.checkVersion();
    this.isComplete = true;
  }

  /**
   * Adds the findings of a unit, its installed parts and its seals. The seal slots of a retired or scrapped
   * unit are not read.
   */
  private async checkUnit(id: Id<"unit">): Promise<PublicUnit> {
    const name = idToText("unit", id);
    const unit = await this.require(publicUnits, id, name);
    const { status, compromisedSeal, unsealedSlots } = unit;

    this.checkFlag(unit, name);
    // Small parts rarely have seals of their own. The seals of the assembly vouch for them.
    this.hasUnsealedParts = unit.partProblems.includes("NO_SEAL");
    for (const code of unit.partProblems) {
      if (code !== "NO_SEAL" && code !== "INSPECTION_FAILED") this.add(code, name, IN_PART);
    }
    if (unit.isTest) this.add("TEST_UNIT", name);
    if (compromisedSeal !== undefined) {
      const code = compromisedSeal.status === "SUSPECT" ? "SEAL_RETIRED_SUSPECT" : "SEAL_TAMPERED";
      this.add(code, idToText("seal", compromisedSeal.seal));
    }

    if (status === "RETIRED" || status === "SCRAPPED") {
      this.add("END_OF_LIFE", name);
      return unit;
    }

    if (unit.isRoyaltyUnpaid) await this.checkRoyalty(id, name);
    for (const slot of unsealedSlots) this.add("SEAL_REMOVED", name, `Slot: ${slot}`);
    const slots = (await this.read(sealSlots, id)) ?? [];
    for (const { seal } of slots) {
      if (!this.seals.has(idToText("seal", seal))) await this.checkSeal(seal);
    }
    if (slots.length === 0 && unsealedSlots.length === 0) this.add("NO_SEAL", name);

    const identifyingSlot = slots[0]?.slot;
    const slot = this.sealRecord?.slot;
    const isFurtherSeal = identifyingSlot !== undefined && slot !== undefined && slot !== identifyingSlot;
    if (isFurtherSeal) this.furtherSeal = { slot, identifyingSlot };
    return unit;
  }

  private async checkRoyalty(id: Id<"unit">, name: string): Promise<void> {
    this.isUnpaidInOrder = (await this.isInOpenOrderOfViewer(id).catch(ignoreDenial)) === true;
    if (!this.isUnpaidInOrder) this.add("ROYALTY_UNPAID", name);
  }

  /**
   * The viewer must be the proven order's buyer or maker. An order can name its other parties without their consent.
   * Access to it shows nothing, because the maker's node can serve anyone.
   */
  private async isInOpenOrderOfViewer(unit: Id<"unit">): Promise<boolean> {
    const viewer = await this.light?.viewer?.();
    if (viewer === undefined) return false;
    const id = (await this.read(units, unit))?.order;
    const order = id && (await this.read(orders, id));
    if (order === undefined || isOrderEnded(order)) return false;

    const { buyer, maker } = order.terms;
    return equalBytes(viewer, buyer) || equalBytes(viewer, maker);
  }

  private checkFlag({ flag }: Pick<PublicUnit, "flag">, name: string, detail?: string): void {
    if (flag !== "none") this.add(flag === "stolen" ? "FLAGGED_STOLEN" : "FLAGGED_LOST", name, detail);
  }

  private async checkSeal(id: Id<"seal">): Promise<PublicSeal> {
    const name = idToText("seal", id);
    this.seals.add(name);
    const seal = await this.require(publicSeals, id, name);
    const code = SEAL_PROBLEMS[seal.status];
    if (code !== undefined) this.add(code, name);
    if (seal.profile === "challenge") this.counts.sealsWithoutCounter++;
    return seal;
  }

  /** A part of a stolen assembly is stolen too, although only the assembly is flagged. */
  private async checkAssemblies({ flagHandle }: Pick<PublicUnit, "flagHandle">, name: string): Promise<void> {
    const assembly = flagHandle && (await this.read(assemblyFlags, flagHandle));
    if (assembly === undefined) return;
    this.checkFlag(assembly, name, "An assembly that contains this unit");
    await this.checkAssemblies(assembly, name);
  }

  private async checkRecalls(
    unit: Id<"unit">,
    record: PublicUnit,
    subjects: readonly RecallSubject[],
  ): Promise<void> {
    const onPending = () => this.add("RECALLS_PENDING", idToText("unit", unit));
    for (const subject of subjects) {
      for await (const recall of openRecallsOn(this.readerInOrder(), subject, onPending)) {
        const name = idToText("rcll", recall.id);
        const isMarked = subject.kind === "unit" || this.recalls.has(name);
        // The recall counts even if the node then refuses to prove that there is no repair.
        const finding = { ...recall, unit, serial: record.serial, remedy: undefined };
        this.recalls.set(name, finding);
        const remedy = await this.read(remedies, { recall: recall.id, unit });
        // A repair removes the unit's own mark, so one that remains is for a part.
        const isForPart = isMarked && remedy?.kind === "repair";
        this.recalls.set(name, isForPart ? { ...finding, isInPart: true } : { ...finding, remedy });
      }
    }
    this.backlogSince = (await this.read(recallBacklog, SINGLETON_KEY))?.since;
  }

  /** Each count and mark must be from no older state than the previous one. A notice may be cached from earlier. */
  private readerInOrder() {
    let newest: number | undefined;
    return async <K, V>(space: Keyspace<K, V>, key: K): Promise<V | undefined> => {
      if (space.number === recalls.number) return await this.read(space, key);
      const { value, height } = await this.prove(space, key, newest);
      newest = height;
      return value;
    };
  }

  private async require<K, V>(space: Keyspace<K, V>, key: K, name: string): Promise<V> {
    const value = await this.read(space, key);
    if (value !== undefined) return value;
    // A later version can keep the record in another keyspace.
    await this.checkVersion();
    return this.stop("NOT_FOUND", name);
  }

  private async read<K, V>(space: Keyspace<K, V>, key: K): Promise<V | undefined> {
    return (await this.prove(space, key)).value;
  }

  private async prove<K, V>(space: Keyspace<K, V>, key: K, since?: number): Promise<Proven<V>> {
    const { light, challenge, options } = this;
    if (++this.counts.entries > options.maxEntries) {
      this.stop("TOO_MANY_RECORDS", this.subjectId, `Limit: ${options.maxEntries} records`);
    }
    if (light === undefined) return this.stop("NO_GENESIS", this.subjectId);
    // N-162: a proof that reveals a clone also succeeds. Only the state after it shows the difference.
    const minHeight = since ?? (challenge?.kind === "executed" ? challenge.height : undefined);
    const proven = await this.retries.run(() => light.read(space, key, { minHeight }));
    this.oldest ??= proven;
    this.newestHeight = Math.max(this.newestHeight, proven.height);
    return proven;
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

/** N-711: whether the node lacks a record, and the proven records show no problem. */
export function isOnlyUnavailable({ reasons }: Pick<Authenticity, "reasons">): boolean {
  const problems = reasons.filter((it) => it.code !== "NO_SEAL");
  return problems.length > 0 && problems.every((it) => it.isUnavailable);
}

/** Whether the records are sound, and the only reason against the unit is that it never had a seal. */
export function isOnlyUnsealed({ reasons }: Pick<Authenticity, "reasons">): boolean {
  return reasons.length > 0 && reasons.every((it) => it.code === "NO_SEAL");
}

/** Whether the royalty is unpaid, and the records show no other problem than a missing seal. */
export function isOnlyUnpaid({ reasons }: Pick<Authenticity, "reasons">): boolean {
  const problems = reasons.filter((it) => it.code !== "NO_SEAL");
  return problems.length > 0 && problems.every((it) => it.code === "ROYALTY_UNPAID");
}
