/** What a disclosure reveals, and what a dishonest member, channel or node can make a reader believe. */
import { op } from "@touchmark/client";
import {
  type DisclosureExtra,
  disclosureProofToJson,
  type Evidence,
  evidenceToJson,
  PassportProof,
  parseDisclosureProof,
  readDisclosure,
  reportOf,
  type VerifiedDisclosure,
  verifyAuthenticity,
  verifyDisclosureProof,
  withCurrentStatus,
} from "@touchmark/client/light";
import {
  Amount,
  bytesToHex,
  DAY,
  equalBytes,
  HOUR,
  type Id,
  type Json,
  must,
  toBech32m,
  toDigest,
  utf8ToBytes,
} from "@touchmark/core";
import {
  channelLink,
  disclosedKey,
  INITIAL_VERSIONS,
  LEDGER_VERSION,
  manufacturingLedger,
  numberOfKey,
  participants,
  publicUnits,
  recallCounts,
  SINGLETON_KEY,
  storeKey,
  versions,
} from "@touchmark/state";
import { disclosureSummary } from "@touchmark/tasks/internal/channels";
import { describe, expect, test } from "vitest";
import { idIn, REASON } from "../../../packages/state/test/modules/certification/world.ts";
import { validatorsNamed } from "../../support/certified-ledger.ts";
import { DisclosureFixture } from "../../support/channels/disclosure-fixture.ts";
import { NATIVE_CRYPTO } from "../../support/memory-chain.ts";
import { finishSpreading } from "../../support/passport-fixture.ts";

const PRICE = 7_319;
const shared = new DisclosureFixture();

function unitSubject(id: Id<"unit">) {
  return { kind: "unit", id } as const;
}

function verify(fixture: DisclosureFixture, json: Json): Promise<VerifiedDisclosure> {
  return verifyDisclosureProof(fixture.main.trusted, JSON.parse(JSON.stringify(json)), NATIVE_CRYPTO);
}

function rowsOf(disclosure: VerifiedDisclosure, title: string) {
  return reportOf(disclosure)
    .sections.filter((it) => it.title === title)
    .map((it) => Object.fromEntries(it.rows));
}

async function published(fixture: DisclosureFixture, unit: Id<"unit">): Promise<Id<"dscl">> {
  const subject = unitSubject(unit);
  return fixture.publish(subject, (await fixture.prepare({ subject })).evidence);
}

function recall({ channel }: DisclosureFixture, ...ids: readonly Id<"unit">[]) {
  const source = { kind: "units", ids };
  channel.mustSend("Mia", {
    kind: "recall.open",
    source,
    reason: "Cracks",
    notice: undefined,
    certificates: [],
  });
  finishSpreading(channel);
}

function certify({ channel }: DisclosureFixture, id: Id<"unit">, verdict: "PASS" | "FAIL"): Id<"cert"> {
  const issue = { ...channel.certificateOp(channel.register(1), verdict), subject: unitSubject(id) };
  return idIn(channel.mustSend("Otto", issue), "certificate.issued", "cert", "certificate");
}

