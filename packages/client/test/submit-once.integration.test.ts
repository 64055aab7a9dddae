import { Amount, Duration, ID_BYTES, Nanos, Prng, portableHasher, toId, utf8ToBytes } from "@touchmark/core";
import { keyFromSeed, signerOf } from "@touchmark/light";
import { afterEach, expect, test } from "vitest";
import { Api } from "../src/http/api.ts";
import type { Fetch } from "../src/http/light-api.ts";
import { Submitter } from "../src/submission/submit.ts";
import { type Outbox, type OutboxEntry, submitOnce } from "../src/submission/submit-once.ts";
import { op, TransactionBuilder } from "../src/submission/transaction.ts";
import { FakeLedger, FakeNode } from "./fake-nodes.ts";

const nodes: FakeNode[] = [];

afterEach(async () => {
  await Promise.all(nodes.splice(0).map((it) => it.stop()));
});

const ACCOUNT = toId("acct", portableHasher.sha256(utf8ToBytes("a")).slice(0, ID_BYTES));

/** Simulates a process that is killed just before or after its n-th step. Its disk survives. */
class CrashingProcess {
  /** Rejects when the process is killed. */
  readonly killed: Promise<never>;
  private stepsLeft: number;
  private outcome: (reason: Error) => void = () => undefined;

  constructor(steps: number) {
    this.stepsLeft = steps;
    this.killed = new Promise((_, fail) => {
      this.outcome = fail;
    });
  }

  async step<T>(action: () => Promise<T>): Promise<T> {
    await this.checkpoint();
    const done = await action();
    await this.checkpoint();
    return done;
  }

  /** Once killed, returns a promise that never settles, so that no further code runs. */
  private checkpoint(): Promise<void> {
    if (this.stepsLeft-- > 0) return Promise.resolve();
    this.outcome(new Error("killed"));
    return new Promise(() => undefined);
  }
}

test.each([1, 2, 3])(
  "N-124 a client that is killed and restarted at any step pays exactly once (seed %i)",
  async (seed) => {
    const prng = new Prng(seed);
    const ledger = new FakeLedger(prng.fork("ledger"));
    nodes.push(...[0, 1].map((i) => new FakeNode(ledger, prng.fork(`node ${i}`), 0.3)));
    await Promise.all(nodes.map((it) => it.start()));
    const disk = new Map<string, OutboxEntry>();
    const signer = signerOf(keyFromSeed(new Uint8Array(32).fill(seed)));
    const payment = op("pay.transfer", { to: ACCOUNT, currency: "EUR", amount: Amount.of(5) });

    const runUntilKilled = async (name: string, steps: number): Promise<string> => {
      const client = new CrashingProcess(steps);
      const crashingFetch: Fetch = (url, init) => client.step(() => fetch(url, init));
      const apis = nodes.map(
        (it) => new Api({ url: it.url, fetch: crashingFetch, timeoutMs: 60, waitTimeoutMs: 60 }),
      );
      const outbox: Outbox = {
        get: (key) => client.step(() => Promise.resolve(disk.get(key))),
        replace: (key, _, entry) => client.step(() => Promise.resolve(disk.set(key, entry).has(key))),
      };
      const retryTimer = {
        sleep: () =>
          client.step(async () => {
            ledger.tick();
            await new Promise<void>((resolve) => setImmediate(resolve));
          }),
        random: () => prng.fraction(),
      };
      const sign = () => {
        const now = () => Nanos.of(ledger.horizon);
        const validFor = Duration.of(240_000_000_000n);
        const chainId = "story-0011223344556677";
        return Promise.resolve(new TransactionBuilder({ chainId, signer, validFor, now }).build(payment));
      };
      const services = { outbox, submitter: new Submitter({ apis, retryTimer }) };
      return await Promise.race([
        submitOnce(services, { key: name, ops: [payment], sign }).then((it) => it.kind),
        client.killed,
      ]);
    };

    for (let steps = 0; steps < 12; steps++) {
      const before = [...ledger.executed.values()].reduce((sum, it) => sum + it, 0);
      const name = `invoice ${steps}`;
      await runUntilKilled(name, steps).catch(() => undefined);
      ledger.tick(prng.between(0, 60));
      await runUntilKilled(name, prng.between(0, 12)).catch(() => undefined);
      let outcome = "";
      for (let i = 0; outcome !== "ok" && i < 20; i++)
        outcome = await runUntilKilled(name, Number.MAX_SAFE_INTEGER);
      ledger.tick(1_000);
      const after = [...ledger.executed.values()].reduce((sum, it) => sum + it, 0);
      expect({ steps, outcome, paid: after - before }).toEqual({ steps, outcome: "ok", paid: 1 });
    }
  },
);
