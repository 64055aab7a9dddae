import { bytesToHex, DAY, encode, type Id, must, SECOND, ZERO_DIGEST } from "@touchmark/core";
import { arbiterRoster, payingCustomers, SINGLETON_KEY } from "@touchmark/engine";
import { expect, test } from "vitest";
import { Company } from "../../../../engine/test/modules/identity/staff-world.ts";
import { claimDigest } from "../../../src/modules/designs/versions.ts";
import { installedLine } from "../../../src/records/bills.ts";
import { designs, designVersions } from "../../../src/records/designs.ts";
import { attachments, fileCustody, files } from "../../../src/records/files.ts";
import { licences } from "../../../src/records/licences.ts";
import { fileViolations } from "../../invariants/files.ts";
import { amount } from "../../support/money.ts";
import { digestOf, keyOf } from "../../support/parties.ts";
import { idIn, plantRole } from "../certification/world.ts";
import { PurchaseFixture } from "./purchase-fixture.ts";

const CONTENT = digestOf("bracket");
const FEE = { currency: "EUR", amount: amount(30) };

function licenceOf(it: PurchaseFixture, order: Id<"ordr">) {
  const id = must(it.order(order).licence, "a licence");
  return { id, ...must(it.ledger.view.get(licences, id), "a licence") };
}

function requestOp(file: Id<"file">, licence: Id<"licn">) {
  const reason = { kind: "licence", licence, certificate: undefined } as const;
  return { kind: "file.request", file, reason, recipient: keyOf("laptop"), fee: undefined } as const;
}

/** Ada's claim to CONTENT, and the registration that follows it. */
function registration(it: PurchaseFixture) {
  const content = { contentDigest: CONTENT, salt: digestOf("salt") };
  it.mustSend("Ada", {
    kind: "design.claim",
    claim: claimDigest(it.ledger.chain, it.ledger.id("Ada"), content),
  });
  it.ledger.wait(2n * SECOND);
  return {
    kind: "design.register",
    ...{ ...content, mediaType: "model/stl", metaDigest: ZERO_DIGEST, requiredSteps: [], policy: "open" },
    ...{ termsCode: "CC0", termsDigest: ZERO_DIGEST, authors: [{ payee: it.ledger.id("Ada"), bps: 10_000 }] },
    ...{ parents: [], remix: "open", remixBps: 0, remixFloor: 0, currency: "EUR", price: 0 },
    ...{ characteristics: [] },
  };
}

test("D-12 the public records of a part name neither its owner nor its content", () => {
  const it = new PurchaseFixture();
  const { version, file, record } = it.part();
  const { view } = it.ledger;
  const subject = { kind: "version", id: version } as const;
  const published = [
    encode(designVersions.value, record),
    encode(designs.value, must(view.get(designs, record.design), "the design")),
    encode(attachments.value, must(view.get(attachments, subject), "the attachments")),
  ].map(bytesToHex);
  for (const secret of [CONTENT, it.ledger.id("Cy"), must(view.get(files, file), "the file").digest])
    expect(published.join()).not.toContain(bytesToHex(secret));
  expect(it.canRead("Cy", files, file)).toBe(true);
  expect(it.canRead("Mia", files, file)).toBe(false);
  expect(it.canRead("Mia", fileCustody, file)).toBe(false);
});

test("D-12 two buyers can register the same file, and a designer can claim it before or after them", () => {
  const it = new PurchaseFixture();
  const op = registration(it);
  const parts = [it.part("Cy"), it.part("Max")];
  expect(it.code("Ada", op)).toBe("ok");
  const digests = [...parts, it.part("Cy")].map(({ record }) => bytesToHex(record.contentDigest));
  expect(new Set(digests).size).toBe(3);
});

