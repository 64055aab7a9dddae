/** The parts of a design's page about custom orders, makers' offers and the royalty split. */
import { ignoreDenial } from "@touchmark/client";
import { DAY, equalBytes, idToText } from "@touchmark/core";
import type { Offer } from "@touchmark/state";
import type { Found } from "@touchmark/tasks";
import { findOffers } from "@touchmark/tasks/internal/trade";
import { Factory, FilePen, MessageSquareQuote } from "lucide-preact";
import { useMe } from "../../account/account.ts";
import { BusinessesOnly } from "../../account/businesses-only.tsx";
import { useRead } from "../../account/reads.tsx";
import { currentChain } from "../../network/chains.ts";
import { valueOfLoad } from "../../network/use-load.ts";
import { DesignLink, ParticipantLink } from "../../records/links.tsx";
import { Money, moneyColumn } from "../../records/money.tsx";
import { regionName } from "../../records/places.ts";
import { ButtonLink } from "../../ui/button.tsx";
import { Card } from "../../ui/card.tsx";
import { Disclosure } from "../../ui/disclosure.tsx";
import { Empty, Loaded, LoadingText } from "../../ui/states.tsx";
import { actionsColumn, Table } from "../../ui/tables/table.tsx";
import { countOf } from "../../ui/text.ts";
import type { DesignView } from "./design-view.ts";

/** The value is undefined for a visitor. A customer's list is empty. */
export function useOffers({ id, idText }: DesignView) {
  return useRead((client) => findOffers(client, { version: id, quantity: 1 }).catch(ignoreDenial), [idText]);
}

interface OffersProps extends DesignView {
  readonly offers: ReturnType<typeof useOffers>;
}

function OrderLinks({ idText, isPrimary }: Pick<DesignView, "idText"> & { readonly isPrimary: boolean }) {
  return (
    <>
      <ButtonLink
        variant={isPrimary ? "primary" : undefined}
        icon={FilePen}
        href={`/designs/${idText}/order`}
      >
        Custom order
      </ButtonLink>
      <ButtonLink icon={MessageSquareQuote} href={`/rfqs/new?design=${idText}`}>
        Request quotes
      </ButtonLink>
    </>
  );
}

/** For a design that has no price from a rate card. */
export function OrderCard({ idText, offers }: OffersProps) {
  const cheapest = valueOfLoad(offers)?.[0]?.record;
  return (
    <Card>
      <div>
        <p class="stat-value">
          {offers.status === "loading" && <LoadingText />}
          {offers.status !== "loading" && cheapest === undefined && "Price on request"}
          {cheapest && (
            <>
              From <Money amount={cheapest.unitPrice} currency={cheapest.agreement.currency} />
            </>
          )}
        </p>
        <p class="muted small">
          {cheapest
            ? "Per unit, including the royalty."
            : "Agree a price with a maker, or ask several for quotes."}
        </p>
      </div>
      <div class="stack-tight">
        <OrderLinks idText={idText} isPrimary />
      </div>
    </Card>
  );
}

export function OtherWaysToOrder(props: OffersProps) {
  return (
    <Card
      title="Other ways to order"
      description="For verified businesses that need inspection, seals or their own terms."
    >
      <div class="row">
        <OrderLinks idText={props.idText} isPrimary={false} />
        <PublishOfferLink {...props} />
      </div>
      <Disclosure summary="Offers from makers">
        <div class="disclosed">
          <OfferTable {...props} />
        </div>
      </Disclosure>
    </Card>
  );
}

export function RoyaltyCard({ id, page: { version, royalties } }: DesignView) {
  const paid = royalties.filter((it) => it.amount > 0);
  return (
    <Card>
      <div class="stack-tight small">
        <div class="amount-line">
          <h2 class="amount-heading">Royalty per unit</h2>
          <strong>
            {version.price === 0 ? "None" : <Money amount={version.price} currency={version.currency} />}
          </strong>
        </div>
        {paid.map((it) => (
          <p class="amount-line muted">
            <span>
              To <ParticipantLink id={it.payee} />
              {!equalBytes(it.version, id) && (
                <>
                  {" "}
                  for <DesignLink version={it.version} />
                </>
              )}
            </span>
            <Money amount={it.amount} currency={version.currency} />
          </p>
        ))}
      </div>
    </Card>
  );
}

function PublishOfferLink({ idText }: OffersProps) {
  if (!useMe()?.roles.includes("maker")) return null;
  return <ButtonLink href={`/workshop/offers/new?design=${idText}`}>Offer to make this</ButtonLink>;
}

export function Offers(props: OffersProps) {
  return (
    <Card title="Offers from makers" actions={<PublishOfferLink {...props} />}>
      <OfferTable {...props} />
    </Card>
  );
}

function OfferTable({ idText, offers }: OffersProps) {
  const isHidden = useMe()?.isVerified !== true && currentChain().access === "members";
  const empty = (
    <Empty icon={Factory} title="No maker has made an offer yet">
      You can still order at a price that you agree with a maker, or request quotes.
    </Empty>
  );
  return (
    <Loaded load={offers}>
      {(rows) =>
        rows === undefined || (isHidden && rows.length === 0) ? (
          <BusinessesOnly to="see makers' offers" />
        ) : (
          <Table
            label="Offers"
            rows={rows}
            keyOf={(it) => idToText("offr", it.id)}
            empty={empty}
            columns={[
              { header: "Maker", cell: (it) => <ParticipantLink id={it.record.maker} /> },
              { header: "Made in", wideOnly: true, cell: (it) => regionName(it.record.region) },
              { header: "Machine", wideOnly: true, cell: (it) => it.record.machineModel },
              {
                header: "Lead time",
                cell: (it) => countOf(Math.ceil(Number(it.record.leadTime) / Number(DAY)), "day"),
              },
              moneyColumn<Found<"offr", Offer>>("Unit price", ({ record }) => [
                record.unitPrice,
                record.agreement.currency,
              ]),
              actionsColumn<Found<"offr", Offer>>((it) => (
                <ButtonLink small href={`/designs/${idText}/order?offer=${idToText("offr", it.id)}`}>
                  Choose
                </ButtonLink>
              )),
            ]}
          />
        )
      }
    </Loaded>
  );
}
