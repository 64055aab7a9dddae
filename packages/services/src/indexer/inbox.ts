/** Collects a participant's inbox. The index suggests records, and the rules read the current state. */

import { INBOX_ITEMS_MAX, type Inbox, type InboxItem, Problem } from "@touchmark/api";
import { equalBytes, type Id, type IdKind, idToText, Nanos } from "@touchmark/core";
import { REPORT_BYTES, ReadBudget } from "@touchmark/node/execution/read-budget";
import { accreditations, advances, approvalRequests, arbiterRoster, audits, bidderOf, bids, channelLink, channels, coreDeposits, designs, designVersions, employers, fileRequests, files, hasRole, holds, invoices, jobs, type Keyspace, lots, machines, ORDER_STATUSES, orders, type Participant, participants, programmes, proposals, purchaseOrders, receivables, rfqs, SINGLETON_KEY, seals, shipments, staffOf, units, warrantyClaims } from "@touchmark/state";
import { programmeEntries } from "./certification/inbox.ts";
import { channelEntries, withdrawalEntries } from "./channels/inbox.ts";
import { contractEntries } from "./contracts/inbox.ts";
import { queryEach, type Sql, textIn } from "./database.ts";
import { contestEntries, designEntries } from "./designs/inbox.ts";
import { fileEntries, requestEntries } from "./files/inbox.ts";
import { advanceEntries, invoiceEntries, receivableEntries } from "./finance/inbox.ts";
import { proposalEntries } from "./governance/inbox.ts";
import {
  accountEntries,
  applicantEntries,
  approvalEntries,
  auditorEntries,
  delegationEntries,
} from "./identity/inbox.ts";
import { accountText, storedId } from "./ids.ts";
import { type InboxContext, type InboxEntry, isMe } from "./inbox-rule.ts";
import { holdEntries, ticketEntries } from "./payments/inbox.ts";
import { jobEntries, lotEntries, machineEntries } from "./production/inbox.ts";
import { purchaseEntries, shipmentEntries, shortReceiptEntries } from "./purchasing/inbox.ts";
import { recallEntries } from "./recalls/inbox.ts";
import { findRecords, type Present, type RecordQuery } from "./records.ts";
import { rewardClaimEntries } from "./rewards/inbox.ts";
import { coreEntries, maintenanceEntries, warrantyEntries } from "./service/inbox.ts";
import { examineFleet } from "./service/maintenance.ts";
import { examineMakers } from "./trade/makers.ts";
import { orderEntries, sourcingEntries } from "./trade/order-inbox.ts";
import { bidEntries, buyerEntries, makerEntries } from "./trade/rfq-inbox.ts";
import { matchOf } from "./trade/rfq-matches.ts";
import { sealEntries, unitEntries } from "./units/inbox.ts";
import { rewardClaims } from "@touchmark/state/rewards";
import { CONTRACT_STATUSES, contracts } from "@touchmark/state/contracts";

/** The newest records that one query examines. */
const INBOX_CANDIDATES_MAX = 1_000;

const OPEN_ORDER_STATUSES = ORDER_STATUSES.filter((it) => it !== "SETTLED" && it !== "CANCELLED");
const OPEN_CONTRACT_STATUSES = CONTRACT_STATUSES.filter((it) => it !== "CLOSED" && it !== "CANCELLED");

const NAMES = `SELECT r.id, r.name, m.title FROM records r LEFT JOIN versions v ON v.id = r.version
  LEFT JOIN metadata m ON m.digest = v.meta_digest WHERE r.id IN (?)`;

type Query = Omit<RecordQuery, "limit">;
type Item = Omit<InboxItem, "name">;

class Collector {
  readonly items: Item[] = [];
  readonly sql: Sql;
  readonly ctx: InboxContext;
  /** By kind, so that many records of one kind do not hide the others. */
  readonly budgets = new Map<IdKind, ReadBudget>();
  isComplete = true;

  constructor(sql: Sql, ctx: InboxContext) {
    this.sql = sql;
    this.ctx = ctx;
  }

