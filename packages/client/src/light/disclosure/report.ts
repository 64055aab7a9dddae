/** N-483: a disclosure in words. Its author's confirmation, the CLI and the passport page all show this report. */

import { bytesToHex, idToText, type Nanos, toBech32m } from "@touchmark/core";
import {
  type Certificate,
  type CertificateSubject,
  type DisclosureSubject,
  isEventName,
  type PublicLot,
  type PublicUnit,
} from "@touchmark/state";
import { formatQuantity } from "../../text/measurements.ts";
import { formatDate } from "../../text/notation.ts";
import { shortId, shortIdText } from "../../text/short-id.ts";
import type { DisclosedCertificate, DisclosedContents } from "./contents.ts";
import { type DisclosureResult, type Finding, resultOf } from "./findings.ts";
import type { Organisation, VerifiedDisclosure } from "./verification.ts";

/** @beta */
export type ReportRow = readonly [label: string, value: string | Nanos];

/** @beta */
export interface ReportSection {
  readonly title: string;
  readonly rows: readonly ReportRow[];
}

/** @beta */
export interface DisclosureReport {
  readonly result: DisclosureResult;
  /** Why the result is not "vouched". */
  readonly reasons: readonly string[];
  /** N-378: one reason is that this client is too old for the main chain. */
  readonly isClientOutdated: boolean;
  readonly warnings: readonly string[];
  /** For example `Unit HUB-1`. */
  readonly name: string;
  /** Anyone can choose a channel's name, so its short id follows. */
  readonly channel: string;
  /** Main-chain names, separated by commas. */
  readonly vouchers: string;
  /** Who vouches for the contents, and as of when. */
  readonly origin: ReportSection;
  /** The subject comes first. */
  readonly sections: readonly ReportSection[];
  readonly notChecked: readonly string[];
}

type OptionalRow = readonly [label: string, value: string | Nanos | undefined];

function section(title: string, ...rows: readonly OptionalRow[]): ReportSection {
  return {
    title,
    rows: rows.flatMap(([label, value]) => (value === undefined ? [] : [[label, value] as const])),
  };
}

function countOf(items: readonly unknown[]): string | undefined {
  return items.length === 0 ? undefined : `${items.length}`;
}

const ID_PREFIXES = {
  unit: "unit",
  lot: "lot",
  kit: "kit",
  certificate: "cert",
  version: "vers",
  machine: "mach",
};

const QUALITY: Readonly<Record<PublicUnit["quality"], string>> = {
  NONE: "No current result",
  PASS: "Passed",
  FAIL: "Failed",
  CONCESSION: "Failed, and the defect was accepted",
};

function unitRows(
  unit: PublicUnit,
  { producer, thread }: Partial<DisclosedContents>,
): readonly OptionalRow[] {
  return [
    ["Serial number", unit.serial],
    ["Maker", producer],
    ["Made", thread?.[0]?.time ?? formatDate(unit.madeOn)],
    ["Inspection", QUALITY[unit.quality]],
    ["Latest verdict", unit.isVerdictStated ? "The inspector's statement" : undefined],
    ["Status", unit.status],
    ["Reported", unit.flag === "none" ? undefined : unit.flag],
    ["Best before", unit.bestBefore],
    ["Passport", unit.passport],
  ];
}

function lotRows(lot: PublicLot, supplier: string | undefined): readonly OptionalRow[] {
  return [
    ["Material", lot.class],
    ["Supplier", supplier],
    ["Produced", lot.producedAt],
    ["Best before", lot.bestBefore],
    ["Recycled content", lot.recycledBps === undefined ? undefined : `${lot.recycledBps / 100}%`],
    ["Blocked", lot.isBlocked ? "Yes" : undefined],
  ];
}

function certificateRows(record: Certificate, known?: DisclosedCertificate): readonly OptionalRow[] {
  const { subject, values } = record;
  return [
    ["Standard", known?.standard],
    ["Issuer", known?.issuer],
    ["Verdict", record.verdict],
    ["Status", known?.status],
    ["For", `The ${subject.kind} ${shortIdText(idTextOf(subject))} in the channel`],
    ["Covers", known?.covers],
    ["Issued", record.issuedAt],
    ["Valid until", record.until],
    ["Values", values.map((it) => `${it.code} ${formatQuantity(it.value, it.unit)}`).join(", ") || undefined],
  ];
}

/** The full id of a record in the channel. */
function idTextOf(subject: DisclosureSubject | CertificateSubject): string {
  return toBech32m(ID_PREFIXES[subject.kind], subject.id);
}

function subjectSection(disclosure: VerifiedDisclosure): ReportSection {
  const { contents, choices } = disclosure;
  const { record, recalls } = contents;
  const title: OptionalRow = ["Title (not verified)", choices?.title];
  const recalled: OptionalRow = ["Open recalls", recalls && (countOf(recalls) ?? "None")];
  const id: OptionalRow = ["Id in the channel", idTextOf(disclosure.subject)];
  if (record.kind === "unit") {
    return section("Unit", title, ...unitRows(record.value, contents), recalled, id);
  }
  if (record.kind === "lot") {
    return section("Lot", title, ...lotRows(record.value, contents.producer), recalled, id);
  }
  return section("Certificate", title, ...certificateRows(record.value, contents.certificates?.[0]), id);
}

