/** Approval requests, auditors, and the records of who acted for a company. Staff roles are in delegations. */
import {
  Amount,
  binary,
  boolean,
  compareBytes,
  DAY,
  Duration,
  digestSchema,
  ID_BYTES,
  type Id,
  idSchema,
  integer,
  list,
  Nanos,
  optional,
  trailing,
  tuple,
  type ValueOf,
  variant,
} from "@touchmark/core";
import { keyspace, type StateView } from "../store/keyspace.ts";
import { AUDIT_AREAS } from "../store/staff-roles.ts";
import { isAmong, keyParties, recordParties } from "../store/visibility.ts";
import { choice, countSchema, currencyCode } from "./fields.ts";
import {
  acct,
  activeDelegation,
  effectTotal,
  GRANTS_MAX,
  participants,
  publicKey,
  type Staff,
} from "./identity.ts";
import { entity, type Manifest } from "./manifest.ts";

/** I-22: how long a request can be approved. */
export const APPROVAL_TERM: Duration = Duration.of(7n * DAY);

export const EMPLOYERS_MAX = 8;

const employer = tuple({ company: acct, generation: countSchema });
export type Employer = ValueOf<typeof employer>;

/** I-19: the companies whose staff an account has joined. An entry of an earlier generation has ended. */
export const employers = keyspace(
  "employers",
  750,
  acct,
  list(employer, 1, EMPLOYERS_MAX),
  {
    // MS-12: the recipient must be able to prove for whom the author of a message works.
    who: "The staff member and, unless it is a managed account, every participant",
    includes: (member, { key }) =>
      isAmong(member, [key]) || member.state.get(participants, key) !== undefined,
  },
  "blinded",
);

export const DEVICES_MAX = 4;
export const RENEWALS_MAX = 512;

/** A timer sets `isExpired`, because the mempool decides without a clock who pays for a key. */
const device = tuple({ key: publicKey, until: Nanos.schema, isExpired: boolean });
export type Device = ValueOf<typeof device>;

/** I-30: a managed account has no participant record, so it can have no money, vote or role of its own. */
export const managedAccounts = keyspace(
  "managedAccounts",
  870,
  acct,
  tuple({ company: acct, devices: list(device, 0, DEVICES_MAX) }),
  {
    who: "The account and its company",
    includes: (member, { key, value }) => isAmong(member, [key, value?.company]),
  },
  "blinded",
);

const staffLink = variant({
  companies: [1, { first: employer, second: employer }],
  legalEntity: [2, { employer, legalDigest: digestSchema }],
});

/**
 * I-4: how many staff two companies share, and how many of a company's staff are one verified legal entity.
 * With these counts, an independence check reads no list of staff. Absent if zero.
 */
export const staffLinks = keyspace("staffLinks", 871, staffLink, countSchema, "operator", "blinded");

export function linkBetween(a: Employer, b: Employer): ValueOf<typeof staffLink> {
  const [first, second] = compareBytes(a.company, b.company) < 0 ? [a, b] : [b, a];
  return { kind: "companies", first, second };
}

/** I-19: the roles and limit with which `member` can act and read for `company` at `now`, if any. */
export function staffOf(
  state: StateView,
  company: Id<"acct">,
  member: Id<"acct">,
  now: Nanos,
): Staff | undefined {
  const staff = activeDelegation(state, company, member, now)?.staff;
  return staff && state.get(participants, company)?.status === "SUSPENDED" ? undefined : staff;
}

/** L-37: whether the participant is a verified business, or on the staff of one. */
export function isBusiness(state: StateView, id: Id<"acct">, now: Nanos): boolean {
  const isVerified = (it: Id<"acct">) => state.get(participants, it)?.status === "VERIFIED";
  const isEmployer = (it: Id<"acct">) => isVerified(it) && staffOf(state, it, id, now) !== undefined;
  const status = state.get(participants, id)?.status;
  if (status === "SUSPENDED") return false;
  return status === "VERIFIED" || (state.get(employers, id) ?? []).some((it) => isEmployer(it.company));
}

/** I-21: how much of the limit is in use at `now`. */
export function spentBy({ spent }: Pick<Staff, "spent">, now: Nanos): number {
  return spent.reduce((sum, it) => (now <= it.until ? sum + it.amount : sum), 0);
}

const APPROVAL_OPERATIONS_BYTES_MAX = 16 * 1_024;
export const approvalId = idSchema("aprq");

/** The money that a transaction takes out of a company's balance or escrow. */
const outflowSchema = tuple({ currency: currencyCode, amount: Amount.schema });
export type Outflow = ValueOf<typeof outflowSchema>;

export const approvalRequestFields = {
  /** The encoded list of operations. */
  operations: binary(1, APPROVAL_OPERATIONS_BYTES_MAX),
  /** The most that the operations may cost. */
  cost: optional(outflowSchema),
  /** For the approver to read. The ledger derives the effects again when the operations run. */
  effects: trailing(list(effectTotal, 0, GRANTS_MAX)),
} as const;

