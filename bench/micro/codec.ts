import { assert, bytesToHex, decode, encode, isRejection, must, type Prng } from "@touchmark/core";
import { median } from "@touchmark/report";
import { Packr } from "msgpackr";
import {
  atTurn,
  type Bench,
  type Context,
  type FigureKind,
  type Measured,
  namesOf,
  SKIPPED,
} from "../figure.ts";
import { measureTogether, Subject, type Work } from "../harness.ts";
import { drawTransaction, OPS_MAX, type Transaction, transactionSchema } from "./transaction.ts";

/**
 * The cost of decoding and encoding a transaction. The baseline is msgpackr on the same bytes, which uses
 * plain arrays and does not check bounds or canonical form.
 */
const msgpackr = new Packr({ useRecords: false });

const UNPACK = "msgpackr unpack, without validation";
const PACK = "msgpackr pack of arrays";

const DECODE_KINDS: readonly FigureKind[] = [
  {
    bench: "micro.codec.decode-one-op",
    unit: "ns",
    baselineLabel: UNPACK,
    target: { of: "value", max: 2_500 },
  },
  {
    bench: "micro.codec.decode-further-op",
    unit: "ns",
    baselineLabel: UNPACK,
    target: { of: "value", max: 750 },
  },
];
const ENCODE_KINDS: readonly FigureKind[] = [
  { bench: "micro.codec.encode-one-op", unit: "ns", baselineLabel: PACK },
  { bench: "micro.codec.encode-further-op", unit: "ns", baselineLabel: PACK },
];

/** One transaction in each representation. */
interface Input {
  readonly value: Transaction;
  readonly bytes: Uint8Array;
  /** The value as msgpackr decodes it. */
  readonly lists: unknown;
}

function drawInput(prng: Prng, ops: number): Input {
  const drawn = drawTransaction(prng, ops);
  const bytes = encode(transactionSchema, drawn);
  // Encode a decoded value, as a node does.
  const value = decode(transactionSchema, bytes);
  assert(!isRejection(value), `an encoded transaction decodes: ${value}`);
  const again = encode(transactionSchema, value);
  assert(bytesToHex(again) === bytesToHex(bytes), "a decoded transaction encodes to the same bytes");
  return { value, bytes, lists: msgpackr.unpack(Buffer.from(bytes)) };
}

interface Inputs {
  readonly one: readonly Input[];
  readonly full: readonly Input[];
}

/** Both sets have about the same total size, so that CPU caches affect them equally. */
function drawInputs({ prng, inputs }: Context): Inputs {
  return {
    one: Array.from({ length: inputs }, () => drawInput(prng, 1)),
    full: Array.from({ length: Math.ceil(inputs / 16) }, () => drawInput(prng, OPS_MAX)),
  };
}

/**
 * The marginal cost of one more operation, per run. Drops runs in which noise outweighed the difference,
 * which happens only in smoke runs.
 */
function furtherOps(one: Subject, full: Subject): readonly number[] {
  const differences = full.runs.map((ns, run) => ns - must(one.runs[run], "as many runs of each"));
  return differences.filter((ns) => ns > 0).map((ns) => ns / (OPS_MAX - 1));
}

function codecBench(
  kinds: readonly FigureKind[],
  work: (inputs: readonly Input[]) => Work,
  baseline: (inputs: readonly Input[]) => Work,
): Bench {
  return {
    kinds,
    run(context): readonly Measured[] {
      const { plan } = context;
      const { one, full } = drawInputs(context);
      const ours = { one: new Subject(work(one), plan), full: new Subject(work(full), plan) };
      const theirs = { one: new Subject(baseline(one), plan), full: new Subject(baseline(full), plan) };
      const needsFull = namesOf(kinds.slice(1)).some(context.isWanted);
      measureTogether([ours.one, theirs.one, ...(needsFull ? [ours.full, theirs.full] : [])], plan);

      const first = { value: median(ours.one.runs), baseline: median(theirs.one.runs) };
      if (!needsFull) return [first, SKIPPED];
      const value = median(furtherOps(ours.one, ours.full));
      return [first, { value, baseline: median(furtherOps(theirs.one, theirs.full)) }];
    },
  };
}

export const codecBenches: readonly Bench[] = [
  codecBench(
    DECODE_KINDS,
    (inputs) => (turn) => {
      const value = decode(transactionSchema, atTurn(inputs, turn).bytes);
      return !isRejection(value) && value;
    },
    (inputs) => (turn) => msgpackr.unpack(atTurn(inputs, turn).bytes),
  ),
  codecBench(
    ENCODE_KINDS,
    (inputs) => (turn) => encode(transactionSchema, atTurn(inputs, turn).value),
    (inputs) => (turn) => msgpackr.pack(atTurn(inputs, turn).lists),
  ),
];
