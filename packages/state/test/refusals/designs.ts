import { DAY, type Id, must, SECOND, toId } from "@touchmark/core";
import { currencies } from "@touchmark/engine";
import { type Draft, SALT } from "../modules/designs/design-fixture.ts";
import { RoyaltyFixture } from "../modules/designs/royalty-fixture.ts";
import type { LedgerOptions } from "../support/ledger.ts";
import { amount } from "../support/money.ts";
import { digestOf } from "../support/parties.ts";
import {
  type Case,
  casesOf,
  close,
  dropRoles,
  exhaustOpenObjects,
  mergeLegalEntities,
  session,
  unverify,
} from "./cases.ts";
import { freeze, pause } from "./orders.ts";

const MAX_AMOUNT = Number.MAX_SAFE_INTEGER;
const NO_VERSION = toId("vers", new Uint8Array(20));
const NO_DESIGN = toId("dsgn", new Uint8Array(20));

const setUp = (options: LedgerOptions) => new RoyaltyFixture(options);

function register(fixture: RoyaltyFixture, draft: Draft = {}): string {
  return fixture.code("Ada", fixture.registerOp("Ada", draft));
}

function parent(fixture: RoyaltyFixture, draft: Draft = {}, bps = 1_000): Draft {
  return { price: 100, parents: [{ version: fixture.register("Ben", draft), bps }] };
}

function measured(lower: number) {
  return { code: "D1", nominal: 10, lower, upper: 12, unit: "um" };
}

/** Refusals shared by `design.register` and `design.revise`. */
function versionRefusals(send: (fixture: RoyaltyFixture, draft?: Draft) => string) {
  return {
    ROLE_MISSING: (it: RoyaltyFixture) => {
      const contentDigest = it.claim("Ada");
      dropRoles(it.ledger, "Ada");
      send(it, { contentDigest });
    },
    CLAIM_TOO_RECENT: (it: RoyaltyFixture) => {
      const contentDigest = digestOf("young");
      it.code("Ada", it.claimOp("Ada", contentDigest));
      send(it, { contentDigest });
    },
    NOT_FOUND: (it: RoyaltyFixture) => send(it, { contentDigest: digestOf("unclaimed") }),
    DUPLICATE: (it: RoyaltyFixture) => send(it, { requiredSteps: ["anneal", "anneal"] }),
    INVALID_SHARES: (it: RoyaltyFixture) => send(it, { authors: { Ada: 9_999 } }),
    CLOSED: (it: RoyaltyFixture) => [close(it.ledger, "Max"), send(it, { authors: { Max: 10_000 } })],
    INVALID_BOUNDS: (it: RoyaltyFixture) => send(it, { characteristics: [measured(11)] }),
    WRONG_STATUS: (it: RoyaltyFixture) => {
      const draft = parent(it);
      const [first] = must(draft.parents, "parents");
      it.code("Ben", { kind: "design.retire", version: must(first, "a parent").version });
      send(it, draft);
    },
    REMIX_REFUSED: (it: RoyaltyFixture) => send(it, parent(it, { remix: "none" })),
    CURRENCY_MISMATCH: (it: RoyaltyFixture) => {
      it.ledger.plant(currencies, "USD", must(it.ledger.view.get(currencies, "EUR"), "EUR"));
      send(it, parent(it, { currency: "USD" }));
    },
    PARENT_TERMS_UNMET: (it: RoyaltyFixture) => send(it, parent(it, { remixBps: 1_001 })),
    LINEAGE_TOO_LARGE: (it: RoyaltyFixture) => {
      let draft: Draft = {};
      for (let i = 0; i < 9; i++) draft = parent(it, draft);
      send(it, draft);
    },
    OVERFLOW: (it: RoyaltyFixture) => {
      const parents = [1, 2].map(() => ({ version: it.register("Ben", { remixFloor: MAX_AMOUNT }), bps: 1 }));
      send(it, { price: MAX_AMOUNT, parents });
    },
  };
}

const VERSIONS = casesOf(setUp, {
  "design.claim": {
    ok: (it) => it.claim("Ada"),
    ROLE_MISSING: (it) => it.code("Cy", it.claimOp("Cy", SALT)),
    NOT_VERIFIED: (it) => [unverify(it.ledger, "Ada"), it.code("Ada", it.claimOp("Ada", SALT))],
    DUPLICATE: (it) => it.code("Ada", it.claimOp("Ada", SALT), it.claimOp("Ada", SALT)),
    TOO_MANY_OPEN: (it) => [exhaustOpenObjects(it.ledger, "Ada"), it.code("Ada", it.claimOp("Ada", SALT))],
  },
  "design.claimLapses": { ok: (it) => [it.claim("Ada"), it.ledger.wait(31n * DAY)] },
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
      return it.code("Ada", it.reviseOp("Ada", design, draft));
    }),
    NOT_YOURS: (it) => it.code("Ada", it.reviseOp("Ada", it.designOf(it.register("Ben")))),
    CLAIM_TOO_RECENT: (it) => {
      const design = it.designOf(it.register("Ada"));
      it.code("Ada", it.claimOp("Ada", SALT));
      it.code("Ada", it.reviseOp("Ada", design, { contentDigest: SALT }));
    },
  },
});

