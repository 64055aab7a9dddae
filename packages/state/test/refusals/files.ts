import { DAY, type Id, must, toId } from "@touchmark/core";
import { arbiterRoster, balances, currencies, customerStorageUsage, SINGLETON_KEY } from "@touchmark/engine";
import type { Op } from "../../src/ledger/ledger.ts";
import {
  FILE_BYTES_MAX,
  FILE_GRANTS_MAX,
  fileGrantees,
  fileGrants,
  VERSION_IMAGES_MAX,
} from "../../src/records/files.ts";
import { PARTY_DOCUMENTS_MAX } from "../../src/records/orders.ts";
import { evidenceOp } from "../modules/files/evidence-fixture.ts";
import { FEE, FileFixture } from "../modules/files/file-fixture.ts";
import { admission, machineRegistration } from "../modules/identity/world.ts";
import { endDrawPeriod } from "../support/draws.ts";
import { amount } from "../support/money.ts";
import { digestOf } from "../support/parties.ts";
import { type Case, casesOf, exhaustOpenObjects, unverify } from "./cases.ts";

const digest = digestOf("document");
const SMALL_ORDER_KEY = new Uint8Array(32);

function publicFile(it: FileFixture): Id<"file"> {
  return it.store("Ada", digest, false);
}

function storeTelemetry(
  { ledger }: FileFixture,
  ...stored: readonly Extract<Op, { kind: "file.register" }>[]
): void {
  ledger.send("Cy", machineRegistration(ledger, "Cy", "logger"));
  ledger.send("logger", ...stored.map((it) => ({ ...it, kind: "file.registerTelemetry" }) as const));
}

function setBalance(it: FileFixture, free: number, frozen?: typeof digest): void {
  const key = { account: it.ledger.id("Mia"), currency: "EUR" };
  it.ledger.plant(balances, key, { free: amount(free), held: amount(0), frozen });
}

function rule(it: FileFixture, upheld: boolean, by?: string): string {
  const { request, arbiter } = it.challenge();
  return it.code(by ?? arbiter, { kind: "file.rule", request, upheld, digest });
}

function replace(it: FileFixture, replacement: Id<"file">): string {
  return it.code("Ada", { kind: "file.replace", file: it.file, replacement });
}

function reject(it: FileFixture, isDrawn: boolean): string {
  const key = { kind: "challenge", id: it.request() } as const;
  it.code("Mia", { kind: "file.challenge", request: key.id, digest });
  if (isDrawn) endDrawPeriod(it.ledger, key);
  return it.code("Ada", { kind: "arbiter.reject", case: key });
}

function grant(it: FileFixture, file = it.file): string {
  return it.code("Ada", { kind: "file.grant", file, grantee: it.ledger.id("Cy") });
}

function revoke(it: FileFixture): string {
  return it.code("Ada", { kind: "file.revoke", file: it.file, grantee: it.ledger.id("Cy") });
}

