import { cpSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Height, must, toDigest } from "@touchmark/core";
import { homePaths } from "@touchmark/node/config/home";
import { BlockExecutor } from "@touchmark/node/execution/block-executor";
import { nodeLedger } from "@touchmark/services/ledger/node-ledger";
import { balances } from "@touchmark/state";
import { expect, test } from "vitest";
import { temporaryDirectory } from "../../../node/test/execution/threads.ts";
import { recordOf, voteOf } from "../../../node/test/storage/wal/records.ts";
import { genesisOf, history } from "../../../services/test/test-chain.ts";
import { run } from "../program/run.ts";
import { alterBlock } from "./altered-history.ts";
import { alter, emptyHome, homeWith } from "./signed-home.ts";

const GENESIS = genesisOf();
const OTHER = toDigest(new Uint8Array(32).fill(7));

async function twoHomes(heights = 20) {
  const chain = join(temporaryDirectory(), "chain");
  const executor = await BlockExecutor.open(nodeLedger, { path: chain, genesis: GENESIS, sync: false });
  for (const { block, bodies } of history(GENESIS, heights)) executor.execute(block, bodies);
  await executor.store.close();
  const a = await homeWith(GENESIS, chain);
  const b = join(temporaryDirectory(), "b");
  cpSync(a, b, { recursive: true });
  return { a, b };
}

test("debug diff compares two homes by height and by state entry", async () => {
  const { a, b } = await twoHomes();
  expect(await run("debug", "diff", a, b)).toEqual({
    code: 0,
    out: "heights 1 to 20 are the same\n0 state entries differ\n",
    err: "",
  });
  await alter(b, async (store) => {
    const [entry] = store.entries(balances.number);
    store.write([{ key: must(entry, "a balance").key, value: undefined }]);
    for (const height of [Height.of(7), Height.of(9)])
      await alterBlock(store, height, ({ outcome }) => ({ outcome: { ...outcome, stateRoot: OTHER } }));
  });
  const { code, out } = await run("debug", "diff", a, b, "--json");
  expect([code, JSON.parse(out)]).toEqual([
    1,
    {
      compared: { from: 1, to: 20 },
      first: { height: 7, differences: [expect.stringMatching(/^stateRoot [\da-f]{64} and (?:07){32}$/)] },
      entries: [{ keyspace: "balances", key: expect.any(String), a: expect.any(String) }],
      entryCount: 1,
    },
  ]);
});

test("a dump has the settings and recent heights, can be diffed, and contains no keys", async () => {
  const { a, b } = await twoHomes();
  const file = join(temporaryDirectory(), "dump.json");
  expect(await run("debug", "dump", "--home", a, "--to", file)).toMatchObject({ code: 0 });
  expect((await run("debug", "dump", "--home", a, "--to", file)).err).toMatch(/^DESTINATION_EXISTS/);
  const text = readFileSync(file, "utf8");
  expect(JSON.parse(text)).toMatchObject({
    running: "stopped",
    chain: { height: 20, first: 1 },
    config: { peers: [] },
  });
  expect(text).not.toMatch(/secret|passphrase|sealed/i);
  expect(await run("debug", "diff", file, b)).toMatchObject({
    code: 0,
    out: "heights 1 to 20 are the same\n",
  });
  expect((await run("debug", "diff", file, join(a, "config", "config.toml"))).err).toMatch(/^DUMP_INVALID/);
  // Nodes without a common height must not be reported as equal.
  const late = join(temporaryDirectory(), "late.json");
  const dump = JSON.parse(text);
  dump.chain.heights = dump.chain.heights.slice(-3);
  writeFileSync(late, JSON.stringify(dump));
  const { a: short } = await twoHomes(5);
  expect(await run("debug", "diff", late, short)).toMatchObject({
    code: 3,
    out: "",
    err: expect.stringMatching(/^DIFF_NO_OVERLAP/),
  });
});

test("debug wal prints each record in order, as text or as JSON", async () => {
  const home = await homeWith(GENESIS, temporaryDirectory(), [voteOf(3), recordOf(200), voteOf(4)]);

  const { code, out } = await run("debug", "wal", "--home", home);
  const json = await run("debug", "wal", "--home", home, "--json");

  expect([code, ...out.trimEnd().split("\n")]).toEqual([
    0,
    expect.stringMatching(/^sent message=prepare epoch=0 view=0 height=3 digest=[\da-f]{8}$/),
    expect.stringMatching(/^body txid=[\da-f]{8} bytes=200 arrived=1970-01-01T00:00:00.000Z$/),
    expect.stringMatching(/^sent message=prepare epoch=0 view=0 height=4 /),
  ]);
  expect(JSON.parse(must(json.out.split("\n")[0], "a line"))).toMatchObject({
    kind: "sent",
    height: 3,
    digest: expect.stringMatching(/^[\da-f]{64}$/),
  });
});

test("debug wal says that a new home has no records, and creates no WAL", async () => {
  const home = emptyHome(GENESIS);

  expect(await run("debug", "wal", "--home", home)).toEqual({
    code: 0,
    out: "",
    err: "The write-ahead log has no records.\n",
  });
  expect(existsSync(homePaths(home).wal)).toBe(false);
});
