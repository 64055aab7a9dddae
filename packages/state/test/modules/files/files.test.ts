/** The stories in `stories/files` cover the attacks on files. */
import { DAY, encode, isRejection, must, toId } from "@touchmark/core";
import {
  allows,
  balances,
  ENTRY_VALUE_BYTES_MAX,
  encryptionKeys,
  initialStateOf,
  type Keyspace,
  TRANSACTION_BYTES_MAX,
  VALIDATORS_MAX,
} from "@touchmark/engine";
import { plantAccount } from "@touchmark/engine/testing";
import { expect, test } from "vitest";
import { manufacturingLedger, registry } from "../../../src/ledger/ledger.ts";
import { designOffers, designVersions } from "../../../src/records/designs.ts";
import {
  contentDigestOf,
  ENCRYPTED_SHARE_BYTES_MAX,
  fileCustody,
  fileDigests,
  fileGrantees,
  fileGrants,
  fileRequests,
  files,
  firstRequests,
  versionOfFile,
} from "../../../src/records/files.ts";
import { orders } from "../../../src/records/orders.ts";
import { fileViolations } from "../../invariants/files.ts";
import { genesisBodyOf, genesisBytesOf } from "../../support/genesis.ts";
import { Ledger } from "../../support/ledger.ts";
import { digestOf, keyOf } from "../../support/parties.ts";
import { idIn } from "../certification/world.ts";
import { SALT } from "../designs/design-fixture.ts";
import { FEE, FileFixture } from "./file-fixture.ts";

const digest = digestOf("document");

test("F-4 the largest shares for the largest validator set fit one transaction and one state entry", () => {
  const fixture = new FileFixture();
  const shares = Array.from({ length: VALIDATORS_MAX }, (_, i) => ({
    custodian: toId("acct", new Uint8Array(20).fill(i)),
    key: keyOf("custodian"),
    encrypted: new Uint8Array(ENCRYPTED_SHARE_BYTES_MAX),
    digest,
  }));
  for (const { custodian, key } of shares) fixture.ledger.plant(encryptionKeys, custodian, key);
  const op = fixture.storeOp(digest, { ...fixture.custody(), threshold: 11, shares });
  expect(fixture.code("Ada", op)).toBe("ok");
  expect(encode(registry.operationSchema, op).length).toBeLessThan(TRANSACTION_BYTES_MAX / 2);
  expect(fileCustody.value.maxBytes).toBeLessThanOrEqual(ENTRY_VALUE_BYTES_MAX);
});

test("F-4 the genesis registers validators' encryption keys, and refuses one of small order", () => {
  const withKey = (encryptionKey: Uint8Array) => ({
    validators: genesisBodyOf().validators.map((it) => ({ ...it, encryptionKey })),
  });
  const ledger = new Ledger({ genesis: withKey(keyOf("box")) });
  expect(ledger.view.get(encryptionKeys, ledger.id("Reg"))).toEqual(keyOf("box"));
  const refused = initialStateOf(
    manufacturingLedger,
    ledger.chain,
    genesisBytesOf(withKey(new Uint8Array(32))),
  );
  expect(isRejection(refused) && refused.code).toBe("GENESIS_KEY");
});

test("F-4 a validator's key can replace its operator's encryption key, and existing shares keep the old one", () => {
  const { ledger, file } = new FileFixture();
  ledger.send("validator of Reg", { kind: "custodian.setKey", key: keyOf("newer") });
  expect(ledger.view.get(encryptionKeys, ledger.id("Reg"))).toEqual(keyOf("newer"));
  ledger.send("Sue", { kind: "custodian.setKey", key: keyOf("rotated") });
  expect(ledger.view.get(fileCustody, file)?.shares[0]?.key).toEqual(keyOf("Sue"));
});

test("F-1 F-6 a kit's settings open with a licence for the kit, and not with one for its version", () => {
  const fixture = new FileFixture();
  const { ledger } = fixture;
  const subject = { kind: "kit", id: fixture.kit("Otto", fixture.subject.id, digest) } as const;
  const file = fixture.store("Otto", digest);
  expect(fixture.code("Otto", fixture.attachOp(file, "content", subject))).toBe("ATTACHMENT_MISMATCH");
  expect(fixture.code("Otto", fixture.attachOp(file, "settings", subject))).toBe("ok");
  expect(fixture.code("Mia", { ...fixture.requestOp(), file })).toBe("NOT_ENTITLED");
  const terms = {
    machine: undefined,
    order: undefined,
    quota: 0,
    scrap: 0,
    tests: 0,
    until: fixture.after(DAY),
  };
  const granted = ledger.send("Otto", {
    kind: "licence.grant",
    subject,
    grantee: ledger.id("Mia"),
    ...terms,
  });
  const licence = idIn(granted, "licence.granted", "licn", "licence");
  const request = fixture.requestOp({ kind: "licence", licence, certificate: undefined });
  expect(fixture.code("Mia", request)).toBe("NOT_ENTITLED");
  expect(fixture.code("Mia", { ...request, file })).toBe("ok");
});