test("D-12 only its owner can order a part, and only on a rate card", () => {
  const it = new PurchaseFixture();
  const { version } = it.part("Max");
  expect(it.code("Cy", it.buyOp({ version }))).toBe("NOT_YOURS");
  expect(it.code("Max", it.placeOp({ version, kit: undefined }))).toBe("WRONG_STATUS");
  expect(it.code("Cy", it.buyOp({ version: it.part().version, maxDuesPerUnit: amount(0) }))).toBe("ok");
});

test("D-12 a part cannot become a product, earn money or be contested", () => {
  const it = new PurchaseFixture();
  const { version } = it.part();
  const [subject, until] = [{ kind: "version", id: version }, it.after(DAY)];
  const grant = { subject, grantee: it.ledger.id("Mia"), quota: 1, scrap: 0, tests: 0, until };
  const image = it.store("Cy", undefined);
  const design = registration(it);
  expect([
    it.code("Cy", { kind: "design.reprice", version, price: 100 }),
    it.code("Cy", { kind: "licence.grant", ...grant }),
    it.code("Cy", { kind: "file.attach", file: image, subject, role: "image" }),
    it.code("Cy", { kind: "file.setFee", subject, fee: FEE }),
    it.code("Mia", { kind: "licence.take", version, quota: 1, until }),
    it.code("Ben", { kind: "design.contest", version, bond: 1_000, reason: ZERO_DIGEST }),
    it.code("Ada", { ...design, parents: [{ version, bps: 0 }] }),
    it.code("Ada", { ...design, bill: [installedLine({ version, quantity: 1 })] }),
  ]).toEqual([...Array(4).fill("NOT_YOURS"), ...Array(4).fill("WRONG_STATUS")]);
});

test("D-12 removing the file ends the part, so its open order cannot be accepted", () => {
  const it = new PurchaseFixture();
  const { version, file } = it.part();
  const order = it.buy({ version });
  it.mustSend("Cy", { kind: "file.remove", file });
  expect(it.code("Mia", { kind: "order.accept", order, licence: undefined })).toBe("WRONG_STATUS");
  expect(it.code("Cy", it.buyOp({ version }))).toBe("WRONG_STATUS");
});

test("A-18 accepting licenses only the chosen maker, for the ordered quantity, until the order ends", () => {
  const it = new PurchaseFixture();
  const { version, file } = it.part();
  const order = it.buy({ version });
  expect(it.canRead("Mia", files, file)).toBe(false);
  it.mustSend("Mia", { kind: "order.accept", order, licence: undefined });
  const licence = licenceOf(it, order);
  expect(licence).toMatchObject({ grantee: it.ledger.id("Mia"), order, quota: 2, reserved: 2 });
  expect(["Mia", "Arb", "Max"].filter((name) => it.canRead(name, files, file))).toEqual(["Mia", "Arb"]);
  expect(it.code("Max", requestOp(file, licence.id))).toBe("NOT_ENTITLED");
  expect(it.code("Cy", { kind: "licence.revoke", licence: licence.id })).toBe("NOT_YOURS");
  const request = idIn(it.mustSend("Mia", requestOp(file, licence.id)), "file.requested", "freq", "request");
  expect(it.code("Mia", { kind: "file.challenge", request, digest: ZERO_DIGEST })).toBe("WRONG_STATUS");
  it.mustSend("Mia", { kind: "order.leaveAfterCheck", order });
  expect(it.code("Mia", requestOp(file, licence.id))).toBe("NOT_ENTITLED");
  it.expectInvariants();
});

test("A-18 the licence grows with a scrapped unit", () => {
  const it = new PurchaseFixture();
  const order = it.bought({ version: it.part().version });
  expect(licenceOf(it, order)).toMatchObject({ quota: 2, reserved: 2 });
  it.makeAll(order);
  it.mustSend("Mia", { kind: "stub.scrap", order, unit: it.order(order).units[0] });
  expect(licenceOf(it, order).quota).toBe(3);
});

