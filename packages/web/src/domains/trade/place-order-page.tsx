import { durationInWords, formatMoney } from "@touchmark/client/text";
import { idToText } from "@touchmark/core";
import type { TaskResult } from "@touchmark/tasks";
import { createOrder } from "@touchmark/tasks/trade";
import { useState } from "preact/hooks";
import { useLocation, useRoute } from "preact-iso";
import { Read } from "../../account/reads.tsx";
import { SignedIn } from "../../account/signed-in.tsx";
import { parseId } from "../../records/ids.ts";
import { Money } from "../../records/money.tsx";
import { useStartTask } from "../../tasks/task-controls.tsx";
import { useTaskFields } from "../../tasks/task-fields.tsx";
import { Card } from "../../ui/card.tsx";
import { RadioGroup } from "../../ui/forms/fields.tsx";
import { Form } from "../../ui/forms/form.tsx";
import { Notice } from "../../ui/notice.tsx";
import { Page } from "../../ui/page.tsx";
import { type OrderChoices, readOrderChoices } from "./order-form.ts";
import { OrderSummary } from "./order-summary.tsx";
import { OrderTermsFields } from "./terms-fields.tsx";

const OWN_PRICE = {
  value: "own price",
  label: "Propose a price",
  hint: "Choose any maker. The maker can accept or reject.",
};
const DEAL = ["maker", "unitPrice", "dueIn"];
const NEEDS = ["quantity", "configuration"];

function offerOption({ id, makerName, record }: OrderChoices["offers"][number]) {
  const { unitPrice, agreement, leadTime, firm, quantity } = record;
  return {
    value: idToText("offr", id),
    label: makerName,
    hint: (
      <>
        <Money amount={unitPrice} currency={agreement.currency} /> each, within {durationInWords(leadTime)}.{" "}
        Up to {quantity} available.{agreement.requiresSeal && " Sealed."}
        {agreement.requiresInspection && " Inspected."}
        {firm && " Accepted at once."}
      </>
    ),
  };
}

function PlaceOrderForm({ choices }: { readonly choices: OrderChoices }) {
  const { query, route } = useLocation();
  const start = useStartTask();
  const { id, offers, makers, currency, version } = choices;
  const offerWith = (text: string | undefined) => offers.find((it) => idToText("offr", it.id) === text);
  // A link can choose the offer or the maker. Otherwise the form starts with the cheapest offer.
  const linked = query["maker"] ?? "";
  const maker = makers.length === 0 || makers.some((it) => it.value === linked) ? linked : "";
  const first =
    offerWith(query["offer"]) ??
    offers.find((it) => maker === "" || idToText("acct", it.record.maker) === maker);
  const [chosen, setChosen] = useState(first === undefined ? OWN_PRICE.value : idToText("offr", first.id));
  const offer = offerWith(chosen);
  const offered = offer && {
    offer: chosen,
    maker: idToText("acct", offer.record.maker),
    unitPrice: "",
    dueIn: "",
  };
  const fields = useTaskFields(createOrder, {
    fixed: {
      version: idToText("vers", id),
      currency: offer?.record.agreement.currency ?? currency.code,
      offer: "",
      ...offered,
    },
    initial: { maker, quantity: "1", dueIn: "14d" },
    choices: makers.length === 0 ? {} : { maker: makers },
  });
  const isGone = (text = OWN_PRICE.value) => text !== OWN_PRICE.value && offerWith(text) === undefined;
  const isFilled = (name: string) => [fields.entries[name] ?? []].flat().some((it) => it !== "");
  const onDone = (report: TaskResult) => route(`/orders/${report.fields["order"]}`);
  return (
    <Form onSubmit={() => start(createOrder, fields.entries, { onError: fields.showError, onDone })}>
      <div class="with-aside">
        <div class="stack">
          <Card title="Who makes it">
            {[query["offer"], chosen].some(isGone) && (
              <Notice tone="warning" title="The offer that you chose is no longer available">
                If you were interrupted while ordering, check <a href="/orders">your orders</a> before you
                order again.
              </Notice>
            )}
            {offers.length > 0 ? (
              <RadioGroup
                label="Offers"
                options={[...offers.map(offerOption), OWN_PRICE]}
                value={offer ? chosen : OWN_PRICE.value}
                onChange={setChosen}
              />
            ) : (
              <p class="muted small">
                No maker offers this design yet. Propose a price to a maker, or{" "}
                <a href={`/rfqs/new?design=${idToText("vers", id)}`}>ask all makers for quotes</a>.
              </p>
            )}
            {fields.render(...DEAL)}
            {version.price > 0 && (
              <p class="muted small">
                The price includes the royalty of {formatMoney(version.price, currency)}.
              </p>
            )}
          </Card>
          <Card title="What you need">
            <div class="columns">{fields.render(...NEEDS)}</div>
          </Card>
          <Card
            title="Terms"
            description="What you pay now stays in escrow until the order settles. You can dispute it before then."
          >
            <OrderTermsFields fields={fields} except={[...DEAL, ...NEEDS]} hasOffer={offer !== undefined} />
          </Card>
        </div>
        <OrderSummary
          choices={choices}
          entries={offer || ["maker", "unitPrice"].every(isFilled) ? fields.entries : undefined}
        />
      </div>
    </Form>
  );
}

export function PlaceOrderPage() {
  const { version = "" } = useRoute().params;
  return (
    <Page
      title="Place an order"
      back={{ href: `/designs/${encodeURIComponent(version)}`, label: "Back to the design" }}
    >
      <SignedIn to="order this design">
        {() => (
          <Read live read={(client) => readOrderChoices(client, parseId("vers", version))}>
            {(it) => <PlaceOrderForm choices={it} />}
          </Read>
        )}
      </SignedIn>
    </Page>
  );
}
