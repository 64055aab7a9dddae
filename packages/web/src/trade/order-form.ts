/** The values of the order form, and the request that they stand for. */
import { SEARCH_PAGE_MAX, searchMakers } from "@touchmark/api";
import { type CurrencyFormat, parseMoney } from "@touchmark/client/text";
import { equalBytes, type Id, idToText } from "@touchmark/core";
import { designs, designVersions, type Offer, ORDER_UNITS_MAX, type Version } from "@touchmark/state";
import {
  type Found,
  participantName,
  resolveParticipant,
  versionTitle,
  type WorkflowClient,
} from "@touchmark/tasks";
import { findOffers, type OrderInput } from "@touchmark/tasks/trade";
import { DEFAULT_TERMS, lacksInspector, readTermsForm, type TermsForm } from "../records/terms-fields.tsx";
import { type DurationText, inDays, parseDuration } from "../ui/forms/duration-field.tsx";
import { hashFiles, parseQuantity } from "./form-values.ts";

export const OWN_PRICE = "own price";
export const DUE_LABEL = "Deliver within";

export interface OrderChoices {
  readonly id: Id<"vers">;
  readonly version: Version;
  readonly title: string;
  readonly owner: Id<"acct">;
  readonly currency: CurrencyFormat;
  /** Cheapest first, each with its maker's verified name. */
  readonly offers: readonly (Found<"offr", Offer> & { readonly makerName: string })[];
  /** Not verified, and empty unless the node can list them all. The summary shows the chosen maker's verified name. */
  readonly makers: readonly { readonly value: string; readonly label: string }[];
}

export async function readOrderChoices(client: WorkflowClient, id: Id<"vers">): Promise<OrderChoices> {
  const [version, me] = await Promise.all([client.require(designVersions, id), client.me()]);
  const [title, { owner }, currency, offers, makers] = await Promise.all([
    versionTitle(client, id),
    client.require(designs, version.design),
    client.currency(version.currency),
    findOffers(client, { version: id, qty: 1 }),
    listMakers(client, me),
  ]);
  const named = offers
    .filter(({ record }) => !equalBytes(record.maker, me))
    .map(async (it) => ({ ...it, makerName: await participantName(client, it.record.maker) }));
  return {
    id,
    version,
    title,
    owner,
    currency,
    offers: await Promise.all(named),
    makers,
  };
}

async function listMakers({ api }: WorkflowClient, me: Id<"acct">): Promise<OrderChoices["makers"]> {
  // Ordering does not depend on the node's index.
  const page = await api.call(searchMakers, { limit: SEARCH_PAGE_MAX }).catch(() => undefined);
  if (page === undefined || page.next !== undefined) return [];
  return page.items
    .filter((it) => !equalBytes(it.maker, me))
    .map(({ maker, name, country }) => {
      const value = idToText("acct", maker);
      return { value, label: `${name ?? value}${country && ` (${country})`}` };
    });
}

export interface OrderForm {
  /** An offer's id, or `OWN_PRICE`. */
  readonly offer: string;
  readonly maker: string;
  readonly price: string;
  readonly due: DurationText;
  readonly quantity: string;
  readonly terms: TermsForm;
  readonly contract: readonly File[];
  readonly configuration: readonly File[];
}

/** A link can choose the offer or the maker. Otherwise the form starts with the cheapest offer. */
export function initialOrderForm(
  { offers, makers }: OrderChoices,
  query: Readonly<Record<string, string>>,
): OrderForm {
  const linked = query["maker"] ?? "";
  const maker = makers.length === 0 || makers.some((it) => it.value === linked) ? linked : "";
  const offer =
    offers.find((it) => idToText("offr", it.id) === query["offer"]) ??
    offers.find((it) => maker === "" || idToText("acct", it.record.maker) === maker);
  return {
    offer: offer === undefined ? OWN_PRICE : idToText("offr", offer.id),
    maker,
    price: "",
    due: inDays("14"),
    quantity: "1",
    terms: { ...DEFAULT_TERMS, preset: offer === undefined ? "basic" : "offered" },
    contract: [],
    configuration: [],
  };
}

export function chosenOffer({ offers }: OrderChoices, form: OrderForm) {
  return offers.find((it) => idToText("offr", it.id) === form.offer);
}

/** Without an offer, there are no offered terms to keep. */
export function termsOf({ offer, terms }: OrderForm): TermsForm {
  return offer === OWN_PRICE && terms.preset === "offered" ? { ...terms, preset: "basic" } : terms;
}

export function isComplete(form: OrderForm): boolean {
  const needed = form.offer === OWN_PRICE ? [form.maker, form.price, form.due.count] : [];
  return [form.quantity, ...needed].every((it) => it.trim() !== "") && !lacksInspector(form.terms);
}

export async function orderInputOf(
  client: WorkflowClient,
  choices: OrderChoices,
  form: OrderForm,
): Promise<OrderInput> {
  const offer = chosenOffer(choices, form);
  const currency = offer ? await client.currency(offer.record.agreement.currency) : choices.currency;
  const deal = offer
    ? { offer: offer.id, maker: offer.record.maker }
    : {
        maker: await resolveParticipant(client, form.maker.trim()),
        unitPrice: parseMoney(form.price.trim(), currency),
        dueIn: parseDuration(DUE_LABEL, form.due),
      };
  const terms = termsOf(form);
  const [[contract], [configuration]] = await Promise.all([
    hashFiles(form.contract),
    hashFiles(form.configuration),
  ]);
  return {
    ...deal,
    version: choices.id,
    currency: currency.code,
    qty: parseQuantity(form.quantity, Math.min(ORDER_UNITS_MAX, offer?.record.qtyLeft ?? ORDER_UNITS_MAX)),
    terms: await readTermsForm(client, terms, currency),
    contract,
    configuration,
  };
}
