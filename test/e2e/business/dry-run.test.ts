import { globSync } from "node:fs";
import { op, TransactionError } from "@touchmark/client";
import { Amount } from "@touchmark/core";
import { TaskClient } from "@touchmark/tasks";
import { afterAll, expect, test, vi } from "vitest";
import { EXIT } from "../../../packages/cli/test/support/test-io.ts";
import { inProcessDevnet, scratchFile } from "../../support/devnet.ts";

const devnet = await inProcessDevnet();
afterAll(() => devnet.stop());

function storedFiles(): readonly string[] {
  return globSync("{keys,chips,runs,sent,pending,spool}/**", { cwd: devnet.home }).sort();
}

test("a dry run reports ok, unknown or refused, and stores and sends nothing", async () => {
  const [files, balance] = [storedFiles(), await devnet.json("pay balance --as cy")];
  const design = scratchFile("dry-run.stl", "solid dry-run");
  for (const line of [
    `file create ${design} --as cy --once dry-run`,
    "participant set-recovery-key --key dry-run --as cy",
    "unit seal create --as sealer",
  ])
    expect(await devnet.json(`${line} --dry-run`, { typed: [] }), line).toMatchObject({
      dryRun: expect.stringMatching(/^(?:ok|unknown)$/),
      operations: [expect.anything()],
    });
  const recoveryKey = "participant set-recovery-key --key dry-run --as cy --dry-run";
  expect(await devnet.run(recoveryKey)).toContain("Dry run: ok");
  // In members mode, the payer may not read the recipient's balance.
  expect(await devnet.run("pay transfer ben 0.01 --as cy --dry-run", { typed: [] })).toMatch(
    /0\.01 EUR.*\n[A-Z]\w+ [^\n]+:\n.*Dry run: unknown.*not checked/s,
  );
  const to = (await devnet.json("participant show ben --as cy"))["id"];
  const refused = await devnet.attempt(
    `chain op pay transfer --to ${to} --currency EUR --amount 999999999999 --as cy --dry-run`,
  );
  expect(refused).toMatchObject({ code: EXIT.refused, err: expect.stringContaining("INSUFFICIENT_FUNDS") });
  expect(refused.err).toMatch(/this needs .*was not signed/s);
  expect(storedFiles()).toEqual(files);
  expect(await devnet.json("pay balance --as cy")).toEqual(balance);
});

test("a dry run does not use up a --once key, and does not repeat a finished request", async () => {
  const pay = "pay transfer ben 0.01 --as cy --once dry-run-payment";
  await devnet.run(`${pay} --dry-run`);
  expect(await devnet.run(pay)).not.toContain("started earlier");
  expect(await devnet.run(`${pay} --dry-run`)).toContain("an earlier run has already signed");
});

test("a preview throws the same refusal as the ledger, before the step is confirmed, reviewed and signed", async () => {
  const { options } = await devnet.actors.as("cy");
  const to = devnet.actors.account("ben");
  const review = vi.fn(() => Promise.resolve(undefined));
  const confirm = vi.fn(() => Promise.resolve(true));
  const overdraw = (client: TaskClient) =>
    client.submit("overdraw", {}, async () => {
      await client.confirm({ title: "Overdraw", lines: [] });
      return op("pay.transfer", { to, currency: "EUR", amount: Amount.of(10 ** 12) });
    });
  const refusalOf = (preview: boolean) =>
    overdraw(new TaskClient({ ...options, preview, confirm, review })).then(
      () => Promise.reject(new Error("the transfer succeeded")),
      (error: unknown) => (error instanceof TransactionError ? error : Promise.reject(error)),
    );
  const { code, message, operation, details, outcome } = await refusalOf(true);
  expect(outcome.txid).toBeUndefined();
  expect(message).toMatch(/this needs [\d,.]+ EUR, but you have [\d,.]+ EUR free/);
  expect(confirm).not.toHaveBeenCalled();
  expect(review).not.toHaveBeenCalled();
  expect(await refusalOf(false)).toMatchObject({
    code,
    message,
    operation,
    details,
    outcome: { height: expect.any(Number) },
  });
});
