/**
 * BM-1 to BM-4: an independent model of bills, installed parts and open sub-orders. It is built from operations and
 * events, never from the state, and checks every level of an assembly where the ledger checks one.
 */
import type { Receipt } from "../../../../src/engine/receipt.ts";
import type { Named } from "../../../../src/engine/registry.ts";
import type { Op } from "../../../../src/modules/all.ts";
import type { BillLines } from "../../../../src/records/bills.ts";
import { show } from "../encoding.ts";

const CODES = ["BILL_TOO_LARGE", "NOT_IN_BILL", "PARTS_ALREADY_ORDERED", "SUBASSEMBLY_INCOMPLETE"];

interface Deal {
  readonly version: string;
  readonly quantity: number;
  readonly parent: string | undefined;
  readonly isOpen: boolean;
}

interface ModelUnit {
  readonly version: string;
  readonly order: string;
  parent?: string | undefined;
  /** Undefined after a concession, which needs two parties. */
  hasFailed: boolean | undefined;
}

export class BillModel {
  /** Each bill as a list that repeats a version for its quantity. */
  private readonly bills = new Map<string, readonly string[]>();
  /** Orders, RFQs and offers. */
  private readonly deals = new Map<string, Deal>();
  private readonly units = new Map<string, ModelUnit>();

  /** Returns the violations. Only a transaction's first operation sees the state that the model has. */
  observe({ refusal, events }: Receipt, ops: readonly Named[]): readonly string[] {
    const all = ops as readonly Op[];
    const [first] = all;
    const violations: string[] = [];
    if (first !== undefined && (refusal === undefined || refusal.opIndex !== undefined)) {
      const code = refusal?.opIndex === 0 ? refusal.code : undefined;
      const expected = this.expectedRefusal(first);
      const isWrong = code === undefined ? expected !== undefined : CODES.includes(code) && code !== expected;
      if (isWrong && expected !== "unknown")
        violations.push(`${first.kind}: got ${code ?? "success"}, expected ${expected ?? "success"}`);
    }
    if (refusal === undefined) this.follow(all, events);
    return violations;
  }

  private expectedRefusal(op: Op): string | undefined {
    if (op.kind === "design.register" || op.kind === "design.revise")
      return expand(op.bill).length > 16 ? "BILL_TOO_LARGE" : undefined;
    if (op.kind === "order.place" || op.kind === "rfq.publish")
      return this.subOrderRefusal(op.parent, show(op.agreement.version), op.agreement.quantity);
    if (op.kind === "offer.take")
      return this.subOrderRefusal(op.parent, this.deals.get(show(op.offer))?.version, op.quantity);
    if (op.kind === "unit.install" && this.bills.has(this.units.get(show(op.into))?.version ?? ""))
      return this.partsRefusal([show(op.unit)], "SUBASSEMBLY_INCOMPLETE");
    // It removes and installs several parts in turn. The invariants check the result.
    if (op.kind === "service.record") return "unknown";
    if (op.kind !== "order.ship") return undefined;
    const made = [...this.units].filter(([, it]) => it.order === show(op.order)).map(([id]) => id);
    return this.partsRefusal(made, "RELEASE_UNMET");
  }

  private subOrderRefusal(id: Uint8Array | undefined, version: string | undefined, quantity: number) {
    const parent = id && this.deals.get(show(id));
    if (parent === undefined) return undefined;
    const needed =
      (this.bills.get(parent.version) ?? []).filter((it) => it === version).length * parent.quantity;
    if (needed === 0) return "NOT_IN_BILL";
    const open = [...this.deals.values()].filter(
      (it) => it.isOpen && it.parent === show(id) && it.version === version,
    );
    return open.reduce((sum, it) => sum + it.quantity, quantity) > needed
      ? "PARTS_ALREADY_ORDERED"
      : undefined;
  }

  private partsRefusal(ids: readonly string[], code: string): string | undefined {
    let result: string | undefined;
    for (const id of ids) {
      const bill = this.bills.get(this.units.get(id)?.version ?? "");
      if (bill === undefined) continue;
      const parts = [...this.units].filter(([, it]) => it.parent === id);
      const versions = parts.map(([, it]) => it.version);
      const below = this.partsRefusal(
        parts.map(([part]) => part),
        code,
      );
      if (versions.sort().join() !== bill.toSorted().join() || below === code) return code;
      if (parts.some(([, it]) => it.hasFailed === true)) return code;
      if (below !== undefined || parts.some(([, it]) => it.hasFailed === undefined)) result = "unknown";
    }
    return result;
  }

  private follow(ops: readonly Op[], events: readonly Named[]): void {
    const registrations = ops.filter((it) => it.kind === "design.register" || it.kind === "design.revise");
    const placements = ops.filter((it) => it.kind === "order.place" || it.kind === "offer.take");
    const requests = ops.filter((it) => it.kind === "rfq.publish");
    for (const event of events) {
      const deal = (parent: string | undefined) => ({
        version: show(event["version"]),
        quantity: Number(event["quantity"]),
        parent,
        isOpen: true,
      });
      const parentOf = (op: { readonly parent?: Uint8Array | undefined } | undefined) =>
        op?.parent && show(op.parent);
      if (event.kind === "design.registered") {
        const bill = expand(registrations.shift()?.bill);
        if (bill.length > 0) this.bills.set(show(event["version"]), bill);
      } else if (event.kind === "offer.published") this.deals.set(show(event["offer"]), deal(undefined));
      else if (event.kind === "rfq.published")
        this.deals.set(show(event["rfq"]), deal(parentOf(requests.shift())));
      else if (event.kind === "order.placed") {
        const award = events.find(
          (it) => it.kind === "rfq.bidEnded" && show(it["order"]) === show(event["order"]),
        );
        const parent = award ? this.deals.get(show(award["rfq"]))?.parent : parentOf(placements.shift());
        this.deals.set(show(event["order"]), deal(parent));
      } else if (/^(?:order|rfq)\./.test(event.kind)) this.followDeal(event);
      else this.followUnit(event);
    }
  }

  private followDeal(event: Named): void {
    const id = show(event[event.kind.startsWith("rfq.") ? "rfq" : "order"]);
    const deal = this.deals.get(id);
    if (deal === undefined) return;
    if (event.kind === "order.amended") this.deals.set(id, { ...deal, quantity: Number(event["quantity"]) });
    if (event.kind.endsWith(".statusChanged"))
      this.deals.set(id, { ...deal, isOpen: event["until"] !== undefined });
  }

  private followUnit(event: Named): void {
    const id = show(event["unit"]);
    if (event.kind === "unit.made")
      this.units.set(id, { version: show(event["version"]), order: show(event["order"]), hasFailed: false });
    const unit = this.units.get(id);
    if (unit === undefined) return;
    if (event.kind === "unit.installed") unit.parent = show(event["into"]);
    if (event.kind === "unit.removed") unit.parent = undefined;
    if (event.kind === "job.inspected") unit.hasFailed = event["verdict"] === "FAIL";
    if (event.kind === "unit.reworked") unit.hasFailed = false;
    if (event.kind === "unit.conceded") unit.hasFailed = undefined;
    if (event.kind === "unit.scrapped") this.units.delete(id);
  }
}

/** The walk's installed lines are exact, and have no substitutes. */
function expand(lines: BillLines = []): readonly string[] {
  return lines.flatMap(({ item, max, isInstalled }) =>
    isInstalled && item.kind === "version" ? new Array<string>(max).fill(show(item.version)) : [],
  );
}
