/** CN-2, CN-3: checks the issuers and the reach of warnings, and the work that they queue. */
import { bytesToHex as hex, type Id, must } from "@touchmark/core";
import { registry } from "../../../src/modules/all.ts";
import { shipments } from "../../../src/modules/purchasing/records.ts";
import * as records from "../../../src/records/all.ts";
import { reachFaults } from "../../invariants/recall-reach.ts";
import type { DecodedStore } from "../../support/decoded-store.ts";
import { type Violation, violationsNamed } from "../invariants.ts";
import { isRecord } from "../mutations.ts";
import { isSame } from "../world.ts";
import { designOwner, unitOwner } from "./consents.ts";
import { changesOf, createdIn, names, type Step } from "./step.ts";

type Acct = Id<"acct">;
type Subject = records.RecallSubject;

/** RC-18 */
const ISSUER_MARKS_MAX = 16;
/** RC-12 */
const SPREADING_MAX = 64;
const NEW_TIMERS_MAX = 4;

/** Saves the search of all records after most blocks. */
function canChangeReach(step: Step): boolean {
  return [
    createdIn(step, records.lots),
    createdIn(step, records.jobs),
    changesOf(step, records.units).filter(({ old, next }) => old?.status !== next?.status),
    changesOf(step, records.recalls),
    changesOf(step, records.recallMarks),
    changesOf(step, records.recallBacklog),
  ].some((it) => it.length > 0);
}

/** The version and the maker of goods. Raw material and machines have neither. */
function makingOf(store: DecodedStore, { kind, id }: Subject) {
  if (kind === "job") return store.find(records.jobs, id);
  if (kind === "unit") return store.find(records.units, id);
  const batch = kind === "lot" ? store.find(records.lots, id)?.batch : undefined;
  return batch && store.find(records.batches, batch);
}

function ownMarks(store: DecodedStore, subject: Subject): readonly records.Recall[] {
  const length = store.find(records.recallCounts, subject)?.open ?? 0;
  return Array.from({ length }, (_, index) =>
    must(store.find(records.recallMarks, { subject, index }), "a mark"),
  )
    .filter((it) => !it.isInPart)
    .map(({ recall: id }) => {
      const recall = must(store.find(records.recalls, id), "a recall");
      return { ...recall, issuer: store.find(records.qualitySources, id)?.originator ?? recall.issuer };
    });
}

function* excessWork(step: Step): Iterable<string> {
  const { after } = step;
  for (const { key } of changesOf(step, records.recallCounts))
    for (const [, { length }] of Map.groupBy(ownMarks(after, key), (it) => `${hex(it.issuer)} ${it.cause}`))
      if (length > ISSUER_MARKS_MAX) yield `${key.kind} ${hex(key.id)} has ${length} marks of one issuer`;
  if (step.op !== undefined && createdIn(step, registry.timerSpace).length > NEW_TIMERS_MAX)
    yield `one operation set more than ${NEW_TIMERS_MAX} timers`;
  for (const { key, next } of changesOf(step, records.spreadQueues))
    if (next && next.end - next.first > SPREADING_MAX * after.all(records.forwardLinks).length)
      yield `${hex(key)} has queued more than ${SPREADING_MAX} tasks for each link`;
}

/** BA-6: no status of the goods may prevent a failure, because their maker controls that status. */
function* refusedFailures({ before, op, refusal }: Step): Iterable<string> {
  if (op?.kind !== "batch.inspect" || refusal !== "WRONG_STATUS") return;
  const isFailure = isRecord(op["result"]) && op["result"]["verdict"] === "FAIL";
  for (const [id, { verdict }] of before.all(records.batches))
    if (isFailure && verdict !== "FAIL" && names(op["batch"], id))
      yield `batch ${hex(id)} can no longer fail`;
}

/** The goods that failed an inspection or a test, or whose shipment had a breach, in this block. */
function defectsOf(step: Step): readonly Subject[] {
  return [
    ...createdIn(step, records.certificates).flatMap(([, { verdict, subject }]) =>
      verdict === "FAIL" && (subject.kind === "lot" || subject.kind === "unit") ? [subject] : [],
    ),
    ...changesOf(step, records.batches).flatMap(({ key: id, old, next }) =>
      old?.verdict !== "FAIL" && next?.verdict === "FAIL" ? [{ kind: "lot", id } as const] : [],
    ),
    ...changesOf(step, shipments).flatMap(({ old, next }) =>
      old?.breach === undefined && next?.breach !== undefined ? next.items.map((it) => it.goods) : [],
    ),
  ];
}

