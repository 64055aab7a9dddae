import { durationInWords, shortId } from "@touchmark/client/text";
import { idToText } from "@touchmark/core";
import { type Licence, licences, type RemanufactureTerms, remanufactureQuotaAt } from "@touchmark/state";
import { revokeLicence } from "@touchmark/tasks/designs";
import { findOwnVersions, type TaskClient, versionTitle } from "@touchmark/tasks/internal";
import { grantRemanufacture } from "@touchmark/tasks/remanufacture";
import { RefreshCw } from "lucide-preact";
import { useClient } from "../../account/account.ts";
import { useRead } from "../../account/reads.tsx";
import { ANY } from "../../lists/list.ts";
import { listPage } from "../../lists/record-list.tsx";
import { valueOfLoad } from "../../network/use-load.ts";
import { DesignLink, ParticipantLink } from "../../records/links.tsx";
import { Money } from "../../records/money.tsx";
import { TaskButton } from "../../tasks/task-controls.tsx";
import { actionsColumn } from "../../ui/tables/table.tsx";
import { Time } from "../../ui/time.tsx";
import { laterLifeTabs } from "../service/frame.tsx";

function Usage(terms: RemanufactureTerms) {
  const { used } = remanufactureQuotaAt(terms, useClient().now());
  return <>{`${used} of ${terms.quota} per ${durationInWords(terms.period)}`}</>;
}

export const LicencesPage = listPage<"licn", Licence>({
  entity: licences,
  title: "Remanufacturing licences",
  tabs: laterLifeTabs,
  actions: () => <Grant />,
  searchHint: "Design title",
  roles: { [ANY]: "All", grantor: "Granted by you", grantee: "Held by you" },
  statuses: { ACTIVE: "Active", "REVOKED,EXPIRED": "Ended" },
  where: (it) => it.remanufacture !== undefined,
  columns: [
    { header: "Design", cell: (it) => <DesignLink version={it.record.version} /> },
    { header: "Remanufacturer", cell: (it) => <ParticipantLink id={it.record.grantee} /> },
    { header: "Used in this period", cell: ({ record: { remanufacture: it } }) => it && <Usage {...it} /> },
    {
      header: "Royalty",
      wideOnly: true,
      cell: ({ record: { remanufacture: it } }) => it && <Money amount={it.royalty} currency={it.currency} />,
    },
    {
      header: "Ends",
      wideOnly: true,
      cell: ({ record: { until } }) => until !== undefined && <Time value={until} />,
    },
    actionsColumn(
      ({ id, record }) =>
        record.status === "ACTIVE" && (
          <TaskButton small task={revokeLicence} fixed={{ licence: idToText("licn", id) }}>
            End
          </TaskButton>
        ),
    ),
  ],
  isProven: true,
  empty: {
    icon: RefreshCw,
    title: "No remanufacturing licences",
    text: "With a licence, you can remanufacture a unit from Products.",
  },
});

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
      variant="primary"
      task={grantRemanufacture}
      initial={{ version: first.value }}
      choices={{ version }}
    >
      Grant a licence
    </TaskButton>
  );
}
