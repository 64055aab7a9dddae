/** changes that the buyer and the maker agree on, and rulings that either of them can approve. */

import { parseMoney } from "@touchmark/client/text";
import { ORDER_PROPOSAL_STATUSES } from "@touchmark/state";
import type { Summary, WorkflowClient } from "@touchmark/tasks";
import { approveOrderChange, type OrderChange, partyIn, proposeOrderChange } from "@touchmark/tasks/trade";
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { ActionButton, ActionPrompt } from "../account/action-controls.tsx";
import { Notes } from "../records/payouts.tsx";
import { Card } from "../ui/card.tsx";
import { DurationField, inDays, parseOptionalDuration } from "../ui/forms/duration-field.tsx";
import { RadioGroup, TextField } from "../ui/forms/fields.tsx";
import { useForm } from "../ui/forms/use-form.ts";
import { capitalize } from "../ui/text.ts";
import { parseQuantity } from "./form-values.ts";
import { isBuyerOrMaker, type OrderView } from "./order-view.ts";
import { PAY_IN_FULL_FORM, rulingOf, SettlementFields } from "./settlement-fields.tsx";

const KINDS = [
  { value: "amend", label: "Change the quantity, price or due date" },
  { value: "settle", label: "Settle now", hint: "End the order with an agreed split of the money." },
  {
    value: "cancel",
    label: "Cancel the order",
    hint: "The buyer is refunded, and the maker gets its bond back.",
  },
] as const;
const DUE_LABEL = "New time until delivery";
const UNCHANGED = { quantity: "", price: "", due: inDays("") };

async function amendmentOf(
  client: WorkflowClient,
  { order }: OrderView,
  { quantity, price, due }: typeof UNCHANGED,
): Promise<OrderChange> {
  const currency = await client.currency(order.terms.currency);
  return {
    kind: "amend",
    qty: quantity.trim() === "" ? undefined : parseQuantity(quantity),
    unitPrice: price.trim() === "" ? undefined : parseMoney(price.trim(), currency),
    dueIn: parseOptionalDuration(DUE_LABEL, due),
  };
}

export function ProposeChange({ view }: { readonly view: OrderView }) {
  const { id, order } = view;
  const [chosen, setChosen] = useState<OrderChange["kind"]>("amend");
  const [amendment, bind] = useForm(UNCHANGED);
  const [settlement, bindSettlement] = useForm(PAY_IN_FULL_FORM);
  const options = KINDS.filter(({ value }) =>
    ORDER_PROPOSAL_STATUSES[value].some((it) => it === order.status),
  );
  const kind = (options.find((it) => it.value === chosen) ?? options[0])?.value;
  if (kind === undefined || !isBuyerOrMaker(view)) return null;
  const changeOf = async (client: WorkflowClient): Promise<OrderChange> => {
    if (kind === "amend") return await amendmentOf(client, view, amendment);
    return kind === "settle" ? { kind, ruling: rulingOf(view, settlement) } : { kind };
  };
  return (
    <ActionPrompt
      buttonLabel="Propose a change"
      title="Propose a change"
      success="You proposed the change. It takes effect when the other party approves it."
      run={async (client) => proposeOrderChange(client, { order: id, change: await changeOf(client) })}
    >
      <RadioGroup label="Proposal" options={options} value={kind} onChange={setChosen} />
      {kind === "amend" && (
        <>
          <p class="muted small">An empty field keeps the agreed value.</p>
          <div class="columns">
            <TextField label="New quantity" inputMode="numeric" {...bind("quantity")} />
            <TextField
              label="New price per unit"
              inputMode="decimal"
              unit={order.terms.currency}
              {...bind("price")}
            />
          </div>
          <DurationField label={DUE_LABEL} {...bind("due")} />
        </>
      )}
      {kind === "settle" && <SettlementFields view={view} bind={bindSettlement} />}
    </ActionPrompt>
  );
}

interface DecisionProps {
  readonly summary: Summary;
  readonly description: string;
  readonly children: ComponentChildren;
}

/** The SDK indents the lines that are part of a total. */
function Decision({ summary: { title, lines, notes = [] }, description, children }: DecisionProps) {
  return (
    <Card title={title} description={description} actions={children}>
      <dl class="amounts">
        {lines.map(({ label, value }) => (
          <div class={label.startsWith(" ") ? undefined : "amounts-total"}>
            <dt>{capitalize(label.trim())}</dt>
            <dd class="number">{value}</dd>
          </div>
        ))}
      </dl>
      <Notes notes={notes} />
    </Card>
  );
}

export function PendingDecisions({ view }: { readonly view: OrderView }) {
  const { id, order, party, ruling, proposal } = view;
  const approve = (what: "ruling" | "proposal") => (
    <ActionButton
      variant="primary"
      title={`Approve the ${what}`}
      success={`You approved the ${what}.`}
      run={(client) => approveOrderChange(client, { order: id, what })}
    >
      Approve the {what}
    </ActionButton>
  );
  return (
    <>
      {ruling && (
        <Decision
          summary={ruling}
          description="It takes effect at once if the buyer or the maker approves it."
        >
          {isBuyerOrMaker(view) && approve("ruling")}
        </Decision>
      )}
      {proposal && (
        <Decision
          summary={proposal}
          description="It needs the other party's approval, and lapses when the order moves on."
        >
          {isBuyerOrMaker(view) && partyIn(order, order.proposal?.by) !== party && approve("proposal")}
        </Decision>
      )}
    </>
  );
}