function relatedSections(contents: DisclosedContents): readonly ReportSection[] {
  const { recalls = [], seals = [], inspections = [], materials = [], units = [] } = contents;
  const certificates = contents.record.kind === "certificate" ? [] : (contents.certificates ?? []);
  return [
    ...recalls.map(({ record }) => section("Recall", ["Reason", record.reason], ["Opened", record.openedAt])),
    ...seals.map((it) =>
      section("Seal", ["Slot", it.slot], ["Status", it.status], ["Chip UID", bytesToHex(it.uid)]),
    ),
    ...inspections.map((it) =>
      section(
        "Inspection",
        ["Verdict", it.confidential ? `${it.verdict}, as the inspector states` : it.verdict],
        ["Inspector", it.inspector],
        ["Inspected", it.time],
        ["Raw measurements", it.values.join(", ") || undefined],
        ["Defect", it.defect],
      ),
    ),
    ...certificates.map((it) => section("Certificate", ...certificateRows(it.record, it))),
    ...materials.map((it) => section("Source lot", ...lotRows(it.record, it.supplier))),
    ...units.map((it) => section("Part", ...unitRows(it, {}))),
  ];
}

function nameOf({ name, isSuspended }: Organisation): string {
  // One name must not look like a list of several.
  const text = name.includes(",") ? JSON.stringify(name) : name;
  return isSuspended ? `${text} (suspended)` : text;
}

function channelFindings({ channel, vouchers }: VerifiedDisclosure): readonly Finding[] {
  const messages = [
    channel.closure?.reason === "fork" &&
      "The channel was closed because its validators signed two conflicting histories. Do not rely on its records.",
    vouchers.length === 0 && "No organisation on the main chain signed these records.",
  ];
  return messages.flatMap((message) => (message === false ? [] : [{ result: "unverified", message }]));
}

function warningsOf({ channel: { closure }, isSuperseded, contents }: VerifiedDisclosure) {
  const { record, certificates = [] } = contents;
  const hasFailed = certificates.some((it) => it.record.verdict === "FAIL");
  return [
    closure !== undefined &&
      closure.reason !== "fork" &&
      "The channel is closed, so it cannot publish updates.",
    isSuperseded === true && "The channel has since published a later state of this record.",
    record.kind === "unit" && record.value.quality === "FAIL" && "This unit failed its inspection.",
    record.kind !== "certificate" && hasFailed && "A certificate has the verdict FAIL.",
    contents.isSpreading === true &&
      "A recall was still spreading in the channel, and may have reached this record since.",
  ].filter((it) => it !== false);
}

/** Lists what the verification of this disclosure does not establish. */
function notChecked({ contents, choices, vouchers, isSuperseded }: VerifiedDisclosure): readonly string[] {
  const { record, producer, thread, materials, units = [], partCount } = contents;
  // Nobody signs the author's choices, so the proven records decide what counts as left out.
  const hasAllInspections = thread?.every(
    (it) => !isEventName(it.kind, "job.inspected") || it.disclosed !== undefined,
  );
  const isUnit = record.kind === "unit";
  return [
    "Anything that happened in the channel later, such as a recall or a theft report",
    isSuperseded === undefined &&
      "Whether the channel changed its validators or was closed after this proof was made",
    choices === undefined && "When the record was true, and its seals, certificates and recalls",
    producer !== undefined &&
      !vouchers.some((it) => it.name === producer) &&
      `Whether the named ${isUnit ? "maker" : "supplier"} agrees, because it is not one of the signers`,
    isUnit && "Presence: anyone can copy a link or a file for a fake item",
    isUnit && "The design, which is private",
    isUnit &&
      hasAllInspections !== true &&
      "Earlier inspection results and all measurements, which are not disclosed",
    isUnit &&
      materials === undefined &&
      "The lots that it was made from, apart from their recalls and blocks",
    isUnit && units.length !== partCount && "Its parts, apart from their recalls, seals and theft reports",
  ].filter((it) => it !== false);
}

function subjectName({ record, certificates }: DisclosedContents): string {
  if (record.kind === "unit") return `Unit ${record.value.serial}`;
  if (record.kind === "lot") return `Lot of ${record.value.class}`;
  return `Certificate ${certificates?.[0]?.standard ?? ""}`.trim();
}

/** @beta */
export function reportOf(disclosure: VerifiedDisclosure): DisclosureReport {
  const { contents, publication, time, height } = disclosure;
  const findings = [...channelFindings(disclosure), ...contents.findings];
  const channel = `${disclosure.channel.name} (${shortId("chan", disclosure.channel.id)})`;
  const vouchers = disclosure.vouchers.map(nameOf).join(", ") || "nobody";
  return {
    result: resultOf(findings),
    reasons: findings.map((it) => it.message),
    isClientOutdated: findings.some((it) => it.isClientOutdated),
    warnings: warningsOf(disclosure),
    name: subjectName(contents),
    channel,
    vouchers,
    origin: section(
      "Origin",
      ["Private channel", channel],
      ["Vouched for by", vouchers],
      ["State as of", time],
      ["Channel block", `${height}`],
      ["Published by", publication && nameOf(publication.by)],
      ["Published", publication?.at],
      ["Disclosure id", idToText("dscl", disclosure.id)],
    ),
    sections: [subjectSection(disclosure), ...relatedSections(contents)],
    notChecked: notChecked(disclosure),
  };
}
