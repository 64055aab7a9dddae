import { PDFDocument } from "@cantoo/pdf-lib";
import { DAY, Duration, MILLISECOND, Nanos } from "@touchmark/core";
import { expect, test } from "vitest";
import { documentToPdf, trueTypeFont } from "../../src/documents/internal.ts";
import { arrivalTime } from "../../src/shared/pricing/quote.ts";

function slip(...cells: readonly string[]) {
  const table = { columns: [{ label: "Item", width: 1 }], rows: cells.map((it) => [it]) };
  return { title: "Slip", fileName: "slip.pdf", facts: {}, parties: {}, tables: [table], notes: [] };
}

test("only lines that the standard font lacks use the fallback font, and without one they are reported", async () => {
  const [content, drawn] = [slip("Mu\u0308ller\t&\u0000Co", "Łukasz\n山田"), [] as string[]];
  const font = { canDraw: () => true, widthOf: () => 100, draw: (text: string) => [drawn.push(text)] };
  expect((await documentToPdf(content, font)).isComplete).toBe(true);
  expect(drawn).toEqual(["Łukasz", "山田"]);
  expect((await documentToPdf(content)).isComplete).toBe(false);
});

test("a cell without spaces wraps, and continues on the next page", async () => {
  const { bytes } = await documentToPdf(slip("W".repeat(3_000)));
  expect((await PDFDocument.load(bytes)).getPageCount()).toBe(2);
});

test("a file that is not a font is rejected", async () => {
  await expect(trueTypeFont("notes.txt", new Uint8Array(100))).rejects.toThrow("not a TrueType font");
});

test("a delivery estimate on a weekend moves to Monday", () => {
  const thursday = Nanos.of(BigInt(new Date(2027, 0, 7, 23, 30).getTime()) * MILLISECOND);
  const dayAfter = (days: bigint) =>
    new Date(Number(arrivalTime(thursday, Duration.of(days * DAY)) / MILLISECOND)).getDate();
  expect([1n, 2n, 3n, 4n, 5n].map(dayAfter)).toEqual([8, 11, 11, 11, 12]);
});
