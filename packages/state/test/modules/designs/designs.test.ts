import { addNanos, DAY, Duration, NANOSECOND, SECOND } from "@touchmark/core";
import { allows } from "@touchmark/engine";
import { describe, expect, test } from "vitest";
import { contentDigests } from "../../../src/records/designs.ts";
import { eventsOf } from "../../support/ledger.ts";
import { amount, free } from "../../support/money.ts";
import { digestOf } from "../../support/parties.ts";
import { idIn, participantOf, plantParticipant } from "../certification/world.ts";
import { DesignFixture, SALT } from "./design-fixture.ts";

const CONTENT = digestOf("a bracket");

describe("claims", () => {
  test("D-1 a pending registration cannot be front-run", () => {
    const fixture = new DesignFixture();
    fixture.claim("Ada", CONTENT);
    const copiedRegistration = { ...fixture.registerOp("Ben", { contentDigest: CONTENT }) };
    expect(fixture.code("Ben", copiedRegistration)).toBe("NOT_FOUND");
    // Ben sees Ada's pending registration, then submits both a copy of her claim and his own.
    expect(fixture.code("Ben", fixture.claimOp("Ada", CONTENT), fixture.claimOp("Ben", CONTENT))).toBe("ok");
    expect(fixture.code("Ben", copiedRegistration)).toBe("CLAIM_TOO_RECENT");
    expect(fixture.code("Ada", fixture.registerOp("Ada", { contentDigest: CONTENT }))).toBe("ok");
    expect(fixture.code("Ben", copiedRegistration)).toBe("DUPLICATE");
    fixture.expectInvariants();
  });

  test("D-1 a claim is usable from just after one second until its exact deadline", () => {
    for (const [after, code] of [
      [SECOND, "CLAIM_TOO_RECENT"],
      [SECOND + 1n, "ok"],
      [30n * DAY, "ok"],
    ] as const) {
      const fixture = new DesignFixture();
      const registration = fixture.registerOp("Ada", { contentDigest: CONTENT });
      expect(fixture.code("Ada", fixture.claimOp("Ada", CONTENT))).toBe("ok");
      expect(fixture.codeAt(fixture.after(after), "Ada", registration)).toBe(code);
    }
    const fixture = new DesignFixture();
    const registration = fixture.registerOp("Ada", { contentDigest: CONTENT });
    expect(fixture.code("Ada", fixture.claimOp("Ada", CONTENT))).toBe("ok");
    const last = fixture.after(30n * DAY);
    expect(fixture.codeAt(addNanos(last, NANOSECOND), "Ada", registration)).toBe("NOT_FOUND");
    expect(participantOf(fixture.ledger, "Ada")).toMatchObject({ openObjects: 0 });
    fixture.expectInvariants();
  });

  test("D-1 a representation needs a claim, and a digest belongs to only one version", () => {
    const fixture = new DesignFixture();
    const version = fixture.register("Ada", { contentDigest: fixture.claim("Ada", CONTENT) });
    const other = fixture.register("Ben");
    const represent = {
      kind: "design.addRepresentation",
      version: other,
      digest: CONTENT,
      salt: SALT,
    } as const;
    expect(fixture.code("Ben", represent)).toBe("NOT_FOUND");
    fixture.claim("Ben", CONTENT);
    expect(fixture.code("Ben", represent)).toBe("DUPLICATE");
    const digest = fixture.claim("Ada");
    expect(fixture.code("Ada", { ...represent, version, digest })).toBe("ok");
    expect(fixture.version(version).representations).toEqual([digest]);
    expect(fixture.ledger.view.get(contentDigests, digest)).toEqual(version);
    fixture.expectInvariants();
  });
});

