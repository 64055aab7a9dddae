import { bytesToHex } from "@touchmark/core";
import type { Thread } from "../../src/engine/digital-thread.ts";
import type { Receipt } from "../../src/engine/receipt.ts";
import type { Registry } from "../../src/engine/registry.ts";
import { jobs } from "../../src/records/fabrication.ts";
import { units } from "../../src/records/units.ts";
import { type Entry, INITIAL_THREAD, threadWith } from "../support/threads.ts";
import type { WalkStore } from "./store.ts";

/** U-1, J-2: recomputes the digital thread of every unit and job from the emitted events. */
export class DigitalThreadChecker {
  private readonly registry: Registry;
  private readonly chainId: string;
  private readonly threads = new Map<string, Thread>();

  constructor(registry: Registry, chainId: string) {
    this.registry = registry;
    this.chainId = chainId;
  }

  /** Call once per block, in order. Reports stored digital threads that differ from the recomputed ones. */
  observe(receipts: readonly Receipt[], store: WalkStore): readonly string[] {
    for (const receipt of receipts) {
      const cause = receipt.kind === "timer" ? receipt.id : receipt.txid;
      for (const event of receipt.events) {
        this.add(event["unit"], { cause, event });
        if (event.kind.startsWith("job.")) this.add(event["job"], { cause, event });
      }
    }
    return this.violations(store);
  }

  private add(id: unknown, entry: Entry): void {
    if (!(id instanceof Uint8Array)) return;
    const name = bytesToHex(id);
    const before = this.threads.get(name) ?? INITIAL_THREAD;
    this.threads.set(name, threadWith(this.registry, this.chainId, before, entry));
  }

  private violations(store: WalkStore): readonly string[] {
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
