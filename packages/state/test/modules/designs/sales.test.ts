import { DAY, Duration, type Id, ZERO_DIGEST } from "@touchmark/core";
import { expect, test } from "vitest";
import { codeOf } from "../../support/ledger.ts";
import { digestOf } from "../../support/parties.ts";
import { BillFixture } from "../bills/bill-fixture.ts";
import { idIn } from "../certification/world.ts";

function offer(it: BillFixture, version: Id<"vers">): void {
  const terms = { to: it.ledger.id("Cy"), price: undefined, until: it.after(DAY) };
  it.send("Ben", { kind: "design.offer", design: it.designOf(version), ...terms });
}

function sell(it: BillFixture, head: Id<"vers">): void {
  offer(it, head);
  it.send("Cy", { kind: "design.accept", design: it.designOf(head), head, current: 1, price: undefined });
}

function grantOp(it: BillFixture, id: Id<"vers">) {
  const terms = { machine: undefined, order: undefined, quota: 9, scrap: 0, tests: 0, until: it.after(DAY) };
  return {
    kind: "licence.grant",
    subject: { kind: "version", id },
    grantee: it.ledger.id("Mia"),
    ...terms,
  } as const;
}

test("D-7 attack: a design on offer gets no new licence or service plan", () => {
  const it = new BillFixture();
  const [version, period] = [it.hub, Duration.of(DAY)];
  const results = () =>
    [
      grantOp(it, version),
      { kind: "service.plan", version, meters: [], unmeteredMax: period, conditions: [], warranty: period },
    ].map((op) => codeOf(it.ledger.sendAny({ by: "Ben", ops: [op] })));
  offer(it, version);
  expect(results()).toEqual(["WRONG_STATUS", "WRONG_STATUS"]);
  it.send("Ben", { kind: "design.rescind", design: it.designOf(version) });
  expect(results()).toEqual(["ok", "ok"]);
});

test("D-10 attack: a stock job makes nothing after a former owner's licence has ended", () => {
  const it = new BillFixture();
  const version = it.part({ policy: "private" });
  const licence = idIn(it.send("Ben", grantOp(it, version)), "licence.granted", "licn", "licence");
  const job = it.openJob({ kind: "stock", version, licence, kit: undefined, maxPerUnit: undefined }, 9);
  it.send("printer", { kind: "job.start", job, content: it.version(version).contentDigest });
  const produce = (serial: string) => {
    const units = [{ serial, fingerprints: [], bestBefore: undefined }];
    return it.code("printer", { kind: "job.produce", job, units, scrap: 0, consumed: [] });
  };
  sell(it, version);
  expect(produce("1")).toBe("ok");
  it.send("Cy", { kind: "licence.revoke", licence });
  expect(produce("2")).toBe("NOT_YOURS");
});

test.each(["sale", "withdrawal"])("D-3 attack: a remix approval ends with a %s", (end) => {
  const it = new BillFixture();
  const version = it.part({ remix: "approval" });
  const approve = { kind: "design.approveRemix", version, designer: it.ledger.id("Ada") } as const;
  it.send("Ben", approve);
  if (end === "sale") sell(it, version);
  else it.send("Ben", { ...approve, isWithdrawn: true });
  const contentDigest = digestOf("remix");
  it.claim("Ada", contentDigest);
  it.ledger.wait(DAY / 24n);
  const remix = it.registerOp("Ada", { contentDigest, parents: [{ version, bps: 5_000 }] });
  expect(it.code("Ada", remix)).toBe("REMIX_REFUSED");
  it.send(end === "sale" ? "Cy" : "Ben", approve);
  expect(it.code("Ada", remix)).toBe("ok");
});

/** An order under the licence of a former owner. The maker has ended that licence itself. */
function orderAfterSale() {
  const it = new BillFixture();
  const version = it.part({ policy: "licensed" });
  const grant = { ...grantOp(it, version), until: it.after(100n * DAY) };
  const licence = idIn(it.send("Ben", grant), "licence.granted", "licn", "licence");
  const order = idIn(
    it.send("Cy", it.placeOp("Mia", it.agreement(version, 1))),
    "order.placed",
    "ordr",
    "order",
  );
  it.send("Mia", { kind: "order.accept", order, licence });
  sell(it, version);
  it.send("Mia", { kind: "licence.revoke", licence });
  return { it, order, licence, grant };
}

test("D-10 attack: the new owner can stop an order whose licence has ended, and license it again", () => {
  const { it, order, licence, grant } = orderAfterSale();
  it.send("Cy", { kind: "licence.revoke", licence });
  const renewed = idIn(it.send("Cy", grant), "licence.granted", "licn", "licence");
  it.send("Mia", { kind: "order.useLicence", order, licence: renewed });
  it.make(order);
  expect(it.order(order).status).toBe("READY");
});

test("D-10 A-7 attack: a maker whose order the new owner has stopped makes nothing, and can dispute", () => {
  const { it, order, licence } = orderAfterSale();
  it.send("Cy", { kind: "licence.revoke", licence });
  expect(() => it.make(order)).toThrow("NOT_YOURS");
  it.ledger.wait(12n * DAY);
  expect(it.code("Mia", { kind: "order.dispute", order, digest: ZERO_DIGEST })).toBe("ok");
});