describe("what a disclosure reveals", () => {
  const { channel } = shared;
  const order = channel.plantOrder();
  const job = channel.running({ kind: "order", order });
  const [ordered, sibling] = channel.produce(job, 2);
  const unit = must(ordered, "a unit");
  channel.mustSend("Ivo", channel.inspectOp(unit, 103, channel.gauge));
  const [assembly, part] = [channel.sealed().unit, channel.liveUnit()];
  channel.install(part, assembly);
  certify(shared, assembly, "PASS");
  const price = { currency: "EUR", amount: Amount.of(PRICE) };
  channel.mustSend("Mia", channel.offerOp(assembly, { price }));
  channel.mustSend("Cy", channel.acceptOp(assembly, { price }));

  const idForms = (prefix: string, id: Uint8Array) => [bytesToHex(id), toBech32m(prefix, id)];
  const textForms = (text: string) => [`"${text}"`, bytesToHex(utf8ToBytes(text))];
  const account = (name: string) => idForms("acct", channel.ledger.id(name));
  /** A serial number is short, so its hex form includes the length prefix of the encoding. */
  const serialOf = (id: Id<"unit">) => {
    const { serial } = channel.unit(id);
    return [`"${serial}"`, bytesToHex(Uint8Array.of(0xa0 + serial.length, ...utf8ToBytes(serial)))];
  };
  const SECRETS = {
    order: idForms("ordr", order),
    buyer: account("Cy"),
    designer: account("Ada"),
    price: [`:${PRICE},`, `:${PRICE}}`, `a3455552cd${PRICE.toString(16)}`],
    sibling: [...idForms("unit", must(sibling, "a unit")), ...serialOf(must(sibling, "a unit"))],
    inspector: account("Ivo"),
    material: textForms("PA12"),
    part: serialOf(part),
  };

  async function leaksOf(id: Id<"unit">, ...include: readonly DisclosureExtra[]): Promise<readonly string[]> {
    const text = JSON.stringify(await shared.proofFile({ subject: unitSubject(id), include }));
    return Object.entries(SECRETS).flatMap(([name, forms]) =>
      forms.some((it) => text.includes(it)) ? [name] : [],
    );
  }

  async function resultOf(id: Id<"unit">) {
    return reportOf((await shared.prepare({ subject: unitSubject(id) })).verified).result;
  }

  test("N-481 the bytes have no order, price, buyer, designer or other unit, although the node shows them", async () => {
    const { api } = shared.excerptNode();
    const threads = await Promise.all([unit, assembly].map((it) => api.thread(it)));
    const events = threads.flatMap((it) => it.items).map((it) => it.disclosed?.event);
    expect(events).toContainEqual(expect.objectContaining({ order }));
    expect(events).toContainEqual(expect.objectContaining({ price }));
    expect(await leaksOf(unit)).toEqual([]);
    expect(await leaksOf(assembly)).toEqual([]);
  });

  test("N-481 each choice reveals its own records and no others", async () => {
    expect(await leaksOf(unit, "inspections")).toEqual(["inspector"]);
    expect(await leaksOf(unit, "materials", "units")).toEqual(["material"]);
    expect(await leaksOf(assembly, "units")).toEqual(["part"]);
  });

  test("N-481 a unit's disclosure has entries of these keyspaces only", async () => {
    const { evidence } = await shared.prepare({ subject: unitSubject(assembly) });
    expect(evidence.excerpt.entries.map((it) => numberOfKey(it.key))).toContain(versions.number);
    const numbers = evidence.excerpt.entries
      .filter((it) => it.value !== undefined)
      .map((it) => numberOfKey(it.key));
    const names = manufacturingLedger.keyspaces
      .filter((it) => numbers.includes(it.number))
      .map((it) => it.name);
    expect(names.sort().join(" ")).toBe(
      "accreditations certificates channelLink ledgerHead participants publicSeals publicUnits sealSlots standards unitDetails versions",
    );
  });

  test("N-480 N-482 the published record and the proof file give the same passport, with main-chain names", async () => {
    const request = { subject: unitSubject(assembly), title: "Winch" };
    const id = shared.publish(request.subject, (await shared.prepare(request)).evidence);
    const [online, offline] = [await shared.read(id), await verify(shared, await shared.proofFile(request))];
    expect(reportOf(online)).toMatchObject({
      result: "vouched",
      reasons: [],
      sections: reportOf(offline).sections,
    });
    expect(online).toMatchObject({ id: offline.id, time: channel.ledger.now, vouchers: offline.vouchers });
    expect(["acme", "bolt", "cast", "dyna"]).toEqual(
      expect.arrayContaining(online.vouchers.map((it) => it.name)),
    );
    expect(online.vouchers).toHaveLength(3);
    expect(rowsOf(online, "Unit")).toMatchObject([
      {
        "Title (not verified)": "Winch",
        Maker: "acme",
        "Open recalls": "None",
        Made: expect.any(BigInt),
      },
    ]);
    expect(rowsOf(online, "Seal")).toMatchObject([{ Status: "ACTIVE" }]);
    expect(rowsOf(online, "Certificate")).toMatchObject([
      { Standard: "ISO 9001:2015", Status: "VALID", Issuer: 'Unverified channel participant "Otto"' },
    ]);
  });

  test("N-481 a recall reveals no other unit that it lists", async () => {
    const { unit: first } = channel.sealed();
    recall(shared, first, must(sibling, "a unit"));
    expect(await resultOf(first)).toBe("recalled");
    expect(await leaksOf(first, "units")).toEqual([]);
  });

  test("N-481 a restricted passport discloses its verdict and certificates, but no job or event", async () => {
    const subject = unitSubject(channel.restricted());
    channel.mustSend("Mia", channel.inspectOp(subject.id));
    certify(shared, subject.id, "PASS");
    const file = await shared.proofFile({ subject });
    expect(JSON.stringify(file)).not.toContain(bytesToHex(channel.unit(subject.id).job));
    expect(parseDisclosureProof(file).evidence.thread).toEqual([]);
    const verified = await verify(shared, file);
    expect(rowsOf(verified, "Unit")).toMatchObject([{ Maker: "acme", Inspection: "Passed" }]);
    expect(rowsOf(verified, "Certificate")).toMatchObject([{ Verdict: "PASS" }]);
    await expect(shared.prepare({ subject, include: ["materials"] })).rejects.toThrow("open passport");
  });

  test("N-480 the confirmation says why an unsealed unit will not be vouched for", async () => {
    const notesOf = async (id: Id<"unit">) =>
      disclosureSummary(await shared.prepare({ subject: unitSubject(id) }), "everyone").notes?.join("\n");
    expect(await notesOf(unit)).toMatch(
      /^WARNING: .*"unverified".*not to rely.*\n- The designer has not been paid.*\n- The unit has no seal/,
    );
    expect(await notesOf(assembly)).not.toContain("WARNING");
  });

  test("N-483 what is not checked follows from the proven records, whatever the file's choices say", async () => {
    const edited = async (id: Id<"unit">, made: DisclosureExtra[], include: DisclosureExtra[]) => {
      const proof = parseDisclosureProof(await shared.proofFile({ subject: unitSubject(id), include: made }));
      const evidence = { ...proof.evidence, include };
      return reportOf(await verify(shared, disclosureProofToJson({ ...proof, evidence })));
    };
    for (const [id, extra, text] of [
      [unit, "inspections", "inspection results"],
      [unit, "materials", "The lots"],
      [assembly, "units", "Its parts"],
    ] as const) {
      await expect(edited(id, [], [extra])).rejects.toMatchObject({ code: "UNPROVEN" });
      expect((await edited(id, [extra], [])).notChecked.join()).toContain(text);
      expect((await edited(id, [extra], [extra])).notChecked.join()).not.toContain(text);
    }
    const uninspected = must(sibling, "a unit");
    expect(await edited(uninspected, [], ["inspections", "units"])).toEqual(
      await edited(uninspected, [], []),
    );
  });

  test("N-481 the recall of a lot or a part shows without its record, and a backlog gives a warning", async () => {
    const { unit: made } = channel.sealed();
    const source = {
      kind: "lot",
      id: must(channel.job(channel.unit(made).job).lots[0], "a lot").lot,
    } as const;
    channel.mustSend("Sue", {
      kind: "recall.open",
      source,
      reason: "Damp",
      notice: undefined,
      certificates: [],
    });
    const early = reportOf((await shared.prepare({ subject: source })).verified);
    expect(early).toMatchObject({
      result: "recalled",
      warnings: [expect.stringContaining("still spreading")],
    });
    finishSpreading(channel);
    expect(await resultOf(made)).toBe("recalled");
    expect(JSON.stringify(await shared.proofFile({ subject: unitSubject(made) }))).not.toContain(
      bytesToHex(source.id),
    );

    const [{ unit: outer }, inner] = [channel.sealed(), channel.liveUnit()];
    channel.install(inner, outer);
    recall(shared, inner);
    expect(await resultOf(outer)).toBe("recalled");
  });

  test("N-483 a lot and a certificate have their own results, and a supplier is named only with consent", async () => {
    const { verified } = await shared.prepare({ subject: unitSubject(unit), include: ["materials"] });
    expect(rowsOf(verified, "Source lot").map((it) => it["Supplier"])).toEqual([undefined]);
    channel.mustSend("Sue", { kind: "passport.consent", isGiven: true });
    const lot = channel.register(987_654);
    const certificate = channel.issue(lot);
    const file = await shared.proofFile({ subject: { kind: "lot", id: lot } });
    expect(JSON.stringify(file)).not.toContain(`ce${(987_654).toString(16).padStart(8, "0")}`);
    const ofLot = await verify(shared, file);
    expect(rowsOf(ofLot, "Lot")).toMatchObject([{ Material: "PA12", Supplier: "bolt" }]);
    expect(rowsOf(ofLot, "Certificate")).toMatchObject([{ Verdict: "PASS" }]);
    const subject = { kind: "certificate", id: certificate } as const;
    const publish = async () => shared.publish(subject, (await shared.prepare({ subject })).evidence);
    const id = await publish();
    expect(reportOf(await shared.read(id)).result).toBe("vouched");
    channel.mustSend("Otto", { kind: "certificate.revoke", certificate, reason: REASON });
    await publish();
    expect(reportOf(await shared.read(id))).toMatchObject({ result: "not valid" });
  });
});

