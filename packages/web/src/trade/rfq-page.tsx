import { useRoute } from "preact-iso";
import { useMe } from "../account/account.ts";
import { useLiveRead } from "../account/reads.tsx";
import { Conversation } from "../messages/conversation.tsx";
import { DesignLine } from "../records/design-image.tsx";
import { DocumentList } from "../records/document-list.tsx";
import { parseId } from "../records/ids.ts";
import { CopyableId, ParticipantLink, ParticipantName } from "../records/links.tsx";
import { Money } from "../records/money.tsx";
import { Notes } from "../records/payouts.tsx";
import { Card } from "../ui/card.tsx";
import { Details } from "../ui/details.tsx";
import { Page, PendingPage } from "../ui/page.tsx";
import { capitalize } from "../ui/text.ts";
import { Time } from "../ui/time.tsx";
import { RfqBids } from "./rfq-bids.tsx";
import { RfqNextStep } from "./rfq-next-step.tsx";
import { RfqBadge } from "./rfq-status.tsx";
import { type RfqView, readRfqView } from "./rfq-view.ts";

const BACK = { href: "/rfqs", label: "Requests for quotes" };

function RfqDetails({ view: { id, rfq, openTo } }: { readonly view: RfqView }) {
  const { version, qty, currency, bond } = rfq.agreement;
  return (
    <Card title="Details">
      <DesignLine version={version} />
      <Details
        items={[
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
          ["Id", <CopyableId kind="rfq" id={id} />],
        ]}
      />
    </Card>
  );
}

function LoadedRfq({ view }: { readonly view: RfqView }) {
  const { rfq, title, documents, termNotes } = view;
  const me = useMe();
  return (
    <Page
      title={title}
      badge={<RfqBadge status={rfq.status} />}
      description={
        <>
          Request for quotes by <ParticipantName id={rfq.buyer} />
        </>
      }
      back={BACK}
    >
      <div class="with-aside">
        <div class="stack">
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
        </div>
        <RfqDetails view={view} />
      </div>
    </Page>
  );
}

export function RfqPage() {
  const { params } = useRoute();
  const me = useMe();
  const view = useLiveRead((client) => readRfqView(client, parseId("rfq", params["rfq"]), me));
  if (view.status === "done") return <LoadedRfq view={view.value} />;
  return <PendingPage title="Request for quotes" back={BACK} load={view} />;
}
