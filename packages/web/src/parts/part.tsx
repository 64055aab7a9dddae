import { ignoreDenial } from "@touchmark/client";
import { formatUnit, partLabel } from "@touchmark/client/text";
import { equalBytes, idToText } from "@touchmark/core";
import { designVersions } from "@touchmark/state";
import * as partTasks from "@touchmark/tasks/parts";
import { Certify } from "../certification/certificate.tsx";
import type { Describe } from "../declarations/record-view.ts";
import { Confidential } from "../records/confidential.tsx";
import { DesignLink, ParticipantLink } from "../records/links.tsx";
import { RecordStatus } from "../records/record-status.tsx";
import { Card } from "../ui/card.tsx";
import { lines } from "../ui/details.tsx";
import { type Column, Table } from "../ui/tables/table.tsx";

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

/** A version that is not a part has the page of a design. */
export const describe: Describe<"vers"> = async (client, id) => {
  if ((await client.require(designVersions, id)).part === undefined) return undefined;
  const [{ part, version, owner, newest, nameFile, boughtAs, madeBy }, rows = []] = await Promise.all([
    partTasks.readPartPage(client, id),
    partTasks.describeBill(client, id).catch(ignoreDenial),
  ]);
  const name = partLabel(part);
  return {
    name,
    status: <RecordStatus status={version.status === "RETIRED" ? "RETIRED" : "LIVE"} />,
    description: part.name || "Part",
    actions: <Certify kind="design" subject={idToText("vers", id)} />,
    facts: [
      ["Name", nameFile && <Confidential label="Show the name" find={() => nameFile} only={name} />],
      ["Owner", <ParticipantLink id={owner} />],
      ["Unit", formatUnit(part.unit)],
      ["Newest revision", newest && !equalBytes(newest, id) && <DesignLink version={newest} />],
      ["Bought as", lines(boughtAs)],
      ["Made by", lines(madeBy)],
    ],
    main: (
      <Card title="Bill of materials">
        <Table
          label="Bill of materials"
          columns={BILL_COLUMNS}
          rows={rows}
          keyOf={(it) => it.line}
          empty="There is no bill that you may read."
        />
      </Card>
    ),
  };
};
