import type { FoundDesign } from "@touchmark/api";
import { idToText } from "@touchmark/core";
import type { ComponentChildren } from "preact";
import { useRef } from "preact/hooks";
import { useSlot } from "../../declarations/slot.ts";
import { valueOfLoad } from "../../network/use-load.ts";
import { useCached } from "../../records/cache.ts";
import { BlobImage, catalogueEntry, DesignImage } from "../../records/designs/design-image.tsx";
import { ParticipantLink } from "../../records/links.tsx";
import { WarningBadges } from "../../records/warnings.tsx";
import { Loaded } from "../../ui/states.tsx";
import { useSeen } from "../../ui/use-seen.ts";
import { type PriceOf, STOREFRONT } from "./slots.ts";
import "./designs.css";

/** It fills whole rows of two, three or four cards. */
export const DESIGNS_PER_PAGE = 12;
const UNTITLED = "Untitled design";

interface DesignCardProps {
  readonly design: FoundDesign;
  readonly price: ComponentChildren;
}

/** The index's title is shown until the verified one arrives with the image. */
function VerifiedTitle({ design: { version, title } }: Pick<DesignCardProps, "design">) {
  const key = `card ${idToText("vers", version)}`;
  const entry = valueOfLoad(useCached(key, (client) => catalogueEntry(client, version)));
  return <>{(entry === undefined ? title : entry.metadata?.title) ?? UNTITLED}</>;
}

/** A card needs an image and several proofs, so it loads them only once it has been in the window. */
function DesignCard({ design, price }: DesignCardProps) {
  const { version, designer } = design;
  const id = idToText("vers", version);
  const card = useRef<HTMLLIElement>(null);
  const isSeen = useSeen(card);

  return (
    <li ref={card} class="design-card">
      {isSeen ? (
        <DesignImage version={version} />
      ) : (
        <BlobImage blob={undefined} isLoading={isSeen === undefined} />
      )}
      <div>
        <a class="design-card-title" href={`/designs/${id}`}>
          <bdi>{isSeen ? <VerifiedTitle design={design} /> : (design.title ?? UNTITLED)}</bdi>
        </a>
        <p class="design-card-designer muted small">
          by <ParticipantLink id={designer} />
        </p>
        <p class="small">
          {isSeen && price}
          <WarningBadges of={id} />
        </p>
      </div>
    </li>
  );
}

export function DesignGrid({ designs }: { readonly designs: readonly FoundDesign[] }) {
  const storefronts = useSlot(STOREFRONT);
  const grid = (priceOf?: PriceOf) => (
    <ul class="tiles design-grid" aria-label="Designs">
      {designs.map((it) => (
        <DesignCard key={idToText("vers", it.version)} design={it} price={priceOf?.(it.version)} />
      ))}
    </ul>
  );
  return (
    <Loaded load={storefronts} loading={<LoadingGrid />}>
      {([it]) => (it ? <it.Prices grid={grid} /> : grid())}
    </Loaded>
  );
}

export function LoadingGrid() {
  return (
    <div class="tiles design-grid" role="status" aria-busy="true" aria-label="Loading">
      {Array.from({ length: DESIGNS_PER_PAGE }, () => (
        <div class="skeleton design-card-skeleton" />
      ))}
    </div>
  );
}