const MAINTENANCE = casesOf(setUp, {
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
  "design.addRepresentation": {
    ok: (it) => represent(it, it.register("Ada")),
    NOT_YOURS: (it) => represent(it, it.register("Ben")),
    NOT_FOUND: (it) => represent(it, it.register("Ada"), digestOf("unclaimed")),
    DUPLICATE: (it) => {
      const version = it.register("Ben");
      represent(it, it.register("Ada"), it.claim("Ada", it.version(version).contentDigest));
    },
    CLAIM_TOO_RECENT: (it) => {
      const version = it.register("Ada");
      it.code("Ada", it.claimOp("Ada", SALT));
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

function represent(fixture: RoyaltyFixture, version: Id<"vers">, digest = fixture.claim("Ada")): string {
  return fixture.code("Ada", { kind: "design.addRepresentation", version, digest, salt: SALT });
}

function approve(fixture: RoyaltyFixture, version: Id<"vers">): string {
  return fixture.code("Ada", { kind: "design.approveRemix", version, designer: fixture.ledger.id("Ben") });
}

function offer(fixture: RoyaltyFixture, design: Id<"dsgn">, price?: number, until = fixture.after(DAY)) {
  const askingPrice = price === undefined ? undefined : { currency: "EUR", amount: amount(price) };
  return { kind: "design.offer", design, to: fixture.ledger.id("Mia"), price: askingPrice, until } as const;
}

function newDesign(fixture: RoyaltyFixture): Id<"dsgn"> {
  return fixture.designOf(fixture.register("Ada"));
}

function offered(fixture: RoyaltyFixture, price?: number): Id<"dsgn"> {
  const design = newDesign(fixture);
  fixture.code("Ada", offer(fixture, design, price));
  return design;
}

function accept(fixture: RoyaltyFixture, design: Id<"dsgn">, price?: number) {
  const askingPrice = price === undefined ? undefined : { currency: "EUR", amount: amount(price) };
  return {
    kind: "design.accept",
    design,
    head: fixture.design(design).head,
    current: 1,
    price: askingPrice,
  } as const;
}

const TRANSFERS = casesOf(setUp, {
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
    WRONG_STATUS: (it) => it.code("Ada", accept(it, newDesign(it))),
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
    TOO_MANY_OPEN: (it) => [exhaustOpenObjects(it.ledger, "Mia"), it.code("Mia", accept(it, offered(it)))],
  },
  "design.rescind": {
    ok: (it) => it.code("Ada", { kind: "design.rescind", design: offered(it) }),
    WRONG_STATUS: (it) => it.code("Ada", { kind: "design.rescind", design: newDesign(it) }),
    NOT_YOURS: (it) => it.code("Cy", { kind: "design.rescind", design: offered(it) }),
  },
});

function contest(fixture: RoyaltyFixture, bond = 1_000): string {
  return fixture.code("Cy", fixture.contestOp(fixture.register("Ada"), bond));
}

const CONTESTS = casesOf(setUp, {
  "design.contest": {
    ok: (it) => contest(it),
    NOT_FOUND: (it) => it.code("Cy", it.contestOp(NO_VERSION)),
    NOT_VERIFIED: (it) => [unverify(it.ledger, "Cy"), contest(it)],
    WRONG_STATUS: (it) => {
      const version = it.register("Ada");
      it.contest(version);
      it.code("Mia", it.contestOp(version));
    },
    NOT_INDEPENDENT: (it) => [mergeLegalEntities(it.ledger, "Cy", "Ada"), contest(it)],
    BOND_TOO_LOW: (it) => contest(it, 999),
    INSUFFICIENT_FUNDS: (it) => contest(it, 100_001),
    FROZEN: (it) => [freeze(it, "Cy"), contest(it)],
    CURRENCY_PAUSED: (it) => [pause(it), contest(it)],
  },
  "design.contestLapses": { ok: (it) => [contest(it), it.ledger.wait(61n * DAY)] },
  "design.appeal": {
    ok: (it) => {
      const version = it.register("Ada");
      it.code(it.contest(version), it.resolveOp(version, true));
      it.code("Ada", it.appealOp(version));
    },
    WRONG_STATUS: (it) => {
      const version = it.register("Ada");
      it.contest(version);
      it.code("Ada", it.appealOp(version));
    },
  },
  "design.confirm": {
    ok: (it) =>
      it.code("Ben", { kind: "design.confirm", version: it.register("Ada", { authors: { Ben: 10_000 } }) }),
    NOT_YOURS: (it) => it.code("Ben", { kind: "design.confirm", version: it.register("Ada") }),
    DUPLICATE: (it) => it.code("Ada", { kind: "design.confirm", version: it.register("Ada") }),
  },
  "design.resolve": {
    ok: (it) => {
      const version = it.register("Ada");
      it.code(it.contest(version), it.resolveOp(version, true));
    },
    NOT_FOUND: (it) => it.code("Arb", it.resolveOp(it.register("Ada"), true)),
    NOT_YOURS: (it) => {
      const version = it.register("Ada");
      it.contest(version);
      it.code("Mia", it.resolveOp(version, true));
    },
    ROLE_MISSING: (it) => {
      const version = it.register("Ada");
      const arbiter = it.contest(version);
      dropRoles(it.ledger, arbiter);
      it.code(arbiter, it.resolveOp(version, true));
    },
  },
});

export const DESIGNS: readonly Case[] = [...VERSIONS, ...MAINTENANCE, ...TRANSFERS, ...CONTESTS];
