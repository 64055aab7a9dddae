/**
 * Records of service contracts. A provider lets a customer use a unit for a number of periods, and is paid for
 * each period from money that the customer holds in escrow. See docs/spec/manufacturing/modules/contracts.md.
 */
import {
  Amount,
  boolean,
  Duration,
  digestSchema,
  idSchema,
  integer,
  list,
  Nanos,
  optional,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import {
  acct,
  canRead,
  choice,
  countSchema,
  currencyCode,
  entity,
  isAmong,
  keyspace,
  type Manifest,
  recordParties,
} from "@touchmark/engine";
import { meterSchema } from "../../records/meters.ts";
import { unitId } from "../../records/units.ts";

export const contractId = idSchema("ctrt");

/** Ten years of daily periods. */
export const CONTRACT_PERIODS_MAX = 3_660;

/** SC-1: the terms that the provider offers. Only the arbiter can change, if it does not rule. */
export const contractTermsFields = {
  unit: unitId,
  customer: acct,
  /** The meter that measures usage. A plain rental has none. */
  meter: optional(meterSchema),
  currency: currencyCode,
  /** The price of one unit of the meter, such as one hour. */
  usagePrice: Amount.schema,
  /** The fixed price of a period, to which the price of its usage is added. */
  periodPrice: Amount.schema,
  /** The lowest and highest charge for one period. */
  minimum: Amount.schema,
  cap: Amount.schema,
  /** The credit for a whole period of downtime. Shorter outages earn a proportional part. */
  availabilityCredit: Amount.schema,
  deposit: Amount.schema,
  period: Duration.schema,
  periods: integer(1, CONTRACT_PERIODS_MAX),
  arbiter: acct,
  arbiterFee: Amount.schema,
  termsDigest: digestSchema,
} as const;
const terms = tuple({ provider: acct, ...contractTermsFields });
export type ContractTerms = ValueOf<typeof terms>;

export const CONTRACT_STATUSES = [
  "OFFERED",
  "ACTIVE",
  "SUSPENDED",
  "ENDED",
  "RETURNED",
  "DISPUTED",
  "CLOSED",
  "CANCELLED",
] as const;

/** SC-4: usage is billed up to the time `at`, when the meter's total was `total`. */
const billedUsage = tuple({
  at: Nanos.schema,
  total: countSchema,
  /** The usage billed so far in the period that contains `at`. */
  inPeriod: countSchema,
});
export type BilledUsage = ValueOf<typeof billedUsage>;

/** The state of a contract that the customer has accepted. */
const account = tuple({
  start: Nanos.schema,
  /** The agreed number of periods, or fewer after an early termination. */
  periods: integer(1, CONTRACT_PERIODS_MAX),
  /** SC-13: when a ruling ended the term, before the end of its last period. */
  endedAt: optional(Nanos.schema),
  settled: integer(0, CONTRACT_PERIODS_MAX),
  /** The number of statements: one for each settled period, and one for the final reading. */
  statements: integer(0, CONTRACT_PERIODS_MAX + 1),
  billed: billedUsage,
  /** The part of the escrow that pays for periods. The rest is the deposit and the held charges. */
  funds: Amount.schema,
  /** Charges that stay in escrow until the open dispute ends. */
  held: Amount.schema,
  /** Charges that the funds did not cover. */
  arrears: Amount.schema,
  /** An overpayment, which is set against later charges. */
  overpaid: Amount.schema,
  /** The total paid to the provider so far. */
  paid: Amount.schema,
  /** The total of the charges that rulings have cancelled or refunded. */
  waived: Amount.schema,
  /** The start of the current outage. */
  outageSince: optional(Nanos.schema),
  /** The length of the outages that ended in the current period, counted from the start of that period. */
  downtime: Duration.schema,
  /** The party that asked in the current period to end the contract early. */
  terminationBy: optional(acct),
  returnedAt: optional(Nanos.schema),
});
export type ContractAccount = ValueOf<typeof account>;

export const closingReason = choice(["accepted", "unanswered", "ruled", "undecided", "refunded"]);

/** SC-11: how the contract was closed, and where the money in escrow went. */
const outcome = tuple({
  at: Nanos.schema,
  reason: closingReason,
  toProvider: Amount.schema,
  refunded: Amount.schema,
});
export type ContractOutcome = ValueOf<typeof outcome>;

/** One that opened the dispute during the term, and one about the deposit. */
const FILINGS_MAX = 2;

const dispute = tuple({
  at: Nanos.schema,
  /** The parties' statements. A missed return opens a dispute without one. */
  filings: list(tuple({ by: acct, digest: digestSchema }), 0, FILINGS_MAX),
  /** AR-6: whether a backup takes over if the arbiter does not rule. */
  hasBackup: boolean,
  /** The deadline for the ruling. Absent once the dispute has ended. */
  until: optional(Nanos.schema),
  /** The digest of the arbiter's reasons. */
  ruling: optional(digestSchema),
});
export type ContractDispute = ValueOf<typeof dispute>;

const contract = tuple({
  terms,
  offeredAt: Nanos.schema,
  /** The customer's funds, deposit and held charges. */
  escrow: optional(idSchema("hold")),
  /** SC-15: the arbiter's fee that each side has prepaid. A ruling spends one of them. */
  fees: tuple({ provider: optional(idSchema("hold")), customer: optional(idSchema("hold")) }),
  account: optional(account),
  /** The latest dispute. */
  dispute: optional(dispute),
  outcome: optional(outcome),
  /** The deadline of the status. Absent once the contract has ended. */
  until: optional(Nanos.schema),
  status: choice(CONTRACT_STATUSES),
});
export type Contract = ValueOf<typeof contract>;
export const contracts = entity(
  keyspace(
    "contracts",
    260,
    contractId,
    contract,
    recordParties("The provider, customer and arbiter", (member, { terms: it }) =>
      isAmong(member, [it.provider, it.customer, it.arbiter]),
    ),
  ),
  { noun: "contract", namedBy: "terms.unit", columns: ["status", "offeredAt", "until"], linkIndex: 34 },
);

const statement = tuple({
  from: Nanos.schema,
  to: Nanos.schema,
  /** The meter as billed before and after this statement. */
  before: billedUsage,
  after: billedUsage,
  /** The usage in this period and the period's charge. */
  usage: countSchema,
  charge: Amount.schema,
  /** Newly reported usage in earlier periods, and what it adds to their charges. */
  lateUsage: countSchema,
  lateCharge: Amount.schema,
  /** What a downward correction of the meter takes off an earlier charge. */
  correction: Amount.schema,
  downtime: Duration.schema,
  credit: Amount.schema,
  /** The payment, which is held instead during a dispute, and the funds and arrears after it. */
  paid: Amount.schema,
  held: Amount.schema,
  funds: Amount.schema,
  arrears: Amount.schema,
});
export type ContractStatement = ValueOf<typeof statement>;

/** SC-3: numbered from 1. The statement after the last period bills the final reading. */
export const contractStatements = keyspace(
  "contractStatements",
  261,
  tuple({ contract: contractId, number: integer(1, CONTRACT_PERIODS_MAX + 1) }),
  statement,
  {
    who: "Readers of the contract",
    includes: (member, { key }) => canRead(member, contracts, key.contract),
  },
);

const rightOfUse = tuple({ contract: contractId, holder: acct, until: Nanos.schema });
export type RightOfUse = ValueOf<typeof rightOfUse>;

/** SC-6: who may use a unit, and until when. It holds no prices, so its proof can be shown to a lock. */
export const rightsOfUse = keyspace(
  "rightsOfUse",
  262,
  unitId,
  rightOfUse,
  recordParties("Readers of the contract", (member, it) => canRead(member, contracts, it.contract)),
);

export const contractsManifest = {
  name: "contracts",
  keyspaces: [contracts, contractStatements, rightsOfUse],
  commands: { contract: "Rent out units, or sell their use by the hour" },
  refusals: {
    CONTRACT_TERMS_INVALID: [
      1501,
      "Contract terms are inconsistent",
      "The price per period and the availability credit must not exceed the minimum, nor the minimum the cap.",
    ],
    CONTRACT_UNDERFUNDED: [
      1502,
      "Funds do not cover the first period",
      "Prefund at least the cap for one period.",
    ],
    CONTRACT_READING_MISSING: [
      1503,
      "Contract's meter has no recent reading",
      "Submit a signed reading. If the unit has no device, have a certifier bind one. If the device was replaced, have a certifier certify the unit's totals.",
    ],
    AWARD_TOO_HIGH: [
      1504,
      "Award is above the limit",
      "Award at most the deposit, plus the cap for periods without readings. Award nothing unless the contract is DISPUTED.",
    ],
    PROVIDER_HAS_CUSTODY: [
      1505,
      "Provider has custody of the unit",
      "Hand the unit back to the customer first.",
    ],
  },
  staffAreas: {
    accounts: { reads: ["contracts", "contractStatements"], events: ["contract"] },
    company: { reads: ["rightsOfUse"] },
  },
} as const satisfies Manifest;
