import { hash } from "node:crypto";
import {
  addNanos,
  bytesToHex,
  concatBytes,
  Duration,
  MINUTE,
  must,
  type Nanos,
  portableHasher,
  SECOND,
  u64ToBytes,
  utf8ToBytes,
} from "@touchmark/core";
import {
  blocks,
  CHAIN_PARAMETERS,
  parameters,
  readAll,
  receiptsRoot,
  SINGLETON_KEY,
  withdrawn,
} from "@touchmark/engine";
import { expect, test } from "vitest";
import { RING_BLOCKS } from "../../src/execution/limits/block-ring.ts";
import { codeOf, TestChain } from "../support/chain.ts";
import { amount, fundedLedger } from "../support/money.ts";
import { keyOf } from "../support/parties.ts";
import { toyRegistry } from "../support/toy.ts";

function referenceRoot(chainId: string, receipts: readonly Uint8Array[]): string {
  const domain = (type: string) =>
    Buffer.concat([
      Buffer.from([`touchmark/v1/${type}`.length]),
      utf8ToBytes(`touchmark/v1/${type}`),
      Buffer.from([chainId.length]),
      utf8ToBytes(chainId),
      Buffer.alloc(8),
    ]);
  const sha = (...parts: readonly Uint8Array[]): Buffer => hash("sha256", Buffer.concat(parts), "buffer");
  let level: Uint8Array[] = [...receipts];
  while (level.length > 1) {
    if (level.length % 2 === 1) level.push(Buffer.alloc(32));
    level = level.flatMap((it, i) => (i % 2 === 0 ? [sha(it, must(level[i + 1], "pair"))] : []));
  }
  return sha(domain("receipts"), u64ToBytes(BigInt(receipts.length)), level[0] ?? Buffer.alloc(32)).toString(
    "hex",
  );
}

test("L-15 the receipts root matches a reference implementation for 0 to 9 receipts", () => {
  const chain = { chainId: "story-0011223344556677", hasher: portableHasher };
  for (let count = 0; count <= 9; count++) {
    const receipts = Array.from({ length: count }, (_, i) => new Uint8Array(32).fill(i + 1));
    expect(bytesToHex(receiptsRoot(chain, concatBytes(...receipts)))).toBe(
      referenceRoot(chain.chainId, receipts),
    );
  }
});

test("L-15, L-16 the block ring records each block's time and receipts root", () => {
  const ledger = new TestChain({ registry: toyRegistry });
  ledger.sendAny({ by: "Cy", ops: [{ kind: "toy.exit" }] });
  const applied = must(ledger.blocks.at(-1), "a block");
  const record = ledger.view.get(blocks, applied.height);
  expect(record?.time).toBe(ledger.now);
  expect(record?.receiptsRoot).toEqual(applied.receiptsRoot);
});

test("L-16 the block ring keeps five minutes of blocks, and at least 1,024", () => {
  const ledger = new TestChain({ registry: toyRegistry });
  const storedHeights = () => [...readAll(ledger.store, blocks)].map(([height]) => height);
  for (let i = 0; i < RING_BLOCKS + 50; i++) ledger.wait(1_000_000n);
  expect(storedHeights()).toHaveLength(RING_BLOCKS + 50);
  ledger.wait(5n * MINUTE);
  expect(storedHeights()).toHaveLength(RING_BLOCKS + 47);
  ledger.restart();
  for (let i = 0; i < 40; i++) ledger.wait(SECOND);
  expect(storedHeights()).toHaveLength(RING_BLOCKS);
  expect(storedHeights().at(-1)).toBe(ledger.engine.height);
});

test("L-17 a stored parameter overrides its default", () => {
  const ledger = fundedLedger({ Cy: 100 });
  ledger.plant(parameters, CHAIN_PARAMETERS.holdMax.number, {
    kind: "duration",
    value: Duration.of(3_600n * SECOND),
  });
  const hold = (until: Nanos) =>
    codeOf(
      ledger.send("Cy", {
        kind: "pay.hold",
        currency: "EUR",
        amount: amount(1),
        releaser: ledger.id("Cy"),
        payee: ledger.id("Mia"),
        until,
      }),
    );
  const next = addNanos(ledger.now, Duration.of(SECOND));
  expect(hold(addNanos(next, Duration.of(3_600n * SECOND)))).toBe("ok");
  const later = addNanos(ledger.now, Duration.of(SECOND));
  expect(hold(addNanos(later, Duration.of(3_600n * SECOND + 1n)))).toBe("DEADLINE_OUT_OF_BOUNDS");
});

test("L-18 a withdrawn operation is refused unless it is always allowed", () => {
  const ledger = new TestChain({ registry: toyRegistry });
  const due = addNanos(ledger.now, Duration.of(900n * SECOND));
  const set = { kind: "toy.set", due, tag: 1, left: 0 };
  expect(codeOf(ledger.sendAny({ by: "Cy", ops: [set] }))).toBe("ok");
  ledger.plant(withdrawn, SINGLETON_KEY, [1, 6]);
  expect(codeOf(ledger.sendAny({ by: "Cy", ops: [set] }))).toBe("KIND_WITHDRAWN");
  expect(codeOf(ledger.sendAny({ by: "Cy", ops: [{ kind: "toy.exit" }] }))).toBe("ok");
});

test("L-7 admission accepts unregistered keys only if self-registration is enabled", () => {
  const closed = new TestChain();
  const { admission } = closed.wait(1n);
  expect(admission.accepts(keyOf("Cy"))).toBe(true);
  expect(admission.accepts(keyOf("nobody"))).toBe(false);
  const open = new TestChain({
    genesis: { parameters: [{ number: 6, value: { kind: "number", value: 1 } }] },
  });
  expect(open.wait(1n).admission.accepts(keyOf("nobody"))).toBe(true);
});

test("L-12 the same history gives the same roots with any cache size and across restarts", () => {
  const roots = (cacheSize: number, restarts: boolean) => {
    const ledger = fundedLedger({ Cy: 1_000, Mia: 1_000 }, { cacheSize });
    for (let i = 0; i < 30; i++) {
      const [by, to] = i % 2 === 0 ? ["Cy", "Mia"] : ["Mia", "Max"];
      const until = addNanos(ledger.now, Duration.of(BigInt(i + 2) * SECOND));
      const money = { currency: "EUR", amount: amount(i + 1) };
      const parties = { releaser: ledger.id("Ivo"), payee: ledger.id(to) };
      ledger.send(by, { kind: "pay.hold", ...money, ...parties, until });
      if (restarts && i % 7 === 0) ledger.restart();
    }
    return ledger.blocks.map((it) => bytesToHex(it.stateRoot));
  };
  const expected = roots(1_000_000, false);
  expect(roots(0, false)).toEqual(expected);
  expect(roots(8, true)).toEqual(expected);
  expect(new Set(expected).size).toBe(expected.length);
});
