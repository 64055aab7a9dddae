import { entityOfId, shortIdText } from "@touchmark/client/text";
import { equalBytes, type Id, idToText, toId } from "@touchmark/core";
import {
  CERTIFIED_ID_KINDS,
  type CertificateSubject,
  certificates,
  channelLink,
  SINGLETON_KEY,
} from "@touchmark/state";
import { withRecordNames } from "@touchmark/tasks/internal/forms";
import { recordTitle } from "@touchmark/tasks/internal/views";
import { currentChain, isInChannel } from "../network/chains.ts";
import { valueOfLoad } from "../network/use-load.ts";
import { capitalize } from "../ui/text.ts";
import { useCached } from "./cache.ts";
import { recordHref } from "./ids.ts";
import { Name, ParticipantName } from "./links.tsx";
import { recordKindOf } from "./record-kind.ts";

export function recordPath(id: string): string {
  return `/records/${encodeURIComponent(id)}`;
}

/** The verified name, serial number or design title of any record. Undefined if it has none or is private. */
export function useRecordName(id: string): string | undefined {
  const name = valueOfLoad(useCached(`record name ${id}`, (client) => withRecordNames(client, id)));
  return name === id ? undefined : name;
}

/** Only participants' names are unique, so every other name comes with the start of its id. */
function NameWithId({ id }: { readonly id: string }) {
  const name = useRecordName(id);
  return (
    <>
      {name !== undefined && <bdi>{name} </bdi>}
      <code>{shortIdText(id)}</code>
    </>
  );
}

/** In a channel, transfers name a member by its main-chain account. The link leads to its participant. */
function AccountLink({ account }: { readonly account: Id<"acct"> }) {
  const link = useCached("channel link", async (client) =>
    isInChannel() ? await client.get(channelLink, SINGLETON_KEY) : undefined,
  );
  const member = valueOfLoad(link)?.members.find((it) => equalBytes(it.account, account));
  const id = member?.participant ?? account;
  return (
    <>
      <a href={recordPath(idToText("acct", id))}>
        <ParticipantName id={id} />
      </a>
      {member && <span class="muted"> (main-chain account)</span>}
    </>
  );
}

function subjectIdText({ kind, id }: CertificateSubject): string {
  const idKind = CERTIFIED_ID_KINDS[kind];
  return idToText(idKind, toId(idKind, id));
}

function CertifiedSubject({ id }: { readonly id: Id<"cert"> }) {
  const load = useCached(`certificate ${idToText("cert", id)}`, (client) => client.get(certificates, id));
  const subject = valueOfLoad(load)?.subject;
  return (
    subject && (
      <>
        {" "}
        for <NamedLink id={subjectIdText(subject)} />
      </>
    )
  );
}

/** Links a full id of any kind to its page. */
export function RecordLink({ id }: { readonly id: string }) {
  const parsed = entityOfId(id);
  if (parsed === undefined) return <code>{id}</code>;
  if (parsed.kind === "acct") return <AccountLink account={toId("acct", parsed.id)} />;
  const { channel } = currentChain();
  // A channel's own record is on the main chain.
  if (parsed.kind === "chan" && channel !== undefined) return <a href={`/channels/${id}`}>{channel.name}</a>;
  return (
    <>
      <a href={recordPath(id)}>
        <NameWithId id={id} />
      </a>
      {parsed.kind === "cert" && <CertifiedSubject id={toId("cert", parsed.id)} />}
    </>
  );
}

export function RecordTitle({ id }: { readonly id: string }) {
  const noun = capitalize(recordKindOf(id));
  const load = useCached(`record title ${id}`, async (client) => (await recordTitle(client, id)) ?? noun);
  return <Name load={load} fallback={noun} />;
}

/** A link without the id. Titles are not unique, so a confirmation uses `RecordLink`. */
export function NamedLink({ id }: { readonly id: string }) {
  return (
    <a href={recordHref(id)}>
      <RecordTitle id={id} />
    </a>
  );
}

export function serialPath(serial: string): string {
  return `/serials?q=${encodeURIComponent(serial)}`;
}

/** A despatch to an outside partner has a reference, and no id. */
export function despatchPath(reference: string): string {
  return `/despatch?${new URLSearchParams({ reference })}`;
}
