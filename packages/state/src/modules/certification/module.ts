import type { Module } from "@touchmark/engine";
import * as accreditations from "./accreditations.ts";
import * as assessors from "./assessors.ts";
import * as certificates from "./certificates.ts";
import * as programmes from "./programmes.ts";

/** Standards, accreditations, audits, programmes and certificates. */
export const certificationModule = {
  name: "certification",
  operations: {
    "standard.publish": accreditations.publishStandard,
    "standard.supersede": accreditations.supersedeStandard,
    "standard.withdraw": accreditations.withdrawStandard,
    "accreditation.grant": accreditations.grant,
    "accreditation.suspend": accreditations.suspend,
    "accreditation.reinstate": accreditations.reinstate,
    "accreditation.revoke": accreditations.revoke,
    "assessor.appoint": assessors.appoint,
    "assessor.dismiss": assessors.dismiss,
    "programme.apply": programmes.apply,
    "audit.record": programmes.recordAudit,
    "programme.certify": programmes.certify,
    "programme.amend": programmes.amend,
    "programme.suspend": programmes.suspend,
    "programme.reinstate": programmes.reinstate,
    "programme.revoke": programmes.revoke,
    "certificate.issue": certificates.issue,
    "certificate.revoke": certificates.revoke,
  },
  timers: [accreditations.accreditationExpires, programmes.programmeLapses, programmes.programmeEnds],
} as const satisfies Module;
