import { bytesToHex } from "@touchmark/core";
import type { Registry } from "@touchmark/engine";
import type { DecodedStore } from "@touchmark/engine/testing";
import { jobs } from "../../src/records/fabrication.ts";
import { units } from "../../src/records/units.ts";
import type { Thread } from "../../src/shared/digital-thread/running-hash.ts";
import {
  type Block,
  type Entry,
  entriesOf,
  INITIAL_THREAD,
  type ThreadChain,
  threadWith,
} from "../support/threads.ts";
import { secretAt } from "./secrets.ts";

/** U-1, J-2: recomputes the digital thread of every unit and job from the emitted events. */
export class DigitalThreadChecker {
  private readonly registry: Registry;
  private chain: ThreadChain;
  private readonly threads = new Map<string, Thread>();

  constructor(registry: Registry, chain: ThreadChain) {
    this.registry = registry;
    this.chain = chain;
  }

  /** Call once per block, in order. Reports stored digital threads that differ from the recomputed ones. */
  observe(block: Block, store: DecodedStore): readonly string[] {
    const { chainId } = this.chain;
    this.chain = { chainId, secret: secretAt(chainId, store, block.height) };
    for (const entry of entriesOf([block])) {
      const { event } = entry;
      this.add(event["unit"], entry);
      if (event.kind.startsWith("job.")) this.add(event["job"], entry);
    }
    return this.violations(store);
  }

  private add(id: unknown, entry: Entry): void {
    if (!(id instanceof Uint8Array)) return;
    const name = bytesToHex(id);
    const before = this.threads.get(name) ?? INITIAL_THREAD;
    this.threads.set(name, threadWith(this.registry, this.chain, before, entry));
  }

  private violations(store: DecodedStore): readonly string[] {
    const entries = [...store.all(units), ...store.all(jobs)];
    return entries.flatMap(([id, { head, seq }]) => {
      const recomputed = this.threads.get(bytesToHex(id)) ?? INITIAL_THREAD;
      if (recomputed.seq === seq && bytesToHex(recomputed.head) === bytesToHex(head)) return [];
      return [
        `digital thread of ${bytesToHex(id)} does not match its events: ${seq} recorded, ${recomputed.seq} emitted`,
      ];
    });
  }
}
