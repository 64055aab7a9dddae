import {
  entityOfId,
  isNamedKind,
  recordName,
  shortIdText,
  toId,
  type WorkflowClient,
} from "@touchmark/client";
import { valueOfLoad } from "../network/use-load.ts";
import { useCached } from "./cache.ts";
import { ParticipantName } from "./links.tsx";

export function recordPath(id: string): string {
  return `/explorer/records/${encodeURIComponent(id)}`;
}

async function readName(client: WorkflowClient, text: string): Promise<string | undefined> {
  const parsed = entityOfId(text);
  if (parsed === undefined || !isNamedKind(parsed.kind)) return undefined;
  const record = await client.get(parsed.entity, parsed.id);
  return record === undefined ? undefined : await recordName(client, parsed.kind, parsed.id, record);
}

/** The verified name, serial number or design title of any record. Undefined if it has none or is private. */
export function useRecordName(id: string): string | undefined {
  return valueOfLoad(useCached(`record name ${id}`, (client) => readName(client, id)));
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

/** Links a full id of any kind to its page in the explorer. */
export function RecordLink({ id }: { readonly id: string }) {
  const parsed = entityOfId(id);
  if (parsed === undefined) return <code>{id}</code>;
  return (
    <a href={recordPath(id)}>
      {parsed.kind === "acct" ? <ParticipantName id={toId("acct", parsed.id)} /> : <NameWithId id={id} />}
    </a>
  );
}
