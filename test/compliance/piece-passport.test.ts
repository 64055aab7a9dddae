/** The passports of pieces and batches, read without sign-in from honest and lying nodes. */
import type { PieceProof } from "@touchmark/api";
import { ClientError } from "@touchmark/client";
import { findBatchByGtin, type PassportSource, readPassport } from "@touchmark/client/light";
import { addNanos, DAY, type Id, idToText, must } from "@touchmark/core";
import { type Keyspace, piecePages, publicUnits, recallCounts, tokenToText } from "@touchmark/state";
import { expect, test } from "vitest";
import { idIn, REASON } from "../../packages/state/test/modules/certification/world.ts";
import { GTIN, PREFIX } from "../../packages/state/test/modules/gtins/gtin-fixture.ts";
import { TestBatch } from "../../packages/state/test/modules/materials/piece-fixture.ts";
import { ADD_PARTNER } from "../../packages/state/test/modules/purchasing/outside-fixture.ts";
import { digestOf } from "../../packages/state/test/support/parties.ts";
import { finishSpreading, PassportFixture } from "../support/passport-fixture.ts";
import { passportSources } from "./passport-sources.ts";

const world = new PassportFixture();
world.mustSend("Mia", ADD_PARTNER);
const UNPROVEN = ["NOT_PROVEN"];

function fail(): Promise<never> {
  return Promise.reject(new ClientError("UNPROVEN", "node"));
}

function nodeOf(
  batch: TestBatch,
  lie: Partial<PieceProof> = {},
  withheld?: Keyspace<unknown, unknown>,
): PassportSource {
  return {
    chain: world.ledger.chain,
    read: (space, key) => (space.name === withheld?.name ? fail() : world.read(space, key)),
    piece: ({ position }) => Promise.resolve({ ...batch.proof(position), ...lie }),
    file: () => Promise.resolve(undefined),
    thread: fail,
  };
}

async function reasonsOf(batch: TestBatch, position: number, node = nodeOf(batch)) {
  const { authenticity } = await readPassport(node, { piece: batch.token(position) });
  return authenticity.reasons.map((it) => it.code).filter((it) => it !== "NO_SEAL");
}

test.each(["open", "restricted"] as const)(
  "PC-6 a passport that is %s shows the origin, and the inputs only if it is open",
  async (passport) => {
    const batch = new TestBatch(world, { passport });
    const inputs =
      passport === "open"
        ? { machine: {}, materials: [{ id: batch.material }] }
        : { machine: undefined, materials: [] };
    for (const subject of [{ piece: batch.token(4) }, { batch: batch.id }]) {
      const { product } = await readPassport(nodeOf(batch), subject);
      expect(product).toMatchObject({ batch: { origin: "machine" }, ...inputs });
    }
  },
);

test("PC-6 a passport shows a later recall of the raw material, and a named write-off, but not use", async () => {
  const batch = new TestBatch(world);
  batch.split([1]);
  batch.consume(2);
  batch.lose([3]);
  expect(await Promise.all([1, 2, 3].map((it) => reasonsOf(batch, it)))).toEqual([[], [], ["PIECE_LOST"]]);
  batch.recall("Sue", batch.material);
  finishSpreading(world);
  expect(await reasonsOf(batch, 1)).toEqual(["RECALLED"]);
  expect((await readPassport(nodeOf(batch), { batch: batch.id })).authenticity.result).toBe("recalled");
});

async function certificatesOf(batch: TestBatch, position: number) {
  const { product } = await readPassport(nodeOf(batch), { piece: batch.token(position) });
  return must(product, "a product").certificates.map((it) => it.id);
}

/** Delivers the lowest pieces of a lot to an outside customer. Returns the delivered lot. */
function deliver(lot: Id<"lot">, quantity = 2) {
  const reference = world.serial();
  const sent = world.mustSend("Mia", {
    kind: "delivery.send",
    reference,
    partner: ADD_PARTNER.partners[0].reference,
    token: digestOf(reference),
    items: [{ lot, quantity }],
  });
  return idIn(sent, "delivery.sent", "lot", "lot");
}

/** Takes the lowest pieces of a delivered lot back. Returns their new lot. */
function takeBack(lot: Id<"lot">, quantity = 1) {
  const items = [{ lot, quantity }];
  const back = world.mustSend("Mia", { kind: "delivery.takeBack", items, reason: "Unused" });
  return idIn(back, "delivery.reduced", "lot", "into");
}

/** Offers the lowest piece of a delivered lot to a member. */
function offer(lot: Id<"lot">) {
  world.mustSend("Mia", {
    kind: "shipment.despatch",
    reference: world.serial(),
    receiver: world.ledger.id("Sue"),
    ssccs: [],
    until: addNanos(world.ledger.now, DAY),
    items: [{ kind: "lot", lot, quantity: 1 }],
  });
}

