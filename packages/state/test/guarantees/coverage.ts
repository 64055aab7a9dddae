import { Lineage } from "./lineage.ts";
import { textsIn } from "./values.ts";
import type { Step, World } from "./world.ts";

/** The goods that a step names, directly or through a shipment or an order. */
function goodsOf({ accepted, events, after }: Step): string[] {
  const ids = textsIn([accepted, events]);
  for (const it of after.shipments) if (ids.has(it.id) || ids.has(it.order ?? it.id)) textsIn(it.items, ids);
  for (const { order } of accepted) textsIn(after.order(String(order))?.units, ids);
  return [...ids].filter((id) => after.goods.has(id));
}

/** Which operations have succeeded, and which ordered pairs have succeeded on the same goods or on goods from them. */
export class Coverage {
  readonly operations = new Map<string, number>();
  /** For each operation, the operations that have followed it. */
  readonly pairs = new Map<string, Set<string>>();

  has(first: string, second: string): boolean {
    return this.pairs.get(first)?.has(second) === true;
  }

  record({ steps, view }: World): void {
    const lineage = new Lineage(steps);
    const earlier: { readonly followers: Set<string>; readonly goods: ReadonlySet<string> }[] = [];
    for (const [at, step] of steps.entries()) {
      const goods = goodsOf(step);
      for (const kind of new Set(step.accepted.map((it) => it.kind))) {
        this.operations.set(kind, (this.operations.get(kind) ?? 0) + 1);
        if (goods.length === 0 || kind === "pay.cap") continue;
        for (const it of earlier) if (goods.some((id) => it.goods.has(id))) it.followers.add(kind);
        earlier.push({ followers: this.followersOf(kind), goods: lineage.containing(goods, view, at) });
      }
    }
  }

  add(other: Coverage): void {
    for (const [kind, count] of other.operations)
      this.operations.set(kind, (this.operations.get(kind) ?? 0) + count);
    for (const [first, followers] of other.pairs) for (const it of followers) this.followersOf(first).add(it);
  }

  private followersOf(kind: string): Set<string> {
    const followers = this.pairs.get(kind) ?? new Set();
    this.pairs.set(kind, followers);
    return followers;
  }
}
