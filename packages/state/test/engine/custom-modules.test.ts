import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setCustomModules } from "@touchmark/engine";
import { CUSTOM_NUMBERS } from "@touchmark/engine/testing";
import { afterEach, expect, onTestFinished, test } from "vitest";
import { tips } from "../../../engine/test/support/tips.ts";
import { manufacturingLedger, registry } from "../../src/ledger/ledger.ts";
import { catalog } from "../../src/records/all.ts";
import { runStoryFile } from "../testing.ts";

afterEach(() => setCustomModules(manufacturingLedger, []));

function allNumbers(): readonly number[] {
  const handlers = [...registry.operations, ...registry.timers, ...registry.events, ...catalog.refusals];
  return [
    ...handlers.map((it) => it.number),
    ...catalog.keyspaceNumbers,
    ...catalog.entities.map((it) => it.linkIndex ?? 0),
  ];
}

function runRows(rows: string): void {
  const directory = mkdtempSync(join(tmpdir(), "touchmark-story-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const head =
    "Tips\nparticipants: Mia maker, Cy no role\nbalances: Mia 20\n\nwhen | who | action | result\n";
  writeFileSync(join(directory, "tips.story"), head + rows);
  runStoryFile(join(directory, "tips.story"), tips());
}

test("N-471 no built-in module uses a custom number, and custom numbers belong to version 1", () => {
  expect(Math.max(...allNumbers())).toBeLessThan(CUSTOM_NUMBERS.first);
});

test("N-472 the money helpers move money and emit the built-in payment events", () => {
  const rows = `
+1 s | Mia | tip.give to=Cy amount=10 -> tip t | ok; pay.transferred amount=1; pay.posted amount=2; pay.released amount=8
+1 s | Mia | tip.give to=Cy amount=2 | ok
+1 s | Mia | tip.give to=Cy amount=1 | INSUFFICIENT_FUNDS
 | expect | tip t to=Cy |
 | expect | balance Mia EUR free=14 held=0 |
 | expect | balance Cy EUR free=6 |`;
  expect(() => runRows(rows)).not.toThrow();
});

test("a story that differs from the result throws with its line, and the module is removed again", () => {
  expect(() => runRows("+1 s | Mia | tip.give to=Cy amount=99 | ok")).toThrow(
    /tips\.story:6: .*INSUFFICIENT_FUNDS/s,
  );
  expect(() => registry.operation("tip.give")).toThrow("unknown operation");
});