function* wrongInspectors(step: Step): Iterable<string> {
  const { before, signer } = step;
  const isOwnInspection = ({ kind, id }: Subject) =>
    step.op?.kind === "lot.inspect" &&
    kind === "lot" &&
    isSame(step.after.find(records.lots, id)?.owner, signer);
  for (const [, { subjects }] of createdIn(step, records.qualitySources))
    if (!subjects.every((it) => isOwnInspection(it) || names(defectsOf(step), it.id)))
      yield "a quality warning has no failure or breach";
  for (const { key, old, next } of changesOf(step, records.batches)) {
    if (old === undefined || old.verdict === next?.verdict || isSame(old.maker, signer)) continue;
    if (!before.all(records.lots).some(([, it]) => isSame(it.owner, signer) && names(it.parents, key)))
      yield `batch ${hex(key)} was inspected without a sample from its maker`;
  }
}

/** QU-3, QU-5: only an owner decides, and only a laboratory or its standards body resolves its failure. */
function* wrongDecisions(step: Step): Iterable<string> {
  const { before, signer } = step;
  for (const { key, old, next } of changesOf(step, records.recallMarks)) {
    if (next?.decision === undefined || !isSame(old?.recall, next.recall) || old?.decision === next.decision)
      continue;
    const { subject } = key;
    const { originator, standard } = before.find(records.qualitySources, next.recall) ?? {};
    const entitled =
      standard && ["accepted", "reworked"].includes(next.decision)
        ? [originator, before.find(records.standards, standard)?.body]
        : [subject.kind === "lot" && before.find(records.lots, subject.id)?.owner];
    if (before.find(records.recalls, next.recall)?.cause !== "failure" || !names(entitled, signer))
      yield `${subject.kind} ${hex(subject.id)} got a decision that its signer may not make`;
  }
}

/** `reachFaults` follows each warning from these first marks. */
function* unmarkedDefects(step: Step): Iterable<string> {
  for (const goods of defectsOf(step))
    if (!ownMarks(step.after, goods).some((it) => it.as === "ledger"))
      yield `${goods.kind} ${hex(goods.id)} has a defect but no warning`;
}

function* unacknowledged(step: Step): Iterable<string> {
  const { before, op, signer } = step;
  if (op === undefined || !/^(?:lot\.accept|unit\.accept|shipment\.receive)$/.test(op.kind)) return;
  const received: readonly Subject[] = [
    ...changesOf(step, records.lots).flatMap(({ key: id, old, next }) =>
      old && !isSame(old.owner, signer) && (isSame(next?.owner, signer) || next?.left !== old.left)
        ? [{ kind: "lot", id } as const]
        : [],
    ),
    ...changesOf(step, records.units).flatMap(({ key: id, old, next }) =>
      !isSame(old?.owner, signer) && isSame(next?.owner, signer) ? [{ kind: "unit", id } as const] : [],
    ),
  ];
  const given = [op, op["differences"]].flat().filter((it) => isRecord(it) && Number(it["acknowledged"]) > 0);
  const marked = received.filter((goods) => ownMarks(before, goods).some((it) => it.status === "OPEN"));
  if (given.length < marked.length) yield "marked goods were received without an acknowledgement";
}

export class WarningOracle {
  /** For each lot, the participants that registered or merged its material. */
  private readonly suppliers = new Map<string, readonly (Acct | undefined)[]>();
  private readonly acceptances: { readonly by: Acct | undefined; readonly of: records.Certificate }[] = [];
  private readonly serials = new Map<string, Id<"lot">>();
  /** Pairs of batches whose labels show the same maker, version and batch number or serial number. */
  private readonly repeats: (readonly [earlier: Id<"lot">, later: Id<"lot">])[] = [];

  observe(step: Step): readonly Violation[] {
    this.remember(step);
    return [
      ...violationsNamed("issuer", [
        ...this.wrongIssuers(step),
        ...wrongInspectors(step),
        ...wrongDecisions(step),
        ...this.unaskedFailures(step),
      ]),
      ...violationsNamed("reach", [
        ...this.repeatedSerials(step),
        ...refusedFailures(step),
        ...unmarkedDefects(step),
        ...unacknowledged(step),
        ...this.missingMarks(step),
      ]),
      ...violationsNamed("work", [...excessWork(step)]),
    ];
  }

  private remember(step: Step): void {
    const { op, refusal, signer, before } = step;
    for (const [id, { parents }] of createdIn(step, records.lots)) {
      const inherited = parents.flatMap((it) => this.suppliers.get(hex(it)) ?? []);
      this.suppliers.set(hex(id), [...new Set(parents.length === 1 ? inherited : [signer, ...inherited])]);
    }
    for (const [id, { maker, version, number }] of createdIn(step, records.batches)) {
      const earlier = before
        .all(records.batches)
        .find(([, it]) => it.number === number && isSame(it.maker, maker) && isSame(it.version, version));
      if (earlier !== undefined && number !== "") this.repeats.push([earlier[0], id]);
    }
    if (op?.kind !== "certificate.accept" || refusal !== undefined) return;
    for (const [id, of] of before.all(records.certificates))
      if (names(op, id)) this.acceptances.push({ by: signer, of });
  }

