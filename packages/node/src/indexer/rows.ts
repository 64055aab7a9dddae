/** The rows that the index holds for a record. They depend only on the ledger state. */

import type { HoldPurpose } from "@touchmark/api";
import {
  bytesToHex,
  type Id,
  type IdKind,
  idToText,
  MILLISECOND,
  must,
  type Nanos,
  type Shape,
  toId,
} from "@touchmark/core";
import {
  advances,
  audits,
  bids,
  bills,
  certificates,
  channels,
  contests,
  contracts,
  coreDeposits,
  designOffers,
  designs,
  designVersions,
  fileCustody,
  fileOwner,
  fileRequests,
  files,
  holds,
  invoices,
  jobs,
  type Keyspace,
  kits,
  licences,
  lots,
  machines,
  offers,
  orderBonuses,
  orders,
  participants,
  programmes,
  recallFunds,
  recalls,
  receivables,
  reputationOf,
  rewardClaims,
  rewards,
  rfqs,
  type StateView,
  sealCases,
  seals,
  standards,
  subjectOwner,
  units,
  unitUsage,
  warrantyClaims,
} from "@touchmark/state";
import { idsIn } from "../execution/block-records.ts";
import type { SqlValue } from "./database.ts";
import { accountText, indexedEntities } from "./ids.ts";
import { laterLifeRows } from "./later-life-rows.ts";
import { markRows, unitRecallColumns, unitRecallRows } from "./recall-rows.ts";
import type { TableName } from "./schema.ts";

export type NewRow = Readonly<Record<string, SqlValue>>;

/** The tables that hold the details of a record, each with the column that names the record. */
export const DETAIL_TABLES = [
  ["parties", "record"],
  ["versions", "id"],
  ["bill_lines", "assembly"],
  ["orders", "id"],
  ["contracts", "id"],
  ["reward_claims", "id"],
  ["invoices", "id"],
  ["receivables", "id"],
  ["makers", "id"],
  ["machines", "id"],
  ["machine_tags", "machine"],
  ["qualifications", "id"],
  ["lot_parents", "lot"],
  ["job_lots", "job"],
  ["units", "id"],
  ["job_machines", "job"],
  ["recycled_lots", "lot"],
  ["recall_marks", "subject"],
  ["remedies", "unit"],
  ["unit_conditions", "unit"],
  ["warranties", "unit"],
  ["holds", "record"],
  ["file_custody", "file"],
] as const satisfies readonly (readonly [TableName, string])[];

type Details = { readonly [Table in (typeof DETAIL_TABLES)[number][0]]?: readonly NewRow[] };

export interface Reference {
  readonly kind: IdKind;
  readonly id: Uint8Array;
}

/** What one kind of record adds to the columns and parties that every record has. */
interface Specifics {
  /** The text by which people refer to the record. */
  readonly name?: string | undefined;
  /** The design version whose title also names the record. */
  readonly version?: Id<"vers"> | undefined;
  /** Parties that the record does not name itself, by role. */
  readonly parties?: Readonly<Record<string, Id<"acct"> | undefined>>;
  /** The holds that the record manages. Emptied ones may be included. */
  readonly held?: { readonly [Purpose in HoldPurpose]?: Id<"hold"> | undefined };
  readonly details?: Details;
  /** Records whose rows may have changed with this one, even if no event names them. */
  readonly related?: readonly Reference[];
}

export interface RecordRows extends Required<Pick<Specifics, "details" | "related">> {
  readonly status: string | undefined;
  readonly name: string | undefined;
  readonly version: string | undefined;
}

type SpecificsOf = (state: StateView, id: Uint8Array, text: string) => Specifics;

function specificsOf<Kind extends IdKind, V>(
  kind: Kind,
  space: Keyspace<Id<Kind>, V>,
  describe: (record: V, context: { state: StateView; id: Id<Kind>; text: string }) => Specifics,
): readonly [IdKind, SpecificsOf] {
  return [
    kind,
    (state, bytes, text) => {
      const id = toId(kind, bytes);
      const record = state.get(space, id);
      return record === undefined ? {} : describe(record, { state, id, text });
    },
  ];
}

export function toMilliseconds(time: Nanos): number {
  return Number(time / MILLISECOND);
}

