import {
  BECH32M_CHARACTERS_MAX,
  DIGEST_BYTES,
  Height,
  hexToBytes,
  type Id,
  type IdKind,
  idFromText,
  idSchema,
  isRejection,
  type Txid,
  toTxid,
} from "@touchmark/core";
import { type JsonSchema, jsonSchemaOf } from "./json-schema.ts";

/** N-71: A path or query parameter: its OpenAPI description and its parser. */
export interface Parameter<T> {
  readonly description: string;
  readonly schema: JsonSchema;
  /** Always true for path parameters. */
  readonly isRequired: boolean;
  /** Returns undefined if the text is invalid. */
  read(text: string): T | undefined;
  readonly defaultValue?: T;
}

export type Parameters = Readonly<Record<string, Parameter<unknown>>>;
export type ValuesOf<P extends Parameters> = {
  readonly [Name in keyof P]: P[Name] extends Parameter<infer T> ? T : never;
};

/** No sign, no leading zero, and at most as many digits as a safe integer. */
const DIGITS = /^(?:0|[1-9][0-9]{0,15})$/;

function readInteger(text: string, min: number, max: number): number | undefined {
  const value = DIGITS.test(text) ? Number(text) : Number.NaN;
  return value >= min && value <= max ? value : undefined;
}

type Parser<T> = Pick<Parameter<T>, "description" | "schema" | "read">;

function required<T>(parser: Parser<T>): Parameter<T> {
  return { ...parser, isRequired: true };
}

function optional<T>(parser: Parser<T>, defaultValue: T): Parameter<T> {
  const schema = defaultValue === undefined ? parser.schema : { ...parser.schema, default: defaultValue };
  return { ...parser, schema, isRequired: false, defaultValue };
}

export function integerParameter<T extends number | undefined>(
  description: string,
  { min, max, defaultValue }: { readonly min: number; readonly max: number; readonly defaultValue: T },
): Parameter<number | T> {
  const schema = { type: "integer", minimum: min, maximum: max };
  return optional<number | T>(
    { description, schema, read: (text) => readInteger(text, min, max) },
    defaultValue,
  );
}

export const heightParameter: Parameter<Height> = required({
  description: "A block height.",
  schema: jsonSchemaOf(Height.schema.shape),
  read: (text) => {
    const value = readInteger(text, Height.min, Height.max);
    return value === undefined ? undefined : Height.of(value);
  },
});

export function optionalHeight(description: string): Parameter<Height | undefined> {
  return optional<Height | undefined>({ ...heightParameter, description }, undefined);
}

export function hexParameter(description: string, min: number, max: number): Parameter<Uint8Array> {
  return required({
    description,
    schema: jsonSchemaOf({ kind: "binary", min, max }),
    read: (text) => {
      const bytes = text.length <= 2 * max ? hexToBytes(text) : undefined;
      return bytes !== undefined && bytes.length >= min ? bytes : undefined;
    },
  });
}

export const txidParameter: Parameter<Txid> = required({
  description: "A transaction id: the SHA-256 of the transaction bytes, in hex.",
  schema: jsonSchemaOf({ kind: "binary", min: DIGEST_BYTES, max: DIGEST_BYTES }),
  read: (text) => {
    const bytes = text.length === 2 * DIGEST_BYTES ? hexToBytes(text) : undefined;
    return bytes && toTxid(bytes);
  },
});

export function idParameter<Kind extends IdKind>(kind: Kind): Parameter<Id<Kind>> {
  return required({
    description: `An id that starts with ${kind}1.`,
    schema: jsonSchemaOf(idSchema(kind).shape),
    read: (text) => {
      if (text.length > BECH32M_CHARACTERS_MAX) return undefined;
      const id = idFromText(kind, text);
      return isRejection(id) ? undefined : id;
    },
  });
}

export function optionalId<Kind extends IdKind>(
  kind: Kind,
  description: string,
): Parameter<Id<Kind> | undefined> {
  return optional<Id<Kind> | undefined>({ ...idParameter(kind), description }, undefined);
}

/** An optional string that matches the pattern. */
export function textParameter(description: string, pattern: RegExp): Parameter<string | undefined> {
  return optional<string | undefined>(requiredText(description, pattern), undefined);
}

export function requiredText(description: string, pattern: RegExp): Parameter<string> {
  return required({
    description,
    schema: { type: "string", pattern: pattern.source },
    read: (text) => (pattern.test(text) ? text : undefined),
  });
}

export function choiceParameter<const Name extends string>(
  description: string,
  names: readonly Name[],
  defaultValue: Name,
): Parameter<Name> {
  const read = (text: string) => names.find((name) => name === text);
  return optional({ description, schema: { type: "string", enum: names }, read }, defaultValue);
}