describe("derivation", () => {
  test("D-3 deriving from a version follows its remix policy", () => {
    const fixture = new DesignFixture();
    const parents = (version: Parameters<DesignFixture["version"]>[0], bps = 5_000) => ({
      price: 100,
      parents: [{ version, bps }],
    });
    const closed = fixture.register("Ada", { remix: "none" });
    expect(fixture.code("Ben", fixture.registerOp("Ben", parents(closed)))).toBe("REMIX_REFUSED");
    expect(fixture.code("Ada", fixture.registerOp("Ada", parents(closed)))).toBe("ok");
    const restricted = fixture.register("Ada", { remix: "approval", remixBps: 3_000 });
    const approve = {
      kind: "design.approveRemix",
      version: restricted,
      designer: fixture.ledger.id("Ben"),
    } as const;
    expect(fixture.code("Ben", fixture.registerOp("Ben", parents(restricted)))).toBe("REMIX_REFUSED");
    expect(fixture.code("Ben", approve)).toBe("NOT_YOURS");
    expect(fixture.code("Ada", approve)).toBe("ok");
    expect(fixture.code("Ben", fixture.registerOp("Ben", parents(restricted, 2_999)))).toBe(
      "PARENT_TERMS_UNMET",
    );
    expect(fixture.code("Ben", fixture.registerOp("Ben", parents(restricted, 3_000)))).toBe("ok");
    expect(fixture.code("Ada", { kind: "design.retire", version: restricted })).toBe("ok");
    expect(fixture.code("Ben", fixture.registerOp("Ben", parents(restricted)))).toBe("WRONG_STATUS");
    fixture.expectInvariants();
  });

  test("D-4 repricing recomputes the version's table and leaves derived versions unchanged", () => {
    const fixture = new DesignFixture();
    const parent = fixture.register("Ada", { price: 100, remixFloor: 50 });
    const child = fixture.register("Ben", { price: 200, parents: [{ version: parent, bps: 1_000 }] });
    expect(fixture.code("Ada", { kind: "design.reprice", version: parent, price: amount(7) })).toBe("ok");
    expect(fixture.version(parent)).toMatchObject({ price: 7, priceSeq: 2 });
    expect([fixture.payoutTo(child, parent), fixture.payoutTo(child, child)]).toEqual([50, 150]);
    const reprice = { kind: "design.reprice", version: child, price: amount(49) } as const;
    expect(fixture.code("Ben", reprice)).toBe("PARENT_TERMS_UNMET");
    expect(fixture.code("Ben", { ...reprice, price: amount(50) })).toBe("ok");
    expect([fixture.payoutTo(child, parent), fixture.payoutTo(child, child)]).toEqual([50, 0]);
    fixture.expectInvariants();
  });
});

describe("transfers and retirement", () => {
  test("D-6 assigning a share moves it to the receiver and frees the former author", () => {
    const fixture = new DesignFixture();
    const version = fixture.register("Ben", { authors: { Ben: 7_000, Ada: 3_000 } });
    expect(participantOf(fixture.ledger, "Ada")).toMatchObject({ dependents: 1 });
    const assign = { kind: "design.assign", version, to: fixture.ledger.id("Ben") } as const;
    expect(fixture.code("Cy", assign)).toBe("NOT_YOURS");
    expect(fixture.code("Ada", { ...assign, to: fixture.ledger.id("Cy") })).toBe("ok");
    expect(fixture.code("Cy", assign)).toBe("ok");
    expect(fixture.version(version).authors).toEqual([{ payee: fixture.ledger.id("Ben"), bps: 10_000 }]);
    const ties = ["Ada", "Cy", "Ben"].map((name) => participantOf(fixture.ledger, name)?.dependents);
    expect(ties).toEqual([0, 0, 1]);
    fixture.expectInvariants();
  });

  test("D-7 a design is transferred on the terms the receiver saw, and its authors keep their shares", () => {
    const fixture = new DesignFixture();
    const version = fixture.register("Ben", { price: 5 });
    const design = fixture.designOf(version);
    const price = { currency: "EUR", amount: amount(400) };
    const until = fixture.after(DAY);
    const to = fixture.ledger.id("Cy");
    expect(fixture.code("Ben", { kind: "design.offer", design, to, price, until })).toBe("ok");
    for (const op of [
      fixture.reviseOp("Ben", design, { contentDigest: CONTENT }),
      { kind: "design.reprice", version, price: amount(6) } as const,
      { kind: "design.retire", version } as const,
    ])
      expect(fixture.code("Ben", op)).toBe("WRONG_STATUS");
    const accept = { kind: "design.accept", design, head: version, current: 1, price } as const;
    expect(fixture.code("Cy", { ...accept, current: 2 })).toBe("TERMS_CHANGED");
    const receipt = fixture.ledger.send("Cy", accept);
    expect(eventsOf(receipt)).toEqual(["pay.transferred", "design.accepted"]);
    expect([free(fixture.ledger, "Cy"), free(fixture.ledger, "Ben")]).toEqual([99_600, 400]);
    expect(fixture.code("Ben", { kind: "design.retire", version })).toBe("NOT_YOURS");
    expect(fixture.version(version).authors).toEqual([{ payee: fixture.ledger.id("Ben"), bps: 10_000 }]);
    const open = ["Ben", "Cy"].map((name) => participantOf(fixture.ledger, name)?.openObjects);
    expect(open).toEqual([0, 1]);
    fixture.expectInvariants();
  });

  test("D-7 an offer can be accepted at its exact deadline and no later", () => {
    for (const [late, code] of [
      [0n, "ok"],
      [1n, "NOT_YOURS"],
    ] as const) {
      const fixture = new DesignFixture();
      const version = fixture.register("Ben");
      const design = fixture.designOf(version);
      const until = fixture.after(DAY);
      const terms = { to: fixture.ledger.id("Cy"), price: undefined, until };
      expect(fixture.code("Ben", { kind: "design.offer", design, ...terms })).toBe("ok");
      const accept = { kind: "design.accept", design, head: version, current: 1, price: undefined } as const;
      expect(fixture.codeAt(addNanos(until, Duration.of(late)), "Cy", accept)).toBe(code);
      fixture.expectInvariants();
    }
  });

  test("D-2 D-5 a design counts as an open object only while it has an available version", () => {
    const fixture = new DesignFixture();
    const first = fixture.register("Ben");
    const design = fixture.designOf(first);
    const second = fixture.revise("Ben", design);
    expect(fixture.design(design)).toMatchObject({ head: second, seq: 2, current: 2 });
    const open = () => participantOf(fixture.ledger, "Ben")?.openObjects;
    for (const version of [first, second])
      expect([open(), fixture.code("Ben", { kind: "design.retire", version })]).toEqual([1, "ok"]);
    expect(open()).toBe(0);
    fixture.revise("Ben", design);
    expect(open()).toBe(1);
    fixture.expectInvariants();
  });

  test("I-12 a participant named as author without consent can assign the share and close its account", () => {
    const fixture = new DesignFixture();
    const version = fixture.register("Ben", { authors: { Max: 10_000 } });
    expect(fixture.code("Max", { kind: "participant.close" })).toBe("STILL_OPEN");
    expect(fixture.code("Max", { kind: "design.assign", version, to: fixture.ledger.id("Fund") })).toBe("ok");
    expect(fixture.code("Max", { kind: "participant.close" })).toBe("ok");
    plantParticipant(fixture.ledger, "Ben", () => ({ status: "CLOSED" }));
    const receipt = fixture.ledger.send("Cy", fixture.contestOp(version));
    expect(idIn(receipt, "design.contested", "vers", "version")).toEqual(version);
  });
});

