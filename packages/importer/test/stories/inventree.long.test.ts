/** Imports InvenTree's demo data with the default limits. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { idToText, must } from "@touchmark/core";
import { lotReferences, stateUsage } from "@touchmark/state";
import { expect, test } from "vitest";
import { hasOutsideData, outsideData } from "../../../../test/support/outside-data.ts";
import { Story } from "../../../../test/support/stories/story.ts";

const DATA = outsideData("erp", "inventree");
const MAPPING = join(import.meta.dirname, "../../../../examples/import/inventree.yaml");
const IMPORTS = [
  ["parts", "parts.csv", 414],
  ["supplier-parts", "supplier-parts.csv", 773],
  ["bills", "bom.csv", 228],
  ["substitutes", "bom-substitutes.csv", 3],
  ["stock --serials-per-part", "stock.csv", 1_106],
  ["purchase-orders", "purchase-order-lines.csv", 30],
] as const;
const BOARDS = ["TB1", "TB2", "TB3"];

function importLine(kind: string, file: string): string {
  const related = readdirSync(DATA).map((it) => `--related "${join(DATA, it)}"`);
  return `import ${kind} "${join(DATA, file)}" --mapping "${MAPPING}" ${related.join(" ")} --as mia`;
}

test.skipIf(!hasOutsideData(DATA, "the InvenTree import"))(
  "every row is imported once, and a reel of resistors is traced to the boards",
  async () => {
    const story = await Story.start({ validators: 4 });
    const mia = await story.as("mia");
    const stateBytes = async () => (await mia.get(stateUsage, { account: await mia.me() })) ?? 0;
    for (const [kind, file, imported] of IMPORTS) {
      const before = await stateBytes();
      const result = await story.json<{ needs: { stateBytes: number } }>(importLine(kind, file));
      expect(result).toMatchObject({ imported, skipped: [], leftOut: [] });
      const growth = (await stateBytes()) - before;
      expect(Math.abs(result.needs.stateBytes - growth), `the estimate for ${file}`).toBeLessThan(
        growth / 10 + 2_000,
      );
    }
    expect((await story.run("purchase list --as mia")).match(/PO00\d\d/g)).toHaveLength(12);

    // Stock item 2 is a reel of 440 resistors that all three boards use.
    const reel = idToText(
      "lot",
      must(await mia.get(lotReferences, { owner: await mia.me(), reference: "2" }), "the reel"),
    );
    for (const board of BOARDS) {
      expect((await story.run(`part bill show ${board} --as mia`)).match(/^ *\d+ /gm)).toHaveLength(60);
      await story.run(`production batch create ${board} 2 --number ${board}-1 --lot ${reel} --as mia`);
    }
    const trace = await story.run(`production trace ${reel} --as mia`);
    for (const board of BOARDS) expect(trace).toContain(`${board}-1`);

    for (const [kind, file, unchanged] of IMPORTS)
      expect(await story.json(importLine(kind, file))).toMatchObject({ imported: 0, unchanged });
  },
);
