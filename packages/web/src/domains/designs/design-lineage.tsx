import { formatShare } from "@touchmark/client/files";
import { type Id, idToText } from "@touchmark/core";
import { findRemixes } from "@touchmark/tasks/internal/designs";
import { GitFork } from "lucide-preact";
import type { ComponentChildren } from "preact";
import { Read } from "../../account/reads.tsx";
import { DesignImage } from "../../records/designs/design-image.tsx";
import { DesignLink, ParticipantLink } from "../../records/links.tsx";
import { Money } from "../../records/money.tsx";
import { ButtonLink } from "../../ui/button.tsx";
import { Card } from "../../ui/card.tsx";
import { Details } from "../../ui/details.tsx";
import type { DesignView } from "./design-view.ts";
import { REMIX_RULES } from "./policies.tsx";
import "./designs.css";

const REMIXES_SHOWN_MAX = 12;

/** A design's picture and title in a list, with a line of details. */
export function DesignRow({
  version,
  children,
}: {
  readonly version: Id<"vers">;
  readonly children?: ComponentChildren;
}) {
  return (
    <div class="with-picture design-row">
      <DesignImage version={version} />
      <div>
        <DesignLink version={version} />
        <div class="muted small">{children}</div>
      </div>
    </div>
  );
}

export function Lineage({ id, idText, page: { version, ancestors } }: DesignView) {
  const share = (
    <>
      {formatShare(version.remixBps)} of a remix's royalty
      {version.minIn > 0 && (
        <>
          , and at least <Money amount={version.minIn} currency={version.currency} />
        </>
      )}
    </>
  );
  return (
    <Card title="Remixes">
      {ancestors.map((it) => (
        <DesignRow key={idToText("vers", it.version)} version={it.version}>
          {it.generation === 1 ? "The original" : "An earlier original"}, by <ParticipantLink id={it.owner} />
        </DesignRow>
      ))}
      <Read read={(client) => findRemixes(client, id, REMIXES_SHOWN_MAX)} inputs={[idText]} inline>
        {(all) =>
          all.map((it) => (
            <DesignRow key={idToText("vers", it)} version={it}>
              A remix of this design
            </DesignRow>
          ))
        }
      </Read>
      <Details
        items={[
          ["Who may remix", REMIX_RULES.find((it) => it.value === version.remix)?.label],
          ["This design gets", version.remix !== "none" && share],
        ]}
      />
      {version.status === "LIVE" && version.remix !== "none" && (
        <ButtonLink icon={GitFork} href={`/publish?remix=${idText}`}>
          Publish a remix
        </ButtonLink>
      )}
    </Card>
  );
}
