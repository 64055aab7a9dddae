/**
 * Decides whether a history is correct. It imports nothing from the product. It computes every balance from what
 * the clients meant to do, and takes from the nodes only the order and status of transactions and the relayer's
 * deliveries.
 */
import type {
  Acknowledgement,
  Balance,
  Block,
  ChainName,
  Effect,
  History,
  Incident,
  LedgerTransaction,
  NodeState,
  TransferEvent,
} from "./history.ts";

export interface Violation {
  readonly kind:
    | Incident["kind"]
    | "disagreement"
    | "lost-write"
    | "false-outcome"
    | "duplicate"
    | "double-payment"
    | "money"
    | "stale-read"
    | "wrong-read"
    | "lost-proof"
    | "too-little-work";
  readonly message: string;
}

type Ledgers = NonNullable<History["ledgers"]>;
type Findings = Generator<Violation>;

const CHAINS: readonly ChainName[] = ["main", "channel"];
/** N-150: the default `maxAgeMs` of a verified read. */
const READ_AGE_MS_MAX = 180_000;
/** A run with less acknowledged work than this proves nothing. */
const WORK_MIN = { payments: 30, "settled orders": 1, deposits: 1, withdrawals: 1, reads: 20 };
const NOTHING: Balance = { free: 0, held: 0 };

export function check(history: History): readonly Violation[] {
  const { ledgers } = history;
  const found = [...history.incidents, ...checkRecoveries(history), ...checkAgreement(history)];
  if (ledgers === undefined)
    return [...found, { kind: "error", message: "the final state of the chains could not be read" }];
  return [
    ...found,
    ...checkAcknowledgements(history, ledgers),
    ...checkIntents(history, ledgers),
    ...checkTransfers(history, ledgers),
    ...CHAINS.flatMap((chain) => [...checkChain(history, chain, ledgers[chain])]),
    ...(hasFinished(history)
      ? [...checkPool(history), ...checkProofs(history, ledgers), ...missingWork(history)]
      : []),
  ];
}

/** An incident fails the run and ends it early, with transfers still under way. */
function hasFinished({ incidents }: History): boolean {
  return incidents.length === 0;
}

export function acknowledgedWork({ intents, acknowledgements, reads }: History): typeof WORK_MIN {
  const ok = new Set(acknowledgements.filter((it) => it.outcome === "ok").map((it) => it.txid));
  const done = intents.filter((it) => it.txids.some((txid) => ok.has(txid)));
  const count = (kind: Effect["kind"], chain?: ChainName) =>
    done.filter((it) => it.effect.kind === kind && (chain === undefined || it.chain === chain)).length;
  return {
    payments: count("pay"),
    "settled orders": count("settle"),
    deposits: count("send", "main"),
    withdrawals: count("send", "channel"),
    reads: reads.length,
  };
}

export function missingWork(history: History): readonly Violation[] {
  const work: Record<string, number> = acknowledgedWork(history);
  return Object.entries(WORK_MIN)
    .filter(([name, min]) => (work[name] ?? 0) < min)
    .map(([name, min]) => ({
      kind: "too-little-work",
      message: `clients completed ${work[name]} ${name}, and at least ${min} are needed`,
    }));
}

/** `received` promises only that the transaction is on that node's disk. */
export function mustBeInBlock({ erasures }: History, { outcome, node, sentAt }: Acknowledgement): boolean {
  if (outcome === "received") return !erasures.some((it) => it.node === node && it.at >= sentAt);
  return outcome === "ok" || outcome === "failed";
}

function* checkRecoveries({ faults }: History): Findings {
  for (const { description, recoveryMs } of faults)
    if (recoveryMs === undefined) yield { kind: "liveness", message: `no recovery from: ${description}` };
}

function* checkAgreement({ views }: History): Findings {
  const first = new Map<string, { readonly node: string; readonly block: Block }>();
  for (const { node, chain, blocks } of views) {
    for (const [i, block] of blocks.entries()) {
      const previous = blocks[i - 1];
      const known = first.get(`${chain} ${block.height}`) ?? { node, block };
      first.set(`${chain} ${block.height}`, known);
      if (block.height !== i + 1 || (previous !== undefined && block.parent !== previous.hash)) {
        yield { kind: "disagreement", message: `the chain of ${node} is broken at height ${i + 1}` };
        break;
      }
      if (known.block.hash !== block.hash || known.block.stateRoot !== block.stateRoot) {
        yield { kind: "disagreement", message: `${node} and ${known.node} differ at height ${block.height}` };
        break;
      }
    }
  }
}

