/** N-81: a later release may add fields to a response, and earlier clients must keep working. */
import { fromJson, isRejection, type JsonCode, type Result, type Schema, type Shape } from "@touchmark/core";

/** The fields that identify each hashed or signed tuple. Without one of its fields, it would look forged. */
const HASHED_TUPLES = Object.values({
  transactionOrMessage: ["signature"],
  certificate: ["digest", "signers"],
  blockHeader: ["txidsDigest"],
  receipt: ["cause", "events"],
  threadEntry: ["cause", "digest"],
});

/** It leaves variants as they are, because operations, events and Merkle proofs are variants. */
function withoutUnknownFields(shape: Shape, json: unknown): unknown {
  if (shape.kind === "optional") return withoutUnknownFields(shape.of, json);
  if (Array.isArray(json)) {
    return shape.kind === "list" ? json.map((it) => withoutUnknownFields(shape.of, it)) : json;
  }
  if (shape.kind !== "tuple" || typeof json !== "object" || json === null) return json;
  if (HASHED_TUPLES.some((names) => names.every((it) => it in shape.fields))) return json;
  const values = new Map(Object.entries(json));
  return Object.fromEntries(
    Object.entries(shape.fields).map(([name, field]) => [
      name,
      withoutUnknownFields(field, values.get(name)),
    ]),
  );
}

/** Like `fromJson`, but ignores unknown fields outside hashed and signed values. */
export function fromResponseJson<T>(schema: Schema<T>, json: unknown): Result<T, JsonCode> {
  const result = fromJson(schema, json);
  const hasUnknownField = isRejection(result) && result.code === "JSON_UNKNOWN_FIELD";
  return hasUnknownField ? fromJson(schema, withoutUnknownFields(schema.shape, json)) : result;
}
