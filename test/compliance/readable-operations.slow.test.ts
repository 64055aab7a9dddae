/** Describes the operations of the recorded chains in the state before their block. */
import { globSync } from "node:fs";
import { join } from "node:path";
import { Api, op } from "@touchmark/client";
import { Amount, encode, type Id, isRejection, must, Quantity, toId } from "@touchmark/core";
import {
  decodeTransaction,
  designVersions,
  envelopeSchema,
  type Keyspace,
  type MemoryStore,
  publicLots,
  registry,
  requestedOperations,
  viewOf,
} from "@touchmark/state";
import { summaryLines, TaskClient } from "@touchmark/tasks/internal";
import { describeOperations } from "@touchmark/tasks/internal/operations";
import { expect, test } from "vitest";
import { readRecording, replayOf } from "../../packages/state/test/replay/recording.ts";
import { PORTS } from "../../packages/state/test/support/ledger.ts";
import { UNUSED_TRUST } from "../support/fuzz/target.ts";
import { toOp } from "../support/operations.ts";
import { bareIds, bareQuantities } from "../support/readable.ts";

const FIXTURES = join(import.meta.dirname, "../../packages/state/test/replay/fixtures");
const CHAINS = globSync("*.br", { cwd: FIXTURES }).sort();
const SAMPLES_PER_KIND = 6;
/** The walks reach most operations. This fails if they stop doing so. */
const COVERED_SHARE_MIN = 0.6;
const DENIED = { type: "about:blank", title: "Denied", status: 403, code: "FORBIDDEN", detail: "Denied" };

/** Reads a store directly. It has no files, and is denied the keyspaces in `denied`. */
class StoreClient extends TaskClient {
  readonly denied = new Set<unknown>();
  private readonly ledger: MemoryStore;

  constructor(ledger: MemoryStore) {
    const fetch = () =>
      Promise.resolve(
        Response.json(DENIED, {
          status: DENIED.status,
          headers: { "content-type": "application/problem+json" },
        }),
      );
    super({ apis: [new Api({ url: "http://127.0.0.1:1", fetch })], trusted: UNUSED_TRUST });
    this.ledger = ledger;
  }

  override async get<K, V>(space: Keyspace<K, V>, key: K): Promise<V | undefined> {
    if (this.denied.has(space)) await this.api.status();
    return viewOf(this.ledger).get(space, key);
  }

  override getMany<K, V>(space: Keyspace<K, V>, keys: readonly K[]) {
    return Promise.all(keys.map((it) => this.get(space, it)));
  }

  override me(): Promise<Id<"acct">> {
    return Promise.resolve(toId("acct", new Uint8Array(20)));
  }
}

/** The first operation of each transaction. A walk draws it from the state before its block. */
function* operationsIn(chain: string) {
  const { ledger, blocks } = replayOf(readRecording(join(FIXTURES, chain)));
  const [client, envelope] = [new StoreClient(ledger.store), envelopeSchema(registry)];
  for (const block of blocks) {
    const applied = ledger.engine.applyBlock(block);
    const receipts = applied.receipts.filter((it) => it.kind !== "timer");
    for (const [at, { body }] of block.transactions.entries()) {
      const transaction = decodeTransaction(envelope, PORTS.hasher, body);
      const operation = isRejection(transaction) ? undefined : transaction.ops.map(toOp)[0];
      if (operation !== undefined) yield { client, operation, isValid: receipts[at]?.refusal === undefined };
    }
    ledger.state.write(applied);
  }
}

test("every recorded operation shows units and names, and a refused one can still be described", async () => {
  const samples = new Map<string, number>();
  const problems: string[] = [];
  for (const chain of CHAINS)
    for (const { client, operation, isValid } of operationsIn(chain)) {
      const key = `${operation.kind} ${isValid}`;
      samples.set(key, (samples.get(key) ?? 0) + 1);
      if (must(samples.get(key), "a count") > SAMPLES_PER_KIND) continue;
      const ops = [operation];
      const described = await describeOperations(client, ops);
      // The ledger does not check the operations inside a request.
      if (!isValid || operation.kind === "approval.request") continue;
      const found = [...bareQuantities(described, ops), ...(await bareIds(client, described, ops))];
      problems.push(...found.map((it) => `${operation.kind}: ${it}`));
    }
  expect(problems).toEqual([]);
  const covered = registry.operations.filter((it) => samples.has(`${it.name} true`));
  expect(covered.length / registry.operations.length).toBeGreaterThan(COVERED_SHARE_MIN);
}, 120_000);

function despatchedLot() {
  for (const chain of CHAINS)
    for (const { client, operation, isValid } of operationsIn(chain)) {
      const item = isValid && operation.kind === "shipment.despatch" ? operation.items[0] : undefined;
      if (item?.kind === "lot") return { client, lot: item.lot };
    }
  throw new Error("no recorded chain despatches a lot");
}

test("neither a requester's text nor a node's denial makes a request look like another", async () => {
  const { client, lot } = despatchedLot();
  const quantity = Quantity.of(44_900_000);
  const loss = op("lot.lose", { lot, quantity, reason: "Spilt\nQuantity: 1 g\u202e" });
  const operations = encode(requestedOperations(registry), [loss]);
  const describe = async () =>
    (await describeOperations(client, [op("approval.request", { operations, cost: undefined })])).flatMap(
      summaryLines,
    );

  expect(await describe()).toContain("Reason: Spilt\ufffdQuantity: 1 g\ufffd");
  client.denied.add(publicLots);
  const denied = (await describe()).join("\n");
  expect(denied).toContain("Write off 44900000 (unknown unit)");
  expect(denied).toContain("a unit or a currency is unknown");
});

function createdPurchase() {
  for (const chain of CHAINS) {
    for (const { client, operation, isValid } of operationsIn(chain)) {
      if (isValid && operation.kind === "purchase.create") return { client, operation };
    }
  }
  throw new Error("no recorded chain creates a purchase order");
}

test("a price is not shown per piece if the node denies the record that gives its unit", async () => {
  const { client, operation } = createdPurchase();
  const price = { amount: Amount.of(1_250), per: 1_000_000, vatBps: undefined };
  const priced = { ...operation, lines: operation.lines.map((it) => ({ ...it, price })) };
  client.denied.add(designVersions);

  const denied = (await describeOperations(client, [priced])).flatMap(summaryLines).join("\n");
  expect(denied).toMatch(/price 12\.50\s\w+ per 1000000 \(unknown unit\) incl\. VAT/);
  expect(denied).toContain("a unit or a currency is unknown");
});
