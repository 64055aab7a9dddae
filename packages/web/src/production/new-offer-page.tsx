/** A maker's standing price for one design. */
import { parseMoney } from "@touchmark/client/text";
import { type Id, idToText } from "@touchmark/core";
import { designVersions } from "@touchmark/state";
import type { WorkflowClient } from "@touchmark/tasks";
import { ownFabricators, publishOffer } from "@touchmark/tasks/trade";
import { useLocation } from "preact-iso";
import { useClient } from "../account/account.ts";
import { ActionForm } from "../account/action-controls.tsx";
import { SignedIn } from "../account/signed-in.tsx";
import { useLoad } from "../network/use-load.ts";
import { DesignImage } from "../records/design-image.tsx";
import { DesignPicker } from "../records/design-picker.tsx";
import { parseId } from "../records/ids.ts";
import { DesignLink } from "../records/links.tsx";
import { Money } from "../records/money.tsx";
import { DEFAULT_TERMS, readTermsForm, TermsFields } from "../records/terms-fields.tsx";
import { Card } from "../ui/card.tsx";
import { DurationField, inDays, parseDuration } from "../ui/forms/duration-field.tsx";
import { Checkbox, Select, TextField } from "../ui/forms/fields.tsx";
import { parseCount } from "../ui/forms/form-input.ts";
import { useForm } from "../ui/forms/use-form.ts";
import { Notice } from "../ui/notice.tsx";
import { Page } from "../ui/page.tsx";
import { Loaded } from "../ui/states.tsx";
import { machineOption } from "../units/labels.tsx";
import "./production.css";

const OFFERS_PATH = "/workshop/offers";
const QTY_MAX = 1_000_000;
const INITIAL = {
  price: "",
  qty: "100",
  leadTime: inDays("14"),
  expiresIn: inDays("30"),
  machine: "",
  isFirm: false,
  terms: DEFAULT_TERMS,
};

export function NewOfferPage() {
  const { design } = useLocation().query;
  return (
    <Page
      narrow
      title="Publish an offer"
      description="Buyers can then order the design from you at your price."
      back={{ href: OFFERS_PATH, label: "Offers" }}
    >
      <SignedIn to="publish an offer">
        {() =>
          design === undefined ? (
            <DesignPicker hrefOf={(version) => `${OFFERS_PATH}/new?design=${version}`} />
          ) : (
            <OfferForDesign design={design} />
          )
        }
      </SignedIn>
    </Page>
  );
}

async function readChoices(client: WorkflowClient, id: Id<"vers">) {
  const [version, machines] = await Promise.all([client.require(designVersions, id), ownFabricators(client)]);
  return { id, version, machines };
}

function OfferForDesign({ design }: { readonly design: string }) {
  const client = useClient();
  const load = useLoad(() => readChoices(client, parseId("vers", design)), [client, design]);
  return (
    <Loaded load={load}>
      {(choices) => (
        <Card>
          <div class="unit-heading">
            <DesignImage version={choices.id} />
            <div>
              <h2>
                <DesignLink version={choices.id} />
              </h2>
              <p class="muted small">
                Royalty: <Money amount={choices.version.price} currency={choices.version.currency} /> for each
                unit
              </p>
            </div>
          </div>
          {choices.machines.length === 0 ? (
            <Notice tone="warning" title="You need an active machine">
              <a href="/workshop">Register one in your workshop.</a>
            </Notice>
          ) : (
            <OfferForm {...choices} />
          )}
        </Card>
      )}
    </Loaded>
  );
}

function OfferForm({ id, version: { currency, policy }, machines }: Awaited<ReturnType<typeof readChoices>>) {
  const { route } = useLocation();
  const [form, bind] = useForm({ ...INITIAL, machine: machines.map(machineOption)[0]?.value ?? "" });
  const run = async (client: WorkflowClient) => {
    const format = await client.currency(currency);
    return await publishOffer(client, {
      version: id,
      currency,
      unitPrice: parseMoney(form.price.trim(), format),
      qty: parseCount("Units on offer", form.qty, 1, QTY_MAX),
      leadTime: parseDuration("Lead time", form.leadTime),
      expiresIn: parseDuration("Open for", form.expiresIn),
      isFirm: form.isFirm,
      machine: machines.find((it) => idToText("mach", it.id) === form.machine)?.id,
      terms: await readTermsForm(client, form.terms, format),
    });
  };
  return (
    <ActionForm
      title="Publish the offer"
      submitLabel="Publish the offer"
      success="You published the offer."
      run={run}
      onDone={() => route(OFFERS_PATH)}
    >
      <div class="columns">
        <TextField
          label="Unit price"
          hint="Includes the royalty and the network's fee."
          inputMode="decimal"
          unit={currency}
          required
          {...bind("price")}
        />
        <TextField
          label="Units on offer"
          hint="Across all orders."
          inputMode="numeric"
          required
          {...bind("qty")}
        />
      </div>
      <div class="columns">
        <DurationField
          label="Lead time"
          hint="From an order to its delivery."
          required
          {...bind("leadTime")}
        />
        <DurationField
          label="Open for"
          hint="You can withdraw the offer earlier."
          required
          {...bind("expiresIn")}
        />
      </div>
      <Select
        label="Machine"
        hint="Buyers see its model and region."
        options={machines.map(machineOption)}
        {...bind("machine")}
      />
      <TermsFields currency={currency} {...bind("terms")} />
      {policy !== "private" && (
        <Checkbox
          label="Accept orders automatically"
          hint="Each order then holds your bond without asking you."
          {...bind("isFirm")}
        />
      )}
    </ActionForm>
  );
}
