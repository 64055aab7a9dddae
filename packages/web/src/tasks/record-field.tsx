import { shortId } from "@touchmark/client/text";
import { idToText, toId } from "@touchmark/core";
import { hasColumns } from "@touchmark/state";
import { type RecordControl, recordName, type TaskClient, viewerOf } from "@touchmark/tasks";
import { useRead } from "../account/reads.tsx";
import { valueOfLoad } from "../network/use-load.ts";
import { TextField, type ValueProps } from "../ui/forms/fields.tsx";

const SUGGESTIONS_MAX = 20;

/** The viewer's records that fit. They are the node's word, and the task proves the one that is chosen. */
async function readSuggestions(client: TaskClient, { entity, fits }: RecordControl) {
  const { idKind } = entity;
  if (!hasColumns(entity) || idKind === undefined || entity.linkIndex === undefined) return [];
  const viewer = await viewerOf(client);
  const { items } = await client.api.list(entity, { of: idToText("acct", await client.me()) });
  const suggestions: { readonly value: string; readonly label: string | undefined }[] = [];
  for (const { id, record } of items)
    if (suggestions.length < SUGGESTIONS_MAX && id instanceof Uint8Array && (await fits(record, viewer, id)))
      suggestions.push({
        value: shortId(idKind, toId(idKind, id)),
        label: await recordName(client, idKind, id, record),
      });
  return suggestions;
}

export function RecordField({ control, ...props }: ValueProps<string> & { readonly control: RecordControl }) {
  const suggestions = useRead((client) => readSuggestions(client, control), [control]);
  return <TextField {...props} suggestions={valueOfLoad(suggestions) ?? []} />;
}
