import type { FoundDesign } from "@touchmark/api";
import type { PageReader } from "@touchmark/client";
import { idToText } from "@touchmark/core";
import { designVersions } from "@touchmark/state";
import { designPart, type Market } from "@touchmark/tasks/overview";
import { useRead } from "../account/reads.tsx";
import { type Load, valueOfLoad } from "../network/use-load.ts";
import { useCached } from "../records/cache.ts";
import { catalogueEntry, DesignImage } from "../records/design-image.tsx";
import { ParticipantLink } from "../records/links.tsx";
import { Money } from "../records/money.tsx";
import { WarningBadges } from "../records/warnings.tsx";
import { destination } from "../shop/destination.tsx";
import { useMarket } from "../shop/prices.ts";
import { LoadingText } from "../ui/states.tsx";
import { DownloadCsv } from "../ui/tables/download-csv.tsx";
import type { Column } from "../ui/tables/table.tsx";
import { PolicyBadge } from "./policies.tsx";
import "./designs.css";

/** It fills whole rows of two, three or four cards. */
export const DESIGNS_PER_PAGE = 12;

interface DesignCardProps {
  readonly design: FoundDesign;
  readonly market: Load<Market>;
}

/** The lowest price for one unit, delivered to the visitor's country. */
function FromPrice({ design: { version }, market }: DesignCardProps) {
  const [{ country }, cards] = [destination.value, valueOfLoad(market)];
  const lowest = useRead(
    async (client) => {
      if (cards === undefined) return undefined;
      const [record, { metadata }] = await Promise.all([
        client.require(designVersions, version),
        catalogueEntry(client, version),
      ]);
      const part = designPart(record, metadata);
      return typeof part === "string" ? undefined : (await cards.quotes(part, { qty: 1, country }, 1))[0];
    },
    [cards, country],
  );
  if (market.status === "loading" || lowest.status === "loading") return <LoadingText />;
  const price = valueOfLoad(lowest);
  if (price === undefined) return <span class="muted">Price on request</span>;
  return (
    <>
      <span class="muted">from</span>{" "}
      <strong>
        <Money amount={price.total} currency={price.currency} />
      </strong>
      <span class="muted">, delivered</span>
    </>
  );
}

function DesignCard({ design, market }: DesignCardProps) {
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
          <FromPrice design={design} market={market} />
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
  const market = useMarket();
  const keyOf = (it: FoundDesign) => idToText("vers", it.version);
  return (
    <div>
      <ul class="tiles design-grid" aria-label="Designs">
        {designs.map((it) => (
          <DesignCard key={keyOf(it)} design={it} market={market} />
        ))}
      </ul>
      <DownloadCsv label="Designs" columns={CSV_COLUMNS} rows={allDesigns} keyOf={keyOf} />
    </div>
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
