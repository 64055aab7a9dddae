/** Renders a read as an endpoint. */
import { type Parameter, pascalCase } from "@touchmark/api";
import { type AnyField, TaskClient } from "@touchmark/tasks/internal";
import { type AnyRead, schemaOf } from "@touchmark/tasks/internal/reads";
import { propertyOf } from "./input.ts";
import { LINE, type Operation, operation, TEXT } from "./operation.ts";
import { OUTPUT_SCHEMAS, writeOutputs } from "./output.ts";
import { invalidField } from "./problems.ts";
import { reading } from "./reads.ts";

/** Each row can need a proof. */
const LIMIT_MAX = 1_000;

/** A field that is a list takes one value. */
function parameterOf(name: string, field: AnyField): Parameter<string | undefined> {
  const { format, description, isRequired = false } = propertyOf(name, field);
  const isFlag = field.kind.control.kind === "flag";
  const isScalar = isFlag || ["number", "choice"].includes(field.kind.control.kind);
  return {
    description: `${description}.`,
    schema: isScalar ? format.schema : { ...TEXT, pattern: LINE.source },
    isRequired,
    read: (text) =>
      isFlag ? ["true", "false"].find((it) => it === text.toLowerCase()) : LINE.exec(text)?.[0],
    write: (text) => text,
  };
}

export function readOperation(domain: string, read: AnyRead): Operation {
  const name = pascalCase(read.name);
  const fields = Object.entries(read.input).filter(
    ([, it]) => !["provided", "file"].includes(it.kind.control.kind),
  );
  return operation({
    ...reading(domain, `reads/${read.name.replaceAll(".", "/")}`, `read${name}`, read.summary),
    description: read.details,
    query: Object.fromEntries(fields.map(([key, it]) => [key === "words" ? "q" : key, parameterOf(key, it)])),
    response: schemaOf(read.outputs, `${name}Result`, OUTPUT_SCHEMAS),
    async handle({ client }, query) {
      const entries: typeof query = { ...query, words: query["q"] };
      if (Number(entries["limit"]) > LIMIT_MAX) throw invalidField("limit", `must be at most ${LIMIT_MAX}.`);
      // Concurrent reads must not share an entry of the spool on disk.
      const reader = new TaskClient({ ...client.options, spool: undefined, localKey: undefined });
      return await writeOutputs(reader, read.outputs, await read.perform(reader, entries));
    },
  });
}
