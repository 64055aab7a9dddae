/** L-57: the operations that a participant can still send when its storage budget or quota is used up. */
import { decode, isRejection, must, type Schema } from "@touchmark/core";
import type { Operation } from "../module.ts";
import type { Named } from "../named.ts";
import type { Registry } from "../registry.ts";
import { type Envelope, operationsHeaderOf, type Transaction } from "../transaction.ts";
import type { ReserveShare } from "./budgets.ts";

/** The size limit of an essential transaction with several operations. A single one is limited by its format. */
const ESSENTIAL_BYTES_MAX = 8 * 1_024;

function isEssentialOperation({ rights }: Operation): boolean {
  return rights.essential === true;
}

/** L-9: whether the transaction is one essential operation, alone or after its approval. Its format bounds its work. */
export function isSingleEssential(registry: Registry, ops: readonly Named[]): boolean {
  const count = ops[0]?.kind === "approval.approve" ? 2 : 1;
  const isCapped = ops.length === count + 1 && ops[count]?.kind === "pay.cap";
  const last = ops.length === count || isCapped ? ops[count - 1] : undefined;
  return last !== undefined && isEssentialOperation(registry.operation(last.kind));
}

function shareOfSingle({ rights: { essential } }: Operation): ReserveShare {
  if (essential === true) return "all";
  if (essential === "renewal") return "renewals";
  return essential === "basic" ? "half" : "none";
}

export function reserveShareOf(
  registry: Registry,
  { ops, bytes }: Pick<Transaction, "ops" | "bytes">,
): ReserveShare {
  const operations = ops.map(({ kind }) => registry.operation(kind));
  if (operations.length === 1) return shareOfSingle(must(operations[0], "the only operation"));
  return bytes <= ESSENTIAL_BYTES_MAX && operations.every((it) => isEssentialOperation(it)) ? "all" : "none";
}

/** `reserveShareOf` for unverified bytes. It decodes no large transaction, so a flood of them costs little time. */
export function reserveShareOfBody(
  registry: Registry,
  envelope: Schema<Envelope>,
  body: Uint8Array,
): ReserveShare {
  const header = operationsHeaderOf(body);
  const first = registry.operations.find((it) => it.number === header?.first);
  if (first === undefined) return "none";
  if (header?.count === 1) return shareOfSingle(first);
  if (!isEssentialOperation(first) || body.length > ESSENTIAL_BYTES_MAX) return "none";
  const decoded = decode(envelope, body);
  return isRejection(decoded) ? "none" : reserveShareOf(registry, { ops: decoded.ops, bytes: body.length });
}
