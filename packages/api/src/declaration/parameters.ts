import {
  BECH32M_CHARACTERS_MAX,
  bytesToHex,
  DIGEST_BYTES,
  Height,
  hexToBytes,
  type Id,
  type IdKind,
  idFromText,
  idSchema,
  idToText,
  isRejection,
  type Txid,
  toTxid,
} from "@touchmark/core";
import { type JsonSchema, jsonSchemaOf } from "./json-schema.ts";

/** N-71: a path or query parameter. The client writes an `Input`, and the node reads a `Value`. */
export interface Parameter<Value, Input = Value> {
  readonly description: string;
  /** The error for an invalid value. The default has the name and the description. */
  readonly invalidText?: string;
  readonly schema: JsonSchema;
  /** Always true for path parameters. */
  readonly isRequired: boolean;
  readonly defaultValue?: Value;
  /** Returns undefined if the text is invalid. */
  read(text: string): Value | undefined;
  /** Returns undefined to leave the parameter out. */
  write(input: Input): string | undefined;
}

export type Parameters = Readonly<Record<string, Parameter<unknown>>>;
export type ValuesOf<P extends Parameters> = {
  readonly [Name in keyof P]: P[Name] extends Parameter<infer Value, unknown> ? Value : never;
};

type InputOf<P> = P extends { write(input: infer Input): unknown } ? Input : never;
export type InputsOf<P extends Parameters> = { readonly [Name in keyof P]?: InputOf<P[Name]> } & {
  readonly [Name in keyof P as undefined extends InputOf<P[Name]> ? never : Name]: InputOf<P[Name]>;
};

type Format<Value, Input> = Omit<Parameter<Value, Input>, "isRequired" | "defaultValue">;

function required<T>(format: Format<T, T>): Parameter<T> {
  return { ...format, isRequired: true };
}

function withDefault<Value, Input, Default>(
  format: Format<Value, Input>,
  defaultValue: Default,
): Parameter<Value | Default, Input | undefined> {
  const schema = defaultValue === undefined ? format.schema : { ...format.schema, default: defaultValue };
  const write = (input: Input | undefined) => (input === undefined ? undefined : format.write(input));
  return { ...format, schema, isRequired: false, defaultValue, write };
}

/** No sign, no leading zero, and at most as many digits as a safe integer. */
const DIGITS = /^(?:0|[1-9][0-9]{0,15})$/;

function readInteger(text: string, min: number, max: number): number | undefined {
  const value = DIGITS.test(text) ? Number(text) : Number.NaN;
  return value >= min && value <= max ? value : undefined;
}

interface Range {
  readonly min?: number;
  readonly max?: number;
  readonly defaultValue?: number;
}

export function integerParameter(
  description: string,
  range: Range & { readonly defaultValue: number },
): Parameter<number, number | undefined>;
export function integerParameter(description: string, range?: Range): Parameter<number | undefined>;
export function integerParameter(description: string, range: Range = {}): Parameter<number | undefined> {
  const { min = 0, max = Number.MAX_SAFE_INTEGER, defaultValue } = range;
  const schema = { type: "integer", minimum: min, maximum: max };
  const read = (text: string) => readInteger(text, min, max);
  return withDefault({ description, schema, read, write: (it: number) => `${it}` }, defaultValue);
}

export const heightParameter = required<Height>({
  description: "A block height.",
  schema: jsonSchemaOf(Height.schema.shape),
  read: (text) => {
    const value = readInteger(text, Height.min, Height.max);
    return value === undefined ? undefined : Height.of(value);
  },
  write: String,
});

export function optionalHeight(description: string): Parameter<Height | undefined> {
  return withDefault({ ...heightParameter, description }, undefined);
}

export function hexParameter(description: string, min: number, max: number): Parameter<Uint8Array> {
  return required<Uint8Array>({
    description,
    schema: jsonSchemaOf({ kind: "binary", min, max }),
    read: (text) => {
      const bytes = text.length <= 2 * max ? hexToBytes(text) : undefined;
      return bytes !== undefined && bytes.length >= min ? bytes : undefined;
    },
    write: bytesToHex,
  });
}

export const txidParameter = required<Txid>({
  ...hexParameter(
    "A transaction id: the SHA-256 of the transaction bytes, in hex.",
    DIGEST_BYTES,
    DIGEST_BYTES,
  ),
  read: (text) => {
    const bytes = text.length === 2 * DIGEST_BYTES ? hexToBytes(text) : undefined;
    return bytes && toTxid(bytes);
  },
});

export function idParameter<Kind extends IdKind>(kind: Kind): Parameter<Id<Kind>> {
  return required<Id<Kind>>({
    description: `An id that starts with ${kind}1.`,
    schema: jsonSchemaOf(idSchema(kind).shape),
    read: (text) => {
      if (text.length > BECH32M_CHARACTERS_MAX) return undefined;
      const id = idFromText(kind, text);
      return isRejection(id) ? undefined : id;
    },
    write: (id) => idToText(kind, id),
  });
}

export function optionalId<Kind extends IdKind>(
  kind: Kind,
  description: string,
): Parameter<Id<Kind> | undefined> {
  return withDefault({ ...idParameter(kind), description }, undefined);
}

export function requiredText(description: string, pattern: RegExp): Parameter<string> {
  return required<string>({
    description,
    schema: { type: "string", pattern: pattern.source },
    read: (text) => (pattern.test(text) ? text : undefined),
    write: (text) => text.toWellFormed(),
  });
}

/** An optional string that matches the pattern. */
export function textParameter(description: string, pattern: RegExp): Parameter<string | undefined> {
  return withDefault(requiredText(description, pattern), undefined);
}

export function choiceParameter<const Name extends string>(
  description: string,
  names: readonly Name[],
  defaultValue: NoInfer<Name>,
): Parameter<Name, Name | undefined> {
  const read = (text: string) => names.find((name) => name === text);
  const schema = { type: "string", enum: names };
  return withDefault({ description, schema, read, write: (name: Name) => name }, defaultValue);
}

export function optionalChoice<const Name extends string>(
  description: string,
  names: readonly Name[],
): Parameter<Name | undefined> {
  const read = (text: string) => names.find((name) => name === text);
  const schema = { type: "string", enum: names };
  return withDefault({ description, schema, read, write: (name: Name) => name }, undefined);
}

/** An optional parameter for which the client passes a value of another type. */
export function writtenAs<Value, Input>(
  parameter: Parameter<Value, unknown>,
  write: (input: Input) => string | undefined,
): Parameter<Value, Input | undefined> {
  return { ...parameter, write: (input) => (input === undefined ? undefined : write(input)) };
}
