/** Identity records. The engine also reads them to determine who is acting (L-7). */

import {
  Amount,
  binary,
  boolean,
  Duration,
  digestSchema,
  equalBytes,
  type Id,
  idSchema,
  integer,
  list,
  Nanos,
  optional,
  Quantity,
  type TupleOf,
  text,
  trailing,
  tuple,
  type ValueOf,
  variant,
  where,
} from "@touchmark/core";
import {
  type Keyspace,
  keyspace,
  SINGLETON_SCHEMA,
  type StateView,
  withProjection,
} from "../store/keyspace.ts";
import { STAFF_ROLES } from "../store/staff-roles.ts";
import { isAmong, keyParties, recordParties } from "../store/visibility.ts";
import {
  choice,
  countSchema,
  currencyCode,
  encryptionKeySchema,
  rateUsage,
  UNIT_NAME_BYTES_MAX,
} from "./fields.ts";
import { entity, type Manifest } from "./manifest.ts";

export const acct = idSchema("acct");
export const publicKey = binary(32);
/** Ed25519 (32 bytes), or compressed P-256 (33 bytes) for a secure chip. */
const anyKey = binary(32, 33);

export const ROLES = [
  "registrar",
  "standards",
  "certifier",
  "auditor",
  "designer",
  "maker",
  "supplier",
  "carrier",
  "financier",
  "arbiter",
  "issuer",
  "sealIssuer",
  "sealVerifier",
  "attestor",
] as const;
export type Role = (typeof ROLES)[number];
/** The roles that can register parts. */
export const PART_OWNER_ROLES: readonly Role[] = ["maker", "supplier", "designer"];
export const roleSchema = choice(ROLES);

/** `by` is the granting registrar. It is absent for roles granted by a proposal or in genesis. */
const grantedRole = tuple({ role: roleSchema, by: optional(acct), until: optional(Nanos.schema) });
export type GrantedRole = ValueOf<typeof grantedRole>;

/** I-7: a registrar's pending replacement of a lost key. An independent registrar, `second`, must confirm it. */
const recovery = tuple({
  key: publicKey,
  registrar: acct,
  second: optional(acct),
  /** The deadline for a second registrar to confirm and, once it has, when the key takes effect. */
  due: Nanos.schema,
});
export type Recovery = ValueOf<typeof recovery>;

/**
 * FUND marks the community fund, which acts only through proposals (I-13). ADMITTED marks a customer whose
 * identity no registrar has checked.
 */
const PARTICIPANT_STATUSES = ["UNVERIFIED", "VERIFIED", "SUSPENDED", "CLOSED", "FUND", "ADMITTED"] as const;
export const AFFILIATES_MAX = 16;

const registrarSteps = list(tuple({ affiliate: acct, registrar: acct }), 1, AFFILIATES_MAX);

