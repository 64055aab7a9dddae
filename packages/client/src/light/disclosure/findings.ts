/** N-483: what the disclosed records say about their subject. */
import {
  type Certificate,
  type CertificateStatus,
  describeMark,
  isQualityCause,
  type PublicLot,
} from "@touchmark/state";
import type { Authenticity, AuthenticityResult } from "../authenticity.ts";
import type { OpenRecall } from "../recalls.ts";

/** Never "genuine": that is the main chain's own result, and a disclosure rests on a channel's members. @beta */
export type DisclosureResult = "vouched" | "not valid" | Exclude<AuthenticityResult, "genuine">;

export interface Finding {
  readonly result: Exclude<DisclosureResult, "vouched">;
  readonly message: string;
  /** N-378: the main chain seems to have a later ledger version than this client. */
  readonly isClientOutdated?: true;
}

/** A proven defect counts before the lack of a proof. */
export function resultOf(findings: readonly Finding[]): DisclosureResult {
  return (findings.find((it) => it.result !== "unverified") ?? findings[0])?.result ?? "vouched";
}

export function unitFindings({ reasons }: Authenticity): readonly Finding[] {
  return reasons.filter((it) => it.code !== "NOT_PROVEN").map(({ result, message }) => ({ result, message }));
}

export function lotFindings(lot: PublicLot, marks: readonly OpenRecall[]): readonly Finding[] {
  const blocked: Finding = {
    result: "blocked material",
    message: "The certifier blocked this lot, or a lot that it came from.",
  };
  return [
    ...marks
      .filter((it) => it.record.cause === "recall")
      .map(
        ({ record }): Finding => ({ result: "recalled", message: `The lot is recalled. (${record.reason})` }),
      ),
    ...(lot.isBlocked || marks.some((it) => it.record.cause === "block") ? [blocked] : []),
    ...marks
      .filter((it) => isQualityCause(it.record.cause))
      .map(
        ({ record, decision }): Finding => ({
          result: "quality warning",
          message: `${describeMark(record, decision)}.`,
        }),
      ),
  ];
}

const STATUS_MESSAGES: Readonly<Record<CertificateStatus, string | undefined>> = {
  VALID: undefined,
  REVOKED: "The certificate was revoked.",
  EXPIRED: "The certificate has expired.",
  FLAGGED: "The issuer, or its accreditation, is suspended or revoked.",
};

/** `status` is undefined if the issuer's standing is not proven. */
export function certificateFindings(record: Certificate, status?: CertificateStatus): readonly Finding[] {
  const known = status ?? (record.revokedBy === undefined ? "VALID" : "REVOKED");
  const messages = [
    record.verdict === "FAIL" ? "The certificate's verdict is FAIL." : undefined,
    STATUS_MESSAGES[known],
  ];
  return messages.flatMap((message) => (message === undefined ? [] : [{ result: "not valid", message }]));
}