function* checkAcknowledgements(history: History, ledgers: Ledgers): Findings {
  for (const chain of CHAINS) {
    const byTxid = Map.groupBy(ledgers[chain], (it) => it.txid);
    for (const [txid, copies] of byTxid)
      if (copies.length > 1)
        yield { kind: "duplicate", message: `transaction ${txid} is in the chain ${copies.length} times` };
    for (const acknowledgement of history.acknowledgements.filter((it) => it.chain === chain)) {
      const { txid, outcome, height } = acknowledgement;
      const [actual] = byTxid.get(txid) ?? [];
      const claim = `transaction ${txid} was acknowledged as ${outcome}${height ? ` at height ${height}` : ""}`;
      if (actual === undefined) {
        if (mustBeInBlock(history, acknowledgement))
          yield { kind: "lost-write", message: `${claim}, but is in no block` };
      } else if (outcome !== "received") {
        if (actual.status !== outcome || actual.height !== (height ?? actual.height))
          yield {
            kind: "false-outcome",
            message: `${claim}, but is ${actual.status} at height ${actual.height}`,
          };
      }
    }
  }
}

function* checkIntents({ intents }: History, ledgers: Ledgers): Findings {
  const executed = new Set(CHAINS.flatMap((it) => succeeded(ledgers[it])).map((it) => it.txid));
  for (const { id, txids } of intents) {
    const runs = txids.filter((it) => executed.has(it));
    if (runs.length > 1)
      yield { kind: "double-payment", message: `${id} executed ${runs.length} times: ${runs.join(", ")}` };
  }
}

function succeeded(ledger: readonly LedgerTransaction[]): readonly LedgerTransaction[] {
  return ledger.filter((it) => it.status === "ok");
}

function effectsByTxid({ intents }: History): ReadonlyMap<string, Effect> {
  return new Map(intents.flatMap(({ txids, effect }) => txids.map((it) => [it, effect] as const)));
}

/** Each transfer that a client sent ends exactly once: it arrives on the other chain, or it is refunded. */
function* checkTransfers(history: History, ledgers: Ledgers): Findings {
  const effects = effectsByTxid(history);
  const eventsOf = (chain: ChainName, kind: TransferEvent["kind"]) =>
    succeeded(ledgers[chain]).flatMap(({ txid, transfers }) =>
      transfers.filter((it) => it.kind === kind).map((it) => ({ ...it, txid })),
    );
  for (const [source, destination, noun] of [
    ["main", "channel", "deposit"],
    ["channel", "main", "withdrawal"],
  ] as const) {
    const sent = eventsOf(source, "sent");
    const ends = [...eventsOf(destination, "received"), ...eventsOf(source, "refunded")];
    for (const { seq, txid } of sent) {
      const effect = effects.get(txid);
      const [end, ...others] = ends.filter((it) => it.seq === seq);
      if (end === undefined) {
        if (hasFinished(history)) yield { kind: "money", message: `${noun} ${seq} never arrived` };
      } else if (others.length > 0)
        yield { kind: "double-payment", message: `${noun} ${seq} was credited twice` };
      else if (effect?.kind !== "send" || effect.from !== end.account || effect.amount !== end.amount)
        yield { kind: "money", message: `${noun} ${seq} credited ${end.amount} to ${end.account} in error` };
    }
    for (const { seq } of ends.filter((end) => !sent.some((it) => it.seq === end.seq)))
      yield { kind: "money", message: `${noun} ${seq} was credited, but never sent` };
  }
}

interface Change extends Balance {
  readonly account: string;
}

function changesOf(effect: Effect): readonly Change[] {
  const amount = "amount" in effect ? effect.amount : 0;
  const change = (account: string, free: number, held = 0) => ({ account, free, held });
  switch (effect.kind) {
    case "none":
      return [];
    case "mint":
      return effect.accounts.map((it) => change(it, amount));
    case "pay":
      return [change(effect.from, -amount), change(effect.to, amount)];
    case "escrow":
      return [change(effect.from, -amount, amount)];
    case "refund":
      return [change(effect.from, amount, -amount)];
    case "settle":
      return [change(effect.from, 0, -amount), change(effect.to, amount)];
    case "send":
      return [change(effect.from, -amount)];
  }
}

/** The expected money of one chain at every height. */
class Model {
  private readonly changes: (Change & { readonly height: number; readonly isMint: boolean })[] = [];

