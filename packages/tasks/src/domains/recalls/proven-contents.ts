/** Checks a trace against proven records, so that a node cannot add unrelated goods to a recall. */
import { equalBytes, type Id, type IdKind, idFromText, idToText, isRejection } from "@touchmark/core";
import {
  foundStock,
  hiddenParts,
  jobs,
  type Keyspace,
  lots,
  publicUnits,
  shipments,
  unitDetails,
} from "@touchmark/state";
import type { TaskClient } from "../../runtime/client.ts";
import { getIfReadable } from "../../runtime/ledger-reads.ts";
import type { SupplyChain } from "../production/tracing/supply-chain.ts";

const PARALLEL_READS = 8;

/** Reads a record by the text of its id. Undefined if the id is of another kind, or the caller may not read it. */
async function read<Kind extends IdKind, Value>(
  client: TaskClient,
  kind: Kind,
  space: Keyspace<Id<Kind>, Value>,
  text: string,
): Promise<Value | undefined> {
  const id = idFromText(kind, text);
  return isRejection(id) ? undefined : await getIfReadable(client, space, id);
}

function textsOf<Kind extends IdKind>(kind: Kind, ids: readonly (Id<Kind> | undefined)[] = []): string[] {
  return ids.flatMap((it) => (it === undefined ? [] : idToText(kind, it)));
}

/** No record of a unit names the lot that it was converted from, so the proof shows only that both have one batch. */
async function lotsOfPiece(client: TaskClient, batch: Id<"lot">, reported = ""): Promise<readonly string[]> {
  const lot = await read(client, "lot", lots, reported);
  const fits = lot?.batch !== undefined && equalBytes(lot.batch, batch) && lot.consumed > 0;
  return [idToText("lot", batch), ...(fits ? [reported] : [])];
}

/** The ids of the goods that went directly into a job, a lot or an assembly. */
async function inputsOf(client: TaskClient, id: string, convertedFrom?: string): Promise<readonly string[]> {
  const job = await read(client, "job", jobs, id);
  if (job !== undefined) return job.lots.map((it) => idToText("lot", it.lot));
  const lot = await read(client, "lot", lots, id);
  if (lot !== undefined) {
    const found = lot.parents.length === 0 ? await read(client, "lot", foundStock, id) : undefined;
    return [...textsOf("lot", [...lot.parents, found?.counted]), ...textsOf("unit", [lot.recycledFrom])];
  }
  const unit = await read(client, "unit", unitDetails, id);
  const hasHidden = unit?.parts.some((it) => it.unit === undefined);
  const hidden = hasHidden ? await read(client, "unit", hiddenParts, id) : undefined;
  const parts = [...(unit?.parts ?? []), ...(hidden ?? [])].map((it) => it.unit);
  const batch = (unit ?? (await read(client, "unit", publicUnits, id)))?.batch;
  return [...textsOf("unit", parts), ...(batch ? await lotsOfPiece(client, batch, convertedFrom) : [])];
}

async function shippedGoods(client: TaskClient, id: string): Promise<readonly string[]> {
  const shipment = await read(client, "ship", shipments, id);
  return (shipment?.items ?? []).flatMap(({ goods, receipt }) =>
    goods.kind === "lot" ? textsOf("lot", [goods.id, receipt?.lot]) : idToText("unit", goods.id),
  );
}

/** The `candidates` for which no proven record shows that they contain one of the chain's roots. */
export async function withoutProof(
  client: TaskClient,
  { roots, origins: firstLots = [], nodes, movements }: SupplyChain,
  candidates: readonly string[],
): Promise<readonly string[]> {
  const proven = new Set([...firstLots, ...roots.map((it) => it.key)]);
  for (const { key } of roots) for (const id of await shippedGoods(client, key)) proven.add(id);

  // Search backwards from the candidates, and collect the links from each record to its inputs.
  const links: { readonly input: string; readonly output: string }[] = [];
  const queue = candidates.filter((it) => !proven.has(it));
  const seen = new Set([...proven, ...candidates]);
  const origins = new Map(movements.filter((it) => it.kind === "converted").map((it) => [it.to, it.from]));
  const follow = async (output: string) => {
    for (const input of await inputsOf(client, output, origins.get(output))) {
      links.push({ input, output });
      // The trace limits the search, so that it does not read the history of every other input.
      if (nodes.has(input) && !seen.has(input)) queue.push(input);
      seen.add(input);
    }
  };
  while (queue.length > 0) await Promise.all(queue.splice(0, PARALLEL_READS).map(follow));

  // Spread the proof forwards along the links. The loop also visits the ids that it adds to the set.
  const byInput = Map.groupBy(links, (it) => it.input);
  for (const id of proven) for (const { output } of byInput.get(id) ?? []) proven.add(output);
  return candidates.filter((it) => !proven.has(it));
}
