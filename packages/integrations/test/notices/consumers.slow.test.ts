/** Webhooks, emails and the agent on inboxes whose pages the test chooses. */
import {
  INBOX_ACTIONS,
  INBOX_GROUPS,
  INBOX_PAGE_MAX,
  type InboxAction,
  type InboxItem,
  inboxResponse,
} from "@touchmark/api";
import { addNanos, DAY, Duration, ID_BYTES, idToText, Nanos, toId, toJson } from "@touchmark/core";
import { expect, test, vi } from "vitest";
import { objectAt } from "../../../../test/support/unknown-values.ts";
import { startConsumers, type TestNode } from "./consumers.ts";
import { OPTIONAL_ACTIONS } from "./domains.ts";

const NOW = Nanos.of(1_800_000_000_000_000_000n);
const TOMORROW = addNanos(NOW, Duration.of(DAY));
const ME = toId("acct", new Uint8Array(ID_BYTES));
/** One poll reads fewer pages of a group. */
const HOSTILE_ITEMS = 30 * INBOX_PAGE_MAX;

/** What a participant can lose if it ignores an item. */
const LOSSES: Readonly<Record<string, readonly InboxAction[]>> = {
  "its account": ["participant.object"],
  "goods, or the safety of its customers": [
    "recall.quarantine",
    "recall.read",
    "recall.readBlock",
    "recall.readWarning",
    "lot.decide",
  ],
  "the material of a job": ["job.start", "job.finish"],
  "a file, or the fee for it": ["file.check", "file.rekey", "file.release"],
  "the price of an order": ["order.receive", "order.confirm", "order.reviewOutcome"],
  "its bond and its earnings, because the order is late": [
    "order.make",
    "order.sourceParts",
    "order.assemble",
    "order.inspect",
    "order.getInspection",
    "order.attachSeals",
    "order.activateSeals",
    "order.unblock",
    "order.reviewWarning",
    "order.ship",
    "order.deliver",
    "unit.replace",
    "unit.getBack",
    "unit.performStep",
  ],
  "a deposit": ["rfq.reveal", "rfq.choose"],
  "money that it is owed": ["hold.post", "hold.honour", "recall.acceptRemedy"],
  interest: ["invoice.pay"],
  "a dispute, or the chance to settle it": [
    "order.approveProposal",
    "order.giveEvidence",
    "order.approveRuling",
    "arbiter.reject",
    "contest.answer",
    "contest.appeal",
    "file.answer",
    "warranty.answer",
    "warranty.review",
    "recall.answerRequests",
  ],
  "an arbiter's fee, and the parties their ruling": [
    "order.rule",
    "contest.resolve",
    "file.rule",
    "seal.rule",
    "warranty.rule",
  ],
  "a certificate": ["programme.audit", "programme.certify"],
  "any of these, through an action that its staff have requested": ["approval.decide"],
};

/** An offer lapses, or nothing changes. */
const WITHOUT_LOSS: readonly InboxAction[] = [
  ...OPTIONAL_ACTIONS.flatMap((it) => it.withoutLoss),
  "order.accept",
  "rfq.bid",
  "design.accept",
  "machine.accept",
  "unit.accept",
  "delegation.accept",
  "staff.accept",
  "auditor.accept",
  "participant.verify",
  "application.decide",
  "proposal.vote",
  "proposal.memberVote",
  "proposal.limitRequest",
  "purchase.confirm",
  "purchase.agree",
  "purchase.despatch",
  "purchase.overdue",
  "shipment.receive",
  "shipment.acceptAdjustment",
  "shipment.takeBack",
  "shipment.reversed",
  "shipment.short",
  "lot.inspect",
  "lot.resolve",
  "recall.readWithdrawal",
  "recall.release",
  "unit.service",
  "unit.lifeLimit",
  "unit.inspectDamage",
  "unit.certifyUsage",
  "unit.inspect",
  "unit.handBack",
];

function itemOf(action: InboxAction, number: number, changes: Partial<InboxItem> = {}): InboxItem {
  const id = Buffer.alloc(ID_BYTES);
  id.writeUInt32BE(number);

  const record = idToText("hold", toId("hold", id));
  return {
    action,
    record,
    name: undefined,
    deadline: TOMORROW,
    otherwise: "You pay.",
    group: "own",
    ...changes,
  };
}

function realNotice(): InboxItem {
  const notice = { outcome: "The buyer pays 1,860.00 EUR.", isEnding: true, unitsWithWarnings: [] };
  return itemOf("order.reviewOutcome", HOSTILE_ITEMS, { notice });
}

function hostileItems(changes: Partial<InboxItem> = {}): InboxItem[] {
  return Array.from({ length: HOSTILE_ITEMS }, (_, at) => itemOf("order.accept", at, changes));
}

class ListedInbox implements TestNode {
  items: readonly InboxItem[];
  isComplete = true;
  /** Requests for this page and the later ones fail. */
  failsFromPage = Number.POSITIVE_INFINITY;
  requests = 0;
  /** The consumers read only the participant, which has no recovery. */
  readonly state = { get: vi.fn().mockReturnValue({}) };

  constructor(items: readonly InboxItem[]) {
    this.items = items;
  }

  get(_path: string, { group, cursor = "0" }: Readonly<Record<string, string>>) {
    this.requests++;
    const page = Number(cursor);
    if (page >= this.failsFromPage) return Promise.resolve({ code: "INDEX_BEHIND" });

    const end = (page + 1) * INBOX_PAGE_MAX;
    const groups = INBOX_GROUPS.filter((it) => group === undefined || it === group);
    const itemsOf = (name: string) => this.items.filter((it) => it.group === name);

    const items = groups.flatMap((it) => itemsOf(it).slice(end - INBOX_PAGE_MAX, end));
    const next = groups
      .filter((it) => itemsOf(it).length > end)
      .map((it) => ({ group: it, cursor: `${page + 1}` }));
    const isComplete = this.isComplete && next.length === 0;

    // A client ignores the fields that the registrar's endpoint lacks.
    return Promise.resolve(objectAt(toJson(inboxResponse, { items, next, isComplete })));
  }
}

