/**
 * N-475: a client that lacks a channel's custom module leaves its operations and events out of unproven
 * responses. In a response that the node has not marked, an unknown kind is still an error.
 */
import { propertiesOf, type Schema } from "@touchmark/core";
import { type Named, registry } from "@touchmark/state";

type JsonObject = Readonly<Record<string, unknown>>;

function isUnknown({ shape }: Schema<Named>, json: unknown): boolean {
  return shape.kind === "variant" && !Object.hasOwn(shape.kinds, String(propertiesOf(json)["kind"]));
}

/** The feed message without its event, if this client must skip that event. */
export function withoutUnknownEvent(json: unknown): JsonObject | undefined {
  const { event, ...rest } = propertiesOf(json);
  return rest["hasCustomKinds"] === true && isUnknown(registry.eventSchema, event) ? rest : undefined;
}

/** Drops the unknown events of a transaction response, and the signed transaction if an operation is unknown. */
export function withoutUnknownKinds(json: unknown): unknown {
  const { events, transaction, ...rest } = propertiesOf(json);
  if (rest["hasCustomKinds"] !== true || !Array.isArray(events)) return json;
  const { ops } = propertiesOf(transaction);
  const hasUnknownOps = Array.isArray(ops) && ops.some((it) => isUnknown(registry.operationSchema, it));
  return {
    ...rest,
    events: events.filter((it) => !isUnknown(registry.eventSchema, it)),
    transaction: hasUnknownOps ? undefined : transaction,
  };
}