  private producersOf(store: DecodedStore, subject: Subject): readonly (Acct | undefined)[] {
    const made = makingOf(store, subject);
    if (made !== undefined) return [made.maker, designOwner(store, made.version)];
    if (subject.kind === "version") return [designOwner(store, subject.id)];
    if (subject.kind === "machine") return [store.find(records.machines, subject.id)?.owner];
    const isOriginal = subject.kind === "lot" && store.find(records.lots, subject.id)?.parents.length === 0;
    const isSupplier = (id?: Acct) =>
      id && store.find(records.participants, id)?.roles.some((it) => it.role === "supplier");
    return (this.suppliers.get(hex(subject.id)) ?? []).filter((it) => isOriginal || isSupplier(it));
  }

  private mayRecall(store: DecodedStore, issuer: Acct, subject: Subject): boolean {
    const producers = this.producersOf(store, subject);
    const programme = subject.kind === "lot" ? store.find(records.lots, subject.id)?.programme : undefined;
    const covered = [subject.id, makingOf(store, subject)?.version];
    return (
      names([producers, programme && store.find(records.programmes, programme)?.certifier], issuer) ||
      this.acceptances.some(
        ({ by, of }) => isSame(of.issuer, issuer) && names(producers, by) && names(covered, of.subject.id),
      )
    );
  }

  private *wrongIssuers(step: Step): Iterable<string> {
    const { before, after, signer } = step;
    for (const [id, { issuer }] of createdIn(step, records.recalls).filter(([, it]) => it.as !== "ledger"))
      for (const subject of records.subjectsOfSource(must(after.find(records.recallSources, id), "a source")))
        if (!isSame(issuer, signer) || !this.mayRecall(before, issuer, subject))
          yield `${hex(issuer)} has no right to recall ${subject.kind} ${hex(subject.id)}`;
    for (const { key, old, next } of changesOf(step, records.recalls)) {
      if (old?.status !== "OPEN" || next?.status === "OPEN" || isSame(old.issuer, signer)) continue;
      const source = before.find(records.recallSources, key);
      const programme = source?.kind === "lot" ? before.find(records.lots, source.id)?.programme : undefined;
      const revoked = changesOf(step, records.certificates).find((it) => names(it.old, key))?.old;
      const standard =
        revoked?.standard ??
        (old.cause === "block"
          ? programme && before.find(records.programmes, programme)?.standard
          : undefined);
      const body = standard && before.find(records.standards, standard)?.body;
      if (!names([body, revoked?.issuer], signer))
        yield `recall ${hex(key)} was withdrawn without its issuer`;
    }
  }

  private *unaskedFailures(step: Step): Iterable<string> {
    const { before, signer, op } = step;
    if (op?.kind === "shipment.reportBreach") return;
    for (const goods of defectsOf(step)) {
      const owners = [
        goods.kind === "unit" && unitOwner(before, goods.id),
        goods.kind === "lot" && before.find(records.lots, goods.id)?.owner,
      ];
      const companies = [owners, this.producersOf(before, goods)];
      const isAppointed = before
        .all(records.assessors)
        .some(([it]) => isSame(it.assessor, signer) && names(companies, it.company));
      if (!isAppointed && !isSame(makingOf(before, goods)?.maker, signer))
        yield `${goods.kind} ${hex(goods.id)} was failed by an assessor that no producer or owner appointed`;
    }
  }

  private *repeatedSerials(step: Step): Iterable<string> {
    for (const [id, { maker, serials, count }] of createdIn(step, records.pieceSeeds)) {
      if (serials.kind !== "pattern") continue;
      const { prefix, start, digits, suffix } = serials;
      const product = `${hex(maker)} ${hex(must(step.after.find(records.batches, id), "a batch").version)}`;
      const formerBatches = new Set<Id<"lot">>();
      for (let at = start; at < start + count; at++) {
        const serial = `${product} ${prefix}${String(at).padStart(digits, "0")}${suffix}`;
        const former = this.serials.get(serial);
        if (former !== undefined) formerBatches.add(former);
        this.serials.set(serial, id);
      }
      for (const former of formerBatches)
        if (step.before.find(records.batches, former)?.isReversed) this.repeats.push([former, id]);
        else yield `batch ${hex(id)} gives a serial number a second passport`;
    }
  }

  private *missingMarks(step: Step): Iterable<string> {
    const { after } = step;
    if (!canChangeReach(step) || after.all(records.recallBacklog).length > 0) return;
    yield* reachFaults(after);
    for (const [earlier, id] of this.repeats) {
      const marks = ownMarks(after, { kind: "lot", id });
      if (!ownMarks(after, { kind: "lot", id: earlier }).every((it) => names(marks, it.issuer)))
        yield `batch ${hex(id)} lacks a warning of an earlier batch with its number`;
    }
  }
}
