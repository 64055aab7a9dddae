import { cpSync, rmSync } from "node:fs";
import type { Message, WalEntry } from "@touchmark/consensus";
import { must, View } from "@touchmark/core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { temporaryDirectory } from "../../../node/test/execution/threads.ts";
import { verifyChain } from "../../src/admin/verify.ts";
import { ALL, builder, Consortium, HEIGHT } from "./consortium.ts";
import { txidKey } from "./home-network.ts";

const CORRECT = [0, 1, 2];
const FOLLOWER = { key: undefined };

const directory = temporaryDirectory(afterAll);
let stopped: Consortium;
beforeAll(async () => {
  stopped = await Consortium.create(directory);
});

/** A copy whose WALs hold a payment that is prepared only in this view, but not committed. */
async function prepared(amount: number, view = 0) {
  const it = stopped.copy();
  const payment = builder.transfer("Ada", "Ben", amount, it.now);
  const drops = (message: Message) =>
    ["commit", "final"].includes(message.kind) || (message.kind === "prepare" && message.view !== view);
  await it.run(ALL, (network) => {
    network.drops = (message) =>
      drops(message) || (message.kind === "preprepare" && message.cut.height > HEIGHT + 1);
    expect(network.submit([payment])).toBe(false);
  });
  return { it, txid: txidKey(payment) };
}

/** Shares the data of one of `from`'s nodes with the operators of `to`. */
async function share(from: Consortium, to: Consortium): Promise<void> {
  await from.quorum(3, { ...FOLLOWER, directory: to.shared.path });
  if (from.now > to.now) to.now = from.now;
}

test("K-5 P-11 a block for which the only survivor holds only a prepare certificate is recovered", async () => {
  const old = await stopped.copy().backup(0);
  const { it, txid } = await prepared(1);
  for (const node of [1, 2, 3]) await it.rebuild(node, old);
  await it.retire([1, 2, 3, 0]);
  const { statements } = it.shared;
  it.clearShared();
  for (const statement of statements) it.shared.addStatement(statement);
  const report = await it.quorum(1);
  expect([report.status, report.risks.join()]).toEqual(["data", expect.stringContaining("was prepared")]);
  await it.finish(ALL);
  expect(await it.pay([1, 2, 3])).toContain(txid);
  const options = { home: it.home(1), snapshot: undefined, checkSignatures: false };
  expect(await verifyChain(options)).toMatchObject({ difference: undefined });
});

test("K-5 a certificate of a higher view replaces the prepared block that the operators have prevoted on", async () => {
  const [{ it, txid: replaced }, later] = [await prepared(1), await prepared(2, 1)];
  await it.retire(ALL);
  expect((await it.quorum(0)).known.join()).toContain("is prepared");
  await it.quorum(1);
  await share(later.it, it);
  await it.finish(CORRECT, { round: 2 });
  const ordered = await it.pay(CORRECT);
  expect(ordered.has(later.txid)).toBe(true);
  expect(ordered.has(replaced)).toBe(false);
});

test.each(["prepared", "committed"])(
  "K-4 operators that are locked on a prepared block need --accept-loss to omit another that is %s later",
  async (state) => {
    const [{ it, txid }, later] = [await prepared(1), await prepared(2, 1)];
    if (state === "committed") await later.it.pay(ALL);
    await it.retire(ALL);
    await it.each([3, 0, 1, 0]);
    await share(later.it, it);
    expect(await it.each([0, 1])).toEqual(["data", "data"]);
    await it.finish(CORRECT, { acceptsLoss: true });
    // The directory still has the certificates of the omitted block.
    expect(await it.each([0])).toEqual(["complete"]);
    const ordered = await it.pay(CORRECT);
    expect(ordered.has(txid)).toBe(true);
    expect(ordered.has(later.txid)).toBe(false);
    const follow = () => later.it.quorum(3, { ...FOLLOWER, directory: it.shared.path });
    if (state === "committed") await expect(follow()).rejects.toThrow("omits blocks");
  },
);

test("K-5 an absent operator installs a manifest that omits its prepared block only with --accept-loss", async () => {
  const [it, absent] = [stopped.copy(), await prepared(1)];
  it.now = absent.it.now;
  rmSync(it.home(3), { recursive: true });
  cpSync(absent.it.home(3), it.home(3), { recursive: true });
  await it.retire(CORRECT);
  await it.finish(CORRECT, { withoutAbsent: true });
  expect(await it.each([3])).toEqual(["data"]);
  await it.finish([3], { acceptsLoss: true });
  expect(await it.pay([1, 2, 3])).not.toContain(absent.txid);
});

test("K-5 a forged prepare certificate is ignored, and a valid one without its data needs --accept-loss", async () => {
  const [it, other] = [stopped.copy(), await prepared(1)];
  await other.it.quorum(3, FOLLOWER);
  const { records, bodies } = other.it.shared.data;
  const isCertificate = (record: WalEntry) => record.kind === "certificate";
  const { certificate } = must(records.filter(isCertificate).at(-1), "a certificate");
  const forged = { ...certificate, view: View.of(99) };
  const cuts = records.filter((record) => record.kind === "cut");
  it.now = other.it.now;
  await it.retire(ALL);
  it.shared.addData({ records: [...cuts, { kind: "certificate", certificate: forged }], bodies });
  expect(await it.each([0])).toEqual(["votes"]);
  it.shared.addData({ records: [{ kind: "certificate", certificate }], bodies: [] });
  expect(await it.each([1])).toEqual(["data"]);
  await it.finish(CORRECT, { acceptsLoss: true });
  expect(await it.pay(CORRECT)).not.toContain(other.txid);
});
