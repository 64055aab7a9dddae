import { accreditations, type Certificate, certificateStatusOf, participants } from "@touchmark/state";
import { shownState } from "../../declarations/state-rule.ts";
import type { TaskClient } from "../../runtime/client.ts";

export const VERDICTS = { PASS: ["Passed", "success"], FAIL: ["Failed", "danger"] } as const;

export const CERTIFICATE_BADGES = {
  VALID: ["Valid", "success"],
  FLAGGED: ["Issuer lost its accreditation", "warning"],
  EXPIRED: ["Expired", "warning"],
  REVOKED: ["Revoked", "danger"],
} as const;

/** A certificate is valid only while its issuer is accredited. */
export async function readCertificateState(client: TaskClient, record: Certificate) {
  const [accreditation, issuer] = await Promise.all([
    client.require(accreditations, record.accreditation),
    client.require(participants, record.issuer),
  ]);
  const status = certificateStatusOf(record, accreditation, issuer, client.now());
  const hasFailed = status === "VALID" && record.verdict === "FAIL";
  return shownState(CERTIFICATE_BADGES, status, hasFailed ? VERDICTS.FAIL : undefined);
}
