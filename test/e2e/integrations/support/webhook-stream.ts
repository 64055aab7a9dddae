/** A stream of payments to a webhook, with outages of the node, the server and the receiver. */
import { once } from "node:events";
import { createServer } from "node:http";
import { text } from "node:stream/consumers";
import { op } from "@touchmark/client";
import { Amount, must } from "@touchmark/core";
import { Webhook } from "standardwebhooks";
import { expect, onTestFinished } from "vitest";
import { headerTexts } from "../../../../packages/integrations/test/webhooks/headers.ts";
import type { TestDevnet } from "../../../support/devnet.ts";
import { claimPorts } from "../../../support/ports.ts";
import { textAt, valueAt } from "../../../support/unknown-values.ts";
import { type Ending, eventually } from "./command.ts";
import { TestServer } from "./server.ts";

const OUTAGES = 3;
const PAYMENTS_PER_TRANSACTION_MAX = 50;

interface Received {
  readonly id: unknown;
  readonly message: unknown;
}

/** Verifies each message with the reference library. A message that fails verification is never acknowledged. */
async function startReceiver(port: number, secret: string) {
  const verifier = new Webhook(secret);
  const receiver = { received: [] as Received[], isDown: false };
  const server = createServer((request, response) => {
    text(request)
      .then((body) => {
        if (receiver.isDown) throw new Error("the receiver is down");
        const message = verifier.verify(body, headerTexts(request.headers));
        receiver.received.push({ id: request.headers["webhook-id"], message });
        response.writeHead(204).end();
      })
      .catch(() => response.destroy());
  });
  await once(server.listen(port, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return receiver;
}

async function pay({ actors }: TestDevnet, amounts: readonly number[]): Promise<void> {
  const to = actors.account("mia");
  for (let at = 0; at < amounts.length; at += PAYMENTS_PER_TRANSACTION_MAX) {
    const ops = amounts
      .slice(at, at + PAYMENTS_PER_TRANSACTION_MAX)
      .map((it) => op("pay.transfer", { to, currency: "EUR", amount: Amount.of(it) }));
    await (await actors.once("cy", crypto.randomUUID())).submit("payments", at, () => ops);
  }
}

export async function expectOrderedDelivery(devnet: TestDevnet, perOutage: number, ending: Ending) {
  const port = (await claimPorts()) + 1;
  const origin = `http://127.0.0.1:${port}`;
  const server = await TestServer.create(devnet, "mia", `webhooks:\n  allowed-origins: [${origin}]`);
  onTestFinished(() => server.close());
  const { secret } = JSON.parse(await server.run(`webhook add ${origin} --event pay.transferred --json`));
  const receiver = await startReceiver(port, secret);
  await server.start(ending);
  // The amounts repeat with a period that is prime, so a missing or swapped event changes the sequence.
  const amounts = Array.from({ length: OUTAGES * perOutage }, (_, at) => 1 + (at % 7));
  const payPart = (part: number) => pay(devnet, amounts.slice(part * perOutage, (part + 1) * perOutage));

  receiver.isDown = true;
  await payPart(0);
  await eventually(() => expect(server.output).toMatch(/is retrying event/));
  receiver.isDown = false;
  await eventually(() => expect(receiver.received).not.toEqual([]));
  await server.stop();
  await payPart(1);
  await server.start(ending);
  server.network.cut();
  await payPart(2);
  await eventually(() => expect(server.output).toMatch(/ledger events: .*Retrying/));
  server.network.restore();
  await eventually(async () => {
    const status = JSON.parse(await server.run("webhook list --json"));
    expect(status).toMatchObject({ status: "active", delivered: amounts.length });
  });

  const { received } = receiver;
  // Only the message that was in flight when the server stopped can be repeated.
  const distinct = received.filter((it, at) => it.id !== received[at - 1]?.id);
  expect(received.length - distinct.length).toBeLessThanOrEqual(1);
  expect(new Set(distinct.map((it) => it.id)).size).toBe(amounts.length);
  expect(distinct.map((it) => valueAt(it.message, "data", "amount"))).toEqual(amounts);
  const cursors = distinct.map((it) => must(textAt(it.message, "ledger", "cursor"), "the cursor"));
  expect(cursors).toEqual(cursors.toSorted((a, b) => a.localeCompare(b, "en", { numeric: true })));
}
