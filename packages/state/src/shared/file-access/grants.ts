/** F-6: the grants of a file. Its owner makes them, and so does a case in which the owner filed it (AR-3). */

import type { Id } from "@touchmark/core";
import { acct, type Context, either, event, includesId, named, withoutId } from "@touchmark/engine";
import {
  FILE_GRANTS_MAX,
  fileGrantees,
  fileGrants,
  fileId,
  type GrantedKey,
  hasFileGrant,
  ownerOfFile,
} from "../../records/files.ts";

export const grantFields = { file: fileId, grantee: acct } as const;
export const granted = event("file.granted", 1104, grantFields, either(named("grantee"), ownerOfFile));

/** Makes `kept` the file's list of grantees, and deletes the grants of all others. */
export function keepGrantees(ctx: Context, file: Id<"file">, kept: readonly Id<"acct">[]): void {
  const before = ctx.get(fileGrantees, file);
  for (const grantee of before ?? []) {
    if (!includesId(kept, grantee)) ctx.remove(fileGrants, { file, grantee });
  }
  if (kept.length > 0) ctx.put(fileGrantees, file, kept);
  else if (before !== undefined) ctx.remove(fileGrantees, file);
}

/** Returns false, and changes nothing, if the list of grantees is full. */
export function addGrant(
  ctx: Context,
  file: Id<"file">,
  owner: Id<"acct">,
  grantee: Id<"acct">,
  copy?: GrantedKey,
): boolean {
  // A previous owner's grants are dropped, so that they cannot fill the list.
  const listed = withoutId(ctx.get(fileGrantees, file) ?? [], grantee);
  const others = listed.filter((it) => hasFileGrant(ctx, file, it));
  if (others.length >= FILE_GRANTS_MAX) return false;
  keepGrantees(ctx, file, [...others, grantee]);
  ctx.put(fileGrants, { file, grantee }, { by: owner, ...(copy && { copy }) });
  ctx.emit(granted, { file, grantee });
  return true;
}
