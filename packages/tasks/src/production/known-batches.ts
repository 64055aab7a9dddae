/** What a company must know before it adds goods under a batch number that it already has. */
import { listStock, SEARCH_PAGE_MAX } from "@touchmark/api";
import { ignoreDenial } from "@touchmark/client";
import { type Id, idToText } from "@touchmark/core";
import { batches, batchNumbers } from "@touchmark/state";
import { unlessUnindexed } from "../reads/read-fields.ts";
import { versionTitle } from "../records/design-metadata.ts";
import { checkedWarningLines } from "../records/warnings.ts";
import type { TaskClient } from "../runtime/client.ts";
import { getIfReadable } from "../runtime/ledger-reads.ts";

/** The caller's latest batch with this number. */
export async function findKnownBatch(client: TaskClient, version: Id<"vers">, number: string) {
  if (number === "") return undefined;
  const id = await getIfReadable(client, batchNumbers, { maker: await client.me(), version, number });
  const record = id && (await client.get(batches, id));
  return id && record && { id, record };
}

function lettersAndDigits(number: string): string {
  return number.toLowerCase().replaceAll(/[^\p{L}\p{N}]/gu, "");
}

/** The numbers in the first page of the part's stock that differ only in case, spaces or punctuation. */
async function similarNumbers(client: TaskClient, part: Id<"vers">, number: string) {
  const query = { owner: await client.me(), part, limit: SEARCH_PAGE_MAX, signal: client.signal };
  const stock = await client.api.call(listStock, query).catch(unlessUnindexed);
  const numbers = new Set(stock?.items.flatMap((it) => it.number || []));
  return [...numbers].filter((it) => it !== number && lettersAndDigits(it) === lettersAndDigits(number));
}

/** BA-4: new goods get the recalls of a batch with exactly their number, so another spelling escapes them. */
export async function knownBatchWarnings(
  client: TaskClient,
  version: Id<"vers">,
  number: string,
): Promise<readonly string[]> {
  if (number === "") return [];
  const warnings: string[] = [];
  for (const spelling of [number, ...(await similarNumbers(client, version, number))]) {
    const known = await findKnownBatch(client, version, spelling);
    if (known === undefined) continue;
    const name = `${await versionTitle(client, version)}, batch ${spelling}`;
    if (spelling !== number) {
      warnings.push(`You already have ${name}. If ${number} is the same batch, enter ${spelling} instead.`);
    }
    const marks = await checkedWarningLines(client, [idToText("lot", known.id)]).catch(ignoreDenial);
    warnings.push(...(marks ?? []).map((it) => `${name}. ${it}`));
  }
  return warnings;
}
