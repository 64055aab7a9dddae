import { DAY, type Id, must, toId } from "@touchmark/core";
import { licences } from "../../src/records/licences.ts";
import { idIn } from "../modules/certification/world.ts";
import { RoyaltyFixture } from "../modules/designs/royalty-fixture.ts";
import type { LedgerOptions } from "../support/ledger.ts";
import { amount } from "../support/money.ts";
import { digestOf } from "../support/parties.ts";
import { type Case, casesOf, close, dropRoles, exhaustOpenObjects } from "./cases.ts";

const NO_VERSION = toId("vers", new Uint8Array(20));
const NO_LICENCE = toId("licn", new Uint8Array(20));

const setUp = (options: LedgerOptions) => new RoyaltyFixture(options);

function grantOp(fixture: RoyaltyFixture, version = fixture.register("Ada")) {
  const subject = { kind: "version", id: version } as const;
  const restrictions = {
    machine: undefined,
    order: undefined,
    until: fixture.after(DAY),
  };
  const grantee = fixture.ledger.id("Mia");
  return { kind: "licence.grant", subject, grantee, ...restrictions, quota: 2, scrap: 0, tests: 0 } as const;
}

function grant(fixture: RoyaltyFixture, changes: object = {}): string {
  return fixture.sendStub("Ada", { ...grantOp(fixture), ...changes });
}

function granted(fixture: RoyaltyFixture): Id<"licn"> {
  return idIn(fixture.ledger.send("Ada", grantOp(fixture)), "licence.granted", "licn", "licence");
}

function takeOp(fixture: RoyaltyFixture, version: Id<"vers">, order?: Id<"ordr">) {
  return { kind: "licence.take", version, order, quota: 1, until: fixture.after(DAY) } as const;
}

function take(fixture: RoyaltyFixture, changes: object = {}, by = "Mia"): string {
  return fixture.sendStub(by, { ...takeOp(fixture, fixture.register("Ada")), ...changes });
}

function revoke(fixture: RoyaltyFixture, licence: Id<"licn">, by = "Ada"): string {
  return fixture.code(by, { kind: "licence.revoke", licence });
}

function retired(fixture: RoyaltyFixture): Id<"vers"> {
  const version = fixture.register("Ada");
  fixture.code("Ada", { kind: "design.retire", version });
  return version;
}

const LICENCE_CASES = casesOf(setUp, {
  "licence.grant": {
    ok: (it) => grant(it),
    NOT_FOUND: (it) => grant(it, { subject: { kind: "version", id: NO_VERSION } }),
    NOT_YOURS: (it) => it.code("Ben", grantOp(it)),
    CLOSED: (it) => [close(it.ledger, "Mia"), grant(it)],
    WRONG_STATUS: (it) => it.code("Ada", grantOp(it, retired(it))),
    QUANTITY_ZERO: (it) => grant(it, { quota: 0 }),
    LICENCE_MISMATCH: (it) => {
      it.sendStub("Otto", { ...grantOp(it), subject: { kind: "kit", id: kitOf(it) } });
    },
    DEADLINE_PASSED: (it) => grant(it, { until: it.ledger.now }),
    DEADLINE_OUT_OF_BOUNDS: (it) => grant(it, { until: it.after(731n * DAY) }),
    TOO_MANY_OPEN: (it) => {
      const op = grantOp(it);
      exhaustOpenObjects(it.ledger, "Ada");
      it.code("Ada", op);
    },
  },
  "licence.take": {
    ok: (it) => {
      const version = it.register("Ada");
      it.code("Mia", takeOp(it, version, it.order("Mia", version)));
    },
    ROLE_MISSING: (it) => take(it, {}, "Cy"),
    NOT_FOUND: (it) => take(it, { version: NO_VERSION }),
    WRONG_STATUS: (it) => it.code("Mia", takeOp(it, retired(it))),
    LICENCE_GRANT_REQUIRED: (it) => it.code("Mia", takeOp(it, it.register("Ada", { policy: "private" }))),
    NOT_YOURS: (it) => {
      const version = it.register("Ada");
      it.code("Mia", takeOp(it, version, it.order("Max", version)));
    },
    LICENCE_MISMATCH: (it) => take(it, { order: it.order("Mia", it.register("Ben")) }),
    QUANTITY_ZERO: (it) => take(it, { quota: 0 }),
    DEADLINE_OUT_OF_BOUNDS: (it) => take(it, { until: it.after(731n * DAY) }),
  },
  "licence.revoke": {
    ok: (it) => revoke(it, granted(it)),
    NOT_FOUND: (it) => revoke(it, NO_LICENCE),
    NOT_YOURS: (it) => revoke(it, granted(it), "Cy"),
    WRONG_STATUS: (it) => {
      const licence = granted(it);
      revoke(it, licence);
      revoke(it, licence, "Mia");
    },
  },
  "licence.expires": { ok: (it) => [granted(it), it.ledger.wait(2n * DAY)] },
  "stub.reserve": {
    LICENCE_EXHAUSTED: (it) => {
      const licence = granted(it);
      const { version } = must(it.ledger.view.get(licences, licence), "a licence");
      const who = { version, machine: undefined, order: undefined, test: false };
      it.sendStub("Mia", { kind: "stub.reserve", licence, ...who, units: 3 });
    },
  },
});