  /** Anyone can name a participant in records, so a query that grows too large must not hide the other entries. */
  async unlessTooLarge<T>(query: Promise<T>): Promise<T | undefined> {
    try {
      return await query;
    } catch (error) {
      if (!(error instanceof Problem) || error.code !== "QUERY_TOO_LARGE") throw error;
      this.isComplete = false;
      return undefined;
    }
  }

  async find<Kind extends IdKind, V>(kind: Kind, space: Keyspace<Id<Kind>, V>, query: Query) {
    const found: { readonly id: Id<Kind>; readonly record: V }[] = [];
    await this.apply(kind, space, query, (_, record, id) => {
      found.push({ id, record });
      return [];
    });
    return found;
  }

  add<Kind extends IdKind>(kind: Kind, id: Id<Kind>, entries: Iterable<InboxEntry>): void {
    // L-11: a deadline can have passed before its timer runs.
    for (const it of entries)
      if (it.deadline === undefined || this.ctx.now <= it.deadline)
        this.items.push({ record: idToText(kind, id), ...it });
  }

  async apply<Kind extends IdKind, V>(
    kind: Kind,
    space: Keyspace<Id<Kind>, V>,
    query: Query,
    rule: (ctx: InboxContext, record: V, id: Id<Kind>) => Iterable<InboxEntry>,
  ): Promise<void> {
    const budget = this.budgets.get(kind) ?? new ReadBudget(REPORT_BYTES);
    this.budgets.set(kind, budget);
    const limit = INBOX_CANDIDATES_MAX + 1;
    const ids = (await this.unlessTooLarge(findRecords(this.sql, kind, { ...query, limit }))) ?? [];
    for (const id of budget.take(ids.slice(0, INBOX_CANDIDATES_MAX))) {
      const record = this.ctx.get(space, id);
      if (record !== undefined) this.add(kind, id, rule(this.ctx, record, id));
    }
    if (ids.length === limit || budget.hasTruncated) this.isComplete = false;
  }
}

/** The records that name the participant. */
async function addOwnRecords(inbox: Collector): Promise<void> {
  const party = inbox.ctx.acting;
  const offered = { party, roles: ["offer"] };
  const refunded = await inbox.find("freq", fileRequests, {
    party,
    roles: ["requester"],
    statuses: ["REFUNDED"],
  });
  const refunds = refunded.map((it) => it.record);
  await inbox.apply("ordr", orders, { party, statuses: OPEN_ORDER_STATUSES }, (ctx, it, id) => [
    ...sourcingEntries(ctx, it, id),
    ...orderEntries(ctx, it, refunds),
  ]);
  await inbox.apply("rfq", rfqs, { party, statuses: ["CHOOSING"] }, buyerEntries);
  await inbox.apply("bid", bids, { party, statuses: ["SEALED"] }, bidEntries);
  await inbox.apply(
    "inv",
    invoices,
    { party, roles: ["debtor"], statuses: ["OPEN", "DEFAULTED"] },
    invoiceEntries,
  );
  await inbox.apply("rcv", receivables, { party, statuses: ["OPEN"] }, receivableEntries);
  await inbox.apply("advn", advances, { party, statuses: ["REQUESTED", "FUNDED"] }, advanceEntries);
  await inbox.apply("job", jobs, { party, roles: ["maker"], statuses: ["OPEN", "RUNNING"] }, jobEntries);
  await inbox.apply("unit", units, offered, unitEntries);
  await inbox.apply("ctrt", contracts, { party, statuses: OPEN_CONTRACT_STATUSES }, contractEntries);
  const fleet = await inbox.unlessTooLarge(examineFleet(inbox.sql, inbox.ctx, party));
  for (const unit of fleet?.found ?? []) inbox.add("unit", unit.id, maintenanceEntries(unit));
  inbox.isComplete &&= fleet?.isComplete === true;
  await inbox.apply("lot", lots, offered, lotEntries);
  await inbox.apply("core", coreDeposits, { party, statuses: ["HELD", "RETURNED", "DISPUTED"] }, coreEntries);
  await inbox.apply(
    "wclm",
    warrantyClaims,
    { party, statuses: ["OPEN", "ANSWERED", "DISPUTED"] },
    warrantyEntries,
  );
  await inbox.apply("mach", machines, offered, machineEntries);
  await inbox.apply("dsgn", designs, offered, designEntries);
  await inbox.apply("vers", designVersions, { party, statuses: ["CONTESTED"] }, (ctx, _, id) =>
    contestEntries(ctx, id),
  );
  await inbox.apply(
    "freq",
    fileRequests,
    { party, statuses: ["WAITING", "PENDING", "CHALLENGED"] },
    requestEntries,
  );
  await inbox.apply("file", files, { party, roles: ["owner"], statuses: ["LIVE"] }, (ctx, it, id) => [
    ...fileEntries(ctx, it, id),
    ...ticketEntries(ctx, it),
  ]);
  await inbox.apply("hold", holds, { party, roles: ["owner"] }, holdEntries);
  await addInvitations(inbox);
  await inbox.apply("acct", participants, { party, roles: ["auditor"] }, (ctx, _, id) =>
    auditorEntries(ctx, id),
  );
}