function orderParties(state: StateView, id: Id<"ordr"> | undefined) {
  const terms = id && state.get(orders, id)?.terms;
  return { buyer: terms?.buyer, inspector: terms?.inspector };
}

const SPECIFICS = new Map([
  specificsOf("acct", participants, ({ name, roles, country }, { state, id, text }) => {
    const { completed, late, disputed, ruledAgainst } = reputationOf(state, id, "maker");
    const maker = { id: text, country, completed, late, disputed, ruled_against: ruledAgainst };
    return { name, details: { makers: roles.some((it) => it.role === "maker") ? [maker] : [] } };
  }),
  specificsOf(
    "mach",
    machines,
    ({ owner, kind, model, serial, region: stated, tags, status }, { state, text }) => {
      const region = (stated || (state.get(participants, owner)?.country ?? "")).toUpperCase();
      const country = region.split("-")[0];
      return {
        name: serial,
        details: {
          machines: [{ id: text, owner: accountText(owner), kind, model, region, country, status }],
          machine_tags: tags.map((tag) => ({ machine: text, tag: tag.toLowerCase() })),
        },
      };
    },
  ),
  specificsOf("stnd", standards, ({ code }) => ({ name: code })),
  specificsOf("prog", programmes, ({ producer, standard, class: name }, { text }) => ({
    name,
    details: {
      qualifications: [{ id: text, holder: accountText(producer), standard: idToText("stnd", standard) }],
    },
  })),
  specificsOf("audt", audits, ({ programme }, { state }) => ({
    parties: { producer: state.get(programmes, programme)?.producer },
  })),
  specificsOf("cert", certificates, ({ subject, standard, verdict }, { text }) => {
    if (subject.kind !== "machine" || verdict !== "PASS") return {};
    const row = { id: text, holder: idToText("mach", subject.id), standard: idToText("stnd", standard) };
    return { details: { qualifications: [row] } };
  }),
  specificsOf("lot", lots, ({ class: name, parents, recycledFrom }, { state, id, text }) => ({
    name,
    details: {
      lot_parents: parents.map((it) => ({ lot: text, parent: idToText("lot", it) })),
      ...(recycledFrom && { recycled_lots: [{ lot: text, unit: idToText("unit", recycledFrom) }] }),
      ...markRows(state, { kind: "lot", id }, text),
    },
  })),
  specificsOf("dsgn", designs, ({ head }, { state, id }) => ({
    version: head,
    parties: { offer: state.get(designOffers, id)?.to },
  })),
  specificsOf("vers", designVersions, ({ design, seq, metaDigest, status }, { state, id, text }) => {
    const contest = state.get(contests, id);
    const isAvailable = status === "LIVE" || contest?.wasLive === true;
    const row = { id: text, design: idToText("dsgn", design), seq, meta_digest: bytesToHex(metaDigest) };
    return {
      version: id,
      parties: {
        owner: subjectOwner(state, { kind: "version", id }),
        contester: contest?.contester,
        arbiter: contest?.arbiter,
      },
      held: { contestBond: contest?.bond, withheldRoyalties: contest?.royalties },
      details: {
        versions: [{ ...row, is_available: Number(isAvailable) }],
        ...markRows(state, { kind: "version", id }, text),
        bill_lines: (state.get(bills, id)?.lines ?? []).map(({ version, qty }) => ({
          assembly: text,
          part: idToText("vers", version),
          qty,
        })),
      },
      related: [{ kind: "dsgn", id: design }],
    };
  }),
  specificsOf("kit", kits, ({ version }) => ({ version })),
  specificsOf("licn", licences, ({ version }) => ({ version })),
  specificsOf("offr", offers, ({ agreement }) => ({ version: agreement.version })),
  specificsOf("rfq", rfqs, ({ agreement, budget, deposit, bonus }) => ({
    version: agreement.version,
    held: { rfqBudget: budget, rfqDeposit: deposit, bidBonus: bonus?.hold },
  })),
  specificsOf("rwrd", rewards, ({ name, hold }) => ({ name, held: { rewardBudget: hold } })),
  specificsOf(
    "rwcl",
    rewardClaims,
    ({ reward, claimant, work, amount, claimedAt, status }, { state, text }) => {
      const isKit = work.kind === "kit";
      const subject = {
        activity: work.kind,
        subject: isKit ? idToText("kit", work.id) : idToText("unit", work.id),
      };
      const money = { currency: state.get(rewards, reward)?.currency, amount };
      const row = { id: text, reward: idToText("rwrd", reward), claimant: accountText(claimant), ...subject };
      return {
        name: isKit ? undefined : state.get(units, work.id)?.serial,
        version: isKit ? state.get(kits, work.id)?.version : undefined,
        details: { reward_claims: [{ ...row, ...money, claimed_at: toMilliseconds(claimedAt), status }] },
      };
    },
  ),
  specificsOf("bid", bids, ({ rfq, deposit }, { state }) => ({
    version: state.get(rfqs, rfq)?.agreement.version,
    held: { bidDeposit: deposit },
  })),
  specificsOf("ordr", orders, (order, { state, id, text }) => {
    const { terms, placedAt, status, escrow, reserve, bond, parent } = order;
    const { version, qty, currency, unitPrice } = terms;
    const parties = { buyer: accountText(terms.buyer), maker: accountText(terms.maker) };
    const times = { placed_at: toMilliseconds(placedAt), due_at: toMilliseconds(terms.dueAt) };
    const goods = { version: idToText("vers", version), qty, currency, unit_price: unitPrice };
    const held = {
      escrow,
      arbiterReserve: reserve,
      makerBond: bond,
      bidBonus: state.get(orderBonuses, id)?.hold,
    };
    const row = { id: text, ...parties, ...goods, ...times, status };
    return { version, held, details: { orders: [{ ...row, parent: parent && idToText("ordr", parent) }] } };
  }),
  specificsOf("inv", invoices, (invoice, { text }) => {
    const { version, pool, origin, currency, amount, unpaid, status } = invoice;
    const parties = { debtor: accountText(invoice.debtor), creditor: accountText(invoice.creditor) };
    const source = { id: text, order_id: idToText("ordr", invoice.order), origin };
    const row = {
      ...source,
      ...parties,
      currency,
      amount,
      unpaid,
      due_at: toMilliseconds(invoice.dueAt),
      status,
    };
    return { version, held: { invoicePool: pool }, details: { invoices: [row] } };
  }),
  specificsOf("rcv", receivables, ({ invoice, holder, amount, unpaid, pledge, status }, { state, text }) => {
    const parties = { holder: accountText(holder), pledged_to: pledge && accountText(pledge.financier) };
    const row = { id: text, invoice: idToText("inv", invoice), ...parties, amount, unpaid, status };
    return { version: state.get(invoices, invoice)?.version, details: { receivables: [row] } };
  }),
  specificsOf("advn", advances, ({ version }) => ({ version })),
  specificsOf("job", jobs, ({ version, order, lots: used, royaltyHold, machine }, { state, id, text }) => ({
    version,
    held: { jobRoyalties: royaltyHold },
    parties: orderParties(state, order),
    details: {
      job_lots: used.map(({ lot }) => ({ job: text, lot: idToText("lot", lot) })),
      job_machines: [{ job: text, machine: idToText("mach", machine) }],
      ...markRows(state, { kind: "job", id }, text),
    },
  })),
  specificsOf("unit", units, (unit, { state, id, text }) => {
    const { serial, job, maker, order, owner, children } = unit;
    const row = { id: text, job: idToText("job", job), maker: accountText(maker), serial };
    return {
      name: serial,
      parties: {
        ...orderParties(state, order),
        // Only these units can have limits that are near, in themselves or in their parts.
        maintainer: children.length > 0 || state.get(unitUsage, id) !== undefined ? owner : undefined,
      },
      details: {
        units: [{ ...row, ...unitRecallColumns(state, id, unit) }],
        ...unitRecallRows(state, id, unit, text),
        ...laterLifeRows(state, id, text),
      },
    };
  }),
  specificsOf("rcll", recalls, ({ reason }, { state, id }) => ({
    name: reason,
    held: { recallFund: state.get(recallFunds, id)?.hold },
  })),
  specificsOf("ctrt", contracts, ({ terms, account, status, escrow, bond }, { state, text }) => {
    const { unit, meter, currency } = terms;
    const parties = { provider: accountText(terms.provider), customer: accountText(terms.customer) };
    const { start, periods = terms.periods, settled = 0, paid = 0, arrears = 0 } = account ?? {};
    const progress = {
      started_at: start === undefined ? undefined : toMilliseconds(start),
      periods,
      settled,
    };
    const row = { id: text, unit: idToText("unit", unit), ...parties, meter, ...progress };
    return {
      name: state.get(units, unit)?.serial,
      held: { contractEscrow: escrow, contractBond: bond },
      details: { contracts: [{ ...row, currency, paid, arrears, status }] },
    };
  }),
  specificsOf("file", files, (file, { state, id, text }) => {
    const subject = file.attachedTo;
    const version = subject?.kind === "kit" ? state.get(kits, subject.id)?.version : subject?.id;
    const custody = state.get(fileCustody, id);
    const custodians = custody?.shares
      .map((it) => accountText(it.custodian))
      .sort()
      .join(" ");
    const rows = custody === undefined ? [] : [{ file: text, threshold: custody.threshold, custodians }];
    return { version, parties: { owner: fileOwner(state, file) }, details: { file_custody: rows } };
  }),
  specificsOf("core", coreDeposits, ({ sold, hold }, { state }) => ({
    name: state.get(units, sold)?.serial,
    held: { coreDeposit: hold },
  })),
  specificsOf("wclm", warrantyClaims, ({ unit, warrantorStake, claimantStake }, { state }) => ({
    name: state.get(units, unit)?.serial,
    held: { warrantorStake, claimantStake },
  })),
  specificsOf("chan", channels, ({ name }) => ({ name })),
  specificsOf("freq", fileRequests, ({ hold }) => ({ held: { accessFee: hold } })),
  specificsOf("seal", seals, ({ uid }, { state, id }) => ({
    name: bytesToHex(uid),
    held: { reportBond: state.get(sealCases, id)?.bond },
  })),
  specificsOf("hold", holds, ({ owner }, { id }) => ({
    held: owner.kind === "redemption" ? { redemption: id } : { payment: id },
  })),
]);

