import type { Describe } from "../declarations/record-view.ts";
import { Conversation } from "../messages/conversation.tsx";
import { DesignLine } from "../records/design-image.tsx";
import { DocumentList } from "../records/document-list.tsx";
import { ParticipantLink, ParticipantName } from "../records/links.tsx";
import { Money } from "../records/money.tsx";
import { Notes } from "../records/payouts.tsx";
import { Card } from "../ui/card.tsx";
import { capitalize } from "../ui/text.ts";
import { Time } from "../ui/time.tsx";
import { RfqBids } from "./rfq-bids.tsx";
import { RfqNextStep } from "./rfq-next-step.tsx";
import { RfqBadge } from "./rfq-status.tsx";
import { readRfqView } from "./rfq-view.ts";

export const describe: Describe<"rfq"> = async (client, id, me) => {
  const view = await readRfqView(client, id, me);
  const { rfq, title, documents, termNotes, openTo } = view;
  const { version, qty, currency, bond } = rfq.agreement;
  return {
    name: title,
    status: <RfqBadge status={rfq.status} />,
    description: (
      <>
        Request for quotes by <ParticipantName id={rfq.buyer} />
      </>
    ),
    aside: (
      <Card>
        <DesignLine version={version} />
      </Card>
    ),
    facts: [
      ["Quantity", qty],
      [
        "Highest price",
        <>
          <Money amount={rfq.maxUnitPrice} currency={currency} /> each
        </>,
      ],
      ["Due", <Time value={rfq.dueAt} />],
      ["Buyer", <ParticipantLink id={rfq.buyer} />],
      ["Bids", capitalize(rfq.bidding.kind)],
      ["Bidder's deposit", <Money amount={bond} currency={currency} />],
      ["Open to", capitalize(openTo)],
    ],
    main: (
      <>
        <RfqNextStep view={view} />
        <RfqBids view={view} />
        {me !== undefined && (
          <Conversation
            subject={{ kind: "rfq", id: view.id }}
            others={view.isBuyer ? view.bids.map((it) => it.record.bidder) : []}
          />
        )}
        {documents.length > 0 && (
          <Card title="Documents">
            <DocumentList documents={documents} canRead={() => me !== undefined} />
          </Card>
        )}
        <Card title="Terms of the order">
          <Notes notes={termNotes} />
        </Card>
      </>
    ),
  };
};
