import { InputError } from "@touchmark/client";
import { idToText } from "@touchmark/core";
import { CONTRACT_PERIODS_MAX, METERS, type Meter, type Unit, units } from "@touchmark/state";
import { resolveParticipant, type WorkflowClient } from "@touchmark/tasks";
import { offerContract } from "@touchmark/tasks/contracts";
import { Package } from "lucide-preact";
import { useLocation } from "preact-iso";
import type { Me } from "../account/account.ts";
import { ActionForm } from "../account/action-controls.tsx";
import { SignedIn } from "../account/signed-in.tsx";
import { valueOfLoad } from "../network/use-load.ts";
import { useCurrencyCodes } from "../records/currencies.ts";
import { parseId } from "../records/ids.ts";
import { isMe, useProven } from "../records/own-records.tsx";
import { ParticipantField } from "../records/participant-field.tsx";
import { Card } from "../ui/card.tsx";
import { DurationField, type DurationText, inDays, parseDuration } from "../ui/forms/duration-field.tsx";
import { Select, TextField } from "../ui/forms/fields.tsx";
import { parseCount } from "../ui/forms/form-input.ts";
import { type Bind, useForm } from "../ui/forms/use-form.ts";
import { Page } from "../ui/page.tsx";
import { Empty, Loaded } from "../ui/states.tsx";
import { optionalAmount } from "./amounts.ts";

const NO_AMOUNTS = {
  usagePrice: "",
  periodPrice: "",
  minimum: "",
  cap: "",
  availabilityCredit: "",
  deposit: "",
  arbiterFee: "",
};

interface ContractForm extends Readonly<typeof NO_AMOUNTS> {
  readonly unit: string;
  readonly customer: string;
  readonly meter: Meter | "none";
  readonly currency: string;
  readonly period: DurationText;
  readonly periods: string;
  readonly arbiter: string;
}

const METER_OPTIONS = [
  { value: "none", label: "A fixed price per period" } as const,
  ...METERS.map((value) => ({ value, label: `The ${value} on its meter` })),
];

async function submit(client: WorkflowClient, form: ContractForm) {
  const { currency } = form;
  const meter = form.meter === "none" ? undefined : form.meter;
  const amount = (name: keyof typeof NO_AMOUNTS) => optionalAmount(client, form[name], currency);
  if (form.unit === "") throw new InputError("no product is chosen", "Choose one of your products.");
  return await offerContract(client, {
    unit: parseId("unit", form.unit),
    customer: await resolveParticipant(client, form.customer.trim()),
    ...{ currency, meter, period: parseDuration("Period", form.period) },
    periods: parseCount("Number of periods", form.periods, 1, CONTRACT_PERIODS_MAX),
    periodPrice: await amount("periodPrice"),
    ...(meter && {
      usagePrice: await amount("usagePrice"),
      minimum: await amount("minimum"),
      cap: await amount("cap"),
    }),
    availabilityCredit: await amount("availabilityCredit"),
    deposit: await amount("deposit"),
    arbiterFee: await amount("arbiterFee"),
    arbiter: form.arbiter.trim() === "" ? undefined : await resolveParticipant(client, form.arbiter.trim()),
  });
}

function PriceFields({ form, bind }: { readonly form: ContractForm; readonly bind: Bind<ContractForm> }) {
  const money = { inputMode: "decimal", unit: form.currency } as const;
  const isMetered = form.meter !== "none";
  return (
    <div class="columns">
      <TextField label="Price per period" required={!isMetered} {...money} {...bind("periodPrice")} />
      {isMetered && (
        <>
          <TextField
            label={`Price per ${form.meter.slice(0, -1)}`}
            required
            {...money}
            {...bind("usagePrice")}
          />
          <TextField
            label="Minimum per period"
            hint="Also charged without readings."
            {...money}
            {...bind("minimum")}
          />
          <TextField
            label="Cap per period"
            required
            hint="The customer prefunds this."
            {...money}
            {...bind("cap")}
          />
        </>
      )}
      <TextField
        label="Availability credit"
        hint="For a whole period of downtime."
        {...money}
        {...bind("availabilityCredit")}
      />
      <TextField label="Deposit" hint="Held until the return." {...money} {...bind("deposit")} />
      <ParticipantField label="Arbiter" withRole="arbiter" hint="Optional." {...bind("arbiter")} />
      <TextField
        label="Arbiter's fee"
        hint="The loser of a dispute pays it."
        {...money}
        {...bind("arbiterFee")}
      />
    </div>
  );
}

interface Choices {
  readonly products: readonly { readonly value: string; readonly label: string }[];
  readonly currencies: readonly string[];
}

function OfferForm({ products, currencies }: Choices) {
  const { route, query } = useLocation();
  const [form, bind] = useForm<ContractForm>({
    ...NO_AMOUNTS,
    unit: (products.find((it) => it.value === query["unit"]) ?? products[0])?.value ?? "",
    ...{ customer: "", meter: "none", currency: currencies[0] ?? "", arbiter: "" },
    ...{ period: inDays("30"), periods: "12" },
  });
  return (
    <ActionForm
      title="Offer a contract"
      submitLabel="Review the offer"
      success="You offered the contract. The customer must accept it."
      run={(client) => submit(client, form)}
      onDone={({ contract }) => route(`/contracts/${idToText("ctrt", contract)}`)}
    >
      <div class="columns">
        <Select label="Product" options={products} {...bind("unit")} />
        <ParticipantField label="Customer" required {...bind("customer")} />
        <DurationField label="Period" required {...bind("period")} />
        <TextField label="Number of periods" required inputMode="numeric" {...bind("periods")} />
        <Select label="Charge for" options={METER_OPTIONS} {...bind("meter")} />
        {currencies.length > 1 && (
          <Select
            label="Currency"
            options={currencies.map((value) => ({ value, label: value }))}
            {...bind("currency")}
          />
        )}
      </div>
      <PriceFields form={form} bind={bind} />
    </ActionForm>
  );
}

function OwnProducts({ me }: { readonly me: Me }) {
  const isFree = (it: Unit) =>
    isMe(me, it.owner) && it.status === "LIVE" && it.contract === undefined && it.lien === undefined;
  const owned = useProven(units, me, isFree);
  const currencies = valueOfLoad(useCurrencyCodes());
  return (
    <Card>
      <Loaded load={owned}>
        {(found) => {
          const products = found
            .map(({ id, record }) => ({ value: idToText("unit", id), label: record.serial }))
            .toSorted((a, b) => a.label.localeCompare(b.label));
          if (products.length > 0)
            return currencies && <OfferForm products={products} currencies={currencies} />;
          return (
            <Empty icon={Package} title="You have no product to offer">
              A contract needs a product that you own, and that is not installed, pledged or under contract.
            </Empty>
          );
        }}
      </Loaded>
    </Card>
  );
}

export function NewContractPage() {
  return (
    <Page
      narrow
      title="Offer a contract"
      description="You keep ownership. The customer pays into escrow, and you are paid after each period."
      back={{ href: "/contracts", label: "Contracts" }}
    >
      <SignedIn to="offer a contract">{(me) => <OwnProducts me={me} />}</SignedIn>
    </Page>
  );
}
