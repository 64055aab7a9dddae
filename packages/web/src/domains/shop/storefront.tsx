/** What the shop adds to the catalogue. It is on the first page, so it must load no task. */
import type { Id } from "@touchmark/core";
import { designVersions } from "@touchmark/state";
import type { TaskClient } from "@touchmark/tasks";
import { designPart } from "@touchmark/tasks/internal/shop/goods";
import type { Market } from "@touchmark/tasks/internal/shop/market";
import { Upload } from "lucide-preact";
import { useRead } from "../../account/reads.tsx";
import { type Load, valueOfLoad } from "../../network/use-load.ts";
import { catalogueEntry } from "../../records/designs/design-image.tsx";
import { Money } from "../../records/money.tsx";
import { ButtonLink } from "../../ui/button.tsx";
import { LoadingText } from "../../ui/states.tsx";
import type { Storefront } from "../designs/slots.ts";
import { CountryField, destination } from "./destination.tsx";
import { useMarket } from "./prices.ts";
import { ResumeNotice } from "./resume-notice.tsx";

async function readLowestQuote(client: TaskClient, market: Market, version: Id<"vers">, country: string) {
  const [record, { metadata }] = await Promise.all([
    client.require(designVersions, version),
    catalogueEntry(client, version),
  ]);
  const part = designPart(record, metadata);
  if (typeof part === "string") return undefined;

  const [lowest] = await market.quotes(part, { quantity: 1, country }, 1);
  return lowest;
}

/** The lowest price for one unit, delivered to the visitor's country. */
function FromPrice({ version, market }: { readonly version: Id<"vers">; readonly market: Load<Market> }) {
  const { country } = destination.value;
  const cards = valueOfLoad(market);
  const lowest = useRead(
    async (client) => cards && (await readLowestQuote(client, cards, version, country)),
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

export const storefront: Storefront = {
  Actions: () => (
    <ButtonLink href="/upload" icon={Upload}>
      Upload for a price
    </ButtonLink>
  ),
  Notices: ResumeNotice,
  Filters: () => <CountryField />,
  Prices: function Prices({ grid }) {
    const market = useMarket();
    return grid((version) => <FromPrice version={version} market={market} />);
  },
};
