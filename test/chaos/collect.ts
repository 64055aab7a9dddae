/** Reads what each node holds, without verifying it. The checker compares the nodes with each other. */
import { type BlockSummary, listBlocks, type TransactionResponse } from "@touchmark/api";
import { Api } from "@touchmark/client";
import { sendAdminRequest } from "@touchmark/client/native";
import { assert, bytesToHex, equalBytes, Height, MILLISECOND, must } from "@touchmark/core";
import { balances, channelPools, decodeStored, type Keyspace, storeKey, supplies } from "@touchmark/state";
import { textAt } from "../support/unknown-values.ts";
import { CURRENCY } from "./genesis.ts";
import type { Block, ChainName, LedgerTransaction, NodeState, TransferEvent } from "./history.ts";
import type { Host } from "./host.ts";
import type { Network } from "./network.ts";

const PAGE = 100;
/** The clients and the faults have ended, so a request can only be slow. */
const TIMEOUT_MS = 60_000;
const TRANSFER_KINDS = {
  "channel.transferSent": "sent",
  "channel.transferReceived": "received",
  "channel.transferRefunded": "refunded",
} as const;

/** In a channel, only the node's operator may read every record. */
async function operatorApi({ url, chain, home }: Host): Promise<Api> {
  if (chain === "main") return new Api({ url, timeoutMs: TIMEOUT_MS });
  const response = await sendAdminRequest(home, { kind: "apiKeyIssue", name: "checker" });
  return new Api({
    url,
    timeoutMs: TIMEOUT_MS,
    credentials: { apiKey: `${textAt(response, "result", "apiKey")}` },
  });
}

async function blocksOf(api: Api): Promise<readonly (Block & { readonly isEmpty: boolean })[]> {
  const blocks: BlockSummary[] = [];
  for (let before = (await api.status()).finalHeight + 1; before > 1;) {
    const { items } = await api.call(listBlocks, { before, limit: PAGE });
    blocks.push(...items);
    before = items.at(-1)?.height ?? 0;
  }
  return blocks.toReversed().map((it) => ({
    height: it.height,
    hash: bytesToHex(it.blockHash),
    parent: bytesToHex(it.parentBlockHash),
    stateRoot: bytesToHex(it.stateRoot),
    time: Number(it.horizon / MILLISECOND),
    isEmpty: it.transactionCount === 0,
  }));
}

/** One request reads all entries, so they have the same height. */
async function stateOf({ genesis }: Network, chain: ChainName, api: Api): Promise<NodeState> {
  const { accounts, idOf } = genesis[chain];
  const [supply, pool, ...entries] = await api.proofs([
    storeKey(supplies, CURRENCY),
    storeKey(channelPools, { channel: genesis.channel.id, currency: CURRENCY }),
    ...accounts.map((it) => storeKey(balances, { account: idOf(it), currency: CURRENCY })),
  ]);
  const decode = <K, V>(space: Keyspace<K, V>, entry: typeof supply) =>
    entry?.value && decodeStored(space.value, entry.value, space.name);
  const named = accounts.map((account, i) => {
    const { free = 0, held = 0 } = decode(balances, entries[i]) ?? {};
    return [account, { free, held }] as const;
  });
  return {
    height: must(supply, "a proof").height,
    balances: Object.fromEntries(named),
    pool: decode(channelPools, pool)?.amount ?? 0,
    supply: decode(supplies, supply)?.supply ?? 0,
  };
}

function transfersOf(network: Network, chain: ChainName, { events }: TransactionResponse): TransferEvent[] {
  const { accounts, idOf } = network.genesis[chain];
  return events.flatMap((event) => {
    const kind = Object.entries(TRANSFER_KINDS).find(([name]) => name === event.kind)?.[1];
    if (kind === undefined) return [];

    const { holder, seq, amount } = event;
    assert(holder instanceof Uint8Array, `${event.kind} has no holder`);
    const account = accounts.find((it) => equalBytes(idOf(it), holder)) ?? bytesToHex(holder);
    return { kind, seq: Number(seq), account, amount: Number(amount) };
  });
}

async function ledgerOf(network: Network, chain: ChainName, api: Api): Promise<LedgerTransaction[]> {
  const ledger: LedgerTransaction[] = [];
  for (const { height } of (await blocksOf(api)).filter((it) => !it.isEmpty)) {
    for (let from: number | undefined = 0; from !== undefined;) {
      const page = await api.block(Height.of(height), { from });
      for (const it of await Promise.all(page.transactions.map(({ txid }) => api.transaction(txid)))) {
        const transfers = transfersOf(network, chain, it);
        ledger.push({ txid: bytesToHex(it.txid), height, status: it.status, transfers });
      }
      from = page.next;
    }
  }
  return ledger;
}

/** Records the blocks of a node that is about to lose them. */
export async function collectBlocks(network: Network, host: Host): Promise<void> {
  await network.until(`the blocks of ${host.name}`, async () => {
    const blocks = await blocksOf(network.api(host));
    return network.history.views.push({ node: host.name, chain: host.chain, blocks });
  });
}

async function collectChain(network: Network, chain: ChainName): Promise<readonly LedgerTransaction[]> {
  const hosts = network.nodes(chain).filter((it) => it.isRunning);
  const nodes = await Promise.all(
    hosts.map(async (host) => {
      const api = await operatorApi(host);
      const state = await stateOf(network, chain, api);
      const blocks = await blocksOf(api);
      network.history.views.push({ node: host.name, chain, blocks, state });
      return { api, height: blocks.length };
    }),
  );
  const [highest] = nodes.toSorted((a, b) => b.height - a.height);
  return await ledgerOf(network, chain, must(highest, "a running node").api);
}

export async function collect(network: Network): Promise<void> {
  const { history } = network;
  for (const { name, log } of network.hosts)
    if (log.includes("two conflicting batches"))
      history.incidents.push({
        kind: "equivocation",
        message: `${name} saw a validator sign two conflicting batches`,
      });
  const [main, channel] = await Promise.all([
    collectChain(network, "main"),
    collectChain(network, "channel"),
  ]);
  history.ledgers = { main, channel };
}