test.each([
  ["licensed", "WRONG_STATUS"],
  ["private", "ok"],
] as const)("D-13 a private revision of a %s design gives %s", (policy, code) => {
  const fixture = new DesignFixture();
  const design = fixture.designOf(fixture.register("Ada", { policy }));
  expect(fixture.code("Ada", fixture.reviseOp("Ada", design, { policy: "private" }))).toBe(code);
});

test.each([
  ["licensed", ["Ada", "Ben"]],
  ["private", ["Ada"]],
] as const)("D-13 the digest of a %s version leads %j to it", (policy, readers) => {
  const fixture = new DesignFixture();
  const { ledger } = fixture;
  const value = fixture.register("Ada", { policy });
  const entry = { key: fixture.version(value).contentDigest, value };
  const canFind = (name: string) =>
    allows(contentDigests.visibility, { id: ledger.id(name), state: ledger.view, now: ledger.now }, entry);
  expect(["Ada", "Ben"].filter(canFind)).toEqual(readers);
});

test("D-3 by default, a remix pays its parent the parent's current price", () => {
  const fixture = new DesignFixture();
  const draft = fixture.registerOp("Ada", { price: 1_000, remix: "open", remixBps: 1_000 });
  const version = idIn(
    fixture.ledger.send("Ada", { ...draft, remixFloor: undefined }),
    "design.registered",
    "vers",
    "version",
  );
  const parents = [{ version, bps: 1_000 }];
  const remixAt = (price: number) =>
    fixture.code("Ben", fixture.registerOp("Ben", { price, policy: "open", parents }));
  expect([remixAt(0), remixAt(999)]).toEqual(["PARENT_TERMS_UNMET", "PARENT_TERMS_UNMET"]);
  const remix = fixture.register("Ben", { price: 1_200, parents });
  expect(fixture.version(remix).table).toContainEqual({ version, amount: 1_000 });
  fixture.ledger.send("Ada", { kind: "design.reprice", version, price: amount(2_000) });
  expect([remixAt(1_999), remixAt(2_000)]).toEqual(["PARENT_TERMS_UNMET", "ok"]);
  expect(fixture.code("Ben", { kind: "design.reprice", version: remix, price: amount(1_100) })).toBe("ok");
  fixture.expectInvariants();
});
