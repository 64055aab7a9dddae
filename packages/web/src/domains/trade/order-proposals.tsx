/** a change that the buyer or the maker has proposed, and the button that approves it or a ruling. */

import { idToText } from "@touchmark/core";
import { approveOrderChange, partyIn } from "@touchmark/tasks/internal/trade";
import { Notes } from "../../records/payouts.tsx";
import { TaskButton } from "../../tasks/task-controls.tsx";
import { Card } from "../../ui/card.tsx";
import { capitalize } from "../../ui/text.ts";
import { isBuyerOrMaker, type OrderView } from "./order-view.ts";

export function ApproveButton({
  view,
  what,
}: {
  readonly view: OrderView;
  readonly what: "ruling" | "proposal";
}) {
  return (
    <TaskButton
      variant="primary"
      task={approveOrderChange}
      fixed={{ order: idToText("ordr", view.id), what }}
    >
      Approve the {what}
    </TaskButton>
  );
}

/** The SDK indents the lines that are part of a total. */
export function PendingProposal({ view }: { readonly view: OrderView }) {
  const { order, party, proposal } = view;
  if (proposal === undefined) return null;
  const canApprove = isBuyerOrMaker(view) && partyIn(order, order.proposal?.by) !== party;
  return (
    <Card
      title={proposal.title}
      description="It needs the other party's approval, and lapses when the order moves on."
      actions={canApprove && <ApproveButton view={view} what="proposal" />}
    >
      <dl class="amounts">
        {proposal.lines.map(({ label, value }) => (
          <div class={label.startsWith(" ") ? undefined : "amounts-total"}>
            <dt>{capitalize(label.trim())}</dt>
            <dd class="number">{value}</dd>
          </div>
        ))}
      </dl>
      <Notes notes={proposal.notes ?? []} />
    </Card>
  );
}
