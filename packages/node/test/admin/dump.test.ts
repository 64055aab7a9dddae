import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Height, must, toDigest } from "@touchmark/core";
import { balances, KEYSPACE_NUMBERS } from "@touchmark/state";
import { expect, test } from "vitest";
import { askNode, OperatorLink } from "../../src/admin/operator-link.ts";
import { BlockExecutor } from "../../src/execution/block-executor.ts";
import { recordIn, tables, writeIn } from "../../src/execution/tables.ts";
import { NodeError } from "../../src/runtime/errors.ts";
import { run } from "../config/run.ts";
import { temporaryDirectory } from "../execution/threads.ts";
import { genesisOf, history } from "../execution/world.ts";
import { alter, homeWith } from "./signed-home.ts";

const GENESIS = genesisOf();
const OTHER = toDigest(new Uint8Array(32).fill(7));

async function twoHomes(heights = 20) {
  const chain = join(temporaryDirectory(), "chain");
  const executor = await BlockExecutor.open({ path: chain, genesis: GENESIS, sync: false });
  for (const { block, contents } of history(GENESIS, heights)) executor.execute(block, contents);
  await executor.store.close();
  const a = await homeWith(GENESIS, chain);
  const b = join(temporaryDirectory(), "b");
  cpSync(a, b, { recursive: true });
  return { a, b };
}

test("N-114 two nodes are compared height by height and leaf by leaf", async () => {
  const { a, b } = await twoHomes();
  expect(await run("debug", "diff", a, b)).toEqual({
    code: 0,
    out: "heights 1 to 20 are the same\n0 leaves differ\n",
    err: "",
  });
  await alter(b, (store) => {
    const [entry] = store.entries(KEYSPACE_NUMBERS[balances.name]);
    store.write([{ key: must(entry, "a balance").key, value: undefined }]);
    for (const height of [Height.of(7), Height.of(9)]) {
      const outcome = must(recordIn(store, tables.outcomes, height), "an outcome");
      store.write([writeIn(tables.outcomes, height, { ...outcome, stateRoot: OTHER })]);
    }
  });
  const { code, out } = await run("debug", "diff", a, b, "--json");
  expect([code, JSON.parse(out)]).toEqual([
    1,
    {
      compared: { from: 1, to: 20 },
      first: { height: 7, what: [expect.stringMatching(/^stateRoot [\da-f]{64} and (?:07){32}$/)] },
      leaves: [{ keyspace: "balances", key: expect.any(String), a: expect.any(String) }],
      leafCount: 1,
    },
  ]);
});

test("N-114 a dump has settings, heads and what heights came to, is compared like a home, and has no key", async () => {
  const { a, b } = await twoHomes();
  const file = join(temporaryDirectory(), "dump.json");
  expect(await run("debug", "dump", "--home", a, "--to", file)).toMatchObject({ code: 0 });
  expect((await run("debug", "dump", "--home", a, "--to", file)).err).toMatch(/^BACKUP_EXISTS/);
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
  // Nothing in common is no likeness.
  const late = join(temporaryDirectory(), "late.json");
  const dump = JSON.parse(text);
  dump.chain.heights = dump.chain.heights.slice(-3);
  writeFileSync(late, JSON.stringify(dump));
  const { a: short } = await twoHomes(5);
  expect(await run("debug", "diff", late, short)).toMatchObject({
    code: 3,
    out: "",
    err: expect.stringMatching(/^DUMP_APART/),
  });
});

test("N-111 the node that runs in a home answers its owner's programs, and says why it can't", async () => {
  const path = join(temporaryDirectory(), "operator");
  expect(await askNode(path, { kind: "dump" })).toBeUndefined();
  const link = await OperatorLink.listen(path, (ask) =>
    ask.kind === "dump"
      ? Promise.resolve({ height: 7 })
      : Promise.reject(new NodeError("BACKUP_EXISTS", { at: ask.to })),
  );
  expect(await askNode(path, { kind: "dump" })).toEqual({ height: 7 });
  await expect(askNode(path, { kind: "backup", to: "there" })).rejects.toMatchObject({
    code: "BACKUP_EXISTS",
    at: "there",
  });
  await link.close();
  expect(await askNode(path, { kind: "dump" })).toBeUndefined();
});
