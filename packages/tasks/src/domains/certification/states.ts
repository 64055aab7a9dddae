import { accreditations, audits, certificates, programmes, standards } from "@touchmark/state";
import { stateRule, statusRule } from "../../declarations/state-rule.ts";
import { CERTIFICATE_BADGES, readCertificateState, VERDICTS } from "./certificate-state.ts";

export const programmeState = statusRule(programmes, {
  APPLIED: ["Applied", "info"],
  ACTIVE: ["Active", "success"],
  SUSPENDED: ["Suspended", "warning"],
  ENDED: ["Ended", "neutral"],
  LAPSED: ["Lapsed", "neutral"],
  REVOKED: ["Revoked", "danger"],
});

const standardState = statusRule(standards, {
  CURRENT: ["Current", "success"],
  SUPERSEDED: ["Superseded", "neutral"],
  WITHDRAWN: ["Withdrawn", "neutral"],
});

const accreditationState = statusRule(accreditations, {
  ACTIVE: ["Active", "success"],
  SUSPENDED: ["Suspended", "warning"],
  REVOKED: ["Revoked", "danger"],
  EXPIRED: ["Expired", "warning"],
});

export const auditState = stateRule(audits, { badges: VERDICTS, status: (it) => it.verdict });

export const certificateState = stateRule(certificates, {
  badges: { ...VERDICTS, REVOKED: CERTIFICATE_BADGES.REVOKED },
  status: (it) => (it.revokedBy ? "REVOKED" : it.verdict),
  read: readCertificateState,
});

export const STATE_RULES = {
  accreditationState,
  auditState,
  certificateState,
  programmeState,
  standardState,
};
