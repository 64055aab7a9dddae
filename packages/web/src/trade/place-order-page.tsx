import { durationInWords, formatMoney } from "@touchmark/client/text";
import { idToText } from "@touchmark/core";
import { placeOrder } from "@touchmark/tasks/trade";
import { useLocation, useRoute } from "preact-iso";
import { useClient } from "../account/account.ts";
import { useAction } from "../account/action.tsx";
import { SignedIn } from "../account/signed-in.tsx";
import { useLoad } from "../network/use-load.ts";
import { parseId } from "../records/ids.ts";
import { Money } from "../records/money.tsx";
import { ParticipantField } from "../records/participant-field.tsx";
import { TermsFields } from "../records/terms-fields.tsx";
import { Card } from "../ui/card.tsx";
import { DurationField } from "../ui/forms/duration-field.tsx";
import { Form, RadioGroup, Select, TextField } from "../ui/forms/fields.tsx";
import { type Bind, useForm } from "../ui/forms/use-form.ts";
import { Notice } from "../ui/notice.tsx";
import { Page } from "../ui/page.tsx";
import { Loaded } from "../ui/states.tsx";
import { AttachmentField } from "./attachment-field.tsx";
import {
  chosenOffer,
  DUE_LABEL,
  initialOrderForm,
  type OrderChoices,
  type OrderForm,
  OWN_PRICE,
  orderInputOf,
  readOrderChoices,
  termsOf,
} from "./order-form.ts";
import { OrderSummary } from "./order-summary.tsx";

function offerOption({ id, makerName, record }: OrderChoices["offers"][number]) {
  const { unitPrice, agreement, leadTime, firm, qtyLeft } = record;
  return {
    value: idToText("offr", id),
    label: makerName,
    hint: (
      <>
        <Money amount={unitPrice} currency={agreement.currency} /> each, within {durationInWords(leadTime)}.{" "}
        {qtyLeft} available.{agreement.releaseSeal && " Sealed."}
        {agreement.releaseInspection && " Inspected."}
        {firm && " Accepted at once."}
      </>
    ),
  };
}

function MakerFields({ choices, bind }: { readonly choices: OrderChoices; readonly bind: Bind<OrderForm> }) {
  const { id, offers, makers, currency, version } = choices;
  const ownPrice = {
    value: OWN_PRICE,
    label: "Propose a price",
    hint: "Choose any maker. The maker can accept or decline.",
  };
  const royalty = version.price > 0 && `Includes the royalty of ${formatMoney(version.price, currency)}.`;
  return (
    <>
      {offers.length > 0 ? (
        <RadioGroup label="Offers" options={[...offers.map(offerOption), ownPrice]} {...bind("offer")} />
      ) : (
        <p class="muted small">
          No maker offers this design yet. Propose a price to a maker, or{" "}
          <a href={`/rfqs/new?design=${idToText("vers", id)}`}>ask all makers for quotes</a>.
        </p>
      )}
      {bind("offer").value === OWN_PRICE && (
        <>
          {makers.length === 0 ? (
            <ParticipantField
              label="Maker"
              hint="The maker's name."
              required
              withRole="maker"
              {...bind("maker")}
            />
          ) : (
            <Select
              label="Maker"
              required
              options={[{ value: "", label: "Choose a maker" }, ...makers]}
              {...bind("maker")}
            />
          )}
          <div class="columns">
            <TextField
              label="Price per unit"
              hint={royalty}
              required
              inputMode="decimal"
              unit={currency.code}
              {...bind("price")}
            />
            <DurationField label={DUE_LABEL} required {...bind("due")} />
          </div>
        </>
      )}
    </>
  );
}

function PlaceOrderForm({ choices }: { readonly choices: OrderChoices }) {
  const { query, route } = useLocation();
  const start = useAction();
  const [entered, bind] = useForm(initialOrderForm(choices, query));
  const offer = chosenOffer(choices, entered);
  const form = offer === undefined ? { ...entered, offer: OWN_PRICE } : entered;
  const isGone = (text = OWN_PRICE) =>
    text !== OWN_PRICE && !choices.offers.some((it) => idToText("offr", it.id) === text);
  const place = () =>
    start({
      title: "Place the order",
      success: "You placed the order.",
      run: async (client) => placeOrder(client, await orderInputOf(client, choices, form)),
      onDone: ({ order }) => route(`/orders/${idToText("ordr", order)}`),
    });
  return (
    <Form onSubmit={place}>
      <div class="with-aside">
        <div class="stack">
          <Card title="Who makes it">
            {[query["offer"], entered.offer].some(isGone) && (
              <Notice tone="warning" title="The offer that you chose is no longer available">
                If you were interrupted while ordering, check <a href="/orders">your orders</a> before you
                order again.
              </Notice>
            )}
            <MakerFields choices={choices} bind={bind} />
          </Card>
          <Card title="What you need">
            <div class="columns">
              <TextField label="Quantity" required inputMode="numeric" {...bind("quantity")} />
              <AttachmentField
                label="Instructions for the maker"
                hint="Optional, such as a colour or a size. Stored encrypted."
                onChange={bind("configuration").onChange}
              />
            </div>
          </Card>
          <Card title="Terms" description="What you pay now stays in escrow until the order is delivered.">
            <TermsFields
              {...bind("terms")}
              value={termsOf(form)}
              currency={offer?.record.agreement.currency ?? choices.currency.code}
              hasOffer={offer !== undefined}
            >
              <AttachmentField
                label="Contract"
                hint="Stored encrypted, for the maker and the arbiters."
                onChange={bind("contract").onChange}
              />
            </TermsFields>
          </Card>
        </div>
        <OrderSummary choices={choices} form={form} />
      </div>
    </Form>
  );
}

function LoadedForm({ version }: { readonly version: string }) {
  const client = useClient();
  const choices = useLoad(() => readOrderChoices(client, parseId("vers", version)), [version], {
    live: true,
  });
  return <Loaded load={choices}>{(it) => <PlaceOrderForm choices={it} />}</Loaded>;
}

export function PlaceOrderPage() {
  const { version = "" } = useRoute().params;
  return (
    <Page
      title="Place an order"
      back={{ href: `/designs/${encodeURIComponent(version)}`, label: "Back to the design" }}
    >
      <SignedIn to="order this design">{() => <LoadedForm version={version} />}</SignedIn>
    </Page>
  );
}
