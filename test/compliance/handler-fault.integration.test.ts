import { join } from "node:path";
import { loadModules, readModulePackage } from "@touchmark/client/native";
import { bytesToHex, must } from "@touchmark/core";
import type { FaultReport } from "@touchmark/node/execution/block-executor";
import { nodeLedger } from "@touchmark/services/ledger/node-ledger";
import { balances, type Op } from "@touchmark/state";
import { expect, test } from "vitest";
import { Driver, temporaryDirectory } from "../../packages/node/test/execution/threads.ts";
import { ChainBuilder, genesisOf } from "../../packages/services/test/test-chain.ts";
import { NOTES_MODULE, writeModulePackage } from "../support/custom-module.ts";

test("L-50 N-478 the executor reports an exception in a handler once per block, and continues across a restart", async () => {
  const broken = NOTES_MODULE.replace(
    "ctx.emit(posted, { count });",
    'throw new TypeError("a planted bug");',
  );
  loadModules([readModulePackage(writeModulePackage(broken))]);
  const options = { ledger: nodeLedger, path: join(temporaryDirectory(), "chain"), genesis: genesisOf() };
  const chain = new ChainBuilder(options.genesis);
  const post = () =>
    chain.transaction("Iss", [{ kind: "note.post", count: 1 } as unknown as Op], chain.nextTime);

  const driver = await Driver.start(options);
  const reports: FaultReport[] = [];
  driver.thread.onFault = (report) => void reports.push(report);
  const faulty = chain.block([post(), post()]);
  await driver.runOne(faulty);
  const cause = bytesToHex(must(faulty.block.transactions[0], "a transaction").txid);
  const stack = expect.stringContaining("TypeError: a planted bug");
  expect(reports).toEqual([{ height: 1, handler: "note.post", count: 2, cause, stack }]);
  await driver.thread.close();

  const restarted = await Driver.start(options);
  await restarted.runOne(chain.block([post(), ...chain.funding(chain.nextTime)]));
  const balance = restarted.thread.reader.view.get(balances, { account: chain.idOf("Ada"), currency: "EUR" });
  expect(balance?.free).toBeGreaterThan(0);
});
