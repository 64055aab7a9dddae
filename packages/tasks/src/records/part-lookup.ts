/** Finds parts by their numbers. */

import { type ListedPart, listParts, PAGE_MAX, type Page, type Period } from "@touchmark/api";
import { InputError, ignoreDenial } from "@touchmark/client";
import { equalBytes, type Id, utf8Length } from "@touchmark/core";
import {
  designs,
  designVersions,
  isPartText,
  PART_NUMBER_BYTES_MAX,
  PART_REVISION_BYTES_MAX,
  partNumbers,
  partShares,
} from "@touchmark/state";
import type { TaskClient } from "../runtime/client.ts";
import { resolveParticipant } from "./names.ts";
import { collectPages } from "./pages.ts";

export function fitsPartText(text: string, bytesMax: number): boolean {
  return isPartText(text) && text.isWellFormed() && utf8Length(text) <= bytesMax;
}

/** Whether a part can have this number and revision. */
export function isPartNumber(number: string, revision = ""): boolean {
  return (
    number !== "" &&
    fitsPartText(number, PART_NUMBER_BYTES_MAX) &&
    fitsPartText(revision, PART_REVISION_BYTES_MAX)
  );
}

async function readNumber(client: TaskClient, owner: Id<"acct">, number: string, revision?: string) {
  if (!isPartNumber(number, revision)) return undefined;
  return await client.get(partNumbers, { owner, number, revision }).catch(ignoreDenial);
}

/** A part number without a revision stands for all of its revisions. */
export function revisionsOf(text: string): "one" | "all" {
  return text.includes("@") || text.startsWith("vers1") ? "one" : "all";
}

/** A number can contain "@" itself, so the whole text is tried first. */
async function findPartOf(client: TaskClient, owner: Id<"acct">, text: string) {
  const newest = await readNumber(client, owner, text);
  const at = text.lastIndexOf("@");
  if (newest !== undefined || at < 0) return newest;
  return await readNumber(client, owner, text.slice(0, at), text.slice(at + 1));
}

/** Proves what `NUMBER`, `NUMBER@REVISION` or `company/NUMBER` refers to. The default is the newest revision. */
export async function findPart(client: TaskClient, text: string): Promise<Id<"vers"> | undefined> {
  // A caller without a registered key has no parts.
  const me = await client.me().catch(() => undefined);
  const own = me && (await findPartOf(client, me, text));
  const slash = text.indexOf("/");
  if (own !== undefined || slash < 1) return own;
  const owner = await resolveParticipant(client, text.slice(0, slash)).catch((error: unknown) => {
    if (error instanceof InputError && error.code === "NOT_FOUND") return undefined;
    throw error;
  });
  return owner && (await findPartOf(client, owner, text.slice(slash + 1)));
}

/** The caller's parts that contain these words, by number. Not proven. */
export async function searchParts(
  client: TaskClient,
  q: string,
  limit: number,
  after?: string,
  filter: Period & { readonly status?: string | undefined } = {},
): Promise<Page<ListedPart>> {
  const query = { ...filter, id: await client.me(), q, signal: client.signal };
  const range = { after, limit, pageSize: PAGE_MAX };
  return await collectPages((page) => client.api.call(listParts, { ...query, ...page }), range);
}

/** PT-3: whether the version is a part that the maker owns or has the consent to make. */
export async function hasPartConsent(
  client: TaskClient,
  version: Id<"vers">,
  maker: Id<"acct">,
): Promise<boolean> {
  const { part, design } = await client.require(designVersions, version);
  if (part === undefined) return false;
  if (equalBytes((await client.require(designs, design)).owner, maker)) return true;
  return (await client.get(partShares, { version, with: maker }).catch(ignoreDenial))?.mayMake === true;
}
