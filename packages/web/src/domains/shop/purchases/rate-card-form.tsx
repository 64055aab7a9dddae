/** The one form with which a maker sets up or changes a rate card. */

import { participants, type RateCard, rateCards } from "@touchmark/state";
import { type Entries, readEntries, type TaskClient } from "@touchmark/tasks/internal";
import {
  defaultRateCard,
  describeSize,
  draftRateCard,
  NO_DISCOUNTS,
  noQuoteError,
  priceLines,
  quote,
  rateCardEntries,
  setRateCard,
  townsOf,
} from "@touchmark/tasks/internal/shop";
import { useState } from "preact/hooks";
import { useLocation, useRoute } from "preact-iso";
import { Read, useRead } from "../../../account/reads.tsx";
import { SignedIn } from "../../../account/signed-in.tsx";
import { useLoad, valueOfLoad } from "../../../network/use-load.ts";
import { countryName, countryOptions } from "../../../records/countries.ts";
import { useCurrencyCodes } from "../../../records/currencies.ts";
import { parseId } from "../../../records/ids.ts";
import { AmountRow } from "../../../records/payouts.tsx";
import { useStartTask } from "../../../tasks/task-controls.tsx";
import { type TaskFields, useTaskFields } from "../../../tasks/task-fields.tsx";
import { Card } from "../../../ui/card.tsx";
import { Disclosure } from "../../../ui/disclosure.tsx";
import { Select, TextField } from "../../../ui/forms/fields.tsx";
import { Form } from "../../../ui/forms/form.tsx";
import { Page } from "../../../ui/page.tsx";
import { Loaded } from "../../../ui/states.tsx";
import { useAfterPause } from "../../../ui/use-after-pause.ts";
import "./purchases.css";

const BACK = { href: "/workshop/rate-card", label: "Rate card" };
const EXAMPLE = { dimensions: { width: 80, depth: 40, height: 30 }, volume: 25_000, surface: 14_000 };

interface Start {
  /** Undefined for a new card. */
  readonly card: string | undefined;
  readonly currency: string;
  readonly initial: Entries;
}

async function readStart(client: TaskClient, card: string | undefined, code: string): Promise<Start> {
  const current = card === undefined ? undefined : await client.require(rateCards, parseId("card", card));
  const format = await client.currency(current?.currency ?? code);
  const shown = current ?? (await defaultRateCard(client, format, await ownLocation(client)));
  return { card, currency: format.code, initial: rateCardEntries(shown, format) };
}

async function ownLocation(client: TaskClient): Promise<RateCard["location"]> {
  const { country } = await client.require(participants, await client.me());
  return { town: "", country, latitude: 0, longitude: 0 };
}

export function RateCardPage() {
  const { card: named } = useRoute().params;
  const card = named === "new" ? undefined : named;
  const codes = valueOfLoad(useCurrencyCodes());
  const [chosen, choose] = useState<string>();
  const code = chosen ?? codes?.[0];
  return (
    <Page
      title={card === undefined ? "Set up your prices" : "Change your prices"}
      description="Buyers see your price for every part that you can make. You can accept or reject each order."
      back={BACK}
    >
      <SignedIn to="set your prices">
        {() => (
          <>
            {card === undefined && codes !== undefined && codes.length > 1 && (
              <Select
                label="Currency"
                options={codes.map((it) => ({ value: it, label: it }))}
                value={code ?? ""}
                onChange={choose}
              />
            )}
            {code !== undefined && (
              <Read read={(client) => readStart(client, card, code)} inputs={[card, code]}>
                {(start) => <RateCardForm {...start} />}
              </Read>
            )}
          </>
        )}
      </SignedIn>
    </Page>
  );
}

function textsOf({ entries }: TaskFields, name: string): readonly string[] {
  return [entries[name] ?? []].flat().filter((it) => typeof it === "string");
}