/** A company's record lists its delegates, but only events name the staff that it has invited. */
async function addInvitations(inbox: Collector): Promise<void> {
  const { sql, ctx } = inbox;
  const delegators = await inbox.find("acct", participants, { party: ctx.acting, roles: ["delegates"] });
  const invited = await sql.query(
    "SELECT company FROM invitations WHERE member = ? ORDER BY height DESC LIMIT ?",
    [accountText(ctx.acting), INBOX_CANDIDATES_MAX],
  );
  inbox.isComplete &&= invited.length < INBOX_CANDIDATES_MAX;
  const texts = [
    ...delegators.map((it) => accountText(it.id)),
    ...invited.map((it) => textIn(it, "company")),
  ];
  for (const text of new ReadBudget(REPORT_BYTES).take([...new Set(texts)])) {
    const id = storedId("acct", text);
    inbox.add("acct", id, delegationEntries(ctx, id));
  }
}

/** Any business can send unconfirmed orders and shipments, so those come last. */
async function addPurchasing(inbox: Collector): Promise<void> {
  const party = inbox.ctx.acting;
  const statuses = ["IN_TRANSIT", "QUARANTINED"];
  await inbox.apply("pord", purchaseOrders, { party, statuses: ["CONFIRMED"] }, purchaseEntries);
  await inbox.apply("ship", shipments, { party, roles: ["sender"], statuses }, shipmentEntries);
  await inbox.apply("ship", shipments, { party, roles: ["receiver"], statuses }, shipmentEntries);
  await inbox.apply("ship", shipments, { party, roles: ["shortSender"] }, shortReceiptEntries);
  await inbox.apply("pord", purchaseOrders, { party, statuses: ["PLACED"] }, purchaseEntries);
}

async function addApprovals(inbox: Collector): Promise<void> {
  const { ctx } = inbox;
  const approvesFor = (company: Id<"acct">) =>
    staffOf(ctx, company, ctx.acting, ctx.now)?.roles.includes("approver") === true;
  const companies = (ctx.get(employers, ctx.acting) ?? []).map((it) => it.company);
  for (const party of [ctx.acting, ...companies.filter(approvesFor)])
    await inbox.apply(
      "aprq",
      approvalRequests,
      { party, roles: ["company"], statuses: ["PENDING"] },
      approvalEntries,
    );
}

async function addChannels(inbox: Collector): Promise<void> {
  const { ctx } = inbox;
  const link = ctx.get(channelLink, SINGLETON_KEY);
  const query = { party: ctx.acting, statuses: ["OPEN", "CLOSING", "CLOSED"] };
  if (link === undefined) await inbox.apply("chan", channels, query, channelEntries);
  else inbox.add("chan", link.id, withdrawalEntries(ctx, link));
}

