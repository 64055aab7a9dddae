import { type Id, must, SECOND } from "@touchmark/core";
import { allows, allowsListing, participants } from "@touchmark/engine";
import { beforeEach, expect, test } from "vitest";
import { Company } from "../../../../engine/test/modules/identity/staff-world.ts";
import {
  deliveryLinks,
  outsideDeliveries,
  partnerKeys,
  partnerLists,
} from "../../../src/records/partners.ts";
import { countsOf } from "../../../src/shared/warnings/marks.ts";
import { digestOf } from "../../support/parties.ts";
import { idIn } from "../certification/world.ts";
import { ADD_PARTNER, OutsideFixture } from "./outside-fixture.ts";
import { difference } from "./purchasing-fixture.ts";

let it: OutsideFixture;
beforeEach(() => {
  it = new OutsideFixture();
});

const FIRST = [{ first: 0, last: 0 }];

test("OP-1 OP-2 a partner belongs to one company's list, which has one key", () => {
  it.mustSend("Mia", ADD_PARTNER);
  expect(it.ledger.view.get(partnerLists, { company: it.ledger.id("Mia") })?.count).toBe(1);
  expect(it.trySend("Mia", { ...ADD_PARTNER, fingerprint: digestOf("other") })).toBe("TERMS_CHANGED");
  expect(it.trySend("Max", it.sendOp(1))).toBe("NOT_FOUND");
});

test("OP-1 attack: staff can add a partner, but need an approval to overwrite it", () => {
  const mia = new Company(it.ledger, "Mia").hire("Ben", "warehouse");
  const op = { ...ADD_PARTNER, partners: [{ reference: digestOf("West"), details: Uint8Array.of(2) }] };
  expect([mia.code("Ben", op), mia.code("Ben", op)]).toEqual(["ok", "APPROVAL_NEEDED"]);
});

test("OP-2 attack: staff can add a copy, but only the company replaces a copy or the list's key", () => {
  const [mia, company] = [new Company(it.ledger, "Mia").hire("Ben", "warehouse"), it.ledger.id("Mia")];
  const keys = [must(it.ledger.view.get(participants, company), "the company").key, digestOf("colleague")];
  const share = (byte: number) => ({
    ...ADD_PARTNER,
    partners: [],
    copies: keys.map((key) => ({ key, encrypted: new Uint8Array(64).fill(byte) })),
  });
  const stored = () => keys.map((key) => it.ledger.view.get(partnerKeys, { company, key })?.[0]);
  expect([mia.code("Ben", share(1)), mia.code("Ben", share(2)), stored()]).toEqual(["ok", "ok", [1, 1]]);
  const newKey = { ...share(3), fingerprint: digestOf("new"), replaces: ADD_PARTNER.fingerprint };
  expect([mia.code("Ben", newKey), it.trySend("Mia", newKey), stored()]).toEqual(["NOT_YOURS", "ok", [3, 3]]);
  expect(mia.code("Ben", ADD_PARTNER)).toBe("TERMS_CHANGED");
});

test("OP-5 attack: a count does not bring delivered goods back", () => {
  const op = { kind: "lot.count", lot: it.delivered(10), reason: "Count", recorded: 0, quantity: 10 };
  expect(it.trySend("Mia", op)).toBe("WRONG_STATUS");
});

test("OP-4 attack: a delivery to a subcontractor cannot get a link later", () => {
  it.mustSend("Mia", { ...it.sendOp(10), token: undefined });
  const op = { kind: "delivery.replaceLink", reference: "D1", token: digestOf("D1") };
  expect([it.trySend("Mia", op), it.note()]).toEqual(["WRONG_STATUS", undefined]);
});

test("OP-3 a piece that was delivered outside cannot also be sold to a member, or delivered again", () => {
  const lot = it.delivered(10);
  expect([it.lotRecord(it.pieces).left, it.lotRecord(lot).left]).toEqual([990, 0]);
  expect(it.trySend("Mia", it.despatchOp(it.portion(1, it.pieces, FIRST)))).toBe("PIECES_MISMATCH");
  expect(it.trySend("Mia", it.despatchOp(it.portion(1, lot), { order: it.confirmed() }))).toBe(
    "WRONG_STATUS",
  );
  expect(it.trySend("Mia", it.sendOp(1, { reference: "D2", lot }))).toBe("WRONG_STATUS");
});

test("OP-4 a token opens one delivery, and never another after its replacement", () => {
  const lot = it.delivered(10);
  it.delivered(5, { reference: "D2" });
  expect(it.note()?.items.map((item) => item.lot)).toEqual([lot]);
  const rival = { id: it.ledger.id("Max"), state: it.ledger.view, now: it.ledger.now, isBusiness: true };
  const key = { company: it.ledger.id("Mia"), index: 1 };
  expect(
    allows(outsideDeliveries.visibility, rival, { key, value: it.ledger.view.get(outsideDeliveries, key) }),
  ).toBe(false);
  expect(
    allowsListing(deliveryLinks.visibility, rival, { key: digestOf("D2"), value: { note: it.note("D2") } }),
  ).toBe(false);
  const replace = (reference: string, token: string) =>
    it.trySend("Mia", { kind: "delivery.replaceLink", reference, token: digestOf(token) });
  expect([replace("D1", "new"), replace("D2", "D1")]).toEqual(["ok", "DUPLICATE"]);
  expect([it.note(), it.note("new")?.reference]).toEqual([undefined, "D1"]);
});