const participantSchema = tuple({
  legalDigest: digestSchema,
  name: optional(text(1, 64)),
  /** ISO 3166-1 alpha-2 code. */
  country: text(2, 2),
  key: publicKey,
  /** The key before the last rotation. Until `previousKeyUntil` it can send `participant.object` (I-6). */
  previousKey: optional(publicKey),
  previousKeyUntil: optional(Nanos.schema),
  recoveryKey: optional(publicKey),
  /** A recovery key that takes effect at `due`. */
  pendingRecoveryKey: optional(tuple({ key: publicKey, due: Nanos.schema })),
  roles: list(grantedRole, 0, ROLES.length),
  affiliates: list(acct, 0, AFFILIATES_MAX),
  /** Participants with an offered or accepted delegation from this one. Staff are not listed. */
  delegates: list(acct, 0, AFFILIATES_MAX),
  registrar: optional(acct),
  status: choice(PARTICIPANT_STATUSES),
  /** The status to restore when the suspension ends. */
  suspendedFrom: optional(choice(["UNVERIFIED", "VERIFIED", "ADMITTED"])),
  /** When a suspension imposed by a registrar ends. Absent if a proposal made the suspension indefinite. */
  suspendedUntil: optional(Nanos.schema),
  /** The registrar cannot suspend the participant again until after this time. */
  suspensionBarredUntil: optional(Nanos.schema),
  /** Incremented to revoke all sessions at once: a session is valid only while its `generation` matches. */
  sessionGeneration: countSchema,
  recovery: optional(recovery),
  /** No new recovery can start until after this time. */
  recoveryBarredUntil: optional(Nanos.schema),
  /** When the participant was first verified. It can vote to veto proposals opened after that (G-3). */
  memberSince: optional(Nanos.schema),
  /** I-28: the public key that follows from an admitted customer's recovery code. */
  recoveryCode: trailing(publicKey),
  /** I-19: incremented to end all appointments at once. Absent if the participant has never had staff. */
  staffGeneration: trailing(countSchema),
  /** I-4: the affiliates that only one registrar has recorded. */
  unconfirmedAffiliates: trailing(registrarSteps),
  /** I-4: the affiliations that only one registrar has asked to end. */
  endingAffiliates: trailing(registrarSteps),
  /** L-9: set while the participant has an entry in `raisedLimits`, so that other senders need not look for one. */
  hasRaisedLimits: trailing(boolean),
  /** L-101: when the import allowance starts, if the participant has a registrar. It never moves to a later time. */
  importsFrom: trailing(Nanos.schema),
});
export type Participant = ValueOf<typeof participantSchema>;
export const participants = entity(keyspace("participants", 21, acct, participantSchema, "public"), {
  noun: "participant",
  namedBy: "name",
  columns: ["name", "country", "status"],
});

/**
 * I-14: the verified participants that have had a name, keyed by `nameKey`. A client can prove with it that a name
 * is unambiguous. Entries are never removed, so a name cannot pass to another participant.
 */
export const participantNames = keyspace(
  "participantNames",
  18,
  digestSchema,
  tuple({ first: acct, count: countSchema }),
  "public",
);

/** Whether the participant has the role at `now`. The expiry time is inclusive. */
export function hasRole(participant: Participant, role: Role, now: Nanos): boolean {
  return participant.roles.some((it) => it.role === role && (it.until === undefined || now <= it.until));
}

/** Whether the participant may buy and store files. */
export function isCustomer({ status }: Pick<Participant, "status">): boolean {
  return status === "VERIFIED" || status === "ADMITTED";
}

/** I-17: the highest values that these parameters have for an admitted customer. */
export const CUSTOMER_LIMITS = {
  dailyBudgetMiB: 24,
  stateQuotaMiB: 8,
  storageQuotaMiB: 512,
  openObjectsMax: 200,
} as const;

/** I-27: the total size of the files of a customer that is not paying. */
export const UNPAID_STORAGE_BYTES = 1_048_576;

/** Whether the participant is an admitted customer, even while it is suspended. */
export function isAdmitted(participant: Participant | undefined): boolean {
  return (participant?.suspendedFrom ?? participant?.status) === "ADMITTED";
}

/** I-17: the limit that applies to the participant if the parameter has this value. */
export function limitFor(
  participant: Participant | undefined,
  name: keyof typeof CUSTOMER_LIMITS,
  value: number,
): number {
  return isAdmitted(participant) ? Math.min(value, CUSTOMER_LIMITS[name]) : value;
}

/** I-16: each registrar's recent admissions. */
export const admissionUsage = keyspace(
  "admissionUsage",
  730,
  acct,
  rateUsage,
  keyParties("The registrar", (id) => [id]),
  "blinded",
);

/** I-26: the customers for which an issuer has minted, or whose payment a seller has accepted. */
export const payingCustomers = keyspace(
  "payingCustomers",
  790,
  acct,
  boolean,
  keyParties("The participant", (id) => [id]),
  "blinded",
);

/** The bytes of storage quota that a participant uses. Absent if zero. */
export const storageUsage = keyspace(
  "storageUsage",
  176,
  acct,
  integer(1, Number.MAX_SAFE_INTEGER),
  keyParties("The participant", (id) => [id]),
  "blinded",
);

