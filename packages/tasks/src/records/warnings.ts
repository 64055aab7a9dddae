/** What every page and command shows beside a design, lot or unit that is recalled or has lost a certificate. */
import { listWarnings, WARNING_RECORDS_MAX, type Warning } from "@touchmark/api";
import { type Api, type Suggestion, withinRateLimit } from "@touchmark/client";
import { shortId } from "@touchmark/client/text";
import { type Id, idFromText, idToText, isRejection } from "@touchmark/core";
import { type Order, recallCounts } from "@touchmark/state";
import type { TaskClient } from "../runtime/client.ts";

export const WARNING_LABELS: Readonly<Record<Warning["kind"], string>> = {
  recalled: "Recalled",
  blocked: "Blocked material",
  inspectionFailed: "Failed inspection",
  failureResolved: "Failure resolved",
  transportBreach: "Transport breach",
  unitsRecalled: "Some units recalled",
  readingsPending: "Readings pending",
  sealCompromised: "Compromised seal",
  suspectMaterial: "Suspect material",
  certificateRevoked: "Certificate revoked",
  recallsPending: "Recalls pending",
};

/** RC-19: the author of a quality warning cannot withdraw it, because later buyers would see no trace of it. */
export const WITHDRAWAL_NOTE = "If the warning is a mistake, only a vote of the validators can withdraw it.";

export function withdrawalProposal(notice: Id<"rcll">): Suggestion {
  // A `record` would be shortened, and nobody can search quality warnings by a prefix (RC-19).
  const values = { recall: idToText("rcll", notice) };
  return { task: "governance.proposal.create.cancel-recall", values, by: "A validator's operator" };
}

function canHaveWarnings(id: string): boolean {
  return /^(?:vers|lot|unit)1/.test(id);
}

/** Ignores ids of other kinds. The warnings are the node's word, so they only inform. */
export async function readWarnings(api: Api, ids: readonly string[]): Promise<readonly Warning[]> {
  const wanted = [...new Set(ids.filter(canHaveWarnings))];
  const warnings: Warning[] = [];
  for (let at = 0; at < wanted.length; at += WARNING_RECORDS_MAX) {
    const records = wanted.slice(at, at + WARNING_RECORDS_MAX).join(",");
    warnings.push(...(await withinRateLimit(() => api.call(listWarnings, { records }))).items);
  }
  return warnings;
}

/** One warning for each recall or certificate that applies to any of these records. */
export function warningsOf(warnings: readonly Warning[], ids: readonly string[]): readonly Warning[] {
  const found = warnings.filter((it) => ids.includes(it.record));
  // QU-6: the decision about one lot must not hide the same failure of another.
  return [...new Map(found.map((it) => [`${it.source} ${it.detail}`, it])).values()];
}

/** For example "Recalled: May crack in frost". */
export function describeWarning({ kind, detail }: Pick<Warning, "kind" | "detail">): string {
  return `${WARNING_LABELS[kind]}: ${detail}`;
}

export async function warningLines(api: Api, ids: readonly string[]): Promise<readonly string[]> {
  return warningsOf(await readWarnings(api, ids), ids).map(describeWarning);
}

const MARK_KINDS: readonly Warning["kind"][] = [
  "recalled",
  "blocked",
  "inspectionFailed",
  "failureResolved",
  "transportBreach",
  "readingsPending",
  "sealCompromised",
  "suspectMaterial",
  "recallsPending",
];

/** For goods that the caller is about to accept or release. The marks of lots are proven, so a node cannot hide them. */
export async function checkedWarningLines(
  client: Pick<TaskClient, "api" | "getMany">,
  ids: readonly string[],
): Promise<readonly string[]> {
  const warnings = await readWarnings(client.api, ids);
  const reported = new Set(warnings.filter((it) => MARK_KINDS.includes(it.kind)).map((it) => it.record));
  const subjects = ids.flatMap((text) => {
    const id = idFromText("lot", text);
    return isRejection(id) ? [] : [{ kind: "lot", id } as const];
  });
  const unreported = subjects.filter((it) => !reported.has(idToText("lot", it.id)));
  const counts = await client.getMany(recallCounts, unreported);
  const hidden = unreported.filter((_, at) => (counts[at]?.open ?? 0) > 0 || counts[at]?.isPending);
  return [
    ...warningsOf(warnings, ids).map(describeWarning),
    ...hidden.map(
      (it) => `The ledger has a warning for ${shortId("lot", it.id)}, but the node reports no reason.`,
    ),
  ];
}

/** The records whose warnings an order shows. Its units have those of their version too. */
export function goodsOfOrder({ units, terms }: Order): readonly string[] {
  return units.length === 0 ? [idToText("vers", terms.version)] : units.map((it) => idToText("unit", it));
}
