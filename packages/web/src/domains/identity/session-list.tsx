import { shortId } from "@touchmark/client/text";
import { equalBytes, idToText } from "@touchmark/core";
import { operationName } from "@touchmark/tasks/internal";
import { activeSessions, revokeSession, type SessionState } from "@touchmark/tasks/internal/identity";
import { MonitorSmartphone } from "lucide-preact";
import { Read } from "../../account/reads.tsx";
import { Money } from "../../records/money.tsx";
import { TaskButton } from "../../tasks/task-controls.tsx";
import { Details, lines } from "../../ui/details.tsx";
import { Empty } from "../../ui/states.tsx";
import { DownloadCsv } from "../../ui/tables/download-csv.tsx";
import type { Column } from "../../ui/tables/table.tsx";
import { countOf, humanize } from "../../ui/text.ts";
import { Time } from "../../ui/time.tsx";

function Scope({ ops }: { readonly ops: readonly number[] }) {
  const names = ops.map((it) => operationName(it).split("."));
  const groups = [...Map.groupBy(names, ([noun = ""]) => noun)];
  if (ops.length === 0) return <>Nothing</>;
  return (
    <details>
      <summary>{countOf(ops.length, "operation")}</summary>
      <ul class="disclosed">
        {groups.map(([noun, items]) => (
          <li>
            <strong>{noun === "rfq" ? "Quote" : humanize(noun)}:</strong>{" "}
            {items.map(([, verb = ""]) => humanize(verb).toLowerCase()).join(", ")}
          </li>
        ))}
      </ul>
    </details>
  );
}

function limitsOf({ limits }: SessionState["record"]) {
  return lines(limits.map(({ currency, left }) => <Money amount={left} currency={currency} />));
}

function SessionItem({
  session: { id, record },
  isOwn,
}: {
  readonly session: SessionState;
  readonly isOwn: boolean;
}) {
  const name = isOwn ? "This browser" : "Another browser or program";

  return (
    <li class="stack-tight">
      <div class="row-between">
        <h3>{name}</h3>
        <TaskButton
          small
          label={`Revoke the session of ${name.toLowerCase()} (${shortId("sess", id)})`}
          task={revokeSession}
          fixed={{ session: idToText("sess", id) }}
        >
          Revoke
        </TaskButton>
      </div>
      <Details
        items={[
          ["Expires", <Time value={record.until} />],
          ["Can still spend", limitsOf(record) || "Nothing"],
          ["Can sign", <Scope ops={record.ops} />],
          ["Limited to", record.objects && countOf(record.objects.length, "record")],
          ["Can read", record.read ? "Everything that you can read" : "Only public records"],
        ]}
      />
    </li>
  );
}

const CSV_COLUMNS: readonly Column<SessionState>[] = [
  { header: "Expires", cell: (it) => <Time value={it.record.until} /> },
  {
    header: "Can still spend",
    cell: (it) => limitsOf(it.record),
  },
  { header: "Can sign", cell: (it) => <Scope ops={it.record.ops} /> },
  { header: "Can read private records", cell: (it) => (it.record.read ? "Yes" : "No") },
  { header: "Id", cell: (it) => idToText("sess", it.id) },
];

/** `ownKey` is the public key of this browser's session. */
export function SessionList({ ownKey }: { readonly ownKey: Uint8Array | undefined }) {
  const isOwn = ({ record }: SessionState) => ownKey !== undefined && equalBytes(record.key, ownKey);
  return (
    <Read live read={activeSessions}>
      {(sessions) =>
        sessions.length === 0 ? (
          <Empty icon={MonitorSmartphone} title="No active sessions">
            Only your participant key can sign for you.
          </Empty>
        ) : (
          <>
            <ul class="items">
              {sessions
                .toSorted((a, b) => Number(isOwn(b)) - Number(isOwn(a)))
                .map((it) => (
                  <SessionItem key={idToText("sess", it.id)} session={it} isOwn={isOwn(it)} />
                ))}
            </ul>
            <DownloadCsv label="Sessions" columns={CSV_COLUMNS} rows={sessions} />
          </>
        )
      }
    </Read>
  );
}
