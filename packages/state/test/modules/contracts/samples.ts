import { Amount, DAY, HOUR } from "@touchmark/core";
import {
  SAMPLE_AMOUNT,
  SAMPLE_TIME,
  type Samples,
  sampleDigest,
  sampleId,
} from "../../wire/samples/sample.ts";

const [contract, unit] = [sampleId("ctrt", 1), sampleId("unit", 2)];
const [provider, customer, arbiter] = [sampleId("acct", 3), sampleId("acct", 4), sampleId("acct", 5)];
const digest = sampleDigest(6);
const parties = { contract, provider, customer };
const payment = { ...parties, currency: "EUR" };
const terms = {
  ...{
    unit,
    customer,
    meter: "hours",
    currency: "EUR",
    usagePrice: Amount.of(10),
    periodPrice: Amount.of(20),
  },
  ...{
    minimum: Amount.of(50),
    cap: Amount.of(200),
    availabilityCredit: Amount.of(48),
    deposit: SAMPLE_AMOUNT,
  },
  ...{ period: DAY, periods: 30, arbiter, arbiterFee: Amount.of(300), termsDigest: digest },
};
const payouts = { toProvider: SAMPLE_AMOUNT, refunded: Amount.of(7) };
const arbitration = { arbiter, fee: Amount.of(300), feeFrom: customer, ruling: digest };
const ruling = { waiver: Amount.of(9), endsTerm: true, award: SAMPLE_AMOUNT, isReturned: true };

function ofContract(...verbs: readonly string[]) {
  return verbs.map((verb) => ({ kind: `contract.${verb}`, contract }));
}

export const contractSamples: Samples = {
  operations: [
    { kind: "contract.offer", ...terms, acceptBy: SAMPLE_TIME },
    { kind: "contract.accept", contract, funds: SAMPLE_AMOUNT, reading: 1_200 },
    { kind: "contract.fund", contract, amount: SAMPLE_AMOUNT },
    ...ofContract("cancel", "reportOutage", "restore", "terminate", "return", "acceptReturn"),
    { kind: "contract.dispute", contract, digest },
    { kind: "contract.rule", contract, ...ruling, feeFrom: "customer", digest },
  ],
  timers: ofContract("offerExpires", "periodEnds", "returnEnds", "reviewEnds", "rulingTermEnds"),
  events: [
    { kind: "contract.offered", ...parties, arbiter, item: unit, until: SAMPLE_TIME },
    { kind: "contract.statusChanged", ...parties, status: "SUSPENDED", until: SAMPLE_TIME },
    { kind: "contract.funded", ...payment, amount: SAMPLE_AMOUNT },
    { kind: "contract.billed", ...payment, number: 3, usage: 14, paid: SAMPLE_AMOUNT, arrears: Amount.of(5) },
    { kind: "contract.outageReported", contract },
    { kind: "contract.restored", contract, by: provider, outage: HOUR },
    { kind: "contract.terminationRequested", contract, by: customer, endsAt: SAMPLE_TIME },
    { kind: "contract.closed", ...payment, reason: "ruled", ...payouts },
    { kind: "contract.rulingRequested", ...parties, arbiter, until: SAMPLE_TIME },
    { kind: "contract.disputeEnded", ...payment, ...payouts, cancelledArrears: Amount.of(5), ...arbitration },
    { kind: "unit.contractStarted", unit, contract },
    { kind: "unit.contractEnded", unit, contract },
  ],
};
