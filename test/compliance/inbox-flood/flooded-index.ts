/** An index with many records that other members have filed against one victim, to which a story can be added. */
import { join } from "node:path";
import type { InboxGroup, InboxItem } from "@touchmark/api";
import {
  addNanos,
  bytesToKey,
  equalBytes,
  ID_BYTES,
  type Id,
  type IdKind,
  must,
  Nanos,
  SECOND,
  toId,
} from "@touchmark/core";
import {
  advances,
  holds,
  type Keyspace,
  orders,
  type StateView,
  units,
  warrantyClaims,
} from "@touchmark/state";
import { contracts } from "@touchmark/state/contracts";
import { collectInbox, type InboxQuery } from "../../../packages/services/test/indexer/inboxes.ts";
import {
  Changes,
  createTables,
  openSqlite,
  type Sql,
  Strings,
} from "../../../packages/services/test/indexer/indexed-node.ts";
import { digestOf } from "../../../packages/state/test/support/parties.ts";
import { Scene } from "../inbox-scene.ts";

export const VICTIM = toId("acct", digestOf("victim").slice(0, ID_BYTES));
const RECORDS_PER_WRITE = 5_000;

interface Template {
  readonly kind: IdKind;
  readonly space: unknown;
  recordUntil(until: Nanos): unknown;
}

/** A record of a story, changed so that it names the victim. */
function template<Kind extends IdKind, V>(
  kind: Kind,
  space: Keyspace<Id<Kind>, V>,
  [story, stopAt, label]: readonly [string, string, string],
  change: (record: V, until: Nanos) => Partial<V>,
): Template {
  const scene = new Scene(story, stopAt);
  const record = must(scene.setup.ledger.view.get(space, scene.id(kind, label)), label);
  return { kind, space, recordUntil: (until) => ({ ...record, ...change(record, until) }) };
}

const TEMPLATES: readonly Template[] = [
  template("ordr", orders, ["order-overdue", "@53 d", "three"], ({ terms }, until) => ({
    terms: { ...terms, inspector: VICTIM },
    until,
  })),
  template("ordr", orders, ["bracket-ordered", "order.accept", "three"], ({ terms }, until) => ({
    terms: { ...terms, maker: VICTIM },
    until,
  })),
  // A sham dispute between two other members.
  template("ordr", orders, ["order-overdue", "order.rule", "three"], ({ terms, dispute }, until) => ({
    terms: { ...terms, arbiter: VICTIM },
    dispute: dispute && { ...dispute, backup: undefined },
    until,
  })),
  template("advn", advances, ["advance-repaid", "advance.fund", "loan"], () => ({ financier: VICTIM })),
  template("hold", holds, ["hold-deadline", "pay.post", "deposit"], (_, until) => ({
    owner: { kind: "parties", releaser: VICTIM, payee: VICTIM } as const,
    until,
  })),
  template("wclm", warrantyClaims, ["warranty-claimed", "remedy=refund", "crack"], (_, until) => ({
    warrantor: VICTIM,
    until,
  })),
  template("ctrt", contracts, ["rental", "contract.accept", "lease"], ({ terms }, until) => ({
    terms: { ...terms, customer: VICTIM },
    until,
  })),
  template("unit", units, ["unit-sold", "amount=200", "b1"], ({ offer }, until) => ({
    offer: offer && { ...offer, to: VICTIM, until },
    order: undefined,
  })),
];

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

  /** Adds `count` records of each of eight sorts. Their deadlines precede every honest one. */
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
