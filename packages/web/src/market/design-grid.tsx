import { type FoundDesign, idToText } from "@touchmark/client";
import { valueOfLoad } from "../network/use-load.ts";
import { useCached } from "../records/cache.ts";
import { catalogueEntry, DesignImage } from "../records/design-image.tsx";
import { ParticipantLink } from "../records/links.tsx";
import { Money } from "../records/money.tsx";
import { PolicyBadge } from "./policies.tsx";
import "./market.css";

/** It fills whole rows of two, three or four cards. */
export const DESIGNS_PER_PAGE = 12;

function DesignCard({ design }: { readonly design: FoundDesign }) {
  const { version, designer, policy, price, currency } = design;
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
        <p class="row-between small">
          <span>
            <strong>{price === 0 ? "No" : <Money amount={price} currency={currency} />}</strong>{" "}
            <span class="muted">royalty</span>
          </span>
          <PolicyBadge policy={policy} />
        </p>
      </div>
    </li>
  );
}

export function DesignGrid({ designs }: { readonly designs: readonly FoundDesign[] }) {
  return (
    <ul class="design-grid" aria-label="Designs">
      {designs.map((it) => (
        <DesignCard key={idToText("vers", it.version)} design={it} />
      ))}
    </ul>
  );
}

export function LoadingGrid() {
  return (
    <div class="design-grid" role="status" aria-busy="true" aria-label="Loading">
      {Array.from({ length: DESIGNS_PER_PAGE }, () => (
        <div class="skeleton design-card-skeleton" />
      ))}
    </div>
  );
}
