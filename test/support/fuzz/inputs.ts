/** Generates random valid inputs from codec shapes, and mutates them. */
import {
  byteAt,
  concatBytes,
  encode,
  type FieldShapes,
  type Prng,
  type Schema,
  type Shape,
} from "@touchmark/core";

/** The boundaries between MessagePack integer encodings, which uniform sampling would rarely hit. */
const EDGES = [0, 1, 31, 127, 128, 255, 256, 65_535, 65_536, 2 ** 32 - 1, 2 ** 32, 2 ** 53 - 1];
const LONG = 300;

function randomInteger(prng: Prng, min: number, max: number): number {
  const edge = prng.pick([...EDGES, min, max]) + prng.between(-1, 1);
  if (edge >= min && edge <= max) return edge;
  return Math.min(max, min + Math.floor(prng.fraction() * Math.min(max - min, 1_000)));
}

function randomLength(prng: Prng, min: number, max: number, typical: number): number {
  const end = Math.min(max, min + (prng.chance(0.02) ? LONG : typical));
  return prng.between(min, end);
}

function randomFields(prng: Prng, fields: FieldShapes, depth: number): Readonly<Record<string, unknown>> {
  return Object.fromEntries(Object.entries(fields).map(([name, of]) => [name, randomValue(prng, of, depth)]));
}

/** A random value of this shape. */
function randomValue(prng: Prng, shape: Shape, depth = 0): unknown {
  switch (shape.kind) {
    case "integer":
      return randomInteger(prng, shape.min, shape.max);
    case "u64":
    case "duration":
      return prng.chance(0.5) ? prng.u64() : BigInt(prng.pick(EDGES));
    case "boolean":
      return prng.chance(0.5);
    case "binary":
      return prng.bytes(randomLength(prng, shape.min, shape.max, 40));
    case "text":
      return prng.pick(["a", "Z", "7"]).repeat(randomLength(prng, shape.min, shape.max, 20));
    case "id":
      return prng.bytes(shape.bytes);
    case "choice":
      return prng.pick(shape.names);
    case "list": {
      const length = randomLength(prng, shape.min, shape.max, depth > 2 ? 1 : 3);
      return Array.from({ length }, () => randomValue(prng, shape.of, depth + 1));
    }
    case "optional":
      return prng.chance(0.5) ? randomValue(prng, shape.of, depth) : undefined;
    case "tuple":
      return randomFields(prng, shape.fields, depth + 1);
    case "variant": {
      const kind = prng.pick(Object.keys(shape.kinds));
      return { kind, ...randomFields(prng, shape.kinds[kind] ?? {}, depth + 1) };
    }
  }
}

const ATTEMPTS = 20;

/**
 * A random valid encoding. Retries, because a schema can have constraints that its shape does not express.
 */
export function randomEncoding(prng: Prng, schema: Schema<unknown>): Uint8Array {
  for (let i = 0; i < ATTEMPTS; i++) {
    try {
      return encode(schema, randomValue(prng, schema.shape));
    } catch {
      // The value violates such a constraint. Try another.
    }
  }
  return prng.bytes(40);
}

/** Applies 0 to 5 random mutations. `other` supplies bytes for splicing. */
export function mutate(prng: Prng, original: Uint8Array, other: Uint8Array): Uint8Array {
  let bytes: Uint8Array = original.slice();
  for (let times = prng.pick([0, 1, 1, 1, 2, 5]); times > 0 && bytes.length > 0; times--) {
    const at = prng.below(bytes.length);
    switch (prng.below(8)) {
      case 0:
        bytes[at] = prng.below(256);
        break;
      case 1:
        bytes[at] = byteAt(bytes, at) ^ (1 << prng.below(8));
        break;
      case 2:
        bytes = bytes.slice(0, at);
        break;
      case 3:
        bytes = concatBytes(bytes.subarray(0, at), prng.bytes(prng.between(1, 9)), bytes.subarray(at));
        break;
      case 4:
        bytes = concatBytes(bytes.subarray(0, at), other.subarray(prng.below(other.length + 1)));
        break;
      case 5:
        // A MessagePack type byte, which changes how the following bytes are parsed.
        bytes[at] = prng.pick([0xc0, 0xc4, 0xc6, 0xcf, 0xd9, 0xdb, 0xdc, 0xdd, 0xdf, 0x90, 0x9f]);
        break;
      case 6:
        bytes.fill(prng.pick([0, 0xff]), at, at + prng.between(1, 8));
        break;
      default: {
        const part = bytes.slice(at, at + prng.between(1, 64));
        bytes = concatBytes(bytes.subarray(0, at), part, part, bytes.subarray(at));
      }
    }
  }
  return bytes;
}

/** An XML element, a JSON item, a line, a word and a few bytes. A copy of one often leaves the input valid. */
const REPEATED_PARTS = [
  /<(\w+)[^<>]*(?:\/>|>.*?<\/\1>)/s,
  /\{(?:[^{}]|\{[^{}]*\})*\},|"[^",]*",/,
  /(?<=\n).*\n/,
  /\w+\W/,
  /.{1,3}/s,
  /./s,
];

/** Adds about `bytes` bytes by repeating two parts, because quadratic work is often the product of two counts. */
export function enlarge(prng: Prng, original: Uint8Array, bytes: number): Uint8Array {
  const text = Buffer.from(original).toString("latin1");
  const parts = [prng.below(text.length + 1), prng.below(text.length + 1)].flatMap((from) => {
    const matches = REPEATED_PARTS.map((it) => it.exec(text.slice(from))).filter((it) => it !== null);
    const match = matches.find(() => prng.chance(0.6));
    return match === undefined ? [] : [{ at: from + match.index, part: match[0] }];
  });
  let enlarged = text;
  for (const { at, part } of parts.sort((a, b) => b.at - a.at)) {
    const length = Math.floor(bytes / 2 / part.length);
    // Many formats refuse a repeated id or key.
    const copies = prng.chance(0.5)
      ? Array.from({ length }, (_, copy) => part.replace(/\d+|(?=: )/, `${copy + 10}`)).join("")
      : part.repeat(length);
    enlarged = enlarged.slice(0, at) + copies + enlarged.slice(at);
  }
  return new Uint8Array(Buffer.from(enlarged, "latin1"));
}
