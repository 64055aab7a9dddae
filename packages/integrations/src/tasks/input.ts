/** The JSON form of a task's fields. */
import { type JsonSchema, pascalCase } from "@touchmark/api";
import { bytesSource } from "@touchmark/client/files";
import { utf8ToBytes } from "@touchmark/core";
import type { AnyField, AnyTask, Control, Entry, Structure } from "@touchmark/tasks/internal";
import { isQuantityName } from "./names.ts";
import { arrayOf, objectOf, TEXT } from "./operation.ts";
import { invalidField } from "./problems.ts";

const LIST_ITEMS_MAX = 10_000;
const TEXT_CHARACTERS_MAX = 16_384;
/** The fields parse these texts with patterns that backtrack. */
const MEMBER_CHARACTERS_MAX = 256;

/** A file that is read only when the task runs. */
interface UploadEntry {
  readonly upload: string;
  readonly field: string;
}

interface Format<T> {
  readonly schema: JsonSchema;
  /** Throws a problem that names `path`. */
  read(json: unknown, path: string): T;
}

interface Property<T> {
  readonly format: Format<T>;
  readonly description: string;
  readonly isRequired?: boolean;
  readonly isList?: boolean | undefined;
}

function text(maxLength: number): Format<string> {
  return {
    schema: { ...TEXT, minLength: 1, maxLength },
    read(json, path) {
      if (typeof json !== "string") throw invalidField(path, 'must be a string. Write a decimal as "2.50".');
      // A task treats empty text as a value that was left out, which would select a default.
      if (json === "" || json.length > maxLength) {
        throw invalidField(path, `must have 1 to ${maxLength} characters.`);
      }
      if (!json.isWellFormed() || json.includes("\0")) throw invalidField(path, "has an invalid character.");
      return json;
    },
  };
}

function scalar(schema: JsonSchema, expected: string, fits: (json: unknown) => boolean): Format<string> {
  return {
    schema,
    read(json, path) {
      if (!fits(json)) throw invalidField(path, `must be ${expected}.`);
      // A flag that is false counts as left out, as in a form.
      return json === false ? "" : `${json}`;
    },
  };
}

/** Generated clients send null or an empty array for a value that was left out. */
function readProperty<T>(
  { format, isList, isRequired, description }: Property<T>,
  json: unknown,
  path: string,
) {
  if (json === undefined || json === null || (isList && Array.isArray(json) && json.length === 0)) {
    if (isRequired) throw invalidField(path, `is required. ${description}.`);
    return [];
  }
  if (!isList) return [format.read(json, path)];
  if (!Array.isArray(json) || json.length > LIST_ITEMS_MAX) {
    throw invalidField(path, `must be an array of at most ${LIST_ITEMS_MAX} items.`);
  }
  return json.map((it, at) => format.read(it, `${path}[${at}]`));
}

function object<T>(
  title: string,
  properties: readonly (readonly [string, Property<T>])[],
): Format<Readonly<Record<string, readonly T[]>>> {
  const names = properties.map(([name]) => name);
  const schemas = properties.map(([name, { format, isList, description }]) => [
    name,
    { ...(isList ? arrayOf(format.schema) : format.schema), description: `${description}.` },
  ]);
  const required = properties.filter(([, it]) => it.isRequired).map(([name]) => name);
  const advice = `The fields are: ${names.join(", ") || "none"}.`;
  return {
    schema: { ...objectOf(title, Object.fromEntries(schemas), required), additionalProperties: false },
    read(json, path) {
      if (typeof json !== "object" || json === null || Array.isArray(json)) {
        throw invalidField(path || "body", `must be a JSON object. ${advice}`);
      }
      const given = new Map(Object.entries(json));
      const pathOf = (name: string) => (path ? `${path}.${name}` : name);
      for (const name of given.keys()) {
        if (!names.includes(name)) throw invalidField(pathOf(name), `is unknown. ${advice}`);
      }
      return Object.fromEntries(
        properties.map(([name, it]) => [name, readProperty(it, given.get(name), pathOf(name))]),
      );
    },
  };
}

function structured({ name, members }: Structure): Format<string> {
  const prefixes = Object.values(members).flatMap((it) => it.prefix ?? []);
  const member = text(MEMBER_CHARACTERS_MAX);
  const properties = Object.entries(members).map(([key, { prefix = "", hint, isOptional, isList }]) => {
    const read = (json: unknown, path: string) => {
      const value = member.read(json, path);
      // Otherwise the quantity "5 at 0" would set the price.
      const separator = prefixes.find((it) => value.includes(it));
      if (separator === undefined) return prefix + value;
      throw invalidField(path, `must not contain "${separator}". If a name contains it, use the id.`);
    };
    return [
      key,
      { format: { ...member, read }, description: hint, isRequired: !isOptional, isList },
    ] as const;
  });
  const whole = object(name, properties);
  return { ...whole, read: (json, path) => Object.values(whole.read(json, path)).flat().join("") };
}

export const INPUT_BYTES_MAX = 2 ** 20;

