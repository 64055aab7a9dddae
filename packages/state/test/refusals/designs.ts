import { DAY, type Id, must, SECOND, toId } from "@touchmark/core";
import { currencies } from "../../src/modules/payments/records.ts";
import { PressStudio } from "../modules/designs/press-studio.ts";
import { type Draft, SALT } from "../modules/designs/studio.ts";
import type { LedgerOptions } from "../support/ledger.ts";
import { amount } from "../support/money.ts";
import { digestOf } from "../support/parties.ts";
import { type Case, casesOf, close, dropRoles, fill, session, unite, unverify } from "./cases.ts";

const MOST = Number.MAX_SAFE_INTEGER;
const NO_VERSION = toId("vers", new Uint8Array(20));
const NO_DESIGN = toId("dsgn", new Uint8Array(20));

const begin = (options: LedgerOptions) => new PressStudio(options);

function register(studio: PressStudio, draft: Draft = {}): string {
  return studio.code("Ada", studio.registrationOf("Ada", draft));
}

function parent(studio: PressStudio, draft: Draft = {}, bps = 1_000): Draft {
  return { price: 100, parents: [{ version: studio.register("Ben", draft), bps }] };
}

function measured(lower: number) {
  return { code: "D1", nominal: 10, lower, upper: 12, unit: "um" };
}

/** What a new version is refused with, whether it is the first of its design or not. */
function versionRefusals(send: (studio: PressStudio, draft?: Draft) => string) {
  return {
    ROLE_MISSING: (it: PressStudio) => {
      const contentDigest = it.claimed("Ada");
      dropRoles(it.ledger, "Ada");
      send(it, { contentDigest });
    },
    CLAIM_TOO_YOUNG: (it: PressStudio) => {
      const contentDigest = digestOf("young");
      it.code("Ada", it.claimOf("Ada", contentDigest));
      send(it, { contentDigest });
    },
    NOT_FOUND: (it: PressStudio) => send(it, { contentDigest: digestOf("unclaimed") }),
    DUPLICATE: (it: PressStudio) => send(it, { requiredSteps: ["anneal", "anneal"] }),
    SHARES_WRONG: (it: PressStudio) => send(it, { authors: { Ada: 9_999 } }),
    CLOSED: (it: PressStudio) => [close(it.ledger, "Max"), send(it, { authors: { Max: 10_000 } })],
    BOUNDS_CROSSED: (it: PressStudio) => send(it, { characteristics: [measured(11)] }),
    WRONG_STATUS: (it: PressStudio) => {
      const draft = parent(it);
      const [first] = must(draft.parents, "parents");
      it.code("Ben", { kind: "design.retire", version: must(first, "a parent").version });
      send(it, draft);
    },
    REMIX_REFUSED: (it: PressStudio) => send(it, parent(it, { remix: "none" })),
    CURRENCY_DIFFERS: (it: PressStudio) => {
      it.ledger.plant(currencies, "USD", must(it.ledger.view.get(currencies, "EUR"), "EUR"));
      send(it, parent(it, { currency: "USD" }));
    },
    PARENT_TERMS_UNMET: (it: PressStudio) => send(it, parent(it, { remixBps: 1_001 })),
    LINEAGE_TOO_LARGE: (it: PressStudio) => {
      let draft: Draft = {};
      for (let i = 0; i < 9; i++) draft = parent(it, draft);
      send(it, draft);
    },
    OVERFLOW: (it: PressStudio) => {
      const parents = [1, 2].map(() => ({ version: it.register("Ben", { remixFloor: MOST }), bps: 1 }));
      send(it, { price: MOST, parents });
    },
  };
}

const VERSIONS = casesOf(begin, {
  "design.claim": {
    ok: (it) => it.claimed("Ada"),
    ROLE_MISSING: (it) => it.code("Cy", it.claimOf("Cy", SALT)),
    NOT_VERIFIED: (it) => [unverify(it.ledger, "Ada"), it.code("Ada", it.claimOf("Ada", SALT))],
    DUPLICATE: (it) => it.code("Ada", it.claimOf("Ada", SALT), it.claimOf("Ada", SALT)),
    TOO_MANY_OPEN: (it) => [fill(it.ledger, "Ada"), it.code("Ada", it.claimOf("Ada", SALT))],
  },
  "design.claimLapses": { ok: (it) => [it.claimed("Ada"), it.ledger.wait(31n * DAY)] },
  "design.register": {
    ok: (it) => register(it, parent(it)),
    ...versionRefusals(register),
  },
  "design.revise": {
    ok: (it) => it.revise("Ada", it.designOf(it.register("Ada"))),
    ...versionRefusals((it, draft) => {
      const design = it.designOf(it.register("Ben"));
      const sold = { to: it.ledger.id("Ada"), price: undefined, until: it.after(DAY) };
      it.code("Ben", { kind: "design.offer", design, ...sold });
      const { head } = it.design(design);
      it.code("Ada", { kind: "design.accept", design, head, current: 1, price: undefined });
      return it.code("Ada", it.revisionOf("Ada", design, draft));
    }),
    NOT_YOURS: (it) => it.code("Ada", it.revisionOf("Ada", it.designOf(it.register("Ben")))),
    CLAIM_TOO_YOUNG: (it) => {
      const design = it.designOf(it.register("Ada"));
      it.code("Ada", it.claimOf("Ada", SALT));
      it.code("Ada", it.revisionOf("Ada", design, { contentDigest: SALT }));
    },
  },
});

