/** The published schemas of linksets and passports. They are kept next to the repository, because some are GPL. */
import { readFileSync } from "node:fs";
import { jsonization, verification } from "@aas-core-works/aas-core3.0-typescript";
import { Ajv, type ValidateFunction } from "ajv";
import { Ajv2020 } from "ajv/dist/2020.js";
import formats from "ajv-formats";
import { hasOutsideData, outsideData } from "./outside-data.ts";

const SCHEMAS = {
  linkset: "digital-link/gs1-linkset-schema.json",
  untp: "passport/untp-GPL/v0.6.0/digitalProductPassport/v0.6.0/schema.json",
  credential: "passport/w3c-vc/verifiable-credential-schema.json",
};
const validators = new Map<string, ValidateFunction>();

/** False, with a notice, if the schemas are absent. */
export function hasPassportSchemas(): boolean {
  return Object.values(SCHEMAS).every((it) => hasOutsideData(outsideData(it), "the passport schemas"));
}

export function readOutside(path: string) {
  return JSON.parse(readFileSync(outsideData(path), "utf8"));
}

function compile(name: keyof typeof SCHEMAS): ValidateFunction {
  // The schemas have annotations that are not JSON Schema keywords.
  const options = { strict: false, allErrors: true };
  const ajv = name === "linkset" ? new Ajv(options) : new Ajv2020(options);
  formats.default(ajv);
  return ajv.compile(readOutside(SCHEMAS[name]));
}

export function schemaErrors(name: keyof typeof SCHEMAS, json: unknown): readonly string[] {
  const validate = validators.get(name) ?? compile(name);
  validators.set(name, validate);
  validate(json);
  return (validate.errors ?? []).map((it) => `${it.instancePath} ${it.message}`);
}

/** The errors that the AAS reference library finds in the text of an environment. */
export function aasErrors(text: string): readonly string[] {
  const { value, error } = jsonization.environmentFromJsonable(JSON.parse(text));
  if (value === null) return [`${error?.path} ${error?.message}`];
  return [...verification.verify(value)].map((it) => `${it.path} ${it.message}`);
}