describe("a dishonest member", () => {
  const { channel } = shared;
  const { unit } = channel.sealed();
  const subject = unitSubject(unit);
  const countKey = storeKey(recallCounts, subject);
  const withEntries = (evidence: Evidence, entries: Evidence["excerpt"]["entries"]) => ({
    ...evidence,
    excerpt: { ...evidence.excerpt, entries },
  });

  test("N-482 N-484 cannot hide a recall or a failed certificate, in a proof file or on the main chain", async () => {
    const before = (await shared.prepare({ subject })).evidence;
    certify(shared, unit, "FAIL");
    recall(shared, unit);
    const others = ({ excerpt }: Evidence) => excerpt.entries.filter((it) => !equalBytes(it.key, countKey));
    const absence = before.excerpt.entries.filter((it) => equalBytes(it.key, countKey));
    const forgeries: Readonly<Record<string, (honest: Evidence) => Evidence>> = {
      "no recall count": (it) => withEntries(it, others(it)),
      "an older recall count": (it) => withEntries(it, [...others(it), ...absence]),
      "an older state": (it) => withEntries(it, before.excerpt.entries),
      "a shorter thread": (it) => ({ ...it, thread: before.thread }),
      "withheld events": (it) => ({
        ...it,
        thread: it.thread.map((event) => ({ ...event, disclosed: undefined })),
      }),
    };
    for (const [name, forge] of Object.entries(forgeries)) {
      channel.ledger.wait(1n);
      const proof = parseDisclosureProof(await shared.proofFile({ subject }));
      const forged = forge(proof.evidence);
      await expect(
        verify(shared, disclosureProofToJson({ ...proof, evidence: forged })),
        name,
      ).rejects.toMatchObject({
        code: "UNPROVEN",
      });
      const read = await shared.read(shared.publish(subject, proof.evidence, evidenceToJson(forged)));
      expect([reportOf(read).result, read.choices, read.time], name).toEqual([
        "unverified",
        undefined,
        undefined,
      ]);
    }
    channel.ledger.wait(1n);
    const honest = await shared.read(await published(shared, unit));
    expect(reportOf(honest)).toMatchObject({
      result: "recalled",
      warnings: [expect.stringContaining("FAIL")],
    });
    expect(rowsOf(honest, "Certificate")).toMatchObject([{ Verdict: "FAIL" }]);
  });

  test("N-484 with a junk or lost file, the record itself still shows a theft", async () => {
    const { unit: stolen } = channel.sealed();
    channel.mustSend("Mia", { kind: "unit.flag", unit: stolen, flag: "stolen" });
    const { serial } = channel.unit(stolen);
    for (const junk of ["not JSON", "null", '{"format":"touchmark.disclosure-evidence/1"}', undefined]) {
      channel.ledger.wait(1n);
      const { evidence } = await shared.prepare({ subject: unitSubject(stolen) });
      const id = shared.publish(unitSubject(stolen), evidence, junk);
      if (junk === undefined) shared.files.clear();
      const read = await shared.read(id);
      expect(reportOf(read)).toMatchObject({ result: "stolen", name: `Unit ${serial}` });
      expect(read.choices).toBeUndefined();
    }
  });

  test("N-482 an old state shows its own time, and a proof file learns of a later disclosure", async () => {
    const { unit: sound } = channel.sealed();
    const request = { subject: unitSubject(sound) };
    const [{ evidence }, file] = [await shared.prepare(request), await shared.proofFile(request)];
    const time = channel.ledger.now;
    channel.ledger.wait(HOUR);
    shared.mainNode();
    expect((await shared.read(shared.publish(request.subject, evidence))).time).toBe(time);
    await published(shared, sound);
    const current = await withCurrentStatus(shared.mainSource(), await verify(shared, file));
    expect(reportOf(current)).toMatchObject({
      result: "vouched",
      warnings: [expect.stringContaining("a later state")],
    });
  });

  test("N-482 cannot hide a published recall with an older proof file", async () => {
    const { unit: sold } = channel.sealed();
    const saved = await verify(shared, await shared.proofFile({ subject: unitSubject(sold) }));
    recall(shared, sold);
    await published(shared, sold);
    const resultNow = async () => reportOf(await withCurrentStatus(shared.mainSource(), saved)).result;
    expect(await resultNow()).toBe("recalled");
    shared.files.clear();
    expect(await resultNow()).toBe("unverified");
  });

  test("N-378 a proof file is unverified if the main chain has a later version, which may record a recall elsewhere", async () => {
    const saved = await verify(
      shared,
      await shared.proofFile({ subject: unitSubject(channel.sealed().unit) }),
    );
    const source = shared.mainSource();
    const readEntry = source.read.bind(source);
    const later = { value: { ...INITIAL_VERSIONS, active: LEDGER_VERSION + 1 } };
    source.read = async (space, key) =>
      Object.assign(await readEntry(space, key), space.name === versions.name ? later : {});
    expect(reportOf(await withCurrentStatus(source, saved))).toMatchObject({
      result: "unverified",
      reasons: [expect.stringContaining("too old")],
      isClientOutdated: true,
    });
    await expect(readDisclosure(source, saved.id)).rejects.toMatchObject({ code: "CLIENT_OUTDATED" });
  });

  test("N-482 a proof file fails for other signers, another subject, another main chain or a forged main state", async () => {
    const { unit: sound } = channel.sealed();
    const proof = parseDisclosureProof(await shared.proofFile({ subject: unitSubject(sound) }));
    const { excerpt } = proof.evidence;
    const finality = shared.certify(excerpt.finality.stateRoot, validatorsNamed("a", "b", "c", "d"));
    const mainRoot = toDigest(new Uint8Array(32).fill(1));
    for (const forged of [
      { ...proof, evidence: { ...proof.evidence, excerpt: { ...excerpt, finality } } },
      { ...proof, subject },
      { ...proof, chainId: "other" },
      { ...proof, main: { ...proof.main, finality: { ...proof.main.finality, stateRoot: mainRoot } } },
      {
        ...proof,
        main: { ...proof.main, entries: proof.main.entries.map((it) => ({ ...it, value: undefined })) },
      },
    ])
      await expect(verify(shared, disclosureProofToJson(forged))).rejects.toMatchObject({ code: "UNPROVEN" });
    expect(reportOf(await verify(shared, disclosureProofToJson(proof))).result).toBe("vouched");
  });
});

