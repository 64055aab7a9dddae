import { join } from "node:path";
import { defaultParams } from "@touchmark/consensus";
import { Amount, addNanos, bytesToHex, DAY, Duration, Height } from "@touchmark/core";
import { BlockExecutor } from "@touchmark/node/execution/block-executor";
import { tables, UNDO_CHUNK_ENTRIES } from "@touchmark/node/execution/tables";
import { balances, laterSecretDigest, storeKey, toLedgerSecret } from "@touchmark/state";
import { expect, onTestFinished, test } from "vitest";
import { temporaryDirectory } from "../../../node/test/execution/threads.ts";
import { nodeLedger } from "../../src/ledger/node-ledger.ts";
import { ChainBuilder, digestOf, validatorName } from "../test-chain.ts";
import { CHANNEL_SECRET, channelGenesis, startChannelNode, tokenOf } from "./channel-node.ts";
import { call, payment } from "./node.ts";

/** P-2: a validator signs at most this many blocks above its last final one. */
const { window: WINDOW } = defaultParams(4);
const HOLDS_PER_TRANSACTION = 16;
const NEXT_SECRET = toLedgerSecret(digestOf("next secret"));

function balanceKey(builder: ChainBuilder, name: string): Uint8Array {
  return storeKey(balances, { account: builder.idOf(name), currency: "EUR" });
}

test("N-453 a channel's node proves its last final state while later blocks have no certificate", async () => {
  const node = await startChannelNode({ limits: { linkMs: 20 } });
  const { loop } = node;
  const key = balanceKey(loop.builder, "Ben");
  const headers = { authorization: `Bearer ${await tokenOf(node, "Ben")}` };
  const prove = () => call(node.url, `/v1/proofs/${bytesToHex(key)}`, { headers });
  await loop.commit([payment(loop)]);
  const { body: final } = await prove();

  const blocks = Array.from({ length: WINDOW }, () => loop.builder.block([payment(loop)]));
  for (const block of blocks) await loop.execute(block);
  expect(await prove()).toMatchObject({ status: 200, body: final });

  for (const block of blocks) {
    const { height } = block.block;
    await loop.final(height, block);
    expect(await prove()).toMatchObject({ status: 200, body: { height, finality: { height } } });
  }
});

function openChannel(path: string): Promise<BlockExecutor> {
  const secrets = { secret: CHANNEL_SECRET, laterSecrets: [NEXT_SECRET] };
  return BlockExecutor.open(nodeLedger, { path, genesis: channelGenesis(), ...secrets, sync: false });
}

test.each([
  ["keeps its secret", []],
  ["rotates its secret", [0, 1, 2, 3]],
])(
  "N-453 a restarted node proves its recent states, and continues, if the channel %s",
  async (_, announcers) => {
    const path = join(temporaryDirectory(), "chain");
    const builder = new ChainBuilder(channelGenesis(), CHANNEL_SECRET);
    // The first payment creates the balance of Reg.
    const keys = ["Ada", "Reg"].map((name) => balanceKey(builder, name));
    const pay = () => builder.block([builder.transfer("Ada", "Reg", 7, builder.nextTime)]);
    const digest = laterSecretDigest(builder.start.chain, NEXT_SECRET);
    const announce = (index: number) =>
      builder.transaction(
        validatorName(index),
        [{ kind: "validator.setNextSecret", digest }],
        builder.nextTime,
      );
    const blocks = [
      builder.block(builder.funding(builder.nextTime)),
      builder.block(announcers.map(announce)),
      ...Array.from({ length: WINDOW }, pay),
    ];

    const first = await openChannel(path);
    const proofsWhenLatest = blocks.map(({ block, bodies }) => {
      first.execute(block, bodies);
      return keys.map((key) => first.prove(key));
    });
    await first.store.close();

    const restarted = await openChannel(path);
    onTestFinished(() => restarted.store.close());
    const next = pay();
    restarted.speculate(next.block, next.bodies);
    expect(blocks.map(({ block }) => restarted.proveAll(keys, block.height))).toEqual(proofsWhenLatest);

    const undisturbed = await openChannel(join(temporaryDirectory(), "chain"));
    onTestFinished(() => undisturbed.store.close());
    for (const { block, bodies } of blocks) undisturbed.execute(block, bodies);
    expect(restarted.execute(next.block, next.bodies).outcome).toEqual(
      undisturbed.execute(next.block, next.bodies).outcome,
    );
  },
);

test("N-453 a channel's node keeps the data for a bounded number of earlier states", async () => {
  const { loop } = await startChannelNode();
  const kept = async (blocks: number) => {
    for (let count = 0; count < blocks; count++) await loop.commit([]);
    loop.executor.store.flush();
    return [...loop.executor.store.database.entries(tables.undo.number)].length;
  };

  expect(await kept(20)).toBe(await kept(5));
});

test("N-453 a node proves the state before a block that changed more entries than one undo record holds", async () => {
  const { loop } = await startChannelNode();
  const { builder, executor } = loop;
  const keys = [balanceKey(builder, "Ada")];
  const before = executor.proveAll(keys);
  const until = addNanos(builder.nextTime, Duration.of(DAY));
  const parties = { payee: builder.idOf("Ben"), releaser: builder.idOf("Cy") };
  const hold = { kind: "pay.hold", currency: "EUR", amount: Amount.of(1), ...parties, until } as const;

  const holds = Array.from({ length: UNDO_CHUNK_ENTRIES / HOLDS_PER_TRANSACTION }, () =>
    builder.transaction("Ada", Array(HOLDS_PER_TRANSACTION).fill(hold), builder.nextTime),
  );
  const height = await loop.commit(holds);

  expect(executor.store.valuesAt(Height.of(height - 1))?.size).toBeGreaterThan(UNDO_CHUNK_ENTRIES);
  expect(executor.proveAll(keys, Height.of(height - 1))).toEqual(before);
});