/** I-27: for each registrar, the part of `storageUsage` that belongs to its admitted customers. Absent if zero. */
export const customerStorageUsage = keyspace(
  "customerStorageUsage",
  791,
  acct,
  countSchema,
  keyParties("The registrar", (id) => [id]),
  "blinded",
);

const accountUsageSchema = tuple({
  /** The number of unfinished records (such as holds), limited by `openObjectsMax`. */
  openObjects: countSchema,
  /** How many records need this account, such as holds payable to it. */
  dependents: countSchema,
});
export type AccountUsage = ValueOf<typeof accountUsageSchema>;

/**
 * I-12: the counts that must be zero to close an account. They are not in the public participant record,
 * because a change would show who opened a private record in a block (L-38).
 */
export const accountUsage = keyspace(
  "accountUsage",
  19,
  acct,
  accountUsageSchema,
  keyParties("The participant", (id) => [id]),
  "blinded",
);

export const NO_USAGE: AccountUsage = { openObjects: 0, dependents: 0 };

export function usageOf(state: StateView, id: Id<"acct">): AccountUsage {
  return state.get(accountUsage, id) ?? NO_USAGE;
}

/** Every key ever registered, and its holder. Entries are never removed, so keys cannot be reused. */
export const keys = keyspace(
  "keys",
  20,
  anyKey,
  variant({
    participant: [1, { id: acct }],
    machine: [2, { id: idSchema("mach") }],
    session: [3, { id: idSchema("sess") }],
    seal: [4, { id: idSchema("seal") }],
    /** A validator's consensus key. `id` is the participant that runs the validator. */
    validator: [5, { id: acct }],
    /** I-30: `id` is a managed account. */
    device: [6, { id: acct }],
  }),
  "public",
);

/** F-4: the X25519 key to which a participant wants new shares to be encrypted. */
export const encryptionKeys = keyspace("encryptionKeys", 172, acct, encryptionKeySchema, "public");

export const MACHINE_KINDS = ["fabricator", "instrument", "reader"] as const;
const MACHINE_STATUSES = ["ACTIVE", "SUSPENDED", "RETIRED"] as const;

const machineIdentity = { kind: choice(MACHINE_KINDS), model: text(1, 64), serial: text(1, 64) } as const;

/** Factory equipment that makes, measures or reads, with its own key. */
const machineSchema = tuple({
  owner: acct,
  ...machineIdentity,
  site: text(0, 64),
  region: text(0, 32),
  tags: list(text(1, 32), 0, 16),
  key: publicKey,
  parent: optional(idSchema("mach")),
  calibratedUntil: optional(Nanos.schema),
  /** The participant that the machine is currently offered to. */
  offer: optional(acct),
  status: choice(MACHINE_STATUSES),
});
export type Machine = ValueOf<typeof machineSchema>;

const machineId = idSchema("mach");

/** U-21: the part of a machine that a passport shows. */
const publicMachine = tuple(machineIdentity);
export const publicMachines = keyspace("publicMachines", 125, machineId, publicMachine, "label");

const machineSpace = keyspace("machines", 22, machineId, machineSchema, "members");
export const machines = entity(
  withProjection(machineSpace, publicMachines, (it) => it),
  {
    noun: "machine",
    namedBy: "serial",
    columns: ["model", "serial", "status", "owner"],
    linkIndex: 13,
  },
);

/** Enough to list every operation. */
const SCOPE_OPS_MAX = 512;
const SCOPE_OBJECTS_MAX = 32;
const SCOPE_LIMITS_MAX = 16;
const operationNumber = integer(1, 65_535);

/** L-8: what a session or delegation may do: its operations, the ids they may touch, and spending limits. */
export const scopeFields = {
  ops: list(operationNumber, 1, SCOPE_OPS_MAX),
  objects: optional(list(binary(20), 1, SCOPE_OBJECTS_MAX)),
  limits: list(tuple({ currency: currencyCode, left: countSchema }), 0, SCOPE_LIMITS_MAX),
  until: Nanos.schema,
} as const;
const scope = tuple(scopeFields);
export type Scope = ValueOf<typeof scope>;

