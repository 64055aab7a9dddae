/** Where an order from the shop stands, and the next action of the viewer. */

import { idToText } from "@touchmark/core";
import type { CancellationReason } from "@touchmark/state";
import type { AnyTask, Entries, TaskClient, TaskResult } from "@touchmark/tasks";
import * as shop from "@touchmark/tasks/internal/shop";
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
import { useClient } from "../../account/account.ts";
import { ActionButton } from "../../account/action-button.tsx";
import { Read } from "../../account/reads.tsx";
import { ProductionPanel } from "../../production/production-panel.tsx";
import { ParticipantName } from "../../records/links.tsx";
import { Money } from "../../records/money.tsx";
import { saveFile } from "../../records/save-file.ts";
import { TaskButton } from "../../tasks/task-controls.tsx";
import type { ButtonStyle } from "../../ui/button.tsx";
import { Notice } from "../../ui/notice.tsx";
import { Time } from "../../ui/time.tsx";
import { MarkMade } from "./mark-made.tsx";
import type { Delivery, PurchaseView } from "./purchase-view.ts";

interface ActionProps {
  readonly view: PurchaseView;
  readonly delivery: Delivery | undefined;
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
  left: "The maker could not use the design's file.",
  checked: "The maker cancelled the order after checking the file.",
  defaulted: "The maker did not ship in time.",
  refunded: "A technical fault stopped the order.",
};

function Ended({ view: { outcome, party, order, payouts } }: ActionProps) {
  const isBuyer = party === "buyer";
  if (outcome?.kind === "cancelled")
    return (
      <Stage title="This order was cancelled">
        {CANCELLATIONS[outcome.reason]}{" "}
        {isBuyer ? "Your money is back in your balance." : "The buyer was refunded."}
      </Stage>
    );
  const refund = payouts.reduce((sum, it) => sum + (it.purpose === "refund" ? it.amount : 0), 0);
  return (
    <Stage title="This order is complete">
      {refund > 0 ? (
        <>
          <Money amount={refund} currency={order.terms.currency} /> went back to{" "}
          {isBuyer ? "your balance" : "the buyer"}.
        </>
      ) : isBuyer ? (
        "The maker has been paid."
      ) : (
        "You have been paid."
      )}{" "}
      {isBuyer ? <a href="/units">See your products</a> : <a href="/balances">See your balance</a>}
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

function Problem({ view }: ActionProps) {
  const { status, until } = view.order;
  const deadline = until !== undefined && <Time isDate value={until} />;
  if (status === "RULED")
    return <Stage title="The arbiter has decided">The decision below takes effect by {deadline}.</Stage>;
  const actions = (
    <>
      <OrderTask view={view} task={noteOrder} variant="primary">
        Send evidence to the arbiter
      </OrderTask>
      <OrderTask view={view} task={proposeOrderChange} fixed={SETTLEMENT_ONLY} initial={{ buyerBps: "" }}>
        Propose a solution
      </OrderTask>
    </>
  );
  return (
    <Stage title="An independent arbiter is looking at this order" actions={actions}>
      A decision is due by {deadline}. The payment stays on hold until then.
    </Stage>
  );
}

function BuyerStage({ view }: ActionProps) {
  const { status, terms, purchase, until, shippedAt } = view.order;
  const maker = <ParticipantName id={terms.maker} />;
  const deadline = until !== undefined && <Time isDate value={until} />;
  const arrival = <Time isDate value={shop.arrivalTime(shippedAt ?? terms.dueAt, purchase.transitTime)} />;
  if (status === "PLACED")
    return (
      <Stage
        title={<>Waiting for {maker} to accept your order</>}
        actions={<OrderTask view={view} task={cancelOrder} />}
      >
        Your payment is on hold. You get it back if the order is not accepted by {deadline}.
      </Stage>
    );
  if (shippedAt === undefined)
    return (
      <Stage
        title={
          status === "READY" ? "Your order is made, and will ship soon" : <>{maker} is making your order</>
        }
      >
        It should arrive by {arrival}. You get your money back if it has not shipped by {deadline}.
      </Stage>
    );
  const actions = (
    <>
      {/* The confirmation lists each warning. */}
      <OrderTask
        view={view}
        task={receiveOrder}
        fixed={{ acknowledgeWarnings: "true", isCustodyOnly: [] }}
        variant="primary"
      >
        I received it
      </OrderTask>
      <OrderTask view={view} task={disputeOrder}>
        Report a problem
      </OrderTask>
    </>
  );
  return (
    <Stage
      title={status === "SHIPPED" ? "Your order is on its way" : "Is everything as you ordered it?"}
      actions={actions}
    >
      {status === "SHIPPED" && <>It should arrive by {arrival}. </>}
      If it is lost or wrong, report it by {deadline}. After that, the maker is paid.
    </Stage>
  );
}

function NewOrder({ view, delivery }: ActionProps) {
  const { acceptBy, dueAt } = view.order.terms;
  const warnings = [delivery?.price?.warning, delivery && shop.addressWarning(delivery.address)];
  const actions = (
    <>
      <OrderTask view={view} task={acceptOrder} fixed={{ licence: [] }} variant="primary" />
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

function MakerStage(props: ActionProps) {
  const { view, delivery } = props;
  const { status, terms, until } = view.order;
  if (status === "PLACED") return <NewOrder {...props} />;
  if (status === "ACCEPTED" || status === "MAKING")
    return (
      <Read
        read={(client) => shop.whyJobIsRequired(client, view.order)}
        inputs={[view.order.licence !== undefined]}
      >
        {(reason) => <Making {...props} jobReason={reason} />}
      </Read>
    );
  const missing = view.process.rows?.find((it) => it.status === "missing");
  if (status === "READY" && missing !== undefined)
    return (
      <>
        <Stage title="Finish the process">
          The design requires the step <bdi>{missing.step.name}</bdi> before you ship.
        </Stage>
        <ProductionPanel order={view.id} />
      </>
    );
  if (status === "READY")
    return (
      <Stage
        title="Ship the order"
        actions={
          <OrderTask view={view} task={shipOrder} variant="primary">
            Mark as shipped
          </OrderTask>
        }
      >
        Send the parcel to the delivery address by <Time value={terms.dueAt} />.
      </Stage>
    );
  const correction = status === "SHIPPED" && (
    <OrderTask view={view} task={shipOrder}>
      {delivery?.tracking ? "Correct the tracking details" : "Add tracking details"}
    </OrderTask>
  );
  return (
    <Stage title="Waiting for the buyer to confirm receipt" actions={correction}>
      You are paid then, or on {until !== undefined && <Time isDate value={until} />} if the buyer reports no
      problem.
    </Stage>
  );
}

export function NextAction(props: ActionProps) {
  const { order, party } = props.view;
  if (order.until === undefined) return <Ended {...props} />;
  if (order.dispute !== undefined) return <Problem {...props} />;
  return party === "buyer" ? <BuyerStage {...props} /> : <MakerStage {...props} />;
}
