import type { FeedEvent } from "@touchmark/api";
import { Api, readEvents } from "@touchmark/client";
import { LightClient, trustGenesis } from "@touchmark/client/light";
import { loadModules, readModulePackage } from "@touchmark/client/native";
import { opFromJson } from "@touchmark/client/text";
import { bytesToHex, decode, encode, isRejection, toJson } from "@touchmark/core";
import { genesisSchema, registry } from "@touchmark/state";
import { readTransactionDetails } from "@touchmark/tasks/internal/views";
import { expect, test } from "vitest";
import { txidOf } from "../../packages/services/test/api/node.ts";
import { genesisOf } from "../../packages/services/test/test-chain.ts";
import { writeModulePackage } from "../support/custom-module.ts";
import { NATIVE, NO_DELAY, ProvableNode, readAll } from "../support/provable-node.ts";

const genesis = genesisOf();
const decoded = decode(genesisSchema, genesis);
if (isRejection(decoded)) throw new Error(`invalid test genesis: ${decoded}`);
const trusted = trustGenesis(toJson(genesisSchema, decoded), NATIVE);

const KINDS = ["note.posted", "pay.transferred"];

/** A node whose last block has a note, a refused note and a transfer. */
async function startWithNotes() {
  const modules = [readModulePackage(writeModulePackage())];
  loadModules(modules);
  const provable = await ProvableNode.start({ genesis });
  const { loop, url } = provable.node;
  const ops = [1, 0]
    .map((count) => opFromJson({ kind: "note.post", count }))
    .flatMap((it) => (isRejection(it) ? [] : [it]));
  const bodies = [...ops, provable.transfer(5)].map((it) =>
    loop.builder.transaction("Ada", [it], loop.builder.nextTime),
  );
  const from = `${await loop.commit(bodies)}.0`;
  /** The API runs in this thread, so the module is loaded only while the node prepares a response. */
  const apiWithoutModule = (edit = (text: string) => text) =>
    new Api({
      url,
      async fetch(target, init) {
        loadModules(modules);
        const response = await fetch(target, init);
        const text = await (target.includes("/v1/events")
          ? textUntil(response, "pay.transferred")
          : response.text());
        loadModules([]);
        return new Response(edit(text), response);
      },
    });
  return { api: provable.api, apiWithoutModule, from, txids: bodies.map(txidOf) };
}

async function textUntil({ body }: Response, word: string): Promise<string> {
  let text = "";
  for await (const bytes of body ?? []) {
    text += Buffer.from(bytes).toString();
    if (text.includes(word) && text.endsWith("\n\n")) break;
  }
  return text;
}

const kindsOf = (events: readonly FeedEvent[]) => events.map((it) => it.event.kind);

test("N-475 a client with the module verifies its events and refusals, and one without it skips them", async () => {
  const { api, apiWithoutModule, from, txids } = await startWithNotes();
  const detailsFrom = async (source: Api) => {
    const details: unknown[] = [];
    for (const txid of txids) {
      const { signed, receipt } = await readTransactionDetails(
        source,
        new LightClient(source, trusted, NATIVE),
        txid,
      );
      details.push([signed?.ops[0]?.kind, receipt?.events[0]?.kind, receipt?.refusal?.code]);
    }
    return details;
  };
  const transfer = ["pay.transfer", "pay.transferred", undefined];
  expect(kindsOf(await readAll({ apis: [api], from, trusted }))).toEqual(KINDS);
  expect(await detailsFrom(api)).toEqual([
    ["note.post", "note.posted", undefined],
    ["note.post", undefined, "NOTE_EMPTY"],
    transfer,
  ]);

  const apis = [apiWithoutModule()];
  expect(kindsOf(await readAll({ apis, from, trusted }))).toEqual(["pay.transferred"]);
  expect(await detailsFrom(apiWithoutModule())).toEqual([
    [undefined, undefined, undefined],
    [undefined, undefined, "CUSTOM_30000"],
    transfer,
  ]);
  const onDisconnect = (cause: unknown) => expect.unreachable(`${cause}`);
  const { value } = await readEvents({ apis, from, retryTimer: NO_DELAY, onDisconnect }).next();
  expect(value).toMatchObject({ cursor: from.replace(/0$/, "2"), event: { kind: "pay.transferred" } });
});

test("N-475 a node can neither hide a built-in event as a custom one, nor alter a custom event", async () => {
  const { api, apiWithoutModule, from } = await startWithNotes();
  const [note, transfer] = (await readAll({ apis: [api], from, trusted })).map((it) =>
    bytesToHex(encode(registry.eventSchema, it.event)),
  );
  const hide = (text: string) =>
    text.replace(
      /"kind":"disclosed",("salt":"\w+"),"event":\{[^}]*\}/,
      `"kind":"custom",$1,"bytes":"${transfer}"`,
    );
  await expect(readAll({ apis: [apiWithoutModule(hide)], from, trusted })).rejects.toThrow(
    "belongs to no custom module",
  );
  const alter = (text: string) => text.replace(`"${note}"`, `"${note?.slice(0, -1)}2"`);
  await expect(readAll({ apis: [apiWithoutModule(alter)], from, trusted })).rejects.toMatchObject({
    code: "UNPROVEN",
  });
});
