/** Finds design versions by name, and checks that the caller may change them. */

import { InputError, ignoreDenial } from "@touchmark/client";
import { equalBytes, type Id, idToText } from "@touchmark/core";
import { type Design, designOffers, designs, designVersions, type Version } from "@touchmark/state";
import type { TaskClient } from "../runtime/client.ts";
import { suggest } from "../runtime/task-runner.ts";
import { versionTitle } from "./design-metadata.ts";
import { type Found, type Preference, participantName, resolve } from "./names.ts";
import { findPart } from "./part-lookup.ts";
import { findMine, findRelated } from "./related.ts";

/** Finds a version by its part number, title or id. A design's id, or the title of a retired design, gives its newest version. */
export async function resolveVersion(
  client: TaskClient,
  text: string,
  preference: Preference<"vers", Version> = {},
): Promise<Found<"vers", Version>> {
  const headOf = async ({ record: { head } }: Found<"dsgn", Design>) => ({
    id: head,
    record: await client.require(designVersions, head),
  });
  if (text.startsWith("dsgn1")) return headOf(await resolve(client, designs, text));
  // Anyone can publish a design under any title, so a part number comes first.
  const part = text.startsWith("vers1") ? undefined : await findPart(client, text);
  if (part !== undefined) return { id: part, record: await client.require(designVersions, part) };
  try {
    return await resolve(client, designVersions, text, preference);
  } catch (error) {
    if (!(error instanceof InputError) || error.code !== "NOT_FOUND") throw error;
    const where = async ({ head }: Design) =>
      (await preference.where?.(await client.require(designVersions, head), head)) ?? true;
    return headOf(await resolve(client, designs, text, { where }).catch(() => Promise.reject(error)));
  }
}

/** The newest version of each of the caller's designs, and the older ones that are not retired. Newest first. */
export async function findOwnVersions(client: TaskClient): Promise<readonly Found<"vers", Version>[]> {
  const own = await findMine(client, designs, (it, me) => equalBytes(it.owner, me));
  const versions = await Promise.all(
    own.map(({ id, record: { seq } }) => {
      const isCurrent = (it: Version) =>
        equalBytes(it.design, id) && (it.seq === seq || it.status !== "RETIRED");
      return findRelated(client, designVersions, idToText("dsgn", id), isCurrent);
    }),
  );
  return versions.flat().sort((a, b) => Number(b.record.claimedAt - a.record.claimedAt));
}

export async function quotedTitle(client: TaskClient, id: Id<"vers">): Promise<string> {
  return JSON.stringify(await versionTitle(client, id));
}

/** PT-2: refuses a part before a task uploads a file or asks for money. */
export async function requireNotPart(client: TaskClient, id: Id<"vers">): Promise<void> {
  if ((await client.require(designVersions, id)).part === undefined) return;
  throw new InputError(
    `${await quotedTitle(client, id)} is a part, not a design`,
    "A part has no design file, price or authorship.",
    "WRONG_STATUS",
    { fix: suggest("part.show", idToText("vers", id)) },
  );
}

/** Requires the caller to own the design, and the design not to be on offer (D-5). */
export async function requireOwnDesign(client: TaskClient, id: Id<"dsgn">): Promise<Design> {
  const design = await client.require(designs, id);
  if (!equalBytes(design.owner, await client.me())) {
    throw new InputError(
      `${await quotedTitle(client, design.head)} belongs to ${await participantName(client, design.owner)}`,
      "Only its owner can do this.",
      "NOT_YOURS",
    );
  }
  const offer = await client.get(designOffers, id);
  if (offer === undefined || offer.until < client.now()) return design;
  throw new InputError(
    `${await quotedTitle(client, design.head)} cannot change while it is offered to ${await participantName(client, offer.to)}`,
    "Cancel the offer first.",
    "WRONG_STATUS",
    { fix: suggest("design.sale.cancel", idToText("dsgn", id)) },
  );
}

/** Like `requireOwnDesign`, for a version that must also be LIVE. */
export async function requireOwnVersion(client: TaskClient, id: Id<"vers">): Promise<Version> {
  const version = await client.require(designVersions, id);
  await requireOwnDesign(client, version.design);
  if (version.status === "LIVE") return version;
  if (version.part !== undefined) {
    throw new InputError(
      `${await quotedTitle(client, id)} is retired`,
      "Use another revision.",
      "WRONG_STATUS",
    );
  }
  throw new InputError(
    `${await quotedTitle(client, id)} is ${version.status}`,
    version.status === "RETIRED"
      ? "Publish a new version."
      : "Wait until the arbiter has decided the contest.",
    "WRONG_STATUS",
    {
      fix:
        version.status === "RETIRED" ? suggest("design.revise", idToText("dsgn", version.design)) : undefined,
    },
  );
}

/** The offer of a design that the caller made or received, unless it has expired. */
export async function pendingDesignOffer(client: TaskClient, design: Id<"dsgn">) {
  const offer = await client.get(designOffers, design).catch(ignoreDenial);
  return offer !== undefined && client.now() <= offer.until ? offer : undefined;
}

export async function ownerOf(client: TaskClient, id: Id<"vers">): Promise<Id<"acct">> {
  const { design } = await client.require(designVersions, id);
  const { owner } = await client.require(designs, design);
  return owner;
}
