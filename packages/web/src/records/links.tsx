/** Links that show a record's verified name. */
import { shortId } from "@touchmark/client/text";
import { type Id, type IdKind, idToText } from "@touchmark/core";
import { publicUnits } from "@touchmark/state";
import { participantName, versionTitle } from "@touchmark/tasks/internal";
import type { Load } from "../network/use-load.ts";
import { Copyable } from "../ui/copyable.tsx";
import { LoadingText } from "../ui/states.tsx";
import { useCached } from "./cache.ts";
import { WarningBadges } from "./warnings.tsx";

/** `bdi` stops a name in a right-to-left script from reordering the text around it. */
export function Name({ load, fallback }: { readonly load: Load<string>; readonly fallback: string }) {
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
    <span>
      <a href={`/designs/${idToText("vers", version)}`}>
        <DesignTitle version={version} />
      </a>
      <WarningBadges of={idToText("vers", version)} />
    </span>
  );
}

/** The start of an id, with a button that copies all of it. */
export function CopyableId<Kind extends IdKind>({
  kind,
  id,
}: {
  readonly kind: Kind;
  readonly id: Id<Kind>;
}) {
  return <Copyable text={idToText(kind, id)} shown={shortId(kind, id)} />;
}

export function UnitSerial({ id }: { readonly id: Id<"unit"> }) {
  const load = useCached(
    `serial ${idToText("unit", id)}`,
    async (client) => (await client.get(publicUnits, id))?.serial ?? shortId("unit", id),
  );
  return (
    <>
      <Name load={load} fallback={shortId("unit", id)} />
      <WarningBadges of={idToText("unit", id)} />
    </>
  );
}
