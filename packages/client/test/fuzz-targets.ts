import { jsonIn, numbered, parser, type Target } from "../../../test/support/fuzz/target.ts";
import { ConfigSection } from "../src/config-file.ts";
import { parseProblemDetails } from "../src/errors.ts";
import { parseMetadata } from "../src/files/catalogue/metadata.ts";
import { parseMaterial, parseTolerances } from "../src/files/catalogue/specification.ts";
import { digitalLinkIn } from "../src/text/digital-link.ts";
import { parseGtinReference, serialAfter } from "../src/text/gtin-text.ts";
import { parseNamedMeasurement } from "../src/text/measurements.ts";
import { parseMoney } from "../src/text/money.ts";
import { asciiStl, BOX_TRIANGLES, binaryStl, modelXml, read, threeMf } from "./catalogue/models.ts";

const METADATA = {
  schema: "touchmark.design/1",
  title: "Hub",
  description: "",
  tags: ["a1", "b"],
  licence: "MIT",
  images: [],
  file: { name: "hub.stl", format: "stl" },
};

/** Even a small model is measured with a full grid of rays. */
const MODEL_WEIGHT = 32;
const MODELS = [
  parser("stl", [asciiStl(BOX_TRIANGLES), binaryStl(BOX_TRIANGLES)], (_, bytes) => read("a.stl", bytes)),
  parser("3mf-archive", [threeMf(modelXml())], (_, bytes) => read("a.3mf", bytes)),
  parser("3mf-model", [modelXml()], (text) => read("a.3mf", threeMf(text))),
];

export const CLIENT_TARGETS: readonly Target[] = [
  ...MODELS.map((it) => ({ ...it, weight: MODEL_WEIGHT })),
  parser("design-metadata", [JSON.stringify(METADATA)], (_, bytes) => parseMetadata(bytes)),
  parser("yaml", ["a: 1\nb: [2, 3]\nc: &x { d: 4 }\ne: *x\n"], (text) => ConfigSection.parse("a", text, ""), [
    numbered(2_000, (at) => `${at}:\n`),
  ]),
  parser("problem-details", ['{"type":"a","title":"b","status":400,"code":"C","detail":"d"}'], (text) =>
    parseProblemDetails(jsonIn(text), 400),
  ),
  parser("digital-link", ["https://a.example/01/09521234000013/10/B%2F1/21/7?token=a"], digitalLinkIn),
  parser("gtin-reference", ["09521234000013/SN1"], parseGtinReference),
  parser("serial-series", ["SN0099"], (text) => serialAfter(text, 1), [`${"1".repeat(2 ** 20)}a`]),
  parser("measurement", ["width=40.5mm"], parseNamedMeasurement),
  parser("material", ["PLA=10g..12g"], parseMaterial),
  parser("tolerances", ["width=40mm+-0.2mm"], parseTolerances),
  parser("money", ["12.50"], (text) => parseMoney(text, { code: "EUR", decimals: 2 })),
];
