/** A passport's contents, on records that the real ledger rules produced. */

import { threadEntry } from "@touchmark/api";
import { ApiError, ClientError, ContentError } from "@touchmark/client";
import {
  type AuthenticitySubject,
  isOnlyUnavailable,
  type PassportSource,
  readPassport,
} from "@touchmark/client/light";
import { bytesToHex, encode, type Id, MINUTE, must, toId } from "@touchmark/core";
import {
  certificates,
  designVersions,
  isEvent,
  type Participant,
  participants,
  publicSeals,
  registry,
  versionCertificates,
} from "@touchmark/state";
import { expect, test } from "vitest";
import {
  idIn,
  plantParticipant,
  quantity,
  REASON,
} from "../../packages/state/test/modules/certification/world.ts";
import { shipLot } from "../../packages/state/test/support/shipments.ts";
import { eventsOfUnit } from "../../packages/state/test/support/threads.ts";
import { PassportFixture } from "../support/passport-fixture.ts";
import { passportSources } from "./passport-sources.ts";

const fixture = new PassportFixture();

const { sourceDisclosing, source, productOf, failingOn } = passportSources(fixture);

function challenged(seal: Id<"seal">): AuthenticitySubject {
  return { seal, challenge: { kind: "executed", height: fixture.ledger.engine.height } };
}

test("a passport has every inspection with its tolerances, its parts, and no private field", async () => {
  const [{ unit }, screw] = [fixture.sealed(), fixture.liveUnit()];
  fixture.install(screw, unit);
  fixture.mustSend("Mia", fixture.inspectOp(unit, 106));
  fixture.mustSend("Mia", { kind: "unit.rework", unit, digest: REASON });
  fixture.mustSend("Mia", fixture.inspectOp(unit, 105));
  fixture.sell(unit, "Mia", "Cy");
  const { inspections, parts, timeline } = await productOf(unit);
  expect(inspections).toMatchObject([
    { verdict: "PASS", results: [{ code: "D1", upper: 105, value: 105, isWithin: true }] },
    { verdict: "FAIL", results: [{ value: 106, isWithin: false }] },
  ]);
  expect(parts).toMatchObject([{ id: screw }]);
  expect((await productOf(screw)).assembly).toBeUndefined();
  expect(timeline[0]).toMatchObject({ kind: "unit.made", fields: { maker: "Mia" } });
  expect(timeline.at(-1)).toMatchObject({ kind: "unit.accepted", fields: undefined });
});

test("a passport does not name a private person, even if the node discloses every event", async () => {
  const unit = fixture.liveUnit();
  fixture.sell(unit, "Mia", "Cy");
  const handoverWith = async (buyer: Partial<Participant>) => {
    plantParticipant(fixture.ledger, "Cy", () => buyer);
    const { product } = await readPassport(
      sourceDisclosing(() => true),
      { unit },
    );
    return product?.timeline.at(-1)?.fields;
  };
  const { memberSince } = must((await fixture.read(participants, fixture.ledger.id("Cy"))).value, "Cy");
  for (const buyer of [
    { status: "ADMITTED", memberSince: undefined },
    { status: "SUSPENDED", suspendedFrom: "ADMITTED" },
    { status: "CLOSED", suspendedFrom: undefined },
  ] as const)
    expect(await handoverWith(buyer)).toMatchObject({ from: "Mia", to: "a private customer" });
  expect(await handoverWith({ status: "VERIFIED", memberSince })).toMatchObject({ to: "Cy" });
});

