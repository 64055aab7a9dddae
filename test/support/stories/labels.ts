/** Reads printed labels with an independent renderer, decoder and GS1 parser. */
import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { resolveBatchLabel } from "@touchmark/tasks/internal";
import { traceGoods } from "@touchmark/tasks/internal/production";
import { expect } from "vitest";
import { scratchFile } from "../devnet.ts";
import type { Story } from "./story.ts";

const GTIN = "09529999000019";

/** Max has despatched pieces of batch B200 as DN-1. Returns a keyboard scanner's text for the piece PIN-0008. */
export async function checkLabels(story: Story, pallets: readonly string[]): Promise<string> {
  const directory = dirname(scratchFile("labels.txt", ""));
  const print = async (name: string, goods: string) => {
    await story.run(`production label ${goods} --out ${join(directory, name)} --as max`);
    return join(directory, name);
  };
  const { roots, nodes } = await traceGoods(await story.as("max"), "B200", { direction: "forward" });
  expect([...nodes.values()].map((it) => it.balance?.shipped)).toEqual([0, 1_000, undefined]);
  await story.run(`unit gtin assign-lot ${GTIN} ${roots[0]} --batch B200 --as max`);
  const files = [
    await print("qr.pdf", "B200 --serial PIN-0999..PIN-1002"),
    await print("matrix.pdf", "B200 --serial PIN-0008 --barcode datamatrix"),
    await print("pallets.pdf", "DN-1"),
  ];
  const script = join(import.meta.dirname, "read-labels.py");
  const { stdout } = await promisify(execFile)(process.env["TEST_PYTHON"] ?? "python3", [script, ...files]);
  const [qr, [matrix], logistic] = JSON.parse(stdout);
  const batch = { "01": GTIN, "10": "B200" };
  expect(qr).toMatchObject(["0999", "1000", "1001", "1002"].map((it) => ({ ...batch, "21": `PIN-${it}` })));
  expect(await resolveBatchLabel(await story.as("cy"), qr[0].text)).toMatchObject({
    piece: { position: 998 },
  });
  expect(matrix).toMatchObject({ ...batch, symbology: "]d2", "21": "PIN-0008" });
  expect(logistic).toHaveLength(4);
  expect(logistic).toContainEqual(expect.objectContaining({ symbology: "]C1", "00": pallets[0] }));
  expect(readFileSync(await print("pallets.zpl", "DN-1"), "utf8")).toContain(`^FD>;>800${pallets[2]}^FS`);
  expect(await story.failure("production label B200 --serial PIN-9 --as max")).toContain('no piece "PIN-9"');
  return matrix.text.replaceAll("\x1d", "");
}
