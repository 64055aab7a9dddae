import { durationInWords } from "@touchmark/client/text";
import { idToText } from "@touchmark/core";
import type { RateCard } from "@touchmark/state";
import type { Found } from "@touchmark/tasks";
import { ownRateCards, rateCardState, withdrawRateCard } from "@touchmark/tasks/internal/shop";
import { Tag } from "lucide-preact";
import { Read } from "../../../account/reads.tsx";
import { SignedIn } from "../../../account/signed-in.tsx";
import { countryName } from "../../../records/countries.ts";
import { Money } from "../../../records/money.tsx";
import { TaskButton } from "../../../tasks/task-controls.tsx";
import { StateBadge } from "../../../ui/badge.tsx";
import { ButtonLink } from "../../../ui/button.tsx";
import { Card } from "../../../ui/card.tsx";
import { lines } from "../../../ui/details.tsx";
import { Page } from "../../../ui/page.tsx";
import { EmptyCard } from "../../../ui/states.tsx";

const NEW_CARD_PATH = "/workshop/rate-card/new";

function OwnCard({ id, record }: Found<"card", RateCard>) {
  const { process, status, location, buildVolume: size, materials, currency } = record;
  const card = idToText("card", id);
  const isActive = status === "ACTIVE";
  const prices = materials.map((it) => (
    <>
      <bdi>{it.name}</bdi>: <Money amount={it.pricePerCm3} currency={currency} /> per cm³
    </>
  ));
  return (
    <Card
      title={<bdi>{process}</bdi>}
      actions={<StateBadge state={rateCardState.of(record)} />}
      details={[
        ["Ships from", `${location.town}, ${countryName(location.country)}`],
        ["Largest part", `${size.x} × ${size.y} × ${size.z} mm`],
        ["Materials", lines(prices)],
        ["Set-up fee", <Money amount={record.setupFee} currency={currency} />],
        ["Lead time", durationInWords(record.leadTime)],
      ]}
    >
      <div class="row">
        <ButtonLink href={`/workshop/rate-card/${card}`}>
          {isActive ? "Change prices" : "Take orders again"}
        </ButtonLink>
        {isActive && <TaskButton variant="quiet" task={withdrawRateCard} fixed={{ card }} />}
      </div>
    </Card>
  );
}

function OwnCards({ cards }: { readonly cards: readonly Found<"card", RateCard>[] }) {
  if (cards.length === 0) {
    return (
      <EmptyCard
        icon={Tag}
        title="Sell in the shop"
        actions={
          <ButtonLink variant="primary" href={NEW_CARD_PATH}>
            Set up your prices
          </ButtonLink>
        }
      >
        Fill in one form. Buyers then see your price for every part that you can make.
      </EmptyCard>
    );
  }
  return (
    <>
      {cards.map((it) => (
        <OwnCard key={idToText("card", it.id)} {...it} />
      ))}
      <div>
        <ButtonLink href={NEW_CARD_PATH}>Add another process</ButtonLink>
      </div>
    </>
  );
}

export function RateCardsPage() {
  return (
    <Page narrow title="Rate card" description="Your prices in the shop.">
      <SignedIn to="set your prices">
        {() => (
          <Read live read={ownRateCards}>
            {(cards) => <OwnCards cards={cards} />}
          </Read>
        )}
      </SignedIn>
    </Page>
  );
}
