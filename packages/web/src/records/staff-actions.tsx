/** I-23: who acted for a company. */

import { ignoreDenial } from "@touchmark/client";
import { bytesToHex } from "@touchmark/core";
import { tasksOfOperation } from "@touchmark/importer/internal/catalog";
import { type StaffAction, staffActions } from "@touchmark/state";
import { operationName } from "@touchmark/tasks/internal";
import { useLiveRead } from "../account/reads.tsx";
import { valueOfLoad } from "../network/use-load.ts";
import { Card } from "../ui/card.tsx";
import { Time } from "../ui/time.tsx";
import { useCached } from "./cache.ts";
import { ParticipantName } from "./links.tsx";

/**
 * Returns the summary of the only task that sends the operation, or else the operation's own title. If several
 * tasks share the operation, the log cannot tell which one ran.
 */
async function loadActionTitle(operation: string): Promise<string> {
  const [task, other] = await tasksOfOperation(operation);
  if (task !== undefined && other === undefined) return task.summary;

  const { operationTitle } = await import("@touchmark/tasks/internal/operations");
  return operationTitle(operation);
}

export function ActionTitle({ action }: { readonly action: StaffAction }) {
  const name = operationName(action.operation);
  return <>{valueOfLoad(useCached(`title of ${name}`, () => loadActionTitle(name)))}</>;
}

export function Actors({ action: { by, approvedBy } }: { readonly action: StaffAction }) {
  return (
    <>
      <ParticipantName id={by} />
      {approvedBy && (
        <>
          , approved by <ParticipantName id={approvedBy} />
        </>
      )}
    </>
  );
}

/** Renders nothing unless the viewer's staff have acted on the record. */
export function StaffActions({ record }: { readonly record: Uint8Array }) {
  const actions = valueOfLoad(
    useLiveRead(
      async (client) => client.get(staffActions, { company: await client.me(), record }).catch(ignoreDenial),
      [bytesToHex(record)],
    ),
  );
  if (actions === undefined) return null;
  return (
    <Card title="Who acted for you">
      <ul class="items">
        {actions.map((it) => (
          <li>
            <strong>
              <ActionTitle action={it} />
            </strong>
            <p class="muted small">
              <Actors action={it} /> · <Time value={it.at} />
            </p>
          </li>
        ))}
      </ul>
    </Card>
  );
}
