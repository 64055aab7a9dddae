/** A client of the integration server's EPCIS routes. */
import { epcisEventHash, type JsonObject, validateEpcisDocument } from "@touchmark/standards";
import { expect } from "vitest";
import { documentOf } from "../../../../packages/integrations/test/epcis/support.ts";
import { isAbsent, schemaErrors } from "../../../../packages/standards/test/epcis/conformance-data.ts";
import { eventually } from "./command.ts";
import type { TestServer } from "./server.ts";

export const isLedgerEvent = (event: JsonObject) => "touchmark:event" in event;
export const kindsOf = (events: readonly JsonObject[]) => new Set(events.map((it) => it["touchmark:event"]));

export class Caller {
  readonly url: string;
  readonly headers: { readonly authorization: string };

  constructor(url: string, headers: Caller["headers"]) {
    this.url = `${url}/epcis`;
    this.headers = headers;
  }

  static async create(at: TestServer, name: string, ...scopes: readonly string[]): Promise<Caller> {
    return new Caller(at.url, await at.apiKey(name, ...scopes.map((it) => `epcis:${it}`)));
  }

  async call(
    path: string,
    options: { method?: string; body?: string; headers?: Record<string, string> } = {},
  ) {
    const headers = { "content-type": "application/json", ...this.headers, ...options.headers };
    const method = options.body === undefined ? "GET" : "POST";
    const response = await fetch(path.startsWith("http") ? path : this.url + path, {
      method,
      ...options,
      headers,
    });
    return {
      status: response.status,
      headers: response.headers,
      json: JSON.parse((await response.text()) || "{}"),
    };
  }

  /** Follows the Link header, and checks each page against GS1's schema. */
  async events(path = "/events?perPage=1000"): Promise<readonly JsonObject[]> {
    const { status, headers, json } = await this.call(path);
    expect(status, json.detail).toBe(200);
    if (!isAbsent) expect(schemaErrors("epcisQueryDocument", json)).toEqual([]);
    const next = /<(.+)>; rel="next"/.exec(headers.get("link") ?? "")?.[1];
    return [...json.epcisBody.queryResults.resultsBody.eventList, ...(next ? await this.events(next) : [])];
  }

  async capture(body: string): Promise<string> {
    const { status, headers, json } = await this.call("/capture", { body });
    expect(status, json.detail).toBe(202);
    return headers.get("location") ?? "";
  }

  finished(location: string) {
    return eventually(async () => {
      const { json } = await this.call(location);
      expect(json.running).toBe(false);
      return json;
    });
  }

  /** A capture finishes only after every earlier ledger event and capture is indexed. */
  async catchUp(): Promise<void> {
    await this.finished(
      await this.capture(documentOf([]).replace("{", `{"sender":"${crypto.randomUUID()}",`)),
    );
  }
}

/** Checks the events that the server has derived from the ledger, and returns them. */
export async function validLedgerEvents(erp: Caller): Promise<readonly JsonObject[]> {
  await erp.catchUp();
  const events = (await erp.events()).filter(isLedgerEvent);
  expect(events.map((it) => it["eventID"])).toEqual([...new Set(events.map((it) => epcisEventHash(it)))]);
  expect(validateEpcisDocument(JSON.parse(documentOf(events)))).toEqual([]);
  expect(events.find((it) => it["touchmark:event"] === "lot.consumed")).toMatchObject({
    inputQuantityList: [{ quantity: expect.any(Number), uom: "MGM" }],
  });
  expect((await erp.events("/events?perPage=7")).filter(isLedgerEvent)).toEqual(events);
  return events;
}
