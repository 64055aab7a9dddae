/**
 * Reads every page of an inbox, a few pages in each poll. Anyone can fill an inbox by naming its owner in records, so
 * one poll must not wait for all of them.
 */
import { INBOX_GROUPS, type InboxCursor, type InboxGroup } from "@touchmark/api";
import { ApiError } from "@touchmark/client";

/** A poll reads at most two runs of each group, after its first page. */
const RUN_PAGES_MAX = 10;
/** A run requests no further page after this time, so that a slow node delays the other work only briefly. */
const RUN_MS_MAX = 3_000;

const TOO_MANY_REQUESTS = 429;
const BUSY_RETRIES_MAX = 3;
const BUSY_PAUSE_MS = 1_000;

export interface InboxPage<Item> {
  readonly items: readonly Item[];
  readonly next?: readonly InboxCursor[] | undefined;
  readonly isComplete?: boolean | undefined;
}

export interface InboxSource<Item> {
  /** Without a cursor, it returns the first page of every group. */
  read(page: InboxCursor | undefined): Promise<InboxPage<Item>>;
  sleep(ms: number): Promise<void>;
}

export interface InboxPoll<Item> {
  /** The first pages of all groups come first. An item can appear twice. */
  readonly items: readonly Item[];
  /** Only if this is true does a missing item mean that the item has ended. */
  readonly isWholeInbox: boolean;
  /** The error of a later page. The caller acts on `items` first, and then reports it. */
  readonly failure: unknown;
}

/** Consecutive pages of one group. */
interface Run<Item> {
  readonly items: readonly Item[];
  /** The first page that the run has not read. */
  readonly rest: InboxCursor | undefined;
  readonly failure?: unknown;
}

/**
 * Each poll reads the first pages of every group, and continues each long group where the last poll stopped. A group
 * starts again once its end is reached, so repeated polls cover the whole inbox.
 */
export class InboxPoller<Item> {
  private readonly source: InboxSource<Item>;
  /** The page at which the next poll continues each long group. */
  private readonly positions = new Map<InboxGroup, InboxCursor>();
  private readonly unfinishedGroups = new Set<InboxGroup>(INBOX_GROUPS);

  constructor(source: InboxSource<Item>) {
    this.source = source;
  }

  /** Whether the polls so far have reached the end of every group. */
  get hasReadEveryPage(): boolean {
    return this.unfinishedGroups.size === 0;
  }

  /** Throws if the first pages are unavailable, so that a failure never looks like an empty inbox. */
  async poll(): Promise<InboxPoll<Item>> {
    const { items, next = [], isComplete = false } = await this.read(undefined);

    const secondPageOf = (group: InboxGroup) => next.find((it) => it.group === group);
    const groups = await Promise.all(INBOX_GROUPS.map((it) => this.readLaterPages(it, secondPageOf(it))));
    const runs = groups.flat();

    return {
      items: [...items, ...runs.flatMap((it) => it.items)],
      isWholeInbox: isComplete && next.length === 0,
      failure: runs.find((it) => it.failure !== undefined)?.failure,
    };
  }

  private async readLaterPages(group: InboxGroup, secondPage: InboxCursor | undefined) {
    const position = secondPage && this.positions.get(group);
    const continued = await this.readRun(position ?? secondPage);

    // A cursor that the node refuses would fail for ever, so the next poll starts the group again.
    const isRefused = continued.failure instanceof ApiError && !continued.failure.isRetryable;
    if (continued.rest === undefined || isRefused) this.positions.delete(group);
    else this.positions.set(group, continued.rest);

    if (continued.rest === undefined) this.unfinishedGroups.delete(group);
    if (position === undefined) return [continued];

    // The records that the participant has signed are at the start, so every poll reads the start again.
    return [await this.readRun(secondPage), continued];
  }

  private async readRun(start: InboxCursor | undefined): Promise<Run<Item>> {
    const endMs = performance.now() + RUN_MS_MAX;
    const items: Item[] = [];
    let rest = start;

    try {
      for (let pages = 0; rest !== undefined && pages < RUN_PAGES_MAX; pages++) {
        const page = await this.read(rest);
        items.push(...page.items);
        rest = page.next?.find((it) => it.group === start?.group);

        if (performance.now() > endMs) break;
      }
    } catch (failure) {
      return { items, rest, failure };
    }

    return { items, rest };
  }

  private async read(page: InboxCursor | undefined): Promise<InboxPage<Item>> {
    for (let retries = 0; ; retries++) {
      try {
        return await this.source.read(page);
      } catch (error) {
        const isBusy = error instanceof ApiError && error.status === TOO_MANY_REQUESTS;
        if (!isBusy || retries === BUSY_RETRIES_MAX) throw error;

        await this.source.sleep(BUSY_PAUSE_MS);
      }
    }
  }
}
