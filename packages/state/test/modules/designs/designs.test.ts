import { addNanos, DAY, Nanos, SECOND } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { contentDigests } from "../../../src/modules/designs/records.ts";
import { eventsOf } from "../../support/ledger.ts";
import { amount, free } from "../../support/money.ts";
import { digestOf } from "../../support/parties.ts";
import { idIn, participantOf, plantParticipant } from "../certification/certified.ts";
import { SALT, Studio } from "./studio.ts";

const ONE = Nanos.of(1n);
const CONTENT = digestOf("a bracket");

describe("claims", () => {
  test("D-1 content that is seen on its way can't be registered by another", () => {
    const studio = new Studio();
    studio.claimed("Ada", CONTENT);
    const theirs = { ...studio.registrationOf("Ben", { contentDigest: CONTENT }) };
    expect(studio.code("Ben", theirs)).toBe("NOT_FOUND");
    // Ben sees all of Ada's registration, and says her claim as well as one of his own.
    expect(studio.code("Ben", studio.claimOf("Ada", CONTENT), studio.claimOf("Ben", CONTENT))).toBe("ok");
    expect(studio.code("Ben", theirs)).toBe("CLAIM_TOO_YOUNG");
    expect(studio.code("Ada", studio.registrationOf("Ada", { contentDigest: CONTENT }))).toBe("ok");
    expect(studio.code("Ben", theirs)).toBe("DUPLICATE");
    studio.expectSound();
  });

  test("D-1 a claim serves once it is older than a second, and up to and with its last nanosecond", () => {
    for (const [after, code] of [
      [SECOND, "CLAIM_TOO_YOUNG"],
      [SECOND + 1n, "ok"],
      [30n * DAY, "ok"],
    ] as const) {
      const studio = new Studio();
      const registration = studio.registrationOf("Ada", { contentDigest: CONTENT });
      expect(studio.code("Ada", studio.claimOf("Ada", CONTENT))).toBe("ok");
      expect(studio.codeAt(studio.after(after), "Ada", registration)).toBe(code);
    }
    const studio = new Studio();
    const registration = studio.registrationOf("Ada", { contentDigest: CONTENT });
    expect(studio.code("Ada", studio.claimOf("Ada", CONTENT))).toBe("ok");
    const last = studio.after(30n * DAY);
    expect(studio.codeAt(addNanos(last, ONE), "Ada", registration)).toBe("NOT_FOUND");
    expect(participantOf(studio.ledger, "Ada")).toMatchObject({ openObjects: 0 });
    studio.expectSound();
  });

  test("D-1 another form of the content needs its claim too, and no digest is two versions'", () => {
    const studio = new Studio();
    const version = studio.register("Ada", { contentDigest: studio.claimed("Ada", CONTENT) });
    const other = studio.register("Ben");
    const represent = { kind: "design.represent", version: other, digest: CONTENT, salt: SALT } as const;
    expect(studio.code("Ben", represent)).toBe("NOT_FOUND");
    studio.claimed("Ben", CONTENT);
    expect(studio.code("Ben", represent)).toBe("DUPLICATE");
    const digest = studio.claimed("Ada");
    expect(studio.code("Ada", { ...represent, version, digest })).toBe("ok");
    expect(studio.version(version).representations).toEqual([digest]);
    expect(studio.ledger.view.get(contentDigests, digest)).toEqual(version);
    studio.expectSound();
  });
});

describe("derivation", () => {
  test("D-3 a parent is derived from as its owner lets: by anybody, by whom it approves, or by nobody else", () => {
    const studio = new Studio();
    const parents = (version: Parameters<Studio["version"]>[0], bps = 5_000) => ({
      price: 100,
      parents: [{ version, bps }],
    });
    const closed = studio.register("Ada", { remix: "none" });
    expect(studio.code("Ben", studio.registrationOf("Ben", parents(closed)))).toBe("REMIX_REFUSED");
    expect(studio.code("Ada", studio.registrationOf("Ada", parents(closed)))).toBe("ok");
    const asked = studio.register("Ada", { remix: "approval", remixBps: 3_000 });
    const approve = {
      kind: "design.approveRemix",
      version: asked,
      designer: studio.ledger.id("Ben"),
    } as const;
    expect(studio.code("Ben", studio.registrationOf("Ben", parents(asked)))).toBe("REMIX_REFUSED");
    expect(studio.code("Ben", approve)).toBe("NOT_YOURS");
    expect(studio.code("Ada", approve)).toBe("ok");
    expect(studio.code("Ben", studio.registrationOf("Ben", parents(asked, 2_999)))).toBe(
      "PARENT_TERMS_UNMET",
    );
    expect(studio.code("Ben", studio.registrationOf("Ben", parents(asked, 3_000)))).toBe("ok");
    expect(studio.code("Ada", { kind: "design.retire", version: asked })).toBe("ok");
    expect(studio.code("Ben", studio.registrationOf("Ben", parents(asked)))).toBe("WRONG_STATUS");
    studio.expectSound();
  });

  test("D-4 a new price makes a new table; what is derived keeps its own", () => {
    const studio = new Studio();
    const parent = studio.register("Ada", { price: 100, remixFloor: 50 });
    const child = studio.register("Ben", { price: 200, parents: [{ version: parent, bps: 1_000 }] });
    expect(studio.code("Ada", { kind: "design.reprice", version: parent, price: amount(7) })).toBe("ok");
    expect(studio.version(parent)).toMatchObject({ price: 7, priceSeq: 2 });
    expect([studio.paid(child, parent), studio.paid(child, child)]).toEqual([50, 150]);
    const reprice = { kind: "design.reprice", version: child, price: amount(49) } as const;
    expect(studio.code("Ben", reprice)).toBe("PARENT_TERMS_UNMET");
    expect(studio.code("Ben", { ...reprice, price: amount(50) })).toBe("ok");
    expect([studio.paid(child, parent), studio.paid(child, child)]).toEqual([50, 0]);
    studio.expectSound();
  });
});

