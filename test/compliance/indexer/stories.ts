import { type Id, type IdKind, idToText, toId } from "@touchmark/core";
import { DOMAINS } from "@touchmark/services/domains";
import { OPTIONAL_DOMAIN_NAMES } from "@touchmark/state";
import type { Caller } from "../../../packages/services/test/api/handlers.ts";
import { FakeChainReader } from "../../../packages/services/test/indexer/fake-chain-reader.ts";
import type { Row, Sql } from "../../../packages/services/test/indexer/indexed-node.ts";
import { load } from "../../../packages/state/test/stories/files.ts";
import { parseStory } from "../../../packages/state/test/stories/parse.ts";
import { playStory } from "../../../packages/state/test/stories/run.ts";
import type { Ledger } from "../../../packages/state/test/support/ledger.ts";

/** The blocks of a story test, and its names. */
export class PlayedStory {
  private readonly setup: ReturnType<typeof playStory>;

  /** With `rows`, the story continues with those rows. */
  constructor(file: string, rows?: string) {
    const text = `More\nrules: L-1\nafter: ${file}\n\nwhen | who | action | result\n${rows}`;
    this.setup = playStory(rows === undefined ? load(file) : parseStory("more.story", text), load);
  }

  get ledger(): Ledger {
    return this.setup.ledger;
  }

  /** A chain with the story's first `height` blocks. */
  chain(height = this.ledger.blocks.length): FakeChainReader {
    return new FakeChainReader(this.ledger.genesisWrites, this.ledger.blocks.slice(0, height));
  }

  id(kind: IdKind, label: string): string {
    const fail = (message: string) => {
      throw new Error(message);
    };
    const [id] = this.setup.names.readings(label, fail).filter((it) => it instanceof Uint8Array);
    return idToText(kind, toId(kind, id as Id<IdKind>));
  }

  member(name: string): Caller {
    return { kind: "member", participant: this.ledger.id(name) };
  }

  /** The number of events of each kind. */
  get eventCounts(): Readonly<Record<string, number>> {
    const events = this.ledger.blocks.flatMap((it) => it.receipts).flatMap((it) => it.events);
    return Object.fromEntries(
      [...Map.groupBy(events, (it) => it.kind)].map(([kind, it]) => [kind, it.length]),
    );
  }
}

export async function eventCountsIn(sql: Sql): Promise<Readonly<Record<string, number>>> {
  const rows = await sql.query("SELECT kind, total FROM event_counts");
  return Object.fromEntries(rows.map((it) => [it["kind"], Number(it["total"])]));
}

const OPTIONAL_TABLES = DOMAINS.filter((it) => OPTIONAL_DOMAIN_NAMES.includes(it.name)).flatMap(
  (it) => it.tables ?? [],
);

const STATE_TABLES = [
  "SELECT id, kind, status, name, name_key, version FROM records",
  "SELECT id, version, owner, is_available, title_key, policy, licence, currency, price FROM designs",
  ...[
    "parties",
    "versions",
    "orders",
    "makers",
    "machines",
    "machine_tags",
    "qualifications",
    "lot_parents",
    "inbox_rows",
    "stock",
    "batch_entries",
    "expiries",
    "job_lots",
    "file_custody",
    "custody_counts",
    "recall_marks",
    "remedy_steps",
    "units",
    "holds",
    ...OPTIONAL_TABLES.filter((it) => it.recordColumn !== undefined).map((it) => it.name),
  ].map((it) => `SELECT * FROM ${it}`),
];

/** Every row that depends only on the ledger state, as text. */
export async function stateRowsIn(sql: Sql): Promise<readonly string[]> {
  const rows: Row[] = [];
  for (const it of STATE_TABLES) rows.push(...(await sql.query(it)));
  return rows.map((it) => Object.values(it).join(" ")).sort();
}