  constructor(history: History, ledger: readonly LedgerTransaction[]) {
    const effects = effectsByTxid(history);
    for (const { txid, height, transfers } of succeeded(ledger)) {
      const effect = effects.get(txid) ?? { kind: "none" };
      const credits = transfers
        .filter((it) => it.kind !== "sent")
        .map(({ account, amount }) => ({ account, free: amount, held: 0 }));
      for (const it of [...changesOf(effect), ...credits])
        this.changes.push({ ...it, height, isMint: effect.kind === "mint" });
    }
  }

  get accounts(): readonly string[] {
    return this.changes.map((it) => it.account);
  }

  get minted(): number {
    return total(this.changes.filter((it) => it.isMint));
  }

  balance(account: string, height: number): Balance {
    return this.changes
      .filter((it) => it.account === account && it.height <= height)
      .reduce((sum, it) => ({ free: sum.free + it.free, held: sum.held + it.held }), NOTHING);
  }
}

function total(balances: readonly Balance[]): number {
  return balances.reduce((sum, it) => sum + it.free + it.held, 0);
}

function balanceText({ free, held }: Balance): string {
  return `${free} free and ${held} held`;
}

function* checkChain(history: History, chain: ChainName, ledger: readonly LedgerTransaction[]): Findings {
  const model = new Model(history, ledger);
  const views = history.views.filter((it) => it.chain === chain);
  for (const { node, state } of views) if (state !== undefined) yield* checkState(model, chain, node, state);
  if (views.every((it) => it.state === undefined))
    yield { kind: "error", message: `no node reported the final state of the ${chain} chain` };

  const times = new Map(views.flatMap((it) => it.blocks.map(({ height, time }) => [height, time] as const)));
  const highest = new Map<string, number>();
  for (const read of history.reads.filter((it) => it.chain === chain)) {
    const { session, account, height, startedAt } = read;
    const lowest = Math.max(read.minHeight, highest.get(session) ?? 0);
    highest.set(session, Math.max(height, highest.get(session) ?? 0));
    const [subject, time] = [`${session} read ${account} at height ${height}`, times.get(height)];
    const [actual, expected] = [balanceText(read), balanceText(model.balance(account, height))];
    if (height < lowest) yield { kind: "stale-read", message: `${subject}, expected at least ${lowest}` };
    if (time === undefined) yield { kind: "wrong-read", message: `${subject}, which no node has` };
    else if (startedAt - time > READ_AGE_MS_MAX)
      yield { kind: "stale-read", message: `${subject}, which was ${startedAt - time} ms old` };
    else if (actual !== expected)
      yield { kind: "wrong-read", message: `${subject}: ${actual}, expected ${expected}` };
  }
}

function* checkState(model: Model, chain: ChainName, node: string, state: NodeState): Findings {
  const { balances, height, pool, supply } = state;
  for (const account of new Set([...model.accounts, ...Object.keys(balances)])) {
    const actual = balanceText(balances[account] ?? NOTHING);
    const expected = balanceText(model.balance(account, height));
    if (actual !== expected)
      yield { kind: "money", message: `on ${node}, ${account} has ${actual}, expected ${expected}` };
  }
  const sum = total(Object.values(balances)) + pool;
  if (sum !== supply)
    yield { kind: "money", message: `on ${node}, all money adds up to ${sum}, but the supply is ${supply}` };
  if (chain === "main" && supply !== model.minted)
    yield { kind: "money", message: `on ${node}, the supply is ${supply}, but ${model.minted} was minted` };
}

/** Every saved file must still verify, and show the balance of its height. */
function* checkProofs(history: History, ledgers: Ledgers): Findings {
  const model = new Model(history, ledgers.main);
  if (history.proofs.length === 0) yield { kind: "too-little-work", message: "no proof file was saved" };

  for (const { account, height, result } of history.proofs) {
    const actual = typeof result === "string" ? result : balanceText(result);
    const expected = balanceText(model.balance(account, height));
    if (actual === expected) continue;

    const subject = `the proof file of ${account} at height ${height}`;
    yield { kind: "lost-proof", message: `${subject}: ${actual}, expected ${expected}` };
  }
}

/** No transfer is under way at the end, so the pool backs exactly the channel's money. */
function* checkPool({ views }: History): Findings {
  const [main, channel] = CHAINS.map((chain) => views.find((it) => it.chain === chain && it.state)?.state);
  if (main !== undefined && channel !== undefined && main.pool !== channel.supply)
    yield { kind: "money", message: `the pool holds ${main.pool}, but the channel has ${channel.supply}` };
}