test("F-1 metadata must be readable by anyone, and removing a file deletes its shares and grants", () => {
  const fixture = new FileFixture();
  const { ledger } = fixture;
  const file = fixture.store("Ada", fixture.version(fixture.subject.id).metaDigest);
  expect(fixture.code("Ada", fixture.attachOp(file, "metadata"))).toBe("ATTACHMENT_MISMATCH");
  ledger.send("Ada", { kind: "file.grant", file, grantee: ledger.id("Cy") }, { kind: "file.remove", file });
  expect([ledger.view.get(fileCustody, file), ledger.view.get(fileGrantees, file)]).toEqual([
    undefined,
    undefined,
  ]);
  expect(fixture.code("Ada", { ...fixture.requestOp({ kind: "owner" }), file })).toBe("WRONG_STATUS");
  expect(fileViolations(ledger.store)).toEqual([]);
});

test("F-7 the fund receives a fee whose payee has closed its account", () => {
  const fixture = new FileFixture();
  const { ledger } = fixture;
  fixture.request();
  plantAccount(ledger, ledger.id("Ada"), { status: "CLOSED" });
  ledger.wait(4n * DAY);
  expect(ledger.view.get(balances, { account: ledger.id("Fund"), currency: "EUR" })?.free).toBe(FEE.amount);
});

test("F-5 L-37 documents, grants and the access log are visible only to their parties", () => {
  const fixture = new FileFixture();
  const { ledger } = fixture;
  const readers = <K, V>(space: Keyspace<K, V>, key: K) =>
    ["Ada", "Mia", "Max", "Cy", "Arb", "Backup"].filter((name) => {
      const entry = { key, value: must(ledger.view.get(space, key), space.name) };
      return allows(
        space.visibility,
        { id: ledger.id(name), state: ledger.view, now: ledger.now, isBusiness: true },
        entry,
      );
    });
  const [file, grantee] = [fixture.store("Ada", digest), ledger.id("Cy")];
  ledger.send("Ada", { kind: "file.grant", file, grantee });
  const byDigest = readers(fileDigests, { registrant: ledger.id("Ada"), digest });
  for (const found of [
    readers(files, file),
    readers(fileCustody, file),
    byDigest,
    readers(fileGrants, { file, grantee }),
  ])
    expect(found).toEqual(["Ada", "Cy"]);
  expect(readers(fileGrantees, file)).toEqual(["Ada"]);
  expect(readers(files, fixture.file)).toHaveLength(6);
  const { request, arbiter } = fixture.challenge();
  expect(readers(fileRequests, request)).toEqual(["Ada", "Mia", arbiter]);
  expect(readers(firstRequests, { file: fixture.file, requester: ledger.id("Mia") })).toEqual(["Ada", "Mia"]);
});

/** Mia's first request, under a restriction that sends the key only to her certified machine. */
function machineRequest(fixture: FileFixture) {
  const op = { ...fixture.restrictedRequest(), recipient: keyOf("machine") };
  return idIn(fixture.ledger.send("Mia", op), "file.requested", "freq", "request");
}

test("F-6 attack: a licensee that is restricted to certified machines stages a dispute, and its arbiter gets nothing", () => {
  for (const isRestricted of [true, false]) {
    const fixture = new FileFixture();
    const { ledger, file, subject } = fixture;
    if (isRestricted) machineRequest(fixture);
    else fixture.request();
    ledger.send("Ada", { kind: "file.grant", file, grantee: ledger.id("Cy") });
    const order = fixture.order("Mia", subject.id);
    const record = must(ledger.view.get(orders, order), "an order");
    ledger.plant(orders, order, { ...record, status: "DISPUTED", until: fixture.after(DAY) });
    const code = fixture.code("Arb", fixture.requestOp({ kind: "dispute", order }));
    expect(code).toBe(isRestricted ? "NOT_ENTITLED" : "ok");
  }
});

test("F-6 attack: such a licensee's challenge or contest opens nothing, but the arbiter can rule against the owner", () => {
  const fixture = new FileFixture();
  const { request, arbiter } = fixture.challenge(machineRequest(fixture));
  expect(fixture.code(arbiter, fixture.requestOp({ kind: "challenge", request }))).toBe("NOT_ENTITLED");
  const version = fixture.subject.id;
  const second = fixture.contest(version, "Mia");
  expect(fixture.code(second, fixture.requestOp({ kind: "contest", version }))).toBe("NOT_ENTITLED");
  expect(fixture.code(arbiter, { kind: "file.rule", request, upheld: true, digest })).toBe("ok");
});

