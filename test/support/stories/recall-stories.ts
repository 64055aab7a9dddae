/** The stories in which a recall stops goods. */
import { Api, type Fetch } from "@touchmark/client";
import { loadAllTasks } from "@touchmark/importer/internal/catalog";
import { type Summary, TaskClient } from "@touchmark/tasks";
import { performTask } from "@touchmark/tasks/internal";
import { despatchShipment } from "@touchmark/tasks/internal/purchasing";
import { expect } from "vitest";
import { TestServer } from "../../e2e/integrations/support/server.ts";
import type { Story } from "./story.ts";

const FLAG = "--acknowledge-warnings";

async function runAll(story: Story, lines: readonly string[]): Promise<void> {
  for (const line of lines) await story.run(line);
}

/** Max has sold part of the batch HEAT-88 to Mia, and both have made products from it. */
function supplyStrips(story: Story): Promise<void> {
  return runAll(story, [
    "part create STRIP --as max",
    "production batch create STRIP 900 --number HEAT-88 --as max",
    "production batch create STRIP 50 --number HEAT-89 --as max",
    "part create CLIP --as max",
    "production batch create CLIP 10 --number C1 --lot HEAT-88=10 --as max",
    "part share STRIP --with mia --as max",
    "shipment despatch IN-1 --to mia --lot HEAT-88=600 --as max",
    "shipment receive IN-1 --as mia",
    "part create SHIM --as mia",
    "production batch create SHIM 100 --number S1 --lot HEAT-88=100 --as mia",
    "production batch create SHIM 100 --number S2 --as mia",
  ]);
}

async function quarantinedBatches(story: Story, as: string) {
  const stock = await story.run(`production stock --status QUARANTINED --as ${as}`);
  return stock.match(/\b(?:HEAT-\d+|[CS]\d)\b/g)?.toSorted() ?? [];
}

/** `failure` passes --yes. */
async function expectStopped(story: Story, line: string, warning: RegExp): Promise<void> {
  const refusal = await story.failure(line);
  for (const expected of ["WARNING_UNACKNOWLEDGED", warning, FLAG]) expect(refusal, line).toMatch(expected);
  expect(await story.run(`${line} ${FLAG}`), line).toMatch(warning);
}

