import { finalBody, laneBatchBody } from "@touchmark/consensus";
import { DIGEST_BYTES, DOMAIN_PREFIX, decode, isRejection } from "@touchmark/core";

/**
 * N-102: A parsed signing payload (W-9, M-1): the domain type, chain id and epoch, followed by the fields.
 * The signer parses the payload itself, so it does not have to trust the node about what a digest stands for.
 */
export interface SigningPayload {
  readonly chainId: string;
  /** Undefined for message types that cannot conflict. */
  readonly slot: SigningSlot | undefined;
}

/** S-3, P-7: A validator signs at most one payload per slot. */
export interface SigningSlot {
  readonly type: string;
  /** The position of the slot. Positions increase over time for an honest validator. */
  readonly at: readonly number[];
  /** P-4: Set for votes, which must not be signed after a view change. */
  readonly view: { readonly epoch: number; readonly view: number } | undefined;
}

/**
 * Message types that cannot conflict with each other and need no slot. From a validator key, the ledger
 * accepts only readiness and evidence transactions (L-7).
 */
const UNSLOTTED_TYPES: ReadonlySet<string> = new Set([
  "complaint",
  "pong",
  "hello",
  "hello-answer",
  "address",
  "transaction",
]);
const EPOCH_BYTES = 8;
const NUMBER_BYTES = 8;

/** Returns undefined if the bytes are not a payload that a validator signs. */
export function parseSigningPayload(bytes: Uint8Array): SigningPayload | undefined {
  const type = lengthPrefixedAt(bytes, 0);
  const chainId = lengthPrefixedAt(bytes, type?.end ?? bytes.length);
  if (type === undefined || chainId === undefined) return undefined;
  if (!type.value.startsWith(DOMAIN_PREFIX)) return undefined;
  const name = type.value.slice(DOMAIN_PREFIX.length);
  const epoch = numberAt(bytes, chainId.end);
  if (UNSLOTTED_TYPES.has(name)) return { chainId: chainId.value, slot: undefined };
  const slot = epoch === undefined ? undefined : slotOf(name, epoch, bytes.slice(chainId.end + EPOCH_BYTES));
  return slot === undefined ? undefined : { chainId: chainId.value, slot };
}

function slotOf(type: string, epoch: number, fields: Uint8Array): SigningSlot | undefined {
  switch (type) {
    case "batch": {
      const body = decode(laneBatchBody, fields);
      return isRejection(body) ? undefined : { type, at: [body.seq], view: undefined };
    }
    case "final": {
      const body = decode(finalBody, fields);
      return isRejection(body) ? undefined : { type, at: [body.height], view: undefined };
    }
    case "preprepare":
    case "prepare":
    case "commit": {
      const [view, height] = [numberAt(fields, 0), numberAt(fields, NUMBER_BYTES)];
      const hasValidLength = fields.length === 2 * NUMBER_BYTES + DIGEST_BYTES;
      if (!hasValidLength || view === undefined || height === undefined) return undefined;
      return { type, at: [height, epoch, view], view: { epoch, view } };
    }
    case "viewchange":
    case "newview": {
      const view = numberAt(fields, 0);
      return view === undefined ? undefined : { type, at: [epoch, view], view: undefined };
    }
    default:
      return undefined;
  }
}

function lengthPrefixedAt(
  bytes: Uint8Array,
  at: number,
): { readonly value: string; readonly end: number } | undefined {
  const length = bytes[at];
  if (length === undefined || bytes.length < at + 1 + length) return undefined;
  // latin1 maps bytes one to one, so different bytes never give equal strings.
  const value = Buffer.from(bytes.subarray(at + 1, at + 1 + length)).toString("latin1");
  return { value, end: at + 1 + length };
}

function numberAt(bytes: Uint8Array, at: number): number | undefined {
  if (bytes.length < at + NUMBER_BYTES) return undefined;
  const value = new DataView(bytes.buffer, bytes.byteOffset).getBigUint64(at);
  return value <= BigInt(Number.MAX_SAFE_INTEGER) ? Number(value) : undefined;
}
