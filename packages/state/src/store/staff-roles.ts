/** I-20: what each staff role may read for its company. Each operation declares the roles that may send it. */

/** Positions are part of the wire format. */
export const STAFF_ROLES = [
  "buyer",
  "production",
  "finance",
  "approver",
  "viewer",
  "warehouse",
  "quality",
  "administrator",
  "integration",
] as const;
export type StaffRole = (typeof STAFF_ROLES)[number];

/** I-31: the roles that a company can let an administrator grant. */
export const APPOINTABLE_ROLES: readonly StaffRole[] = STAFF_ROLES.filter(
  (it) => it !== "approver" && it !== "administrator" && it !== "integration",
);

export interface RoleRights {
  /** The private keyspaces in which the role reads what its company can read. */
  readonly reads: readonly string[];
  /** The same for events, by the first word of their names. */
  readonly events: readonly string[];
}

function reading(...areas: readonly RoleRights[]): RoleRights {
  return { reads: areas.flatMap((it) => it.reads), events: areas.flatMap((it) => it.events) };
}

const ORDERS: RoleRights = {
  reads: [
    ...["accountUsage", "allowanceUsage", "budgetUsage", "stateUsage", "raisedLimits"],
    ...["staffActions", "orders", "orderDocuments", "orderProposals", "orderOutcomes"],
    ...["orderBonuses", "subOrders", "arbiterDraws", "orderReviews"],
    ...["purchaseOrders", "purchaseReferences", "shipments", "shipmentReferences", "usedSsccs"],
  ],
  events: ["order", "arbiter", "review", "purchase", "shipment"],
};

const BIDDING: RoleRights = { reads: ["rfqs", "bids"], events: ["rfq"] };

/** The records of files, but not their contents, which need a key. */
const GOODS: RoleRights = {
  reads: [
    ...["units", "seals", "sealCases", "unitMaterials", "jobs", "licences", "claims"],
    ...["unitDetails", "unitUsage", "unitConditions", "unitWarranties", "recycledContent", "services"],
    ...["unitSerials", "gtinUnits", "sealUids", "hiddenParts", "publicJobs"],
    ...["warrantyClaims", "openWarrantyClaims", "remedyOffers", "coreDeposits"],
    ...["recallSources", "recallConsents", "jobPeriods", "jobAcknowledgements"],
    ...["files", "fileCustody", "fileDigests", "ciphertexts", "storageUsage"],
    ...[
      "designs",
      "designVersions",
      "contentDigests",
      "bills",
      "fixedBills",
      "kits",
      "certificates",
      "offers",
      "offerSales",
    ],
    ...["partNumbers", "partShares", "partSources", "partOutputs", "partMappings"],
    ...["fileRequestCounts", "openJobCounts", "usedCapacity", "audits", "assessors"],
  ],
  events: [
    "unit",
    "seal",
    "job",
    "licence",
    "warranty",
    "recall",
    "core",
    "design",
    "part",
    "file",
    "offer",
    "certificate",
    "assessor",
  ],
};

const WORKSHOP: RoleRights = {
  reads: [
    "lots",
    "lotReferences",
    "batchDetails",
    "batchNumbers",
    "serialRanges",
    "usedSerials",
    "machineConditions",
    "fileGrants",
    "fileRequests",
    "firstRequests",
    "gtinAuthorizations",
    "lotGtins",
    "gtinLots",
  ],
  events: ["lot", "batch", "piece", "machine", "kit", "gtin", "service", "meter"],
};

/** A buyer must know whether the company can pay, but needs no list of its payments. */
const FUNDS: RoleRights = { reads: ["balances", "accountCurrencies", "holds"], events: [] };

const ACCOUNTS: RoleRights = {
  reads: ["invoices", "receivables", "advances", "contracts", "contractStatements", "staffLog"],
  events: ["pay", "currency", "invoice", "receivable", "advance", "contract"],
};

const APPROVALS: RoleRights = { reads: ["approvalRequests"], events: ["approval"] };

/** What a company reads beyond the other areas, except for its keys, its auditors and the secrets of its bank. */
const COMPANY: RoleRights = {
  reads: [
    ...[
      "credentials",
      "failedAudits",
      "reputation",
      "creditRecords",
      "freezes",
      "openRedemptions",
      "supplies",
    ],
    ...["designOffers", "versionReaders", "contests", "remixApprovals", "fileGrantees", "partReaders"],
    ...["pieceSeeds", "serviceAuthorisations", "rightsOfUse", "disputedOrderCounts", "ordersLeft"],
    ...["rewards", "rewardClaims", "claimedWork", "rewardTotals", "firstKits", "machineStorageUsage"],
  ],
  events: ["programme", "audit", "reward", "rateCard"],
};

const STAFF_READS: Readonly<Record<StaffRole, RoleRights>> = {
  buyer: reading(ORDERS, BIDDING, GOODS, FUNDS),
  production: reading(ORDERS, BIDDING, GOODS, WORKSHOP),
  finance: reading(ORDERS, FUNDS, ACCOUNTS),
  warehouse: reading(ORDERS, GOODS, WORKSHOP),
  quality: reading(ORDERS, GOODS, WORKSHOP),
  integration: reading(ORDERS, BIDDING, GOODS, WORKSHOP, FUNDS, ACCOUNTS, APPROVALS, COMPANY),
  approver: reading(ORDERS, BIDDING, GOODS, WORKSHOP, FUNDS, ACCOUNTS, APPROVALS),
  viewer: reading(ORDERS, BIDDING, GOODS, WORKSHOP, FUNDS, ACCOUNTS),
  administrator: { reads: ["delegations", "managedAccounts"], events: ["delegation"] },
};

export function rightsOf(roles: readonly StaffRole[]): RoleRights {
  return reading(...roles.map((it) => STAFF_READS[it]));
}

/** I-29: the kinds of record that a company can show an auditor. Positions are part of the wire format. */
export const AUDIT_AREAS = ["production", "orders", "accounts"] as const;
export type AuditArea = (typeof AUDIT_AREAS)[number];

const AUDIT_READS: Readonly<Record<AuditArea, RoleRights>> = {
  production: reading(GOODS, WORKSHOP),
  orders: reading(ORDERS, BIDDING),
  accounts: reading(FUNDS, ACCOUNTS),
};

/** An auditor's rights, added to those that it has as a staff member. */
export function auditRights(areas: readonly AuditArea[], staff: RoleRights | undefined): RoleRights {
  return reading(staff ?? reading(), ...areas.map((it) => AUDIT_READS[it]));
}