describe("handing over", () => {
  test("D-6 an author gives its share away, and can then leave", () => {
    const studio = new Studio();
    const version = studio.register("Ben", { authors: { Ben: 7_000, Ada: 3_000 } });
    expect(participantOf(studio.ledger, "Ada")).toMatchObject({ ties: 1 });
    const assign = { kind: "design.assign", version, to: studio.ledger.id("Ben") } as const;
    expect(studio.code("Cy", assign)).toBe("NOT_YOURS");
    expect(studio.code("Ada", { ...assign, to: studio.ledger.id("Cy") })).toBe("ok");
    expect(studio.code("Cy", assign)).toBe("ok");
    expect(studio.version(version).authors).toEqual([{ payee: studio.ledger.id("Ben"), bps: 10_000 }]);
    const ties = ["Ada", "Cy", "Ben"].map((name) => participantOf(studio.ledger, name)?.ties);
    expect(ties).toEqual([0, 0, 1]);
    studio.expectSound();
  });

  test("D-7 a design changes hands as the receiver saw it, and its authors earn on", () => {
    const studio = new Studio();
    const version = studio.register("Ben", { price: 5 });
    const design = studio.designOf(version);
    const price = { currency: "EUR", amount: amount(400) };
    const until = studio.after(DAY);
    const to = studio.ledger.id("Cy");
    expect(studio.code("Ben", { kind: "design.offer", design, to, price, until })).toBe("ok");
    for (const op of [
      studio.revisionOf("Ben", design, { contentDigest: CONTENT }),
      { kind: "design.reprice", version, price: amount(6) } as const,
      { kind: "design.retire", version } as const,
    ])
      expect(studio.code("Ben", op)).toBe("WRONG_STATUS");
    const accept = { kind: "design.accept", design, head: version, current: 1, price } as const;
    expect(studio.code("Cy", { ...accept, current: 2 })).toBe("TERMS_CHANGED");
    const receipt = studio.ledger.send("Cy", accept);
    expect(eventsOf(receipt)).toEqual(["pay.transferred", "design.accepted"]);
    expect([free(studio.ledger, "Cy"), free(studio.ledger, "Ben")]).toEqual([99_600, 400]);
    expect(studio.code("Ben", { kind: "design.retire", version })).toBe("NOT_YOURS");
    expect(studio.version(version).authors).toEqual([{ payee: studio.ledger.id("Ben"), bps: 10_000 }]);
    const open = ["Ben", "Cy"].map((name) => participantOf(studio.ledger, name)?.openObjects);
    expect(open).toEqual([0, 1]);
    studio.expectSound();
  });

  test("D-7 an offer holds up to and with its last nanosecond", () => {
    for (const [late, code] of [
      [0n, "ok"],
      [1n, "WRONG_STATUS"],
    ] as const) {
      const studio = new Studio();
      const version = studio.register("Ben");
      const design = studio.designOf(version);
      const until = studio.after(DAY);
      const terms = { to: studio.ledger.id("Cy"), price: undefined, until };
      expect(studio.code("Ben", { kind: "design.offer", design, ...terms })).toBe("ok");
      const accept = { kind: "design.accept", design, head: version, current: 1, price: undefined } as const;
      expect(studio.codeAt(addNanos(until, Nanos.of(late)), "Cy", accept)).toBe(code);
      studio.expectSound();
    }
  });

  test("D-2 D-5 who has retired all versions has nothing open; the next version opens the design again", () => {
    const studio = new Studio();
    const first = studio.register("Ben");
    const design = studio.designOf(first);
    const second = studio.revise("Ben", design);
    expect(studio.design(design)).toMatchObject({ head: second, seq: 2, current: 2 });
    const open = () => participantOf(studio.ledger, "Ben")?.openObjects;
    for (const version of [first, second])
      expect([open(), studio.code("Ben", { kind: "design.retire", version })]).toEqual([1, "ok"]);
    expect(open()).toBe(0);
    studio.revise("Ben", design);
    expect(open()).toBe(1);
    studio.expectSound();
  });

  test("I-12 a victim that was made an author against its will hands the share on", () => {
    const studio = new Studio();
    const version = studio.register("Ben", { authors: { Max: 10_000 } });
    expect(studio.code("Max", { kind: "participant.close" })).toBe("STILL_OPEN");
    expect(studio.code("Max", { kind: "design.assign", version, to: studio.ledger.id("Fund") })).toBe("ok");
    expect(studio.code("Max", { kind: "participant.close" })).toBe("ok");
    plantParticipant(studio.ledger, "Ben", () => ({ status: "CLOSED" }));
    const receipt = studio.ledger.send("Cy", studio.contestOf(version));
    expect(idIn(receipt, "design.contested", "vers", "version")).toEqual(version);
  });
});
