import { durationInWords, shortId } from "@touchmark/client/text";
import { idToText } from "@touchmark/core";
import { type Licence, licences, type RemanufactureTerms, remanufactureQuotaAt } from "@touchmark/state";
import { type Found, findOwnVersions, type TaskClient, versionTitle } from "@touchmark/tasks";
import { grantRemanufacture, revokeLicence } from "@touchmark/tasks/designs";
import { RefreshCw } from "lucide-preact";
import { type Me, useClient } from "../account/account.ts";
import { useRead } from "../account/reads.tsx";
import { valueOfLoad } from "../network/use-load.ts";
import { DesignLink, ParticipantLink } from "../records/links.tsx";
import { moneyColumn } from "../records/money.tsx";
import { useProven } from "../records/own-records.tsx";
import { TaskButton } from "../tasks/task-controls.tsx";
import { Card } from "../ui/card.tsx";
import { Empty, Loaded } from "../ui/states.tsx";
import { actionsColumn, type Column, Table } from "../ui/tables/table.tsx";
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
    moneyColumn("Royalty", ({ terms }) => [terms.royalty, terms.currency]),
    { header: "Ends", wideOnly: true, cell: (it) => <Time value={it.record.until} /> },
    actionsColumn(({ id: licence }) => (
      <TaskButton small task={revokeLicence} fixed={{ licence: idToText("licn", licence) }}>
        End
      </TaskButton>
    )),
  ];
  return (
    <Card
      title="Active licences"
      description="Licences that you granted or hold. Remanufacture a unit from Products."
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

async function ownDesigns(client: TaskClient) {
  const live = (await findOwnVersions(client)).filter((it) => it.record.status === "LIVE");
  return await Promise.all(
    live.map(async ({ id }) => ({
      value: idToText("vers", id),
      label: `${await versionTitle(client, id)} (${shortId("vers", id)})`,
    })),
  );
}

function Grant() {
  const version = valueOfLoad(useRead(ownDesigns)) ?? [];
  const [first] = version;
  if (first === undefined) return null;
  return (
    <TaskButton
      small
      variant="primary"
      task={grantRemanufacture}
      initial={{ version: first.value }}
      choices={{ version }}
    >
      Grant a licence
    </TaskButton>
  );
}
