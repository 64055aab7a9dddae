/** The one page of a record of any kind. */
import { fetchProof, verifyProofFile } from "@touchmark/client/light";
import { entityOfId, shortIdText } from "@touchmark/client/text";
import { isCurrencyCode } from "@touchmark/state";
import type { TaskClient } from "@touchmark/tasks";
import type { AnyRead } from "@touchmark/tasks/internal/reads";
import {
  keyFieldsOf,
  type RecordDetails,
  readRecordDetails,
  readStateOfDetails,
  recordTitle,
} from "@touchmark/tasks/internal/views";
import { Download, Waypoints } from "lucide-preact";
import { useRoute } from "preact-iso";
import { useClient, useMe } from "../account/account.ts";
import { useLiveRead } from "../account/reads.tsx";
import type { RecordView } from "../declarations/record-view.ts";
import { declaredKind } from "../declarations/registry.ts";
import { RECORD_ACTIONS } from "../declarations/slot.ts";
import { LookupStatus } from "../explorer/lookup-failure.tsx";
import { ProofBadge } from "../explorer/status-badge.tsx";
import { currentChain } from "../network/chains.ts";
import { valueOfLoad } from "../network/use-load.ts";
import { recordView } from "../reads/read-view.tsx";
import { FieldList } from "../records/field-list.tsx";
import { recordHref } from "../records/ids.ts";
import { recordKindOf } from "../records/record-kind.ts";
import { recordPath } from "../records/record-link.tsx";
import { WarningNotices } from "../records/warnings.tsx";
import { StateBadge } from "../ui/badge.tsx";
import { Button, ButtonLink } from "../ui/button.tsx";
import { Card } from "../ui/card.tsx";
import { Copyable } from "../ui/copyable.tsx";
import { Details } from "../ui/details.tsx";
import { Disclosure } from "../ui/disclosure.tsx";
import { download } from "../ui/download.ts";
import { useSubmit } from "../ui/forms/use-submit.ts";
import { useMenuItem } from "../ui/menu-item.ts";
import { Page } from "../ui/page.tsx";
import { Redirect } from "../ui/redirect.ts";
import { ErrorNotice } from "../ui/states.tsx";
import { capitalize, humanize } from "../ui/text.ts";
import { History, Related } from "./history.tsx";
import { RecordActions } from "./record-actions.tsx";
import "./record-page.css";

interface RecordProps {
  readonly id: string;
  readonly record: RecordDetails;
}

function ShortId({ id }: { readonly id: string }) {
  return <Copyable text={id} shown={shortIdText(id)} />;
}

function Proof({ id, record, view }: RecordProps & { readonly view: RecordView }) {
  const { api, chainId } = useClient();
  const { submit, error } = useSubmit(async () => {
    const proof = await fetchProof(api, chainId, record.key);
    verifyProofFile(currentChain().trusted, proof);
    download(`${id}.proof.json`, JSON.stringify(proof));
  });
  return (
    <div class="card disclosed">
      <div class="row-between">
        <ProofBadge isProven />
        <Button small icon={Download} onClick={submit}>
          Download proof
        </Button>
      </div>
      <p class="muted small">
        The proof file has this record and the validators' signatures. Anyone can check it offline with{" "}
        <code>touchmark chain proof verify</code>.
      </p>
      {error !== undefined && <ErrorNotice error={error} />}
      {view.hasOwnNumber && <Details items={[["Id", <ShortId id={id} />]]} />}
      <FieldList shape={record.shape} json={record.json} />
      <Disclosure class="small" summary="Show as JSON">
        <pre>{JSON.stringify(record.json, undefined, 2)}</pre>
      </Disclosure>
    </div>
  );
}

function Facts({ id, record, view: { facts, hasOwnNumber } }: RecordProps & { readonly view: RecordView }) {
  return (
    <Card title="Details" description={record.isPublicPart && "Only its parties can read the other details."}>
      {facts === undefined && <FieldList shape={keyFieldsOf(record)} json={record.json} />}
      <Details items={[...(facts ?? []), ["Id", !hasOwnNumber && <ShortId id={id} />]]} />
    </Card>
  );
}