test("OP-5 PC-9 a delivery and its return change no label if the goods have no certificate", () => {
  const batch = new TestBatch(world);
  takeBack(deliver(batch.id));
  expect(batch.proof(0).label).toBeUndefined();
});

test.each([
  ["return", takeBack],
  ["offer", offer],
])("OP-5 OP-6 PC-9 attack: after a false %s, a label shows no certificate", async (_, reduce) => {
  const batch = new TestBatch(world, { passport: "restricted" });
  const certificate = world.issue(batch.id);
  reduce(deliver(batch.id));
  // Piece 1 stays with the customer, and piece 2 in stock.
  const shown = await Promise.all([0, 1, 2].map((it) => certificatesOf(batch, it)));
  expect(shown).toEqual([[], [certificate], [certificate]]);
  expect([await reasonsOf(batch, 0), await reasonsOf(batch, 1)]).toEqual([[], []]);
});

test.each(["before", "after"])(
  "OP-5 PC-9 attack: recalling a certified lot %s a return restores no certificate",
  async (when) => {
    const batch = new TestBatch(world);
    const box = batch.split([0, 1]);
    const certificate = world.issue(box);
    const delivered = deliver(box);
    if (when === "after") takeBack(delivered);
    batch.recall("Mia", box);
    finishSpreading(world);
    if (when === "before") takeBack(delivered);
    finishSpreading(world);
    expect([await certificatesOf(batch, 0), await certificatesOf(batch, 1)]).toEqual([[], [certificate]]);
    expect(await reasonsOf(batch, 0)).toEqual(["RECALLED"]);
  },
);

test("Q-4 PC-9 attack: a pass for the best piece does not reach the labels of pieces that have left", async () => {
  const batch = new TestBatch(world);
  deliver(batch.id);
  expect(() => world.issue(batch.id)).toThrow(/WRONG_STATUS/);
  world.issue(batch.split([2]));
  expect(await certificatesOf(batch, 0)).toEqual([]);
});

test("OP-5 PC-9 the timer completes the labels of a large return", async () => {
  const batch = new TestBatch(world, { count: 5_000 });
  const certificate = world.issue(batch.id);
  takeBack(deliver(batch.id, 5_000), 4_999);
  expect(batch.proof(0).label).toBeUndefined();
  finishSpreading(world);
  const shown = await Promise.all([0, 4_998, 4_999].map((it) => certificatesOf(batch, it)));
  expect(shown).toEqual([[], [], [certificate]]);
});

test.each(["open", "restricted"] as const)(
  "PC-4 OP-5 attack: a returned piece regains no certificate as a unit whose passport is %s",
  async (passport) => {
    const batch = new TestBatch(world, { passport });
    const certificate = world.issue(batch.id);
    world.mustSend("Mia", { kind: "lot.release", lot: takeBack(deliver(batch.id)) });
    // PC-9: a later lot's certificate would show the maker who has handled the piece.
    world.issue(batch.split([3]));
    const shown = [0, 2, 3].map(async (position) => {
      const { certificates } = await passportSources(world).productOf(batch.convert(position));
      return certificates.map((it) => it.id);
    });
    expect(await Promise.all(shown)).toEqual([[], [certificate], [certificate]]);
  },
);

test("PC-6 attack: a node cannot hide a lot's recall with another lot, page or batch, or by withholding an entry", async () => {
  const [batch, other] = [new TestBatch(world, { count: 600 }), new TestBatch(world, { count: 600 })];
  batch.recall("Mia", batch.split([300]));
  expect([await reasonsOf(batch, 300), await reasonsOf(batch, 301)]).toEqual([["RECALLED"], []]);
  for (const { page, label } of [batch.proof(301), batch.proof(0), batch.proof(599), other.proof(300)])
    expect(await reasonsOf(batch, 300, nodeOf(batch, { page, label }))).toEqual(UNPROVEN);
  for (const space of [piecePages, recallCounts])
    expect(await reasonsOf(batch, 300, nodeOf(batch, {}, space))).toEqual(UNPROVEN);
});

test("PC-9 attack: a node cannot change or omit the state of a label", async () => {
  const batch = new TestBatch(world);
  batch.lose([1], batch.split([1]));
  batch.recall("Mia", batch.split([2]));
  for (const position of [1, 2]) {
    const clean = { ...must(batch.proof(position).label, "a label"), lot: batch.id, isVoid: false };
    for (const label of [clean, undefined])
      expect(await reasonsOf(batch, position, nodeOf(batch, { label }))).toEqual(UNPROVEN);
  }
});

test("PC-9 attack: two proofs of a label do not show which neighbours were written off", () => {
  const batch = new TestBatch(world);
  const siblings = [1, 9].flatMap((position) => {
    batch.lose([position]);
    return must(batch.proof(0).label, "a label").siblings;
  });
  expect(new Set(siblings.map(String)).size).toBe(16);
});

