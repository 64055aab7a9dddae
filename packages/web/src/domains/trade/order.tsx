import type { InboxAction } from "@touchmark/api";
import { idToText } from "@touchmark/core";
import { isInProduction, orders } from "@touchmark/state";
import { type AnyTask, tasksIn } from "@touchmark/tasks/internal";
import { payoutTotal, showOrder } from "@touchmark/tasks/internal/trade";
import * as production from "@touchmark/tasks/production";
import * as trade from "@touchmark/tasks/trade";
import type { Describe } from "../../declarations/record-view.ts";
import { recordView } from "../../reads/read-view.tsx";
import { DesignLine } from "../../records/designs/design-image.tsx";
import { ParticipantName } from "../../records/links.tsx";
import { AmountRow, Notes, PayoutRows } from "../../records/payouts.tsx";
import { StaffActions } from "../../records/staff-actions.tsx";
import { RecordTasks } from "../../tasks/task-controls.tsx";
import { Card } from "../../ui/card.tsx";
import { Time } from "../../ui/time.tsx";
import { Conversation } from "../messages/conversation.tsx";
import { OrderDocuments } from "./order-documents.tsx";
import { OrderExport, OrderInvoice } from "./order-invoice.tsx";
import { NextStep } from "./order-next-step.tsx";
import { OrderWarnings } from "./order-outcome.tsx";
import { OrderParts } from "./order-parts.tsx";
import { OrderProcess } from "./order-process.tsx";
import { ApproveButton, PendingProposal } from "./order-proposals.tsx";
import { OrderSteps } from "./order-status.tsx";
import { OrderTimeline } from "./order-timeline.tsx";
import { isBuyerOrMaker, type OrderView, readOrderView } from "./order-view.ts";
import { ORDER_FRAME, ORDER_PAYMENT, ORDER_PROGRESS, ORDER_TASKS } from "./slots.ts";

/** The production panel and the cards of proposals and documents have their own controls for these. */
const SHOWN_ELSEWHERE: readonly InboxAction[] = [
  "order.make",
  "order.assemble",
  "order.inspect",
  "order.ship",
  "order.deliver",
  "order.receive",
  "order.approveProposal",
  "order.giveEvidence",
];

function OrderTasks({ view, added }: { readonly view: OrderView; readonly added: readonly AnyTask[] }) {
  const { id, order, units, canSkipScans } = view;
  const tasks = [...tasksIn(trade), ...added, ...tasksIn(production)].filter(
    (it) => !it.inbox?.some((action) => SHOWN_ELSEWHERE.includes(action)),
  );
  return (
    <RecordTasks
      tasks={tasks.filter((it) => canSkipScans || it !== trade.confirmOrder)}
      entity={orders}
      id={id}
      record={order}
      primary={[trade.acceptOrder, trade.ruleOnOrder]}
      choices={{ voidUnits: units.map((it) => ({ value: idToText("unit", it.id), label: it.serial })) }}
    />
  );
}

function Payment({ view }: { readonly view: OrderView }) {
  const { order, outcome, payouts, payoutNotes, expected } = view;
  // The top of the page has the amounts that replace the agreed ones.
  if (expected !== undefined) return null;
  const { currency, arbiterFee, bond } = order.terms;
  const isOpen = outcome === undefined;
  return (
    <Card
      title={isOpen ? "Agreed payment" : "Paid out"}
      description={
        isOpen
          ? "Who receives what if every unit is delivered on time."
          : "What each party received for this order in total."
      }
    >
      <dl class="amounts">
        <PayoutRows payouts={payouts} currency={currency} />
        <AmountRow isTotal label="Total" amount={payoutTotal(payouts)} currency={currency} />
        {isOpen && (
          <AmountRow
            label="Refundable deposit"
            note="held from the buyer"
            amount={arbiterFee}
            currency={currency}
          />
        )}
        {order.bond && (
          <AmountRow label="Bond" note="held from the maker" amount={bond} currency={currency} />
        )}
      </dl>
      {outcome?.kind === "settled" && <Notes notes={payoutNotes} />}
    </Card>
  );
}

export const describe: Describe<"ordr"> = async (client, id, me) => {
  const view = await readOrderView(client, id, me?.id);
  const [tasks, frames, progress, payment] = await Promise.all([
    ORDER_TASKS.load(),
    ORDER_FRAME.load(),
    ORDER_PROGRESS.render({ order: id }),
    ORDER_PAYMENT.render({ view }),
  ]);

  const { order } = view;
  const frame = frames.map((frameOf) => frameOf(view)).find((it) => it !== undefined);
  const { buyer, maker, version } = order.terms;

  return {
    // A supplier cannot open the order that its parts are for.
    ...recordView(showOrder, view, view.party === "buyer" ? {} : { parent: undefined }),
    description: (
      <>
        Ordered by <ParticipantName id={buyer} /> from <ParticipantName id={maker} /> on{" "}
        <Time value={order.placedAt} />
      </>
    ),
    top: <OrderWarnings view={view} />,
    main: (
      <>
        <Card>
          <OrderSteps view={view} />
          <NextStep view={view}>
            {view.can("approveRuling") && <ApproveButton view={view} what="ruling" />}
            <OrderTasks view={view} added={tasks.flat()} />
          </NextStep>
        </Card>
        <PendingProposal view={view} />
        {frame === undefined && <OrderProcess view={view} />}
        {order.committedAt !== undefined && progress}
        {view.parts.length > 0 && (
          <Card title="Parts" description="The order ships only when each unit has its parts.">
            <OrderParts
              order={id}
              parts={view.parts}
              canSource={view.party === "maker" && isInProduction(order)}
            />
          </Card>
        )}
        <Payment view={view} />
        <OrderInvoice view={view} />
        {payment}
        <OrderExport view={view} />
        <OrderDocuments view={view} />
      </>
    ),
    aside: (
      <Card>
        <DesignLine version={version} />
      </Card>
    ),
    history: <OrderTimeline view={view} />,
    afterHistory: (
      <>
        <StaffActions record={id} />
        <Card title="Terms">
          <Notes notes={view.termNotes} />
        </Card>
      </>
    ),
    bottom: view.party && <Conversation subject={id} others={isBuyerOrMaker(view) ? [] : [buyer, maker]} />,
    frame,
  };
};
