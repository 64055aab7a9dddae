import { DAY, type Id, must, toId } from "@touchmark/core";
import { licences } from "../../src/modules/licences/records.ts";
import { idIn } from "../modules/certification/certified.ts";
import { PressStudio } from "../modules/designs/press-studio.ts";
import type { LedgerOptions } from "../support/ledger.ts";
import { amount } from "../support/money.ts";
import { digestOf } from "../support/parties.ts";
import { type Case, casesOf, close, dropRoles, fill } from "./cases.ts";

const NO_VERSION = toId("vers", new Uint8Array(20));
const NO_LICENCE = toId("licn", new Uint8Array(20));
const KEY = Uint8Array.of(1, 2, 3);

const begin = (options: LedgerOptions) => new PressStudio(options);

function grantOf(studio: PressStudio, version = studio.register("Ada")) {
  const subject = { kind: "version", id: version } as const;
  const bound = { machine: undefined, order: undefined, wrappedKey: undefined, until: studio.after(DAY) };
  const grantee = studio.ledger.id("Mia");
  return { kind: "licence.grant", subject, grantee, ...bound, quota: 2, scrap: 0, tests: 0 } as const;
}

function grant(studio: PressStudio, changes: object = {}): string {
  return studio.press("Ada", { ...grantOf(studio), ...changes });
}

function granted(studio: PressStudio): Id<"licn"> {
  return idIn(studio.ledger.send("Ada", grantOf(studio)), "licence.granted", "licn", "licence");
}

function takeOf(studio: PressStudio, version: Id<"vers">, order?: Id<"ordr">) {
  return { kind: "licence.take", version, order, quota: 1, until: studio.after(DAY) } as const;
}

function take(studio: PressStudio, changes: object = {}, by = "Mia"): string {
  return studio.press(by, { ...takeOf(studio, studio.register("Ada")), ...changes });
}

function deliver(studio: PressStudio, licence: Id<"licn">, by = "Ada"): string {
  return studio.code(by, { kind: "licence.deliver", licence, wrappedKey: KEY });
}

function revoke(studio: PressStudio, licence: Id<"licn">, by = "Ada"): string {
  return studio.code(by, { kind: "licence.revoke", licence });
}

function retired(studio: PressStudio): Id<"vers"> {
  const version = studio.register("Ada");
  studio.code("Ada", { kind: "design.retire", version });
  return version;
}

const LICENCES_OF_MAKERS = casesOf(begin, {
  "licence.grant": {
    ok: (it) => grant(it),
    NOT_FOUND: (it) => grant(it, { subject: { kind: "version", id: NO_VERSION } }),
    NOT_YOURS: (it) => it.code("Ben", grantOf(it)),
    CLOSED: (it) => [close(it.ledger, "Mia"), grant(it)],
    WRONG_STATUS: (it) => it.code("Ada", grantOf(it, retired(it))),
    QUANTITY_ZERO: (it) => grant(it, { quota: 0 }),
    LICENCE_DIFFERS: (it) => {
      it.press("Otto", { ...grantOf(it), subject: { kind: "kit", id: kitOf(it) } });
    },
    DEADLINE_PASSED: (it) => grant(it, { until: it.ledger.now }),
    DEADLINE_OUT_OF_BOUNDS: (it) => grant(it, { until: it.after(731n * DAY) }),
    TOO_MANY_OPEN: (it) => {
      const op = grantOf(it);
      fill(it.ledger, "Ada");
      it.code("Ada", op);
    },
  },
  "licence.take": {
    ok: (it) => {
      const version = it.register("Ada");
      it.code("Mia", takeOf(it, version, it.order("Mia", version)));
    },
    ROLE_MISSING: (it) => take(it, {}, "Cy"),
    NOT_FOUND: (it) => take(it, { version: NO_VERSION }),
    WRONG_STATUS: (it) => it.code("Mia", takeOf(it, retired(it))),
    GRANTED_ONLY: (it) => it.code("Mia", takeOf(it, it.register("Ada", { policy: "private" }))),
    NOT_YOURS: (it) => {
      const version = it.register("Ada");
      it.code("Mia", takeOf(it, version, it.order("Max", version)));
    },
    LICENCE_DIFFERS: (it) => take(it, { order: it.order("Mia", it.register("Ben")) }),
    QUANTITY_ZERO: (it) => take(it, { quota: 0 }),
    DEADLINE_OUT_OF_BOUNDS: (it) => take(it, { until: it.after(731n * DAY) }),
  },
  "licence.deliver": {
    ok: (it) => deliver(it, granted(it)),
    NOT_FOUND: (it) => deliver(it, NO_LICENCE),
    NOT_YOURS: (it) => deliver(it, granted(it), "Mia"),
    WRONG_STATUS: (it) => {
      const licence = granted(it);
      revoke(it, licence);
      deliver(it, licence);
    },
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
  "press.reserve": {
    LICENCE_USED_UP: (it) => {
      const licence = granted(it);
      const { version } = must(it.ledger.view.get(licences, licence), "a licence");
      const who = { version, machine: undefined, order: undefined, test: false };
      it.press("Mia", { kind: "press.reserve", licence, ...who, units: 3 });
    },
  },
});

function publish(studio: PressStudio, job: Id<"job">, by = "Otto"): string {
  return studio.press(by, { kind: "kit.publish", job, reportDigest: digestOf("report"), fee: amount(80) });
}

function tested(studio: PressStudio): Id<"job"> {
  return studio.testJob("Otto", studio.register("Ada"), digestOf("settings"));
}

const KITS = casesOf(begin, {
  "kit.publish": {
    ok: (it) => publish(it, tested(it)),
    ROLE_MISSING: (it) => {
      const job = tested(it);
      dropRoles(it.ledger, "Otto");
      publish(it, job);
    },
    NOT_FOUND: (it) => publish(it, toId("job", new Uint8Array(20))),
    NOT_YOURS: (it) => publish(it, tested(it), "Mia"),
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
    ok: (it) => it.press("Otto", { kind: "kit.reprice", kit: kitOf(it), fee: amount(1) }),
    NOT_YOURS: (it) => it.press("Mia", { kind: "kit.reprice", kit: kitOf(it), fee: amount(1) }),
  },
  "kit.retire": {
    ok: (it) => it.press("Otto", { kind: "kit.retire", kit: kitOf(it) }),
    NOT_YOURS: (it) => it.press("Mia", { kind: "kit.retire", kit: kitOf(it) }),
    WRONG_STATUS: (it) => {
      const id = kitOf(it);
      it.press("Otto", { kind: "kit.retire", kit: id });
      it.press("Otto", { kind: "kit.retire", kit: id });
    },
  },
});

function kitOf(studio: PressStudio): Id<"kit"> {
  return studio.kit("Otto", studio.register("Ada"), digestOf("settings"));
}

export const LICENCES: readonly Case[] = [...LICENCES_OF_MAKERS, ...KITS];
