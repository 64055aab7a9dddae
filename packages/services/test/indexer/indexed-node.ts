/** An indexer on a chain in memory, and the routes that query it, without HTTP. */

import { Problem } from "@touchmark/api";
import { bytesToHex, must, Nanos, portableHasher } from "@touchmark/core";
import { ANONYMOUS, type Caller } from "../../src/access/caller.ts";
import { Viewer } from "../../src/access/viewer.ts";
import { loadRoutes } from "../../src/api/routes/table.ts";
import type { Service } from "../../src/api/service.ts";
import { Indexer, type IndexSettings } from "../../src/indexer/indexer.ts";
import type { FakeChainReader } from "./fake-chain-reader.ts";

export { Changes } from "../../src/indexer/changes.ts";
export { Strings } from "../../src/indexer/compact-rows.ts";
export { compareIndex } from "../../src/indexer/compare.ts";
export { insert, type Row, type Sql } from "../../src/indexer/database.ts";
export { IndexWriter } from "../../src/indexer/index-writer.ts";
export { type IndexSettings, openDatabase } from "../../src/indexer/indexer.ts";
export { createTables } from "../../src/indexer/schema.ts";
export { openSqlite } from "../../src/indexer/sqlite.ts";

const ROUTES = await loadRoutes();

export interface Answer<Item> {
  readonly items: readonly Item[];
  readonly next?: string;
  /** Set instead of the other fields if the route reports a problem. */
  readonly code?: string;
}

export interface RouteCall {
  /** The path parameter. */
  readonly id?: string;
  readonly query?: Readonly<Record<string, string>>;
  /** With a caller, the node is in members mode. */
  readonly as?: Caller;
}

const WAIT_MS = 3_600_000;

export class IndexedNode {
  readonly chain: FakeChainReader;
  readonly indexer: Indexer;
  readonly warnings: string[] = [];
  now = Nanos.of(0n);

  /** `files` holds the stored files by hexadecimal digest. */
  constructor(
    chain: FakeChainReader,
    settings: IndexSettings & { readonly replayWaitMs?: number },
    files: ReadonlyMap<string, Uint8Array> = new Map(),
  ) {
    this.chain = chain;
    this.indexer = new Indexer({
      ...settings,
      chain,
      readFile: (digest) => Promise.resolve(files.get(bytesToHex(digest))),
      onIndexed: () => undefined,
      log: (level, _, { error }) => void (level === "warn" && this.warnings.push(`${error}`)),
    });
  }

  catchUp() {
    return this.indexer.reach(this.chain.height, WAIT_MS);
  }

  async get<Item = Readonly<Record<string, unknown>>>(
    template: string,
    call: RouteCall = {},
  ): Promise<Answer<Item>> {
    const { chain, indexer: index, now } = this;
    const route = must(
      ROUTES.find((it) => it.method === "GET" && it.path === template),
      template,
    );
    const access = call.as === undefined ? "public" : "members";
    const service: object = {
      chain,
      index,
      hasher: portableHasher,
      salts: { secret: new Uint8Array(32) },
      finality: { finalHeight: chain.height, horizon: now },
      link: { log: (_: string, __: string, { error }: { error: string }) => this.warnings.push(error) },
      viewerOf: (caller: Caller) => new Viewer(access, caller, { state: chain.view, now: () => now }),
    };
    const client = { caller: call.as ?? ANONYMOUS } as Parameters<typeof route.run>[1]["client"];
    const path = new Map(call.id === undefined ? [] : [["id", call.id]]);
    try {
      const reply = await route.run(service as Service, {
        path,
        query: new Map(Object.entries(call.query ?? {})),
        body: undefined,
        client,
      });
      return JSON.parse(JSON.stringify(reply.kind === "json" && reply.json)) as Answer<Item>;
    } catch (error) {
      if (error instanceof Problem) return { items: [], code: error.code };
      throw error;
    }
  }
}
