/** `unit list` continues with the caller's pieces, in the form of units. */
import { listSerialStock, type Period, SEARCH_PAGE_MAX, type SerialItem } from "@touchmark/api";
import { ApiError, withinRateLimit } from "@touchmark/client";
import { equalBytes, type Id, idToText } from "@touchmark/core";
import { batches } from "@touchmark/state";
import type { Invocation } from "../../session/invocation.ts";

/** Holds the position in one of the node's pages, and that page's cursor. */
export const PIECES_CURSOR = /^pieces:(\d+):(.+)?$/;

interface Filter extends Period {
  readonly role?: string | undefined;
  readonly of?: string | undefined;
  readonly status?: string | undefined;
  readonly after?: string | undefined;
}

function listedPiece(item: SerialItem, owner: Id<"acct">, quality: string) {
  const { serial, version, maker } = item;
  const record = {
    serial,
    version,
    maker,
    owner,
    quality,
    status: item.status === "IN_STOCK" ? "LIVE" : item.status,
  };
  const row = {
    authenticity: "not checked",
    // A piece has no id of its own, so this is its lot's.
    id: item.record,
    ...record,
    version: idToText("vers", version),
    maker: idToText("acct", maker),
    owner: idToText("acct", owner),
  };
  // Only a unit can be reported lost or stolen.
  return { row, record: { ...record, flag: "none" } };
}

function matches({ row, record }: ReturnType<typeof listedPiece>, { role, of, status }: Filter): boolean {
  return (
    (role !== "maker" || equalBytes(record.maker, record.owner)) &&
    (of === undefined || [row.id, row.version, row.maker, row.owner].includes(of)) &&
    (status === undefined || status === row.status)
  );
}

export async function listPieces(cli: Invocation, filter: Filter, limit: number) {
  const { client } = cli;
  const { role, status = "LIVE", since, until } = filter;
  const pieces: ReturnType<typeof listedPiece>[] = [];

  // A caller without a registered key has no goods.
  const owner = await client.me().catch(() => undefined);
  if (owner === undefined || role === "offer" || status !== "LIVE") return { pieces };

  const verdicts = new Map<string, string>();
  const withoutIndex = (error: unknown): undefined => {
    if (!(error instanceof ApiError)) throw error;
    cli.warn(`The serial numbers of your batches are missing: ${error.message}`);
  };

  const cursor = PIECES_CURSOR.exec(filter.after ?? "");
  let start = Number(cursor?.[1] ?? "0");
  let after = cursor?.[2];
  do {
    const query = { owner, since, until, after, limit: SEARCH_PAGE_MAX };
    const page = await withinRateLimit(() => client.api.call(listSerialStock, query)).catch(withoutIndex);
    for (const [at, item] of (page?.items ?? []).entries()) {
      if (at < start || item.position === undefined || item.batch === undefined) continue;
      const verdict = verdicts.get(item.record) ?? (await client.get(batches, item.batch))?.verdict ?? "NONE";
      verdicts.set(item.record, verdict);

      const piece = listedPiece(item, owner, verdict);
      if (!matches(piece, filter)) continue;
      if (pieces.length === limit) return { pieces, next: `pieces:${at}:${after ?? ""}` };
      pieces.push(piece);
    }
    start = 0;
    after = page?.next;
  } while (after !== undefined);
  return { pieces };
}
