import { bytesToHex, encode, Height, must } from "@touchmark/core";
import { expect, test } from "vitest";
import { snapshotResponse } from "../../src/sync/snapshot-protocol.ts";
import { processClock } from "../consensus/fakes.ts";
import { hasAll, pay, startAll, submitToAll, type TestValidator, until } from "./validators.ts";

const TIMEOUT_MS = 120_000;
/** Retention is so short that a brief outage requires state sync. */
const PARAMS = { snapshotEvery: 4, retainedHeights: 8, archives: false };

const EMPTY_CHUNK = { kind: "chunk", bytes: Uint8Array.of(0x90) } as const;

function rootAt(validator: TestValidator, height: number): string {
  const outcome = validator.thread?.reader.outcome(Height.of(height));
  return outcome === undefined ? "none" : bytesToHex(outcome.stateRoot);
}

test("N-47 N-700 N-701 one snapshot suffices, although peers lie and its download takes longer than blocks are kept", {
  timeout: TIMEOUT_MS,
}, async () => {
  const { nodes, builder } = await startAll(PARAMS);
  for (const transaction of builder.funding(processClock.now())) {
    const txids = submitToAll(nodes, [transaction]);
    await until(() => nodes.every((validator) => hasAll(validator, txids)));
  }
  const [lagging, ...others] = nodes.toReversed();
  if (lagging === undefined) throw new Error("expected four validators");
  const records = await lagging.crash();
  const crashHeight = must(others[0], "a validator").height;
  const honest = must(others[0], "a validator");
  const outrunRetention = async () => {
    const target = honest.height + PARAMS.retainedHeights + 2 * PARAMS.snapshotEvery;
    while (honest.height < target) await pay(others, builder, 2);
  };
  await outrunRetention();
  const [requested, download] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const serveAtOnce = honest.serve;
  honest.serve = async (request) => {
    if (request.kind !== "chunk") return serveAtOnce(request);
    requested.resolve();
    await download.promise;
    return serveAtOnce(request);
  };
  // Two peers respond with empty chunks.
  for (const liar of others.slice(1)) {
    const { serve } = liar;
    liar.serve = (request) =>
      request.kind === "chunk"
        ? Promise.resolve(encode(snapshotResponse, EMPTY_CHUNK))
        : serve.call(liar, request);
  }
  await lagging.start(records);
  await requested.promise;
  await outrunRetention();
  expect(lagging.sync?.progress).toMatch(/^downloaded 0.0% of the state at height/);
  download.resolve();
  await until(() => lagging.fetched.length > 0);
  const txids = await pay(nodes, builder, 4);
  await until(() => hasAll(lagging, txids));
  expect(lagging.fetched).toHaveLength(1);
  expect(lagging.fetched[0]).toBeGreaterThan(crashHeight);
  await until(() => lagging.sync?.progress === undefined);
  for (const code of lagging.wrongChunks) expect(code).toBe("CHUNK_MALFORMED");
  const height = Math.min(...nodes.map((it) => it.height));
  for (const validator of nodes) expect(rootAt(validator, height)).toBe(rootAt(lagging, height));
  // N-151: the synced node continues the mountain range from the peaks in the snapshot.
  const heads = nodes.map((it) => must(it.thread?.reader.ledgerHead(Height.of(height)), "a ledger head"));
  for (const head of heads) expect(head).toEqual(heads[0]);
  // Outcomes up to the snapshot's height are reported as absent.
  expect(lagging.thread?.reader.outcome(Height.of(must(lagging.fetched[0], "a height")))).toBe(undefined);
});
