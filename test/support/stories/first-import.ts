/** L-100: a company imports its data under the default limits, and then produces and ships. */
import { readLedgerLimits } from "@touchmark/tasks/identity";
import { expect } from "vitest";
import { scratchFile, type TestDevnet } from "../devnet.ts";

const BILL_LINES = 10;
const HOURS_PER_DAY = 24;

interface Imported {
  readonly imported: number;
  readonly needs: { readonly transactions: number; readonly budgetBytes: number };
}

/** Imports `count` parts, bill lines and stock rows as `max`. Returns the measurements. */
export async function runFirstImport(devnet: TestDevnet, count: number) {
  const assemblies = count / BILL_LINES;
  const component = (at: number) => `ITEM-${assemblies + (at % (count - assemblies))}`;
  const files = [
    ["parts", "number,name,unit", (at: number) => `ITEM-${at},Hexagon socket screw type ${at},pcs`],
    [
      "bills",
      "part,component,quantity,unit",
      (at: number) => `ITEM-${Math.floor(at / BILL_LINES)},${component(at)},2,pcs`,
    ],
    ["stock", "part,quantity,unit,batch", (at: number) => `${component(at)},500,pcs,OPENING-${at}`],
  ] as const;
  const steps: Record<string, Imported["needs"] & { readonly ms: number }> = {};
  const client = await devnet.actors.as("max");
  const readLimits = async () => readLedgerLimits(client, await client.me());
  const before = await readLimits();
  for (const [kind, header, row] of files) {
    const path = scratchFile(
      `${kind}.csv`,
      [header, ...Array.from({ length: count }, (_, at) => row(at))].join("\n"),
    );
    const start = performance.now();
    const { code, out, err } = await devnet.attempt(`import ${kind} ${path} --json --as max`);
    expect(code, out + err).toBe(0);
    expect(out + err).not.toMatch(/your storage budget|import waits/);
    const { imported, needs }: Imported = JSON.parse(out);
    expect(imported).toBe(count);
    steps[kind] = { ...needs, ms: Math.round(performance.now() - start) };
  }
  await devnet.run("production batch create ITEM-0 20 --number FIRST-1 --as max");
  await devnet.run("shipment despatch DN-FIRST --to mia --part ITEM-0=20 --as max");
  await devnet.run("shipment receive DN-FIRST --as mia");

  const limits = await readLimits();
  expect(limits.importAllowance.usedBytes).toBeGreaterThan(limits.dailyBudgetBytes / HOURS_PER_DAY);
  expect(limits.budgets.key.usedPercent - before.budgets.key.usedPercent).toBeLessThan(10);
  expect(limits.openObjectsMax - before.openObjectsMax).toBe(count);
  return { steps, limits };
}
