/** Where an order from the shop stands, and the next action of the viewer. */

import { type Id, idToText } from "@touchmark/core";
import type { CancellationReason, NextSteps } from "@touchmark/state";
import type { AnyTask, Entries, TaskClient, TaskResult } from "@touchmark/tasks";
import { readOrderProduction } from "@touchmark/tasks/internal/production";
import * as shop from "@touchmark/tasks/internal/shop";
import { payoutTotal } from "@touchmark/tasks/internal/trade";
import { findBlankSeals } from "@touchmark/tasks/internal/units";
import {
  acceptOrder,
  cancelOrder,
  disputeOrder,
  leaveOrder,
  noteOrder,
  proposeOrderChange,
  receiveOrder,
  rejectOrder,
  shipOrder,
} from "@touchmark/tasks/trade";
import { Download } from "lucide-preact";
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { useClient } from "../../../account/account.ts";
import { ActionButton } from "../../../account/action-button.tsx";
import { chipsInReach } from "../../../account/chips.ts";
import { Read } from "../../../account/reads.tsx";
import { ParticipantName } from "../../../records/links.tsx";
import { Money } from "../../../records/money.tsx";
import { saveFile } from "../../../records/save-file.ts";
import { TaskButton } from "../../../tasks/task-controls.tsx";
import type { ButtonStyle } from "../../../ui/button.tsx";
import { Notice } from "../../../ui/notice.tsx";
import { Time } from "../../../ui/time.tsx";
import { ProductionPanel } from "../../production/production-panel.tsx";
import { settledNotice } from "../../trade/order-next-step.tsx";
import { PendingOutcome } from "../../trade/order-outcome.tsx";
import { ApproveButton } from "../../trade/order-proposals.tsx";
import { AttachSeals } from "../../units/seal-actions.tsx";
import { MarkMade } from "./mark-made.tsx";
import type { Delivery, PurchaseView } from "./purchase-view.ts";

interface ActionProps {
  readonly view: PurchaseView;
  readonly delivery: Delivery | undefined;
}

interface OpenProps extends ActionProps {
  readonly next: NextSteps;
}

interface StageProps {
  readonly title: ComponentChildren;
  readonly actions?: ComponentChildren;
  readonly children: ComponentChildren;
}

function Stage({ title, actions, children }: StageProps) {
  return (
    <>
      <div class="stack-tight">
        <h2>{title}</h2>
        <p class="muted">{children}</p>
      </div>
      {actions && <div class="row purchase-actions">{actions}</div>}
    </>
  );
}

interface OrderTaskProps extends ButtonStyle {
  readonly view: PurchaseView;
  readonly task: AnyTask;
  readonly fixed?: Entries;
  readonly initial?: Entries;
  readonly onDone?: (report: TaskResult) => void;
}

function OrderTask({ view, fixed, ...props }: OrderTaskProps) {
  return (
    <TaskButton
      {...props}
      fixed={{ ...fixed, order: idToText("ordr", view.id) }}
      currency={view.order.terms.currency}
    />
  );
}

const CANCELLATIONS: Readonly<Record<CancellationReason, string>> = {
  declined: "The maker did not take the order.",
  withdrawn: "The order was cancelled before the maker accepted it.",
  unanswered: "The maker did not answer in time.",
  agreed: "Both sides agreed to cancel the order.",
  checked: "The maker cancelled the order after checking the file.",
  refunded: "A technical fault stopped the order.",
};

function Ended({ view: { outcome, party, order, payouts } }: ActionProps) {
  const isBuyer = party === "buyer";
  if (outcome?.kind === "cancelled") {
    return (
      <Stage title="This order was cancelled">
        {CANCELLATIONS[outcome.reason]}{" "}
        {isBuyer ? "Your money is back in your balance." : "The buyer was refunded."}
      </Stage>
    );
  }

  if (outcome === undefined) return null;
  const refund = payoutTotal(
    payouts.filter((it) => it.purpose === "refund" || it.purpose === "early refund"),
  );
  const isPaid = outcome.units > 0;

  return (
    <Stage title={settledNotice(order, outcome).title}>
      {isBuyer ? "The maker has" : "You have"} {isPaid ? "been" : "not been"} paid.{" "}
      {refund > 0 && (
        <>
          <Money amount={refund} currency={order.terms.currency} /> went back to{" "}
          {isBuyer ? "your balance" : "the buyer"}.{" "}
        </>
      )}
      {outcome.forfeited > 0 && (
        <>
          {isBuyer ? "You" : "The buyer"} also got{" "}
          <Money amount={outcome.forfeited} currency={order.terms.currency} /> from{" "}
          {isBuyer ? "the maker's" : "your"} deposit.{" "}
        </>
      )}
      {isBuyer && isPaid ? <a href="/units">See your products</a> : <a href="/balances">See your balance</a>}
    </Stage>
  );
}