/** A session that only reads has no operations. */
export const sessionScopeFields = { ...scopeFields, ops: list(operationNumber, 0, SCOPE_OPS_MAX) } as const;

const sessionSchema = tuple({
  grantor: acct,
  key: publicKey,
  generation: countSchema,
  revoked: boolean,
  ...sessionScopeFields,
  /** N-167: whether the key can sign in to a node and read everything that the grantor can read. */
  read: boolean,
});
export type Session = ValueOf<typeof sessionSchema>;
export const sessions = entity(
  keyspace(
    "sessions",
    23,
    idSchema("sess"),
    sessionSchema,
    recordParties("The grantor", (member, { grantor }) => isAmong(member, [grantor])),
  ),
  {
    noun: "session",
    columns: ["grantor", "until", "revoked"],
    linkIndex: 21,
  },
);

/** I-21: spending is recorded in steps of this fraction of the period. */
export const SPENDING_STEPS = 24;

/** I-31: the most people that one administrator can manage. */
export const STAFF_MAX = 10_000;

const staffRoles = where(
  list(choice(STAFF_ROLES), 1, STAFF_ROLES.length),
  (it) => new Set(it).size === it.length,
);
const spendingLimit = optional(tuple({ currency: currencyCode, amount: Amount.schema }));
/** Each amount counts against the limit through `until`. One entry can remain from before the period changed. */
const spending = list(tuple({ until: Nanos.schema, amount: Amount.schema }), 0, SPENDING_STEPS + 3);

const administratorBounds = {
  /** The roles that the administrator may grant. */
  roles: staffRoles,
  peopleMax: integer(1, STAFF_MAX),
  /** The most that all appointees together can spend alone in any of the administrator's periods. */
  cap: spendingLimit,
} as const;

/** I-19: the terms on which a company appoints a staff member. */
export const staffFields = {
  roles: staffRoles,
  /** The most that the member can spend or, as an approver, approve in any `period`. */
  limit: spendingLimit,
  period: Duration.schema,
  /** I-31: present exactly if the member is an administrator. */
  administers: optional(tuple(administratorBounds)),
} as const;
export type StaffTerms = TupleOf<typeof staffFields & typeof grantsField>;

/** I-22: a digest of the member's id in the company's directory. All accounts of one person have the same. */
export const personField = { person: trailing(digestSchema) } as const;

/** I-32: what an operation can do to a company's goods. Positions are part of the wire format. */
export const GOODS_EFFECTS = [
  "transfer",
  "outsideDelivery",
  "writeOff",
  "consumption",
  "downgrade",
  "warning",
] as const;
export type GoodsEffectName = (typeof GOODS_EFFECTS)[number];

export const GRANTS_MAX = 16;
const goodsEffect = choice(GOODS_EFFECTS);
const goodsQuantity = { quantity: Quantity.schema, unit: text(1, UNIT_NAME_BYTES_MAX) } as const;
/** I-22: without `size`, no quantity bounds the effect. */
export const effectTotal = tuple({ effect: goodsEffect, size: optional(tuple(goodsQuantity)) });
export type EffectTotal = ValueOf<typeof effectTotal>;
/** Without `daily`, the grant has no limit. */
const grant = tuple({ effect: goodsEffect, daily: optional(tuple(goodsQuantity)) });
export type StaffGrant = ValueOf<typeof grant>;
/** I-34: the effects that a staff member may cause alone or, as an approver, approve. */
export const grantsField = { grants: trailing(list(grant, 0, GRANTS_MAX)) } as const;

/** Identifies one uninterrupted time as an administrator, so that earlier appointees do not return. */
const term = idSchema("dlgt");
const staffSchema = tuple({
  ...staffFields,
  administers: optional(tuple({ ...administratorBounds, term, people: countSchema, spent: spending })),
  spent: spending,
  /** The appointment is valid only while this equals the company's `staffGeneration`. */
  generation: countSchema,
  /** Absent if the company's key made the appointment. */
  appointedBy: optional(tuple({ administrator: acct, term })),
  ...personField,
  ...grantsField,
  /** The use of its daily grants on the day that starts at `since`. */
  grantsUsed: trailing(
    tuple({
      since: Nanos.schema,
      totals: list(tuple({ effect: goodsEffect, ...goodsQuantity }), 0, GRANTS_MAX),
    }),
  ),
});
export type Staff = ValueOf<typeof staffSchema>;

