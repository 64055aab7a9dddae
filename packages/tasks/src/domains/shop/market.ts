/** Compares makers. No request carries the part or the buyer's choices. The node sees only which cards are proven. */
import { PAGE_MAX } from "@touchmark/api";
import { InputError } from "@touchmark/client";
import { bytesToKey, compareBytes, equalBytes, type Id } from "@touchmark/core";
import {
  hasRole,
  isMessageKeyActive,
  messageKeys,
  participants,
  type RateCard,
  rateCards,
} from "@touchmark/state";
import type { Found } from "../../records/names.ts";
import type { TaskClient } from "../../runtime/client.ts";
import {
  type Choice,
  isSameName,
  OBSTACLES,
  type Obstacle,
  type Part,
  type Quote,
  quote,
} from "../../shared/pricing/quote.ts";

/** A comparison shows this many of the cheapest cards. Each needs three proofs. */
const QUOTES_MAX = 20;
/** The most that a node can make a client download. */
const CARD_PAGES_MAX = 10;

type ListedCard = Found<"card", RateCard>;

export interface MakerQuote extends Quote {
  readonly cardId: Id<"card">;
  readonly card: RateCard;
}

export interface MarketChoice extends Choice {
  /** The default is the currency of most of the cards that have a price. */
  readonly currency?: string | undefined;
}

export interface MaterialOption {
  readonly name: string;
  readonly colours: readonly string[];
}

export type MarketPart = Omit<Part, "fundBps">;

const COUNTRY_NAMES = new Intl.DisplayNames("en-GB", { type: "region" });

/** Explains why there is no price: from any maker, or from the one with this name. */
export function noQuoteError(reason: Obstacle, choice: Choice, maker?: string): InputError {
  const { country, material = "the material that its designer specifies", colour } = choice;
  const texts: Readonly<Record<Obstacle, readonly [action: string, advice: string]>> = {
    withdrawn: ["take this order at the moment", "Try again later."],
    currency: ["charge in this currency", "Request quotes instead."],
    size: ["make a part of this size", "It fits no machine. Check its unit, or split it into smaller parts."],
    country: [`deliver this part to ${COUNTRY_NAMES.of(country)}`, "Choose another country."],
    material: [
      `make this part in ${material}`,
      choice.material === undefined ? "Request quotes instead." : "Choose another material.",
    ],
    colour: [`make this part in ${colour}`, "Choose another colour."],
    price: ["price an order this large", "Order fewer units."],
  };
  const [action, advice] = texts[reason];
  return new InputError(
    `${maker === undefined ? "no maker can" : `${maker} cannot`} ${action}`,
    advice,
    "NO_QUOTE",
  );
}

/** The card, if it provably exists and its maker can take an order and receive its address. */
async function provenCard(client: TaskClient, id: Id<"card">): Promise<RateCard | undefined> {
  const card = await client.get(rateCards, id);
  if (card === undefined) return undefined;
  const [maker, key] = await Promise.all([
    client.require(participants, card.maker),
    client.get(messageKeys, card.maker),
  ]);
  const isMaker = maker.status === "VERIFIED" && hasRole(maker, "maker", client.now());
  return isMaker && key !== undefined && isMessageKeyActive(key, maker) ? card : undefined;
}

function byTotal(a: MakerQuote, b: MakerQuote): number {
  return a.total - b.total || Number(a.deliveryTime - b.deliveryTime) || compareBytes(a.cardId, b.cardId);
}

function mostCommonCurrency(quotes: readonly Quote[]): string | undefined {
  const groups = [...Map.groupBy(quotes, (it) => it.currency)];
  return groups.toSorted(([a, inA], [b, inB]) => inB.length - inA.length || a.localeCompare(b))[0]?.[0];
}

/** The rate cards at one moment. A node can omit a card, but cannot change a price that `quotes` returns. */
export class Market {
  private readonly client: TaskClient;
  private readonly cards: readonly ListedCard[];
  private readonly fundBps: number;
  private readonly proven = new Map<string, Promise<RateCard | undefined>>();