describe("a Byzantine channel", () => {
  test("N-483 cannot pose as a main-chain unit, or as an organisation that is not a member", async () => {
    const fixture = new DisclosureFixture();
    const { channel, main } = fixture;
    const { ledger, view } = channel;
    const { unit } = channel.sealed();
    const subject = unitSubject(unit);
    const makerOf = async () => rowsOf((await fixture.prepare({ subject })).verified, "Unit")[0]?.["Maker"];
    const link = must(view.get(channelLink, SINGLETON_KEY), "the link");
    const mia = ledger.id("Mia");
    const members = [{ participant: mia, account: main.id("bank"), isRemoved: false }];
    ledger.plant(channelLink, SINGLETON_KEY, { ...link, members });
    expect(await makerOf()).toMatch(/^Channel participant acct1/);
    const otto = ledger.id("Otto");
    ledger.plant(participants, otto, { ...must(view.get(participants, otto), "Otto"), name: "bank" });
    ledger.plant(publicUnits, unit, { ...must(view.get(publicUnits, unit), "a unit"), maker: otto });
    expect(await makerOf()).toBe('Unverified channel participant "bank"');

    await published(fixture, unit);
    const { reasons } = await verifyAuthenticity(fixture.mainNode().light, { unit });
    expect(reasons).toMatchObject([{ code: "NOT_FOUND" }]);
    const file = await fixture.proofFile({ subject });
    expect(() => new PassportProof(main.trusted, file)).toThrow("not a passport proof");

    // Its clock cannot make a proof look newer than the main chain's state in it.
    const proof = parseDisclosureProof(file);
    ledger.wait(30n * DAY);
    const { evidence } = await fixture.prepare({ subject });
    const postdated = await verify(fixture, disclosureProofToJson({ ...proof, evidence }));
    expect(postdated.time).toBeLessThan(ledger.now - 29n * DAY);
  });

  test("N-483 a fork withdraws every result, also from a proof file that was made before it", async () => {
    const fixture = new DisclosureFixture();
    const { unit } = fixture.channel.sealed();
    const file = await fixture.proofFile({ subject: unitSubject(unit) });
    const id = await published(fixture, unit);
    const certificate = fixture.prove(disclosedKey(unitSubject(unit))).finality;
    const other = fixture.certify(toDigest(new Uint8Array(32).fill(1)));
    fixture.main.run("echo", op("channel.reportFork", { channel: fixture.id, certificate, other }));
    const saved = await verify(fixture, file);
    expect(reportOf(saved).notChecked).toContainEqual(expect.stringContaining("closed after"));
    for (const it of [await fixture.read(id), await withCurrentStatus(fixture.mainSource(), saved)])
      expect(reportOf(it)).toMatchObject({
        result: "unverified",
        reasons: [expect.stringContaining("conflicting")],
      });
  });
});

