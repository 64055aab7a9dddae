/** Attacks on what the index and the viewer derive from ledger records. */
import { must, toId } from "@touchmark/core";
import { plantAccount } from "@touchmark/engine/testing";
import { machineSerials } from "@touchmark/state";
import { expect, test } from "vitest";
import { memberViewer } from "../../../packages/services/test/api/member-viewer.ts";
import { inboxesOf, indexedIdsOf } from "../../../packages/services/test/indexer/inboxes.ts";
import { machineRegistration, proofOf, sendOk } from "../../../packages/state/test/modules/identity/world.ts";
import { OrderFixture } from "../../../packages/state/test/modules/orders/order-fixture.ts";
import { Ledger } from "../../../packages/state/test/support/ledger.ts";
import { keyOf } from "../../../packages/state/test/support/parties.ts";

test("A-7 the inbox stops offering order.rule to a dismissed arbiter", async () => {
  const fixture = new OrderFixture();
  fixture.disputed();
  const { ledger } = fixture;
  const people = new Map([["Arb", ledger.id("Arb")]]);
  const actions = async () =>
    (await inboxesOf(ledger, people, ledger.now)).get("Arb")?.items.map((it) => it.action);
  expect(await actions()).toContain("order.rule");
  plantAccount(ledger, ledger.id("Arb"), { roles: [] });
  expect(await actions()).not.toContain("order.rule");
});

test("an event that names an order's id as another kind of record does not keep the order out of the index", async () => {
  const fixture = new OrderFixture();
  const order = fixture.place();
  const mentions = [
    { kind: "acct", id: toId("acct", order) },
    { kind: "ordr", id: order },
  ];
  expect(await indexedIdsOf(fixture.ledger.view, mentions, "ordr")).toEqual([order]);
});

test("N-175 the buyer of a machine cannot read the transactions of a key that the seller replaced", () => {
  const ledger = new Ledger();
  const reads = (name: string, key: string) =>
    memberViewer(ledger.view, ledger.id(name), ledger.now).isSenderOf({ sender: keyOf(key), for: undefined });
  sendOk(ledger, "Mia", machineRegistration(ledger, "Mia", "old"));
  const serial = { registrant: ledger.id("Mia"), model: "CMM 7", serial: "old" };
  const machine = must(ledger.view.get(machineSerials, serial), "a machine");
  const proof = proofOf(ledger, "machine", "new", ledger.id("Mia"));
  sendOk(ledger, "Mia", { kind: "machine.rotate", machine, key: keyOf("new"), proof });
  expect(reads("Mia", "old")).toBe(true);
  sendOk(ledger, "Mia", { kind: "machine.offer", machine, to: ledger.id("Cy") });
  sendOk(ledger, "Cy", { kind: "machine.accept", machine });
  expect(reads("Cy", "old")).toBe(false);
  expect(reads("Cy", "new")).toBe(true);
});
