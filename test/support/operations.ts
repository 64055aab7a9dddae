import { assert } from "@touchmark/core";
import { type Op, registry } from "@touchmark/state";

type Named = { readonly kind: string };

function isOp(operation: Named): operation is Op {
  return registry.operations.some((it) => it.name === operation.kind);
}

/** The engine's types do not know the ledger's operations. This checks only the kind, so the fields must be valid. */
export function toOp(operation: Named): Op {
  assert(isOp(operation), `${operation.kind} is not an operation of the ledger`);
  return operation;
}
