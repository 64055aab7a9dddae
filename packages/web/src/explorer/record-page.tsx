import { fetchProof, verifyProofFile } from "@touchmark/client/light";
import { entityOfId } from "@touchmark/client/text";
import { isCurrencyCode } from "@touchmark/state";
import { type RecordDetails, readRecordDetails } from "@touchmark/tasks/views";
import { Download } from "lucide-preact";
import { useRoute } from "preact-iso";
import { useClient } from "../account/account.ts";
import { useLiveRead } from "../account/reads.tsx";
import { DisclosePrompt } from "../channels/disclose-prompt.tsx";
import { currentChain } from "../network/chains.ts";
import { valueOfLoad } from "../network/use-load.ts";
import { FieldList } from "../records/field-list.tsx";
import { recordKindOf } from "../records/record-kind.ts";
import { useRecordName } from "../records/record-link.tsx";
import { WarningNotices } from "../records/warnings.tsx";
import { Badge } from "../ui/badge.tsx";
import { Button, ButtonLink } from "../ui/button.tsx";
import { Card } from "../ui/card.tsx";
import { Copyable } from "../ui/copyable.tsx";
import { download } from "../ui/download.ts";
import { useSubmit } from "../ui/forms/use-submit.ts";
import { Notice } from "../ui/notice.tsx";
import { Page } from "../ui/page.tsx";
import { ErrorNotice } from "../ui/states.tsx";
import { capitalize } from "../ui/text.ts";
import { LookupStatus } from "./lookup-failure.tsx";
import { ProofBadge } from "./status-badge.tsx";

/** The kinds that have a page of their own elsewhere in the app. */
const APP_PAGES: Readonly<Record<string, readonly [path: string, label: string]>> = {
  acct: ["/participants", "Open profile"],
  vers: ["/designs", "Open design"],
  ordr: ["/orders", "Open order"],
  pord: ["/purchase-orders", "Open purchase order"],
  ship: ["/shipments", "Open shipment"],
  rfq: ["/rfqs", "Open request"],
  file: ["/files", "Open file"],
  prop: ["/governance", "Open proposal"],
  chan: ["/channels", "Open channel"],
  dscl: ["/p", "Open passport"],
  unit: ["/p", "Open passport"],
  seal: ["/p", "Open passport"],
};

function ProofCard({ id, record }: { readonly id: string; readonly record: RecordDetails }) {
  const { api, chainId } = useClient();
  const { submit, error } = useSubmit(async () => {
    const proof = await fetchProof(api, chainId, record.key);
    verifyProofFile(currentChain().trusted, proof);
    download(`${id}.proof.json`, JSON.stringify(proof));
  });
  const button = (
    <Button small icon={Download} onClick={submit}>
      Download proof
    </Button>
  );
  return (
    <Card title="Proof and raw data" actions={button}>
      <p class="muted small">
        The proof file has this record and the validators' signatures. Anyone can check it offline with{" "}
        <code>touchmark chain proof verify</code>.
      </p>
      {error !== undefined && <ErrorNotice error={error} />}
      <details class="small">
        <summary>Show as JSON</summary>
        <pre>{JSON.stringify(record.json, undefined, 2)}</pre>
      </details>
    </Card>
  );
}

function RecordCards({ id, record }: { readonly id: string; readonly record: RecordDetails }) {
  return (
    <>
      <WarningNotices of={id} />
      {record.isPublicPart && (
        <Notice title="This is the public part of the record">
          Only its parties can read the other fields.
        </Notice>
      )}
      <Card title="Current state" actions={<ProofBadge isProven />}>
        <FieldList shape={record.shape} json={record.json} />
      </Card>
      <ProofCard id={id} record={record} />
    </>
  );
}

export function RecordPage() {
  const id = useRoute().params["id"] ?? "";
  const kind = entityOfId(id)?.kind;
  const isValid = kind !== undefined || isCurrencyCode(id);
  const load = useLiveRead(
    async (client) => (isValid ? await readRecordDetails(client, id) : undefined),
    [id],
  );
  const record = valueOfLoad(load);
  const name = useRecordName(id) ?? (isCurrencyCode(id) ? id : undefined);
  const noun = capitalize(isValid ? recordKindOf(id) : "record");
  const appPage = record && APP_PAGES[kind ?? ""];
  return (
    <Page
      title={name ?? noun}
      badge={name && <Badge>{noun}</Badge>}
      description={kind && <Copyable text={id} />}
      back={{ href: "/explorer", label: "Explorer" }}
      actions={
        record && (
          <>
            <DisclosePrompt id={id} />
            {appPage && (
              <ButtonLink variant="primary" href={`${appPage[0]}/${id}`}>
                {appPage[1]}
              </ButtonLink>
            )}
          </>
        )
      }
    >
      <LookupStatus
        load={load}
        title={isValid ? "There is no such record" : "This is not a valid id"}
        advice={
          isValid
            ? "The ledger proves that no record has this id now."
            : "Check that you copied the whole link."
        }
      />
      {record && <RecordCards id={id} record={record} />}
    </Page>
  );
}
