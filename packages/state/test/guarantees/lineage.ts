/** The oracles' model of which goods contain which, and of who produced them. It follows the history, not the ledger's links. */
import type { View } from "./observe.ts";
import { textsIn } from "./values.ts";
import { eventsOf, type LedgerEvent, type Step } from "./world.ts";

interface Flow {
  readonly to: string;
  /** The index of the step that recorded it. */
  readonly at: number;
}

export class Lineage {
  private readonly flows = new Map<string, Flow[]>();
  /** The company that brought each lot or unit into existence. Splitting, merging and converting do not count. */
  private readonly producers = new Map<string, string>();
  /** The latest batch with each label. Nobody can tell two batches with the same label apart. */
  private readonly labels = new Map<string, string>();

  constructor(steps: readonly Step[]) {
    for (const [at, step] of steps.entries()) {
      for (const event of step.events) this.follow(event, step, at);
      for (const { kind, job, batch, added } of step.accepted) {
        if (kind !== "job.amend") continue;
        const units = eventsOf(steps, "unit.made").filter(
          (it) => it.job === job && this.producers.has(it.unit),
        );
        for (const output of typeof batch === "string" ? [batch] : units.map((it) => it.unit))
          for (const lot of textsIn(added)) this.add(lot, output, at);
      }
    }
  }

  private add(from: string, to: string | undefined, at: number): void {
    if (to !== undefined && to !== from) this.flows.set(from, [...(this.flows.get(from) ?? []), { to, at }]);
  }

  private follow(event: LedgerEvent, step: Step, at: number): void {
    switch (event.kind) {
      case "lot.registered":
        this.producers.set(event.lot, event.owner);
        break;
      case "lot.split":
        this.add(event.lot, event.part, at);
        break;
      case "lot.movedInto":
      case "lot.restored":
      case "lot.found":
      case "piece.converted":
      case "delivery.reduced":
        this.add(event.lot, event.into, at);
        break;
      case "shipment.itemReceived":
        this.add(event.goods.id, event.lot, at);
        break;
      case "unit.recycled":
        for (const lot of event.lots) this.add(event.unit, lot, at);
        break;
      case "batch.made":
      case "unit.made": {
        const id = event.kind === "batch.made" ? event.lot : event.unit;
        if (step.events.some((it) => it.kind === "piece.converted" && it.into === id)) break;
        this.producers.set(id, event.maker);
        if (event.kind === "batch.made" && event.number !== "") {
          const label = [event.maker, event.version, event.number].join();
          this.add(this.labels.get(label) ?? id, id, at);
          this.labels.set(label, id);
        }
        for (const source of [event.version, event.job ?? id]) this.add(source, id, at);
        for (const it of step.events)
          if (it.kind === "lot.consumed" && it.job === event.job && it.quantity > 0) this.add(it.lot, id, at);
        break;
      }
      default:
    }
  }

  /** The sources, the goods that took material from them from step `since` on, and the assemblies that hold those now. */
  containing(sources: readonly string[], view: View, since = 0): Set<string> {
    const found = new Set(sources);
    for (const id of found) for (const { to, at } of this.flows.get(id) ?? []) if (at >= since) found.add(to);
    for (const id of found) found.add(view.goods.get(id)?.assembly ?? id);
    return found;
  }

  producedBy(company: string): string[] {
    return [...this.producers].flatMap(([id, producer]) => (producer === company ? id : []));
  }
}