/** A disputed order can only be settled, so the form leaves out amendments and cancellation. */
const SETTLEMENT_ONLY = {
  quantity: [],
  unitPrice: [],
  dueIn: [],
  lateMax: [],
  inspectionFee: [],
  isCancellation: [],
} satisfies Partial<Record<keyof typeof proposeOrderChange.input, []>>;

/** The buttons of an order that has shipped or is overdue. */
function Responses({ view }: ActionProps) {
  const { can, order } = view;
  const canReceive = order.dispute === undefined && (can("receive") || can("confirm"));
  return (
    <>
      {canReceive && (
        // The confirmation lists each warning.
        <OrderTask
          view={view}
          task={receiveOrder}
          fixed={{ acknowledgeWarnings: "true", isCustodyOnly: [] }}
          variant="primary"
        >
          I received it
        </OrderTask>
      )}
      {can("dispute") && (
        <OrderTask view={view} task={disputeOrder}>
          Report a problem
        </OrderTask>
      )}
      {can("approveRuling") && <ApproveButton view={view} what="ruling" />}
      {can("giveEvidence") && order.ruling === undefined && (
        <OrderTask view={view} task={noteOrder} variant="primary">
          Send evidence to the arbiter
        </OrderTask>
      )}
      {can("settle") && order.dispute !== undefined && (
        <OrderTask view={view} task={proposeOrderChange} fixed={SETTLEMENT_ONLY} initial={{ buyerBps: "" }}>
          Propose a solution
        </OrderTask>
      )}
    </>
  );
}

function outcomeTitle({ order: { status, shippedAt }, party }: PurchaseView): string {
  const isBuyer = party === "buyer";
  if (status === "RULED") return "The arbiter has decided";
  if (status === "DISPUTED") return "An independent arbiter is looking at this order";
  if (status === "DELIVERED") {
    return isBuyer ? "Is everything as you ordered it?" : "The buyer has received the order";
  }
  if (shippedAt === undefined) {
    return isBuyer ? "Your order was not shipped in time" : "You did not ship this order in time";
  }
  return isBuyer ? "Has your order arrived?" : "The buyer has not confirmed receipt";
}

/** What follows the deadline of an order that is being made or is on its way. A late order's notice says it instead. */
function AfterDeadline({
  view,
  next: { otherwise, until },
  condition,
}: OpenProps & { readonly condition: string }) {
  if (otherwise.kind !== "overdue" || view.lateNotes.length > 0) return null;
  const isPaid = otherwise.settlement.payable.length > 0;
  const forBuyer = isPaid ? "the maker is paid" : "you get your money back";
  const forMaker = isPaid ? "you are paid" : "the buyer is refunded";
  const result = view.party === "buyer" ? forBuyer : forMaker;
  return (
    <>
      If {condition} by <Time isDate value={until} />, both sides get a last period to report a problem. If
      nobody does, {result}.
    </>
  );
}

function BuyerStage(props: OpenProps) {
  const { view, next } = props;
  const { status, terms, purchase, shippedAt } = view.order;
  const maker = <ParticipantName id={terms.maker} />;
  const deadline = <Time isDate value={next.until} />;
  const arrival = <Time isDate value={shop.arrivalTime(shippedAt ?? terms.dueAt, purchase.transitTime)} />;

  if (status === "PLACED") {
    return (
      <Stage
        title={<>Waiting for {maker} to accept your order</>}
        actions={<OrderTask view={view} task={cancelOrder} />}
      >
        Your payment is on hold. You get it back if the order is not accepted by {deadline}.
      </Stage>
    );
  }

  if (shippedAt === undefined && view.lateNotes.length > 0) {
    return <Stage title={<>{maker} has not shipped your order yet</>}>Your payment is still on hold.</Stage>;
  }

  if (shippedAt === undefined) {
    return (
      <Stage
        title={
          status === "READY" ? "Your order is made, and will ship soon" : <>{maker} is making your order</>
        }
      >
        It should arrive by {arrival}. <AfterDeadline {...props} condition="it has not shipped" />
      </Stage>
    );
  }

  return (
    <Stage title="Your order is on its way" actions={<Responses {...props} />}>
      It should arrive by {arrival}. If it is lost or wrong, report a problem.{" "}
      <AfterDeadline {...props} condition="you have not answered" />
    </Stage>
  );
}

function NewOrder({ view, delivery }: ActionProps) {
  const { acceptBy, dueAt } = view.order.terms;
  const warnings = [delivery?.price?.warning, delivery && shop.addressWarning(delivery.address)];
  const actions = (
    <>
      <OrderTask view={view} task={acceptOrder} variant="primary" />
      <OrderTask view={view} task={rejectOrder} />
    </>
  );
  return (
    <>
      {warnings.map((it) => it && <Notice tone="warning">{it}</Notice>)}
      <Stage title="You have a new order" actions={actions}>
        The buyer has paid{delivery?.price && !delivery.price.warning && " the price on your rate card"}.
        Accept by <Time value={acceptBy} />, and ship by <Time value={dueAt} />.
      </Stage>
    </>
  );
}

