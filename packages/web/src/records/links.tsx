/** Links that show a record's verified name. */
import { shortId } from "@touchmark/client/text";
import { type Id, idToText } from "@touchmark/core";
import { participantName, versionTitle } from "@touchmark/tasks";
import type { Load } from "../network/use-load.ts";
import { LoadingText } from "../ui/states.tsx";
import { useCached } from "./cache.ts";

/** `bdi` stops a name in a right-to-left script from reordering the text around it. */
function Name({ load, fallback }: { readonly load: Load<string>; readonly fallback: string }) {
  if (load.status === "loading") return <LoadingText />;
  return <bdi>{load.status === "done" ? load.value : fallback}</bdi>;
}

export function ParticipantName({ id }: { readonly id: Id<"acct"> }) {
  const load = useCached(`name ${idToText("acct", id)}`, (client) => participantName(client, id));
  return <Name load={load} fallback={shortId("acct", id)} />;
}

export function ParticipantLink({ id }: { readonly id: Id<"acct"> }) {
  return (
    <a href={`/participants/${idToText("acct", id)}`}>
      <ParticipantName id={id} />
    </a>
  );
}

export function DesignTitle({ version }: { readonly version: Id<"vers"> }) {
  const load = useCached(`title ${idToText("vers", version)}`, (client) => versionTitle(client, version));
  return <Name load={load} fallback={shortId("vers", version)} />;
}

export function DesignLink({ version }: { readonly version: Id<"vers"> }) {
  return (
    <a href={`/designs/${idToText("vers", version)}`}>
      <DesignTitle version={version} />
    </a>
  );
}
