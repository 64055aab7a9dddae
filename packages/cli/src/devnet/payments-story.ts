import { join } from "node:path";
import {
  Amount,
  type Api,
  ApiProblem,
  balancesAnswer,
  bytesToHex,
  ClientError,
  type Height,
  type Id,
  idFromText,
  isRejection,
  Nanos,
  type Op,
  op,
  type SignedTransaction,
  Submitter,
  signerOf,
  type TransactionAnswer,
  TransactionBuilder,
  toJson,
  toTxid,
} from "@touchmark/client";
import { readKeyFile } from "@touchmark/client/native";
import { CliError } from "../cli-error.ts";
import { EXIT } from "../exit-codes.ts";
import type { Output } from "../output.ts";
import { CURRENCY, type Devnet, type Person } from "./devnet-home.ts";
import { readStageTimes, stageRows } from "./stage-times.ts";

/**
 * N-96: payments through every node at once. Then every node is asked, and they must say the same: one order, one
 * state root, the same balances.
 */
const PAYERS: readonly Person[] = ["alice", "bob", "carol", "dave"];
const ROUNDS = 3;
const MINTED = Amount.of(100_000);
const RESERVES = Amount.of(1_000_000_000);
const DAY = 86_400_000_000_000n;
const AGREE_WITHIN_MS = 300_000;
const LOOKS_APART_MS = 50;
const NANOS_IN_A_MILLISECOND = 1_000_000;

/** No statement stands behind this attestation. */
const ZERO = toTxid(new Uint8Array(32));

interface Payment {
  readonly transaction: SignedTransaction;
  readonly node: number;
  readonly label: string;
}

interface Told {
  readonly devnet: Devnet;
  readonly apis: readonly Api[];
  readonly out: Output;
  readonly signal: AbortSignal;
}

function disagreement(what: string): CliError {
  return new CliError(
    "STORY_DIFFERS",
    EXIT.network,
    what,
    "this must never happen: keep the folder and report it",
  );
}

class Teller {
  private readonly told: Told;
  private readonly builders = new Map<Person, TransactionBuilder>();

  constructor(told: Told) {
    this.told = told;
  }

  account(person: Person): Id<"acct"> {
    const id = idFromText("acct", this.told.devnet.accounts[person] ?? "");
    if (isRejection(id)) throw disagreement(`${person} has no account`);
    return id;
  }

  async sign(person: Person, operation: Op): Promise<SignedTransaction> {
    const known = this.builders.get(person);
    const builder = known ?? (await this.builderOf(person));
    this.builders.set(person, builder);
    return builder.build(operation);
  }

  private async builderOf(person: Person): Promise<TransactionBuilder> {
    const { directory, chainId } = this.told.devnet;
    const path = join(directory, "keys", `${person}.json`);
    return new TransactionBuilder({
      chainId,
      signer: signerOf(await readKeyFile(path, () => Promise.resolve(""))),
    });
  }

  /** Final, or the story is over. How long it took is what a client sees. */
  async play({ transaction, node, label }: Payment): Promise<number> {
    const { apis, signal } = this.told;
    const preferred = [...apis.slice(node), ...apis.slice(0, node)];
    const begin = performance.now();
    const outcome = await new Submitter({ apis: preferred }).submit(transaction, { signal });
    const ms = performance.now() - begin;
    if (outcome.kind === "ok") return ms;
    const code = outcome.kind === "refused" ? outcome.problem.code : (outcome.code ?? outcome.kind);
    throw new CliError("STORY_REFUSED", EXIT.refused, `${label}: ${code}`, "the network's logs say more");
  }
}

export async function tellPayments(told: Told): Promise<void> {
  const { out, apis, devnet } = told;
  const teller = new Teller(told);
  await giveMoney(teller);
  out.note(
    `each of ${PAYERS.join(", ")} has got ${MINTED / 100} ${CURRENCY}; now all pay at once, through every node`,
  );
  const payments = await signPayments(teller, devnet.validators);
  const before = await readStageTimes(devnet);
  const times = await Promise.all(payments.map((it) => teller.play(it)));
  const rows = await Promise.all(
    payments.map(async (payment, at) =>
      rowOf(payment, await agreed(apis, payment, told.signal), times[at] ?? 0),
    ),
  );
  rows.sort((a, b) => a.height - b.height || a.place - b.place);
  const columns = ["payment", "node", "height", "place", "timestamps", "spreadMs", "orderedMs", "finalMs"];
  out.list(columns, rows, "no payment");
  const stages = stageRows(before, await readStageTimes(devnet));
  out.note("where the time went, in milliseconds a payment:");
  out.list(Object.keys(stages[0] ?? {}), stages, "no stage");
  await compareNodes(teller, told, Math.max(...rows.map((it) => it.height)));
}