test("N-482 attack: a proof file cannot pair a later set's certificate with the earlier anchor", async () => {
  const fixture = new DisclosureFixture();
  const subject = unitSubject(fixture.channel.sealed().unit);
  const proof = parseDisclosureProof(await fixture.proofFile({ subject }));
  const before = fixture.validators;
  // The last validator leaves and returns, so every signature is also valid for the anchored keys.
  for (const next of [before.slice(0, -1), before]) fixture.changeValidators(next);
  const { excerpt } = proof.evidence;
  const finality = fixture.certify(excerpt.finality.stateRoot);
  const evidence = { ...proof.evidence, excerpt: { ...excerpt, finality } };
  await expect(verify(fixture, disclosureProofToJson({ ...proof, evidence }))).rejects.toThrow(
    "SET_CHANGE_MISSING",
  );
});

test("N-482 a disclosure outlives validator set changes on both chains, and names only claimed validators", async () => {
  const fixture = new DisclosureFixture();
  const { main } = fixture;
  const { unit } = fixture.channel.sealed();
  const request = { subject: unitSubject(unit) };
  const id = await published(fixture, unit);
  const before = reportOf(await fixture.read(id));
  main.rotateValidator("op0", "op0/second");
  fixture.changeValidators(validatorsNamed("new validator"));
  await expect(fixture.prepare(request)).rejects.toThrow("current validators");
  fixture.anchorChanges();
  const after = reportOf(await fixture.read(id));
  // The maker, acme, was not among the signers, and has now left the channel.
  expect(after).toEqual({ ...before, sections: [expect.anything(), ...before.sections.slice(1)] });
  expect(before.sections[0]?.rows).toContainEqual(["Maker", "acme"]);
  expect(after.sections[0]?.rows).toContainEqual(["Maker", "acme (former member, did not sign)"]);
  const unclaimed = reportOf(await verify(fixture, await fixture.proofFile(request)));
  expect(unclaimed).toMatchObject({ result: "unverified", vouchers: "nobody" });
  fixture.join("echo", "new validator");
  const claimed = reportOf(await verify(fixture, await fixture.proofFile(request)));
  expect(claimed).toMatchObject({ result: "vouched", vouchers: "echo" });
  expect(claimed.notChecked).toContainEqual(expect.stringContaining("not one of the signers"));
});