test("A-11 A-18 a buyer that withholds its part's file does not win the bond if the maker disputes", () => {
  const it = new PurchaseFixture();
  const { version, file } = it.part();
  const order = it.bought({ version });
  it.mustSend("Cy", { kind: "file.remove", file });
  it.ledger.wait(19n * DAY);
  it.mustSend("Mia", { kind: "order.dispute", order, digest: ZERO_DIGEST });
  for (let period = 0; period < 2; period++) it.ledger.wait(15n * DAY);
  expect([it.order(order).status, ...it.free("Mia")]).toEqual(["SETTLED", 2_000]);
});

test("D-12 staff cannot give a maker the company's other files by ordering them as parts", () => {
  const it = new PurchaseFixture();
  const staff = new Company(it.ledger).hire("Ada", "buyer", 100_000);
  const part = (file: Id<"file">) => ({ kind: "design.registerPart", file, currency: "EUR" }) as const;
  expect(staff.code("Ada", part(it.store("Cy", digestOf("secret drawing"))))).toBe("NOT_PERMITTED");
  const uploaded = staff.send("Ada", [it.storeOp("Cy", digestOf("bracket"))]);
  expect(staff.code("Ada", part(idIn(uploaded, "file.registered", "file", "file")))).toBe("ok");
});

test("D-12 staff can order a part that they did not upload only from a maker that already has its file", () => {
  const it = new PurchaseFixture();
  const staff = new Company(it.ledger).hire("Ada", "buyer", 100_000);
  const { version, file } = it.part("Cy", digestOf("secret drawing"));
  expect(staff.code("Ada", it.buyOp({ version }))).toBe("NOT_PERMITTED");
  it.mustSend("Mia", requestOp(file, licenceOf(it, it.bought({ version })).id));
  expect(staff.code("Ada", it.buyOp({ version }))).toBe("ok");
});

test("D-12 staff can order a part that they uploaded from any maker", () => {
  const it = new PurchaseFixture();
  const staff = new Company(it.ledger).hire("Ada", "buyer", 100_000);
  const file = idIn(staff.send("Ada", [it.storeOp("Cy", CONTENT)]), "file.registered", "file", "file");
  const registered = staff.send("Ada", [{ kind: "design.registerPart", file, currency: "EUR" }]);
  const version = idIn(registered, "design.partRegistered", "vers", "version");
  expect(staff.code("Ada", it.buyOp({ version }))).toBe("ok");
});

test("AR-6 the drawn backup arbiter can read the part's file record", () => {
  const it = new PurchaseFixture();
  const [{ ledger }, { version, file }] = [it, it.part()];
  const order = it.ship(it.bought({ version }));
  it.mustSend("Cy", { kind: "order.dispute", order, digest: ZERO_DIGEST });
  plantRole(ledger, "Max", "arbiter");
  ledger.plant(arbiterRoster, SINGLETON_KEY, [ledger.id("Max")]);
  expect(it.canRead("Max", files, file)).toBe(false);
  ledger.wait(15n * DAY);
  expect(it.canRead("Max", files, file)).toBe(true);
});

test("I-26 a customer whose order a maker accepts is paying", () => {
  const it = new PurchaseFixture();
  const isPaying = () => it.ledger.view.get(payingCustomers, it.ledger.id("Cy"));
  const { version } = it.part();
  expect(isPaying()).toBeUndefined();
  it.bought({ version });
  expect(isPaying()).toBe(true);
});

test("F-12 reports remove a file that was never uploaded, even if it is an unlisted part", () => {
  const it = new PurchaseFixture();
  const { file } = it.part();
  it.ledger.wait(2n * DAY);
  for (const name of ["Reg", "Reg2", "Cert"])
    it.mustSend(`validator of ${name}`, { kind: "file.reportMissing", files: [file] });
  expect(it.ledger.view.get(files, file)?.status).toBe("REMOVED");
  expect(fileViolations(it.ledger.store)).toEqual([]);
});
