import { concatBytes, type Digest, must, portableHasher, u64ToBytes, ZERO_DIGEST } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import {
  type AppendedLeaf,
  appendLeaf,
  EMPTY_RANGE,
  headerDigest,
  isInRange,
  ledgerHead,
  listRoot,
  listSiblings,
  mountainPath,
  type Receipt,
  rangeOfHead,
  receiptDigest,
  SINGLETON_KEY,
  sliceRoot,
  summarise,
  toLedgerSecret,
  txidsDigest,
  ZERO_SECRET,
} from "@touchmark/engine";
import { expect, test } from "vitest";
import { amount, fundedLedger } from "../support/money.ts";
import { testLedger } from "../support/test-domain.ts";

const { catalog } = testLedger;

const hasher = nativeHasher;
const leafOf = (index: number): Digest => hasher.sha256(u64ToBytes(BigInt(index)));

test("L-34 every leaf of a mountain range is proven from later leaves only, and only at its own index", () => {
  const appended: AppendedLeaf[] = [];
  let range = EMPTY_RANGE;
  for (let size = 1; size <= 35; size++) {
    const next = { before: range, leaf: leafOf(size - 1) };
    appended.push(next);
    range = appendLeaf(hasher, next);
    for (let index = 0; index < size; index++) {
      const path = mountainPath(hasher, { size, index }, (at) =>
        must(at >= index ? appended[at] : undefined, "kept"),
      );
      const claim = { index, leaf: leafOf(index), path };
      expect(isInRange(hasher, range, claim)).toBe(true);
      const forged = [
        { leaf: leafOf(99) },
        { index: index + 1 },
        { index: index - 1 },
        { path: [...path, ZERO_DIGEST] },
      ];
      expect(forged.filter((it) => isInRange(hasher, range, { ...claim, ...it }))).toEqual([]);
    }
  }
});

test("L-15 every slice of a list leads to its root, and a shifted, shortened or empty slice does not", () => {
  for (let count = 1; count <= 11; count++) {
    const all = Array.from({ length: count }, (_, i) => leafOf(i));
    const list = concatBytes(...all);
    const root = listRoot(hasher, list);
    for (let first = 0; first < count; first++) {
      for (let end = first + 1; end <= count; end++) {
        const slice = {
          count,
          first,
          items: all.slice(first, end),
          siblings: listSiblings(hasher, list, first, end),
        };
        expect(sliceRoot(hasher, slice)).toEqual(root);
        for (const forged of [
          { first: first + 1 },
          { items: slice.items.slice(1) },
          { items: [], siblings: [root] },
        ])
          expect(sliceRoot(hasher, { ...slice, ...forged })).not.toEqual(root);
      }
    }
  }
});

function paidLedger() {
  const ledger = fundedLedger({ Cy: 100 });
  const pay = (value: number) =>
    ledger.send("Cy", {
      kind: "pay.transfer",
      to: ledger.id("Mia"),
      currency: "EUR",
      amount: amount(value),
    });
  return { ledger, paid: pay(1), refused: pay(1_000) };
}

test("L-34 the ledger head holds the latest header, which extends the previous one across a restart", () => {
  const { ledger, refused } = paidLedger();
  const last = must(ledger.blocks.at(-1), "a block");
  const txids = refused.kind === "transaction" ? [refused.txid] : [];
  expect(last.head.header).toMatchObject({
    receiptsRoot: last.receiptsRoot,
    txidsDigest: txidsDigest(ledger.chain, txids),
  });
  ledger.restart();
  ledger.wait(1n);
  expect(ledger.view.get(ledgerHead, SINGLETON_KEY)).toMatchObject({
    header: {
      height: last.height + 1,
      time: ledger.now,
      parent: headerDigest(ledger.chain, last.head.header),
    },
    peaks: rangeOfHead(ledger.chain, last.head).peaks,
  });
});

test("L-33 the digests of a receipt's events and refusal details depend on the ledger secret", () => {
  const { paid, refused } = paidLedger();
  const chain = { chainId: "story-0011223344556677", hasher: portableHasher };
  const digestWith = (secret: typeof ZERO_SECRET, receipt: Receipt) =>
    receiptDigest(chain, catalog, summarise({ ...chain, secret }, testLedger, receipt));
  for (const receipt of [paid, refused])
    expect(digestWith(toLedgerSecret(leafOf(1)), receipt)).not.toEqual(digestWith(ZERO_SECRET, receipt));
});
