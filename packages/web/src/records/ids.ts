import { InputError } from "@touchmark/client";
import { type Id, type IdKind, idFromText, isRejection } from "@touchmark/core";
import { declaredKind } from "../declarations/registry.ts";

export function recordHref(id: string): string {
  return `${declaredKind(id)?.path ?? "/records"}/${encodeURIComponent(id)}`;
}

/** Parses an id from a URL. Call it inside `useLoad`, which shows the error. */
export function parseId<Kind extends IdKind>(kind: Kind, text: string | undefined): Id<Kind> {
  const id = idFromText(kind, text ?? "");
  if (isRejection(id)) {
    throw new InputError(
      "this address has no valid id",
      "Check that you copied the whole link.",
      "NOT_FOUND",
    );
  }
  return id;
}
