/** Object schemas. A *tuple* has fixed fields. A *variant* has several *kinds*, each with its fields. */
import { assert, must } from "../util/errors.ts";
import { fail, failAt } from "./failure.ts";
import type { Reader } from "./reader.ts";
import {
  bounded,
  type FieldShapes,
  HEADER_BYTES_MAX,
  integerBytes,
  type Schema,
  type ValueOf,
} from "./schema.ts";
import { isPlain, ownField, rejectUnknownFields } from "./untrusted.ts";
import type { Writer } from "./writer.ts";

export type Fields = Readonly<Record<string, Schema<unknown>>>;

interface Trailing {
  readonly isTrailing: true;
}

/** One object type instead of an intersection, which is much slower to check in a large union. */
type Merged<T> = { [Name in keyof T]: T[Name] };

/** Trailing fields (W-31) are optional properties. */
export type TupleOf<F extends Fields> = Merged<
  { readonly [Name in keyof F as F[Name] extends Trailing ? never : Name]: ValueOf<F[Name]> } & {
    readonly [Name in keyof F as F[Name] extends Trailing ? Name : never]?: ValueOf<F[Name]>;
  }
>;

/** An object whose fields are incomplete or not yet validated. */
type RawObject = Record<string, unknown>;

export function isObject(value: unknown): value is RawObject {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** Checks that the value is an object. If untrusted, it must not be a class instance. */
function requireObject(writer: Writer, value: unknown): RawObject {
  return isObject(value) && (!writer.isUntrusted || isPlain(value)) ? value : fail("CODEC_TYPE");
}

function fieldOf(writer: Writer, value: RawObject, name: string): unknown {
  return writer.isUntrusted ? ownField(value, name) : value[name];
}

/**
 * V8 switches an object to a hash table ("dictionary mode") when more fields than this are added under
 * computed names. Such an object is six times as large and permanently slower to read.
 */
const FAST_PROPERTIES_MAX = 12;

/** The fields of a tuple or of one variant kind, in declaration order. */
class FieldList {
  private readonly fields: readonly { readonly name: string; readonly schema: Schema<unknown> }[];
  /** W-31: the number of fields that precede the trailing fields. */
  private readonly minLength: number;
  readonly maxBytes: number;
  readonly shapes: FieldShapes;
  /** A template with every field present. Copies of it stay out of dictionary mode. */
  private readonly template: RawObject;

  constructor(fields: Fields) {
    this.template = Object.fromEntries(Object.keys(fields).map((name) => [name, undefined]));
    this.fields = Object.entries(fields).map(([name, schema]) => ({ name, schema }));
    this.shapes = Object.fromEntries(this.fields.map(({ name, schema }) => [name, schema.shape]));
    // Field order defines the encoding, and JavaScript moves integer-like keys to the front.
    assert(
      this.fields.every((field) => /^[a-z]/i.test(field.name)),
      "field names must start with a letter",
    );
    this.minLength = this.fields.filter((field) => !("isTrailing" in field.schema)).length;
    assert(
      this.fields.slice(this.minLength).every((field) => "isTrailing" in field.schema),
      "trailing fields must come last",
    );
    this.maxBytes = this.fields.reduce((sum, field) => sum + field.schema.maxBytes, 0);
  }

  /** Creates the object that `read` fills. */
  createTarget(): RawObject {
    return this.fields.length > FAST_PROPERTIES_MAX ? { ...this.template } : {};
  }

  /** Reads `length` fields, which is the number that the list header announced. */
  read(reader: Reader, target: RawObject, length: number): void {
    if (length < this.minLength || length > this.fields.length) fail("CODEC_LENGTH");
    let currentField = "";
    try {
      for (let i = 0; i < length; i++) {
        const { name, schema } = must(this.fields[i], "a field");
        currentField = name;
        target[name] = schema.read(reader);
      }
    } catch (thrown) {
      failAt(thrown, `.${currentField}`);
    }
    // W-31: a trailing nil would be a second encoding of the same value.
    if (length > this.minLength && target[currentField] === undefined) fail("CODEC_LENGTH");
  }

  /** The number of fields to write. `validate` decodes its output, so a getter cannot make it inconsistent. */
  lengthOf(writer: Writer, value: RawObject): number {
    // No callback: V8 would allocate the variables that it captures for every object that is written.
    for (let length = this.fields.length; length > this.minLength; length--) {
      const { name } = must(this.fields[length - 1], "a trailing field");
      if (fieldOf(writer, value, name) !== undefined) return length;
    }
    return this.minLength;
  }

  write(writer: Writer, value: RawObject, length: number): void {
    let currentField = "";
    try {
      for (let i = 0; i < length; i++) {
        const { name, schema } = must(this.fields[i], "a field");
        currentField = name;
        schema.write(writer, fieldOf(writer, value, name));
      }
    } catch (thrown) {
      failAt(thrown, `.${currentField}`);
    }
  }

  /** `discriminator` names the one property that is allowed besides the fields. */
  rejectUnknown(value: RawObject, discriminator?: string): void {
    rejectUnknownFields(value, (name) => name === discriminator || Object.hasOwn(this.shapes, name));
  }
}

/** An object with named fields, encoded as a list of their values in declaration order. */
export function tuple<const F extends Fields>(fields: F): Schema<TupleOf<F>> {
  const list = new FieldList(fields);
  return bounded({
    maxBytes: HEADER_BYTES_MAX + list.maxBytes,
    shape: { kind: "tuple", fields: list.shapes },
    read(reader) {
      const value = list.createTarget();
      list.read(reader, value, reader.listLength());
      // biome-ignore lint/nursery/noUnsafeTypeAssertion: each field was read by its own schema
      return value as TupleOf<F>;
    },
    write(writer, value) {
      const object = requireObject(writer, value);
      if (writer.isUntrusted) list.rejectUnknown(object);
      const length = list.lengthOf(writer, object);
      writer.listLength(length);
      list.write(writer, object, length);
    },
  });
}

/** Maps each kind's name to its wire number and its fields. */
export type Kinds = Readonly<Record<string, readonly [number: number, fields: Fields]>>;

export type VariantOf<K extends Kinds> = {
  [Kind in keyof K & string]: { readonly kind: Kind } & TupleOf<K[Kind][1]>;
}[keyof K & string];

/** W-7: bounds kind numbers so that the lookup table stays small. */
const KIND_NUMBER_MAX = 65_535;

/** A union discriminated by `kind`, encoded as a list of the kind's number followed by its fields. */
export function variant<const K extends Kinds>(kinds: K): Schema<VariantOf<K>> {
  const byName = new Map<string, { number: number; list: FieldList }>();
  const byNumber: ({ name: string; list: FieldList } | undefined)[] = [];
  let maxBytes = 0;
  for (const [name, [number, fields]] of Object.entries(kinds)) {
    assert(
      Number.isInteger(number) && number >= 0 && number <= KIND_NUMBER_MAX,
      "kind number is out of range",
    );
    assert(byNumber[number] === undefined, `duplicate kind number ${number}`);
    assert(!("kind" in fields), "the field name kind is reserved");
    const list = new FieldList(fields);
    byName.set(name, { number, list });
    byNumber[number] = { name, list };
    maxBytes = Math.max(maxBytes, integerBytes(number) + list.maxBytes);
  }
  return bounded({
    maxBytes: HEADER_BYTES_MAX + maxBytes,
    shape: {
      kind: "variant",
      kinds: Object.fromEntries([...byName].map(([name, kind]) => [name, kind.list.shapes])),
      numbers: [...byName.values()].map((kind) => kind.number),
    },
    read(reader) {
      const length = reader.listLength();
      if (length === 0) fail("CODEC_LENGTH");
      const kind = byNumber[reader.integer()];
      if (kind === undefined) return fail("CODEC_UNKNOWN_KIND");
      const value: RawObject = { kind: kind.name };
      kind.list.read(reader, value, length - 1);
      // biome-ignore lint/nursery/noUnsafeTypeAssertion: each field was read by this kind's schema
      return value as VariantOf<K>;
    },
    write(writer, value) {
      const object = requireObject(writer, value);
      const name = fieldOf(writer, object, "kind");
      const kind = typeof name === "string" ? byName.get(name) : undefined;
      if (kind === undefined) return fail("CODEC_UNKNOWN_KIND");
      if (writer.isUntrusted) kind.list.rejectUnknown(object, "kind");
      const length = kind.list.lengthOf(writer, object);
      writer.listLength(length + 1);
      writer.integer(kind.number);
      kind.list.write(writer, object, length);
    },
  });
}