test("U-25 a passport names a supplier that has consented, and shows revoked certificates but not who failed its material", async () => {
  expect((await productOf(fixture.liveUnit())).materials).toMatchObject([{ suppliers: [] }]);
  fixture.mustSend("Sue", { kind: "passport.consent", isGiven: true });
  const barrel = fixture.register(100);
  fixture.issue(barrel, "FAIL", "Cert");
  const split = fixture.send("Sue", { kind: "lot.split", lot: barrel, quantities: [quantity(50)] });
  const lot = shipLot(fixture.ledger, idIn(split, "lot.split", "lot", "part"), "Sue", "Mia");
  const revoked = fixture.issue(lot);
  const job = fixture.running(fixture.stock(), { lot, acknowledged: 1, passport: "detailed" });
  const unit = must(fixture.produce(job, 1)[0], "a unit");
  fixture.mustSend("Std", { kind: "certificate.revoke", certificate: revoked, reason: REASON });
  const own = fixture.mustSend("Cert", {
    ...fixture.certificateOp(lot),
    subject: { kind: "unit", id: unit },
  });
  expect(await productOf(unit)).toMatchObject({
    materials: [{ id: lot, suppliers: [{ name: "Sue" }] }],
    certificates: [
      { id: idIn(own, "certificate.issued", "cert", "certificate"), status: "VALID" },
      { id: revoked, status: "REVOKED", covers: "5 mg of PA12 per piece" },
    ],
  });
  expect((await readPassport(failingOn(certificates), { unit })).product).toBeUndefined();
});

test("one unproven detail makes a genuine unit unverified, but does not hide a clone", async () => {
  const sealed = fixture.sealed();
  const resultOf = async () => {
    const early: string[] = [];
    const onResult = ({ result }: { readonly result: string }) => early.push(result);
    const { authenticity, product } = await readPassport(failingOn(designVersions), sealed, { onResult });
    return [...early, authenticity.result, product];
  };
  expect(await resultOf()).toEqual(["genuine", "unverified", undefined]);
  fixture.clone(sealed);
  expect(await resultOf()).toEqual(["suspected clone", "suspected clone", undefined]);
});

test("N-711 a missing digital thread is unavailable, unlike a forged one, and does not hide a clone", async () => {
  const sealed = fixture.sealed();
  const resultOf = async (code: "THREAD_UNAVAILABLE" | "UNPROVEN") => {
    const error = code === "UNPROVEN" ? new ClientError(code, "node") : new ContentError(code, "node");
    const thread = () => Promise.reject(error);
    const { authenticity } = await readPassport({ ...source, thread }, sealed);
    return [authenticity.result, isOnlyUnavailable(authenticity)];
  };
  expect(await resultOf("THREAD_UNAVAILABLE")).toEqual(["unverified", true]);
  expect(await resultOf("UNPROVEN")).toEqual(["unverified", false]);
  fixture.clone(sealed);
  expect(await resultOf("THREAD_UNAVAILABLE")).toEqual(["suspected clone", false]);
});

test("an unknown id is not found, which is no fault of the node", async () => {
  expect(await readPassport(source, { unit: toId("unit", new Uint8Array(20)) })).toMatchObject({
    authenticity: { reasons: [{ code: "NOT_FOUND" }] },
    failure: undefined,
  });
});

test.each(["liveUnit", "restricted"] as const)(
  "only a recent, recorded challenge shows presence (%s)",
  async (make) => {
    const sealed = fixture.sealed(fixture[make]());
    fixture.liveUnit();
    const outcome = async (of: AuthenticitySubject, from = source) => {
      const { result, isPresent } = (await readPassport(from, of)).authenticity;
      return [result, isPresent];
    };
    expect(await outcome(challenged(sealed.seal))).toEqual(["unverified", false]);
    fixture.prove(sealed);
    const subject = challenged(sealed.seal);
    expect(await outcome(subject)).toEqual(["genuine", true]);
    expect(await outcome({ seal: sealed.seal })).toEqual(["genuine", false]);
    const time = fixture.after(6n * MINUTE);
    const read: PassportSource["read"] = async (space, key) => ({ ...(await source.read(space, key)), time });
    expect(await outcome(subject, { ...source, read })).toEqual(["genuine", false]);
  },
);

