/** I-20: what each staff role may send and read for its company. Everything that is not listed is denied. */

/** Positions are part of the wire format. */
export const STAFF_ROLES = ["buyer", "production", "finance", "approver", "viewer"] as const;
export type StaffRole = (typeof STAFF_ROLES)[number];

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
    ...["accountUsage", "staffActions", "orders", "orderDocuments", "orderProposals", "orderOutcomes"],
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
    ...["recallSources", "jobPeriods", "jobAcknowledgements"],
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
    ...["partNumbers", "partShares", "partSources", "partMappings"],
    ...["fileRequestCounts", "openJobCounts", "usedCapacity", "audits"],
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
  ],
};

const WORKSHOP: Area = {
  reads: [
    "lots",
    "lotReferences",
    "batchDetails",
    "batchNumbers",
    "serialRanges",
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
const FUNDS: Area = { reads: ["balances", "holds"], events: [] };

const ACCOUNTS: Area = {
  reads: ["invoices", "receivables", "advances", "contracts", "contractStatements", "staffLog"],
  events: ["pay", "currency", "invoice", "receivable", "advance", "contract"],
};

const APPROVALS: Area = { reads: ["approvalRequests"], events: ["approval"] };

const ASKING = verbs({ approval: ["request", "reject"] });
const ORDER_CHANGES = verbs({ order: ["propose", "approve"], purchase: ["propose", "agree"] });

export const STAFF_RIGHTS: Readonly<Record<StaffRole, RoleRights>> = {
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
  approver: {
    sends: verbs({ approval: ["approve", "reject"] }),
    requests: [],
    ...reading(ORDERS, BIDDING, GOODS, WORKSHOP, FUNDS, ACCOUNTS, APPROVALS),
  },
  viewer: { sends: [], requests: [], ...reading(ORDERS, BIDDING, GOODS, WORKSHOP, FUNDS, ACCOUNTS) },
};

/** Whether the role may send the operation, alone or with an approval. */
export function roleCovers(role: StaffRole, operation: string): boolean {
  const { sends, requests } = STAFF_RIGHTS[role];
  return sends.includes(operation) || requests.includes(operation);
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
