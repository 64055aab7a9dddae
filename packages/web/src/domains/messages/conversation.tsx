/** A conversation, with the form to write in it. Texts are shown as plain text, and never as links or markup. */
import "./messages.css";
import { equalBytes, type Id, idToText } from "@touchmark/core";
import { orders } from "@touchmark/state";
import { participantName, type TaskClient } from "@touchmark/tasks/internal";
import {
  activeMessageKey,
  blockedSenders,
  blockSender,
  type ConversationEntry,
  conversationKey,
  defaultRecipient,
  describeMessage,
  findKeyring,
  peerOf,
  readConversation,
  type Subject,
  sendMessage,
  showToArbiter,
  unblockSender,
} from "@touchmark/tasks/internal/messages";
import { useEffect, useRef, useState } from "preact/hooks";
import { type Me, useClient, useHasMessages, useMe, useWorkplace } from "../../account/account.ts";
import { useRead } from "../../account/reads.tsx";
import { useLoad, valueOfLoad } from "../../network/use-load.ts";
import { ParticipantName } from "../../records/links.tsx";
import { LocalPrompt } from "../../records/local-prompt.tsx";
import { Card } from "../../ui/card.tsx";
import { Select, TextArea } from "../../ui/forms/fields.tsx";
import { Form } from "../../ui/forms/form.tsx";
import { signInLink } from "../../ui/sign-in-link.ts";
import { Loaded } from "../../ui/states.tsx";
import { Time } from "../../ui/time.tsx";
import { usePolling } from "../../ui/use-polling.ts";
import { markRead } from "./read-marks.ts";
import { SetUpMessages } from "./set-up.tsx";

interface ConversationProps {
  /** An order's id stands for the order. */
  readonly subject: Id<"ordr"> | Subject;
  /** Shows only the messages with this participant. */
  readonly peer?: Id<"acct"> | undefined;
  /** Further participants to whom the user can write first, such as the bidders on an RFQ. */
  readonly others?: readonly Id<"acct">[];
  readonly title?: string;
}

interface Recipient {
  readonly id: Id<"acct">;
  readonly value: string;
  readonly label: string;
}

interface Context {
  readonly subject: Subject;
  readonly me: Me;
}

function Entry({ entry, me, showsRecipient }: { entry: ConversationEntry; me: Me; showsRecipient: boolean }) {
  const { from, to, author, sentAt } = entry.header;
  const isOwn = equalBytes(from, me.id);
  return (
    <li class={isOwn ? "message is-own" : "message"}>
      <p class="muted small">
        <strong>{isOwn && equalBytes(author, from) ? "You" : <ParticipantName id={author} />}</strong>
        {!equalBytes(author, from) && (
          <>
            {entry.isAuthorConfirmed ? " for " : ", who claims without proof to write for "}
            <ParticipantName id={from} />
          </>
        )}
        {showsRecipient && (
          <>
            {" to "}
            <ParticipantName id={to} />
          </>
        )}
        {" · "}
        <Time value={sentAt} />
      </p>
      <p class="message-text" dir="auto">
        {describeMessage(entry)}
      </p>
      {entry.shown.length > 0 && (
        <ol class="messages-shown">
          {entry.shown.map((it) => (
            <Entry key={it.id} entry={it} me={me} showsRecipient />
          ))}
        </ol>
      )}
    </li>
  );
}

function Entries({ entries, subject, me }: Context & { readonly entries: readonly ConversationEntry[] }) {
  const list = useRef<HTMLOListElement>(null);
  useEffect(() => {
    list.current?.scrollTo({ top: list.current.scrollHeight });
  }, [entries.length]);
  useEffect(() => {
    const received = entries.filter((it) => !equalBytes(it.header.from, me.id));
    const latest = new Map(
      received.map(({ header }) => [conversationKey(subject, header.from), header.sentAt]),
    );
    for (const [key, sentAt] of latest) markRead(me.idText, key, sentAt);
  }, [entries, me]);
  if (entries.length === 0) return <p class="muted">No messages yet.</p>;
  const peers = new Set(entries.map((it) => peerOf(it.header, me.id).join()));
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: a keyboard must be able to scroll the list.
    <ol class="messages" ref={list} aria-label="Conversation" aria-live="polite" tabIndex={0}>
      {entries.map((it) => (
        <Entry key={it.id} entry={it} me={me} showsRecipient={peers.size > 1} />
      ))}
    </ol>
  );
}

function BlockButton({ id, label }: Recipient) {
  const client = useClient();
  const blocked = useLoad(() => blockedSenders(client), [client]);
  const isBlocked = valueOfLoad(blocked)?.some((it) => equalBytes(it, id));
  if (isBlocked === undefined) return null;
  const verb = isBlocked ? "Unblock" : "Block";
  const change = async (): Promise<void> => {
    await (isBlocked ? unblockSender : blockSender)(client, { sender: id });
    blocked.reload();
  };
  return (
    <LocalPrompt
      small
      variant="danger"
      buttonLabel={verb}
      title={`${verb} ${label}`}
      submitLabel={verb}
      success={isBlocked ? `${label} can write to you again.` : `You blocked ${label}.`}
      run={change}
    >
      <p>
        {isBlocked ? "They will be able" : "They will not be able"} to send you messages, about any order or
        question.
      </p>
    </LocalPrompt>
  );
}

