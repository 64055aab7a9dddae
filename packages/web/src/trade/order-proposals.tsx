/** changes that the buyer and the maker agree on, and rulings that either of them can approve. */

import { idToText } from "@touchmark/core";
import type { Summary } from "@touchmark/tasks";
import { approveOrderChange, partyIn } from "@touchmark/tasks/internal/trade";
import type { ComponentChildren } from "preact";
import { Notes } from "../records/payouts.tsx";
import { TaskButton } from "../tasks/task-controls.tsx";
import { Card } from "../ui/card.tsx";
import { capitalize } from "../ui/text.ts";
import { isBuyerOrMaker, type OrderView } from "./order-view.ts";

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
    <TaskButton variant="primary" task={approveOrderChange} fixed={{ order: idToText("ordr", id), what }}>
      Approve the {what}
    </TaskButton>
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