/** The records that wait for anyone with one of the participant's roles. */
async function addOpenRecords(inbox: Collector, me: Participant): Promise<void> {
  const { ctx } = inbox;
  await inbox.apply("prop", proposals, { statuses: ["OPEN", "PASSED"] }, proposalEntries);
  // A funder can name any participant as an attestor without asking it.
  const undecided = { party: ctx.acting, roles: ["attestors"], statuses: ["PENDING"] };
  await inbox.apply("rwcl", rewardClaims, undecided, rewardClaimEntries);
  if (me.status !== "VERIFIED") return;
  if (hasRole(me, "registrar", ctx.now))
    await inbox.apply("acct", participants, { statuses: ["UNVERIFIED"] }, applicantEntries);
  if (hasRole(me, "arbiter", ctx.now) && isMe(ctx, ...(ctx.get(arbiterRoster, SINGLETON_KEY) ?? [])))
    await inbox.apply("seal", seals, { statuses: ["SUSPECT"] }, sealEntries);
  if (hasRole(me, "maker", ctx.now)) await addOpenRfqs(inbox);
  if (hasRole(me, "auditor", ctx.now) || hasRole(me, "certifier", ctx.now)) await addApplications(inbox);
}

async function addOpenRfqs(inbox: Collector): Promise<void> {
  const { sql, ctx } = inbox;
  const query = { maker: [["k.id = ?", accountText(ctx.acting)] as const], machine: [], after: 0, limit: 1 };
  const [me] = (await examineMakers(sql, { state: ctx, now: ctx.now }, query, (it) => it)).items;
  if (me === undefined) return;
  await inbox.apply("rfq", rfqs, { statuses: ["OPEN"] }, (_, rfq) =>
    matchOf(rfq, me).isEligible ? makerEntries(ctx, rfq) : [],
  );
}

async function addApplications(inbox: Collector): Promise<void> {
  const held = await inbox.find("accr", accreditations, { party: inbox.ctx.acting, statuses: ["ACTIVE"] });
  for (const { id, record } of await inbox.find("prog", programmes, { statuses: ["APPLIED"] })) {
    if (!held.some((it) => equalBytes(it.record.standard, record.standard))) continue;
    const found = await inbox.find("audt", audits, { party: record.producer, roles: ["producer"] });
    if (inbox.budgets.get("audt")?.hasTruncated === true) return;
    const own = found.map((it) => it.record).filter((it) => equalBytes(it.programme, id));
    inbox.add("prog", id, programmeEntries(inbox.ctx, record, own));
  }
}

function byDeadline({ deadline: a = Nanos.max }: Item, { deadline: b = Nanos.max }: Item): number {
  return Number(a > b) - Number(a < b);
}

/** An unknown participant or a closed account has an empty inbox. */
export async function collectInbox(
  sql: Sql,
  { state, now }: Present,
  participant: Id<"acct">,
): Promise<Inbox> {
  const me = state.get(participants, participant);
  if (me === undefined || me.status === "CLOSED") return { items: [], isComplete: true };
  const inbox = new Collector(sql, bidderOf(state, participant, now));
  inbox.add("acct", participant, accountEntries(me));
  await addOwnRecords(inbox);
  await addApprovals(inbox);
  await addChannels(inbox);
  const recalls = await inbox.unlessTooLarge(recallEntries(sql, inbox.ctx));
  inbox.add("acct", participant, recalls?.entries ?? []);
  // Anyone can publish RFQs and proposals, so they must not push the participant's own entries past the limit.
  inbox.items.sort(byDeadline);
  await addPurchasing(inbox);
  await addOpenRecords(inbox, me);
  const items = inbox.items.slice(0, INBOX_ITEMS_MAX).sort(byDeadline);
  const rows = await queryEach(sql, NAMES, [...new Set(items.map((it) => it.record))]);
  const names = new Map(rows.map((it) => [textIn(it, "id"), textIn(it, "name") || textIn(it, "title")]));
  return {
    items: items.map((it) => ({ ...it, name: names.get(it.record) || undefined })),
    isComplete: inbox.isComplete && recalls?.isComplete === true && items.length === inbox.items.length,
  };
}