/** Keyed by delegator (`from`) and delegate (`to`), so each pair has at most one delegation. */
const delegationSchema = tuple({
  id: idSchema("dlgt"),
  /** False while the delegation is only offered. */
  accepted: boolean,
  ...sessionScopeFields,
  /** For staff, the role and the limit replace the lists of the scope, which are empty. */
  staff: optional(staffSchema),
});
export type Delegation = ValueOf<typeof delegationSchema>;
export const delegations: Keyspace<Readonly<Record<"from" | "to", Id<"acct">>>, Delegation> = keyspace(
  "delegations",
  24,
  tuple({ from: acct, to: acct }),
  delegationSchema,
  {
    who: "The delegator, the delegate, and an administrator's appointees",
    includes(member, { key: { from, to } }) {
      if (isAmong(member, [from, to])) return true;
      const by = currentDelegation(member.state, from, member.id)?.staff?.appointedBy;
      return by !== undefined && equalBytes(by.administrator, to);
    },
  },
  "blinded",
);

/**
 * I-19, I-31: the offered or accepted delegation, unless it has ended with all of the company's staff or with its
 * administrator. An appointee has only the roles that its administrator may still grant, and for no longer.
 */
export function currentDelegation(
  state: StateView,
  from: Id<"acct">,
  to: Id<"acct">,
): Delegation | undefined {
  const delegation = state.get(delegations, { from, to });
  if (delegation?.staff === undefined) return delegation;

  const { staff, until } = delegation;
  if (staff.generation !== state.get(participants, from)?.staffGeneration) return undefined;
  if (staff.appointedBy === undefined) return delegation;

  const administrator = state.get(delegations, { from, to: staff.appointedBy.administrator });
  if (administrator?.staff?.administers === undefined) return undefined;
  const bounds = administrator.staff.administers;
  if (!equalBytes(bounds.term, staff.appointedBy.term)) return undefined;

  return {
    ...delegation,
    until: until < administrator.until ? until : administrator.until,
    staff: { ...staff, roles: staff.roles.filter((it) => bounds.roles.includes(it)) },
  };
}

export function activeDelegation(
  state: StateView,
  from: Id<"acct">,
  to: Id<"acct">,
  now: Nanos,
): Delegation | undefined {
  const delegation = currentDelegation(state, from, to);
  return delegation?.accepted === true && now <= delegation.until ? delegation : undefined;
}

/** I-24: the registrar that may see the kind and deadline of a participant's inbox items, and its pending outcomes. */
export const notifiers = keyspace(
  "notifiers",
  754,
  acct,
  acct,
  keyParties("The participant", (id) => [id]),
  "blinded",
);

/** A statement by one participant about another. It expires after `until`, though `status` stays VALID. */
const credentialSchema = tuple({
  issuer: acct,
  subject: acct,
  type: text(1, 64),
  digest: digestSchema,
  until: optional(Nanos.schema),
  status: choice(["VALID", "REVOKED"]),
});
export const credentials = entity(
  keyspace(
    "credentials",
    25,
    idSchema("cred"),
    credentialSchema,
    recordParties("The issuer and the subject", (member, { issuer, subject }) =>
      isAmong(member, [issuer, subject]),
    ),
  ),
  {
    noun: "credential",
  },
);

type NewParticipant = Pick<Participant, "legalDigest" | "name" | "country" | "key" | "status"> &
  Partial<Pick<Participant, "recoveryKey" | "roles" | "registrar" | "memberSince">>;

