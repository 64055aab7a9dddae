import { addNanos, DAY, Duration, must, SECOND, toId } from "@touchmark/core";
import { ARBITERS_MAX, arbiterRoster, participants, SINGLETON_KEY } from "@touchmark/engine";
import { outage } from "@touchmark/engine/testing";
import { expect, test } from "vitest";
import { contests } from "../../../src/records/designs.ts";
import { fileGrants, hasFileGrant } from "../../../src/records/files.ts";
import { arbiterDraws } from "../../../src/shared/arbitration/records.ts";
import { arbiterName, endDrawPeriod } from "../../support/draws.ts";
import { digestOf } from "../../support/parties.ts";
import { participantOf, plantSameLegalEntity } from "../certification/world.ts";
import { FileFixture } from "../files/file-fixture.ts";

/** Cy's contest of Ada's design, during its answer period. */
function filed(fixture = new FileFixture(), reason = digestOf("mine")) {
  const version = fixture.subject.id;
  const key = { kind: "contest", id: version } as const;
  expect(fixture.code("Cy", { ...fixture.contestOp(version), reason })).toBe("ok");
  const draw = () => must(fixture.ledger.view.get(arbiterDraws, key), "a draw");
  return { fixture, version, key, draw, reject: { kind: "arbiter.reject", case: key } as const };
}

test("AR-1 attack: the same filing on the same chain gets either arbiter, depending only on later blocks", () => {
  const arbiters = Array.from({ length: 10 }, (_, laterBlocks) => {
    const { fixture, version, draw } = filed();
    expect([draw().candidate, fixture.ledger.view.get(contests, version)?.arbiter]).toEqual([
      undefined,
      undefined,
    ]);
    for (let i = 0; i < laterBlocks; i++) fixture.ledger.wait(SECOND);
    return fixture.awaitArbiter(version);
  });
  expect(new Set(arbiters)).toEqual(new Set(["Arb", "Backup"]));
});

test("AR-1 the only eligible arbiter is found in a full list of suspended ones", () => {
  const { fixture, version } = filed();
  const { ledger } = fixture;
  const suspended = Array.from({ length: ARBITERS_MAX - 1 }, (_, at) =>
    toId("acct", new Uint8Array(20).fill(at)),
  );
  for (const id of suspended)
    ledger.plant(participants, id, { ...participantOf(ledger, "Backup"), status: "SUSPENDED" });
  ledger.plant(arbiterRoster, SINGLETON_KEY, [...suspended, ledger.id("Arb")]);
  expect(fixture.awaitArbiter(version)).toBe("Arb");
});

test("D-8 attack: an author cannot exclude an arbiter from the draw by assigning it a share", () => {
  const { fixture, version, key, draw } = filed();
  expect(fixture.code("Ada", { kind: "design.assign", version, to: fixture.ledger.id("Arb") })).toBe("ok");
  endDrawPeriod(fixture.ledger, key);
  // A draw has a candidate only if both arbiters took part.
  expect(draw().candidate).toBeDefined();
});

test("D-8 attack: an owner cannot make its own arbiter eligible by giving the design away", () => {
  const { fixture, version, key } = filed();
  const { ledger } = fixture;
  plantSameLegalEntity(ledger, "Arb", "Ada");
  const [to, sale] = [ledger.id("Mia"), { design: fixture.designOf(version), price: undefined }];
  const offer = { kind: "design.offer", ...sale, to, until: fixture.after(DAY) } as const;
  expect(fixture.code("Ada", { kind: "design.assign", version, to }, offer)).toBe("ok");
  expect(fixture.code("Mia", { kind: "design.accept", ...sale, head: version, current: 1 })).toBe("ok");
  endDrawPeriod(ledger, key);
  expect(ledger.view.get(contests, version)?.arbiter).toEqual(ledger.id("Backup"));
});

test("AR-2 the other side can reject the candidate until the exact deadline, and then gets another arbiter", () => {
  for (const late of [0n, 1n]) {
    const { fixture, version, key, draw, reject } = filed();
    endDrawPeriod(fixture.ledger, key);
    const { candidate, until } = draw();
    const name = arbiterName(fixture.ledger, candidate);
    expect(fixture.code(name, fixture.resolveOp(version, true))).toBe("NOT_YOURS");
    expect(fixture.codeAt(addNanos(until, Duration.of(late)), "Ada", reject)).toBe(late ? "NOT_YOURS" : "ok");
    fixture.ledger.wait(SECOND);
    expect(fixture.awaitArbiter(version) === name).toBe(late > 0n);
  }
});

test("AR-2 L-54 the other side can still reject the candidate after an outage", () => {
  const { fixture, key, reject } = filed();
  endDrawPeriod(fixture.ledger, key);
  outage(fixture.ledger, 30n * DAY);
  expect(fixture.code("Ada", reject)).toBe("ok");
});

test("AR-2 attack: a rejection cannot end a case for which no other arbiter is eligible", () => {
  const { fixture, version, key, draw, reject } = filed();
  endDrawPeriod(fixture.ledger, key);
  const name = arbiterName(fixture.ledger, draw().candidate);
  plantSameLegalEntity(fixture.ledger, name === "Arb" ? "Backup" : "Arb", "Ada");
  expect(fixture.code("Ada", reject)).toBe("ok");
  expect(fixture.awaitArbiter(version)).toBe(name);
});

test("AR-2 attack: a candidate that joins the filer during the rejection period is not appointed", () => {
  const { fixture, version, key, draw } = filed();
  endDrawPeriod(fixture.ledger, key);
  const name = arbiterName(fixture.ledger, draw().candidate);
  plantSameLegalEntity(fixture.ledger, name, "Cy");
  expect(fixture.awaitArbiter(version)).not.toBe(name);
});

test("AR-3 the appointed arbiter gets the filer's evidence, and the other arbiter does not", () => {
  const fixture = new FileFixture();
  const evidence = fixture.store("Cy", digestOf("mine"));
  const arbiter = fixture.awaitArbiter(filed(fixture).version);
  const { view } = fixture.ledger;
  expect(["Arb", "Backup"].filter((it) => hasFileGrant(view, evidence, fixture.ledger.id(it)))).toEqual([
    arbiter,
  ]);
});

test("AR-3 attack: a seller cannot file the design that it sold as its evidence", () => {
  const fixture = new FileFixture();
  const { ledger, subject, file } = fixture;
  const { design, contentDigest } = fixture.version(subject.id);
  const sale = { design, price: undefined };
  ledger.send("Ada", {
    kind: "design.offer",
    ...sale,
    to: ledger.id("Mia"),
    until: fixture.after(60n * SECOND),
  });
  expect(fixture.code("Mia", { kind: "design.accept", ...sale, head: subject.id, current: 1 })).toBe("ok");
  expect(fixture.code("Ada", { ...fixture.contestOp(subject.id), reason: contentDigest })).toBe("ok");
  const arbiter = ledger.id(fixture.awaitArbiter(subject.id));
  expect(ledger.view.get(fileGrants, { file, grantee: arbiter })).toBeUndefined();
});
