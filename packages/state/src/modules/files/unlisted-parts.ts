/**
 * D-12: an unlisted part is a buyer's own encrypted file, registered as a version so that orders, jobs and units
 * can name it. Passports prove its records to anyone with a label, so they say nothing about the file or its
 * owner. The community fund stands in as owner and author, which leaves nobody who could revise, sell or license it.
 */
import type { Id } from "@touchmark/core";
import { type Context, check } from "@touchmark/engine";
import { attachments, partReaders } from "../../records/files.ts";
import type { Terms } from "../../records/orders.ts";

export function requirePartFile(ctx: Context, version: Id<"vers">): Id<"file"> {
  const file = ctx.get(attachments, { kind: "version", id: version })?.[0]?.file;
  check(file !== undefined, "WRONG_STATUS", { reason: "the part's file was removed" });
  return file;
}

/** Lets the maker and the arbiter read the file's record. Its key still needs a licence or a dispute (F-6). */
export function revealPart(ctx: Context, { version, maker, arbiter }: Terms): void {
  const file = requirePartFile(ctx, version);
  for (const reader of [maker, arbiter]) ctx.put(partReaders, { file, reader }, true);
}
