/** The one form with which a maker sets up or changes a rate card. */

import { participants, type RateCard, rateCards } from "@touchmark/state";
import { type Entries, readEntries, type TaskClient } from "@touchmark/tasks";
import {
  type CardRow,
  defaultRateCard,
  describeSize,
  draftRateCard,
  joinCardRow,
  NO_DISCOUNTS,
  noQuoteError,
  priceLines,
  quote,
  rateCardEntries,
  setRateCard,
  splitCardRow,
  townsOf,
} from "@touchmark/tasks/shop";
import { Plus, X } from "lucide-preact";
import { useEffect, useState } from "preact/hooks";
import { useLocation, useRoute } from "preact-iso";
import { Read, useRead } from "../account/reads.tsx";
import { SignedIn } from "../account/signed-in.tsx";
import { countryName, countryOptions } from "../identity/countries.ts";
import { useLoad, valueOfLoad } from "../network/use-load.ts";
import { useCurrencyCodes } from "../records/currencies.ts";
import { parseId } from "../records/ids.ts";
import { AmountRow } from "../records/payouts.tsx";
import { useStartTask } from "../tasks/task-controls.tsx";
import { type TaskFields, useTaskFields } from "../tasks/task-fields.tsx";
import { Button } from "../ui/button.tsx";
import { Card } from "../ui/card.tsx";
import { Disclosure } from "../ui/disclosure.tsx";
import { Select, TextField } from "../ui/forms/fields.tsx";
import { Form } from "../ui/forms/form.tsx";
import { Page } from "../ui/page.tsx";
import { Loaded } from "../ui/states.tsx";
import { capitalize } from "../ui/text.ts";
import "./purchases.css";

const BACK = { href: "/workshop/rate-card", label: "Rate card" };
const PREVIEW_DELAY_MS = 400;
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

interface RowsProps {
  readonly fields: TaskFields;
  readonly name: string;
  readonly noun: string;
  readonly columns: readonly { readonly label: string; readonly example: string; readonly unit?: string }[];
}

/** Keeps the rows as they were typed, because the task's entries are trimmed. */
function Rows({ fields, name, noun, columns }: RowsProps) {
  const [rows, setRows] = useState<readonly CardRow[]>(() => textsOf(fields, name).map(splitCardRow));
  const change = (next: readonly CardRow[]) => {
    setRows(next);
    const filled = next.filter((row) => row.some((it) => it.trim() !== "")).map(joinCardRow);
    // Without an entry, the task would keep the card's current rows.
    fields.set(name, filled.length > 0 ? filled : NO_DISCOUNTS);
  };
  const withCell = ([first, second, third]: CardRow, at: number, text: string): CardRow => [
    at === 0 ? text : first,
    at === 1 ? text : second,
    at === 2 ? text : third,
  ];
  return (
    <>
      {rows.map((row, index) => (
        <fieldset class="rate-row" aria-label={`${capitalize(noun)} ${index + 1}`}>
          <div class="columns">
            {columns.map((column, at) => (
              <TextField
                {...column}
                value={row[at] ?? ""}
                onChange={(it) => change(rows.with(index, withCell(row, at, it)))}
              />
            ))}
          </div>
          <Button
            disabled={rows.length === 1 && name !== "discounts"}
            variant="quiet"
            icon={X}
            label={`Remove ${noun} ${index + 1}`}
            onClick={() => change(rows.toSpliced(index, 1))}
          />
        </fieldset>
      ))}
      <div>
        <Button small icon={Plus} onClick={() => change([...rows, ["", "", ""]])}>
          Add a {noun}
        </Button>
      </div>
    </>
  );
}

function Place({ fields }: { readonly fields: TaskFields }) {
  const [[country = ""], [initialTown = ""]] = [textsOf(fields, "country"), textsOf(fields, "town")];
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
  const [{ route }, start] = [useLocation(), useStartTask()];
  const fields = useTaskFields(setRateCard, { fixed: { card: card ?? "", currency }, initial, currency });
  const submit = () => start(setRateCard, fields.entries, { onDone: () => route(BACK.href) });
  const materials = [
    { label: "Material", example: "PETG" },
    { label: "Price per cm³", example: "0.12", unit: currency },
    { label: "Colours", example: "black, white" },
  ];
  const zones = [
    { label: "Countries", example: "EU" },
    { label: "Price", example: "9.90", unit: currency },
    { label: "Time in transit", example: "4d" },
  ];
  const discounts = [
    { label: "From quantity", example: "10" },
    { label: "Discount", example: "5%" },
  ];
  return (
    <Form submitLabel={setRateCard.title} onSubmit={submit}>
      <div class="with-aside">
        <div class="stack">
          <Card title="Your workshop">
            <Place fields={fields} />
            <div class="columns">{fields.render("process", "buildVolume", "leadTime")}</div>
          </Card>
          <Card title="Materials" description="The price is for the volume of the finished part.">
            <Rows fields={fields} name="materials" noun="material" columns={materials} />
          </Card>
          <Card
            title="Shipping"
            description="List countries by their codes, such as GB, CH. You can also write EU, or world for all others."
          >
            <Rows fields={fields} name="zones" noun="shipping zone" columns={zones} />
          </Card>
          <Card title="Fees and tax">
            <div class="columns columns-narrow">{fields.render("setupFee", "minPrice", "taxBps")}</div>
            <Disclosure summary="Discounts and other prices" keepsContent>
              <div class="stack disclosed">
                <Rows fields={fields} name="discounts" noun="discount" columns={discounts} />
                {fields.render("pricePerBoxLitre", "pricePer100Cm2", "deposit")}
              </div>
            </Disclosure>
          </Card>
        </div>
        <Preview entries={fields.entries} />
      </div>
    </Form>
  );
}

async function readExample(client: TaskClient, entries: Entries) {
  const card = await draftRateCard(client, await readEntries(client, setRateCard.input, entries));
  const choice = { qty: 1, country: card.zones[0]?.countries[0] ?? card.location.country };
  const price = quote(card, { size: EXAMPLE, fundBps: await client.parameter("fundBps") }, choice);
  if (price.kind === "none") throw noQuoteError(price.reason, choice, "nothing on this card");
  return { ...price, country: choice.country };
}

function Preview({ entries }: { readonly entries: Entries }) {
  const [settled, settle] = useState(entries);
  useEffect(() => {
    const timer = setTimeout(() => settle(entries), PREVIEW_DELAY_MS);
    return () => clearTimeout(timer);
  }, [JSON.stringify(entries)]);
  const hasTown = [settled["town"]].flat().join("") !== "";
  const load = useRead(
    async (client) => (hasTown ? await readExample(client, settled) : undefined),
    [JSON.stringify(settled)],
  );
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
                  the network fee. A designer's royalty is added on top.
                </p>
              </>
            )
          }
        </Loaded>
      </Card>
    </div>
  );
}
