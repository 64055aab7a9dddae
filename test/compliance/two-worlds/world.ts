/** Runs one of the two variants of a story on a node in members mode. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { bytesToHex, fromBech32m, idToText, isRejection, must, toJson, tuple } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import {
  designVersions,
  isEvent,
  ledgerSecretDigest,
  type Op,
  type Receipt,
  registry,
} from "@touchmark/state";
import type { OnFinished } from "../../../packages/node/test/execution/threads.ts";
import { type Caller, member } from "../../../packages/services/test/api/handlers.ts";
import { startNode, type TestNode, txidOf } from "../../../packages/services/test/api/node.ts";
import { type Fail, readAs, StoryError } from "../../../packages/state/test/stories/literals.ts";
import { Names } from "../../../packages/state/test/stories/names.ts";
import { parseStory, type Row } from "../../../packages/state/test/stories/parse.ts";
import { genesisBodyOf, genesisBytesOf, SECRET } from "../../../packages/state/test/support/genesis.ts";
import { Ledger } from "../../../packages/state/test/support/ledger.ts";

const GENESIS = { secretDigest: ledgerSecretDigest(nativeHasher, genesisBodyOf().name, SECRET) };

export const ID_PATTERN = /\b[a-z]{3,5}1[02-9ac-hj-np-z]{38}\b/g;

export function kindOf(id: string): string {
  return id.slice(0, id.indexOf("1"));
}

export class World {
  readonly node: TestNode;
  readonly names: Names;
  /** Ids and txids differ between the worlds. This gives each one a name that is the same in both. */
  readonly aliases = new Map<string, string>();
  readonly transactions: { readonly by: string; readonly bytes: Uint8Array }[] = [];
  /** The transactions that the story expects to be refused. */
  readonly probes: { readonly by: string; readonly line: number; readonly ops: readonly Op[] }[] = [];
  private readonly file: string;

  private constructor(node: TestNode, file: string) {
    // This ledger executes nothing. It only resolves the story's words.
    const ledger = new Ledger({ genesis: GENESIS });
    this.node = node;
    this.file = file;
    this.names = new Names(ledger);
    for (const { name = "" } of genesisBodyOf().participants)
      this.define(name, idToText("acct", ledger.id(name)));
  }

  static async build(variant: 1 | 2, onFinished: OnFinished, story = "production.story"): Promise<World> {
    const file = join(import.meta.dirname, story);
    const genesis = genesisBytesOf(GENESIS);
    const world = new World(
      await startNode({ genesis, secret: SECRET, access: "members", keepsHistory: true, onFinished }),
      file,
    );
    const text = readFileSync(file, "utf8").replaceAll(/<([^~]*)~([^>]*)>/g, `$${variant}`);
    for (const step of parseStory(file, text, { needsRules: false }).steps)
      if (step.is === "block") await world.runBlock(step.rows);
    return world;
  }

  caller(name: string): Caller {
    return member(this.names.participant(name, this.failAt(0)));
  }

  id(name: string): string {
    return must(
      [...this.aliases].find(([, alias]) => alias === name),
      name,
    )[0];
  }

  /** The form that an id has in a cursor or an untyped field. A txid is already in hex. */
  hexOf(id: string): string {
    const bytes = this.names.ids.get(this.aliases.get(id) ?? "");
    return bytes === undefined ? id : bytesToHex(bytes);
  }

  private failAt(line: number): Fail {
    return (message) => {
      throw new StoryError(this.file, line, message);
    };
  }

  private define(name: string, id: string): void {
    const decoded = fromBech32m(id);
    if (isRejection(decoded)) throw new Error(`${id}: ${decoded}`);
    this.aliases.set(id, name);
    this.names.ids.set(name, decoded.bytes);
  }

  private async runBlock(all: readonly Row[]): Promise<void> {
    const { loop, chain } = this.node;
    const rows = all.filter((it) => it.operations.length > 0);
    const height = await loop.commit(rows.map((it) => this.sign(it)));
    const receipts = [...chain.receipts(height)].filter((it) => it.kind === "transaction");
    for (const [at, row] of rows.entries()) this.readReceipt(row, must(receipts[at], "a receipt"));
  }

  private sign({ who, line, operations, outcomes }: Row): Uint8Array {
    const { builder } = this.node.loop;
    const ops = operations.map(({ kind, fields }) => {
      const schema = tuple(registry.operation(kind).fields);
      const literal = { is: "fields", kind: undefined, fields } as const;
      return { ...readAs(schema, literal, this.names.readings, this.failAt(line)), kind } as Op;
    });
    const bytes = builder.transaction(who, ops, builder.nextTime);
    this.transactions.push({ by: who, bytes });
    if (outcomes.length > 0) this.probes.push({ by: who, line, ops });
    this.aliases.set(bytesToHex(txidOf(bytes)), `txid of line ${line}`);
    return bytes;
  }

  private readReceipt({ line, operations, outcomes }: Row, { refusal, events }: Receipt): void {
    if (outcomes.length > 0 !== (refusal !== undefined))
      this.failAt(line)(
        refusal === undefined ? "expected a refusal" : `${refusal.code} at ${refusal.opIndex}`,
      );
    const text = JSON.stringify(events.map((it) => toJson(registry.eventSchema, it)));
    const created = [...new Set(text.match(ID_PATTERN))].filter((it) => !this.aliases.has(it));
    for (const [kind, ids] of Map.groupBy(created, kindOf)) {
      const named = operations.flatMap((it) => it.creates).filter((it) => it.kind === kind);
      for (const [at, id] of ids.entries())
        this.define(named[at]?.name ?? `${kind} ${at} of line ${line}`, id);
    }
    // No event names the design of a part.
    for (const event of events) {
      if (!isEvent(event, "part.registered")) continue;
      const { design } = must(this.node.chain.view.get(designVersions, event.version), "a part");
      this.define(`${this.aliases.get(idToText("vers", event.version))} design`, idToText("dsgn", design));
    }
  }
}
