/** Turns packing lists into events. It is separate from the indexer, which a withheld file must not stop. */
import { setImmediate, setTimeout } from "node:timers/promises";
import { InputError } from "@touchmark/client";
import { bytesToHex, hexToBytes, type Id, idToText, must, toId } from "@touchmark/core";
import { completeEvent, type JsonObject, type PackedGoods, packingEvent } from "@touchmark/standards";
import { shipments } from "@touchmark/state";
import { type Pallet, readPackingList, subtractContents } from "@touchmark/tasks/internal/purchasing";
import type { Database } from "../server/database.ts";
import type { ServerContext } from "../server/integration.ts";

const TABLES = `
  CREATE TABLE IF NOT EXISTS epcis_packing (
    shipment TEXT PRIMARY KEY, despatch TEXT NOT NULL, attempts INTEGER NOT NULL, due INTEGER NOT NULL);
  CREATE INDEX IF NOT EXISTS epcis_packing_due ON epcis_packing (due)`;

const POLL_MS = 500;
/** The delay doubles each time, so the attempts span six days. */
const ATTEMPTS_MAX = 20;
const PACKAGES_PER_TRANSACTION = 100;

/** Saved at the despatch, so that an event's id does not depend on when the list is read. */
interface Despatch {
  readonly origin: JsonObject;
  readonly identifiers: readonly string[];
}

type Server = Pick<ServerContext, "client" | "log">;
type AddEvent = (event: JsonObject) => void;

function packagesOf({ sscc, contents, cases }: Pallet): readonly PackedGoods[] {
  const inCases = cases.flatMap((it) => it.contents);
  const loose = must(subtractContents(contents, inCases), "the rest of a checked pallet");
  return [
    ...cases.map((it) => ({ ...it, cases: [] })),
    { sscc, cases: cases.map((it) => it.sscc), contents: loose },
  ];
}

export class PackingQueue {
  private readonly db: Database;

  constructor(db: Database) {
    this.db = db;
    db.define(TABLES);
  }

  add(shipment: Id<"ship">, despatch: Despatch): void {
    this.db.run("INSERT INTO epcis_packing VALUES (?, ?, 0, 0)", [
      bytesToHex(shipment),
      JSON.stringify(despatch),
    ]);
  }

  async run(server: Server, addEvent: AddEvent, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      if (!(await this.readNext(server, addEvent, Date.now()))) {
        await setTimeout(POLL_MS, undefined, { signal });
      }
    }
  }

  /** Returns false if no list is due. */
  async readNext(server: Server, addEvent: AddEvent, now: number): Promise<boolean> {
    const { db } = this;
    const row = db.get("SELECT * FROM epcis_packing WHERE due <= ? ORDER BY due LIMIT 1", [now]);
    if (row === undefined) return false;
    const key = String(row["shipment"]);
    const attempts = Number(row["attempts"]) + 1;
    const id = toId("ship", must(hexToBytes(key), "the stored id"));
    // The attempt counts before it starts, so that a list that crashes the server is not read for ever.
    const due = now + POLL_MS * 2 ** attempts;
    db.run("UPDATE epcis_packing SET attempts = ?, due = ? WHERE shipment = ?", [attempts, due, key]);
    try {
      if (attempts <= ATTEMPTS_MAX) {
        await this.read(server, addEvent, id, JSON.parse(String(row["despatch"])));
      }
    } catch (error) {
      server.client.checkAborted();
      const willRetry =
        attempts < ATTEMPTS_MAX && !(error instanceof InputError && error.code === "FILE_MISMATCH");
      const next = willRetry ? "will be retried later" : "skipped";
      server.log.warn(`Cannot read the packing list of ${idToText("ship", id)}: ${error} (${next})`);
      if (willRetry) return true;
    }
    db.run("DELETE FROM epcis_packing WHERE shipment = ?", [key]);
    return true;
  }

  /** After an interruption, repeated events replace themselves. */
  private async read(
    { client }: Server,
    addEvent: AddEvent,
    id: Id<"ship">,
    { origin, identifiers }: Despatch,
  ) {
    const record = await client.require(shipments, id);
    const packages = (await readPackingList(client, record))?.pallets.flatMap(packagesOf) ?? [];
    while (packages.length > 0) {
      client.checkAborted();
      this.db.transaction(() => {
        for (const packed of packages.splice(0, PACKAGES_PER_TRANSACTION)) {
          addEvent(completeEvent(packingEvent({ id, record, identifiers }, packed), origin));
        }
      });
      await setImmediate();
    }
  }
}
