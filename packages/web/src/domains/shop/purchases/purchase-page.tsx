/** The page of an order from the shop. It uses a customer's words, and keeps the ledger's under "Details". */

import { type Id, idToText } from "@touchmark/core";
import { orderTotal } from "@touchmark/state";
import { sealsOnUnits } from "@touchmark/tasks/internal";
import { type AddressReading, addressLines } from "@touchmark/tasks/internal/messages";
import {
  arrivalTime,
  describeSize,
  isPurchase,
  makerReceipts,
  type OrderedPart,
  orderPriceLines,
} from "@touchmark/tasks/internal/shop";
import { orderState } from "@touchmark/tasks/internal/trade";
import { Nfc } from "lucide-preact";
import type { ComponentChildren } from "preact";
import { useHasMessages } from "../../../account/account.ts";
import { useLiveRead, useRead } from "../../../account/reads.tsx";
import type { RecordView } from "../../../declarations/record-view.ts";
import { valueOfLoad } from "../../../network/use-load.ts";
import { countryName } from "../../../records/countries.ts";
import { DesignImage } from "../../../records/designs/design-image.tsx";
import { DocumentButton } from "../../../records/document-button.tsx";
import { DesignLink, ParticipantLink, ParticipantName } from "../../../records/links.tsx";
import { PassportAnchor } from "../../../records/passport-link.tsx";
import { AmountRow } from "../../../records/payouts.tsx";
import { PreviewColour } from "../../../records/preview-colour.ts";
import { ButtonLink } from "../../../ui/button.tsx";
import { Card } from "../../../ui/card.tsx";
import { Details } from "../../../ui/details.tsx";
import { Disclosure } from "../../../ui/disclosure.tsx";
import { Page } from "../../../ui/page.tsx";
import { Loaded } from "../../../ui/states.tsx";
import { ShowMore } from "../../../ui/tables/paged.tsx";
import { capitalize } from "../../../ui/text.ts";
import { Time } from "../../../ui/time.tsx";
import { usePolling } from "../../../ui/use-polling.ts";
import { Conversation } from "../../messages/conversation.tsx";
import { LateNotice } from "../../trade/order-next-step.tsx";
import { OrderWarnings } from "../../trade/order-outcome.tsx";
import { OrderProcess } from "../../trade/order-process.tsx";
import { PendingProposal } from "../../trade/order-proposals.tsx";
import { OrderSteps } from "../../trade/order-status.tsx";
import { isBuyerOrMaker, type OrderView } from "../../trade/order-view.ts";
import { OrderReview } from "../reviews/order-review.tsx";
import { NextAction } from "./next-action.tsx";
import { type Delivery, type PurchaseView, readDelivery } from "./purchase-view.ts";
import "./purchases.css";
import { StateBadge } from "../../../ui/badge.tsx";

interface ViewProps {
  readonly view: PurchaseView;
}

function PassportLinks({ units }: Pick<ViewProps["view"], "units">) {
  return (
    <Disclosure
      summary={units.length === 1 ? "Product passport" : "Product passports"}
      startsOpen={units.length <= OPEN_PASSPORTS_MAX}
    >
      <ul class="row disclosed small">
        {units.map(({ id, serial }) => (
          <li key={serial}>
            <PassportAnchor of={idToText("unit", id)}>
              <bdi>{serial}</bdi>
            </PassportAnchor>
          </li>
        ))}
      </ul>
    </Disclosure>
  );
}

function Product({ view, part }: ViewProps & { readonly part: OrderedPart | undefined }) {
  const { order, party, units, outcome, expected } = view;
  const isAsAgreed = outcome === undefined && expected === undefined;
  const { terms, purchase } = order;
  const { currency } = terms;
  const deposit = party === "buyer" ? terms.arbiterFee : terms.bond;
  const hasPassports = party === "maker" || order.shippedAt !== undefined;

  const hasPackingSlip = party === "maker" && order.committedAt !== undefined && order.status !== "CANCELLED";
  const hasMessages = useHasMessages();

  return (
    <Card>
      <div class="with-picture purchase-product">
        <PreviewColour.Provider value={purchase.colour}>
          <DesignImage version={terms.version} />
        </PreviewColour.Provider>
        <div>
          <h2>
            {part?.details ? <bdi>{part.details.fileName}</bdi> : <DesignLink version={terms.version} />}
          </h2>
          <p class="muted small">
            <bdi>{capitalize(purchase.colour)}</bdi> <bdi>{purchase.material}</bdi>, quantity {terms.quantity}
          </p>
          {part?.size && <p class="muted small">{describeSize(part.size)}</p>}
          {part?.details && party === "maker" && <p class="muted small">Unit of the file: {part.unit}</p>}
        </div>
      </div>
      <dl class="amounts">
        {orderPriceLines(terms).map((it) => (
          <AmountRow {...it} currency={currency} />
        ))}
        <AmountRow isTotal label="Total" amount={orderTotal(terms)} currency={currency} />
        {isAsAgreed && party === "maker" && (
          <AmountRow
            label="You receive"
            note="with shipping and tax"
            amount={makerReceipts(terms)}
            currency={currency}
          />
        )}
        {isAsAgreed && deposit > 0 && (
          <AmountRow label="Refundable deposit" amount={deposit} currency={currency} />
        )}
      </dl>
      {hasMessages && (
        <div class="row">
          <DocumentButton title="Receipt" read={(it, client) => it.orderReceipt(client, view.id)} />
          {hasPackingSlip && (
            <DocumentButton
              title="Packing slip"
              read={(it, client) => it.orderPackingSlip(client, view.id)}
            />
          )}
        </div>
      )}
      {hasPassports && units.length > 0 && <PassportLinks units={units} />}
    </Card>
  );
}