export function newParticipant(fields: NewParticipant): Participant {
  return {
    legalDigest: fields.legalDigest,
    name: fields.name,
    country: fields.country,
    key: fields.key,
    previousKey: undefined,
    previousKeyUntil: undefined,
    recoveryKey: fields.recoveryKey,
    pendingRecoveryKey: undefined,
    roles: fields.roles ?? [],
    affiliates: [],
    delegates: [],
    registrar: fields.registrar,
    status: fields.status,
    suspendedFrom: undefined,
    suspendedUntil: undefined,
    suspensionBarredUntil: undefined,
    sessionGeneration: 0,
    recovery: undefined,
    recoveryBarredUntil: undefined,
    memberSince: fields.memberSince,
  };
}

export const identityManifest = {
  name: "identity",
  keyspaces: [
    participants,
    participantNames,
    accountUsage,
    admissionUsage,
    payingCustomers,
    storageUsage,
    customerStorageUsage,
    keys,
    encryptionKeys,
    machines,
    publicMachines,
    sessions,
    delegations,
    notifiers,
    credentials,
  ],
  commands: {
    participant: "Manage participants and their roles",
    session: "Manage restricted keys for automated clients",
    delegation: "Let other participants act for you",
    notification: "Let a registrar tell you by email that something waits",
    credential: "Issue and revoke credentials about participants",
  },
  refusals: {
    REGISTRATION_CLOSED: [
      100,
      "Self-registration is disabled",
      "Ask a registrar to register the participant.",
    ],
    ROLE_NOT_GRANTABLE: [101, "A registrar cannot manage this role", "Open a governance proposal instead."],
    COOLDOWN: [102, "A recent suspension or recovery blocks this", "Wait until the cooldown ends."],
    CONSENT_UNPROVEN: [103, "The other party's consent is invalid", "Ask that party to sign a new consent."],
    KEY_MISMATCH: [104, "Key differs from the one on record", "Read the record and use the key it names."],
    ADMISSION_LIMIT: [
      2600,
      "The registrar has admitted too many customers",
      "Try again later, or propose a higher value of the parameter admissionsPerHour.",
    ],
    RECOVERY_UNPROVEN: [
      2601,
      "Neither the customer's recovery code nor its bank account has confirmed this key",
      "Ask for a request that was made with the recovery code, or wait for the customer's bank transfer.",
    ],
    STILL_OPEN: [
      106,
      "Account is still in use",
      "Empty its balances and end its unfinished records and any validator, arbiter or currency duties.",
    ],
    CUSTOMER_STORAGE_FULL: [
      3200,
      "The file does not fit in the storage for customers",
      "If you have never added money by bank transfer, do so first. Otherwise ask your registrar to propose a higher value of the parameter customerStorageMiB.",
    ],
  },
  staffAreas: {
    orders: { reads: ["accountUsage"] },
    goods: { reads: ["storageUsage"] },
    company: { reads: ["credentials"] },
    staff: { reads: ["delegations"], events: ["delegation"] },
  },
} as const satisfies Manifest;

// I-25: the public addresses of the registrars' and issuers' integration servers.

export const SERVER_ROLES: readonly Role[] = ["registrar", "issuer"];
export const SERVERS_MAX = 64;
const URL_BYTES_MAX = 96;
const ORIGIN = /^(?:https:\/\/[a-z0-9.-]+|http:\/\/(?:localhost|127\.0\.0\.1))(?::\d{1,5})?$/;

/** Personal data goes to these servers, so only a loopback address may omit TLS. */
export function isServerUrl(url: string): boolean {
  return url.length <= URL_BYTES_MAX && ORIGIN.test(url);
}

export const serverUrl = where(text(1, URL_BYTES_MAX), isServerUrl);

/** One entry holds the whole list, so that a node cannot omit a server. */
export const servers = keyspace(
  "servers",
  760,
  SINGLETON_SCHEMA,
  list(tuple({ participant: acct, url: serverUrl }), 0, SERVERS_MAX),
  "public",
);

export const serversManifest = {
  name: "servers",
  keyspaces: [servers],
  commands: {},
  refusals: {
    TOO_MANY_SERVERS: [
      2900,
      "The list of servers is full",
      "Ask another registrar or issuer to remove the address of a server that it no longer runs.",
    ],
  },
} as const satisfies Manifest;