test("PC-9 attack: recalling a delivery does not show how it was divided", () => {
  const batch = new TestBatch(world);
  const delivery = batch.split([1, 2, 3]);
  batch.split([2], delivery);
  world.mustSend("Mia", { kind: "lot.lose", lot: delivery, quantity: 1 });
  batch.recall("Mia", delivery);
  finishSpreading(world);
  for (const position of [1, 2, 3])
    expect(batch.proof(position).label).toMatchObject({ lot: delivery, isVoid: false });
});

test("PC-9 a label has the recalls of all lots that have held its piece, in any order", async () => {
  const batch = new TestBatch(world);
  const pallet = batch.split([1, 2]);
  const box = batch.split([1], pallet);
  const merge = { kind: "lot.merge", lots: [batch.split([3]), box], digest: REASON };
  const merged = idIn(world.mustSend("Mia", merge), "lot.merged", "lot", "lot");
  for (const lot of [box, merged, pallet, batch.id]) batch.recall("Mia", lot);
  finishSpreading(world);
  const reasons = await Promise.all([0, 1, 2].map((it) => reasonsOf(batch, it)));
  expect(reasons.map((it) => it.length)).toEqual([1, 4, 2]);
});

test("PC-9 a lot's failed certificate shows on the labels of its pieces only", async () => {
  const batch = new TestBatch(world);
  world.issue(batch.split([1]), "FAIL");
  expect([await reasonsOf(batch, 1), await reasonsOf(batch, 2)]).toEqual([["BATCH_FAILED"], []]);
});

test("PC-9 the timer completes the labels of a large lot", async () => {
  const batch = new TestBatch(world, { count: 5_000 });
  const positions = Array.from({ length: 20 }, (_, at) => at * 256);
  batch.recall("Mia", batch.split(positions));
  expect(batch.proof(0).label).toBeUndefined();
  finishSpreading(world);
  for (const it of positions) expect(await reasonsOf(batch, it)).toEqual(["RECALLED"]);
});

test("PC-6 attack: a node cannot vouch for a forged token or another serial number", async () => {
  const batch = new TestBatch(world);
  expect(await reasonsOf(batch, 1, nodeOf(batch, { serial: "PIN-2" }))).toEqual(UNPROVEN);
  const forged = await readPassport(nodeOf(batch), { piece: { ...batch.token(1), position: 2 } });
  expect(forged).toMatchObject({ product: undefined, failure: { code: "UNPROVEN" } });
});

test("PC-6 attack: a node cannot hide that the piece became a unit and was stolen", async () => {
  const batch = new TestBatch(world, { passport: "restricted" });
  const earlier = batch.proof(1);
  world.mustSend("Mia", { kind: "unit.flag", unit: batch.convert(1), flag: "stolen" });
  expect(await reasonsOf(batch, 1, nodeOf(batch, earlier))).toEqual(["FLAGGED_STOLEN"]);
  expect(await reasonsOf(batch, 1, nodeOf(batch, earlier, publicUnits))).toEqual(UNPROVEN);
});

test("PC-8 a Digital Link opens a batch or piece only with its own token, GTIN and numbers", async () => {
  const batch = new TestBatch(world, { passport: "restricted" });
  world.mustSend("Reg", {
    kind: "gtin.confirmPrefix",
    prefix: PREFIX,
    holder: world.ledger.id("Mia"),
    predecessors: [],
  });
  world.mustSend("Mia", { kind: "gtin.assignLot", lot: batch.id, gtin: GTIN, batch: "B1" });
  const link = { gtin: GTIN, batch: "B1", serial: "PIN-4", token: tokenToText(batch.token(4)) };
  const find = (change: object) => findBatchByGtin(nodeOf(batch), { ...link, ...change });
  const token = idToText("lot", batch.id);
  expect(await find({})).toEqual({ piece: batch.token(4) });
  expect(await find({ token, serial: undefined })).toEqual({ batch: batch.id });
  for (const change of [
    { token },
    { token: undefined },
    { serial: "PIN-5" },
    { batch: "B2" },
    { gtin: "09521234000020" },
  ])
    expect(await find(change)).toBeUndefined();
});

test("CO-3 a reversed piece's label is invalid, and so is the batch's once all of it is reversed", async () => {
  const batch = new TestBatch(world, { count: 2 });
  const statusOf = async (subject: Parameters<typeof readPassport>[1]) =>
    (await readPassport(nodeOf(batch), subject)).product?.unit.status;
  for (const expected of ["LIVE", "SCRAPPED"]) {
    world.mustSend("Mia", {
      kind: "batch.reverse",
      lot: batch.id,
      reason: "Mistake",
      quantity: 1,
      returned: [],
    });
    expect(await statusOf({ piece: batch.token(0) })).toBe("SCRAPPED");
    expect(await statusOf({ batch: batch.id })).toBe(expected);
  }
});