const UPKEEP = casesOf(begin, {
  "design.reprice": {
    ok: (it) => it.code("Ada", { kind: "design.reprice", version: it.register("Ada"), price: amount(5) }),
    NOT_FOUND: (it) => it.code("Ada", { kind: "design.reprice", version: NO_VERSION, price: amount(5) }),
    NOT_YOURS: (it) =>
      it.code("Ben", { kind: "design.reprice", version: it.register("Ada"), price: amount(5) }),
    WRONG_STATUS: (it) => {
      const version = it.register("Ada");
      it.contest(version);
      it.code("Ada", { kind: "design.reprice", version, price: amount(5) });
    },
    PARENT_TERMS_UNMET: (it) => {
      const version = it.register("Ada", parent(it, { remixFloor: 50 }));
      it.code("Ada", { kind: "design.reprice", version, price: amount(49) });
    },
  },
  "design.represent": {
    ok: (it) => represent(it, it.register("Ada")),
    NOT_YOURS: (it) => represent(it, it.register("Ben")),
    NOT_FOUND: (it) => represent(it, it.register("Ada"), digestOf("unclaimed")),
    DUPLICATE: (it) => {
      const version = it.register("Ben");
      represent(it, it.register("Ada"), it.claimed("Ada", it.version(version).contentDigest));
    },
    CLAIM_TOO_YOUNG: (it) => {
      const version = it.register("Ada");
      it.code("Ada", it.claimOf("Ada", SALT));
      represent(it, version, SALT);
    },
    LIST_FULL: (it) => {
      const version = it.register("Ada");
      for (let i = 0; i < 9; i++) represent(it, version);
    },
  },
  "design.approveRemix": {
    ok: (it) => approve(it, it.register("Ada", { remix: "approval" })),
    NOT_YOURS: (it) => approve(it, it.register("Ben", { remix: "approval" })),
    WRONG_STATUS: (it) => approve(it, it.register("Ada")),
    DUPLICATE: (it) => {
      const version = it.register("Ada", { remix: "approval" });
      approve(it, version);
      approve(it, version);
    },
  },
  "design.retire": {
    ok: (it) => it.code("Ada", { kind: "design.retire", version: it.register("Ada") }),
    NOT_YOURS: (it) => it.code("Ben", { kind: "design.retire", version: it.register("Ada") }),
    WRONG_STATUS: (it) => {
      const version = it.register("Ada");
      it.code("Ada", { kind: "design.retire", version });
      it.code("Ada", { kind: "design.retire", version });
    },
  },
  "design.assign": {
    ok: (it) =>
      it.code("Ada", { kind: "design.assign", version: it.register("Ada"), to: it.ledger.id("Cy") }),
    NOT_YOURS: (it) =>
      it.code("Ben", { kind: "design.assign", version: it.register("Ada"), to: it.ledger.id("Cy") }),
    SAME_PARTY: (it) =>
      it.code("Ada", { kind: "design.assign", version: it.register("Ada"), to: it.ledger.id("Ada") }),
    CLOSED: (it) => {
      close(it.ledger, "Max");
      it.code("Ada", { kind: "design.assign", version: it.register("Ada"), to: it.ledger.id("Max") });
    },
  },
});

function represent(studio: PressStudio, version: Id<"vers">, digest = studio.claimed("Ada")): string {
  return studio.code("Ada", { kind: "design.represent", version, digest, salt: SALT });
}

function approve(studio: PressStudio, version: Id<"vers">): string {
  return studio.code("Ada", { kind: "design.approveRemix", version, designer: studio.ledger.id("Ben") });
}

function offer(studio: PressStudio, design: Id<"dsgn">, price?: number, until = studio.after(DAY)) {
  const asked = price === undefined ? undefined : { currency: "EUR", amount: amount(price) };
  return { kind: "design.offer", design, to: studio.ledger.id("Mia"), price: asked, until } as const;
}

function newDesign(studio: PressStudio): Id<"dsgn"> {
  return studio.designOf(studio.register("Ada"));
}

function offered(studio: PressStudio, price?: number): Id<"dsgn"> {
  const design = newDesign(studio);
  studio.code("Ada", offer(studio, design, price));
  return design;
}

function accept(studio: PressStudio, design: Id<"dsgn">, price?: number) {
  const asked = price === undefined ? undefined : { currency: "EUR", amount: amount(price) };
  return {
    kind: "design.accept",
    design,
    head: studio.design(design).head,
    current: 1,
    price: asked,
  } as const;
}

