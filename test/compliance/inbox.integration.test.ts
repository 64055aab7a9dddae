import { INBOX_PAGE_MAX, inboxResponse } from "@touchmark/api";
import { Amount, addNanos, DAY, Duration, isRejection, must, type Nanos, validate } from "@touchmark/core";
import { outage } from "@touchmark/engine/testing";
import { balances, orders } from "@touchmark/state";
import { expect, test } from "vitest";
import { inboxesOf } from "../../packages/services/test/indexer/inboxes.ts";
import { digestOf, keyOf } from "../../packages/state/test/support/parties.ts";
import { type Case, expectInboxes, Scene } from "./inbox-scene.ts";

const CASES: readonly Case[] = [
  ["bracket-ordered", "order.accept", ["Mia order.accept three @9 d"]],
  ["bracket-ordered", undefined, ["Mia order.make three due"]],
  ["bracket-made", "job.start", ["Mia job.start run due"]],
  ["bracket-made", "job.produce", ["Mia job.finish run due"]],
  ["bracket-made", "NOT_READY_TO_SHIP", ["Ivo order.inspect three due"]],
  ["bracket-made", "status=SHIPPED", ["Mia order.ship three due"]],
  ["bracket-made", "unit.accept", ["Moe order.deliver three @40 d"]],
  ["bracket-delivered", "unit.accept", ["Moe order.deliver three @40 d", "Cy order.receive three @40 d"]],
  ["order-agreed", "order.approve", ["Cy order.confirm three", "Cy order.approveProposal three"]],
  [
    "seal",
    "seal.bind",
    ["Mia order.attachSeals one due", "Mia job.finish batch @60 d", "Ivo order.inspect one due"],
  ],
  [
    "seal",
    "seal.prove",
    ["Mia job.finish batch @60 d", "Ivo order.inspect one due", "Ivo order.activateSeals one due"],
  ],
  [
    "seal-reported",
    "seal.caseEnds",
    ["Mia job.finish batch @60 d", "Arb seal.rule s1", "Backup seal.rule s1"],
  ],
  [
    "licence-withheld",
    "order.rule",
    ["Ben order.giveEvidence one", "Max order.giveEvidence one", "Arb order.rule one"],
  ],
  ["licence-withheld", "order.settled", ["Ben order.approveRuling one", "Max order.approveRuling one"]],
  ["order-overdue", "@53 d", ["Mia order.reviewOutcome three @54 d", "Cy order.reviewOutcome three @54 d"]],
  [
    "order-overdue",
    "order.rule",
    [
      "Mia order.giveEvidence three @81 d",
      "Backup order.rule three @81 d",
      "Cy order.giveEvidence three @81 d",
    ],
  ],
  // A maker that is paid in full has nothing to decide.
  ["bracket-delivered", "order.confirm", ["Cy order.confirm three"]],
  ["bracket-late", "order.confirm", ["Mia order.reviewOutcome three", "Cy order.confirm three"]],
  [
    "licence-withheld",
    "biddingEnds",
    [
      "Otto rfq.bid bait @10 d",
      "Mia rfq.bid bait @10 d",
      "Max rfq.reveal bait @11 d",
      "Moe rfq.bid bait @10 d",
    ],
  ],
  ["purchase-order", "purchase.confirm", ["Sue purchase.confirm large"]],
  ["purchase-order", "purchase.agree", ["Sue purchase.despatch large", "Cy purchase.agree large"]],
  [
    "purchase-order",
    "shipment.takeBack",
    [
      "Sue recall.readWarning rcll",
      "Sue shipment.takeBack second",
      "Sue shipment.short first",
      "Cy recall.readWarning rcll",
      "Cy shipment.receive second",
    ],
  ],
  ["chosen-bid", "bid=maxs2 ", ["Mia order.make ordr due", "Cy rfq.choose one choice"]],
  ["unit-sold", "amount=200", ["Cy unit.accept b1 last"]],
  ["warranty-claimed", "remedy=refund", ["Mia warranty.answer crack"]],
  ["warranty-claimed", "warranty.dispute ", ["Cy warranty.review dent"]],
  ["warranty-claimed", "warranty.rule", ["Arb warranty.rule dent"]],
  ["lot-sold", "lot.split", ["Mia shipment.receive sale"]],
  ["machine-maintenance", "machine.rescind", ["Otto machine.accept sls"]],
  ["certified-supplier", "AUDIT_FAILED", ["Aud programme.audit powder"]],
  ["certified-supplier", "audit=good", ["Cert programme.certify powder"]],
  ["design-sold", "design.reprice", ["Cy design.accept d2 due"]],
  ["contests", "design.resolve", ["Ben contest.answer d2", "Arb contest.resolve d2"]],
  ["contest-undecided", "NOT_YOURS", ["Ben arbiter.reject d2", "Ben contest.answer d2"]],
  ["contest-appealed", "NOT_YOURS", ["Ben contest.appeal d2"]],
  ["file-refunded", "file.challenge", ["Mia file.check plan"]],
  ["file-refunded", "challenge request=mias}", ["Arb file.rule mias"]],
  ["assembly-ordered", "offer.publish", ["Mia order.sourceParts main due", "Mia order.make main due"]],
  [
    "assembly-ordered",
    "unit.install",
    ["Otto job.finish first due", "Mia order.assemble main due", "Mia job.finish second due"],
  ],
  ["delegation", "delegation.accept", ["Cy delegation.accept Mia end"]],
  ["hold-deadline", "pay.post", ["Cy hold.post deposit due"]],
  ["redemption", "pay.void", ["Iss hold.honour first @6 d", "Iss hold.honour second"]],
  ["self-registration", "NOT_VERIFIED", ["Reg participant.verify Nova", "Reg2 participant.verify Nova"]],
  ["recovery", "key=key(third)", ["Mia participant.object Mia @30 d 1 h"]],
  ["staff", "delegation=boss", ["Otto staff.accept Cy"]],
  ["staff", "approval=second", ["Cy approval.decide second", "Otto approval.decide second"]],
  ["staff", undefined, []],
  ["auditors", "auditor.accepted", ["Aud auditor.accept Mia @10 d"]],
  ["auditors", "DEADLINE_PASSED", []],
  [
    "veto",
    "proposal.passed",
    [
      "Cert proposal.vote gift @2 d",
      ...["Mia", "Otto", "Cy"].map((it) => `${it} proposal.memberVote gift @2 d`),
    ],
  ],
  ["veto", "DUPLICATE", ["Otto proposal.memberVote gift @4 d", "Cy proposal.memberVote gift @4 d"]],
];