function DiscloseButton({ order, me }: { readonly order: Id<"ordr">; readonly me: Me }) {
  const client = useClient();
  const record = valueOfLoad(useRead((it) => it.require(orders, order), [order.join()], true));
  const isParty = [record?.terms.buyer, record?.terms.maker].some((it) => it && equalBytes(it, me.id));
  if (record?.status !== "DISPUTED" || !isParty) return null;
  return (
    <LocalPrompt
      small
      buttonLabel="Show to the arbiter"
      title={showToArbiter.title}
      submitLabel="Show the messages"
      success="The arbiter can now read the messages."
      run={async () => void (await showToArbiter(client, { order }))}
    >
      <p>{showToArbiter.details}</p>
    </LocalPrompt>
  );
}

interface ComposerProps extends Context {
  readonly recipients: readonly Recipient[];
  readonly senders: readonly Id<"acct">[];
  readonly onSent: () => void;
}

function Composer({ subject, me, recipients, senders, onSent }: ComposerProps) {
  const client = useClient();
  const [text, setText] = useState("");
  const [chosen, choose] = useState("");
  const to = recipients.find((it) => it.value === chosen) ?? recipients[0];
  const key = useLoad(async () => to && (await activeMessageKey(client, to.id)), [client, to?.value]);
  if (to === undefined) return null;
  if (key.status === "done" && key.value === undefined && recipients.length === 1) {
    return <p class="muted">{to.label} cannot receive messages yet.</p>;
  }
  const send = async (): Promise<void> => {
    await sendMessage(client, {
      text: text.trim(),
      to: to.id,
      order: subject.kind === "order" ? subject.id : undefined,
      rfq: subject.kind === "rfq" ? subject.id : undefined,
      isApplication: subject.kind === "application",
    });
    setText("");
    onSent();
  };
  const mayBlock = client.options.for === undefined && senders.some((it) => equalBytes(it, to.id));
  return (
    <div class="message-composer">
      <Form submitLabel="Send message" busyLabel="Sending" onSubmit={send}>
        {recipients.length > 1 && (
          <Select label="To" value={to.value} onChange={choose} options={recipients} />
        )}
        <TextArea label="Your message" required value={text} onChange={setText} />
      </Form>
      <div class="row">
        {subject.kind === "order" && <DiscloseButton order={subject.id} me={me} />}
        {mayBlock && <BlockButton {...to} />}
      </div>
    </div>
  );
}

async function namedRecipients(
  client: TaskClient,
  ids: readonly Id<"acct">[],
): Promise<readonly Recipient[]> {
  const distinct = new Map(ids.map((it) => [idToText("acct", it), it]));
  return await Promise.all(
    [...distinct].map(async ([value, id]) => ({ id, value, label: await participantName(client, id) })),
  );
}

function Thread({ subject, me, peer, others = [] }: Context & Pick<ConversationProps, "peer" | "others">) {
  const name = conversationKey(subject, peer ?? me.id);
  const load = useRead(
    async (client) => (await findKeyring(client)) && (await readConversation(client, subject, peer)),
    [name],
  );
  usePolling(load.reload);
  // A failed poll must not discard what the user is typing.
  const latest = useRef<readonly ConversationEntry[] | undefined>(undefined);
  latest.current = valueOfLoad(load) ?? latest.current;
  const entries = latest.current;
  const senders = (entries ?? []).map((it) => it.header.from).filter((it) => !equalBytes(it, me.id));
  const known = peer === undefined ? [...senders, ...others] : [];
  const recipients = useRead(
    async (client) =>
      namedRecipients(client, [peer ?? (await defaultRecipient(client, subject)) ?? [], known].flat()),
    [name, [...new Set(known.map(String))].join(" ")],
  );
  const lastRecipients = useRef<readonly Recipient[]>([]);
  lastRecipients.current = valueOfLoad(recipients) ?? lastRecipients.current;
  if (entries === undefined) {
    return <Loaded load={load}>{() => <SetUpMessages onDone={load.reload} />}</Loaded>;
  }
  return (
    <>
      <Entries entries={entries} subject={subject} me={me} />
      {load.status === "failed" && <p class="muted small">New messages cannot be loaded at the moment.</p>}
      <Composer
        subject={subject}
        me={me}
        recipients={lastRecipients.current}
        senders={senders}
        onSent={load.reload}
      />
    </>
  );
}

export function Conversation({ subject: given, title = "Messages", ...props }: ConversationProps) {
  const me = useMe();
  const workplace = useWorkplace();
  const hasMessages = useHasMessages();
  const subject: Subject = given instanceof Uint8Array ? { kind: "order", id: given } : given;
  // MS-12: staff have only the company's order messages, and only in some roles.
  if (workplace !== undefined && !(subject.kind === "order" && hasMessages)) return null;
  return (
    <Card title={title} description="Messages are encrypted, so the network cannot read them.">
      {me === undefined ? (
        <p>
          <a href={signInLink()}>Sign in</a> to write a message.
        </p>
      ) : (
        <Thread
          key={`${me.idText} ${conversationKey(subject, props.peer ?? me.id)}`}
          subject={subject}
          me={me}
          {...props}
        />
      )}
    </Card>
  );
}

export function MakerEnquiry({ maker }: { readonly maker: Id<"acct"> }) {
  return <Conversation subject={{ kind: "enquiry" }} peer={maker} title="Ask this maker" />;
}