const HANDOVER = casesOf(begin, {
  "design.offer": {
    ok: (it) => offered(it),
    NOT_FOUND: (it) => it.code("Ada", offer(it, NO_DESIGN)),
    NOT_YOURS: (it) => it.code("Cy", offer(it, newDesign(it))),
    WRONG_STATUS: (it) => it.code("Ada", offer(it, offered(it))),
    SAME_PARTY: (it) => it.code("Ada", { ...offer(it, newDesign(it)), to: it.ledger.id("Ada") }),
    CLOSED: (it) => [close(it.ledger, "Mia"), it.code("Ada", offer(it, newDesign(it)))],
    AMOUNT_ZERO: (it) => it.code("Ada", offer(it, newDesign(it), 0)),
    DEADLINE_PASSED: (it) => it.code("Ada", offer(it, newDesign(it), undefined, it.after(SECOND))),
    DEADLINE_OUT_OF_BOUNDS: (it) => it.code("Ada", offer(it, newDesign(it), 5, it.after(731n * DAY))),
  },
  "design.offerExpires": { ok: (it) => [offered(it), it.ledger.wait(2n * DAY)] },
  "design.accept": {
    ok: (it) => it.code("Mia", accept(it, offered(it, 5), 5)),
    WRONG_STATUS: (it) => it.code("Mia", accept(it, newDesign(it))),
    NOT_YOURS: (it) => it.code("Cy", accept(it, offered(it))),
    TERMS_CHANGED: (it) => it.code("Mia", accept(it, offered(it, 5), 4)),
    INSUFFICIENT_FUNDS: (it) => it.code("Mia", accept(it, offered(it, 100_001), 100_001)),
    FROZEN: (it) => {
      freeze(it, "Mia");
      it.code("Mia", accept(it, offered(it, 5), 5));
    },
    CURRENCY_PAUSED: (it) => {
      pause(it);
      it.code("Mia", accept(it, offered(it, 5), 5));
    },
    SPENDING_LIMIT: (it) => it.code(session(it.ledger, "Mia", 408), accept(it, offered(it, 5), 5)),
    TOO_MANY_OPEN: (it) => [fill(it.ledger, "Mia"), it.code("Mia", accept(it, offered(it)))],
  },
  "design.rescind": {
    ok: (it) => it.code("Ada", { kind: "design.rescind", design: offered(it) }),
    WRONG_STATUS: (it) => it.code("Ada", { kind: "design.rescind", design: newDesign(it) }),
    NOT_YOURS: (it) => it.code("Cy", { kind: "design.rescind", design: offered(it) }),
  },
});

function freeze(studio: PressStudio, name: string): void {
  const order = { account: studio.ledger.id(name), order: digestOf("order") };
  studio.code("Iss", { kind: "pay.freeze", currency: "EUR", ...order });
}

function pause(studio: PressStudio): void {
  const euro = must(studio.ledger.view.get(currencies, "EUR"), "EUR");
  studio.ledger.plant(currencies, "EUR", { ...euro, paused: true });
}

function contest(studio: PressStudio, bond = 1_000): string {
  return studio.code("Cy", studio.contestOf(studio.register("Ada"), bond));
}

const CONTESTS = casesOf(begin, {
  "design.contest": {
    ok: (it) => contest(it),
    NOT_FOUND: (it) => it.code("Cy", it.contestOf(NO_VERSION)),
    NOT_VERIFIED: (it) => [unverify(it.ledger, "Cy"), contest(it)],
    WRONG_STATUS: (it) => {
      const version = it.register("Ada");
      it.contest(version);
      it.code("Mia", it.contestOf(version));
    },
    NOT_INDEPENDENT: (it) => [unite(it.ledger, "Cy", "Ada"), contest(it)],
    BOND_TOO_LOW: (it) => contest(it, 999),
    INSUFFICIENT_FUNDS: (it) => contest(it, 100_001),
    FROZEN: (it) => [freeze(it, "Cy"), contest(it)],
    CURRENCY_PAUSED: (it) => [pause(it), contest(it)],
  },
  "design.contestLapses": { ok: (it) => [contest(it), it.ledger.wait(31n * DAY)] },
  "design.resolve": {
    ok: (it) => {
      const version = it.register("Ada");
      it.code(it.contest(version), it.resolutionOf(version, true));
    },
    NOT_FOUND: (it) => it.code("Arb", it.resolutionOf(it.register("Ada"), true)),
    NOT_YOURS: (it) => {
      const version = it.register("Ada");
      it.contest(version);
      it.code("Mia", it.resolutionOf(version, true));
    },
    ROLE_MISSING: (it) => {
      const version = it.register("Ada");
      const arbiter = it.contest(version);
      dropRoles(it.ledger, arbiter);
      it.code(arbiter, it.resolutionOf(version, true));
    },
  },
});

export const DESIGNS: readonly Case[] = [...VERSIONS, ...UPKEEP, ...HANDOVER, ...CONTESTS];
