/** Makes the largest inputs of an operation from its format, so that a new list is measured without more code. */
import { encode, isRejection, Nanos, type Shape, validate } from "@touchmark/core";
import {
  accountUsage,
  BPS,
  type CertificateVerifier,
  type Chain,
  decodeStored,
  numberOfKey,
  TRANSACTION_BYTES_MAX,
  VALIDATORS_MAX,
  type Write,
} from "@touchmark/engine";
import { registry } from "../../src/ledger/ledger.ts";
import { certify, validatorSetOf } from "../support/foreign-chain.ts";
import { digestOf, keyOf } from "../support/parties.ts";
import { envelope, type Sample, Trial } from "./trial.ts";

type Fields = Readonly<Record<string, unknown>>;
type ListShape = Extract<Shape, { kind: "list" }>;

function mapFields(shape: Shape, value: unknown, map: (field: Shape, old: unknown, name: string) => unknown) {
  const old = (value ?? {}) as Fields;
  const kind = shape.kind === "variant" ? String(old["kind"] ?? Object.keys(shape.kinds)[0]) : undefined;
  const fields =
    shape.kind === "tuple" ? shape.fields : shape.kind === "variant" ? shape.kinds[kind ?? ""] : undefined;
  if (fields === undefined) return value;
  const mapped = Object.entries(fields).map(([name, field]) => [name, map(field, old[name], name)]);
  return { ...(kind && { kind }), ...Object.fromEntries(mapped) };
}

/** Fills the chosen lists with variations of their first item. */
class Filler {
  /** The paths of all lists that were not full. */
  readonly paths = new Set<string>();
  /** Each new id gets copies of the records of the id that it was made from. */
  readonly copies: Write[] = [];
  private readonly entries: readonly Write[];
  private readonly isChosen: (path: string) => boolean;

  constructor(entries: readonly Write[], isChosen: (path: string) => boolean) {
    this.entries = entries;
    this.isChosen = isChosen;
  }

  fill(shape: Shape, value: unknown, path: string): unknown {
    if (shape.kind === "list") return this.fillList(shape, value as unknown[] | undefined, path);
    if (shape.kind === "optional") return this.fill(shape.of, value, path);
    return value && mapFields(shape, value, (field, old, name) => this.fill(field, old, `${path}.${name}`));
  }

  private fillList({ of, max }: ListShape, old: readonly unknown[] | undefined, path: string): unknown {
    const isShort = (old?.length ?? 0) < max;
    if (isShort) this.paths.add(path);
    const items =
      isShort && this.isChosen(path)
        ? Array.from({ length: max }, (_, i) => this.vary(of, old?.[0], i, max, path))
        : old;
    return items?.map((it) => this.fill(of, it, `${path}[]`));
  }

  private vary(shape: Shape, old: unknown, index: number, count: number, name: string): unknown {
    switch (shape.kind) {
      case "id":
        return this.copyOf(old, digestOf(`${name} ${index}`).slice(0, shape.bytes));
      case "text":
        return String.fromCharCode(65 + Math.floor(index / 26), 65 + (index % 26)).padEnd(shape.max, "X");
      case "binary":
        return new Uint8Array(Buffer.alloc(shape.max, keyOf(`item ${index % VALIDATORS_MAX}`)));
      case "integer":
        if (name.endsWith(".ops")) return index + 1;
        if (name === "bps") return Math.floor(BPS / count);
        return /quantit/.test(name) ? 1 : (old ?? Math.max(1, shape.min));
      case "choice":
        return count <= shape.names.length ? shape.names[index] : (old ?? shape.names[0]);
      case "u64":
      case "duration":
        return old ?? 1n;
      case "boolean":
        return old ?? false;
      case "list":
        return old ?? [];
      default:
        return mapFields(shape, old, (field, it, fieldName) => this.vary(field, it, index, count, fieldName));
    }
  }

  private copyOf(original: unknown, id: Uint8Array): Uint8Array {
    if (!(original instanceof Uint8Array)) return id;
    for (const { key, value } of this.entries) {
      const offset = Buffer.from(key).indexOf(original);
      if (offset < 0) continue;
      const copy = key.slice();
      copy.set(id, offset);
      this.copies.push({ key: copy, value });
    }
    return id;
  }
}

const OPEN_COPIES = 64;

/** An operation may close copied records, so their owner must count them as open. */
function withOpenCopies({ key, value }: Write): Write {
  if (numberOfKey(key) !== accountUsage.number || value === undefined) return { key, value };
  const usage = decodeStored(accountUsage.value, value, accountUsage.name);
  return {
    key,
    value: encode(accountUsage.value, { ...usage, openObjects: usage.openObjects + OPEN_COPIES }),
  };
}

const VALIDATORS = Array.from({ length: VALIDATORS_MAX }, (_, i) => `validator ${i}`);
const LARGEST_SET = { chainId: "largest", validators: validatorSetOf(VALIDATORS) };
const LARGEST_BLOCK = certify({
  ...LARGEST_SET,
  validators: VALIDATORS,
  signers: VALIDATORS,
  height: 1,
  time: Nanos.of(1n),
});

/** A changed input has invalid signatures. These ports do the work for valid ones, and accept it. */
function acceptingChain(chain: Chain): Chain {
  const certificates: CertificateVerifier = {
    ...chain.certificates,
    isSigned: (set, it) =>
      it.signers.length === VALIDATORS_MAX
        ? chain.certificates.isSigned({ ...set, ...LARGEST_SET }, LARGEST_BLOCK.certificate)
        : chain.certificates.isSigned(set, it),
  };
  return {
    ...chain,
    certificates,
    verifier: { ...chain.verifier, verify: (it) => chain.verifier.verify(it) || true },
  };
}

/** The sample is undefined if the filled transaction is malformed or too long. */
function withFullLists(sample: Sample, kind: string, isChosen: (path: string) => boolean) {
  const filler = new Filler(sample.entries, isChosen);
  const { txid, bytes, ...fields } = sample.transaction;
  const ops = fields.ops.map((it) =>
    it.kind === kind ? filler.fill(registry.operationSchema.shape, it, kind) : it,
  );
  const valid = validate(envelope, { ...fields, ops });
  const isValid = !isRejection(valid) && encode(envelope, valid).length <= TRANSACTION_BYTES_MAX;
  const state = {
    chain: acceptingChain(sample.chain),
    entries: [...sample.entries.map(withOpenCopies), ...filler.copies],
  };
  return {
    paths: filler.paths,
    filled: isValid ? { ...sample, ...state, transaction: { ...valid, txid, bytes } } : undefined,
  };
}

/**
 * One sample that fills as many lists as the ledger accepts, and one for each list that it then refuses.
 * `problems` has the result for each list that is not full in the first.
 */
export function largestInputs(sample: Sample, kind: string) {
  const [accepted, problems] = [new Set<string>(), new Map<string, string>()];
  const refused: Sample[] = [];
  let largest: Sample | undefined;
  for (const path of withFullLists(sample, kind, () => true).paths) {
    const { filled } = withFullLists(sample, kind, (it) => it === path || accepted.has(it));
    const code = filled === undefined ? "malformed" : new Trial(filled).finish().code;
    if (code === "ok") {
      accepted.add(path);
      largest = filled;
      continue;
    }
    problems.set(path, code);
    if (filled !== undefined) refused.push(filled);
  }
  return { samples: largest === undefined ? refused : [largest, ...refused], problems };
}
