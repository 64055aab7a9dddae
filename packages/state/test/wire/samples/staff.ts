import { DAY, Duration } from "@touchmark/core";
import { SAMPLE_AMOUNT, SAMPLE_TIME, type Samples, sampleId } from "./sample.ts";

const [company, requester, by] = [sampleId("acct", 1), sampleId("acct", 2), sampleId("acct", 3)];
const approval = sampleId("aprq", 4);
const money = { currency: "EUR", amount: SAMPLE_AMOUNT };
const [key, proof] = [new Uint8Array(32).fill(5), new Uint8Array(64).fill(6)];
const pair = { from: company, to: requester };
const administers = { roles: ["warehouse"], peopleMax: 500, cap: money } as const;
const terms = {
  roles: ["buyer", "administrator"],
  administers,
  limit: money,
  period: Duration.of(DAY),
  until: SAMPLE_TIME,
} as const;

export const staffSamples: Samples = {
  operations: [
    { kind: "delegation.invite", to: requester, ...terms },
    { kind: "delegation.appoint", ...terms, key, proof, keyUntil: SAMPLE_TIME },
    { kind: "delegation.update", to: requester, ...terms },
    { kind: "delegation.dismiss", to: requester },
    { kind: "delegation.addDevice", to: requester, key, proof, until: SAMPLE_TIME },
    { kind: "delegation.removeDevice", key },
    { kind: "delegation.renewDevices", keys: [key], until: SAMPLE_TIME },
    { kind: "delegation.revokeAll" },
    {
      kind: "approval.request",
      operations: Uint8Array.of(0x90),
      cost: money,
      effects: [{ effect: "transfer", size: undefined }],
    },
    { kind: "pay.cap", cost: money },
    { kind: "approval.approve", approval },
    { kind: "approval.reject", approval },
    { kind: "notification.set", registrar: by },
    { kind: "auditor.grant", auditor: by, areas: ["orders"], until: SAMPLE_TIME },
    { kind: "auditor.accept", company },
    { kind: "auditor.revoke", company, auditor: by },
  ],
  timers: [{ kind: "delegation.devicesExpire", keys: [key] }],
  events: [
    { kind: "delegation.appointed", delegation: sampleId("dlgt", 7), ...pair, until: SAMPLE_TIME },
    { kind: "delegation.updated", delegation: sampleId("dlgt", 7), ...pair, until: SAMPLE_TIME },
    { kind: "delegation.deviceAdded", ...pair, key },
    { kind: "delegation.deviceRemoved", ...pair, key },
    { kind: "approval.requested", approval, company, requester, until: SAMPLE_TIME },
    { kind: "approval.approved", approval, company, requester, by },
    { kind: "approval.rejected", approval, company, requester, by },
    { kind: "notification.set", participant: company, registrar: by },
    { kind: "auditor.granted", company, auditor: by, areas: ["orders"], until: SAMPLE_TIME },
    { kind: "auditor.accepted", company, auditor: by },
    { kind: "auditor.revoked", company, auditor: by },
  ],
};
