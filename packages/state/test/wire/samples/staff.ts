import { DAY, Duration } from "@touchmark/core";
import { SAMPLE_AMOUNT, SAMPLE_TIME, type Samples, sampleId } from "./sample.ts";

const [company, requester, by] = [sampleId("acct", 1), sampleId("acct", 2), sampleId("acct", 3)];
const approval = sampleId("aprq", 4);
const money = { currency: "EUR", amount: SAMPLE_AMOUNT };
const terms = { role: "buyer", limit: money, period: Duration.of(DAY), until: SAMPLE_TIME } as const;

export const staffSamples: Samples = {
  operations: [
    { kind: "delegation.invite", to: requester, ...terms },
    { kind: "approval.request", operations: Uint8Array.of(0x90), cost: money },
    { kind: "approval.approve", approval },
    { kind: "approval.reject", approval },
    { kind: "notification.set", registrar: by },
    { kind: "auditor.grant", auditor: by, areas: ["orders"], until: SAMPLE_TIME },
    { kind: "auditor.accept", company },
    { kind: "auditor.revoke", company, auditor: by },
  ],
  timers: [],
  events: [
    { kind: "approval.requested", approval, company, requester, until: SAMPLE_TIME },
    { kind: "approval.approved", approval, company, requester, by },
    { kind: "approval.rejected", approval, company, requester, by },
    { kind: "notification.set", participant: company, registrar: by },
    { kind: "auditor.granted", company, auditor: by, areas: ["orders"], until: SAMPLE_TIME },
    { kind: "auditor.accepted", company, auditor: by },
    { kind: "auditor.revoked", company, auditor: by },
  ],
};
