import { type PassportSource, readPassport } from "@touchmark/client/light";
import { DAY, type Id, must } from "@touchmark/core";
import { certifiedContents } from "@touchmark/state";
import { expect, test } from "vitest";
import { BatchFixture } from "../../packages/state/test/modules/fabrication/batch-fixture.ts";

const it = new BatchFixture();
const unavailable = () => Promise.reject(new Error("a batch's passport needs only state entries"));
const source: PassportSource = {
  chain: it.ledger.chain,
  read: (space, key) =>
    Promise.resolve({ value: it.view.get(space, key), height: it.ledger.engine.height, time: it.ledger.now }),
  file: () => Promise.resolve(undefined),
  piece: unavailable,
  thread: unavailable,
};

const of = (lot: Id<"lot">, quantity: number) => (quantity === 0 ? [] : [{ lot, quantity }]);

async function claimsOf(batch: Id<"lot">) {
  const { product } = await readPassport(source, { batch });
  return must(product, "a product").certificates.map(({ covers }) => covers);
}

function certified(): Id<"lot"> {
  const lot = it.giveLot("Mia", 10_000);
  it.issue(lot, "PASS", "Otto", it.after(DAY));
  return lot;
}

function jobWith(lot: Id<"lot">, passport: "open" | "detailed" = "detailed"): Id<"job"> {
  return it.running(
    { ...it.stock(), version: it.part() },
    { lot, reserve: 10_000, quantity: 50_000, passport },
  );
}

test.each([
  ["detailed", 1_000, 10, ["100 mg of PA12 per piece"]],
  ["detailed", 2, 3, ["0.666 mg of PA12 per piece"]],
  ["detailed", 1, 50_000, ["0.00002 mg of PA12 per piece"]],
  ["detailed", 0, 50_000, []],
  ["open", 1, 50_000, []],
  ["open", 0, 50_000, []],
] as const)(
  "U-21 attack: if the passport is %s, %i certified mg in %i pieces show %j",
  async (passport, used, quantity, claims) => {
    const lot = certified();
    const op = it.produceBatchOp(jobWith(lot, passport), { quantity, consumed: of(lot, used) });
    expect(await claimsOf(it.make(op, "printer"))).toEqual(claims);
  },
);

test("U-21 attack: a batch borrows no certificate from another batch of its job, or from an expired lot", async () => {
  const lot = certified();
  const job = jobWith(lot);
  const batches = [10, 0].map((used) => it.make(it.produceBatchOp(job, { consumed: of(lot, used) })));
  it.mustSend("Mia", { kind: "job.close", job });
  it.ledger.wait(2n * DAY);
  batches.push(it.make(it.declareBatchOp({ passport: "detailed" }, lot)));
  expect(await Promise.all(batches.map(claimsOf))).toEqual([["5 mg of PA12 per piece"], [], []]);
});

test("U-21 CO-10 a reversal keeps the claim of the remaining pieces, and an amendment only removes one", async () => {
  const [lot, other] = [certified(), certified()];
  const batch = it.make(it.declareBatchOp({ passport: "detailed" }, lot));
  it.mustSend("Mia", it.reverseOp(batch, 1, of(lot, 5)));
  expect(await claimsOf(batch)).toEqual(["5 mg of PA12 per piece"]);
  it.mustSend("Mia", it.amendOp(batch, of(other, 5), of(lot, 5)));
  expect(await claimsOf(batch)).toEqual([]);
});

test("U-21 attack: later units and scrap without the material lower the claim of a job's units", () => {
  const job = jobWith(certified());
  it.mustSend("Mia", it.produceOp(job, 1), { ...it.produceOp(job, 2, 1), consumed: [] });
  expect(it.view.get(certifiedContents, { kind: "units", id: job })?.inputs).toMatchObject([
    { ratio: "1.25" },
  ]);
});
