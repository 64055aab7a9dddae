import { readdirSync } from "node:fs";
import { Amount, addNanos, DAY, Duration, Height } from "@touchmark/core";
import { homePaths } from "@touchmark/node/config/home";
import { BlockExecutor } from "@touchmark/node/execution/block-executor";
import { nodeLedger } from "@touchmark/services/ledger/node-ledger";
import { catalog, holds, LEDGER_VERSION, registry } from "@touchmark/state";
import { beforeAll, expect, onTestFinished, test } from "vitest";
import { onFileFinished, temporaryDirectory } from "../../../node/test/execution/threads.ts";
import { ChainBuilder, genesisOf } from "../../../services/test/test-chain.ts";
import { readStoppedChain } from "../../src/admin/databases.ts";
import { rehearse } from "../../src/rehearsal/rehearse.ts";
import { emptyHome } from "../admin/signed-home.ts";
import { run } from "../program/run.ts";

const genesis = genesisOf();
const home = emptyHome(genesis, temporaryDirectory(onFileFinished()));
const paths = homePaths(home);
const QUOTA = catalog.parameter("quotaOps");

/** The chain has two holds that expire, a proposal and a transfer. */
beforeAll(async () => {
  const builder = new ChainBuilder(genesis);
  const now = builder.nextTime;
  const inDays = (days: bigint) => addNanos(now, Duration.of(days * DAY));
  const parties = { releaser: builder.idOf("Ada"), payee: builder.idOf("Ben") };
  const hold = { kind: "pay.hold", currency: "EUR", amount: Amount.of(5), ...parties } as const;
  const action = {
    kind: "params.set",
    parameter: QUOTA.number,
    value: { kind: "number", value: Number(QUOTA.max) },
  } as const;
  const { block, bodies } = builder.block([
    ...builder.funding(now),
    builder.transaction(
      "Ada",
      [
        { ...hold, until: inDays(2n) },
        { ...hold, until: inDays(20n) },
      ],
      now,
    ),
    builder.transaction("Ada", [{ kind: "proposal.open", action, closesAt: inDays(3n) }], now),
    builder.transfer("Ada", "Ben", 1, now),
  ]);
  const executor = await BlockExecutor.open(nodeLedger, { path: paths.chain, genesis, sync: false });
  executor.execute(block, bodies);
  await executor.store.close();
});

/** Gives the ledger a bug, or a change, of the next release. */
function plant(target: object, changes: object): void {
  const before = Object.fromEntries(Object.keys(changes).map((it) => [it, Reflect.get(target, it)]));
  Object.assign(target, changes);
  onTestFinished(() => void Object.assign(target, before));
}

function fail(): never {
  throw new Error("planted");
}

async function rehearseNextVersion(): Promise<string> {
  return (await rehearse(home, {}, LEDGER_VERSION + 1)).toText();
}

test("N-1046 a correct release passes, and the home keeps its state", async () => {
  const files = readdirSync(paths.data);
  const text = await rehearseNextVersion();
  expect(text).toMatch(
    /search index.*Activated ledger version.*Ran \d+ timers.*None is left\.\nThe rehearsal passed/s,
  );
  expect(readdirSync(paths.data)).toEqual(files);
  const chain = await readStoppedChain(paths.chain);
  onTestFinished(() => chain.close());
  expect([chain.height, chain.versions.active]).toEqual([Height.of(1), LEDGER_VERSION]);
});

test("N-1046 the report says how long the records took to index", async () => {
  expect(await rehearseNextVersion()).toMatch(/^Built a search index of the records in [1-9]\d* s\.$/m);
});

test("N-1046 a patch release needs no activation, and every fault of its timers is counted", async () => {
  expect(await run("verify", "--upgrade", "--home", home)).toMatchObject({ code: 0, err: "" });
  plant(registry.timer("pay.holdExpires"), { run: fail });
  const { code, out } = await run("verify", "--upgrade", "--home", home);
  expect(out).toMatch(/^failure: the timer pay.holdExpires has a fault \(2 times, first: .*planted/m);
  expect([code, out.includes("Activated")]).toEqual([1, false]);
});

test.each([
  ["throws", fail],
  ["returns an invalid record", (it: object) => ({ ...it, currency: 7 })],
])("N-1046 a migration that %s is a failure", async (_, migrate) => {
  const { read } = holds.value;
  plant(holds.value, { read: (reader: Parameters<typeof read>[0]) => migrate(read(reader)) });
  expect(await rehearseNextVersion()).toMatch(/^failure: a record in holds .*\(2 times.*rehearsal failed/ms);
});

test("N-1046 a parameter outside the new bounds is a failure, unless the activation changes it", async () => {
  plant(QUOTA, { max: 500 });
  expect((await rehearse(home, {})).toText()).toContain(
    "failure: the parameter quotaOps is outside its bounds",
  );
  expect(await rehearseNextVersion()).toContain(
    "warning: the activation changes quotaOps (from 20000 to 500)",
  );
});

test("N-1046 a retired operation and a proposal that can no longer execute are warnings", async () => {
  plant(registry.operation("pay.transfer"), { isRetired: true });
  plant(QUOTA, { by: "genesis" });
  const text = (await rehearse(home, {})).toText();
  expect(text).toContain("warning: clients still send the retired operation pay.transfer (height 1)");
  expect(text).toContain("warning: an open proposal of params.set would fail with PARAMETER_NOT_SETTABLE");
  expect(text).toContain("The rehearsal passed.");
});

test("N-1046 a chain that is two versions behind is refused", async () => {
  await expect(rehearse(home, {}, LEDGER_VERSION + 2)).rejects.toMatchObject({
    code: "OTHER_RELEASE_REQUIRED",
  });
});