test("F-6 the arbiter of a contest can read a file that the contester has read under a licence", () => {
  const fixture = new FileFixture();
  const version = fixture.subject.id;
  fixture.request();
  expect(fixture.code(fixture.contest(version, "Mia"), fixture.requestOp({ kind: "contest", version }))).toBe(
    "ok",
  );
});

test("F-10 attack: a seller cannot swap the keys of an offer that the buyer has checked", () => {
  const fixture = new FileFixture();
  const { ledger, file, subject } = fixture;
  const design = fixture.designOf(subject.id);
  const offer = {
    kind: "design.offer",
    design,
    to: ledger.id("Cy"),
    price: undefined,
    until: fixture.after(DAY),
  } as const;
  const rekey = { kind: "file.rekey", file, ...fixture.custody() } as const;
  ledger.send("Ada", offer);
  const { offeredAt } = must(ledger.view.get(designOffers, design), "an offer");
  expect(fixture.code("Ada", rekey)).toBe("WRONG_STATUS");
  expect(fixture.code("Ada", { kind: "design.rescind", design }, rekey, offer)).toBe("ok");
  const accept = { design, head: subject.id, current: 1, price: undefined, offeredAt };
  expect(fixture.code("Cy", { kind: "design.accept", ...accept })).toBe("TERMS_CHANGED");
});

test("F-11 a file keeps its bytes during a challenge, and a buyer's replacement keeps its paid fees", () => {
  const fixture = new FileFixture();
  const { ledger, file, subject } = fixture;
  const { design, contentDigest } = fixture.version(subject.id);
  const { request, arbiter } = fixture.challenge();
  ledger.send("Ada", {
    kind: "design.offer",
    design,
    to: ledger.id("Cy"),
    price: undefined,
    until: fixture.after(DAY),
  });
  ledger.send("Cy", { kind: "design.accept", design, head: subject.id, current: 1, price: undefined });
  const replace = { kind: "file.replace", file, replacement: fixture.store("Cy", contentDigest) } as const;
  const fresh = ledger.view.get(files, replace.replacement)?.digest;
  expect(fixture.code("Cy", replace)).toBe("WRONG_STATUS");
  ledger.send(arbiter, { kind: "file.rule", request, upheld: false, digest });
  expect(fixture.code("Cy", { ...replace, replacement: fixture.store("Cy", digest) })).toBe(
    "REPLACEMENT_MISMATCH",
  );
  expect(fixture.code("Cy", replace)).toBe("ok");
  expect(ledger.view.get(files, file)).toMatchObject({
    digest: fresh,
    registrant: ledger.id("Cy"),
  });
  expect(fixture.code("Mia", { ...fixture.requestOp(), fee: undefined })).toBe("ok");
  expect(fileViolations(ledger.store)).toEqual([]);
});

test("F-13 a rekey neither gives a direct file custodians, nor pretends that a shared key was never shared", () => {
  const fixture = new FileFixture();
  const rekeys = () =>
    [fixture.custody(), fixture.custody(0, [])].map((it) =>
      fixture.code("Ada", { kind: "file.rekey", file: fixture.file, ...it }),
    );
  expect(rekeys()).toEqual(["ok", "CUSTODIANS_FIXED"]);
  fixture.makeDirect();
  expect(rekeys()).toEqual(["CUSTODIANS_FIXED", "ok"]);
});

test("F-14 the challenge period starts at the release, which cannot be changed, and later requests are free", () => {
  const fixture = new FileFixture().makeDirect();
  const { ledger } = fixture;
  const first = fixture.acceptRequest(fixture.request());
  ledger.wait(2n * DAY);
  expect([fixture.release(first), fixture.release(first)]).toEqual(["ok", "WRONG_STATUS"]);
  const requests = [first, fixture.request(), fixture.request()] as const;
  const states = () => requests.map((it) => ledger.view.get(fileRequests, it)?.status);
  fixture.release(fixture.acceptRequest(requests[1]));
  ledger.wait(2n * DAY);
  expect(states()).toEqual(["PENDING", "RELEASED", "WAITING"]);
  ledger.wait(2n * DAY);
  expect(states()).toEqual(["CONFIRMED", "RELEASED", "EXPIRED"]);
  expect(requests.map((it) => ledger.view.get(fileRequests, it)?.fee)).toEqual([FEE, undefined, undefined]);
});

