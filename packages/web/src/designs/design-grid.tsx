import type { FoundDesign } from "@touchmark/api";
import type { PageReader } from "@touchmark/client";
import { idToText } from "@touchmark/core";
import type { ComponentChildren } from "preact";
import { useSlot } from "../declarations/slot.ts";
import { valueOfLoad } from "../network/use-load.ts";
import { useCached } from "../records/cache.ts";
import { catalogueEntry, DesignImage } from "../records/design-image.tsx";
import { ParticipantLink } from "../records/links.tsx";
import { Money } from "../records/money.tsx";
import { WarningBadges } from "../records/warnings.tsx";
import { Loaded } from "../ui/states.tsx";
import { DownloadCsv } from "../ui/tables/download-csv.tsx";
import type { Column } from "../ui/tables/table.tsx";
import { PolicyBadge } from "./policies.tsx";
import { type PriceOf, STOREFRONT } from "./slots.ts";
import "./designs.css";

/** It fills whole rows of two, three or four cards. */
export const DESIGNS_PER_PAGE = 12;

interface DesignCardProps {
  readonly design: FoundDesign;
  readonly price: ComponentChildren;
}

function DesignCard({ design, price }: DesignCardProps) {
  const { version, designer } = design;
  const id = idToText("vers", version);
  // The index's title is shown until the verified one arrives with the image.
  const entry = valueOfLoad(useCached(`card ${id}`, (client) => catalogueEntry(client, version)));
  const title = (entry === undefined ? design.title : entry.metadata?.title) ?? "Untitled design";
  return (
    <li class="design-card">
      <DesignImage version={version} />
      <div>
        <a class="design-card-title" href={`/designs/${id}`}>
          <bdi>{title}</bdi>
        </a>
        <p class="design-card-designer muted small">
          by <ParticipantLink id={designer} />
        </p>
        <p class="small">
          {price}
          <WarningBadges of={id} />
        </p>
      </div>
    </li>
  );
}

const CSV_COLUMNS: readonly Column<FoundDesign>[] = [
  { header: "Title", cell: (it) => it.title },
  { header: "Designer", cell: (it) => <ParticipantLink id={it.designer} /> },
  { header: "Royalty", cell: (it) => <Money amount={it.price} currency={it.currency} /> },
  { header: "Access", cell: (it) => <PolicyBadge policy={it.policy} /> },
  { header: "Licence", cell: (it) => it.licence },
  { header: "Tags", cell: (it) => it.tags.join(", ") },
];

interface DesignGridProps {
  readonly designs: readonly FoundDesign[];
  readonly allDesigns: PageReader<FoundDesign>;
}

export function DesignGrid({ designs, allDesigns }: DesignGridProps) {
  const storefronts = useSlot(STOREFRONT);
  const keyOf = (it: FoundDesign) => idToText("vers", it.version);
  const grid = (priceOf?: PriceOf) => (
    <div>
      <ul class="tiles design-grid" aria-label="Designs">
        {designs.map((it) => (
          <DesignCard key={keyOf(it)} design={it} price={priceOf?.(it.version)} />
        ))}
      </ul>
      <DownloadCsv label="Designs" columns={CSV_COLUMNS} rows={allDesigns} keyOf={keyOf} />
    </div>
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
