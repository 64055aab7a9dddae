/** Compares the estimated cost of an import with the company's limits (L-9, L-55, L-56, L-100). */
import { budgetWaitText, InputError } from "@touchmark/client";
import { formatSize } from "@touchmark/client/text";
import { DAY, must, SECOND } from "@touchmark/core";
import {
  allowanceOf,
  budgetLevel,
  CLIENT_LEVEL_MAX,
  importAllowanceOf,
  limitOf,
  payerOf,
  QUOTA_PERIOD,
  stateUsage,
  storageLimitOf,
  usageOf,
} from "@touchmark/state";
import { suggest, type TaskClient, withProvenState } from "@touchmark/tasks/internal";
import { type Change, sizeOf } from "./changes.ts";

/** L-55: a transaction's fixed charge with four validators, and the factor for events and state. */
const TRANSACTION_BYTES = 6_144;
const INDEX_FACTOR = 8;
const SECONDS_PER_DAY = Number(DAY / SECOND);

type Amounts = Readonly<Record<"budgetBytes" | "stateBytes" | "quotaUnits" | "openObjects", number>>;
export type Needs = Amounts & { readonly transactions: number };
export type Available = Amounts & {
  readonly dailyBudgetBytes: number;
  /** The rest of the import allowance, which pays before the budget does. */
  readonly allowanceBytes: number;
};

export function needsOf(packed: readonly (readonly Change[])[]): Needs {
  const changes = packed.flat();
  const total = (of: (change: Change) => number) => Math.ceil(changes.reduce((sum, it) => sum + of(it), 0));
  const bytes = total(sizeOf);
  const transactions = packed.length + total((it) => it.cost.files ?? 0);
  const stateBytes = bytes + total((it) => it.cost.stateBytes);
  const indexed = stateBytes + total((it) => it.cost.eventBytes);
  return {
    transactions,
    budgetBytes: bytes + transactions * TRANSACTION_BYTES + INDEX_FACTOR * indexed,
    stateBytes,
    quotaUnits: total((it) => it.cost.quotaUnits),
    openObjects: total((it) => it.cost.openObjects ?? 0),
  };
}

/** `budgetBytes` is negative while the budget is overdrawn. */
export async function readAvailable(client: TaskClient): Promise<Available> {
  const company = await client.me();
  const sender = await client.publicKey();
  return await withProvenState(
    client,
    (state) => {
      // A member of staff pays with its own budget, but the state and the objects are the company's.
      const payer = payerOf(state, sender) ?? { account: company, by: "key" };
      const { account } = payer;
      const budget = must(allowanceOf(state, payer, sender).regular.at(-1), "the key's budget");
      const secondsLeft = Number((CLIENT_LEVEL_MAX - budgetLevel(state, budget, client.now())) / SECOND);
      const { used, left } = importAllowanceOf(state, company, client.now());
      const freeObjects =
        limitOf(state, company, "openObjectsMax") + used.objects - usageOf(state, company).openObjects;
      return {
        allowanceBytes: left.bytes,
        budgetBytes: Math.floor((budget.bytesPerDay * secondsLeft) / SECONDS_PER_DAY),
        dailyBudgetBytes: budget.bytesPerDay,
        stateBytes: Math.max(
          0,
          storageLimitOf(state, company, "stateQuotaMiB") -
            (state.get(stateUsage, { account: company }) ?? 0),
        ),
        quotaUnits: limitOf(state, account, "quotaOps"),
        // The allowance covers objects only after the transaction that opened them.
        openObjects: freeObjects > 0 ? freeObjects + left.objects : 0,
      };
    },
    { isDenialAbsent: true },
  );
}

/** One labelled line for each limit. */
export function describeNeeds(needs: Needs, available: Available): Readonly<Record<string, string>> {
  const covered = Math.min(needs.budgetBytes, available.allowanceBytes);
  const budgetBytes = needs.budgetBytes - covered;
  const waitSeconds = Math.ceil(
    ((budgetBytes - available.budgetBytes) * SECONDS_PER_DAY) / available.dailyBudgetBytes,
  );
  const wait =
    waitSeconds > 0 && needs.transactions > 0
      ? `, so the import waits up to ${budgetWaitText(waitSeconds)}, unless you request higher limits`
      : "";
  const budget = `${formatSize(Math.max(0, available.budgetBytes))} now and ${formatSize(available.dailyBudgetBytes)} a day`;
  return {
    Transactions: `${needs.transactions}`,
    ...(covered > 0 && {
      "Import allowance": `about ${formatSize(covered)}; you have ${formatSize(available.allowanceBytes)} left`,
    }),
    "Storage budget": `${budgetBytes === 0 ? "none" : `about ${formatSize(budgetBytes)}`}; you have ${budget}${wait}`,
    "State quota": `about ${formatSize(needs.stateBytes)}; you have ${formatSize(available.stateBytes)} left`,
    "Rate quota": `about ${needs.quotaUnits} units; you have ${available.quotaUnits} every ${QUOTA_PERIOD / SECOND} seconds`,
    "Open objects": `${needs.openObjects}; you have ${available.openObjects} left`,
  };
}

/** Throws if the import exceeds a limit that does not refill. */
export function requireAvailable(needs: Needs, available: Available): void {
  const lacksObjects = needs.openObjects > available.openObjects;
  if (!lacksObjects && needs.stateBytes <= available.stateBytes) return;
  const lines = Object.entries(describeNeeds(needs, available)).map((it) => it.join(": "));
  throw new InputError(
    `the import exceeds your ${lacksObjects ? "limit of open objects" : "state quota"}, so nothing was imported`,
    [...lines, "Import fewer rows, or request higher limits."].join("\n"),
    lacksObjects ? "TOO_MANY_OPEN" : "STATE_QUOTA",
    { fix: suggest("governance.request-limits") },
  );
}
