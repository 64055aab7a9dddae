/** A JSON Schema as a tree. Each level renders when it opens, because some schemas have hundreds of kinds. */
import { Disclosure } from "../ui/disclosure.tsx";
import { type JsonSchema, listOf, objectOf, textOf } from "./openapi.ts";

interface SchemaProps {
  readonly schema: JsonSchema;
  /** The named schemas of the document. */
  readonly schemas: JsonSchema;
}

const ID_PATTERN = /^\^([a-z]+1)\[/;

function resolve({ schema, schemas }: SchemaProps): JsonSchema {
  // A server-sent event has its JSON inside a string.
  const name = textOf(objectOf(schema["contentSchema"] ?? schema)["$ref"])
    .split("/")
    .at(-1);
  return name ? objectOf(schemas[name]) : schema;
}

/** A short description of a schema's values, such as "id, ordr1…". */
export function typeText(schema: JsonSchema): string {
  const { type, oneOf, pattern, description, const: constant, enum: names } = schema;
  const idPrefix = ID_PATTERN.exec(textOf(pattern))?.[1];
  if (constant !== undefined) return JSON.stringify(constant);
  if (names !== undefined) return listOf(names).map(textOf).join(" | ");
  if (oneOf !== undefined) return `one of ${listOf(oneOf).length} kinds`;
  if (idPrefix !== undefined) return `id, ${idPrefix}…`;
  if (textOf(pattern).includes("[0-9a-f]{2}")) return "hex string";
  return [textOf(type), textOf(description)].filter(Boolean).join(". ");
}

function childrenOf({ properties, required, oneOf }: JsonSchema) {
  const kinds = listOf(oneOf).map((it) => {
    const name = textOf(objectOf(objectOf(objectOf(it)["properties"])["kind"])["const"]);
    return { name, schema: objectOf(it), isOptional: false };
  });
  const fields = Object.entries(objectOf(properties)).map(([name, it]) => {
    return { name, schema: objectOf(it), isOptional: !listOf(required).includes(name) };
  });
  return [...kinds, ...fields];
}

function Property({
  name,
  isOptional,
  ...props
}: SchemaProps & { readonly name: string; readonly isOptional: boolean }) {
  const outer = resolve(props);
  const isList = outer["type"] === "array";
  const schema = isList ? resolve({ ...props, schema: objectOf(outer["items"]) }) : outer;
  const line = (
    <>
      <code>{name}</code>{" "}
      <span class="muted">{`${isOptional ? "optional " : ""}${isList ? "list of " : ""}${typeText(schema)}`}</span>
    </>
  );
  if (childrenOf(schema).length === 0) return <li>{line}</li>;
  return (
    <li>
      <Disclosure summary={line}>
        <SchemaTree schema={schema} schemas={props.schemas} />
      </Disclosure>
    </li>
  );
}

export function SchemaTree(props: SchemaProps) {
  const schema = resolve(props);
  const children =
    schema["type"] === "array" ? [{ name: "items", schema, isOptional: false }] : childrenOf(schema);
  if (children.length === 0) return null;
  return (
    <ul class="schema-tree">
      {children.map((it) => (
        <Property {...it} schemas={props.schemas} />
      ))}
    </ul>
  );
}
