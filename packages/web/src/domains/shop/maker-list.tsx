import { idToText } from "@touchmark/core";
import type { Rating as RatingRecord } from "@touchmark/state";
import { averageStars, distanceToMaker, loadRatings, type MakerQuote } from "@touchmark/tasks/internal/shop";
import { useState } from "preact/hooks";
import { useRead } from "../../account/reads.tsx";
import { valueOfLoad } from "../../network/use-load.ts";
import { countryName } from "../../records/countries.ts";
import { ParticipantLink, ParticipantName } from "../../records/links.tsx";
import { Money } from "../../records/money.tsx";
import { Button } from "../../ui/button.tsx";
import { Card } from "../../ui/card.tsx";
import { Select } from "../../ui/forms/fields.tsx";
import { Loading } from "../../ui/states.tsx";
import { formatCount } from "../../ui/text.ts";
import type { BuyProps } from "./buy-card.tsx";
import { DeliveryDate } from "./delivery-date.tsx";
import { TownField, useOrigin } from "./destination.tsx";
import { Rating } from "./reviews/rating.tsx";

const SORTS = [
  { value: "total", label: "Lowest price" },
  { value: "date", label: "Earliest delivery" },
  { value: "distance", label: "Nearest" },
  { value: "rating", label: "Best rated" },
] as const;
type Sort = (typeof SORTS)[number]["value"];

/** The lowest comes first. */
function rankOf(it: MakerQuote, sort: Sort, ratings: ReadonlyMap<string, RatingRecord> | undefined): number {
  const rating = ratings?.get(idToText("acct", it.card.maker));
  return {
    total: it.total,
    date: Number(it.deliveryTime),
    distance: it.distanceKm ?? 0,
    rating: -((rating && averageStars(rating)) ?? 0),
  }[sort];
}

function MakerRow({
  price,
  onChoose,
}: {
  readonly price: MakerQuote;
  readonly onChoose: (() => unknown) | undefined;
}) {
  const { card, currency, distanceKm } = price;
  return (
    <li class="maker-quote">
      <div>
        <p class="row">
          <strong>
            <ParticipantLink id={card.maker} />
          </strong>
          <span class="small">
            <Rating maker={card.maker} />
          </span>
        </p>
        <p class="muted small">
          <bdi>{card.location.town}</bdi>, {countryName(card.location.country)}
        </p>
        <p class="muted small">
          {distanceKm !== undefined && `${formatCount(distanceKm)} km away · `}
          <bdi>{card.process}</bdi>
        </p>
      </div>
      <div>
        <strong>
          <Money amount={price.total} currency={currency} />
        </strong>
        {price.deposit > 0 && (
          <p class="muted small">
            + <Money amount={price.deposit} currency={currency} /> deposit
          </p>
        )}
      </div>
      <p class="maker-quote-date small">
        <span class="muted">Arrives by</span> <DeliveryDate after={price.deliveryTime} />
      </p>
      <Button small disabled={onChoose === undefined} onClick={() => onChoose?.()}>
        Choose
        <span class="visually-hidden">
          {" "}
          <ParticipantName id={card.maker} />
        </span>
      </Button>
    </li>
  );
}

/** Every maker's price for the buyer's choices. `BuyCard` explains why there is none. */
export function MakerList({ prices: { quotes, quantity, materials }, onBuy }: BuyProps) {
  const [sort, setSort] = useState<Sort>("total");
  // The towns load after the prices, which must not wait for them.
  const origin = useOrigin();
  const found = valueOfLoad(quotes)?.map((it) => ({
    ...it,
    distanceKm: origin && distanceToMaker(it.card, origin),
  }));
  const makers = sort === "rating" ? (found ?? []).map((it) => it.card.maker) : [];
  const makersText = makers.map((it) => idToText("acct", it)).join();
  const ratings = valueOfLoad(useRead((client) => loadRatings(client, makers), [makersText]));
  if (materials.length === 0 || found?.length === 0 || quotes.status === "failed") return null;
  const sorted = found?.toSorted((a, b) => rankOf(a, sort, ratings) - rankOf(b, sort, ratings));
  return (
    <Card title="Compare makers" description="Prices include shipping and tax. A deposit is refundable.">
      <div class="shop-options">
        <Select label="Sort by" options={SORTS} value={sort} onChange={setSort} />
        <TownField />
      </div>
      {sorted === undefined ? (
        <Loading />
      ) : (
        <ul class="items" aria-label="Makers">
          {sorted.map((it) => (
            <MakerRow
              key={idToText("card", it.cardId)}
              price={it}
              onChoose={quantity === undefined ? undefined : () => onBuy(it, quantity)}
            />
          ))}
        </ul>
      )}
    </Card>
  );
}
