/**
 * Staff sign each transaction of every story, and of the hostile scenes, also with worse prices and quantities. The
 * other side accepts, and the timers run. The test then compares the company's value with that of the same scene
 * without the transaction. Staff whose limit or grants do not cover the difference must be unable to sign it.
 */
import { beforeAll, expect, test } from "vitest";
import { registry } from "../../src/ledger/ledger.ts";
import { STORIES } from "../stories/files.ts";
import { STAFF_DOMAINS } from "./domains.ts";
import { HOSTILE_SCENES } from "./hostile-scenes.ts";
import { orderScenes } from "./order-scenes.ts";
import { ORDER_STATES } from "./order-states.ts";
import { isStaffOperation, scenesOfStory } from "./scenes.ts";
import { type Findings, type Leak, tryScene } from "./trial.ts";

/** The losses that staff may cause beyond their authority. The section "Staff" of the threat model states each. */
const ACCEPTED: Readonly<Record<string, (leak: Leak) => boolean>> = {
  "production staff record that a unit fails its first inspection": (it) =>
    it.scene === "made-for-stock.story" && it.operations === "job.inspect" && it.asset === "soundGoods",

  "goods that travelled with a logger have a warning until its last reading is due": (it) =>
    it.scene === "purchase-order.story" && it.operations === "shipment.takeBack" && it.asset === "soundGoods",

  "a maker disputes an order, and no arbiter rules": (it) =>
    it.scene === "the maker disputes an order whose units the buyer has not collected" &&
    it.asset === "money",

  "a buyer disputes an overdue order, and no arbiter rules": (it) =>
    it.scene === "the buyer disputes an overdue order that would pay it the bond" && it.asset === "money",

  "an approver lets the buyer cancel an order whose maker could forfeit its bond": (it) =>
    it.scene === "advance-repaid.story" && it.operations === "order.approve" && it.signer.hasApprover,
};

const TRIALS_TIMEOUT_MS = 600_000;

const hostile = new Map<string, Findings>();
const all: Findings[] = [];

beforeAll(() => {
  for (const [name, build] of Object.entries(HOSTILE_SCENES)) hostile.set(name, tryScene(name, build()));
  for (const scenes of [orderScenes(), ...STAFF_DOMAINS.map((it) => it.scenes())]) {
    for (const [name, scene] of scenes) hostile.set(name, tryScene(name, scene));
  }
  all.push(...hostile.values());

  for (const file of STORIES) all.push(...scenesOfStory(file).map((it) => tryScene(file, it)));
}, TRIALS_TIMEOUT_MS);

function describeLeak({ scene, operations, variant, signer, asset, loss }: Leak): string {
  return `${scene}: ${signer.name} signs ${operations} ${variant}, and the company loses ${loss} in ${asset}`;
}

test("I-21 I-32 staff cannot make the company lose more than their limit and grants cover", () => {
  const isAccepted = (leak: Leak) => Object.values(ACCEPTED).some((matches) => matches(leak));
  const leaks = all.flatMap((it) => it.leaks).filter((it) => !isAccepted(it));

  expect(leaks.map(describeLeak)).toEqual([]);
});

test("every operation that staff can sign has a scene", () => {
  const signed = new Set(all.flatMap((it) => it.signed));
  const names = registry.operations.filter(isStaffOperation).map((it) => it.name);
  const missing = names.filter((it) => !signed.has(it));

  expect(missing, "Use each operation in a story, or add it to hostile-scenes.ts").toEqual([]);
});

test("staff with enough authority can sign every hostile scene", () => {
  const refused = [...hostile].filter(([, findings]) => findings.signed.length === 0);

  expect(refused.map(([name]) => name)).toEqual([]);
});

test.each(Object.keys(ORDER_STATES))("an order that is %s has scenes", (state) => {
  expect([...hostile.keys()].filter((it) => it.startsWith(`${state}:`))).not.toEqual([]);
});

test("the other side accepts every kind of offer", () => {
  const answers = new Set(all.flatMap((it) => it.answers));
  const expected = [
    ...STAFF_DOMAINS.flatMap((it) => it.acceptances ?? []),
    "offer.take",
    "order.accept",
    "order.approve",
    "purchase.agree",
    "purchase.confirm",
    "recall.acceptRemedy",
    "shipment.receive",
    "unit.accept",
  ];

  expect([...answers].sort()).toEqual(expected.sort());
});

test.each(Object.entries(ACCEPTED))("the valuation finds the accepted loss when %s", (_, matches) => {
  expect(all.flatMap((it) => it.leaks).filter(matches)).not.toEqual([]);
});
