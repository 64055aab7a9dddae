import { expect, test } from "vitest";
import { itemLabel } from "../src/labels/layout.ts";
import { labelsToZpl } from "../src/labels/zpl.ts";

const ITEM = { title: "Pin", maker: "Max", token: "piece1x", url: "https://node.example/p/piece1x" };

test("text on a label cannot send commands to a ZPL printer", () => {
  const zpl = labelsToZpl([itemLabel({ ...ITEM, title: "^XZ~JR_5E\x03" }, "qr")], 203);
  expect(zpl).toContain("^FH^FD_5EXZ_7EJR_5F5E^FS");
});

test("a GS1 DataMatrix in ZPL has an FNC1 at its start and after each element of variable length", () => {
  const gtin = { gtin: "09506000134352", batch: "B1", serial: "S1" };
  const zpl = labelsToZpl([itemLabel({ ...ITEM, gtin }, "datamatrix")], 300);
  expect(zpl).toContain("^BXN,6,200,,,,|^FH^FD|1010950600013435210B1|121S1|191piece1x^FS");
});

test("the longest texts stay on the label, and the serial number is not cut", () => {
  const [long, serial] = ["x".repeat(200), "7".repeat(64)];
  const { lines, height } = itemLabel({ ...ITEM, title: long, maker: long, batch: long, serial }, "qr");
  expect(lines.map((it) => it.text).join("")).toContain(serial);
  expect(lines.at(-1)?.y).toBeLessThan(height);
});
