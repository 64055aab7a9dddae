/** Importing this file builds one chain for the test file. Each test damages its own copy. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { must } from "@touchmark/core";
import { homePaths } from "@touchmark/node/config/home";
import { BlockHistory } from "@touchmark/node/execution/block-history";
import { segmentPath } from "@touchmark/node/execution/segment-reader";
import { LevelStore } from "@touchmark/node/storage/level-store";
import { nodeLedger } from "@touchmark/services/ledger/node-ledger";
import { afterAll, beforeAll, expect } from "vitest";
import { temporaryDirectory } from "../../../node/test/execution/threads.ts";
import { flipBit } from "../../../node/test/storage/bit-flips.ts";
import { verifyChain } from "../../src/admin/verify.ts";
import { repairChain } from "../../src/repair/repair.ts";
import { buildCertifiedChain, type CertifiedChain, copyHome } from "./certified-chain.ts";
import { type Answer, answersIn, type PeerBehaviour, peersOf } from "./open-node.ts";

/** The records of a height in the block log. */
export const [BLOCK, BODIES, RECEIPTS] = [2, 4, 5];
const directory = mkdtempSync(join(tmpdir(), "touchmark-"));
export let chain: CertifiedChain;
export let payment: CertifiedChain["payments"][number];

beforeAll(async () => {
  chain = await buildCertifiedChain(directory);
  payment = must(chain.payments[2], "a payment");
});
afterAll(() => rmSync(directory, { recursive: true }));

let undamaged: Promise<ReadonlyMap<string, Answer>> | undefined;
export const freshHome = () => copyHome(chain, temporaryDirectory());
export const verify = (home: string) => verifyChain({ home, snapshot: undefined, checkSignatures: false });
export const repair = (home: string, ...peers: readonly PeerBehaviour[]) =>
  repairChain({ home, snapshot: undefined, connect: peersOf(chain, peers) });

export async function expectRestored(home: string): Promise<void> {
  undamaged ??= answersIn(freshHome(), chain);
  expect(await answersIn(home, chain)).toEqual(await undamaged);
}

/** Flips a bit in the middle of each of these records of the payment's block. */
export async function damageRecords(home: string, ...records: readonly number[]): Promise<void> {
  const path = homePaths(home).chain;
  const store = await LevelStore.open({ path, sync: false });
  const extent = must(new BlockHistory(nodeLedger, store).segments.locate(payment.height), "a block");
  await store.close();
  for (const record of records)
    flipBit(
      segmentPath(path, "blocks", extent.segment),
      4 * (extent.offsetOf(record) + extent.offsetOf(record + 1)),
    );
}