const FILE = object("FileInput", [
  ["upload", { format: text(MEMBER_CHARACTERS_MAX), description: "The id from POST /v1/uploads" }],
  ["name", { format: text(MEMBER_CHARACTERS_MAX), description: "With text, a name such as parts.csv" }],
  ["text", { format: text(INPUT_BYTES_MAX), description: "The content of a small text file" }],
  [
    "preset",
    { format: text(MEMBER_CHARACTERS_MAX), description: "Instead of a file, if the field has presets" },
  ],
]);

function file(presets: readonly string[] = []): Format<Entry | UploadEntry> {
  return {
    schema: FILE.schema,
    read(json, path) {
      const given = FILE.read(json, path);
      const { upload: [upload] = [], name: [name] = [], text: [content] = [], preset: [preset] = [] } = given;
      const count = Object.values(given).flat().length;
      if (count === 1 && upload) return { upload, field: path };
      if (count === 1 && preset && presets.includes(preset)) return preset;
      if (count === 2 && name && content) return { name, source: bytesSource(utf8ToBytes(content)) };
      const orPreset = presets.length === 0 ? "" : `, or a preset (${presets.join(", ")})`;
      throw invalidField(path, `needs either upload, or name and text${orPreset}.`);
    },
  };
}

const INTEGER = scalar({ type: "integer" }, "an integer", Number.isSafeInteger);
const FLAG = scalar({ type: "boolean" }, "true or false", (it) => typeof it === "boolean");
const BPS_PER_PERCENT = 100;

/** People enter a percentage, but records have basis points. */
function isBasisPoints(name: string): boolean {
  return /^bps|Bps/.test(name);
}

function formatOf(
  name: string,
  { kind: { control }, options: { structure } }: AnyField,
): Format<Entry | UploadEntry> {
  if (structure !== undefined) return structured(structure);
  if (control.kind === "file") return file(control.presets);
  if (control.kind === "flag") return FLAG;
  if (control.kind === "number" && !isQuantityName(name)) return INTEGER;
  if (isBasisPoints(name)) {
    return { ...INTEGER, read: (json, path) => `${Number(INTEGER.read(json, path)) / BPS_PER_PERCENT}%` };
  }
  if (control.kind !== "choice") return text(TEXT_CHARACTERS_MAX);

  const choices: readonly unknown[] = control.choices;
  if (["yes,no", "true,false"].includes(choices.join())) {
    return { ...FLAG, read: (json, path) => `${choices[FLAG.read(json, path) ? 0 : 1]}` };
  }
  return scalar({ ...TEXT, enum: choices }, `one of: ${choices.join(", ")}`, (it) => choices.includes(it));
}

function notationOf(control: Control): string | undefined {
  if (control.kind === "money") return 'A decimal such as "2.50"';
  if (control.kind === "participant") return "A participant's name or id";
  if (control.kind !== "duration") return undefined;
  return `A duration such as 14d${control.acceptsDate ? ", or an ISO 8601 date or UTC time" : ""}`;
}

/** Rewrites an example such as `width=40mm`, and drops a hint that only explains the packed text. */
function hintWithObjects(hint: string, { members }: Structure): string | undefined {
  if (/=QUANTITY|=COLUMN|=[\d.]+:/.test(hint)) return undefined;
  const names = Object.keys(members);
  const value = names.find((it) => members[it]?.prefix === "=");
  return hint.replaceAll(
    /(?:"([^"=]+)|([\w-]+))=([^\s",]*[^\s",.])"?/g,
    `{"${names[0]}": "$1$2", "${value}": "$3"}`,
  );
}

export function propertyOf(name: string, field: AnyField): Property<Entry | UploadEntry> {
  const { label, hint, defaultText, condition, isRequired, isList, structure } = field.options;
  const sentences = [
    label,
    structure && hint ? hintWithObjects(hint, structure) : hint,
    isBasisPoints(name) ? "In basis points: 250 is 2.5%" : notationOf(field.kind.control),
    condition && `Only if ${condition.field} is ${condition.texts.join(" or ")}`,
    // Generated clients would send a `default` of the schema, even if the field does not apply.
    defaultText && `Default: ${defaultText}`,
  ];
  const description = sentences.filter(Boolean).join(". ");
  return { format: formatOf(name, field), description, isRequired: isRequired && !condition, isList };
}

/** Every task takes it, because any step can meet another party's terms, such as the access fee of a file. */
export const ACCEPT_TERMS = "acceptTerms";

const TERMS_PROPERTY: Property<Entry | UploadEntry> = {
  format: text(TEXT_CHARACTERS_MAX),
  description: "The `terms` of a dry run. Required if it returns any",
};

export function inputOf({ name, input }: AnyTask, disabled: readonly string[] = []) {
  const entered = Object.entries(input).filter(
    ([, it]) => it.kind.control.kind !== "provided" && !disabled.includes(it.options.domain ?? ""),
  );
  return object(`${pascalCase(name)}Input`, [
    ...entered.map(([key, it]) => [key, propertyOf(key, it)] as const),
    [ACCEPT_TERMS, TERMS_PROPERTY] as const,
  ]);
}