test("every item that can cost a party money, goods or its account reaches its webhook and its agent", async () => {
  const costly = [LOSSES, ...OPTIONAL_ACTIONS.map((it) => it.losses)].flatMap((it) =>
    Object.values(it).flat(),
  );
  expect([...costly, ...WITHOUT_LOSS].toSorted()).toEqual(INBOX_ACTIONS.toSorted());

  const items = INBOX_ACTIONS.map((action, at) => itemOf(action, at));
  const { webhook, agent, alerts, delivered } = await startConsumers(new ListedInbox(items), ME, ME, NOW);
  await webhook.poll();
  await agent.runUntilIdle();

  const actionOf = (record: string | undefined) => items.find((it) => it.record === record)?.action;
  expect(delivered().map(actionOf).toSorted()).toEqual(costly.toSorted());
  expect(alerts().map(actionOf).toSorted()).toEqual(costly.toSorted());
});

test("the agent reports ordinary work only shortly before its deadline, and a webhook gets it again then", async () => {
  const work = itemOf("order.ship", 0, { deadline: addNanos(NOW, Duration.of(5n * DAY)) });
  const { webhook, agent, alerts, delivered } = await startConsumers(new ListedInbox([work]), ME, ME, NOW);

  await webhook.poll();
  await agent.runUntilIdle();
  expect([delivered(), alerts()]).toEqual([[work.record], []]);

  vi.setSystemTime(Date.now() + 4 * 24 * 3_600_000);
  await webhook.poll();
  await agent.runUntilIdle();
  expect([delivered(), alerts()]).toEqual([[work.record, work.record], [work.record]]);
  expect(agent.hasAlerts).toBe(false);
});

test.each([0, INBOX_PAGE_MAX, HOSTILE_ITEMS / 2, HOSTILE_ITEMS])(
  "a notice after %i hostile items reaches the webhook, the email and the agent once",
  async (position) => {
    const notice = realNotice();
    const inbox = new ListedInbox(hostileItems().toSpliced(position, 0, notice));
    const consumers = await startConsumers(inbox, ME, ME, NOW);

    await consumers.readEveryPage();
    await consumers.agent.runUntilIdle();
    await consumers.webhook.poll();
    await consumers.email.poll();

    expect(consumers.delivered()).toEqual([notice.record]);
    expect(consumers.alerts()).toEqual([notice.record]);
    expect(consumers.agent.hasAlerts).toBe(true);

    const emails = consumers.email.messages.map((it) => it.text);
    expect(emails.filter((it) => it.includes("1,860.00 EUR"))).toHaveLength(1);
    expect(emails).toHaveLength(2);
  },
);

test("one poll reads only a part of a large group, and always reads the first page of every group", async () => {
  const inbox = new ListedInbox(hostileItems({ group: "warnings" }));
  const { webhook, delivered } = await startConsumers(inbox, ME, ME, NOW);

  await webhook.poll();
  expect(inbox.requests).toBeLessThan(HOSTILE_ITEMS / INBOX_PAGE_MAX / 2);

  const added = [itemOf("recall.read", HOSTILE_ITEMS + 1, { group: "warnings" }), realNotice()];
  inbox.items = [...added, ...inbox.items];
  await webhook.poll();
  expect(delivered().toSorted()).toEqual(added.map((it) => it.record).toSorted());
});

test("a failed later page is reported after the earlier pages, and the next polls continue there", async () => {
  const first = itemOf("invoice.pay", HOSTILE_ITEMS + 1);
  const last = realNotice();
  const inbox = new ListedInbox([first, ...hostileItems(), last]);
  const { webhook, delivered, readEveryPage } = await startConsumers(inbox, ME, ME, NOW);

  inbox.failsFromPage = 1;
  await expect(webhook.poll()).rejects.toMatchObject({ code: "INDEX_BEHIND" });
  await expect.poll(delivered).toEqual([first.record]);

  inbox.failsFromPage = Number.POSITIVE_INFINITY;
  await readEveryPage();
  expect(delivered()).toEqual([first.record, last.record]);
});

test("across a rebuild of the index, no consumer loses or repeats an item", async () => {
  const known = itemOf("warranty.answer", 0);
  const inbox = new ListedInbox([known]);
  const { webhook, email, agent, alerts, delivered } = await startConsumers(inbox, ME, ME, NOW);
  const pollAll = async () => {
    const results = await Promise.allSettled([webhook.poll(), email.poll(), agent.runUntilIdle()]);
    vi.setSystemTime(Date.now() + 16 * 60_000);
    return results.map((it) => it.status);
  };
  await pollAll();

  inbox.failsFromPage = 0;
  expect(await pollAll()).toEqual(["rejected", "rejected", "fulfilled"]);
  expect([agent.hasFailures, agent.hasAlerts]).toEqual([true, true]);

  Object.assign(inbox, { failsFromPage: Number.POSITIVE_INFINITY, items: [], isComplete: false });
  await pollAll();

  const notice = realNotice();
  Object.assign(inbox, { items: [known, notice], isComplete: true });
  await pollAll();

  expect(delivered()).toEqual([known.record, notice.record]);
  expect(alerts()).toEqual([known.record, notice.record]);
  expect(email.messages.map((it) => it.subject)).toEqual([
    "Something waits for you on Touchmark",
    "Your order settles soon, unless you dispute it",
  ]);
});
