/** The governance parameters in plain words. */

import { formatShare } from "@touchmark/client/files";
import { formatSize } from "@touchmark/client/text";
import type { ParameterName } from "@touchmark/state";
import { countOf } from "../ui/text.ts";

export const PARAMETER_GROUPS = {
  orders: "Orders and quotes",
  money: "Money",
  designs: "Designs and files",
  production: "Production and seals",
  accounts: "Accounts and keys",
  governance: "Governance",
  transactions: "Transactions",
  channels: "Private channels",
} as const;

type Unit = "basisPoints" | "minorUnits" | "mebibytes" | "switch";

interface ParameterLabel {
  readonly group: keyof typeof PARAMETER_GROUPS;
  readonly label: string;
  /** Absent for a duration or a plain count. */
  readonly unit?: Unit;
}

export const PARAMETER_LABELS: Readonly<Record<ParameterName, ParameterLabel>> = {
  deadlineMax: { group: "orders", label: "Furthest deadline of an order or request" },
  windowMin: { group: "orders", label: "Shortest review window" },
  windowMax: { group: "orders", label: "Longest review window" },
  rulingTerm: { group: "orders", label: "Time for an arbiter to rule" },
  settlementDelay: { group: "orders", label: "Delay before a ruling takes effect" },
  lateBpsMax: { group: "orders", label: "Highest late penalty", unit: "basisPoints" },
  revealMin: { group: "orders", label: "Shortest time to reveal sealed bids" },
  fileCheckTerm: { group: "orders", label: "Time for a maker to check a file and leave the order" },
  reputationMinValue: {
    group: "orders",
    label: "Lowest order value that counts for reputation",
    unit: "minorUnits",
  },
  contractPeriodMin: { group: "orders", label: "Shortest period of a service contract" },
  contractTermMax: { group: "orders", label: "Longest service contract" },
  contractReturnTerm: { group: "orders", label: "Time to return a unit, or to dispute its return" },
  contractReadingAge: { group: "orders", label: "Oldest reading that starts or ends a contract" },
  fundBps: { group: "money", label: "Community fund's share of an order", unit: "basisPoints" },
  paymentPeriodMax: { group: "money", label: "Longest payment terms of an order" },
  repaymentTerm: { group: "money", label: "Time to pay recourse or an advance's shortfall" },
  recourseTerm: { group: "money", label: "Time to claim recourse after a default" },
  holdMax: { group: "money", label: "Longest hold on money" },
  redemptionTerm: { group: "money", label: "Time for an issuer to start a withdrawal" },
  attestationMax: { group: "money", label: "Longest attestation of reserves" },
  claimTerm: { group: "designs", label: "Time to register a claimed design" },
  contestTerm: { group: "designs", label: "Time to decide a contest" },
  appealTerm: { group: "designs", label: "Time to appeal the ruling on a contest" },
  caseAnswerTerm: { group: "designs", label: "Time from filing a case to drawing its arbiter" },
  drawRejectionTerm: { group: "designs", label: "Time to reject a drawn arbiter" },
  contestBond: { group: "designs", label: "Lowest bond for a contest", unit: "minorUnits" },
  storageQuotaMiB: { group: "designs", label: "Storage for each participant", unit: "mebibytes" },
  machineStorageMiB: { group: "designs", label: "Storage for each machine", unit: "mebibytes" },
  uploadTerm: { group: "designs", label: "Time for a customer to upload a file" },
  challengeTerm: { group: "designs", label: "Time to challenge a file" },
  customerBudgetMiB: {
    group: "accounts",
    label: "Daily budget that a registrar's customers share",
    unit: "mebibytes",
  },
  customerStorageMiB: {
    group: "accounts",
    label: "Storage that a registrar's customers share",
    unit: "mebibytes",
  },
  admissionsPerHour: { group: "accounts", label: "Customers that a registrar can admit per hour" },
  calibrationMax: { group: "production", label: "Longest calibration" },
  programmeMax: { group: "production", label: "Longest certification programme" },
  applicationTerm: { group: "production", label: "Time to decide a programme application" },
  accreditationMax: { group: "production", label: "Longest accreditation" },
  lotWithdrawal: { group: "production", label: "Time to withdraw a new lot" },
  proofAge: { group: "production", label: "Oldest block for a chip challenge" },
  caseTerm: { group: "production", label: "Time to decide a seal report" },
  defaultWarranty: { group: "production", label: "Full warranty term, if a design states none" },
  warrantyFee: { group: "production", label: "Arbiter's fee under a maker's warranty", unit: "minorUnits" },
  coreReviewTerm: { group: "production", label: "Time to dispute a returned core" },
  claimAnswerTerm: { group: "production", label: "Time to answer a warranty claim" },
  claimReviewTerm: { group: "production", label: "Time to dispute the answer to a warranty claim" },
  reportBond: { group: "production", label: "Bond for a seal report", unit: "minorUnits" },
  selfRegistration: { group: "accounts", label: "Anyone may register", unit: "switch" },
  suspensionTerm: { group: "accounts", label: "Length of a registrar's suspension" },
  sessionMax: { group: "accounts", label: "Longest session or delegation" },
  rotationObjection: { group: "accounts", label: "Time in which a previous key can object" },
  recoveryKeyDelay: { group: "accounts", label: "Delay before a new recovery key is active" },
  recoveryDelay: { group: "accounts", label: "Delay before an account is recovered" },
  recoveryCooldown: { group: "accounts", label: "Wait between two recoveries" },
  proposalTerm: { group: "governance", label: "Longest voting period" },
  parametersDelay: { group: "governance", label: "Delay before a parameter changes" },
  roleDelay: { group: "governance", label: "Delay before a role or currency changes" },
  versionDelay: { group: "governance", label: "Delay before a ledger version is scheduled" },
  fundDelay: { group: "governance", label: "Delay before a decision that members can veto" },
  window: { group: "transactions", label: "Longest validity of a transaction" },
  skew: { group: "transactions", label: "Tolerance for a sender's clock" },
  quotaOps: { group: "transactions", label: "Quota units per participant in 20 seconds" },
  unregisteredOps: { group: "transactions", label: "Quota units of unregistered keys in 20 seconds" },
  customerOps: { group: "transactions", label: "Quota units of a registrar's customers in 20 seconds" },
  dailyBudgetMiB: {
    group: "transactions",
    label: "Daily storage budget for each kind of key",
    unit: "mebibytes",
  },
  stateQuotaMiB: { group: "transactions", label: "Ledger state for each participant", unit: "mebibytes" },
  openObjectsMax: { group: "transactions", label: "Open records for each participant" },
  trustPeriod: {
    group: "transactions",
    label: "Time for which a client trusts the validators without contact",
  },
  publicReads: { group: "transactions", label: "Nodes may show every record to anyone", unit: "switch" },
  fastPeriods: { group: "transactions", label: "Short waiting periods for testing", unit: "switch" },
  outageGap: { group: "transactions", label: "Gap between blocks that counts as an outage" },
  anchorTimeoutMin: { group: "channels", label: "Shortest anchor timeout of a channel" },
  channelGrace: { group: "channels", label: "Time for a channel to answer a closure request" },
  payoutAgreementTerm: { group: "channels", label: "Time for members to divide a closed channel's pool" },
  transferTermMax: { group: "channels", label: "Furthest deadline of a deposit or withdrawal" },
};

const MIB = 1_048_576;
const UNIT_FORMATS: Readonly<Record<Unit, (value: number) => string>> = {
  basisPoints: formatShare,
  minorUnits: (it) => countOf(it, "minor unit"),
  mebibytes: (it) => formatSize(it * MIB),
  switch: (it) => (it === 1 ? "Yes" : "No"),
};
const DURATION_UNITS: Readonly<Record<string, string>> = { d: "day", h: "hour", m: "minute", s: "second" };

/** Turns a value as the SDK writes it, such as `1d12h` or `150`, into "1 day 12 hours" or "1.5%". */
export function parameterValueText(name: ParameterName, value: string): string {
  const { unit } = PARAMETER_LABELS[name];
  if (unit !== undefined) return UNIT_FORMATS[unit](Number(value));
  const parts = [...value.matchAll(/(\d+)([a-z]*)/g)].map(([, count, suffix = ""]) => {
    const word = DURATION_UNITS[suffix];
    return word === undefined
      ? `${Number(count).toLocaleString("en-GB")} ${suffix}`.trim()
      : countOf(Number(count), word);
  });
  return parts.join(" ");
}
