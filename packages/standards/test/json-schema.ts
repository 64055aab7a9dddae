import { Ajv } from "ajv";
import formats from "ajv-formats";

/** Empty if the value matches the schema. */
export function violationsOf(schema: object, value: unknown): string {
  const ajv = new Ajv({ strict: false, validateSchema: false });
  return formats.default(ajv).validate(schema, value) ? "" : ajv.errorsText();
}
