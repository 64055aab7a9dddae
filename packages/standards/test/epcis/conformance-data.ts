/** Third-party EPCIS documents and GS1's OpenAPI description, which are not in this repository. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { Json } from "@touchmark/core";
import { Ajv } from "ajv";
import formats from "ajv-formats";
import { hasOutsideData, outsideData } from "../../../../test/support/outside-data.ts";

const DATA = outsideData("epcis");
export const isAbsent = !hasOutsideData(DATA, "EPCIS conformance");

export function readData(...path: readonly string[]): string {
  return readFileSync(join(DATA, ...path), "utf8");
}

export interface Example {
  /** Without the extension. */
  readonly name: string;
  readonly text: string;
  readonly json: Json;
}

export function examples(directory: "valid" | "invalid" | "event-hash"): readonly Example[] {
  const names = isAbsent ? [] : readdirSync(join(DATA, directory)).filter((it) => /\.json(ld)?$/.test(it));
  return names.map((file) => {
    const text = readData(directory, file);
    return { name: file.replace(/\.\w+$/, ""), text, json: JSON.parse(text) };
  });
}

let ajv: Ajv | undefined;

/** Validates against one of the OpenAPI description's schemas, with format checks on. */
export function schemaErrors(schema: string, value: unknown): readonly string[] {
  if (ajv === undefined) {
    const { schemas } = JSON.parse(readData("api", "openapi.json")).components;
    ajv = new Ajv({ strict: false, inlineRefs: false, code: { optimize: false } });
    formats.default(ajv).addSchema({ components: { schemas } }, "epcis");
  }
  if (ajv.validate(`epcis#/components/schemas/${schema}`, value)) return [];
  return (ajv.errors ?? []).map((it) => `${it.instancePath} ${it.message}`);
}