async function giveMoney(teller: Teller): Promise<void> {
  const until = Nanos.of(BigInt(Date.now()) * 1_000_000n + 30n * DAY);
  const attest = op("currency.attest", { currency: CURRENCY, amount: RESERVES, until, digest: ZERO });
  await teller.play({ transaction: await teller.sign("attestor", attest), node: 0, label: "attestation" });
  for (const [at, person] of PAYERS.entries()) {
    const mint = op("currency.mint", { currency: CURRENCY, to: teller.account(person), amount: MINTED });
    await teller.play({
      transaction: await teller.sign("bank", mint),
      node: at,
      label: `money for ${person}`,
    });
  }
}

async function signPayments(teller: Teller, nodes: number): Promise<readonly Payment[]> {
  const payments: Payment[] = [];
  for (let round = 0; round < ROUNDS; round++) {
    for (const [at, from] of PAYERS.entries()) {
      const to = PAYERS[(at + round + 1) % PAYERS.length] ?? from;
      if (to === from) continue;
      const amount = Amount.of(100 * (round + 1) + at);
      const pay = op("pay.transfer", { currency: CURRENCY, to: teller.account(to), amount });
      const label = `${from} to ${to}`;
      payments.push({ transaction: await teller.sign(from, pay), node: (at + round) % nodes, label });
    }
  }
  return payments;
}

/** The same place and time at every node. */
async function agreed(apis: readonly Api[], { transaction, label }: Payment, signal: AbortSignal) {
  const answers = await Promise.all(apis.map((api) => ended(api, transaction, signal)));
  const [first] = answers;
  const placeOf = (it: TransactionAnswer) => `${it.status} ${it.height} ${it.index} ${it.time}`;
  if (first === undefined || answers.some((it) => placeOf(it) !== placeOf(first)))
    throw disagreement(`the nodes order ${label} otherwise: ${answers.map(placeOf).join(" | ")}`);
  return first;
}

/** As soon as this node has it in a block. */
async function ended(api: Api, { txid }: SignedTransaction, signal: AbortSignal): Promise<TransactionAnswer> {
  const end = AbortSignal.any([signal, AbortSignal.timeout(AGREE_WITHIN_MS)]);
  let cause: unknown;
  while (!end.aborted) {
    try {
      const answer = await api.transaction(txid);
      // Stamps come with the archived lanes, a moment after the block.
      if (answer.status !== "received" && answer.timestamps.length > 0) return answer;
    } catch (error) {
      const isUnknown = error instanceof ApiProblem && error.code === "TRANSACTION_UNKNOWN";
      if (!isUnknown && !(error instanceof ClientError && error.code === "NODE_LATE")) throw error;
      cause = error;
    }
    await new Promise((resolve) => setTimeout(resolve, LOOKS_APART_MS));
  }
  const message = `${api.url} doesn't come to ${bytesToHex(txid)}`;
  throw new CliError("STORY_LATE", EXIT.network, message, "its log says more", cause);
}

function milliseconds(nanos: bigint): string {
  return (Number(nanos) / NANOS_IN_A_MILLISECOND).toFixed(2);
}

function rowOf({ label, node }: Payment, { height, index, time, timestamps }: TransactionAnswer, ms: number) {
  const all = timestamps.map((it) => it.timestamp).sort((a, b) => (a < b ? -1 : 1));
  const [first = 0n] = all;
  return {
    payment: label,
    node,
    height: height ?? 0,
    place: index ?? 0,
    timestamps: all.length,
    spreadMs: milliseconds((all.at(-1) ?? first) - first),
    orderedMs: time === undefined ? "" : milliseconds(time - first),
    finalMs: ms.toFixed(1),
  };
}

async function compareNodes(teller: Teller, { apis, out, signal }: Told, height: number): Promise<void> {
  const blocks = await Promise.all(apis.map((api) => blockOf(api, height, signal)));
  const roots = new Set(blocks);
  if (roots.size !== 1)
    throw disagreement(`the state roots of height ${height} differ: ${[...roots].join(", ")}`);
  const balances = await Promise.all(
    apis.map(async (api) => {
      const all = await Promise.all(PAYERS.map((it) => api.balances(teller.account(it))));
      return all.map((it) => JSON.stringify(toJson(balancesAnswer, it))).join("\n");
    }),
  );
  if (new Set(balances).size !== 1) throw disagreement("the nodes have different balances");
  const shown = await Promise.all(
    PAYERS.map(async (person) => {
      const found = (await apis[0]?.balances(teller.account(person)))?.items.find(
        (it) => it.currency === CURRENCY,
      );
      return { person, currency: CURRENCY, free: found?.balance.free ?? 0 };
    }),
  );
  out.list(["person", "currency", "free"], shown, "nobody has anything");
  out.note(
    `${apis.length} nodes agree: one order, one state root at height ${height} (${[...roots].join()}), equal balances`,
  );
}

async function blockOf(api: Api, height: number, signal: AbortSignal): Promise<string> {
  // biome-ignore lint/nursery/noUnsafeTypeAssertion: it comes from an answer, where it was judged
  const block = await api.block(height as Height, { signal });
  return bytesToHex(block.stateRoot);
}