export const FILES: readonly Case[] = casesOf((options) => new FileFixture(options), {
  "custodian.setKey": {
    ok: () => undefined,
    KEY_INVALID: (it) => it.code("Cy", { kind: "custodian.setKey", key: SMALL_ORDER_KEY.with(31, 0x80) }),
  },
  "file.register": {
    ok: publicFile,
    NOT_VERIFIED: (it) => [unverify(it.ledger, "Cy"), it.code("Cy", it.storeOp(digest))],
    STORAGE_QUOTA: (it) =>
      it.ledger.send(
        "Cy",
        ...Array.from({ length: 11 }, () => ({ ...it.storeOp(digest), size: FILE_BYTES_MAX })),
      ),
    CUSTOMER_STORAGE_FULL: (it) => [
      it.ledger.send("Reg", admission(it.ledger, "Nova")),
      it.ledger.plant(customerStorageUsage, it.ledger.id("Reg"), 100 * FILE_BYTES_MAX),
      it.code("Nova", it.storeOp(digest)),
    ],
    THRESHOLD_INVALID: (it) => it.code("Cy", it.storeOp(digest, it.custody(1))),
    NOT_A_CUSTODIAN: (it) => it.code("Cy", it.storeOp(digest, it.custody(2, ["Sue", "Cy"]))),
    DUPLICATE: (it) => it.code("Cy", it.storeOp(digest, it.custody(2, ["Sue", "Sue"]))),
  },
  "file.registerEvidence": {
    ok: (it) => it.code("Cy", evidenceOp(it)),
    NOT_ENCRYPTED: (it) => it.code("Cy", { ...evidenceOp(it), encryption: undefined }),
    STORAGE_QUOTA: (it) => it.code("Cy", { ...evidenceOp(it), size: FILE_BYTES_MAX }),
    CUSTOMER_STORAGE_FULL: (it) => [
      it.ledger.send("Reg", admission(it.ledger, "Nova")),
      it.ledger.plant(customerStorageUsage, it.ledger.id("Reg"), 100 * FILE_BYTES_MAX),
      it.code("Nova", evidenceOp(it, "Nova")),
    ],
    LIST_FULL: (it) => {
      const op = evidenceOp(it);
      for (let at = 0; at <= PARTY_DOCUMENTS_MAX; at++)
        it.code("Cy", { ...op, digest: digestOf(`page ${at}`) });
    },
    THRESHOLD_INVALID: (it) => it.code("Cy", evidenceOp(it, "Cy", it.custody(1))),
    NOT_A_CUSTODIAN: (it) => it.code("Cy", evidenceOp(it, "Cy", it.custody(2, ["Sue", "Cy"]))),
  },
  "file.registerTelemetry": {
    ok: (it) => storeTelemetry(it, it.storeOp(digest)),
    MACHINE_STORAGE_QUOTA: (it) =>
      storeTelemetry(it, it.storeOp(digest), { ...it.storeOp(digest), size: FILE_BYTES_MAX }),
    THRESHOLD_INVALID: (it) => storeTelemetry(it, it.storeOp(digest, it.custody(1))),
    NOT_A_CUSTODIAN: (it) => storeTelemetry(it, it.storeOp(digest, it.custody(2, ["Sue", "Cy"]))),
  },
  "file.remove": {
    ok: (it) => it.code("Ada", { kind: "file.remove", file: publicFile(it) }),
    FILE_IN_USE: (it) => it.code("Ada", { kind: "file.remove", file: it.file }),
  },
  "file.reportMissing": {
    ok: (it) => it.code("validator of Reg", { kind: "file.reportMissing", files: [it.file] }),
  },
  "file.attach": {
    ok: (it) => it.code("Ada", it.attachOp(publicFile(it), "image")),
    ATTACHMENT_MISMATCH: (it) => it.code("Ada", it.attachOp(publicFile(it), "content")),
    WRONG_STATUS: (it) => it.code("Ada", it.attachOp(it.file, "content")),
    LIST_FULL: (it) => {
      for (let i = 0; i <= VERSION_IMAGES_MAX; i++)
        it.code("Ada", it.attachOp(it.store("Ada", digestOf(`image ${i}`), false), "image"));
    },
  },
  "file.rekey": {
    CUSTODIANS_FIXED: (it) =>
      it.makeDirect().code("Ada", { kind: "file.rekey", file: it.file, ...it.custody() }),
    ok: (it) => it.code("Ada", { kind: "file.rekey", file: it.file, ...it.custody() }),
    NOT_ENCRYPTED: (it) => it.code("Ada", { kind: "file.rekey", file: publicFile(it), ...it.custody() }),
    THRESHOLD_INVALID: (it) => it.code("Ada", { kind: "file.rekey", file: it.file, ...it.custody(3) }),
    NOT_A_CUSTODIAN: (it) => it.code("Ada", { kind: "file.rekey", file: it.file, ...it.custody(1, ["Cy"]) }),
  },
  "file.replace": {
    ok: (it) => replace(it, it.store("Ada", it.version(it.subject.id).contentDigest)),
    NOT_ENCRYPTED: (it) => replace(it, publicFile(it)),
    CUSTODIANS_FIXED: (it) =>
      replace(it.makeDirect(), it.store("Ada", it.version(it.subject.id).contentDigest)),
    REPLACEMENT_MISMATCH: (it) => replace(it, it.file),
  },
  "arbiter.reject": {
    ok: (it) => reject(it, true),
    WRONG_STATUS: (it) => reject(it, false),
  },
  "file.grant": {
    ok: (it) => grant(it),
    NOT_ENCRYPTED: (it) => grant(it, publicFile(it)),
    LIST_FULL: (it) => {
      const { ledger, file } = it;
      const grantees = Array.from({ length: FILE_GRANTS_MAX }, (_, i) =>
        toId("acct", new Uint8Array(20).fill(i)),
      );
      for (const grantee of grantees) ledger.plant(fileGrants, { file, grantee }, { by: ledger.id("Ada") });
      ledger.plant(fileGrantees, file, grantees);
      grant(it);
    },
  },
  "file.revoke": { ok: (it) => [grant(it), revoke(it)], NOT_FOUND: revoke },
  "file.restrict": {
    ok: (it) => it.restrictedRequest(),
  },
  "file.setFee": {
    ok: (it) => it.code("Ada", { kind: "file.setFee", subject: it.subject, fee: undefined }),
    AMOUNT_ZERO: (it) =>
      it.code("Ada", { kind: "file.setFee", subject: it.subject, fee: { ...FEE, amount: amount(0) } }),
  },
  "file.request": {
    ok: (it) => it.request(),
    NOT_ENCRYPTED: (it) => it.code("Ada", { ...it.requestOp({ kind: "owner" }), file: publicFile(it) }),
    NOT_ENTITLED: (it) => it.code("Max", it.requestOp()),
    KEY_INVALID: (it) => it.code("Mia", { ...it.requestOp(), recipient: SMALL_ORDER_KEY }),
    RESTRICTION_UNMET: (it) => [it.restrictedRequest(), it.code("Mia", it.requestOp())],
    RECIPIENT_MISMATCH: (it) => it.code("Mia", it.restrictedRequest()),
    FEE_NOT_AGREED: (it) => it.code("Mia", { ...it.requestOp(), fee: { ...FEE, amount: amount(29) } }),
    TOO_MANY_OPEN: (it) => [exhaustOpenObjects(it.ledger, "Mia"), it.code("Mia", it.requestOp())],
    INSUFFICIENT_FUNDS: (it) => [setBalance(it, 29), it.code("Mia", it.requestOp())],
    FROZEN: (it) => [setBalance(it, 30, digest), it.code("Mia", it.requestOp())],
    CURRENCY_PAUSED: (it) => {
      it.ledger.plant(currencies, "EUR", {
        ...must(it.ledger.view.get(currencies, "EUR"), "EUR"),
        paused: true,
      });
      it.code("Mia", it.requestOp());
    },
  },
  "file.accept": {
    ok: (it) => it.code("Ada", { kind: "file.accept", request: it.makeDirect().request() }),
    NOT_YOURS: (it) => it.code("Mia", { kind: "file.accept", request: it.makeDirect().request() }),
    WRONG_STATUS: (it) => it.code("Ada", { kind: "file.accept", request: it.request() }),
    NOT_ENTITLED: (it) => {
      const request = it.makeDirect().request();
      it.restrictedRequest();
      it.code("Ada", { kind: "file.accept", request });
    },
  },
  "file.release": {
    ok: (it) => it.release(it.acceptRequest(it.makeDirect().request())),
    NOT_YOURS: (it) => it.release(it.makeDirect().request(), "Mia"),
    WRONG_STATUS: (it) => it.release(it.makeDirect().request()),
  },
  "file.challenge": {
    ok: (it) => it.challenge(),
    NOT_YOURS: (it) => it.code("Max", { kind: "file.challenge", request: it.request(), digest }),
    NOT_INDEPENDENT: (it) => {
      it.ledger.plant(arbiterRoster, SINGLETON_KEY, [it.ledger.id("Ada")]);
      it.code("Mia", { kind: "file.challenge", request: it.request(), digest });
    },
  },
  "file.rule": {
    ok: (it) => rule(it, false),
    NOT_YOURS: (it) => rule(it, false, "Ada"),
    NOT_EXAMINED: (it) => rule(it, true),
  },
  "file.requestEnds": { ok: (it) => [it.request(), it.ledger.wait(4n * DAY)] },
});