function holdRows(state: StateView, record: string, held: NonNullable<Specifics["held"]>): readonly NewRow[] {
  return Object.entries(held).flatMap(([purpose, id]) => {
    const hold = id && state.get(holds, id);
    return id && hold
      ? [{ record, purpose, hold: idToText("hold", id), payer: accountText(hold.payer) }]
      : [];
  });
}

function fieldOf(value: unknown, name: string): unknown {
  return typeof value === "object" && value !== null ? Reflect.get(value, name) : undefined;
}

/** Every participant that a value names. Its role is the name of the field, looking inside an order's terms. */
function* partiesIn(shape: Shape, value: unknown): Iterable<readonly [role: string, id: Id<"acct">]> {
  if (shape.kind !== "tuple") return;
  for (const [name, of] of Object.entries(shape.fields)) {
    const field = fieldOf(value, name);
    if (of.kind === "tuple" && (name === "terms" || name === "agreement")) yield* partiesIn(of, field);
    else for (const { kind, id } of idsIn(of, field)) if (kind === "acct") yield [name, toId("acct", id)];
  }
}

/** Undefined if the record does not exist or is not indexed. */
export function rowsOf(state: StateView, { kind, id }: Reference, text: string): RecordRows | undefined {
  const entity = must(indexedEntities().get(kind), "an indexed kind");
  const record = state.get(entity, toId(kind, id));
  // A hold that another record manages is created and emptied without events of its own.
  const isManagedHold = kind === "hold" && state.get(holds, toId("hold", id))?.owner.kind === "object";
  if (record === undefined || isManagedHold) return undefined;
  const specifics = SPECIFICS.get(kind)?.(state, id, text) ?? {};
  const { name, version, held, details, related = [] } = specifics;
  const parties = [
    ...partiesIn(entity.value.shape, record),
    ...Object.entries(specifics.parties ?? {}),
  ].flatMap(([role, it]) => (it === undefined ? [] : [{ record: text, participant: accountText(it), role }]));
  const status = fieldOf(record, "status");
  return {
    status: typeof status === "string" ? status : undefined,
    name,
    version: version && idToText("vers", version),
    details: { ...details, ...(held && { holds: holdRows(state, text, held) }), parties },
    related,
  };
}
