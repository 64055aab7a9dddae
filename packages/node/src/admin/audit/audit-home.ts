import { existsSync } from "node:fs";
import { equalBytes, Height } from "@touchmark/core";
import { chainSpace, ONLY_KEY } from "@touchmark/state";
import { homePaths, readGenesis } from "../../config/home.ts";
import { readChainGenesis } from "../../execution/chain-genesis.ts";
import { ChainReader } from "../../execution/chain-reader.ts";
import { NodeError } from "../../runtime/errors.ts";
import { OrderAudit } from "./order-audit.ts";

export interface AuditAsk {
  /** The folder of the chain database. */
  readonly path: string;
  readonly genesis: Uint8Array;
  /** What is wrong at heights below this one isn't told, unless nothing can be computed behind it. */
  readonly from: Height;
  /** The newest archived height, if none is said. */
  readonly to: Height | undefined;
}

export interface AuditListener {
  mismatch(height: Height, what: string): void;
  progress(height: Height, to: Height): void;
}

export interface AuditSummary {
  readonly from: Height;
  /** The height of the certificate that vouches for the last one that was asked for. */
  readonly to: Height;
  /** Up to here the order was computed: less than `to` where no order follows from what is stored. */
  readonly computed: Height;
  readonly transactions: number;
  readonly mismatches: number;
  /** Transactions that lanes name, and whose content no block holds. */
  readonly unheld: number;
}

const PROGRESS_EVERY = 1_000;

/** N-45: of a node that is stopped. */
export async function auditHome(
  home: string,
  range: Pick<AuditAsk, "from" | "to">,
  listener: AuditListener,
): Promise<AuditSummary> {
  const paths = homePaths(home);
  if (!existsSync(paths.config)) throw new NodeError("HOME_MISSING", { at: home });
  if (!existsSync(paths.chain)) throw new NodeError("STORE_EMPTY", { at: paths.chain });
  return await auditOrder(
    { path: paths.chain, genesis: readGenesis(paths.genesis).bytes, ...range },
    listener,
  );
}

export async function auditOrder(ask: AuditAsk, listener: AuditListener): Promise<AuditSummary> {
  const reader = await ChainReader.open(ask.path);
  try {
    return await auditIn(reader, ask, listener);
  } finally {
    await reader.close();
  }
}

async function auditIn(reader: ChainReader, ask: AuditAsk, listener: AuditListener): Promise<AuditSummary> {
  const { path, genesis, from } = ask;
  const start = readChainGenesis(genesis);
  const origin = reader.look(({ view }) => view.get(chainSpace, ONLY_KEY));
  if (origin === undefined || !equalBytes(origin.genesis, start.genesis.digest))
    throw new NodeError("CHAIN_FOREIGN", { at: path });
  const newest = await reader.newestArchived();
  if (newest === undefined || reader.archived(Height.of(1)) === undefined)
    throw new NodeError("CHAIN_NOT_ARCHIVED", { at: path });
  const last = ask.to ?? newest;
  if (last > newest || from > last)
    throw new NodeError("CHAIN_NOT_ARCHIVED", { at: path, what: `heights 1 to ${newest} are archived` });
  // A certificate may stand for several heights: only with the cut that it signs it vouches for those below.
  const certified = reader.archived(last)?.finality?.height ?? last;
  const to = Height.of(Math.min(Math.max(certified, last), newest));
  const audit = new OrderAudit(start, reader);
  let mismatches = 0;
  let transactions = 0;
  let computed = Height.of(0);
  for (let height = Height.of(1); height <= to; height = Height.of(height + 1)) {
    const { ordered, mismatches: found } = audit.audit(height);
    if (height >= from || ordered === undefined) {
      for (const what of found) listener.mismatch(height, what);
      mismatches += found.length;
    }
    if (ordered === undefined) break;
    if (height >= from) transactions += ordered;
    computed = height;
    if (height % PROGRESS_EVERY === 0) listener.progress(height, to);
  }
  return { from, to, computed, transactions, mismatches, unheld: audit.unheld.size };
}
