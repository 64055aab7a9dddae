/** Copies of the ledger from the story tests: one for each kind of timer in each status of its record. */
import { type Epoch, equalBytes, type Nanos } from "@touchmark/core";
import type { Named, StoredEntry } from "@touchmark/engine";
import { allEntries, type TimerKey } from "@touchmark/engine/testing";
import { registry } from "../../src/ledger/ledger.ts";
import { catalog } from "../../src/records/all.ts";
import { load, STORIES } from "../stories/files.ts";
import { runStory } from "../stories/run.ts";
import { Ledger, type LedgerOptions } from "../support/ledger.ts";

export interface Scene {
  /** The kind of timer, and the status of its record if it has one. */
  readonly name: string;
  readonly key: TimerKey;
  readonly timer: Named;
  /** Returns a new ledger in which the timer is pending. */
  open(options?: LedgerOptions): Ledger;
}

interface Copy {
  readonly entries: readonly StoredEntry[];
  readonly lists: ReadonlyMap<number, Uint8Array>;
  readonly now: Nanos;
  readonly epoch: Epoch;
}

function nameOf(ledger: Ledger, timer: Named): string {
  const [field, schema] = Object.entries(registry.timer(timer.kind).fields)[0] ?? [];
  const shape = schema?.shape;
  const entity = catalog.entities.find((it) => shape?.kind === "id" && it.idKind === shape.of);
  const record = entity && ledger.store.find(entity, timer[field ?? ""]);
  const hasStatus = typeof record === "object" && record !== null && "status" in record;
  return hasStatus ? `${timer.kind} ${record.status}` : timer.kind;
}

function restore({ entries, lists, now, epoch }: Copy, options: LedgerOptions): Ledger {
  const ledger = new Ledger(options);
  ledger.store.write(ledger.genesisWrites.map(({ key }) => ({ key, value: undefined })));
  ledger.store.write(entries);
  for (const [height, list] of lists) ledger.lists.set(height, list);
  ledger.now = now;
  ledger.epoch = epoch;
  ledger.restart();
  return ledger;
}

/** An earlier timer can cancel this one. For example, an order's settlement ends the offers of its units. */
function runsWhenDue({ open, key }: Scene): boolean {
  const ledger = open();
  const { receipts } = ledger.wait(key.due - ledger.now);
  return receipts.some((it) => it.kind === "timer" && equalBytes(it.id, key.id));
}

function collectScenes(): readonly Scene[] {
  const found = new Map<string, Scene>();
  const create = (options: LedgerOptions): Ledger => {
    const ledger = new Ledger(options);
    const applyBlock = ledger.block.bind(ledger);
    ledger.block = (...args) => {
      const applied = applyBlock(...args);
      for (const [key, { timer }] of ledger.store.all(registry.timerSpace)) {
        const name = nameOf(ledger, timer);
        if (found.has(name)) continue;
        const { now, epoch } = ledger;
        const copy = {
          entries: [...allEntries(catalog, ledger.store)],
          lists: new Map(ledger.lists),
          now,
          epoch,
        };
        const scene: Scene = { name, key, timer, open: (more) => restore(copy, { ...options, ...more }) };
        if (runsWhenDue(scene)) found.set(name, scene);
      }
      return applied;
    };
    return ledger;
  };
  for (const file of STORIES) runStory(load(file), load, undefined, create);
  return [...found.values()];
}

export const SCENES = collectScenes();
