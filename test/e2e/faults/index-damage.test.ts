import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { expect, test } from "vitest";
import { run } from "../../../packages/operator/test/program/run.ts";
import { privateDevnet } from "../../support/devnet.ts";

test("verify finds changed earnings in a node's search index, and rebuilds the index on request", async () => {
  const devnet = await privateDevnet("manufacturing");
  await devnet.run("design search hinge --as cy");
  const home = join(devnet.home, "node-0");
  const verify = (...flags: readonly string[]) => run("verify", "--home", home, ...flags);
  // N-1046: only a rehearsal works while the node runs.
  const rehearsal = await verify("--upgrade");
  expect(rehearsal).toMatchObject({ code: 0, out: expect.stringMatching(/search index.*Ran [1-9]/s) });
  await devnet.stop();
  const withIndex = <T>(use: (database: DatabaseSync) => T): T => {
    const database = new DatabaseSync(join(home, "data/index.sqlite"));
    try {
      return use(database);
    } finally {
      database.close();
    }
  };
  const earnings = () => withIndex((it) => it.prepare("SELECT SUM(amount) AS sum FROM earnings").get());
  const correct = earnings();
  expect(await verify()).toMatchObject({ code: 0, out: expect.stringContaining("index matches the ledger") });

  withIndex((it) => it.exec("UPDATE earnings SET amount = amount + 100"));
  const advice = /index differs from the ledger: table earnings .*--rebuild-index/s;
  expect(await verify()).toMatchObject({ code: 1, out: expect.stringMatching(advice) });
  expect(earnings()).not.toEqual(correct);

  withIndex((it) => it.exec("UPDATE index_state SET chain_id = 'other'"));
  expect(await verify("--rebuild-index")).toMatchObject({
    code: 0,
    out: expect.stringContaining("has been rebuilt"),
  });
  expect(earnings()).toEqual(correct);
});
