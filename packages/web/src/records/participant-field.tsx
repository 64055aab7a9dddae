import { listParticipants, PAGE_MAX } from "@touchmark/api";
import type { Role } from "@touchmark/state";
import { valueOfLoad } from "../network/use-load.ts";
import { TextField, type ValueProps } from "../ui/forms/fields.tsx";
import { useCached } from "./cache.ts";

interface ParticipantFieldProps extends ValueProps<string> {
  /** Suggests only participants with this role. */
  readonly withRole?: Role;
}

/** A participant's name or id. The suggestions are unverified, so pass the text to `resolveParticipant`. */
export function ParticipantField({ withRole, ...props }: ParticipantFieldProps) {
  const page = useCached("participant suggestions", (client) =>
    client.api.call(listParticipants, { limit: PAGE_MAX }),
  );
  const names = (valueOfLoad(page)?.items ?? [])
    .map((it) => it.record)
    .filter((it) => it.status === "VERIFIED" && (!withRole || it.roles.some(({ role }) => role === withRole)))
    .flatMap((it) => it.name ?? []);
  return <TextField {...props} suggestions={names.toSorted().map((value) => ({ value }))} />;
}
