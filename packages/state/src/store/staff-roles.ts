/** I-20: what each staff role may send and read for its company. Everything that is not listed is denied. */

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

export const ADMINISTRATOR_OPERATIONS: readonly string[] = verbs({
  delegation: ["appoint", "update", "dismiss", "addDevice", "removeDevice", "renewDevices"],
});

export interface RoleRights {
  /** The operations that the role may send within its limit. */
  readonly sends: readonly string[];
  /** The operations that always need an approval, because no limit can measure what they give away. */
  readonly requests: readonly string[];
  /** The private keyspaces in which the role reads what its company can read. */
  readonly reads: readonly string[];
  /** The same for events, by the first word of their names. */
  readonly events: readonly string[];
}

type Area = Pick<RoleRights, "reads" | "events">;

function verbs(byNoun: Readonly<Record<string, readonly string[]>>): readonly string[] {
  return Object.entries(byNoun).flatMap(([noun, list]) => list.map((verb) => `${noun}.${verb}`));
}

function reading(...areas: readonly Area[]): Area {
  return { reads: areas.flatMap((it) => it.reads), events: areas.flatMap((it) => it.events) };
}

const ORDERS: Area = {
  reads: [
    ...["accountUsage", "allowanceUsage", "budgetUsage", "stateUsage", "raisedLimits"],
    ...["staffActions", "orders", "orderDocuments", "orderProposals", "orderOutcomes"],
    ...["orderBonuses", "subOrders", "arbiterDraws", "orderReviews"],
    ...["purchaseOrders", "purchaseReferences", "shipments", "shipmentReferences", "usedSsccs"],
  ],
  events: ["order", "arbiter", "review", "purchase", "shipment"],
};

const BIDDING: Area = { reads: ["rfqs", "bids"], events: ["rfq"] };

