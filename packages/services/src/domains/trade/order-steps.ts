/** A-19: inbox entries for an order's next steps. The ledger's `nextSteps` gives their deadline and its effect. */
import { type InboxAction, NOTICE_ENDING_TERM } from "@touchmark/api";
import { describeUnitProblem } from "@touchmark/client/light";
import { formatMoney, groupDigits, otherwiseText, settlementText } from "@touchmark/client/text";
import { type Id, must } from "@touchmark/core";
import {
  acknowledgementOfUnit,
  canTakeStep,
  currencies,
  hasFailedInspection,
  isAffected,
  type NextSteps,
  nextSteps,
  type Order,
  type OrderAction,
  problemsOfOrderedUnit,
  type Settlement,
  type Unit,
  type UnitProblem,
  units,
} from "@touchmark/state";
import { entry, type InboxContext, type InboxEntry } from "../../indexer/inbox-rule.ts";

const HOW_TO_DISPUTE = "To dispute it, open the order before the deadline, and report the problem.";

/** The next steps of an open order, for the participant whose inbox it is. */
export class OrderSteps {
  readonly order: Order;
  private readonly ctx: InboxContext;
  private readonly next: NextSteps;

  constructor(ctx: InboxContext, id: Id<"ordr">, order: Order) {
    this.ctx = ctx;
    this.order = order;
    this.next = must(nextSteps(ctx, id, order, "full"), "the next steps of an open order");
  }

  can(action: OrderAction): boolean {
    return canTakeStep(this.next.steps, action, this.ctx.acting);
  }

  /** A-6: the pending outcome, while its notice runs. */
  get pending(): Settlement | undefined {
    const { otherwise } = this.next;
    return otherwise.kind === "settle" && otherwise.cause === "notice" ? otherwise.settlement : undefined;
  }

  entry(action: InboxAction): InboxEntry {
    return entry(action, this.next.until, otherwiseText(this.order, this.next.otherwise, this.money));
  }

  /** Like `entry`. During a notice, it is the one entry that announces the outcome to the participant. */
  announce(action: InboxAction): InboxEntry {
    const { ctx, order, pending } = this;
    const plain = this.entry(action);
    if (pending === undefined) return plain;

    const warned = pending.payable
      .map((id) => ({ id, ...ctx.require(units, id), problems: problemsOfOrderedUnit(ctx, id, order.terms) }))
      .filter((it) => it.problems.length > 0 || acknowledgementOfUnit(ctx, it.id, it) !== undefined);
    return {
      ...plain,
      otherwise: [
        plain.otherwise,
        ...warningTexts(ctx, warned),
        ...problemTexts(warned),
        HOW_TO_DISPUTE,
      ].join(" "),
      notice: {
        outcome: settlementText(order, pending, this.money),
        unitsWithWarnings: warned.map((it) => it.id),
        isEnding: this.next.until - ctx.now <= NOTICE_ENDING_TERM,
      },
    };
  }

  private readonly money = (amount: number): string => {
    const code = this.order.terms.currency;
    // The inbox page shows these sentences as they are.
    return formatMoney(amount, { code, decimals: this.ctx.require(currencies, code).decimals }, groupDigits);
  };
}

type WarnedUnit = Unit & { readonly id: Id<"unit">; readonly problems: readonly UnitProblem[] };

function problemTexts(warned: readonly WarnedUnit[]): string[] {
  const messages = warned.flatMap((it) => it.problems.map(describeUnitProblem));
  return [...Map.groupBy(messages, (it) => it)].map(
    ([message, { length }]) => `Warning for ${length === 1 ? "1 unit" : `${length} units`}: ${message}`,
  );
}

function warningTexts(ctx: InboxContext, warned: readonly WarnedUnit[]): string[] {
  const counts = {
    "an open recall": warned.filter((it) => isAffected(ctx, it.id, it)).length,
    "a failed inspection": warned.filter((it) => hasFailedInspection(ctx, it)).length,
    "a fault that prevents use": warned.filter((it) => it.isUnserviceable).length,
  };
  return Object.entries(counts)
    .filter(([, count]) => count > 0)
    .map(([warning, count]) => `Warning: ${count === 1 ? "1 unit has" : `${count} units have`} ${warning}.`);
}
