/**
 * The payments demo. It sends concurrent payments through all nodes, then checks that every node has the
 * same order, state root and balances.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { balancesResponse } from "@touchmark/api";
import { type Api, ApiError } from "@touchmark/client";
import { Amount, bytesToHex, Height, type Txid, toJson } from "@touchmark/core";
import { transferMoney } from "@touchmark/tasks/payments";
import { type Demo, formatCents, itemOf, mismatchError, type Row } from "../demos/demo.ts";
import { CURRENCY, type Devnet, metricsUrl } from "../devnet-home.ts";
import { DevnetError } from "../errors.ts";
import { fund } from "../faucet.ts";
import { BUSY_HOST_TIMEOUT_MS } from "../node-api.ts";

const PAYERS = ["alice", "bob", "carol", "dave"];
const ROUNDS = 3;
const MINTED = 100_000;
const POLL_INTERVAL_MS = 50;
const TIMESTAMP_POLLS_MAX = 40;

interface Payment {
  readonly txid: Txid;
  readonly node: number;
  readonly label: string;
  /** How long the sender waited for a proven result. */
  readonly ms: number;
}

export async function runPaymentsDemo(demo: Demo): Promise<void> {
  const { out, actors } = demo;
  const { devnet } = actors;
  out.note("", "== Payments ==", `A bank issues ${formatCents(MINTED)} each to ${PAYERS.join(", ")}.`);
  await fund(actors, PAYERS, MINTED);
  out.note(
    `They send ${ROUNDS * PAYERS.length} payments at the same time, through different nodes. The agreed order:`,
    "",
  );
  const before = await readStageTimes(devnet);
  const payments = await sendPayments(demo);
  const rows = await Promise.all(payments.map((it) => describePayment(demo, it)));
  rows.sort((a, b) => a.height - b.height || a.index - b.index);
  out.list(Object.keys(rows[0] ?? {}), rows, "No payments.");
  out.note(
    "",
    "Each validator timestamps a payment on arrival, and those timestamps decide the order.",
    "spreadMs is the time from the first timestamp to the last. orderedMs is the time from the first to the consensus timestamp.",
    "provenMs is how long the sender took to check its balance, pay and verify the result.",
  );

  const stages = stageRows(before, await readStageTimes(devnet));
  out.note("", "Mean time per payment in each stage, in milliseconds:", "");
  out.list(Object.keys(stages[0] ?? {}), stages, "No measurements.");
  await compareNodes(demo, Height.of(Math.max(...rows.map((it) => it.height))));
}

function sendPayments({ actors, apis }: Demo): Promise<readonly Payment[]> {
  const send = async (round: number, from: string, i: number): Promise<Payment> => {
    const to = PAYERS[(i + round + 1) % PAYERS.length] ?? from;
    const node = (i + round) % apis.length;
    const client = await actors.as(from, node);
    const start = performance.now();
    const amount = Amount.of(100 * (round + 1) + i);
    const { txid } = await transferMoney(client, { currency: CURRENCY, to: actors.account(to), amount });
    return { txid, node, label: `${from} to ${to}`, ms: performance.now() - start };
  };
  const rounds = Array.from({ length: ROUNDS }, (_, round) => PAYERS.map((from, i) => send(round, from, i)));
  return Promise.all(rounds.flat());
}

/** Checks that every node gives the payment the same position and time, and returns its table row. */
async function describePayment({ apis, actors }: Demo, { txid, node, label, ms }: Payment) {
  const responses = await Promise.all(apis.map((api) => waitForExecution(api, txid, actors.signal)));
  const positions = new Set(responses.map((it) => `${it.status} ${it.height} ${it.index} ${it.time}`));
  const [response] = responses;
  if (response === undefined || positions.size !== 1) {
    throw mismatchError(`the nodes disagree on the position of ${label}: ${[...positions].join(" | ")}`);
  }

  const timestamps = response.timestamps.map((it) => it.timestamp).sort((a, b) => (a < b ? -1 : 1));
  const [first = 0n] = timestamps;
  const sinceFirst = (time: bigint = first) => (Number(time - first) / 1_000_000).toFixed(2);
  return {
    payment: label,
    node,
    height: response.height ?? 0,
    index: response.index ?? 0,
    timestamps: timestamps.length,
    spreadMs: sinceFirst(timestamps.at(-1)),
    orderedMs: sinceFirst(response.time),
    provenMs: ms.toFixed(1),
  };
}