const approvalRequestSchema = tuple({
  company: acct,
  requester: acct,
  /** A request ends with this delegation, even if the requester is invited again. */
  delegation: idSchema("dlgt"),
  /** A request expires after this time, though its status stays PENDING. */
  until: Nanos.schema,
  status: choice(["PENDING", "APPROVED", "REJECTED"]),
  /** Who approved or rejected the request, and in which transaction. */
  decision: optional(tuple({ by: acct, txid: digestSchema })),
  ...approvalRequestFields,
});
export type ApprovalRequest = ValueOf<typeof approvalRequestSchema>;

export const approvalRequests = entity(
  keyspace(
    "approvalRequests",
    751,
    approvalId,
    approvalRequestSchema,
    recordParties("The company and the requester", (member, { company, requester }) =>
      isAmong(member, [company, requester]),
    ),
  ),
  { noun: "approval", path: "approvals", columns: ["company", "requester", "status"], linkIndex: 66 },
);

/** The state keeps this many actions per record and per company. The transactions have them all. */
export const STAFF_ACTIONS_MAX = 16;
export const STAFF_LOG_MAX = 32;

const actionFields = {
  by: acct,
  approvedBy: optional(acct),
  /** The wire number of the operation. */
  operation: integer(1, 65_535),
  at: Nanos.schema,
} as const;
const staffAction = tuple(actionFields);
export type StaffAction = ValueOf<typeof staffAction>;

/** I-23: the latest actions of a company's staff on one record, oldest first. */
export const staffActions = keyspace(
  "staffActions",
  752,
  tuple({ company: acct, record: binary(ID_BYTES) }),
  list(staffAction, 1, STAFF_ACTIONS_MAX),
  keyParties("The company", ({ company }) => [company]),
  "blinded",
);

/** I-23: the latest transactions of a company's staff, oldest first, each under its last operation. */
export const staffLog = keyspace(
  "staffLog",
  753,
  acct,
  list(tuple({ ...actionFields, cost: optional(outflowSchema), txid: digestSchema }), 1, STAFF_LOG_MAX),
  keyParties("The company", (company) => [company]),
  "blinded",
);

export const auditTermsFields = {
  areas: list(choice(AUDIT_AREAS), 1, AUDIT_AREAS.length),
  until: Nanos.schema,
} as const;
const auditorGrant = tuple({ ...auditTermsFields, accepted: boolean });
export type AuditorGrant = ValueOf<typeof auditorGrant>;

/** I-29: an entry stays after its deadline, but then grants nothing. */
export const auditorGrants = keyspace(
  "auditorGrants",
  780,
  tuple({ company: acct, auditor: acct }),
  auditorGrant,
  keyParties("The company and the auditor", ({ company, auditor }) => [company, auditor]),
  "blinded",
);

export function auditorGrantOf(
  state: StateView,
  company: Id<"acct">,
  auditor: Id<"acct">,
  now: Nanos,
): AuditorGrant | undefined {
  const grant = state.get(auditorGrants, { company, auditor });
  return grant !== undefined && now <= grant.until ? grant : undefined;
}

/** A node tests each hidden record against every company that the reader audits. */
export const AUDITOR_GRANTS_MAX = 16;

function auditList(name: string, number: number, who: string) {
  return keyspace(
    name,
    number,
    acct,
    list(acct, 1, AUDITOR_GRANTS_MAX),
    keyParties(who, (id) => [id]),
    "blinded",
  );
}

/** Only its own participant changes each of these lists, so they can name grants that have ended. */
export const companyAuditors = auditList("companyAuditors", 781, "The company");
export const auditedCompanies = auditList("auditedCompanies", 782, "The auditor");

export const staffManifest = {
  name: "staff",
  keyspaces: [
    employers,
    managedAccounts,
    staffLinks,
    approvalRequests,
    staffActions,
    staffLog,
    auditorGrants,
    companyAuditors,
    auditedCompanies,
  ],
  commands: {
    approval: "Request and give approvals for a company's staff",
    auditor: "Let an auditor read a company's records",
  },
  refusals: {
    APPROVAL_NEEDED: [
      2800,
      "This needs the approval of a second person",
      "Request an approval from one of the company's approvers.",
    ],
    APPROVAL_MISMATCH: [
      2801,
      "The operations or their cost differ from the request",
      "Reject the request, and ask for a new one.",
    ],
    ADMINISTRATOR_LIMIT: [
      3300,
      "The appointment is outside the administrator's bounds",
      "Grant fewer roles, remove someone, or widen the bounds with the company's own key.",
    ],
    COST_ABOVE_CAP: [3340, "The cost exceeds the transaction's cap", "Check the price, and send it again."],
    COST_UNKNOWN: [
      3341,
      "No spending limit can measure what this gives away",
      "Send it without a cap, or with an API key that has no spending limit.",
    ],
    APPROVER_GRANT: [
      2803,
      "The approver's grants do not cover this effect on goods",
      "Ask another approver, or approve it with the company's own key. The company can also grant the effect.",
    ],
    APPROVER_LIMIT: [
      2802,
      "The cost exceeds what is left of the approver's limit",
      "Ask another approver, or approve it with the company's own key.",
    ],
  },
  staffAreas: {
    orders: { reads: ["staffActions"] },
    accounts: { reads: ["staffLog"] },
    approvals: { reads: ["approvalRequests"], events: ["approval"] },
    staff: { reads: ["managedAccounts"] },
  },
} as const satisfies Manifest;
