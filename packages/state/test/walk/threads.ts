import { bytesToHex } from "@touchmark/core";
import type { Thread } from "../../src/engine/digital-thread.ts";
import type { Receipt } from "../../src/engine/receipt.ts";
import type { Registry } from "../../src/engine/registry.ts";
import { jobs } from "../../src/records/fabrication.ts";
import { units } from "../../src/records/units.ts";
import { type Entry, INITIAL_THREAD, threadWith } from "../support/threads.ts";
import type { WalkStore } from "./store.ts";

/** U-1, J-2: the threads of all units and jobs once more, from the events that everybody gets. */
export class Threads {
  private readonly registry: Registry;
  private readonly chainId: string;
  private readonly threads = new Map<string, Thread>();

  constructor(registry: Registry, chainId: string) {
    this.registry = registry;
    this.chainId = chainId;
  }

  /** Each block once, in order: which leaves say otherwise than its events, and those before. */
  note(receipts: readonly Receipt[], store: WalkStore): readonly string[] {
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
    const leaves = [...store.all(units), ...store.all(jobs)];
    return leaves.flatMap(([id, { head, seq }]) => {
      const told = this.threads.get(bytesToHex(id)) ?? INITIAL_THREAD;
      if (told.seq === seq && bytesToHex(told.head) === bytesToHex(head)) return [];
      return [`${bytesToHex(id)} has ${seq} events, and ${told.seq} were told; or they are others`];
    });
  }
}