test("OP-4 a recall reaches the customer's link after a false return, an offer and a replacement", () => {
  const lot = it.delivered(10);
  it.despatched(it.portion(6, lot));
  it.mustSend("Mia", it.backOp(lot, 4), {
    kind: "delivery.replaceLink",
    reference: "D1",
    token: digestOf("new"),
  });
  const { view } = it.ledger;
  const marks = () =>
    view
      .get(deliveryLinks, digestOf("D1"))
      ?.goods?.map(({ lot: id }) => countsOf(view, { kind: "lot", id }).open);
  expect(marks()).toEqual([0]);
  it.mustSend("Mia", {
    kind: "recall.open",
    source: { kind: "lot", id: it.pieces },
    reason: "Cracks",
    certificates: [],
  });
  it.ledger.wait(SECOND);
  expect(marks()).toEqual([1]);
});

test("OP-5 OP-6 only the sender takes goods back or offers them, and each piece only once", () => {
  const lot = it.delivered(10);
  expect(it.trySend("Max", it.backOp(lot, 1))).toBe("NOT_FOUND");
  it.mustSend("Mia", it.backOp(lot, 4));
  expect(it.trySend("Mia", it.backOp(lot, 1, FIRST))).toBe("PIECES_MISMATCH");
  expect(it.trySend("Mia", it.despatchOp(it.portion(7, lot)))).toBe("QUANTITY_EXCEEDED");
  const shipment = it.despatched(it.portion(6, lot));
  expect(it.trySend("Mia", it.backOp(lot, 1))).toBe("QUANTITY_EXCEEDED");
  expect(it.note()?.items).toMatchObject([{ quantity: 10, returned: 4, offered: 6 }]);
  it.mustSend("Cy", it.receiveOp(shipment, difference({ rejected: 2 })));
  expect(it.lotsOf(shipment)).toMatchObject({
    shipped: { left: 2, status: "QUARANTINED" },
    received: { left: 4, status: "OPEN" },
  });
});

test("OP-5 a fictitious return shows on the first link, and its goods enter quarantine", () => {
  const back = idIn(it.send("Mia", it.backOp(it.delivered(10), 10)), "delivery.reduced", "lot", "into");
  expect(it.lotRecord(back)).toMatchObject({ status: "QUARANTINED", transferred: true });
  expect(it.note()?.items).toMatchObject([{ returned: 10 }]);
});

test("OP-7 a recall and its withdrawal reach the earlier and later deliveries of an outside batch", () => {
  const receive = (supplier: string, number: string) => {
    const rows = [
      { version: it.part, quantity: 5, number, supplier: digestOf(supplier), isQuarantined: false },
    ];
    return idIn(it.send("Mia", { kind: "lot.import", rows }), "batch.made", "lot", "lot");
  };
  const marks = (ids: readonly Id<"lot">[]) => {
    // Another block lets the timer spread the marks.
    it.mustSend("Mia", ADD_PARTNER);
    return ids.map((each) => countsOf(it.ledger.view, { kind: "lot", id: each }).open);
  };
  const others = [receive("Bolt", "A7"), receive("Acme", "A8"), receive("Acme", "")];
  const [earlier, id] = [receive("Acme", "A7"), receive("Acme", "A7")];
  const delivered = it.delivered(2, { lot: earlier });
  const opened = it.send("Mia", {
    kind: "recall.open",
    source: { kind: "lot", id },
    reason: "Cracks",
    certificates: [],
  });
  const batch = [earlier, delivered, id, receive("Acme", "A7")];
  expect([marks(batch), marks(others)]).toEqual([
    [1, 1, 1, 1],
    [0, 0, 0],
  ]);
  it.mustSend("Mia", { kind: "recall.withdraw", recall: idIn(opened, "recall.opened", "rcll", "recall") });
  expect(marks(batch)).toEqual([0, 0, 0, 0]);
});

test("OP-3 attack: blocked goods cannot be delivered from a new lot", () => {
  expect(new OutsideFixture().deliverBlocked().refusal?.code).toBe("LOT_BLOCKED");
});

test("OP-3 attack: warehouse staff need an approval to replace a link", () => {
  it.delivered(10);
  const op = { kind: "delivery.replaceLink", reference: "D1", token: digestOf("new") };
  expect(new Company(it.ledger, "Mia").hire("Ben", "warehouse").code("Ben", op)).toBe("APPROVAL_NEEDED");
});
