import { ignoreDenial } from "@touchmark/client";
import { formatUnit, partLabel } from "@touchmark/client/text";
import { equalBytes, type Id, idToText } from "@touchmark/core";
import { designVersions, type Part } from "@touchmark/state";
import { tasksIn } from "@touchmark/tasks";
import * as partTasks from "@touchmark/tasks/parts";
import { useRead } from "../account/reads.tsx";
import { Confidential } from "../records/confidential.tsx";
import { CopyableId, DesignLink, ParticipantLink } from "../records/links.tsx";
import { WarningBadges } from "../records/warnings.tsx";
import { RecordTasks } from "../tasks/task-controls.tsx";
import { Card } from "../ui/card.tsx";
import { Details, lines } from "../ui/details.tsx";
import { useMenuItem } from "../ui/menu-item.ts";
import { Page } from "../ui/page.tsx";
import { Loaded } from "../ui/states.tsx";
import { type Column, Table } from "../ui/tables/table.tsx";

const TASKS = tasksIn(partTasks);

const BILL_COLUMNS: readonly Column<partTasks.BillRow>[] = [
  {
    header: "Item",
    cell: ({ version, item }) =>
      version ? <a href={`/designs/${idToText("vers", version)}`}>{item}</a> : item,
  },
  { header: "Quantity", number: true, cell: (it) => it.quantity },
  { header: "Per", number: true, cell: (it) => it.per },
  { header: "Notes", cell: (it) => it.notes },
];

/** The page of a version that is a part. */
export function PartPage({ id, part }: { readonly id: Id<"vers">; readonly part: Part }) {
  const idText = idToText("vers", id);
  const load = useRead((client) => partTasks.readPartPage(client, id), [idText]);
  const bill = useRead((client) => partTasks.describeBill(client, id).catch(ignoreDenial), [idText]);
  const reload = (): void => {
    load.reload();
    bill.reload();
  };
  useMenuItem("/parts");
  return (
    <Page title={partLabel(part)} description={part.name} back={{ href: "/parts", label: "Parts" }}>
      <Loaded load={load}>
        {({ version, owner, newest, nameFile, boughtAs }) => (
          <Card title="Part" actions={<WarningBadges of={idText} />}>
            <Details
              items={[
                [
                  "Name",
                  nameFile && (
                    <Confidential label="Show the name" find={() => nameFile} only={partLabel(part)} />
                  ),
                ],
                ["Owner", <ParticipantLink id={owner} />],
                ["Unit", formatUnit(part.unit)],
                ["Status", version.status === "RETIRED" ? "Retired" : "Live"],
                ["Newest revision", newest && !equalBytes(newest, id) && <DesignLink version={newest} />],
                ["Bought as", lines(boughtAs)],
                ["Id", <CopyableId kind="vers" id={id} />],
              ]}
            />
            <div class="row">
              <RecordTasks tasks={TASKS} entity={designVersions} id={id} record={version} onDone={reload} />
            </div>
          </Card>
        )}
      </Loaded>
      <Card title="Bill of materials">
        <Loaded load={bill}>
          {(rows) => (
            <Table
              label="Bill of materials"
              columns={BILL_COLUMNS}
              rows={rows ?? []}
              keyOf={(it) => it.line}
              empty="There is no bill that you may read."
            />
          )}
        </Loaded>
      </Card>
    </Page>
  );
}
