import { showRfq } from "@touchmark/tasks/trade";
import type { Describe } from "../../declarations/record-view.ts";
import { recordView } from "../../reads/read-view.tsx";
import { DesignLine } from "../../records/designs/design-image.tsx";
import { Card } from "../../ui/card.tsx";
import { Conversation } from "../messages/conversation.tsx";
import { RfqBids } from "./rfq-bids.tsx";
import { RfqNextStep } from "./rfq-next-step.tsx";
import { readRfqView } from "./rfq-view.ts";

export const describe: Describe<"rfq"> = async (client, id, me) => {
  const view = await readRfqView(client, id, me);
  const others = view.isBuyer ? view.bids.map((it) => it.record.bidder) : [];
  return {
    ...recordView(showRfq, view, {
      next: <RfqNextStep view={view} />,
      bids: (
        <>
          <RfqBids view={view} />
          {me !== undefined && <Conversation subject={{ kind: "rfq", id }} others={others} />}
        </>
      ),
    }),
    aside: (
      <Card>
        <DesignLine version={view.rfq.agreement.version} />
      </Card>
    ),
  };
};