  private constructor(client: TaskClient, cards: readonly ListedCard[], fundBps: number) {
    this.client = client;
    this.cards = cards;
    this.fundBps = fundBps;
  }

  /** All active cards that the node lists and that pass `where`. */
  static async load(client: TaskClient, where: (card: RateCard) => boolean = () => true): Promise<Market> {
    const cards: ListedCard[] = [];
    let after: string | undefined;
    for (let pages = 0; pages === 0 || (after !== undefined && pages < CARD_PAGES_MAX); pages++) {
      const options = { status: "ACTIVE", limit: PAGE_MAX, signal: client.signal, ...(after && { after }) };
      const page = await client.api.list(rateCards, options);
      cards.push(...page.items.filter((it) => where(it.record)));
      after = page.next;
    }
    return new Market(client, cards, await client.parameter("fundBps"));
  }

  /** One card, read with a proof. */
  static async ofCard(client: TaskClient, id: Id<"card">): Promise<Market> {
    const [record, fundBps] = await Promise.all([client.require(rateCards, id), client.parameter("fundBps")]);
    return new Market(client, [{ id, record }], fundBps);
  }

  get isEmpty(): boolean {
    return this.cards.length === 0;
  }

  /** The lowest prices, from proven cards and in one currency, with the cheapest first. */
  async quotes(part: MarketPart, choice: MarketChoice, limit = QUOTES_MAX): Promise<readonly MakerQuote[]> {
    const listed = this.cards.flatMap((it) => this.quoteOn(it, part, choice));
    const currency = choice.currency ?? mostCommonCurrency(listed);
    const candidates = listed.filter((it) => it.currency === currency).toSorted(byTotal);
    const found: MakerQuote[] = [];
    while (found.length < limit && candidates.length > 0) {
      const batch = candidates.splice(0, limit - found.length).map(async ({ cardId: id, card }) => {
        const record = await this.prove(id);
        // A node must not pass off one maker's card as that of the maker whom the buyer has named.
        const isAsListed = record?.currency === card.currency && equalBytes(record.maker, card.maker);
        return isAsListed ? this.quoteOn({ id, record }, part, choice) : [];
      });
      found.push(...(await Promise.all(batch)).flat());
    }
    return found.toSorted(byTotal);
  }

  /** Why `quotes` returns nothing: the obstacle of the card that comes closest. */
  obstacle(part: MarketPart, choice: MarketChoice): Obstacle {
    const reasons = this.cards.map(({ record }): Obstacle => {
      if (record.currency !== (choice.currency ?? record.currency)) return "currency";
      const result = quote(record, { ...part, fundBps: this.fundBps }, choice);
      return result.kind === "none" ? result.reason : "withdrawn";
    });
    return OBSTACLES.findLast((it) => reasons.includes(it)) ?? "withdrawn";
  }

  /** The materials and colours in which the part can be delivered to the country. The cheapest come first. */
  materials(part: MarketPart, country: string): readonly MaterialOption[] {
    const offered = this.cards
      .flatMap((card) =>
        card.record.materials.flatMap(({ name, colours }) =>
          this.quoteOn(card, part, { quantity: 1, country, material: name }).map((it) => ({
            ...it,
            colours,
          })),
        ),
      )
      .toSorted(byTotal);
    return distinctNames(offered.map((it) => it.material)).map((name) => ({
      name,
      colours: distinctNames(offered.flatMap((it) => (isSameName(it.material, name) ? it.colours : []))),
    }));
  }

  private quoteOn({ id, record }: ListedCard, part: MarketPart, choice: Choice): readonly MakerQuote[] {
    const result = quote(record, { ...part, fundBps: this.fundBps }, choice);
    return result.kind === "quote" ? [{ ...result, cardId: id, card: record }] : [];
  }

  private prove(id: Id<"card">): Promise<RateCard | undefined> {
    const key = bytesToKey(id);
    const result = this.proven.get(key) ?? provenCard(this.client, id);
    this.proven.set(key, result);
    result.catch(() => this.proven.delete(key));
    return result;
  }
}

function distinctNames(names: readonly string[]): readonly string[] {
  return [...new Map(names.map((it) => [it.toLowerCase(), it])).values()];
}