function Place({ fields }: { readonly fields: TaskFields }) {
  const [country = ""] = textsOf(fields, "country");
  const [initialTown = ""] = textsOf(fields, "town");
  const [town, setTown] = useState(initialTown);
  const towns = valueOfLoad(useLoad(() => townsOf(country), [country])) ?? [];
  const onTown = (text: string) => {
    setTown(text);
    fields.set("town", text);
  };
  return (
    <div class="columns">
      <Select
        label="Country"
        required
        options={[{ value: "", label: "Choose one" }, ...countryOptions()]}
        value={country}
        onChange={(it) => fields.set("country", it)}
      />
      <TextField
        label="Town"
        hint="Choose the nearest one from the list. Buyers see it."
        required
        suggestions={towns.map((it) => ({ value: it.name }))}
        value={town}
        onChange={onTown}
      />
    </div>
  );
}

function RateCardForm({ card, currency, initial }: Start) {
  const { route } = useLocation();
  const start = useStartTask();
  const fields = useTaskFields(setRateCard, {
    fixed: { card: card ?? "", currency },
    initial,
    currency,
    required: ["materials", "zones"],
  });
  // Without an entry, the task would keep the card's current discounts.
  const entries = { ...fields.entries, discounts: [...textsOf(fields, "discounts"), NO_DISCOUNTS] };
  const submit = () =>
    start(setRateCard, entries, { onError: fields.showError, onDone: () => route(BACK.href) });
  return (
    <Form submitLabel={setRateCard.title} onSubmit={submit}>
      <div class="with-aside">
        <div class="stack">
          <Card title="Your workshop">
            <Place fields={fields} />
            <div class="columns">{fields.render("process", "leadTime")}</div>
            {fields.render("buildVolume")}
          </Card>
          <Card>
            {fields.render("materials")}
            <p class="muted small">The price is for the volume of the finished part.</p>
          </Card>
          <Card>
            {fields.render("zones")}
            <p class="muted small">
              List countries by their codes, such as GB, CH. You can also write EU, or world for all others.
            </p>
          </Card>
          <Card title="Fees and tax">
            <div class="columns columns-narrow">{fields.render("setupFee", "minPrice", "taxBps")}</div>
            <Disclosure summary="Discounts and other prices" keepsContent>
              <div class="stack disclosed">
                {fields.render("discounts", "pricePerBoxLitre", "pricePer100Cm2", "deposit")}
              </div>
            </Disclosure>
          </Card>
        </div>
        <Preview entries={entries} />
      </div>
    </Form>
  );
}

async function readExample(client: TaskClient, entries: Entries) {
  const card = await draftRateCard(client, await readEntries(client, setRateCard.input, entries));
  const choice = { quantity: 1, country: card.zones[0]?.countries[0] ?? card.location.country };
  const price = quote(card, { size: EXAMPLE, fundBps: await client.parameter("fundBps") }, choice);
  if (price.kind === "none") throw noQuoteError(price.reason, choice, "nothing on this card");
  return { ...price, country: choice.country };
}

function Preview({ entries }: { readonly entries: Entries }) {
  const typed = useAfterPause(JSON.stringify(entries));
  const hasTown = [entries["town"]].flat().join("") !== "";
  const load = useRead(async (client) => (hasTown ? await readExample(client, entries) : undefined), [typed]);
  return (
    <div class="rate-preview" aria-live="polite">
      <Card title="Example price" description={`For one bracket of ${describeSize(EXAMPLE)}.`}>
        <Loaded load={load}>
          {(price) =>
            price === undefined ? (
              <p class="muted small">Enter your town to see what a buyer would pay.</p>
            ) : (
              <>
                <dl class="amounts">
                  {priceLines(price).map((it) => (
                    <AmountRow {...it} currency={price.currency} />
                  ))}
                  <AmountRow isTotal label="The buyer pays" amount={price.total} currency={price.currency} />
                </dl>
                <p class="muted small">
                  In {price.material}, delivered to {countryName(price.country)}. You receive all of it except
                  the community fund's share. A designer's royalty is added on top.
                </p>
              </>
            )
          }
        </Loaded>
      </Card>
    </div>
  );
}