test("a seal's entry from before the challenge cannot hide the clone that it revealed", async () => {
  const sealed = fixture.sealed();
  const before = await source.read(publicSeals, sealed.seal);
  fixture.clone(sealed);
  const read: PassportSource["read"] = async (space, key) => {
    const proven = await source.read(space, key);
    return space.name === publicSeals.name ? Object.assign(proven, before) : proven;
  };
  const { authenticity, failure } = await readPassport({ ...source, read }, challenged(sealed.seal));
  expect([authenticity.result, failure?.code]).toEqual(["unverified", "STALE"]);
});

/** Reads a passport, and keeps every entry and event that the node would send for it. */
async function observe(unit: Id<"unit">) {
  const entries: string[] = [];
  const events: string[] = [];
  const read: PassportSource["read"] = async (space, key) => {
    const proven = await source.read(space, key);
    entries.push(proven.value === undefined ? "" : bytesToHex(encode(space.value, proven.value)));
    return proven;
  };
  const thread: PassportSource["thread"] = async (id) => {
    const proven = await source.thread(id);
    events.push(...proven.items.map((it) => bytesToHex(encode(threadEntry, it))));
    return proven;
  };
  const passport = await readPassport({ ...source, read, thread }, { unit });
  const reveals = (id: Uint8Array) => [...entries, ...events].some((it) => it.includes(bytesToHex(id)));
  return { ...passport, proofs: entries.length, reveals };
}

test("N-161 a passport needs the same number of proofs for 1 and for 1,000 ancestor lots", async () => {
  const split = (from: Id<"lot">, count: number) => {
    const receipt = fixture.mustSend("Mia", {
      kind: "lot.split",
      lot: from,
      quantities: Array(count).fill(96 / count),
    });
    return receipt.events.flatMap((it) => (isEvent(it, "lot.split") ? [it.part] : []));
  };
  const madeFrom = (from: Id<"lot">) =>
    must(fixture.produce(fixture.running(fixture.stock(), { lot: from }), 1)[0], "a unit");
  const near = await observe(madeFrom(must(split(fixture.giveLot("Mia", 96), 1)[0], "a lot")));
  let lot = fixture.giveLot("Mia", 96);
  for (let ancestors = 0; ancestors < 1_000; ancestors += 17) {
    const merged = fixture.mustSend("Mia", { kind: "lot.merge", lots: split(lot, 16), digest: REASON });
    lot = idIn(merged, "lot.merged", "lot", "lot");
  }
  expect(await observe(madeFrom(lot))).toMatchObject({
    proofs: near.proofs,
    product: { materials: [{ id: lot }] },
  });
});

test("U-23 a restricted passport shows the verdict and the certificates, and nothing about production", async () => {
  const unit = fixture.restricted();
  const { job } = fixture.unit(unit);
  const { lot } = must(fixture.job(job).lots[0], "a lot");
  fixture.mustSend("Mia", fixture.inspectOp(unit, 106));
  const certify = (verdict: string) =>
    fixture.mustSend("Cert", { ...fixture.certificateOp(lot), subject: { kind: "unit", id: unit }, verdict });
  const certificate = idIn(certify("PASS"), "certificate.issued", "cert", "certificate");
  certify("FAIL");
  fixture.mustSend("Std", { kind: "certificate.revoke", certificate, reason: REASON });
  const { product, reveals } = await observe(unit);
  expect(product).toMatchObject({
    ...{ isRestricted: true, maker: { name: "Mia" }, unit: { quality: "FAIL" }, inspections: [] },
    certificates: [{ status: "REVOKED" }],
  });
  const txids = eventsOfUnit(fixture.ledger.blocks, unit).map((it) => it.cause);
  expect([job, lot, fixture.printer, ...txids, fixture.version].filter(reveals)).toEqual([fixture.version]);
});

