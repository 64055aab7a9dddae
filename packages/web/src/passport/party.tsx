import type { PassportParty } from "@touchmark/client/light";
import { Badge } from "../ui/badge.tsx";

/** `bdi` keeps a name's direction from reordering the text around it. */
export function Party({ party: { name, country, isSuspended } }: { readonly party: PassportParty }) {
  return (
    <span>
      <bdi>{name}</bdi> {country !== "" && <span class="muted">({country})</span>}
      {isSuspended && (
        <>
          {" "}
          <Badge tone="warning">Suspended</Badge>
        </>
      )}
    </span>
  );
}

export function Parties({ parties }: { readonly parties: readonly PassportParty[] }) {
  if (parties.length === 0) return <>an unnamed author</>;
  return <>{parties.map((it, at) => [at > 0 && ", ", <Party party={it} />])}</>;
}
