import { proofResponse, stateExcerpt, threadEntry } from "@touchmark/api";
import { idToText, type Prng, toId } from "@touchmark/core";
import { encryptionKeyPairOf } from "@touchmark/light";
import {
  jsonFile,
  jsonIn,
  numbered,
  parser,
  randomJson,
  type Target,
  UNUSED_TRUST,
} from "../../../test/support/fuzz/target.ts";
import { ConfigSection } from "../src/config-file.ts";
import { parseProblemDetails } from "../src/errors.ts";
import { parseMetadata } from "../src/files/catalogue/metadata.ts";
import { parseProcess } from "../src/files/catalogue/process.ts";
import { readModel } from "../src/files/catalogue/read-model.ts";
import { parseMaterial, parseTolerances } from "../src/files/catalogue/specification.ts";
import type { Tessellator } from "../src/files/catalogue/step.ts";
import { decryptBytes, encryptBytes } from "../src/files/custody/age.ts";
import { bytesSource } from "../src/files/file-source.ts";
import { parseEvidence } from "../src/light/disclosure/formats.ts";
import { PassportProof } from "../src/light/passport-proof.ts";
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
const STEP =
  "ISO-10303-21;\n#1=SI_UNIT( $ , .METRE.);\n#2=CONVERSION_BASED_UNIT ( 'FOOT');\nEND-ISO-10303-21;\n";
/** Open CASCADE runs in a worker with its own limits. Here, the input also stands for the mesh that it returns. */
const tessellate: Tessellator = (bytes) =>
  Promise.resolve([
    { coordinates: Float64Array.from(bytes), corners: Uint32Array.from(bytes, (it) => it % 32) },
  ]);
const MODELS = [
  parser("step", [STEP], (_, bytes) => readModel({ name: "a.step", source: bytesSource(bytes) }, tessellate)),
  parser("stl", [asciiStl(BOX_TRIANGLES), binaryStl(BOX_TRIANGLES)], (_, bytes) => read("a.stl", bytes)),
  parser("3mf-archive", [threeMf(modelXml())], (_, bytes) => read("a.3mf", bytes)),
  parser("3mf-model", [modelXml()], (text) => read("a.3mf", threeMf(text))),
];

const AGE_KEY = encryptionKeyPairOf(new Uint8Array(32).fill(1));
const AGE_FILE = await encryptBytes(new Uint8Array(8), AGE_KEY.publicKey);

function evidence(prng: Prng) {
  const [excerpt, thread] = [randomJson(prng, stateExcerpt), [randomJson(prng, threadEntry)]];
  return { format: "touchmark.disclosure-evidence/1", choices: { include: [] }, excerpt, thread };
}

function passportProof(prng: Prng) {
  const [{ chainId }, entry] = [UNUSED_TRUST, randomJson(prng, proofResponse)];
  const subject = idToText("unit", toId("unit", prng.bytes(20)));
  const header = { format: "touchmark.passport/1", chainId, subject, first: entry, last: entry };
  return { header, changes: [], entries: [entry], thread: [], files: [] };
}

export const CLIENT_TARGETS: readonly Target[] = [
  parser("age", [AGE_FILE], (_, bytes) => decryptBytes(bytes, AGE_KEY)),
  jsonFile("disclosure-evidence", evidence, parseEvidence),
  jsonFile("passport-proof", passportProof, (json) => new PassportProof(UNUSED_TRUST, json)),
  ...MODELS.map((it) => ({ ...it, weight: MODEL_WEIGHT })),
  parser("design-metadata", [JSON.stringify(METADATA)], (_, bytes) => parseMetadata(bytes)),
  parser("bill-of-process", ["touchmark.process/1\nprint=machine:printer\nseal=seal\n"], (_, bytes) =>
    parseProcess(bytes),
  ),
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
