import { encode, must } from "@touchmark/core";
import { allEntries } from "@touchmark/engine/testing";
import { catalog } from "../../src/records/all.ts";
import type { Ledger } from "../support/ledger.ts";
import { envelope, type Sample } from "./trial.ts";

/** Keeps one sample of each operation. It prefers few operations, then a large input, then many events. */
export class Recorder {
  readonly samples = new Map<string, Sample>();
  private readonly ranks = new Map<string, readonly number[]>();

  /** Records until the ledger restarts, which `plant` also does. */
  watch(ledger: Ledger): Ledger {
    const { engine, chain, store } = ledger;
    const apply = engine.applyBlock.bind(engine);
    engine.applyBlock = (block) => {
      const applied = apply(block);
      const receipts = applied.receipts.filter((it) => it.kind === "transaction");
      for (const [index, { body, time }] of block.transactions.entries()) {
        const { refusal, events } = must(receipts[index], "a receipt");
        if (refusal !== undefined || body instanceof Uint8Array) continue;
        const rank = [-body.ops.length, encode(envelope, body).length, events.length];
        const before = { ...block, transactions: block.transactions.slice(0, index) };
        for (const { kind } of body.ops.filter((it) => this.isBetter(it.kind, rank))) {
          const state = { entries: [...allEntries(catalog, store)], lists: new Map(ledger.lists) };
          this.samples.set(kind, { chain, ...state, block: before, time, transaction: body });
          this.ranks.set(kind, rank);
        }
      }
      return applied;
    };
    return ledger;
  }

  private isBetter(kind: string, rank: readonly number[]): boolean {
    const best = this.ranks.get(kind);
    return best === undefined || (rank.map((it, i) => it - (best[i] ?? 0)).find((it) => it !== 0) ?? 0) > 0;
  }
}

/** An optional domain's samples on the largest records. */
export interface CostDomain {
  /** The last operation that `record` sends. */
  readonly operation: string;
  record(recorder: Recorder): void;
}