/** The records of files, but not their contents, which need a key. */
const GOODS: Area = {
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

const WORKSHOP: Area = {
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
const FUNDS: Area = { reads: ["balances", "accountCurrencies", "holds"], events: [] };

const ACCOUNTS: Area = {
  reads: ["invoices", "receivables", "advances", "contracts", "contractStatements", "staffLog"],
  events: ["pay", "currency", "invoice", "receivable", "advance", "contract"],
};

const APPROVALS: Area = { reads: ["approvalRequests"], events: ["approval"] };

const ASKING = verbs({ approval: ["request", "reject"] });
const ORDER_CHANGES = verbs({ order: ["propose", "approve"], purchase: ["propose", "agree"] });

/** What a company reads beyond the other areas, except for its keys, its auditors and the secrets of its bank. */
const COMPANY: Area = {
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

const DEPARTMENTS = {
  buyer: {
    sends: [
      ...ASKING,
      ...verbs({
        order: ["buy", "place", "withdraw", "confirm", "dispute", "note"],
        offer: ["take"],
        purchase: ["create", "cancel", "close", "receive"],
        shipment: ["receive", "reportBreach"],
        rfq: ["publish", "choose", "cancel"],
        unit: ["accept", "note"],
        design: ["registerPart"],
        part: ["register", "map", "unmap"],
        review: ["create"],
        file: ["register"],
        warranty: ["claim", "dispute"],
      }),
    ],
    requests: [...ORDER_CHANGES, ...verbs({ file: ["grant"], part: ["share"], warranty: ["close"] })],
    ...reading(ORDERS, BIDDING, GOODS, FUNDS),
  },
  production: {
    sends: [
      ...ASKING,
      ...verbs({
        order: ["accept", "decline", "leave", "leaveAfterCheck", "useLicence", "ship", "deliver", "note"],
        rfq: ["bid", "commit", "reveal"],
        purchase: ["cancel", "receive"],
        shipment: ["despatch", "handOver", "receive", "reportBreach", "takeBack"],
        licence: ["take"],
        part: ["register", "map", "unmap"],
        file: ["register", "request", "challenge"],
        job: [
          "declare",
          "open",
          "produce",
          "produceBatch",
          "inspect",
          "acknowledgeRecalls",
          "close",
          "abort",
        ],
        lot: ["register", "import", "split", "merge", "accept", "quarantine", "release"],
        piece: ["convert"],
        batch: ["declare", "inspect"],
        unit: ["install", "rework", "note"],
        seal: ["bind", "prove"],
        code: ["register"],
        review: ["reply"],
        machine: ["update", "suspend"],
        offer: ["withdraw"],
        rateCard: ["withdraw"],
      }),
    ],
    requests: [
      ...ORDER_CHANGES,
      ...verbs({
        offer: ["publish"],
        rateCard: ["set"],
        // PO-1: a confirmed order lets staff despatch stock, whatever its prices.
        purchase: ["confirm"],
        part: ["share"],
        lot: ["offer", "lose"],
        unit: ["offer", "scrap"],
        file: ["grant"],
        warranty: ["answer"],
      }),
    ],
    ...reading(ORDERS, BIDDING, GOODS, WORKSHOP),
  },
  finance: {
    sends: [
      ...ASKING,
      ...verbs({
        pay: ["transfer", "hold", "post"],
        invoice: ["pay"],
        receivable: ["accept", "rescind", "redeem", "claimRecourse"],
        advance: ["fund", "cancel", "repay"],
        contract: ["fund"],
      }),
    ],
    requests: verbs({ pay: ["void"], receivable: ["offer", "waive"], advance: ["consent"] }),
    ...reading(ORDERS, FUNDS, ACCOUNTS),
  },
  warehouse: {
    sends: [
      ...ASKING,
      ...verbs({
        purchase: ["receive"],
        shipment: ["despatch", "handOver", "receive", "reportBreach", "takeBack"],
        order: ["ship", "deliver"],
        lot: ["register", "import", "split", "merge", "accept", "quarantine"],
        piece: ["convert"],
        unit: ["accept", "note"],
        gtin: ["assignUnits", "assignLot"],
        seal: ["prove"],
        file: ["register"],
      }),
    ],
    requests: verbs({ lot: ["offer", "lose"], unit: ["offer", "scrap"] }),
    ...reading(ORDERS, GOODS, WORKSHOP),
  },
  quality: {
    sends: [
      ...ASKING,
      ...verbs({
        job: ["inspect", "acknowledgeRecalls"],
        batch: ["inspect"],
        lot: ["split", "quarantine", "release"],
        piece: ["convert"],
        unit: ["rework", "concede", "note"],
        shipment: ["reportBreach"],
        recall: ["open"],
        service: ["reportDamage"],
        machine: ["suspend"],
        seal: ["prove"],
        file: ["register", "request"],
      }),
    ],
    requests: verbs({
      recall: ["withdraw", "fund", "offerRemedy"],
      // The company may have suspended the machine because its key was stolen.
      machine: ["resume"],
      lot: ["offer", "lose"],
      unit: ["scrap"],
      file: ["grant"],
      warranty: ["answer"],
    }),
    ...reading(ORDERS, GOODS, WORKSHOP),
  },
} satisfies Record<string, RoleRights>;

/** I-21: these give away, destroy or promise goods. An integration sends them alone, but never under a cap. */
export const DISPOSALS: readonly string[] = verbs({
  part: ["share"],
  order: ["accept"],
  rfq: ["bid", "commit", "reveal"],
  purchase: ["confirm"],
  lot: ["offer", "lose", "withdraw"],
  unit: ["offer", "scrap", "retire", "recycle"],
  recall: ["acceptRemedy"],
  core: ["return"],
});

/**
 * A company's own systems decide about its goods and documents, so their server needs no approval for those. It
 * needs one to give away money, a claim to money or a design in a way that no limit measures.
 */
const INTEGRATION_SENDS = new Set([
  ...Object.values(DEPARTMENTS).flatMap((it) => it.sends),
  ...DISPOSALS,
  ...verbs({
    pay: ["cap"],
    part: ["setBill"],
    purchase: ["propose", "agree"],
    lot: ["rescind"],
    unit: [
      "rescind",
      "remove",
      "flag",
      "unflag",
      "fingerprint",
      "assignMarket",
      "regularise",
      "remanufacture",
      "refurbish",
    ],
    file: ["grant", "revoke", "accept", "release"],
    service: ["record"],
    meter: ["submit", "refresh"],
    code: ["use"],
    gtin: ["unassignUnit", "unassignLot"],
  }),
]);

const INTEGRATION_REQUESTS = new Set([
  ...Object.values(DEPARTMENTS).flatMap((it) => it.requests),
  ...verbs({
    design: ["retire"],
    file: ["attach", "remove"],
    licence: ["grant", "revoke"],
    core: ["refund"],
  }),
]);

export const STAFF_RIGHTS: Readonly<Record<StaffRole, RoleRights>> = {
  ...DEPARTMENTS,
  integration: {
    sends: [...INTEGRATION_SENDS],
    requests: [...INTEGRATION_REQUESTS].filter((it) => !INTEGRATION_SENDS.has(it)),
    ...reading(ORDERS, BIDDING, GOODS, WORKSHOP, FUNDS, ACCOUNTS, APPROVALS, COMPANY),
  },
  approver: {
    sends: verbs({ approval: ["approve", "reject"] }),
    requests: [],
    ...reading(ORDERS, BIDDING, GOODS, WORKSHOP, FUNDS, ACCOUNTS, APPROVALS),
  },
  viewer: { sends: [], requests: [], ...reading(ORDERS, BIDDING, GOODS, WORKSHOP, FUNDS, ACCOUNTS) },
  administrator: {
    sends: ADMINISTRATOR_OPERATIONS,
    requests: [],
    reads: ["delegations", "managedAccounts"],
    events: ["delegation"],
  },
};

/** The rights of a staff member. An operation needs no approval if any of the roles may send it alone. */
export function rightsOf(roles: readonly StaffRole[]): RoleRights {
  const all = roles.map((it) => STAFF_RIGHTS[it]);
  if (all.length === 1 && all[0] !== undefined) return all[0];
  const sends = all.flatMap((it) => it.sends);
  const requests = all.flatMap((it) => it.requests).filter((it) => !sends.includes(it));
  return { sends, requests, ...reading(...all) };
}

/** Whether any of the roles may send the operation, alone or with an approval. */
export function roleCovers(roles: readonly StaffRole[], operation: string): boolean {
  return roles.some((role) => {
    const { sends, requests } = STAFF_RIGHTS[role];
    return sends.includes(operation) || requests.includes(operation);
  });
}

/** I-29: the kinds of record that a company can show an auditor. Positions are part of the wire format. */
export const AUDIT_AREAS = ["production", "orders", "accounts"] as const;
export type AuditArea = (typeof AUDIT_AREAS)[number];

const AUDIT_READS: Readonly<Record<AuditArea, Area>> = {
  production: reading(GOODS, WORKSHOP),
  orders: reading(ORDERS, BIDDING),
  accounts: reading(FUNDS, ACCOUNTS),
};

/** An auditor's rights, added to those that it has as a staff member. */
export function auditRights(areas: readonly AuditArea[], staff: RoleRights | undefined): RoleRights {
  const own = staff ?? { sends: [], requests: [], reads: [], events: [] };
  return { ...own, ...reading(own, ...areas.map((it) => AUDIT_READS[it])) };
}
