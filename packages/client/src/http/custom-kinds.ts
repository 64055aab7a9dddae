/**
 * N-475: a client that lacks a channel's custom module leaves its operations and events out of unproven
 * responses. In a response that the node has not marked, an unknown kind is still an error.
 */
import { registry } from "@touchmark/state";

type JsonObject = Readonly<Record<string, unknown>>;

function objectOf(json: unknown): JsonObject {
  return Object(json);
}

function isUnknown(known: readonly { readonly name: string }[], json: unknown): boolean {
  const { kind } = objectOf(json);
  return !known.some((it) => it.name === kind);
}

/** The feed message without its event, if this client must skip that event. */
export function withoutUnknownEvent(json: unknown): JsonObject | undefined {
  const { event, ...rest } = objectOf(json);
  return rest["hasCustomKinds"] === true && isUnknown(registry.events, event) ? rest : undefined;
}

/** Drops the unknown events of a transaction response, and the signed transaction if an operation is unknown. */
export function withoutUnknownKinds(json: unknown): unknown {
  const { events, transaction, ...rest } = objectOf(json);
  if (rest["hasCustomKinds"] !== true || !Array.isArray(events)) return json;
  const { ops } = objectOf(transaction);
  const hasUnknownOps = Array.isArray(ops) && ops.some((it) => isUnknown(registry.operations, it));
  return {
    ...rest,
    events: events.filter((it) => !isUnknown(registry.events, it)),
    transaction: hasUnknownOps ? undefined : transaction,
  };
}
