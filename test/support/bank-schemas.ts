/** Validates bank files against the official ISO 20022 schemas. */
import { readFileSync } from "node:fs";
import { validateXML } from "xmllint-wasm";
import { outsideData } from "./outside-data.ts";

export async function schemaErrors(
  xml: string,
  name: "pain.001.001.09" | "camt.053.001.08",
): Promise<string[]> {
  const schema = readFileSync(outsideData("bank", `${name}.xsd`), "utf8");
  const { errors } = await validateXML({ xml: [{ fileName: "file.xml", contents: xml }], schema: [schema] });
  return errors.map((it) => it.message);
}
