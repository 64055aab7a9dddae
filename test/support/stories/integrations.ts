/** Checks what the integration servers of a sender and a receiver show about their shipments. */
import { validateEpcisDocument } from "@touchmark/standards";
import { expect } from "vitest";
import { documentOf } from "../../../packages/integrations/test/epcis/support.ts";
import { eventually } from "../../e2e/integrations/support/command.ts";
import { Caller } from "../../e2e/integrations/support/epcis.ts";
import { TestServer } from "../../e2e/integrations/support/server.ts";
import { hasPassportSchemas, schemaErrors } from "../passport-schemas.ts";
import type { Story } from "./story.ts";

const GS1 = "https://id.gs1.org";
const PRODUCT = "/01/09529999000019";
const BATCH = `${PRODUCT}/10/B200`;
const UNUSED_SSCC = "106141412345678908";

async function checkResolver(server: TestServer, sscc: string, batch: string, piece: string): Promise<void> {
  const get = (path: string) => fetch(server.publicUrl + path, { redirect: "manual" });
  for (const [path, target] of [
    [`${BATCH}?token=${batch}`, `/p/${batch}`],
    [`${BATCH}/21/PIN-0008?token=${piece}`, `/p/${piece}`],
    [`${BATCH}/21/PIN-0009?token=${piece}`, PRODUCT],
    [`${BATCH}/21/PIN-0008?token=${batch}`, PRODUCT],
    [`${BATCH}/21/PIN-0008`, PRODUCT],
    [BATCH, PRODUCT],
    [`/00/${sscc}`, `/00/${sscc}`],
    [`/00/${UNUSED_SSCC}/`, `/00/${UNUSED_SSCC}`],
  ] as const)
    expect((await get(path)).headers.get("location"), path).toBe(server.network.url + target);
  const linkset = async (code: string) => await (await get(`/00/${code}?linkType=linkset`)).text();
  const real = await linkset(sscc);
  expect(real.replaceAll(sscc, UNUSED_SSCC)).toBe(await linkset(UNUSED_SSCC));
  if (hasPassportSchemas()) expect(schemaErrors("linkset", JSON.parse(real))).toEqual([]);
}

async function readEvents(server: TestServer) {
  const erp = await Caller.create(server, "erp", "read");
  const find = (query: string) => erp.events(`/events?perPage=1000&${query}`);
  // Five pallets, ten cases, and the story's last event.
  await eventually(async () => {
    expect(await find("EQ_bizStep=packing|void_shipping"), server.output).toHaveLength(16);
  });
  expect(validateEpcisDocument(JSON.parse(documentOf(await find(""))))).toEqual([]);
  return find;
}

/** Max has sent Mia DN-1, which she received in part, and DN-2, which he took back after a breach. */
export async function checkIntegrations(story: Story, sscc: string, pieceLabel: string): Promise<void> {
  const [max, mia] = [await TestServer.create(story, "max"), await TestServer.create(story, "mia")];
  try {
    const [ofMax, ofMia] = [await readEvents(await max.start()), await readEvents(await mia.start())];
    const bizTransactionList = [{ type: "po" }, { type: "desadv" }];
    const made = await ofMax(`EQ_bizStep=commissioning&MATCH_anyEPCClass=${GS1}${BATCH}`);
    expect(made).toMatchObject([
      { outputQuantityList: [{ quantity: 1_100 }], ilmd: { "cbvmda:lotNumber": "B200" } },
    ]);
    expect(await ofMia(`MATCH_parentID=${GS1}/00/${sscc}`)).toMatchObject([
      { childEPCs: { length: 4 }, childQuantityList: [] },
    ]);
    expect(await ofMia(`eventType=ObjectEvent&MATCH_epc=${GS1}/00/${sscc}`)).toMatchObject([
      { bizStep: "shipping", quantityList: [{ quantity: 1_000 }], bizTransactionList },
      { bizStep: "transporting" },
    ]);
    expect(await ofMia(`EQ_bizStep=receiving&MATCH_epcClass=${GS1}${BATCH}`)).toMatchObject([
      { quantityList: [{ quantity: 799 }], bizTransactionList },
    ]);
    expect(await ofMax("EQ_bizStep=receiving|inspecting")).toMatchObject([
      // The devnet sold Max his material.
      { quantityList: [{ uom: "MGM" }] },
      { epcList: [], quantityList: [{ epcClass: GS1 + BATCH, quantity: 799 }] },
      { disposition: "mismatch_quantity", quantityList: [{ quantity: 200 }] },
      { disposition: "damaged", quantityList: [{ quantity: 1 }] },
    ]);
    const alarm = { type: "Temperature", value: 11.5, uom: "CEL", exception: "ALARM_CONDITION" };
    expect(await ofMia("EQ_bizStep=sensor_reporting")).toMatchObject([
      { sensorElementList: [{ sensorReport: [alarm] }] },
    ]);
    expect(JSON.stringify(await ofMax(""))).not.toContain("ON-1");

    const [batch = ""] = /lot1\w+/.exec(JSON.stringify(made)) ?? [];
    const [piece = ""] = /piece1\w+/.exec(pieceLabel) ?? [];
    await checkResolver(max, sscc, batch, piece);
  } finally {
    await Promise.all([max.close(), mia.close()]);
  }
}