function Making({ view, jobReason }: ActionProps & { readonly jobReason: string | undefined }) {
  const { id, order } = view;

  const download = async (client: TaskClient) => {
    const { file, name } = await shop.orderedFile(client, id, await shop.readOrderedPart(client, id, order));
    await client.confirmNow({
      title: `Download ${name}`,
      lines: [],
      notes: ["The file is decrypted in this browser. Its owner can see that you asked for it."],
    });
    await saveFile(client, file, name);
  };

  const [fileCheck, setFileCheck] = useState<TaskResult>();
  const usesJob = jobReason !== undefined || order.jobs.length > 0;
  const mayLeave = shop.mayLeavePurchase(order, useClient());

  const actions = (
    <>
      {!usesJob && <MarkMade view={view} />}
      <ActionButton icon={Download} title="Download the file" success="Downloaded the file." run={download}>
        Download the file
      </ActionButton>
      <OrderTask view={view} task={shop.checkPurchaseFile} onDone={setFileCheck} />
      {mayLeave && <OrderTask view={view} task={leaveOrder} variant="quiet" />}
    </>
  );

  return (
    <>
      <Stage title="Make the order" actions={actions}>
        Ship it by <Time value={order.terms.dueAt} />.{" "}
        {jobReason !== undefined && `It needs a job on a registered machine, because ${jobReason}. `}
        {mayLeave && order.purchase.checkUntil !== undefined && (
          <>
            If the file is not as stated, you can cancel until <Time value={order.purchase.checkUntil} />.
          </>
        )}
      </Stage>
      {fileCheck && (
        <Notice tone={fileCheck.fields["isPriceCovered"] ? "success" : "warning"}>{fileCheck.message}</Notice>
      )}
      {usesJob && <ProductionPanel order={id} />}
    </>
  );
}

/** The units without a seal, and whether the maker has a blank seal for each. */
async function readUnsealed(client: TaskClient, order: Id<"ordr">) {
  const units = (await readOrderProduction(client, order)).units.filter((it) => it.seals.length === 0);
  const blanks = await findBlankSeals(client, await chipsInReach(), units.length);
  return { units, canSeal: units.length > 0 && blanks.length === units.length };
}

function Made({ view }: Pick<ActionProps, "view">) {
  const missing = view.process.rows?.find((it) => it.status === "missing")?.step;
  if (missing !== undefined && missing.by !== "seal") {
    return (
      <>
        <Stage title="Finish the process">
          The design requires the step <bdi>{missing.name}</bdi> before you ship.
        </Stage>
        <ProductionPanel order={view.id} />
      </>
    );
  }
  const ship = (label: string, variant?: "primary") => (
    <OrderTask view={view} task={shipOrder} variant={variant}>
      {label}
    </OrderTask>
  );
  return (
    <Read live read={(client) => readUnsealed(client, view.id)}>
      {({ units, canSeal }) =>
        canSeal || (missing !== undefined && units.length > 0) ? (
          <Stage
            title="Seal the order"
            actions={
              <>
                <AttachSeals variant="primary" units={units} />
                {missing === undefined && ship("Ship without a seal")}
              </>
            }
          >
            {missing !== undefined && "The design requires a seal. "}
            The seal's chip lets the buyer check that the item is genuine.
          </Stage>
        ) : (
          <Stage title="Ship the order" actions={ship("Mark as shipped", "primary")}>
            Send the parcel to the delivery address by <Time value={view.order.terms.dueAt} />.
          </Stage>
        )
      }
    </Read>
  );
}

function MakerStage(props: OpenProps) {
  const { view, delivery } = props;
  const { status } = view.order;
  if (status === "PLACED") return <NewOrder {...props} />;
  if (status === "ACCEPTED" || status === "MAKING") {
    return (
      <Read
        read={(client) => shop.whyJobIsRequired(client, view.order)}
        inputs={[view.order.licence !== undefined]}
      >
        {(reason) => <Making {...props} jobReason={reason} />}
      </Read>
    );
  }
  if (status === "READY") return <Made view={view} />;

  const actions = (
    <>
      <OrderTask view={view} task={shipOrder}>
        {delivery?.tracking ? "Correct the tracking details" : "Add tracking details"}
      </OrderTask>
      <Responses {...props} />
    </>
  );
  return (
    <Stage title="Waiting for the buyer to confirm receipt" actions={actions}>
      <AfterDeadline {...props} condition="the buyer has not answered" />
    </Stage>
  );
}

export function NextAction(props: ActionProps) {
  const { view } = props;
  const { nextSteps: next, expected, party } = view;
  if (next === undefined) return <Ended {...props} />;
  if (expected === undefined) {
    return party === "buyer" ? <BuyerStage {...props} next={next} /> : <MakerStage {...props} next={next} />;
  }
  return (
    <>
      <h2>{outcomeTitle(view)}</h2>
      <PendingOutcome isShop view={view} next={next} expected={expected} />
      <div class="row purchase-actions">
        <Responses {...props} />
      </div>
    </>
  );
}
