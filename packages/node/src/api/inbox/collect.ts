/** Collects a participant's inbox. The index suggests records, and the rules read the current state. */

import { INBOX_ITEMS_MAX, type Inbox, type InboxItem } from "@touchmark/api";
import { equalBytes, type Id, type IdKind, idToText, Nanos } from "@touchmark/core";
import {
  accreditations,
  advances,
  arbiterRoster,
  audits,
  bidderOf,
  bids,
  CONTRACT_STATUSES,
  channelLink,
  channels,
  contracts,
  coreDeposits,
  designs,
  designVersions,
  fileRequests,
  files,
  hasRole,
  holds,
  invoices,
  jobs,
  type Keyspace,
  lots,
  machines,
  ORDER_STATUSES,
  orders,
  type Participant,
  participants,
  programmes,
  proposals,
  receivables,
  rewardClaims,
  rfqs,
  SINGLETON_KEY,
  seals,
  units,
  warrantyClaims,
} from "@touchmark/state";
import { queryEach, type Sql, textIn } from "../../indexer/database.ts";
import { accountText } from "../../indexer/ids.ts";
import { examineFleet } from "../search/maintenance.ts";
import { examineMakers, type Present } from "../search/makers.ts";
import { findRecords, type RecordQuery } from "../search/records.ts";
import { matchOf } from "../search/rfq-matches.ts";
import { accountTasks, applicantTasks, delegationTasks, holdTasks, proposalTasks } from "./accounts.ts";
import { bidTasks, buyerTasks, makerTasks } from "./bidding.ts";
import { channelTasks, withdrawalTasks } from "./channels.ts";
import { contractTasks } from "./contracts.ts";
import { contestTasks, designTasks, fileTasks, requestTasks } from "./designs.ts";
import { advanceTasks, invoiceTasks, receivableTasks } from "./finance.ts";
import { coreTasks, warrantyTasks } from "./later-life.ts";
import { maintenanceTasks } from "./maintenance.ts";
import { orderTasks, sourcingTasks } from "./orders.ts";
import { jobTasks, lotTasks, machineTasks, programmeTasks, sealTasks, unitTasks } from "./production.ts";
import { recallTasks } from "./recalls.ts";
import { rewardClaimTasks } from "./rewards.ts";
import { type InboxContext, isMe, type Task } from "./rule.ts";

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
  isComplete = true;

  constructor(sql: Sql, ctx: InboxContext) {
    this.sql = sql;
    this.ctx = ctx;
  }

  async find<Kind extends IdKind, V>(kind: Kind, space: Keyspace<Id<Kind>, V>, query: Query) {
    const ids = await findRecords(this.sql, kind, { ...query, limit: INBOX_CANDIDATES_MAX + 1 });
    if (ids.length > INBOX_CANDIDATES_MAX) this.isComplete = false;
    return ids.slice(0, INBOX_CANDIDATES_MAX).flatMap((id) => {
      const record = this.ctx.get(space, id);
      return record === undefined ? [] : [{ id, record }];
    });
  }

  add<Kind extends IdKind>(kind: Kind, id: Id<Kind>, tasks: Iterable<Task>): void {
    // L-11: a deadline can have passed before its timer runs.
    for (const it of tasks)
      if (it.deadline === undefined || this.ctx.now <= it.deadline)
        this.items.push({ record: idToText(kind, id), ...it });
  }

  async apply<Kind extends IdKind, V>(
    kind: Kind,
    space: Keyspace<Id<Kind>, V>,
    query: Query,
    rule: (ctx: InboxContext, record: V, id: Id<Kind>) => Iterable<Task>,
  ): Promise<void> {
    for (const { id, record } of await this.find(kind, space, query))
      this.add(kind, id, rule(this.ctx, record, id));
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
    ...sourcingTasks(ctx, it, id),
    ...orderTasks(ctx, it, refunds),
  ]);
  await inbox.apply("rfq", rfqs, { party, statuses: ["CHOOSING"] }, buyerTasks);
  await inbox.apply("bid", bids, { party, statuses: ["SEALED"] }, bidTasks);
  await inbox.apply(
    "inv",
    invoices,
    { party, roles: ["debtor"], statuses: ["OPEN", "DEFAULTED"] },
    invoiceTasks,
  );
  await inbox.apply("rcv", receivables, { party, statuses: ["OPEN"] }, receivableTasks);
  await inbox.apply("advn", advances, { party, statuses: ["REQUESTED", "FUNDED"] }, advanceTasks);
  await inbox.apply("job", jobs, { party, roles: ["maker"], statuses: ["OPEN", "RUNNING"] }, jobTasks);
  await inbox.apply("unit", units, offered, unitTasks);
  await inbox.apply("ctrt", contracts, { party, statuses: OPEN_CONTRACT_STATUSES }, contractTasks);
  const fleet = await examineFleet(inbox.sql, inbox.ctx, party);
  for (const unit of fleet.found) inbox.add("unit", unit.id, maintenanceTasks(unit));
  inbox.isComplete &&= fleet.isComplete;
  await inbox.apply("lot", lots, offered, lotTasks);
  await inbox.apply("core", coreDeposits, { party, statuses: ["HELD", "RETURNED", "DISPUTED"] }, coreTasks);
  await inbox.apply(
    "wclm",
    warrantyClaims,
    { party, statuses: ["OPEN", "ANSWERED", "DISPUTED"] },
    warrantyTasks,
  );
  await inbox.apply("mach", machines, offered, machineTasks);
  await inbox.apply("dsgn", designs, offered, designTasks);
  await inbox.apply("vers", designVersions, { party, statuses: ["CONTESTED"] }, (ctx, _, id) =>
    contestTasks(ctx, id),
  );
  await inbox.apply("freq", fileRequests, { party, statuses: ["PENDING", "CHALLENGED"] }, requestTasks);
  await inbox.apply("file", files, { party, roles: ["owner"], statuses: ["LIVE"] }, fileTasks);
  await inbox.apply("hold", holds, { party, roles: ["owner"] }, holdTasks);
  await inbox.apply("acct", participants, { party, roles: ["delegates"] }, (ctx, _, id) =>
    delegationTasks(ctx, id),
  );
}

