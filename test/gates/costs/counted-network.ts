/** Four validators in virtual time, which count their work. */
import { setImmediate as nextTurn } from "node:timers/promises";
import { Replica } from "@touchmark/consensus";
import {
  addNanos,
  Duration,
  Height,
  type Id,
  MILLISECOND,
  MINUTE,
  must,
  portableHasher,
} from "@touchmark/core";
import type { ExecutedBlock } from "@touchmark/node/execution/chain-store";
import { PageFiles } from "@touchmark/node/storage/page-files";
import { type PreparedCommit, SegmentWriter } from "@touchmark/node/storage/wal/segment-writer";
import { Wal } from "@touchmark/node/storage/wal/wal";
import {
  envelopeSchema,
  keys,
  type Op,
  type Receipt,
  registry,
  signTransaction,
  viewOf,
} from "@touchmark/state";
import { expect, onTestFinished, vi } from "vitest";
import { count, countLedgerWork, onCall, workOf } from "../../../packages/state/test/costs/work-counts.ts";
import { genesisBodyOf, genesisBytesOf, VALIDATORS } from "../../../packages/state/test/support/genesis.ts";
import { keyOf, signerOf } from "../../../packages/state/test/support/parties.ts";
import { CountedValidator, clock, PARAMS } from "./counted-validator.ts";

/** Enough event loop iterations for the WAL and the executor to finish before virtual time advances. */
const TURNS_PER_TIMER = 20;
/** Enough virtual time for a submission to become final, and for the validators to become idle. */
const SUBMISSION_MS = 200;

export type Submission = readonly [by: string, ...ops: Op[]];

function countNodeWork(): void {
  onCall(Replica.prototype, "step", () => count("Replica steps"));
  onCall(Wal.prototype, "append", () => count("WAL records"));
  onCall(SegmentWriter.prototype, "write", ({ sectors }: PreparedCommit) => {
    count("WAL synced writes");
    count("WAL synced writes, bytes", sectors.length);
  });
  onCall(PageFiles.prototype, "read", () => count("Tree pages read"));
  onCall(PageFiles.prototype, "append", (page: Uint32Array) => {
    count("Tree pages written");
    count("Tree pages written, bytes", page.byteLength);
  });
}

export class CountedNetwork {
  private readonly validators: CountedValidator[] = [];
  private readonly receipts: Receipt[] = [];
  private readonly envelope = envelopeSchema(registry);

  /** The network has the participants of the ledger's tests, and stops when the test ends. */
  static async start(): Promise<CountedNetwork> {
    const now = Number(genesisBodyOf().time / MILLISECOND);
    vi.useFakeTimers({ now, toFake: ["setTimeout", "clearTimeout", "Date", "hrtime", "performance"] });
    onTestFinished(() => void vi.useRealTimers());
    countLedgerWork();
    countNodeWork();
    const [network, genesis] = [new CountedNetwork(), genesisBytesOf()];
    const { validators, receipts } = network;
    for (const name of VALIDATORS) {
      const signer = signerOf(`validator of ${name}`);
      onCall(signer, "sign", () => count("Signatures made"));
      validators.push(await CountedValidator.open(genesis, signer, validators));
    }
    onCall(network.entry.executor.store, "append", ({ applied }: ExecutedBlock) =>
      receipts.push(...applied.receipts.filter((it) => it.kind === "transaction")),
    );
    for (const { loop } of validators) {
      onTestFinished(() => loop.stop());
      loop.start({ records: [], stateHeight: Height.min, observeOnly: false });
    }
    await network.advance(SUBMISSION_MS);
    return network;
  }

  get chainId(): string {
    return this.entry.executor.start.chain.chainId;
  }

  idOf(name: string): Id<"acct"> {
    const record = viewOf(this.entry.executor.store.state.store).get(keys, keyOf(name));
    return must(record?.kind === "participant" ? record.id : undefined, name);
  }

  async advance(ms: number): Promise<void> {
    let isOver = false;
    setTimeout(() => {
      isOver = true;
    }, ms);
    for (;;) {
      for (let turn = 0; turn < TURNS_PER_TIMER; turn++) await nextTurn();
      if (isOver) return;
      vi.advanceTimersToNextTimer();
    }
  }

  /** Submits the transactions together, expects them to succeed and be final, and returns the first receipt. */
  async submit(...submissions: readonly Submission[]): Promise<Receipt> {
    const bodies = submissions.map(([by, ...ops], index) => {
      // L-4: a sender's timestamps must differ.
      const at = addNanos(clock.now(), Duration.of(BigInt(index)));
      const body = { chainId: this.chainId, for: undefined, at, validUntil: addNanos(at, MINUTE), ops };
      // This hasher is not counted, so the client's work is left out.
      return signTransaction(this.envelope, portableHasher, signerOf(by), body);
    });
    void this.entry.mempool.submit(bodies);
    await this.advance(SUBMISSION_MS);
    const receipts = this.receipts.splice(0);
    expect(receipts.map((it) => it.refusal ?? "ok")).toEqual(bodies.map(() => "ok"));
    const { height } = this.entry.executor.store;
    for (const { executor, loop } of this.validators) {
      expect(loop.peerHeights.ownHeight).toBe(height);
      count("Transactions", receipts.length);
      executor.store.flushWithTree();
    }
    return must(receipts[0], "a receipt");
  }

  /** Starts just after a round of pings, so that they do not move between measurements. */
  async measure(action: () => Promise<unknown>): Promise<ReadonlyMap<string, number>> {
    const elapsed = clock.now() - this.entry.executor.start.genesis.time;
    const untilPing = PARAMS.pingInterval - (elapsed % PARAMS.pingInterval);
    await this.advance(Number(untilPing / MILLISECOND) + SUBMISSION_MS);
    return await workOf(action);
  }

  private get entry(): CountedValidator {
    return must(this.validators[0], "a validator");
  }
}
