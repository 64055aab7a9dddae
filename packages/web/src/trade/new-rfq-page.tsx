import { type CurrencyFormat, formatMoney } from "@touchmark/client/text";
import { type Id, idToText } from "@touchmark/core";
import { designVersions } from "@touchmark/state";
import type { WorkflowClient } from "@touchmark/tasks";
import { publishRfq } from "@touchmark/tasks/trade";
import { useLocation } from "preact-iso";
import { useClient } from "../account/account.ts";
import { ActionForm } from "../account/action-controls.tsx";
import { SignedIn } from "../account/signed-in.tsx";
import { useLoad } from "../network/use-load.ts";
import { DesignImage } from "../records/design-image.tsx";
import { DesignPicker } from "../records/design-picker.tsx";
import { parseId } from "../records/ids.ts";
import { DesignLink } from "../records/links.tsx";
import { TermsFields } from "../records/terms-fields.tsx";
import { Card } from "../ui/card.tsx";
import { DurationField } from "../ui/forms/duration-field.tsx";
import { Checkbox, RadioGroup, TextField } from "../ui/forms/fields.tsx";
import { type Bind, useForm } from "../ui/forms/use-form.ts";
import { Page } from "../ui/page.tsx";
import { Loaded } from "../ui/states.tsx";
import { AttachmentField } from "./attachment-field.tsx";
import { INITIAL_RFQ_FORM, PERIOD_LABELS, type RfqForm, rfqInputOf } from "./rfq-form.ts";

const BIDDING = [
  { value: "open", label: "Open bids", hint: "Makers see the lowest price, and can lower their own." },
  {
    value: "sealed",
    label: "Sealed bids",
    hint: "Prices stay secret until bidding closes. Makers then reveal them.",
  },
] as const;
const DOCUMENT_HINT = "Optional. Anyone can read it, unless you invite makers by name.";

interface RequestedDesign {
  readonly version: Id<"vers">;
  readonly currency: CurrencyFormat;
  readonly royalty: number;
}

function BiddingCard({ bind, currency }: { readonly bind: Bind<RfqForm>; readonly currency: string }) {
  return (
    <Card title="Bidding">
      <RadioGroup label="Kind of bids" options={BIDDING} {...bind("bidding")} />
      <div class="columns">
        <DurationField label={PERIOD_LABELS.closes} required {...bind("closes")} />
        {bind("bidding").value === "sealed" && (
          <DurationField label={PERIOD_LABELS.reveal} required {...bind("reveal")} />
        )}
      </div>
      <Checkbox
        label="I will choose the winner"
        hint="Otherwise the lowest price wins."
        {...bind("isChosenByBuyer")}
      />
      {bind("isChosenByBuyer").value && (
        <DurationField
          label={PERIOD_LABELS.choose}
          hint="If you choose no one in time, the bidders share your deposit."
          required
          {...bind("choose")}
        />
      )}
      <TextField
        label="Bonus for an early bid"
        hint="Optional. Only the winner receives it. It falls to zero as bidding closes."
        inputMode="decimal"
        unit={currency}
        {...bind("bonus")}
      />
      <details>
        <summary>Limit who may bid</summary>
        <div class="stack disclosed">
          <div class="columns">
            <TextField label="Process" example="FDM" {...bind("process")} />
            <TextField label="Material" example="PLA" {...bind("material")} />
          </div>
          <TextField
            label="Regions"
            hint="As the makers registered their machines, with commas between them."
            example="DE, NL"
            {...bind("regions")}
          />
          <TextField label="Standards" hint="Their codes, with commas between them." {...bind("standards")} />
          <TextField
            label="Invited makers"
            hint="Their names, with commas between them."
            {...bind("invited")}
          />
        </div>
      </details>
    </Card>
  );
}

function NewRfqForm({ version, currency, royalty }: RequestedDesign) {
  const { route, query } = useLocation();
  const { parent, qty: quantity = INITIAL_RFQ_FORM.quantity } = query;
  const [form, bind] = useForm({ ...INITIAL_RFQ_FORM, quantity });
  return (
    <ActionForm
      submitLabel="Review the request"
      title="Request quotes"
      success="Your request is open for bids."
      run={async (client) =>
        publishRfq(client, {
          ...(await rfqInputOf(client, version, currency, form)),
          parent: parent === undefined ? undefined : parseId("ordr", parent),
        })
      }
      onDone={({ rfq }) => route(`/rfqs/${idToText("rfq", rfq)}`)}
    >
      <Card
        title="What you need"
        description={
          parent && (
            <>
              Parts for <a href={`/orders/${encodeURIComponent(parent)}`}>your order</a>
            </>
          )
        }
      >
        <div class="goods">
          <DesignImage version={version} />
          <DesignLink version={version} />
        </div>
        <div class="columns">
          <TextField label="Quantity" required inputMode="numeric" {...bind("quantity")} />
          <TextField
            label="Highest price per unit"
            hint={royalty > 0 && `Includes the royalty of ${formatMoney(royalty, currency)}.`}
            required
            inputMode="decimal"
            unit={currency.code}
            {...bind("maxPrice")}
          />
          <DurationField
            label={PERIOD_LABELS.due}
            hint="From now, including the bidding."
            required
            {...bind("due")}
          />
          <AttachmentField
            label="Instructions for the maker"
            hint={DOCUMENT_HINT}
            onChange={bind("configuration").onChange}
          />
        </div>
      </Card>
      <BiddingCard bind={bind} currency={currency.code} />
      <Card title="Terms of the order">
        <TermsFields currency={currency.code} {...bind("terms")}>
          <AttachmentField label="Contract" hint={DOCUMENT_HINT} onChange={bind("contract").onChange} />
        </TermsFields>
      </Card>
    </ActionForm>
  );
}

async function readDesign(client: WorkflowClient, text: string): Promise<RequestedDesign> {
  const version = parseId("vers", text);
  const { currency, price } = await client.require(designVersions, version);
  return { version, currency: await client.currency(currency), royalty: price };
}

function LoadedForm({ design }: { readonly design: string }) {
  const client = useClient();
  const load = useLoad(() => readDesign(client, design), [design]);
  return <Loaded load={load}>{(it) => <NewRfqForm {...it} />}</Loaded>;
}

export function NewRfqPage() {
  const { design } = useLocation().query;
  return (
    <Page
      narrow
      title="Request quotes"
      description="Money for the highest price is held until a bid wins. The rest then returns to you."
      back={{ href: "/rfqs", label: "Requests for quotes" }}
    >
      <SignedIn to="request quotes">
        {() =>
          design ? <LoadedForm design={design} /> : <DesignPicker hrefOf={(it) => `/rfqs/new?design=${it}`} />
        }
      </SignedIn>
    </Page>
  );
}
