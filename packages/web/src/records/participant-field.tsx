import { listParticipants, PAGE_MAX } from "@touchmark/api";
import type { Role } from "@touchmark/state";
import type { ComponentChildren } from "preact";
import { useId } from "preact/hooks";
import { valueOfLoad } from "../network/use-load.ts";
import { Field } from "../ui/forms/fields.tsx";
import { useCached } from "./cache.ts";

interface ParticipantFieldProps {
  readonly label: string;
  readonly hint?: ComponentChildren;
  readonly required?: boolean;
  /** Suggests only participants with this role. */
  readonly withRole?: Role;
  readonly value: string;
  readonly onChange: (value: string) => void;
}

/** A participant's name or id. The suggestions are unverified, so pass the text to `resolveParticipant`. */
export function ParticipantField({
  label,
  hint,
  required,
  withRole,
  value,
  onChange,
}: ParticipantFieldProps) {
  const listId = useId();
  const page = useCached("participant suggestions", (client) =>
    client.api.call(listParticipants, { limit: PAGE_MAX }),
  );
  const names = (valueOfLoad(page)?.items ?? [])
    .map((it) => it.record)
    .filter((it) => it.status === "VERIFIED" && (!withRole || it.roles.some(({ role }) => role === withRole)))
    .flatMap((it) => it.name ?? []);
  return (
    <Field label={label} hint={hint}>
      {(control) => (
        <>
          <input
            {...control}
            list={listId}
            autoComplete="off"
            required={required}
            value={value}
            onInput={(event) => onChange(event.currentTarget.value)}
          />
          <datalist id={listId}>
            {names.toSorted().map((name) => (
              <option value={name} />
            ))}
          </datalist>
        </>
      )}
    </Field>
  );
}