function Columns({ id, record, view }: RecordProps & { readonly view: RecordView }) {
  const prefix = entityOfId(id)?.kind;
  const related = declaredKind(id)?.related;
  const facts = <Facts id={id} record={record} view={view} />;
  const hasFactsFirst = view.hasFactsFirst ?? view.main === undefined;
  return (
    <div class="with-aside">
      <div class="stack">
        {hasFactsFirst && facts}
        {view.main}
        {related?.map((it) => (
          <Related of={id} entity={it} />
        ))}
      </div>
      <div class="stack">
        {view.aside}
        {!hasFactsFirst && facts}
        {view.history ?? (prefix && <History id={id} />)}
        {view.afterHistory}
      </div>
    </div>
  );
}

function listOf(id: string) {
  const entity = entityOfId(id)?.entity;
  const [href, label] =
    declaredKind(id)?.list ??
    (entity?.columns ? [`/lists/${entity.path}`, humanize(entity.path)] : ["/explorer", "Explorer"]);
  return { href, label };
}

async function viewOfRead(client: TaskClient, read: AnyRead, id: string): Promise<RecordView> {
  const [subject = ""] = Object.keys(read.input);
  return recordView(read, await read.perform(client, { [subject]: id }));
}

export function RecordPage() {
  const { params, path } = useRoute();
  const me = useMe();
  const [id = ""] = Object.values(params);
  const prefix = entityOfId(id)?.kind;
  const isValid = prefix !== undefined || isCurrencyCode(id);
  const { describe, read, tasksOf, hasPassport } = declaredKind(id) ?? {};

  const isExplorer = path.startsWith("/explorer/");
  const back = isExplorer ? { href: "/explorer", label: "Explorer" } : listOf(id);
  const noun = capitalize(isValid ? recordKindOf(id) : "record");
  useMenuItem(back.href);

  const load = useLiveRead(async (client: TaskClient) => {
    if (!isValid) return undefined;
    const [record, actions] = await Promise.all([
      readRecordDetails(client, id),
      RECORD_ACTIONS.render({ id }),
    ]);
    if (record === undefined) return undefined;

    const declared = read ? await viewOfRead(client, await read(), id) : await describe?.(client, id, me);
    const state = declared?.status === undefined ? await readStateOfDetails(client, id, record) : undefined;
    return { record, declared, actions, state, name: declared?.name ?? (await recordTitle(client, id)) };
  });

  const { record, declared, actions, state, name = noun } = valueOfLoad(load) ?? {};
  if (record === undefined) {
    return (
      <Page title={noun} back={back}>
        <LookupStatus
          load={load}
          title={isValid ? "There is no such record" : "This is not a valid id"}
          advice="Check that you copied the whole link."
        />
      </Page>
    );
  }

  const hasOwnPage = declared === undefined && recordHref(id) !== recordPath(id);
  if (hasOwnPage && !isExplorer) return <Redirect to={recordHref(id)} />;

  const view: RecordView = { ...declared, ...(isExplorer && { history: undefined, frame: undefined }) };
  const badge = view.status ?? <StateBadge state={state} />;
  const columns = <Columns id={id} record={record} view={view} />;
  if (view.frame) return view.frame(columns);

  return (
    <Page title={name} badge={badge} description={view.description ?? noun} back={back}>
      <div class="row record-actions">
        {hasOwnPage && <ButtonLink href={recordHref(id)}>Open {recordKindOf(id)}</ButtonLink>}
        {view.actions}
        {view.hasTrace && (
          <ButtonLink icon={Waypoints} href={`/trace/${id}`}>
            Supply chain
          </ButtonLink>
        )}
        {hasPassport && <ButtonLink href={`/p/${id}`}>Passport</ButtonLink>}
        {actions}
        {me && tasksOf && <RecordActions id={id} domains={tasksOf} view={view} />}
      </div>
      <WarningNotices of={id} />
      {view.top}
      {columns}
      {view.bottom}
      <Disclosure summary="Proof and raw data" startsOpen={isExplorer}>
        <Proof id={id} record={record} view={view} />
      </Disclosure>
    </Page>
  );
}