test("F-14 attack: a licensee that ends its licence just before the release still pays the fee", () => {
  const fixture = new FileFixture().makeDirect();
  const { ledger, licence } = fixture;
  const request = fixture.acceptRequest(fixture.request());
  ledger.send("Mia", { kind: "licence.revoke", licence });
  fixture.release(request);
  ledger.wait(4n * DAY);
  expect(ledger.view.get(fileRequests, request)?.status).toBe("CONFIRMED");
});

test("F-14 attack: an owner that only accepts earns no fee, and delays the refund only once", () => {
  const fixture = new FileFixture().makeDirect();
  const { ledger } = fixture;
  const request = fixture.request();
  ledger.wait(2n * DAY);
  for (const status of ["WAITING", "REFUNDED"]) {
    fixture.acceptRequest(request);
    ledger.wait(2n * DAY);
    expect(ledger.view.get(fileRequests, request)?.status).toBe(status);
  }
});

test("F-14 attack: a former licensee's accepted request does not get the key of new bytes", () => {
  const fixture = new FileFixture().makeDirect();
  const request = fixture.acceptRequest(fixture.request());
  fixture.ledger.send("Mia", { kind: "licence.revoke", licence: fixture.licence });
  expect(fixture.makeDirect().release(request)).toBe("WRONG_STATUS");
  expect(fixture.code("Ada", { kind: "file.accept", request })).toBe("NOT_ENTITLED");
});

test("D-13 attack: a rival cannot find a private design's file by its digest", () => {
  const { ledger, file } = new FileFixture();
  const record = must(ledger.view.get(files, file), "the file");
  const entry = { key: { registrant: record.registrant, digest: contentDigestOf(record) }, value: file };
  const canFind = () =>
    allows(
      fileDigests.visibility,
      { id: ledger.id("Max"), state: ledger.view, now: ledger.now, isBusiness: true },
      entry,
    );
  expect(canFind()).toBe(true);
  const id = must(versionOfFile(ledger.view, record), "the file's version");
  ledger.plant(designVersions, id, {
    ...must(ledger.view.get(designVersions, id), "the version"),
    policy: "private",
  });
  expect(canFind()).toBe(false);
});

/** Ada adds her model as a STEP file. */
function addFormat(fixture: FileFixture) {
  const content = fixture.claim("Ada");
  const file = fixture.store("Ada", content);
  const add = {
    kind: "design.addRepresentation",
    version: fixture.subject.id,
    digest: content,
    salt: SALT,
  } as const;
  fixture.ledger.send("Ada", add, fixture.attachOp(file, "representation"));
  return file;
}

test("F-6 a restriction covers every format of the version, and a copy that was replaced", () => {
  const fixture = new FileFixture();
  const step = addFormat(fixture);
  const copy = fixture.store("Ada", fixture.version(fixture.subject.id).contentDigest);
  fixture.ledger.send("Ada", fixture.attachOp(copy, "content"));
  fixture.restrictedRequest();
  const codes = [fixture.file, copy, step].map((file) =>
    fixture.code("Mia", { ...fixture.requestOp(), file }),
  );
  expect(codes).toEqual(Array(3).fill("RESTRICTION_UNMET"));
});

test("F-7 a licence holder pays the fee once, whichever format it reads first", () => {
  const fixture = new FileFixture();
  const request = { ...fixture.requestOp(), file: addFormat(fixture) };
  expect(fixture.code("Mia", { ...request, fee: undefined })).toBe("FEE_NOT_AGREED");
  expect([fixture.code("Mia", request), fixture.code("Mia", fixture.requestOp())]).toEqual(["ok", "ok"]);
  const key = { account: fixture.ledger.id("Mia"), currency: "EUR" };
  expect(fixture.ledger.view.get(balances, key)?.held).toBe(FEE.amount);
});

test("F-7 attack: a free request for another format does not replace a refunded fee", () => {
  const fixture = new FileFixture();
  const file = addFormat(fixture);
  const paid = fixture.request();
  fixture.ledger.send("Mia", { ...fixture.requestOp(), file, fee: undefined });
  const { request, arbiter } = fixture.challenge(paid);
  const examine = fixture.requestOp({ kind: "challenge", request });
  fixture.ledger.send(arbiter, examine, { kind: "file.rule", request, upheld: true, digest });
  expect(fixture.code("Mia", { ...fixture.requestOp(), fee: undefined })).toBe("FEE_NOT_AGREED");
});

test("F-7 a request that waits for the owner does not pay for another format", () => {
  const fixture = new FileFixture().makeDirect();
  const file = addFormat(fixture);
  fixture.request();
  expect(fixture.code("Mia", { ...fixture.requestOp(), file, fee: undefined })).toBe("FEE_NOT_AGREED");
});