async function waitForExecution(api: Api, txid: Txid, signal: AbortSignal) {
  const deadline = AbortSignal.any([signal, AbortSignal.timeout(BUSY_HOST_TIMEOUT_MS)]);
  let cause: unknown;
  let polls = 0;
  while (!deadline.aborted) {
    try {
      const response = await api.transaction(txid);
      // A node stores the validators' timestamps shortly after the block. A consensus fork may have none.
      const isExecuted = response.status !== "received";
      if (isExecuted && (response.timestamps.length > 0 || ++polls > TIMESTAMP_POLLS_MAX)) return response;
    } catch (error) {
      if (!(error instanceof ApiError && error.code === "TRANSACTION_NOT_FOUND")) throw error;
      cause = error;
    }
    await sleep(POLL_INTERVAL_MS);
  }
  const message = `${api.url} did not execute transaction ${bytesToHex(txid)} in time`;
  throw new DevnetError("DEMO_TIMEOUT", message, "See that node's log.", cause);
}

async function compareNodes({ apis, out, actors }: Demo, height: Height): Promise<void> {
  const { signal } = actors;
  const blocks = await Promise.all(apis.map((api) => api.block(height, { signal })));
  const roots = [...new Set(blocks.map((it) => bytesToHex(it.stateRoot)))];
  if (roots.length !== 1) {
    throw mismatchError(`the state roots at height ${height} differ: ${roots.join(", ")}`);
  }

  const rows: Row[] = [];
  for (const account of PAYERS) {
    const responses = await Promise.all(apis.map((api) => api.balances(actors.account(account))));
    if (new Set(responses.map((it) => JSON.stringify(toJson(balancesResponse, it)))).size !== 1) {
      throw mismatchError(`the nodes disagree on the balance of ${account}`);
    }
    const free = itemOf(responses).items.find((it) => it.currency === CURRENCY)?.balance.free;
    rows.push({ account, balance: formatCents(free ?? 0) });
  }

  out.note("");
  out.list(["account", "balance"], rows, "No balances.");
  out.note(
    "",
    `All ${apis.length} nodes agree on the order, the balances and the state root at height ${height}:`,
  );
  out.note(`  ${roots.join()}`);
}

/** The stages that a transaction passes through in a node, each with a description for the table. */
const STAGES = {
  arrive: "timestamp it",
  verify: "verify its signature",
  sight: "store and broadcast the timestamp",
  cut: "include it in a proposed block",
  agree: "commit the block",
  execute: "execute the block",
  durable: "write the results to disk",
  announce: "sign the new state and notify the sender",
};

const LINE = /^touchmark_stage_seconds_(sum|count)\{stage="([a-z]+)"\} (\S+)$/gm;

/** A node's metrics for each stage: the total time spent and the number of transactions. */
type StageMetrics = ReadonlyMap<string, number>;

async function scrape(url: string): Promise<StageMetrics> {
  const response = await fetch(url);
  const text = await response.text();
  return new Map(
    [...text.matchAll(LINE)].map(([, series, stage, value]) => [`${stage} ${series}`, Number(value)]),
  );
}

function readStageTimes(devnet: Devnet): Promise<readonly StageMetrics[]> {
  const nodes = Array.from({ length: devnet.validators }, (_, at) => at);
  return Promise.all(nodes.map((at) => scrape(metricsUrl(devnet, at))));
}

/** The mean time per transaction in each stage between two scrapes, in milliseconds. */
function stageRows(before: readonly StageMetrics[], after: readonly StageMetrics[]) {
  return Object.entries(STAGES).map(([stage, task]) => {
    const nodes = after.map((metrics, at): readonly [string, string] => {
      const delta = (series: string): number =>
        (metrics.get(`${stage} ${series}`) ?? 0) - (before[at]?.get(`${stage} ${series}`) ?? 0);
      const count = delta("count");
      return [`node ${at}`, count === 0 ? "" : ((delta("sum") / count) * 1_000).toFixed(2)];
    });
    return { stage, ...Object.fromEntries(nodes), "time to": task };
  });
}