test.each(CASES)("each inbox has exactly its own tasks in %s before %s", expectInboxes);

test("G-1 an operator is asked to vote on a passed proposal, because an approval can be withdrawn at the last moment", async () => {
  const { ledger } = new Scene("veto", "DUPLICATE").setup;
  const inboxes = await inboxesOf(ledger, new Map([["Cert2", ledger.id("Cert2")]]), ledger.now);
  expect(inboxes.get("Cert2")?.items.map((it) => it.action)).toContain("proposal.vote");
});

const digest = digestOf("report");

test("a maker is asked to replace a failed unit, and is not asked to ship", async () => {
  const scene = new Scene("bracket-made", "job.inspect unit=b3");
  const [unit, instrument] = [scene.id("unit", "b3"), scene.id("mach", "cmm")];
  const values = [{ code: "D1", value: 1 }];
  scene.send("Ivo", { kind: "job.inspect", unit, instrument, values, digest, standard: undefined });
  expect(await scene.lines()).toEqual(["Mia unit.replace b3 due"]);
});

test("the inbox of a maker shows that a suspended seal blocks shipping", async () => {
  const scene = new Scene("seal", "status=SHIPPED");
  scene.send("Mia", { kind: "seal.suspend", seal: scene.id("seal", "s1") });
  expect((await scene.lines()).filter((it) => it.startsWith("Mia order."))).toEqual([
    "Mia order.unblock one due",
  ]);
});

test("a late order shows its final deadline, and disappears after it even if its timer has not run", async () => {
  const scene = new Scene("bracket-ordered");
  const after = (days: bigint) => addNanos(scene.setup.ledger.now, Duration.of(days * DAY));
  expect(await scene.lines(after(31n))).toEqual(["Mia order.make three @40 d"]);
  expect(await scene.lines(after(41n))).toEqual([]);
});

test("F-8 with four validators, a file with threshold 2 needs three of them as custodians", async () => {
  const scene = new Scene("file-attached");
  const { ledger } = scene.setup;
  let ownerKey = keyOf("Ada");
  const rekey = async (...custodians: readonly string[]) => {
    for (const name of custodians) scene.send(name, { kind: "custodian.setKey", key: keyOf(name) });
    const shares = custodians.map((it) => ({
      custodian: ledger.id(it),
      key: keyOf(it),
      encrypted: keyOf(it),
      digest,
    }));
    const ownerCopies = [{ key: ownerKey, encrypted: digest }];
    scene.send("Ada", {
      kind: "file.rekey",
      file: scene.id("file", "plan"),
      threshold: 2,
      shares,
      ownerCopies,
    });
    return await scene.lines();
  };
  expect(await rekey("Reg", "Reg2", "Cert")).toEqual([]);
  scene.send("Cert", { kind: "custodian.setKey", key: keyOf("a new disk") });
  expect(await scene.lines()).toEqual(["Ada file.rekey plan"]);
  expect(await rekey("Reg", "Reg2", "Std")).toEqual(["Ada file.rekey plan"]);
  ownerKey = keyOf("a replaced key");
  expect(await rekey("Reg", "Reg2", "Cert")).toEqual(["Ada file.rekey plan"]);
});

