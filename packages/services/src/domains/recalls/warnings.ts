/** The warnings of designs, lots and units. They come from entries that the record's id opens, and need no index. */
import { RECORD_WARNINGS_MAX, WARNING_KINDS, type Warning } from "@touchmark/api";
import { bytesToHex, equalBytes, type Id, idFromText, idToText, isRejection, must } from "@touchmark/core";
import {
  type Certificate,
  certificates,
  describeMark,
  hasFailedInspection,
  isResolved,
  marksOf,
  type PublicUnit,
  publicLots,
  publicUnits,
  type RecallSubject,
  recallCounts,
  recalls,
  remedies,
  type StateView,
  standards,
  subjectsOfUnit,
  unitCertificates,
  versionCertificates,
} from "@touchmark/state";

/** The marks of one record that are examined. */
const MARKS_MAX = 256;
/** The latest warnings of one issuer that a record shows, so that they hide no other warning. */
const ISSUER_WARNINGS_MAX = 8;

type Finding = Omit<Warning, "record">;

function recallFindings(state: StateView, subject: RecallSubject, unit?: Id<"unit">): readonly Finding[] {
  const notices = marksOf(state, subject, MARKS_MAX)
    .filter(
      ({ recall, isInPart }) => !unit || isInPart || state.get(remedies, { recall, unit })?.kind !== "repair",
    )
    .map(({ recall, decision }) => ({
      id: recall,
      decision,
      ...must(state.get(recalls, recall), "the recall of a mark"),
    }))
    .filter((it) => subject.kind !== "product" || !it.isByOtherMaker);
  const byIssuer = [
    ...Map.groupBy(
      notices,
      (it) => `${bytesToHex(it.issuer)} ${it.cause} ${it.as} ${isResolved(it.decision)}`,
    ).values(),
  ];
  // The issuers alternate, because the caller shortens the list.
  const rounds = Array.from({ length: ISSUER_WARNINGS_MAX }, (_, round) =>
    byIssuer.flatMap((it) => it.slice(-ISSUER_WARNINGS_MAX)[round] ?? []),
  );
  return rounds.flat().map(({ id, decision, ...notice }) => {
    const kind = subject.kind === "product" ? "unitsRecalled" : WARNING_KINDS[notice.cause];
    return {
      kind: isResolved(decision) ? "failureResolved" : kind,
      source: idToText("rcll", id),
      detail: describeMark(notice, decision),
    };
  });
}

/** RC-13: a record does not look clean while the ledger is still copying marks to it. */
function pendingFindings(state: StateView, subject: RecallSubject, source: string): readonly Finding[] {
  if (!state.get(recallCounts, subject)?.isPending) return [];
  return [
    {
      kind: "recallsPending",
      source,
      detail: "The ledger is still copying recalls from its material or parts",
    },
  ];
}

/** A revoked pass counts until a later pass under the same standard. */
function certificateFindings(state: StateView, ids: readonly Id<"cert">[]): readonly Finding[] {
  const all = ids.map((id) => ({ id, ...must(state.get(certificates, id), "a listed certificate") }));
  const passes = all.filter((it) => it.revokedBy === undefined);
  const isReplaced = ({ standard, issuedAt }: Certificate) =>
    passes.some((it) => equalBytes(it.standard, standard) && it.issuedAt >= issuedAt);
  return all
    .filter((it) => it.revokedBy !== undefined && !isReplaced(it))
    .map(({ id, standard }) => ({
      kind: "certificateRevoked",
      source: idToText("cert", id),
      detail: must(state.get(standards, standard), "a certificate's standard").code,
    }));
}

function versionFindings(state: StateView, version: Id<"vers">): readonly Finding[] {
  const { certificates: passes = [] } = state.get(versionCertificates, version) ?? {};
  return certificateFindings(state, passes);
}

function inspectionFindings(state: StateView, unit: PublicUnit, source: string): readonly Finding[] {
  if (!hasFailedInspection(state, unit)) return [];
  return [
    {
      kind: "inspectionFailed",
      source,
      detail: "The unit, its batch or one of its parts failed an inspection",
    },
  ];
}

function findingsOf(state: StateView, text: string): readonly Finding[] {
  const version = idFromText("vers", text);
  const lot = idFromText("lot", text);
  const unit = idFromText("unit", text);

  if (!isRejection(version)) return findingsOfVersion(state, version);
  if (!isRejection(lot)) return findingsOfLot(state, lot, text);
  if (!isRejection(unit)) return findingsOfUnit(state, unit, text);
  return [];
}

function findingsOfVersion(state: StateView, version: Id<"vers">): readonly Finding[] {
  return [
    ...recallFindings(state, { kind: "version", id: version }),
    ...versionFindings(state, version),
    ...recallFindings(state, { kind: "product", id: version }),
  ];
}

function findingsOfLot(state: StateView, lot: Id<"lot">, text: string): readonly Finding[] {
  const { certificates: passes = [] } = state.get(publicLots, lot) ?? {};
  return [
    ...pendingFindings(state, { kind: "lot", id: lot }, text),
    ...recallFindings(state, { kind: "lot", id: lot }),
    ...certificateFindings(state, passes),
  ];
}

function findingsOfUnit(state: StateView, unit: Id<"unit">, text: string): readonly Finding[] {
  const record = state.get(publicUnits, unit);
  if (record === undefined) return [];

  return [
    ...pendingFindings(state, { kind: "unit", id: unit }, text),
    ...subjectsOfUnit(unit, record).flatMap((it) => recallFindings(state, it, unit)),
    ...inspectionFindings(state, record, text),
    ...certificateFindings(state, state.get(unitCertificates, unit) ?? []),
    ...versionFindings(state, record.version),
  ];
}

export function findWarnings(state: StateView, records: readonly string[]): readonly Warning[] {
  const warnings: Warning[] = [];
  for (const record of new Set(records)) {
    const found = findingsOf(state, record);
    const distinct = found.filter(({ source }, at) => found.findIndex((it) => it.source === source) === at);
    warnings.push(...distinct.slice(0, RECORD_WARNINGS_MAX).map((it) => ({ record, ...it })));
  }
  return warnings;
}
