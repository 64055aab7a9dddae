/** N-602: the problems that the ledger records for a unit. Every export states them. */
import type { Usage } from "@touchmark/client/light";
import type { ProvenPassport } from "./proven-passport.ts";

const FAULT_CODES: Readonly<Record<Usage["faults"][number], string>> = {
  expired: "LIFE_LIMIT_REACHED",
  unknownLife: "USAGE_UNKNOWN",
  inspectionRequired: "INSPECTION_REQUIRED",
};

/** The authenticity reasons, most serious first, followed by the problems that authenticity does not cover. */
export function warningCodes({ product, authenticity, time }: ProvenPassport): readonly string[] {
  const { unit, design, parts, usage, certificates } = product;
  const conditions = {
    INSPECTION_FAILED: unit.quality === "FAIL",
    ACCEPTED_WITH_DEFECT: unit.quality === "CONCESSION",
    PART_INSPECTION_FAILED: parts.some((it) => it.record.quality === "FAIL"),
    PARTS_DIFFER_FROM_BILL: product.matchesBill === false,
    CERTIFICATION_FAILED: certificates.some((it) => it.record.verdict !== "PASS" && it.status !== "REVOKED"),
    PAST_BEST_BEFORE: unit.bestBefore !== undefined && unit.bestBefore < time,
    METER_LOWERED: usage.decreases > 0,
    DESIGN_PUBLISHED_WITHOUT_CONSENT: design.record.wrongful,
    DESIGN_CONTESTED: design.record.status === "CONTESTED",
    MAKER_SUSPENDED: product.maker.isSuspended,
    RECORDS_TRUNCATED: product.truncated.length > 0,
  };
  const codes = [
    ...authenticity.reasons.map((it) => it.code),
    ...usage.faults.map((it) => FAULT_CODES[it]),
    ...Object.entries(conditions).flatMap(([code, applies]) => (applies ? [code] : [])),
  ];
  return [...new Set(codes)];
}

/**
 * For example "Warning: recalled, inspection failed." The text comes from the codes and not from the SDK's
 * messages, because rewording a message must not invalidate a signed credential.
 */
export function warningText(codes: readonly string[]): string | undefined {
  if (codes.length === 0) return undefined;
  return `Warning: ${codes.map((it) => it.toLowerCase().replaceAll("_", " ")).join(", ")}.`;
}
