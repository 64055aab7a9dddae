/** D-1: the claim that must precede the registration of a design file. */

import { InputError, ignoreDenial, op } from "@touchmark/client";
import { DIGEST_BYTES, type Digest, equalBytes, idToText, MILLISECOND, toDigest } from "@touchmark/core";
import { CLAIM_AGE_MIN, contentDigests, designs, designVersions } from "@touchmark/state";
import { requireOwnRole } from "../../records/checks.ts";
import { quotedTitle } from "../../records/design-lookup.ts";
import { participantName } from "../../records/names.ts";
import type { TaskClient } from "../../runtime/client.ts";
import type { Run } from "../../runtime/run.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { checkStorable, type StoreFileInput } from "../../shared/files/store-file.ts";

export interface ClaimedFile extends StoreFileInput {
  readonly digest: Digest;
}

/** Allows for the differences between validators' clocks. */
const CLAIM_AGE_MARGIN_MS = 100;

/**
 * Claims a file, after `check` and after checking that the file is new and can be stored. Returns a function that
 * waits until the claim is old enough, and then returns its salt.
 */
export async function claimFile(
  client: TaskClient,
  run: Run,
  file: ClaimedFile,
  check: () => Promise<unknown>,
): Promise<() => Promise<Digest>> {
  const salt = toDigest(
    await run.remember("salt", () => crypto.getRandomValues(new Uint8Array(DIGEST_BYTES))),
  );
  await run.submit("claim", async () => {
    await requireOwnRole(client, "designer");
    await requireUnpublished(client, file);
    await check();
    await checkStorable(client, file);
    client.progress({ message: `Claiming ${file.name}` });
    return op("design.claim", {
      claim: client.proofs.claim(await client.me(), { contentDigest: file.digest, salt }),
    });
  });
  // Measured from now instead of from the receipt's time, because this computer's clock may be wrong.
  const usableAt = performance.now() + Number(CLAIM_AGE_MIN / MILLISECOND) + CLAIM_AGE_MARGIN_MS;
  return async () => {
    await client.sleep(Math.max(0, usableAt - performance.now()));
    return salt;
  };
}

async function requireUnpublished(client: TaskClient, { name, digest }: ClaimedFile): Promise<void> {
  const id = await client.get(contentDigests, digest).catch(ignoreDenial);
  if (id === undefined) return;
  const me = await client.me();
  const { design, wrongful, authors } = await client.require(designVersions, id);
  if (wrongful && authors.every((it) => equalBytes(it.payee, me))) return;
  const { owner } = await client.require(designs, design);
  const isOwn = equalBytes(owner, me);
  throw new InputError(
    `${name} is already published as ${await quotedTitle(client, id)} by ${await participantName(client, owner)}`,
    isOwn ? "A file can be published only once." : "If it is your work, you can contest the design.",
    "DUPLICATE",
    { fix: suggest(isOwn ? "design.show" : "dispute.create.design", idToText("vers", id)) },
  );
}
