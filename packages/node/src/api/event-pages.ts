import { type Height, toJson, type ValueOf } from "@touchmark/core";
import type { PlacedEvent } from "../execution/chain-reader.ts";
import { cursorToText } from "./cursor.ts";
import type { ChainReads } from "./ports.ts";
import { feedEvent } from "./schemas.ts";

/** Events that are read and written in one go. */
const PAGE_EVENTS = 256;
const PAGES_KEPT = 64;

interface Walk {
  readonly height: Height;
  readonly events: Iterator<PlacedEvent>;
  next: number;
}

/** An event with its cursor, and with what brought it about. */
export function shownEvent({ height, index, event, receipt }: PlacedEvent): ValueOf<typeof feedEvent> {
  const isTransaction = receipt.kind === "transaction";
  return {
    cursor: cursorToText({ height, index: index + 1 }),
    height,
    time: isTransaction ? receipt.time : receipt.due,
    txid: isTransaction ? receipt.txid : undefined,
    timer: isTransaction ? undefined : receipt.id,
    event,
  };
}

/** The feed's text of one event. */
function textOf(placed: PlacedEvent): string {
  const shown = shownEvent(placed);
  return `id: ${shown.cursor}\ndata: ${JSON.stringify(toJson(feedEvent, shown))}\n\n`;
}

/** N-73: the texts of events, a page at a time: however many read the newest blocks, each is made once. */
export class EventPages {
  private readonly chain: ChainReads;
  private readonly pages = new Map<string, readonly string[]>();
  /** Where the last page ended, so that the next one isn't looked for from the block's beginning. */
  private walk: Walk | undefined;

  constructor(chain: ChainReads) {
    this.chain = chain;
  }

  /** How many events a height has; undefined where what happened in it isn't here. */
  countOf(height: Height): number | undefined {
    return height === 0 ? 0 : this.chain.outcome(height)?.events;
  }

  /** Events from this one on, to the end of its page. */
  from(height: Height, index: number): readonly string[] {
    const first = index - (index % PAGE_EVENTS);
    return this.page(height, first).slice(index - first);
  }

  private page(height: Height, first: number): readonly string[] {
    const name = `${height}.${first}`;
    const known = this.pages.get(name);
    if (known !== undefined) return known;
    const page = this.read(height, first);
    const oldest = this.pages.size < PAGES_KEPT ? undefined : this.pages.keys().next().value;
    if (oldest !== undefined) this.pages.delete(oldest);
    this.pages.set(name, page);
    return page;
  }

  private read(height: Height, first: number): readonly string[] {
    const { walk } = this;
    const goesOn = walk?.height === height && walk.next === first;
    const events = goesOn ? walk.events : this.chain.events(height, first)[Symbol.iterator]();
    const page: string[] = [];
    while (page.length < PAGE_EVENTS) {
      const { value, done } = events.next();
      if (done === true) break;
      page.push(textOf(value));
    }
    this.walk = { height, events, next: first + page.length };
    return page;
  }
}