const OPEN_PASSPORTS_MAX = 4;
const SEALS_SHOWN = 4;

function Seals({ view: { units } }: ViewProps) {
  return (
    <Card title="Is it genuine?">
      <ShowMore items={units} step={SEALS_SHOWN}>
        {({ id, serial }) => <SealCheck key={serial} unit={id} />}
      </ShowMore>
    </Card>
  );
}

function SealCheck({ unit }: { readonly unit: Id<"unit"> }) {
  const [first] = valueOfLoad(useRead((client) => sealsOnUnits(client, [unit]))) ?? [];
  if (first === undefined) return null;
  return (
    <div class="row-between">
      <bdi>{first.serial}</bdi>
      <ButtonLink icon={Nfc} href={`/units/check/${idToText("seal", first.seal)}`}>
        Check the seal
      </ButtonLink>
    </div>
  );
}

function Address({ view, reading }: ViewProps & { readonly reading: AddressReading }) {
  const country = countryName(view.order.purchase.country);
  if (reading.status === "complete") {
    return (
      <address>
        {addressLines(reading.address).map((it) => (
          <div dir="auto">{it}</div>
        ))}
      </address>
    );
  }
  if (reading.status === "withheld") {
    return (
      <>
        <div>
          <bdi>{reading.town}</bdi>, {country}
        </div>
        {view.order.status === "PLACED" && <div class="muted">You see the full address once you accept.</div>}
      </>
    );
  }
  return (
    <>
      <div>{country}</div>
      <div class="muted">
        {reading.status === "mismatch"
          ? "The address that was sent is not the one on the order."
          : "The address is not available."}
      </div>
    </>
  );
}

function Shipment({ view, delivery: { address, tracking } }: ViewProps & { readonly delivery: Delivery }) {
  const { terms, purchase, shippedAt, deliveredAt, until } = view.order;
  const isUnderWay = until !== undefined && deliveredAt === undefined && view.expected === undefined;
  // An order that is late has no date of arrival until it ships.
  const isAwaited = isUnderWay && view.lateNotes.length === 0;
  return (
    <Details
      items={[
        ["Address", <Address view={view} reading={address} />],
        ["Shipped", shippedAt !== undefined && <Time isDate value={shippedAt} />],
        [
          "Expected by",
          isAwaited && <Time isDate value={arrivalTime(shippedAt ?? terms.dueAt, purchase.transitTime)} />,
        ],
        ["Received", deliveredAt !== undefined && <Time isDate value={deliveredAt} />],
        ["Carrier", tracking && <bdi>{tracking.carrier}</bdi>],
        ["Tracking number", tracking?.number ? <bdi>{tracking.number}</bdi> : undefined],
        [
          "Tracking",
          // The maker chooses the link, so its host is shown.
          tracking?.link && (
            <a href={tracking.link} target="_blank" rel="noreferrer">
              Track the parcel at {new URL(tracking.link).host}
            </a>
          ),
        ],
      ]}
    />
  );
}

const BACK = { href: "/orders", label: "Orders" };

function PurchasePage({ view, details }: ViewProps & { readonly details: ComponentChildren }) {
  const { id, order, party, title } = view;
  const load = useLiveRead((client) => readDelivery(client, id, party === "maker"), [idToText("ordr", id)]);
  // The address and the tracking details follow their transaction, without a new block.
  usePolling(load.reload, order.until !== undefined);

  const delivery = valueOfLoad(load);
  const description = (
    <>
      Ordered on <Time isDate value={order.placedAt} />{" "}
      {party === "buyer" ? (
        <>
          from <ParticipantLink id={order.terms.maker} />
        </>
      ) : (
        <>
          by <ParticipantName id={order.terms.buyer} />
        </>
      )}
    </>
  );

  return (
    <Page
      title={title}
      badge={<StateBadge state={orderState.of(order)} />}
      description={description}
      back={BACK}
    >
      <OrderWarnings view={view} />
      <div class="with-aside purchase">
        <div class="stack">
          <Card>
            <OrderSteps isShop view={view} />
            <LateNotice view={view} />
            <NextAction view={view} delivery={delivery} />
          </Card>
          <PendingProposal view={view} />
          {party === "buyer" && order.shippedAt !== undefined && <Seals view={view} />}
          <OrderProcess view={view} />
          <OrderReview id={id} order={order} />
        </div>
        <div class="stack">
          <Product view={view} part={delivery?.part} />
          <Card title="Delivery">
            <Loaded load={load}>{(it) => <Shipment view={view} delivery={it} />}</Loaded>
          </Card>
        </div>
        <Conversation subject={id} />
      </div>
      <Disclosure summary="Details">
        <div class="disclosed">{details}</div>
      </Disclosure>
    </Page>
  );
}

/** The buyer and the maker of a rate-card order see this page instead of the order's. */
export function purchaseFrame(view: OrderView): RecordView["frame"] {
  const { order } = view;
  if (!isPurchase(order) || !isBuyerOrMaker(view)) return undefined;
  return (columns) => <PurchasePage view={{ ...view, order }} details={columns} />;
}
