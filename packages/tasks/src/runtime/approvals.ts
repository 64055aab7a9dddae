/**
 * I-22: turns a staff member's step that needs a second person into an approval request. Every step of a client that
 * acts for another participant passes through here, so tasks need no code of their own for approvals.
 *
 *   1. The step is tried as usual. Its preview or the ledger refuses it with APPROVAL_NEEDED.
 *   2. The user confirms, and signs `approval.request` with the step's operations and their highest cost.
 *   3. The task stops with APPROVAL_PENDING.
 *   4. An approver signs `approval.approve` followed by exactly those operations, which executes them.
 *   5. The user repeats the task. The step returns the approver's receipt, and the remaining steps follow.
 *
 * The run (`run.ts`) stores the request's transaction under a key of its own, beside that of the step. A repeat must
 * look there first. If it tried the step first, the operations could execute twice: once for the staff member, whose
 * limit may allow them by then, and once for the approver. The step is tried again only if the request's transaction
 * has provably failed.
 *
 * A rejected or expired request ends the run. So does a pending request of a task that uses `submitOnly`, because
 * nothing is left to resume. Without an idempotency key, repeating the task then makes a new request.
 *
 * The cost and the effects on goods come from the details of the refusal, which can be a node's unproven claim. The
 * ledger enforces the cost as an upper limit, and determines the effects itself when the operations execute.
 */

import { InputError, op, type TransactionError } from "@touchmark/client";
import { Amount, encode, type Id, idToText, Quantity, toTxid } from "@touchmark/core";
import {
  type ApprovalRequest,
  approvalRequests,
  type EffectTotal,
  GOODS_EFFECTS,
  type GoodsEffectName,
  GRANTS_MAX,
  isCurrencyCode,
  type Op,
  type Outflow,
  registry,
  requestedOperations,
} from "@touchmark/state";
import { shortId } from "./ids.ts";
import { StepReceipt } from "./receipt.ts";
import {
  APPROVAL_ENDED,
  APPROVAL_PENDING,
  approvalKeyOf,
  type BuildStep,
  needsApproval,
  type StepRequest,
} from "./run.ts";
import type { StepContext } from "./step-context.ts";
import { moneyLine } from "./summary.ts";

type Submit = (step: StepRequest) => Promise<StepReceipt>;

/** Thrown instead of signing a request again, because the step may no longer need one. */
class RequestFailed extends Error {}

/** A step whose request has been approved returns the receipt of the approver's transaction, so the task goes on. */
export async function submitForCompany(
  client: StepContext,
  step: StepRequest,
  submit: Submit,
): Promise<StepReceipt> {
  const asking = { ...step, key: approvalKeyOf(step.key) };
  if ((await step.outbox.get(asking.key)) !== undefined) {
    const build = () => Promise.reject(new RequestFailed());
    const earlier = await submit({ ...asking, build }).catch((error: unknown) =>
      error instanceof RequestFailed ? undefined : Promise.reject(error),
    );
    if (earlier !== undefined) return await requireApprovedReceipt(client, step, earlier);
  }
  let built: Awaited<ReturnType<BuildStep>> = [];
  const build = async () => {
    built = await step.build();
    return built;
  };
  try {
    return await submit({ ...step, build });
  } catch (error) {
    if (!needsApproval(error)) throw error;
    return await requireApprovedReceipt(
      client,
      step,
      await submit({ ...asking, build: () => askFor(client, built, error) }),
    );
  }
}

/** A node can misreport the cost, but the ledger lets the operations spend no more. */
export function costIn({
  details: { currency = "", amount },
}: Pick<TransactionError, "details">): Outflow | undefined {
  const value = Number(amount);
  return isCurrencyCode(currency) && Amount.is(value) ? { currency, amount: value } : undefined;
}

/** The refusal has a detail for each effect on goods, such as `writeOff: "3 pcs, 500 mg"`. */
function effectsIn({ details }: TransactionError): readonly EffectTotal[] {
  const totals = GOODS_EFFECTS.flatMap((effect) =>
    (details[effect]?.split(", ") ?? []).map((text) => {
      const [, digits, unit] = /^(\d+) (.+)$/.exec(text) ?? [];
      const quantity = Number(digits);
      return { effect, size: unit && Quantity.is(quantity) ? { quantity, unit } : undefined };
    }),
  );
  return totals.slice(0, GRANTS_MAX);
}

/** I-34: why each effect on goods needs an approval. */
const CAUSES: Readonly<Record<string, string>> = {
  transfer: "This passes on more goods without an order than you may alone",
  outsideDelivery: "This moves more goods to or from outside partners than you may alone",
  writeOff: "This adjusts the stock by more than you may alone today",
  consumption:
    "No approved bill of materials covers this use of material. A bill that staff entered covers later batches once it is approved on the part's page",
  downgrade: "This lowers the value of more goods than you may alone",
  warning: "This can put a warning on goods, which you may not do alone",
} satisfies Record<GoodsEffectName, string>;

async function askFor(
  client: StepContext,
  built: Awaited<ReturnType<BuildStep>>,
  refusal: TransactionError,
): Promise<Op> {
  const cost = costIn(refusal);
  const cause =
    CAUSES[refusal.details["effect"] ?? ""] ??
    (cost === undefined ? "Your role cannot do this alone" : "This is more than you can do alone");
  await client.confirm({
    title: "Ask for approval",
    lines:
      cost === undefined
        ? []
        : [await moneyLine(client, "The company pays or gives up", cost.amount, cost.currency)],
    notes: [`${cause}. It takes effect when an approver agrees.`],
  });
  const ops = [typeof built === "function" ? await built() : built].flat();
  return op("approval.request", {
    operations: encode(requestedOperations(registry), ops),
    cost,
    effects: effectsIn(refusal),
  });
}

async function requireApprovedReceipt(
  client: StepContext,
  step: StepRequest,
  requested: StepReceipt,
): Promise<StepReceipt> {
  const id = requested.event("approval.requested").approval;
  const request = await client.require(approvalRequests, id);
  if (request.status === "APPROVED" && request.decision !== undefined) {
    return await StepReceipt.read(client.api, client.light, toTxid(request.decision.txid));
  }
  throw notApproved(client, step, id, request);
}

function notApproved(
  client: StepContext,
  { isOnly }: StepRequest,
  id: Id<"aprq">,
  { status, until }: ApprovalRequest,
): InputError {
  const name = `the request ${shortId("aprq", id)}`;
  if (status === "PENDING" && client.now() <= until) {
    return new InputError(
      `${name} waits for an approver`,
      `It takes effect when it is approved.${isOnly ? "" : " Then start again with the same details, to finish the remaining steps."}`,
      APPROVAL_PENDING,
      {
        fix: { task: "participant.approval.approve", record: idToText("aprq", id), by: "An approver" },
      },
    );
  }
  const outcome = status === "REJECTED" ? "was rejected" : "has expired";
  return new InputError(`${name} ${outcome}`, "Start again to make a new request.", APPROVAL_ENDED);
}