test("U-24 a label opens neither an assembly nor a restricted part, but their problems count", async () => {
  const [screw, part, assembly] = [
    fixture.liveUnit(),
    fixture.sealed(fixture.restricted()),
    fixture.liveUnit(),
  ];
  fixture.install(screw, part.unit);
  const work = {
    work: "repair",
    summary: "",
    removed: [],
    report: REASON,
    file: undefined,
    certificates: [],
  };
  fixture.mustSend("Mia", {
    kind: "service.record",
    unit: assembly,
    installed: [{ unit: part.unit, slot: "arm" }],
    ...work,
  });
  fixture.clone(part);
  fixture.mustSend("Mia", { kind: "unit.flag", unit: assembly, flag: "stolen" });
  const results = new Map([
    [screw, "stolen"],
    [part.unit, "suspected clone"],
    [assembly, "suspected clone"],
  ]);
  for (const [unit, result] of results) {
    const { authenticity, failure, reveals } = await observe(unit);
    expect([authenticity.result, failure]).toEqual([result, undefined]);
    expect([...results.keys()].filter(reveals)).toEqual([unit]);
    expect(reveals(part.seal)).toBe(unit === part.unit);
  }
});

test("N-820 a node cannot pass an open passport off as restricted", async () => {
  const denial = new ApiError(
    { code: "ACCESS_DENIED", status: 403, title: "", detail: undefined },
    undefined,
  );
  const denying = { ...source, thread: () => Promise.reject(denial) };
  const [open, restricted] = [fixture.sealed(), fixture.sealed(fixture.restricted())];
  for (const asParty of [false, true]) {
    expect(await readPassport(denying, open, { asParty })).toMatchObject({
      authenticity: { result: "unverified" },
      product: undefined,
    });
    expect(await readPassport(denying, restricted, { asParty })).toMatchObject({
      authenticity: { result: "genuine" },
      product: { isRestricted: true },
    });
  }
});

test("N-314 a backlog of other recalls is shown, and changes no result", async () => {
  const sealed = fixture.sealed();
  const { job: id } = fixture.unit(fixture.liveUnit());
  const notice = { reason: "Damp", notice: undefined, certificates: [] };
  fixture.mustSend("Mia", { kind: "recall.open", source: { kind: "job", id }, ...notice });
  const { result, backlogSince } = (await readPassport(source, sealed)).authenticity;
  expect([result, typeof backlogSince]).toEqual(["genuine", "bigint"]);
});

test("U-23 every event about production is for its parties only", () => {
  const isProduction = /^(unit|job|lot|seal|meter|service|warranty|core)\./;
  const shared = registry.events.filter(
    ({ name, visibility }) =>
      isProduction.test(name) && (typeof visibility === "string" || visibility.shared),
  );
  expect(shared.map((it) => it.name).filter((it) => it !== "service.planned")).toEqual([]);
});

test("U-23 the units of a private design are restricted unless their maker chooses otherwise", () => {
  const it = new PassportFixture();
  const jobs = [it.running(), it.running(it.stock(), { passport: "open" })];
  it.plantVersion({ policy: "private" });
  expect(jobs.flatMap((job) => it.produce(job, 1)).map((id) => it.unit(id).passport)).toEqual([
    "restricted",
    "open",
  ]);
});

test("Q-4 a passport shows the certificates of its design version, and a node cannot withhold them", async () => {
  const unit = fixture.liveUnit();
  const op = {
    ...fixture.certificateOp(fixture.register(1)),
    subject: { kind: "version", id: fixture.unit(unit).version },
  } as const;
  const issue = () => idIn(fixture.mustSend("Cert", op), "certificate.issued", "cert", "certificate");
  const [passed, revoked] = [issue(), issue()];
  fixture.mustSend("Std", { kind: "certificate.revoke", certificate: revoked, reason: REASON });
  const shown = (await productOf(unit)).certificates.filter((it) => it.record.subject.kind === "version");
  expect(shown).toMatchObject([
    { id: passed, status: "VALID" },
    { id: revoked, status: "REVOKED" },
  ]);
  expect((await readPassport(failingOn(versionCertificates), { unit })).product).toBeUndefined();
});
