import { shortId } from "@touchmark/client/text";
import { idToText, toId } from "@touchmark/core";
import { isListed } from "@touchmark/state";
import { type RecordControl, recordName, type TaskClient, viewerOf } from "@touchmark/tasks";
import { useId } from "preact/hooks";
import { useClient } from "../account/account.ts";
import { useLoad, valueOfLoad } from "../network/use-load.ts";
import { Field } from "../ui/forms/fields.tsx";

const SUGGESTIONS_MAX = 20;

/** The viewer's records that fit. They are the node's word, and the task proves the one that is chosen. */
async function readSuggestions(client: TaskClient, { entity, fits }: RecordControl) {
  const { idKind } = entity;
  if (!isListed(entity) || idKind === undefined || entity.linkIndex === undefined) return [];
  const viewer = await viewerOf(client);
  const { items } = await client.api.list(entity, { of: idToText("acct", await client.me()) });
  const suggestions: { readonly id: string; readonly name: string | undefined }[] = [];
  for (const { id, record } of items)
    if (suggestions.length < SUGGESTIONS_MAX && id instanceof Uint8Array && (await fits(record, viewer, id)))
      suggestions.push({
        id: shortId(idKind, toId(idKind, id)),
        name: await recordName(client, idKind, id, record),
      });
  return suggestions;
}

interface RecordFieldProps {
  readonly control: RecordControl;
  readonly label: string;
  readonly hint: string;
  readonly required: boolean;
  readonly value: string;
  readonly onChange: (value: string) => void;
}

export function RecordField({ control, required, value, onChange, ...props }: RecordFieldProps) {
  const [client, listId] = [useClient(), useId()];
  const suggestions = valueOfLoad(useLoad(() => readSuggestions(client, control), [client, control])) ?? [];
  return (
    <Field {...props}>
      {(attributes) => (
        <>
          <input
            {...attributes}
            list={listId}
            autoComplete="off"
            required={required}
            value={value}
            onInput={(event) => onChange(event.currentTarget.value)}
          />
          <datalist id={listId}>
            {suggestions.map(({ id, name }) => (
              <option value={id}>{name}</option>
            ))}
          </datalist>
        </>
      )}
    </Field>
  );
}
