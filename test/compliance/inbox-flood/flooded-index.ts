/** An index with many records that other members have filed against one victim, to which a story can be added. */
import { join } from "node:path";
import type { InboxGroup, InboxItem } from "@touchmark/api";
import { addNanos, bytesToKey, equalBytes, ID_BYTES, type Id, Nanos, SECOND } from "@touchmark/core";
import type { Keyspace, StateView } from "@touchmark/state";
import { collectInbox, type InboxQuery } from "../../../packages/services/test/indexer/inboxes.ts";
import {
  Changes,
  createTables,
  openSqlite,
  type Sql,
  Strings,
} from "../../../packages/services/test/indexer/indexed-node.ts";
import { digestOf } from "../../../packages/state/test/support/parties.ts";
import type { Scene } from "../inbox-scene.ts";
import { type Template, VICTIM } from "./cases.ts";
import { TEMPLATES } from "./domains.ts";

const RECORDS_PER_WRITE = 5_000;

/** Exchanges an account and the victim throughout a value. */
function swapped<T>(value: T, account: Id<"acct">): T {
  const swap = (it: unknown): unknown => {
    if (it instanceof Uint8Array) {
      if (equalBytes(it, account)) return VICTIM;
      return equalBytes(it, VICTIM) ? account : it;
    }
    if (Array.isArray(it)) return it.map(swap);
    if (typeof it !== "object" || it === null) return it;
    return Object.fromEntries(Object.entries(it).map(([name, field]) => [name, swap(field)]));
  };
  return swap(value) as T;
}

/** The victim's inbox, while it has the part of one participant of a story. */
export interface FloodedInbox {
  readonly state: StateView;
  read(query?: InboxQuery, sql?: Sql): ReturnType<typeof collectInbox>;
}

export class FloodedIndex {
  readonly database: ReturnType<typeof openSqlite>;
  private readonly hostile = new Map<string, Template>();

  /** The database's `limitedReader` examines at most `rowsExaminedMax` rows in a statement. */
  constructor(directory: string, rowsExaminedMax: number) {
    this.database = openSqlite(join(directory, "index.sqlite"), rowsExaminedMax);
  }

  /** Adds `count` records of each template. Their deadlines precede every honest one. */
  async flood(count: number): Promise<void> {
    const sql = this.database.writer;
    const state = this.withHostileRecords({ get: () => undefined }, Nanos.min);
    const references = TEMPLATES.flatMap((sort, number) =>
      Array.from({ length: count }, (_, at) => {
        const id = digestOf(`hostile ${number} ${at}`).slice(0, ID_BYTES);
        this.hostile.set(bytesToKey(id), sort);
        return { kind: sort.kind, id };
      }),
    );

    await createTables(sql);
    await sql.query("BEGIN");
    for (let first = 0; first < references.length; first += RECORDS_PER_WRITE) {
      const changes = new Changes();
      for (const it of references.slice(first, first + RECORDS_PER_WRITE)) changes.mention(it);
      await changes.write(new Strings(sql), state);
    }
    await sql.query("COMMIT");
  }

  /** Indexes the story with the victim in place of `who`, and removes it again after `use`. */
  async withStory(scene: Scene, who: string, use: (inbox: FloodedInbox) => Promise<void>): Promise<void> {
    const { writer } = this.database;
    const { view, blocks, now } = scene.setup.ledger;
    const account = scene.id("acct", who);
    const story: StateView = {
      get: (space, key) => swapped(view.get(space, swapped(key, account)), account),
    };
    const state = this.withHostileRecords(story, now);

    await writer.query("BEGIN");
    try {
      const changes = new Changes();
      for (const { height, receipts } of blocks) changes.addBlock(height, swapped(receipts, account), state);
      await changes.write(new Strings(writer), state);

      await use({ state, read: (query, sql = writer) => collectInbox(sql, { state, now }, VICTIM, query) });
    } finally {
      await writer.query("ROLLBACK");
    }
  }

  /** Each hostile record ends one second after `now`. */
  private withHostileRecords(state: StateView, now: Nanos): StateView {
    const until = addNanos(now, SECOND);
    return {
      get: <K, V>(space: Keyspace<K, V>, key: K) => {
        const sort = key instanceof Uint8Array ? this.hostile.get(bytesToKey(key)) : undefined;
        return sort?.space === space ? (sort.recordUntil(until) as V) : state.get(space, key);
      },
    };
  }
}

/** The items of every page of a group. */
export async function allItems(inbox: FloodedInbox, group: InboxGroup): Promise<readonly InboxItem[]> {
  const items: InboxItem[] = [];
  let cursor: string | undefined;

  do {
    const page = await inbox.read({ group, cursor });
    items.push(...page.items);
    cursor = page.next[0]?.cursor;
  } while (cursor !== undefined);

  return items;
}
