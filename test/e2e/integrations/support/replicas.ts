/** Two replica processes on PostgreSQL, which are killed while clients send and repeat payments. */

import { readVerifiedEvents } from "@touchmark/client/light";
import { must } from "@touchmark/core";
import { fund } from "@touchmark/devnet";
import { balances } from "@touchmark/state";
import { expect, onTestFinished, vi } from "vitest";
import type { TestDevnet } from "../../../support/devnet.ts";
import { checkedText } from "../../../support/http-responses.ts";
import { TestServer } from "./server.ts";

const CLIENTS = 12;
const WAIT = { timeout: 300_000, interval: 100 };

const euros = (cents: number) => (cents / 100).toFixed(2);
const sum = (amounts: readonly number[]) => amounts.reduce((a, b) => a + b, 0);
const isLimited = (cents: number) => cents % 4 === 0;

/** The proven balance of the payee, in cents. */
export async function balanceOfBen({ actors }: TestDevnet): Promise<number> {
  const key = { account: actors.account("ben"), currency: "EUR" };
  return (await (await actors.as("ben")).get(balances, key))?.free ?? 0;
}

export async function startReplicas(devnet: TestDevnet, databaseUrl: string) {
  const config = `history: none\ndatabase-url: ${databaseUrl}\n`;
  const primary = await TestServer.create(devnet, "mia", config);
  onTestFinished(() => primary.close());
  const another = async (more: string) => {
    const key = `key-file: ${primary.dataDirectory}.key\n`;
    const server = await TestServer.withoutInit(devnet, "mia", config + key + more);
    onTestFinished(() => server.close());
    return server;
  };
  const secondary = await another("secondary: true");
  await Promise.all([primary.start("kill"), secondary.start("kill")]);
  return { primary, secondary, another };
}

/** The amounts of the transfers after a height, up to and including one of `last` cents. */
async function transfersUpTo(devnet: TestDevnet, height: number, last: number): Promise<number[]> {
  const { apis, trusted } = (await devnet.actors.as("ben")).options;
  const amounts: number[] = [];
  const feed = readVerifiedEvents({ apis, trusted, from: `${height + 1}.0`, onWithheld: () => undefined });
  for await (const { event } of feed) {
    if (event.kind === "pay.transferred") amounts.push(Number(event["amount"]));
    if (amounts.at(-1) === last) break;
  }
  return amounts;
}

/** Each payment has its own amount, and the ledger would accept it twice. Its events therefore show any duplicate. */
export async function expectEachWriteOnce(
  devnet: TestDevnet,
  replicas: readonly [TestServer, TestServer],
  { writes, kills }: { readonly writes: number; readonly kills: number },
): Promise<void> {
  const amounts = Array.from({ length: writes }, (_, at) => at + 1);
  const replica = (turn: number) => must(replicas[turn % 2], "a replica");
  await fund(devnet.actors, ["mia"], 2 * sum(amounts));
  // The limit has no spare cent, so a retry that is counted twice would fail a payment.
  const limit = euros(sum(amounts.filter(isLimited)));
  const limited = await replica(0).run(`key create shop --scope tasks:write --limit ${limit}`);
  const unlimited = await replica(1).run("key create erp --scope tasks:write");
  const before = await balanceOfBen(devnet);
  const { header } = await (await devnet.actors.as("ben")).light.readHead();

  /** Like a client behind a load balancer, it repeats the request until it has a final response. */
  const pay = (cents: number, first: number) => {
    let turn = first;
    return vi.waitFor(async () => {
      const response = await fetch(`${replica(turn++).url}/v1/tasks/pay/transfer`, {
        method: "POST",
        headers: {
          authorization: `Bearer ${isLimited(cents) ? limited : unlimited}`,
          "content-type": "application/json",
          "idempotency-key": `payment-${cents}`,
        },
        body: JSON.stringify({ to: "ben", amount: euros(cents) }),
      });
      const { id, status, code, result, transactions } = JSON.parse(await checkedText("POST", response));
      expect(["running", 503]).not.toContain(status);
      return { id, status, code, result, transactions };
    }, WAIT);
  };
  const work = async (unpaid: number[]) => {
    for (let cents = unpaid.shift(); cents !== undefined; cents = unpaid.shift()) {
      const [first, concurrent] = await Promise.all([pay(cents, 0), pay(cents, 1)]);
      expect(first).toMatchObject({
        status: "succeeded",
        code: undefined,
        transactions: [first.result?.txid],
      });
      expect([concurrent, await pay(cents, cents)]).toEqual([first, first]);
    }
  };
  const queue = [...amounts];
  for (let round = 0; round < kills; round++) {
    const victim = replica(round);
    const batch = queue.splice(0, Math.ceil(writes / kills));
    // The replica dies after it has stored a transaction, and before it learns the outcome.
    const sent = victim.network.cutAt("POST /v1/transactions", { isDelivered: round % 3 !== 2 });
    const finished = Promise.all(Array.from({ length: CLIENTS }, () => work(batch)));
    // The other replica could take every request of the round.
    await Promise.race([sent, finished]);
    await victim.stop();
    victim.network.restore();
    await Promise.all([victim.start("kill"), finished]);
  }
  expect(await pay(4 * writes, 0)).toMatchObject({ status: 403, code: "SPENDING_LIMIT" });
  const last = 4 * writes + 1;
  expect(await pay(last, 0)).toMatchObject({ status: "succeeded" });
  const transfers = await transfersUpTo(devnet, header.height, last);
  expect(transfers.toSorted((a, b) => a - b)).toEqual([...amounts, last]);
  expect(await balanceOfBen(devnet)).toBe(before + sum(transfers));
}