function publish(fixture: RoyaltyFixture, job: Id<"job">, by = "Otto"): string {
  return fixture.sendStub(by, {
    kind: "kit.publish",
    job,
    reportDigest: digestOf("report"),
    fee: amount(80),
  });
}

function tested(fixture: RoyaltyFixture): Id<"job"> {
  return fixture.testJob("Otto", fixture.register("Ada"), digestOf("settings"));
}

const KITS = casesOf(setUp, {
  "kit.publish": {
    ok: (it) => publish(it, tested(it)),
    ROLE_MISSING: (it) => {
      const job = tested(it);
      dropRoles(it.ledger, "Otto");
      publish(it, job);
    },
    NOT_FOUND: (it) => publish(it, toId("job", new Uint8Array(20))),
    NOT_YOURS: (it) => publish(it, tested(it), "Mia"),
    SETTINGS_COPIED: (it) => {
      tested(it);
      publish(it, it.testJob("Max", it.register("Ada"), digestOf("settings")), "Max");
    },
    TEST_NOT_PASSED: (it) =>
      publish(it, it.testJob("Otto", it.register("Ada"), digestOf("settings"), { failed: 1 })),
    WRONG_STATUS: (it) => publish(it, it.testJob("Otto", retired(it), digestOf("settings"))),
    DUPLICATE: (it) => {
      const job = tested(it);
      publish(it, job);
      publish(it, job);
    },
  },
  "kit.reprice": {
    ok: (it) => it.sendStub("Otto", { kind: "kit.reprice", kit: kitOf(it), fee: amount(1) }),
    NOT_YOURS: (it) => it.sendStub("Mia", { kind: "kit.reprice", kit: kitOf(it), fee: amount(1) }),
  },
  "kit.retire": {
    ok: (it) => it.sendStub("Otto", { kind: "kit.retire", kit: kitOf(it) }),
    NOT_YOURS: (it) => it.sendStub("Mia", { kind: "kit.retire", kit: kitOf(it) }),
    WRONG_STATUS: (it) => {
      const id = kitOf(it);
      it.sendStub("Otto", { kind: "kit.retire", kit: id });
      it.sendStub("Otto", { kind: "kit.retire", kit: id });
    },
  },
});

function kitOf(fixture: RoyaltyFixture): Id<"kit"> {
  return fixture.kit("Otto", fixture.register("Ada"), digestOf("settings"));
}

export const LICENCES: readonly Case[] = [...LICENCE_CASES, ...KITS];