async function addChannels(inbox: Collector): Promise<void> {
  const { ctx } = inbox;
  const link = ctx.get(channelLink, SINGLETON_KEY);
  const query = { party: ctx.acting, statuses: ["OPEN", "CLOSING", "CLOSED"] };
  if (link === undefined) await inbox.apply("chan", channels, query, channelTasks);
  else inbox.add("chan", link.id, withdrawalTasks(ctx, link));
}

/** The records that wait for anyone with one of the participant's roles. */
async function addOpenRecords(inbox: Collector, me: Participant): Promise<void> {
  const { ctx } = inbox;
  await inbox.apply("prop", proposals, { statuses: ["OPEN", "PASSED"] }, proposalTasks);
  // A funder can name any participant as an attestor without asking it.
  const undecided = { party: ctx.acting, roles: ["attestors"], statuses: ["PENDING"] };
  await inbox.apply("rwcl", rewardClaims, undecided, rewardClaimTasks);
  if (me.status !== "VERIFIED") return;
  if (hasRole(me, "registrar", ctx.now))
    await inbox.apply("acct", participants, { statuses: ["UNVERIFIED"] }, applicantTasks);
  if (hasRole(me, "arbiter", ctx.now) && isMe(ctx, ...(ctx.get(arbiterRoster, SINGLETON_KEY) ?? [])))
    await inbox.apply("seal", seals, { statuses: ["SUSPECT"] }, sealTasks);
  if (hasRole(me, "maker", ctx.now)) await addOpenRfqs(inbox);
  if (hasRole(me, "auditor", ctx.now) || hasRole(me, "certifier", ctx.now)) await addApplications(inbox);
}

async function addOpenRfqs(inbox: Collector): Promise<void> {
  const { sql, ctx } = inbox;
  const query = { maker: [["k.id = ?", accountText(ctx.acting)] as const], machine: [], after: 0, limit: 1 };
  const [me] = (await examineMakers(sql, { state: ctx, now: ctx.now }, query, (it) => it)).items;
  if (me === undefined) return;
  await inbox.apply("rfq", rfqs, { statuses: ["OPEN"] }, (_, rfq) =>
    matchOf(rfq, me).isEligible ? makerTasks(ctx, rfq) : [],
  );
}

async function addApplications(inbox: Collector): Promise<void> {
  const held = await inbox.find("accr", accreditations, { party: inbox.ctx.acting, statuses: ["ACTIVE"] });
  for (const { id, record } of await inbox.find("prog", programmes, { statuses: ["APPLIED"] })) {
    if (!held.some((it) => equalBytes(it.record.standard, record.standard))) continue;
    const found = await inbox.find("audt", audits, { party: record.producer, roles: ["producer"] });
    const own = found.map((it) => it.record).filter((it) => equalBytes(it.programme, id));
    inbox.add("prog", id, programmeTasks(inbox.ctx, record, own));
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
  inbox.add("acct", participant, accountTasks(me));
  await addOwnRecords(inbox);
  await addChannels(inbox);
  const recalls = await recallTasks(sql, inbox.ctx);
  inbox.add("acct", participant, recalls.tasks);
  // Anyone can publish RFQs and proposals, so they must not push the participant's own tasks past the limit.
  inbox.items.sort(byDeadline);
  await addOpenRecords(inbox, me);
  const items = inbox.items.slice(0, INBOX_ITEMS_MAX).sort(byDeadline);
  const rows = await queryEach(sql, NAMES, [...new Set(items.map((it) => it.record))]);
  const names = new Map(rows.map((it) => [textIn(it, "id"), textIn(it, "name") || textIn(it, "title")]));
  return {
    items: items.map((it) => ({ ...it, name: names.get(it.record) || undefined })),
    isComplete: inbox.isComplete && recalls.isComplete && items.length === inbox.items.length,
  };
}
