import { InputError } from "@touchmark/client";
import { durationInWords, parseMoney, shortId } from "@touchmark/client/text";
import { idToText } from "@touchmark/core";
import {
  designVersions,
  type Licence,
  licences,
  type RemanufactureTerms,
  remanufactureQuotaAt,
} from "@touchmark/state";
import {
  type Found,
  findOwnVersions,
  resolveParticipant,
  versionTitle,
  type WorkflowClient,
} from "@touchmark/tasks";
import { revokeLicence } from "@touchmark/tasks/designs";
import { grantRemanufacture } from "@touchmark/tasks/service";
import { RefreshCw } from "lucide-preact";
import { type Me, useClient } from "../account/account.ts";
import { ActionButton, ActionPrompt } from "../account/action-controls.tsx";
import { useLoad, valueOfLoad } from "../network/use-load.ts";
import { DesignLink, ParticipantLink } from "../records/links.tsx";
import { Money } from "../records/money.tsx";
import { useProven } from "../records/own-records.tsx";
import { ParticipantField } from "../records/participant-field.tsx";
import { Card } from "../ui/card.tsx";
import { DurationField, inDays, parseDuration } from "../ui/forms/duration-field.tsx";
import { Select, TextField } from "../ui/forms/fields.tsx";
import { useForm } from "../ui/forms/use-form.ts";
import { Empty, Loaded } from "../ui/states.tsx";
import { type Column, Table } from "../ui/tables/table.tsx";
import { Time } from "../ui/time.tsx";
import { LaterLifePage } from "./frame.tsx";

type Row = Found<"licn", Licence> & { readonly terms: RemanufactureTerms };

export function LicencesPage() {
  return <LaterLifePage>{(me) => <Licences me={me} />}</LaterLifePage>;
}

function Licences({ me }: { readonly me: Me }) {
  const client = useClient();
  const load = useProven(licences, me, (it) => it.remanufacture !== undefined && it.status === "ACTIVE");
  const columns: readonly Column<Row>[] = [
    { header: "Design", cell: (it) => <DesignLink version={it.record.version} /> },
    { header: "Remanufacturer", cell: (it) => <ParticipantLink id={it.record.grantee} /> },
    {
      header: "Used in this period",
      cell: ({ terms }) =>
        `${remanufactureQuotaAt(terms, client.now()).used} of ${terms.quota} per ${durationInWords(terms.period)}`,
    },
    {
      header: "Royalty",
      number: true,
      cell: ({ terms }) => <Money amount={terms.royalty} currency={terms.currency} />,
    },
    { header: "Ends", wideOnly: true, cell: (it) => <Time value={it.record.until} /> },
    {
      header: "Action",
      cell: ({ id: licence }) => (
        <ActionButton
          small
          title="End the licence"
          success="The licence has ended."
          run={(it) => revokeLicence(it, { licence })}
        >
          End
        </ActionButton>
      ),
    },
  ];
  return (
    <Card
      title="Active licences"
      description="Licences that you granted or hold. Remanufacture a unit from My products."
      actions={<Grant />}
    >
      <Loaded load={load}>
        {(found) => (
          <Table
            label="Remanufacturing licences"
            columns={columns}
            rows={found.flatMap((it) =>
              it.record.remanufacture === undefined ? [] : [{ ...it, terms: it.record.remanufacture }],
            )}
            keyOf={(it) => idToText("licn", it.id)}
            empty={<Empty icon={RefreshCw} title="No remanufacturing licences" />}
          />
        )}
      </Loaded>
    </Card>
  );
}

async function ownDesigns(client: WorkflowClient) {
  const found = await findOwnVersions(client);
  return await Promise.all(
    found.map(async ({ id }) => ({
      id,
      value: idToText("vers", id),
      label: `${await versionTitle(client, id)} (${shortId("vers", id)})`,
    })),
  );
}

function Grant() {
  const client = useClient();
  const designs = valueOfLoad(useLoad(() => ownDesigns(client), [client])) ?? [];
  const [form, bind] = useForm({
    version: "",
    to: "",
    quota: "",
    royalty: "",
    period: inDays("30"),
    valid: inDays("365"),
  });
  const design = designs.find((it) => it.value === form.version) ?? designs[0];
  if (design === undefined) return null;
  const run = async (signing: WorkflowClient) => {
    if (!/^[1-9]\d{0,8}$/.test(form.quota.trim()))
      throw new InputError("the quota is not a number", "Write a whole number, such as 50.");
    const currency = await signing.currency((await signing.require(designVersions, design.id)).currency);
    return await grantRemanufacture(signing, {
      version: design.id,
      grantee: await resolveParticipant(signing, form.to.trim()),
      quota: Number(form.quota),
      period: parseDuration("Period", form.period),
      royalty: parseMoney(form.royalty.trim() || "0", currency),
      validFor: parseDuration("Valid for", form.valid),
    });
  };
  return (
    <ActionPrompt
      small
      variant="primary"
      buttonLabel="Grant a licence"
      title="Grant a remanufacturing licence"
      success="You granted the licence."
      run={run}
    >
      <Select label="Design" options={designs} {...bind("version")} value={design.value} />
      <ParticipantField
        label="Remanufacturer"
        required
        hint="It can download the design's files, but cannot make new units."
        {...bind("to")}
      />
      <TextField label="Units per period" required inputMode="numeric" {...bind("quota")} />
      <DurationField label="Period" required {...bind("period")} />
      <TextField
        label="Royalty per unit (optional)"
        hint="In the design's currency."
        inputMode="decimal"
        {...bind("royalty")}
      />
      <DurationField label="Valid for" required {...bind("valid")} />
    </ActionPrompt>
  );
}
