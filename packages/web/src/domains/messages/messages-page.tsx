import { idToText } from "@touchmark/core";
import { orders, rfqs } from "@touchmark/state";
import type { ConversationSummary, Subject } from "@touchmark/tasks/internal/messages";
import { MessagesSquare } from "lucide-preact";
import { useState } from "preact/hooks";
import type { Me } from "../../account/account.ts";
import { Read } from "../../account/reads.tsx";
import { signedInPage } from "../../account/signed-in.tsx";
import { valueOfLoad } from "../../network/use-load.ts";
import { DesignTitle, ParticipantName } from "../../records/links.tsx";
import { Badge } from "../../ui/badge.tsx";
import { ButtonLink } from "../../ui/button.tsx";
import { Card } from "../../ui/card.tsx";
import { EmptyCard, Loaded } from "../../ui/states.tsx";
import { Time } from "../../ui/time.tsx";
import { Conversation } from "./conversation.tsx";
import { markRead, useConversations, useIsUnread } from "./read-marks.ts";
import { SetUpMessages } from "./set-up.tsx";

function SubjectText({ subject }: { readonly subject: Subject }) {
  if (!("id" in subject)) return <>{subject.kind === "enquiry" ? "Question" : "Application"}</>;
  return (
    <>
      {subject.kind === "order" ? "Order: " : "Request for quotes: "}
      <Read
        inline
        inputs={[subject.id.join()]}
        read={async (client) =>
          subject.kind === "order"
            ? (await client.require(orders, subject.id)).terms
            : (await client.require(rfqs, subject.id)).agreement
        }
      >
        {({ version }) => <DesignTitle version={version} />}
      </Read>
    </>
  );
}

function Opened({ subject, peer }: Pick<ConversationSummary, "subject" | "peer">) {
  return (
    <div class="stack">
      <Conversation subject={subject} peer={peer} title="Conversation" />
      <div>
        {subject.kind === "order" && (
          <ButtonLink href={`/orders/${idToText("ordr", subject.id)}`}>Go to the order</ButtonLink>
        )}
        {subject.kind === "rfq" && (
          <ButtonLink href={`/rfqs/${idToText("rfq", subject.id)}`}>Go to the request</ButtonLink>
        )}
      </div>
    </div>
  );
}

function Conversations({ me }: { readonly me: Me }) {
  const load = useConversations();
  const isUnread = useIsUnread();
  const [opened, setOpened] = useState<ConversationSummary>();
  const open = (it: ConversationSummary): void => {
    // This also covers a message that cannot be decrypted, which the conversation does not show.
    if (it.lastReceivedAt !== undefined) markRead(me.idText, it.key, it.lastReceivedAt);
    setOpened(it);
  };
  if (opened === undefined && valueOfLoad(load)?.length === 0) {
    return (
      <EmptyCard icon={MessagesSquare} title="No messages yet">
        Write to a maker from your order, or from the maker's page.
      </EmptyCard>
    );
  }
  const row = (it: ConversationSummary) => (
    <li key={it.key}>
      <button type="button" aria-current={it.key === opened?.key} onClick={() => open(it)}>
        <span class="row-between">
          <strong>
            <ParticipantName id={it.peer} />
          </strong>
          {isUnread(it) && <Badge tone="info">Unread</Badge>}
        </span>
        <span>
          <SubjectText subject={it.subject} />
        </span>
        <span class="muted small">
          <Time value={it.lastAt} />
        </span>
      </button>
    </li>
  );
  return (
    <div class="conversations">
      <Card>
        <Loaded load={load}>
          {(all) =>
            all === undefined ? (
              <SetUpMessages onDone={load.reload} />
            ) : (
              <ul class="conversation-list" aria-label="Conversations">
                {all.map(row)}
              </ul>
            )
          }
        </Loaded>
      </Card>
      {opened && <Opened {...opened} />}
    </div>
  );
}

export const MessagesPage = signedInPage("read your messages", Conversations, { title: "Messages" });