test("a full page has the earliest deadlines and says that it is incomplete", async () => {
  const scene = new Scene("licence-withheld", "rfq.publish");
  const { ledger } = scene.setup;
  const [releaser, first] = [ledger.id("Mia"), addNanos(ledger.now, DAY)];
  const hold = {
    kind: "pay.hold",
    currency: "EUR",
    amount: Amount.of(1),
    releaser,
    payee: releaser,
  } as const;
  scene.send("Cy", { ...hold, until: first });
  const later = Array.from({ length: 50 }, () => ({ ...hold, until: addNanos(first, DAY) }));
  for (let sent = 0; sent < INBOX_PAGE_MAX; sent += later.length) scene.send("Cy", ...later);
  const { items, isComplete } = must((await scene.inboxes()).get("Mia"), "an inbox");
  expect([items.length, items[0]?.deadline, isComplete]).toEqual([INBOX_PAGE_MAX, first, false]);
});

test("L-54 after an outage, the inbox shows the extended deadline", async () => {
  const scene = new Scene("bracket-made");
  expect(await scene.lines()).toEqual(["Moe order.deliver three @40 d"]);
  outage(scene.setup.ledger, 50n * DAY);
  expect(await scene.lines()).toEqual(["Moe order.deliver three @90 d"]);
});

/** The amounts that a notice states, in minor units. */
function announced(text: string) {
  const amount = (pattern: RegExp) => Number(text.match(pattern)?.[1]?.replace(".", "") ?? 0);
  return {
    paid: amount(/buyer pays (?:only )?([\d.]+) EUR/),
    share: amount(/maker's share is ([\d.]+) EUR/),
    bond: amount(/buyer receives ([\d.]+) EUR/),
  };
}

async function noticeOf(scene: Scene, name: string, now?: Nanos) {
  return (await scene.inboxes(now)).get(name)?.items.find((it) => it.notice !== undefined);
}

test.each([
  ["bracket-delivered", "order.confirm"],
  ["bracket-late", "order.confirm"],
  ["bracket-never-made", "order.settled"],
  ["order-failed", "order.settled"],
  ["order-window-ends", "order.confirm"],
  ["shop-order", "nothing"],
])(
  "A-6 in %s, the amounts that the inbox announces are those that move at its deadline",
  async (story, stopAt) => {
    const scene = new Scene(story, stopAt);
    const { ledger } = scene.setup;
    const wealth = (name: string) => {
      const { free = 0, held = 0 } =
        ledger.view.get(balances, { account: ledger.id(name), currency: "EUR" }) ?? {};
      return free + held;
    };
    const { otherwise, deadline } = must(await noticeOf(scene, "Cy"), "a notice");
    const { paid, share, bond } = announced(otherwise);
    const before = [wealth("Cy"), wealth("Mia")] as const;
    ledger.wait(must(deadline, "a deadline") - ledger.now - 1n);
    expect([wealth("Cy"), wealth("Mia")]).toEqual(before);
    ledger.wait(1n);
    expect(paid + bond).toBeGreaterThan(0);
    expect([wealth("Cy") - before[0], wealth("Mia") - before[1]]).toEqual([bond - paid, share - bond]);
  },
);

test("A-6 a notice lists the units' warnings, says how to dispute, and is ending in its last two days", async () => {
  const scene = new Scene("bracket-made");
  const { ledger } = scene.setup;
  scene.send("Moe", { kind: "order.deliver", order: scene.id("ordr", "three") });
  const source = { kind: "job", id: scene.id("job", "run") } as const;
  scene.send("Mia", { kind: "recall.open", source, reason: "Cracks", notice: undefined, certificates: [] });
  ledger.wait(DAY);
  const { otherwise, notice } = must(await noticeOf(scene, "Cy"), "a notice");
  expect(otherwise).toMatch(/Warning: 3 units have an open recall\. To dispute it/);
  expect(notice?.unitsWithWarnings).toEqual(["b1", "b2", "b3"].map((it) => scene.id("unit", it)));
  const isEnding = async (days: bigint) =>
    (await noticeOf(scene, "Cy", addNanos(ledger.now, Duration.of(days * DAY))))?.notice?.isEnding;
  expect([await isEnding(10n), await isEnding(12n)]).toEqual([false, true]);
});

test("FI-13 a financier gets the notice of an outcome that does not repay its advance, and can follow the dispute", async () => {
  const scene = new Scene("advance-repaid", "order.propose");
  const { ledger } = scene.setup;
  const own = async () => (await scene.lines()).filter((it) => it.startsWith("Max"));
  ledger.wait(must(ledger.view.get(orders, scene.id("ordr", "three"))?.until, "a deadline") - ledger.now);
  expect(await own()).toEqual(["Max order.reviewOutcome three @54 d"]);
  scene.send("Max", { kind: "order.dispute", order: scene.id("ordr", "three"), digest });
  expect(await own()).toEqual([expect.stringContaining("Max order.giveEvidence three")]);
});

test("the client rejects an item whose record is not an id", () => {
  const item = { action: "order.ship", name: undefined, deadline: undefined, otherwise: "Nothing." };
  const isRejected = (record: string) =>
    isRejection(validate(inboxResponse, { items: [{ ...item, record }], isComplete: true }));
  expect(["ordr1abcd", "ordr1a;reboot"].filter(isRejected)).toEqual(["ordr1a;reboot"]);
});