export const STOPPED_GOODS_STORIES = {
  async "a recall quarantines its issuer's stock, and another holder needs one command"(story: Story) {
    await supplyStrips(story);
    await story.interrupted("service recall create --lot HEAT-88 --reason Soft --as max");
    expect(await quarantinedBatches(story, "max")).toEqual(["C1", "HEAT-88"]);
    expect(await quarantinedBatches(story, "mia")).toEqual([]);

    expect(await story.run("inbox --as mia")).toMatch(/service recall quarantine --recall rcll1/);
    await story.interrupted("service recall quarantine --recall Soft --as mia");
    expect(await quarantinedBatches(story, "mia")).toEqual(["HEAT-88", "S1"]);
    const inbox = await story.run("inbox --as mia");
    expect(inbox).toContain("service recall show");
    expect(inbox).not.toContain("service recall quarantine");
    expect(await story.failure("service recall quarantine --recall Soft --as mia")).toContain("NOT_FOUND");
    expect(await story.failure("service recall quarantine --as mia")).toContain("goods or a recall");

    await runAll(story, [
      "shipment return IN-1 --goods STRIP=400 --reference RMA-1 --reason Recalled --as mia",
      "production lot write-off S1 100 --as mia",
    ]);
  },

  async "a recall of products also quarantines the bought material that caused it"(story: Story) {
    await supplyStrips(story);
    expect(await story.run("service recall affected HEAT-88 --reason Soft --as mia")).toContain(
      "Put 2 lots in quarantine",
    );
    expect(await quarantinedBatches(story, "mia")).toEqual(["HEAT-88", "S1"]);
  },

  async "recalled lots are sent or consumed only with an acknowledgement, also by an approver"(story: Story) {
    await supplyStrips(story);
    await runAll(story, [
      "participant staff invite ben --role production --as mia",
      "participant staff accept mia --as ben",
    ]);
    const asStaff = "production batch create SHIM 1 --number S4 --lot HEAT-88=1 --as ben --for mia";
    await story.run("service recall create --lot HEAT-88 --reason Soft --as max");
    const warning = /Warning: STRIP, batch HEAT-88\. Recalled: Soft/;
    for (const line of [
      "shipment despatch OUT-1 --to cy --lot HEAT-88=1",
      "shipment despatch OUT-2 --to Nord --lot HEAT-88=1",
      "shipment despatch OUT-3 --to Plater --subcontract Plating --lot HEAT-88=1",
      "production batch create SHIM 1 --number S3 --lot HEAT-88=1",
      "production batch amend S2 --add HEAT-88=1 --reason Forgotten",
    ])
      await expectStopped(story, `${line} --as mia`, warning);

    expect(await story.failure(asStaff)).toMatch(warning);
    expect(await story.failure(`${asStaff} ${FLAG}`)).toContain("APPROVAL_PENDING");
    const { id } = await story.json("participant approval list --as mia");
    await expectStopped(story, `participant approval approve ${id} --as mia`, warning);

    // The web app asks in its confirmation instead.
    const shown: Summary[] = [];
    const { options } = await story.as("mia");
    const confirm = (it: Summary) => {
      shown.push(it);
      return Promise.resolve(!it.needsAcknowledgement);
    };
    const browser = new TaskClient({ ...options, confirm, asksForAcknowledgement: true });
    const entries = { reference: "OUT-4", to: "Nord", lots: "S1=1" };
    const despatch = performTask(browser, despatchShipment, entries);
    await expect(despatch).rejects.toThrow("cancelled");
    expect(shown.at(-1)?.warnings).toEqual(["SHIM, batch S1. Recalled: Soft"]);

    // The node reports no warnings, but the mark is proven.
    const hiding: Fetch = (url, init) =>
      url.includes("/warnings") ? Promise.resolve(Response.json({ items: [] })) : fetch(url, init);
    const api = new Api({ url: story.url, credentials: { signer: await browser.signer() }, fetch: hiding });
    const deceived = new TaskClient({ ...options, apis: [api] });
    await expect(performTask(deceived, despatchShipment, entries)).rejects.toMatchObject({
      advice: expect.stringContaining("the node reports no reason"),
    });

    const server = await TestServer.create(story, "mia");
    try {
      const headers = {
        ...(await server.apiKey("erp", "tasks:write")),
        "content-type": "application/json",
      };
      await server.start();
      const post = async (key: string, more: object) => {
        const body = JSON.stringify({
          reference: "OUT-5",
          to: "cy",
          lots: [{ lot: "S1", quantity: "1" }],
          ...more,
        });
        const init = { method: "POST", headers: { ...headers, "idempotency-key": key }, body };
        return await (await fetch(`${server.url}/v1/tasks/shipment/despatch?wait=60`, init)).text();
      };
      expect(await post("first", {})).toMatch(
        /WARNING_UNACKNOWLEDGED.*Recalled: Soft.*"field":"acknowledgeWarnings"/,
      );
      expect(await post("second", { acknowledgeWarnings: true })).toContain("Despatched OUT-5");
    } finally {
      await server.close();
    }
  },

  async "recalled units are shipped, sold or installed only with an acknowledgement"(story: Story) {
    await runAll(story, [
      "design create clamp.stl --title Clamp --price 0 --policy open --as ada",
      "order create Clamp --maker mia --quantity 1 --price 12.00 --as cy",
      "order accept Clamp --as mia",
      ...["Clamp", "Clamp --stock --quantity 3"].flatMap((it) => [
        `production job start ${it} --machine mia-printer --as mia`,
        "production job finish Clamp --as mia",
      ]),
      "service recall create --design Clamp --reason Loose --as ada",
    ]);
    for (const line of [
      "order ship Clamp",
      "unit transfer CLAMP-2 --to ben",
      "unit install CLAMP-3 --into CLAMP-4 --slot inner",
    ])
      await expectStopped(story, `${line} --as mia`, /Warning: CLAMP-\d\. Recalled: Loose/);
    await runAll(story, [`unit accept CLAMP-2 ${FLAG} --as ben`, "unit transfer CLAMP-2 --to mia --as ben"]);

    const guarded =
      /^(?:job\.(?:open|declare|amend)|delivery\.send|shipment\.despatch|order\.ship|unit\.install)$/;
    const tasks = (await loadAllTasks()).filter((it) => it.operations.some((kind) => guarded.test(kind)));
    expect(tasks.filter((it) => !("acknowledgeWarnings" in it.input)).map((it) => it.name)).toEqual([]);
  },
};
