/** The stories of the recalls domain. finance.integration.test.ts explains how to write one. */
import { getDashboard, listBatchHistory } from "@touchmark/api";
import { Api, type Fetch } from "@touchmark/client";
import { idToText, must } from "@touchmark/core";
import { isEvent, lots, publicUnits, recalls as recallRecords } from "@touchmark/state";
import {
  type AnyTask,
  findMine,
  memoryStore,
  recordFieldOf,
  resolve,
  resolveUnit,
  TaskClient,
  viewerOf,
} from "@touchmark/tasks/internal";
import { deliveryNoteDocument, documentToPdf } from "@touchmark/tasks/internal/documents";
import { editorOf, recordOptions } from "@touchmark/tasks/internal/forms";
import {
  amendBatch,
  chainRowsOf,
  customersOf,
  describeCustomerGoods,
  findNamesakes,
  groupSupplyChain,
  inspectLot,
  piecesOfLot,
  readSupplyChain,
  releaseLot,
  reverseBatch,
  showStock,
  splitLot,
  writeOffLot,
} from "@touchmark/tasks/internal/production";
import * as recalls from "@touchmark/tasks/internal/recalls";
import { expect } from "vitest";
import { pdfText } from "../../../../test/support/pdf.ts";
import { MODEL_STORIES } from "../../../../test/support/stories/physical-goods.ts";
import { STOPPED_GOODS_STORIES } from "../../../../test/support/stories/recall-stories.ts";
import { type Story, taskStories } from "../../../../test/support/stories/story.ts";

/** Whether forms and pages offer the task for a lot or unit. */
async function isOffered(story: Story, task: AnyTask, name: string, as: string) {
  const [client, control] = [await story.as(as), recordFieldOf(task)?.control];
  const isUnit = control?.entity.name === publicUnits.name;
  const { id, record } = await (isUnit ? resolveUnit(client, name) : resolve(client, lots, name));
  return await control?.fits(record, await viewerOf(client), id);
}

/** A client whose node answers the trace of `asked` with the movements of `other`. */
function withSwappedTrace(story: Story, client: TaskClient, asked: string, other: string) {
  return withFetch(story, client, async (url, options) => {
    if (!url.includes("/trace") || !url.includes(asked)) return await fetch(url, options);
    const response = await fetch(url.replace(asked, other), options);
    return new Response((await response.text()).replaceAll(other, asked), response);
  });
}

async function withFetch(story: Story, client: TaskClient, lying: Fetch) {
  const api = new Api({ url: story.url, credentials: { signer: await client.signer() }, fetch: lying });
  return new TaskClient({ ...client.options, apis: [api] });
}

taskStories("recalls", {
  ...MODEL_STORIES,
  ...STOPPED_GOODS_STORIES,

  async "a supplier recalls a lot, pays one refund, repairs one unit and cancels the recall"(story) {
    const { lot } = await story.json("production lot create PVDF 1kg --as sue");
    for (const line of [
      'design create clamp.stl --title "Hose clamp" --price 0 --policy open --material PVDF=8g..12g --as ada',
      "shipment despatch SALE-1 --lot PVDF --to mia --as sue",
      "shipment receive SALE-1 --as mia",
      'production job start "Hose clamp" --stock --quantity 3 --machine mia-printer --as mia',
      'production job finish "Hose clamp" --as mia',
      "unit transfer HOSE-CLAMP-1 --to cy --as mia",
      "unit accept HOSE-CLAMP-1 --as cy",
    ])
      await story.run(line);
    const ofUnit = await readSupplyChain(await story.as("mia"), await story.labelOf("HOSE-CLAMP-1"));
    expect(
      new Set(groupSupplyChain(ofUnit).arrows.map((it) => `${it.from.first.name} > ${it.to.first.name}`)),
    ).toEqual(
      new Set([
        "sue > SALE-1",
        "SALE-1 > PVDF",
        "PVDF > Hose clamp",
        "Hose clamp > HOSE-CLAMP-1",
        "HOSE-CLAMP-1 > cy",
      ]),
    );
    // In members mode, a supplier names a lot that it has sold by its id.
    await story.example(recalls.createRecall, { PVDF: `${lot}` });

    await story.run("unit transfer HOSE-CLAMP-3 --to ben --acknowledge-warnings --as mia");
    const refusal = await story.attempt("unit accept HOSE-CLAMP-3 --yes --as ben");
    expect(refusal.err).toMatch(/May crack in frost.*unit accept unit1\w+ --acknowledge-warnings/s);
    await story.interrupted("unit accept HOSE-CLAMP-3 --acknowledge-warnings --as ben");

    const changes = await story.watchBalances("sue", "cy");
    expect(await isOffered(story, recalls.acceptRemedy, "HOSE-CLAMP-1", "cy")).toBe(false);
    await story.example(recalls.requestRefund);
    expect(await story.run("inbox --as sue")).toContain("service recall offer");
    const clamp = await story.labelOf("HOSE-CLAMP-1");
    const answer = 'service recall offer "May crack in frost" --refund 4.50 --as sue';
    expect(await story.failure(answer)).toContain(`HOSE-CLAMP-1 of cy (${clamp}): another company made it`);
    await story.run(`${answer} ${clamp}`);
    expect(await story.run("inbox --as cy")).toContain("service recall accept");
    expect(await isOffered(story, recalls.acceptRemedy, "HOSE-CLAMP-1", "cy")).toBe(true);
    await story.example(recalls.acceptRemedy);
    expect(await changes()).toEqual({ sue: -450, cy: 450 });
    await story.example(recalls.offerRemedy, { "HOSE-CLAMP-2": await story.labelOf("HOSE-CLAMP-2") });
    await story.run("service recall accept HOSE-CLAMP-2 --as mia");
    // Two of three units. Only the issuer gets the rate among all holders, and without the counts.
    const progress = (as: string) => story.run(`service recall show "May crack in frost" --as ${as}`);
    expect(await progress("sue")).toMatch(/units +0.*60% of the units/s);
    expect(await progress("mia")).not.toContain("all holders");
    expect(await story.read(recalls.showRecalledLots)).toMatch(/PVDF.* mia/);
    expect(await story.read(recalls.showRecalledUnits, { sue: "mia" })).toMatch(/HOSE-CLAMP-2.* repair/);

    // The maker's own recall preselects the request.
    await story.run("service recall create --unit HOSE-CLAMP-3 --reason Loose --as mia");
    await story.run("service recall request Loose HOSE-CLAMP-3 --as ben");
    expect(await story.run("service recall offer Loose --refund 2 --as mia")).toContain("for 1 unit");
    await story.run("service recall cancel Loose --as mia");
    expect(await story.run("inbox --as ben")).toContain("service recall accept");

    await story.run("service recall quarantine PVDF --as mia");
    await story.example(recalls.cancelRecall);
    story.advance("1m");
    expect(await story.run("inbox --as ben")).toContain("was cancelled: May crack in frost");
    expect(await story.run("inbox --as mia")).toContain("service recall release");
    await story.example(recalls.releaseRecalled);
    expect(await story.run("inbox --as mia")).not.toContain("service recall release");
    expect(await story.read(recalls.showRecall)).toMatch(/status +WITHDRAWN/);
  },

  async "a recall crosses four companies to every holder's inbox, and its issuer sees only its own customer"(
    story,
  ) {
    const { lot } = await story.json("production lot create PVDF 1kg --as sue");
    for (const line of [
      'design create clamp.stl --title "Hose clamp" --price 0 --policy open --material PVDF=8g..12g --as ada',
      "shipment despatch SALE-2 --lot PVDF --to max --as sue",
      "shipment receive SALE-2 --as max",
      "shipment despatch SALE-3 --lot PVDF=100g --to mia --as max",
      "shipment receive SALE-3 --as mia",
      "trade card set --town Munich --country DE --material PVDF=0.1:black --as mia",
      'order buy "Hose clamp" --material PVDF --name Cy --street Torstr --town Berlin --country DE --as cy',
      ...["accept", "mark-made", "ship"].map((it) => `order ${it} "Hose clamp" --as mia`),
      'order receive "Hose clamp" --as cy',
      `service recall create --lot ${lot} --reason Brittle --as sue`,
      "shipment despatch SALE-4 --lot PVDF=100g --to otto --acknowledge-warnings --as max",
      "shipment receive SALE-4 --acknowledge-warnings --as otto",
    ])
      await story.run(line);
    for (const holder of ["max", "mia", "cy", "otto"])
      expect(
        (await story.run(`inbox --as ${holder}`)).match(/(you hold|in quarantine): Brittle/g),
        holder,
      ).toHaveLength(1);
    for (const line of [
      "production lot list --as max",
      "production lot show PVDF --as mia",
      'order show "Hose clamp" --as cy',
    ])
      expect(await story.run(line), line).toContain("Recalled: Brittle");

    for (const line of ["service recall lots Brittle", `production trace ${lot}`]) {
      const report = await story.run(`${line} --as sue`);
      expect(report).toMatch(/\bmax\b/);
      expect(report).not.toMatch(/\b(?:mia|otto|cy|800g|HOSE)\b/);
    }
    expect(await story.run("service recall show Brittle --as sue")).toMatch(/spreading +finished.*units +0/s);
    expect(await story.run("production trace PVDF --as mia")).toMatch(
      /90g in stock.*Recalled: Brittle.*HOSE-CLAMP-1.* cy/s,
    );

    const start = 'production job start "Hose clamp" --stock --machine mia-printer --as mia';
    expect(await story.failure(start)).toContain("the job needs at least");
    expect(await story.failure(`${start} --lot PVDF`)).toContain("Recalled: Brittle");
    await story.run(`${start} --lot PVDF --acknowledge-warnings`);

    // The lot fails after the split and the job.
    await story.run(`certification certificate create lot ${lot} --verdict fail --as certifier`);
    story.advance("1m");
    for (const line of ["production lot show PVDF --as mia", 'order show "Hose clamp" --as cy'])
      expect(await story.run(line), line).toContain("Failed inspection");
  },

  async "quality staff trace a bought lot, quarantine the stock and recall what was made from it"(story) {
    const batch = (at: number) => `production batch create SHIM 100 --number S${at} --as mia`;
    await story.run("part create STRIP --as max");
    const { lot } = await story.json("production batch create STRIP 900 --number HEAT-88 --as max");
    for (const line of [
      `certification certificate create lot ${lot} --verdict pass --as certifier`,
      "part share STRIP --with mia --as max",
      "shipment despatch IN-1 --to mia --lot HEAT-88=600 --as max",
      "shipment receive IN-1 --as mia",
      "part create SHIM --as mia",
      "part bill set SHIM max/STRIP=1 --as mia",
      ...[1, 2, 3, 4, 5].map(batch),
      "shipment despatch OUT-1 --to cy --lot S1=100 --lot S2=40 --as mia",
      "shipment receive OUT-1 --as cy",
      "shipment despatch OUT-2 --to ben --lot S3=10 --as mia",
      "shipment despatch SALE-5 --lot HEAT-88=30 --to otto --as mia",
      "shipment receive SALE-5 --as otto",
      "participant staff appoint quinn --role quality --as mia",
    ])
      await story.run(line);
    const chainOf = async (goods: string, as: string, limit?: number) =>
      readSupplyChain(await story.as(as), goods, limit ? { limit } : {});
    const arrowsOf = async (goods: string, as: string) =>
      groupSupplyChain(await chainOf(goods, as)).arrows.map(({ from, to, movements }) => {
        const ends = [from, to].map(({ first, members }) =>
          members.length > 1 ? `${members.length} ${first.kind}` : first.name,
        );
        return `${ends.join(" > ")}: ${movements.reduce((sum, it) => sum + (it.quantity ?? 0), 0)}`;
      });
    expect(new Set(await arrowsOf("HEAT-88", "mia"))).toEqual(
      new Set([
        "max > IN-1: 600",
        "IN-1 > HEAT-88: 600",
        "HEAT-88 > 5 batch: 500",
        "HEAT-88 > SALE-5: 30",
        "SALE-5 > otto: 30",
        "5 batch > OUT-1: 140",
        "OUT-1 > cy: 140",
        "5 batch > OUT-2: 10",
        "OUT-2 > ben: 10",
      ]),
    );
    for (const goods of ["HEAT-88", "IN-1"])
      expect(await arrowsOf(goods, "max")).toEqual(["HEAT-88 > IN-1: 600", "IN-1 > mia: 600"]);
    const chain = await chainOf("HEAT-88", "mia");
    expect(chain).toMatchObject({
      gaps: [],
      root: { record: { producers: [], certificates: [{ standard: "DEV-1" }] } },
    });
    expect((await chainOf("HEAT-88", "mia", 3)).gaps).toEqual(["limit"]);
    expect((await chainOf("OUT-2", "ben")).gaps).toEqual(["hidden"]);
    expect(await isOffered(story, recalls.createRecall, chain.root.key, "mia")).toBe(false);
    expect(await isOffered(story, recalls.createRecall, "S5", "mia")).toBe(true);
    expect(await story.failure("service recall affected S1 --reason Soft --as cy")).toContain("did not make");

    const asStaff = { "--as mia": "--as quinn --for mia" };
    await story.example(recalls.quarantineAffected, asStaff);
    expect((await story.example(recalls.recallAffected, asStaff))["recalls"]).toHaveLength(1);
    const mia = await story.as("mia");
    const { stock, deliveries, resold } = recalls.impactOf(await chainOf("HEAT-88", "mia"), await mia.me());
    expect(stock.map((it) => it.record?.status)).toEqual(new Array(5).fill("QUARANTINED"));
    expect(resold.map((it) => it.customer.name)).toEqual(["otto"]);
    expect(deliveries.filter((it) => it.goods.record?.warnings.length === 0)).toEqual(resold);

    const [options, input] = [{ ...mia.options, store: memoryStore() }, { goods: chain.root.key }];
    const release = (name: string) => story.run(`production lot release ${name} --as mia`);
    const opened = await findMine(mia, recallRecords, () => true);
    const names = await Promise.all(opened.map((it) => recalls.describeRecalled(mia, it.id, it.record)));
    expect(names.flatMap((it) => it?.split("; ")).toSorted()).toEqual(
      [1, 2, 3, 4, 5].map((it) => `batch S${it} of SHIM`),
    );
    // Ben has not received its shipment yet, and Otto's goods are not recalled.
    expect(
      (await recalls.readRecovery(mia, must(opened[0], "the recall").id)).map(recalls.describeRecovery),
    ).toEqual(["0 of 140 pieces recovered"]);
    const quoting = new TaskClient({
      ...options,
      store: memoryStore(),
      confirm: (it) => Promise.reject(new Error(JSON.stringify(it))),
    });
    await expect(recalls.recallAffected(quoting, { ...input, reason: "Soft" })).rejects.toThrow(
      /All of these goods are already recalled.*cannot prove that this list is complete/,
    );
    await expect(recalls.recallAffected(quoting, { goods: "IN-1", reason: "Soft" })).rejects.toThrow(
      /Open 1 recall.*5 batches of SHIM/,
    );
    const unused = `${(await story.json("production batch create STRIP 5 --number HEAT-89 --as max"))["lot"]}`;
    const deceived = await withSwappedTrace(story, quoting, unused, chain.root.key);
    const recallUnused = (unproven: boolean) =>
      recalls.recallAffected(deceived, { goods: unused, reason: "Soft", unproven });
    await expect(recallUnused(false)).rejects.toThrow("no proof shows that these records contain the goods");
    await expect(recallUnused(true)).rejects.toThrow(/5 batches of SHIM.*without proof/);
    await expect(releaseLot(quoting, { lot: (await resolve(mia, lots, "S4")).id })).rejects.toThrow(
      "Recalled: The steel is too soft",
    );
    await release("S2");
    await expect(recalls.quarantineAffected(quoting, input)).rejects.toThrow(/batch S2.*without proof/);
    await expect(recalls.quarantineAffected(mia, { ...input, limit: 1 })).rejects.toThrow("may be missing");
    // The user never answers the confirmation, and starts again after the stock has changed.
    await new Promise((onAsked, onError) => {
      const confirm = () => new Promise<boolean>(onAsked);
      recalls.quarantineAffected(new TaskClient({ ...options, confirm }), input).catch(onError);
    });
    for (const name of ["S4", "S5"]) await release(name);
    await story.run("shipment despatch SALE-6 --lot S5 --to otto --acknowledge-warnings --as mia");
    expect(await recalls.quarantineAffected(new TaskClient(options), input)).toEqual({
      count: 2,
      notes: [],
    });

    await story.run(`shipment despatch IN-2 --to mia --lot ${lot}=50 --as max`);
    await story.run("shipment receive IN-2 --as mia");
    const [earlier, second] = (await chainOf("HEAT-88", "mia")).roots.map((it) => it.key);
    expect(earlier).toBe(chain.root.key);
    // The proof follows a split between the received lot and the job.
    const { lots: parts } = await story.json(`production lot split ${second} 10 --as mia`);
    await story.run(`production batch create SHIM 10 --number S6 --lot ${parts} --as mia`);
    await expect(recalls.recallAffected(quoting, { goods: "IN-2", reason: "Soft" })).rejects.toThrow(
      /Open 1 recall.*not the rest of their batches/,
    );
    await expect(recalls.recallAffected(quoting, { goods: `${parts}`, reason: "Soft" })).rejects.toThrow(
      "6 batches of SHIM",
    );
  },

  async "a recall that stops early says how far it got, and its repetition opens only the rest"(story) {
    for (const line of [
      "part create STRIP --as max",
      "production batch create STRIP 900 --number HEAT-88 --as max",
      "part share STRIP --with mia --as max",
      "shipment despatch IN-1 --to mia --lot HEAT-88=600 --as max",
      "shipment receive IN-1 --as mia",
      "part create SHIM --as mia",
      "part bill set SHIM max/STRIP=1 --as mia",
    ])
      await story.run(line);
    for (let at = 0; at < 17; at++)
      await story.run(`production batch create SHIM 1 --number S${at} --as mia`);
    const items = Array.from({ length: 17 }, (_, at) => `--lot S${at}=1`).join(" ");
    await story.run(`shipment despatch OUT-1 --to cy ${items} --as mia`);
    await story.run("shipment receive OUT-1 --as cy");
    await story.run("production lot quarantine S0 --as cy");
    const recall = "service recall affected OUT-1 --reason Soft --as mia";
    await story.runUntilExecuted(recall);
    story.advance("1h");
    expect((await story.runUntilExecuted(recall)).err).toContain("Only 16 of 17 recalls are confirmed");
    expect(await story.run(recall)).toContain("Opened 17 recalls");
    const mia = await story.as("mia");
    const { products } = recalls.impactOf(await readSupplyChain(mia, "OUT-1"), await mia.me());
    expect(products.map((it) => it.record?.warnings.length)).toEqual(new Array(17).fill(1));
  },

  async "a trace, a quarantine and a recall from a returned input cover its whole batch"(story) {
    const mia = (line: string) => story.run(`${line} --as mia`);
    for (const part of ["BRASS --unit kg", "VALVE"]) await mia(`part create ${part}`);
    await mia("production lot import BRASS 100kg --number HEAT-1 --supplier Acme");
    await mia("production batch create VALVE 100 --number V-1 --lot HEAT-1=25kg");
    const { returnedLots } = await story.json<{ returnedLots: string[] }>(
      "production batch reverse V-1 --quantity 10 --reason Miscounted --as mia",
    );
    await mia("shipment despatch DN-1 --to Nord --lot V-1=70");

    expect(await mia("production stock --part BRASS")).toMatch(/HEAT-1 +77\.5kg +OPEN/);
    expect(await mia("production lot show HEAT-1")).toMatch(
      /made +100kg.*used +22\.5kg.*left +77\.5kg.*Acme.* 75kg.* 2\.5kg/s,
    );
    expect(await mia("production lot show V-1")).toMatch(/BRASS +HEAT-1 +22\.5kg/);
    expect(await mia("production trace HEAT-1")).toContain("22.5kg consumed by");
    expect(await mia("production trace V-1 --backward")).toContain("22.5kg consumed from");
    const arrowQuantities = async () =>
      groupSupplyChain(await readSupplyChain(await story.as("mia"), "HEAT-1")).arrows.flatMap((arrow) =>
        arrow.movements.map((it) => it.quantity),
      );
    expect(await arrowQuantities()).toEqual([100_000_000, 22_500_000, 70]);
    const optionsOf = async (task: AnyTask) =>
      recordOptions(
        await story.as("mia"),
        must(recordFieldOf(task), "the field for a lot").control,
        "HEAT-1",
      );
    expect(await optionsOf(writeOffLot)).toMatchObject([{ value: "HEAT-1", facts: ["77.5\u00a0kg"] }]);

    expect(await mia(`production trace ${returnedLots}`)).toMatch(/Customers:\s+Nord.*70\spcs of VALVE/);
    const single = await mia(`production trace ${returnedLots} --single-lot`);
    expect(single).toContain("incomplete. It covers only one lot");
    const ofLot = `service recall affected ${returnedLots} --single-lot --reason Bent --as mia`;
    expect(await story.failure(ofLot, { typed: ["n"] })).toContain("Some customers may be missing");
    expect(await mia(`production lot quarantine ${returnedLots} --single-lot`)).toContain("Put 2.5kg");
    expect(await mia("production stock --batch HEAT-1")).toMatch(/77\.5kg +MIXED +2\.5kg/);
    expect(new Set((await optionsOf(writeOffLot)).map((it) => it.label)).size).toBe(2);
    await mia("production lot release HEAT-1");
    expect(await mia(`production lot quarantine ${returnedLots}`)).toContain("Put 77.5kg");
    expect(await mia(`service recall affected ${returnedLots} --reason Porous`)).toMatch(
      /Opened 1 recall.*1 direct customer: Nord.*70\spcs of VALVE/s,
    );
    expect(await mia("shipment delivery recalled Porous")).toMatch(/DN-1 +Nord.* 70pcs/);
    expect(await optionsOf(recalls.createRecall)).toMatchObject([{ facts: ["77.5\u00a0kg"] }]);
    expect(await mia("service recall show Porous")).toMatch(/Nord.* VALVE +0 of 70 pieces recovered +70pcs/);
    expect(await mia("production lot count HEAT-1 70.4kg --reason Weighed")).toMatch(
      /Count 70\.4kg of BRASS, batch HEAT-1\n +On record +77\.5kg.*\n +Written off +7\.1kg\n(?! +Includes)/,
    );
    await mia(`service recall create --lot ${returnedLots} --reason Soft`);
    expect(await mia("shipment delivery recalled Soft")).toContain("DN-1");
    await mia("shipment receive DN-1 --reason Recalled");
    expect(await arrowQuantities()).toEqual([100_000_000, 22_500_000, 70]);
    expect(await mia("service recall show Porous")).toMatch(/Nord.* 70 of 70 pieces recovered +0pcs/);
    expect(await mia("shipment delivery recalled Porous")).toMatch(/DN-1 +Nord.* 70pcs +70pcs/);
  },

  async "miscounted, scrapped and recalled goods are accounted for, also at a subcontractor"(story) {
    const mia = (line: string) => story.run(`${line} --as mia`);
    const failure = (line: string) => story.failure(`${line} --as mia`);
    for (const part of ["BRASS --unit kg", "VALVE"]) await mia(`part create ${part}`);
    await mia("production lot import BRASS 100kg --number HEAT-1");
    await mia("production batch create VALVE 102 --number V-1 --serials V001..V102 --lot HEAT-1=25.5kg");
    const reverse = "production batch reverse V-1 --serial V101..V102 --reason Miscounted";
    expect(await story.failure(`${reverse} --as mia`, { typed: ["n"] })).toContain(
      "500g of 25.5kg was not used",
    );
    expect(await mia(`${reverse} --keep-inputs`)).toContain("All 25.5kg was used anyway");
    expect(reverseBatch.input.keepInputs.options.section).toBeUndefined();

    await mia("shipment despatch ZN-1 --to Galvano --subcontract Plating --lot V-1=40");
    await mia("shipment despatch ZN-2 --to Galvano --subcontract Plating --lot V-1 --serial V041..V045");
    await mia("shipment despatch DN-1 --to Nord --lot V-1=20");
    expect(await failure("shipment receive ZN-2 --scrap-rest")).toContain("no goods are left");
    for (const line of ["DN-1", "ZN-2 --reason Bent", "--from Acme --line VALVE=1"])
      expect(await failure(`shipment receive ${line} --scrap-rest`)).toContain("NOT_APPLICABLE");
    await story.interrupted("shipment receive ZN-2 --serial V041..V042 --scrap-rest --as mia");
    expect(await mia("shipment show ZN-2")).toMatch(/Taken back +Scrapped.* 5pcs +2pcs +3pcs/is);
    const note = await documentToPdf(await deliveryNoteDocument(await story.as("mia"), "ZN-2"));
    expect(pdfText(note.bytes)).toMatch(/Sent Returned Scrapped.* Subcontracted: .*5pcs 2pcs 3pcs/);
    await mia("shipment despatch ZN-3 --to Galvano --subcontract Drawing --lot HEAT-1=1kg");
    await mia('shipment receive ZN-3 --line "line 1=0" --scrap-rest');
    expect(await mia("shipment list --status SCRAPPED")).toMatch(/^(?!.*ZN-2).*ZN-3/s);
    await mia("shipment receive ZN-1 --serial V001..V038");
    const totals = () => story.json("production lot show V-1 --as mia");
    expect(await totals()).toMatchObject({ subcontracted: "2pcs", lost: "3pcs", left: "75pcs" });
    const rows = chainRowsOf(await readSupplyChain(await story.as("mia"), "V-1"));
    const quantitiesOf = (kind: string) => rows.filter((it) => it.kind === kind).map((it) => it.quantity);
    expect(quantitiesOf("deliveredOutside")).toEqual([40, 5, 20]);
    expect(quantitiesOf("takenBack")).toEqual([38, 5]);

    await mia("service recall create --lot V-1 --reason Porous");
    expect(await mia("service recall show Porous")).toMatch(
      /Galvano.* 2\spcs still at this subcontractor +2pcs/,
    );
    for (const goods of ["VALVE=5", "VALVE"])
      expect(await failure(`shipment despatch DN-2 --to Nord --part ${goods}`)).toMatch(
        /you have 75pcs in quarantine.*Recalled: Porous/is,
      );

    const nothing = 'shipment receive ZN-1 --line "line 1=0"';
    expect(await failure(nothing)).toMatch(/scrapped the rest.*--scrap-rest/s);
    expect(await mia(`${nothing} --scrap-rest`)).toMatch(/Written off +2pcs of VALVE/);
    expect(await totals()).toMatchObject({ lost: "5pcs", left: "75pcs" });
    expect(await mia("shipment list --status AT_SUBCONTRACTOR")).not.toContain("ZN-");
    expect(await mia("service recall show Porous")).not.toContain("subcontractor");

    await mia("service recall create --lot HEAT-1 --reason Lead");
    const declined = (line: string) => story.failure(`${line} --as mia`, { typed: ["n"] });
    for (const line of [
      "shipment receive --from Acme --line BRASS=5kg --batch",
      "production lot import BRASS 5kg --number",
    ]) {
      expect(await declined(`${line} HEAT-1`)).toContain("Warning: BRASS, batch HEAT-1. Recalled: Lead");
      expect(await declined(`${line} "heat 1"`)).toMatch(/enter HEAT-1 instead.*Recalled: Lead/s);
    }
    const returned = await declined("shipment receive --from Nord --line VALVE=2 --batch V-1");
    expect(returned).toContain("open your despatch to that customer");
    expect(returned).not.toContain("reverse the new lot");

    const client = await story.as("mia");
    await mia("production lot import BRASS 5kg --number HEAT-2");
    const editor = editorOf(amendBatch.input.returned, { batch: "V-1" });
    const picker = editor.kind === "row" ? editor.columns[0]?.editor : undefined;
    expect(picker?.kind === "record" && (await recordOptions(client, picker, ""))).toMatchObject([
      { label: "BRASS, batch HEAT-1: 25.5kg recorded" },
    ]);
    const brass = await findMine(client, lots, (it) => it.version !== undefined && it.unit !== "pcs");
    expect(
      recalls
        .describeQuarantine(brass.map((it) => it.record))
        .map((it) => it.text)
        .toSorted(),
    ).toEqual(["5\u00a0kg not in quarantine", "73.5\u00a0kg in quarantine"]);
  },

  async "the advice for stock in quarantine leads to its despatch"(story) {
    const mia = (line: string) => story.run(`${line} --as mia`);
    const failure = (line: string) => story.failure(`${line} --as mia`);
    const follow = (advice: string) => story.run(must(/Run `touchmark ([^`]+)`/.exec(advice)?.[1], advice));
    await mia("part create TAP");
    await mia("production lot import TAP 30 --number T-1");

    for (const [reference, goods] of [
      ["DN-Q1", "--part TAP=5"],
      ["DN-Q2", "--lot T-1=5"],
    ]) {
      const despatch = `shipment despatch ${reference} --to max ${goods}`;
      await mia("production lot quarantine T-1");
      const advice = await failure(despatch);
      expect(advice).not.toContain("name their batch");
      await follow(advice);
      await mia(despatch);
    }

    await mia("service recall create --lot T-1 --reason Leaks");
    const recalled = await failure("shipment despatch DN-Q3 --to max --part TAP=5");
    expect(recalled).toMatch(/release them.*name their batch.*acknowledge/is);
    await follow(recalled);
    await mia("shipment despatch DN-Q3 --to max --lot T-1=5 --acknowledge-warnings");

    // A suggested command without the shortage would accept all five.
    const receipt = "shipment receive DN-Q3 --missing 1=2 --as max";
    const warning = await story.failure(receipt);
    expect(warning).toContain("--acknowledge-warnings");
    expect(warning).not.toContain("Run `");
    await story.run(`${receipt} --acknowledge-warnings`);
  },

  async "missing goods are unaccounted for until they are found or written off"(story) {
    const mia = (line: string) => story.run(`${line} --as mia`);
    const totals = () => story.json("production lot show C-1 --as mia");
    const deliver = async (reference: string, quantity: number, differences: string) => {
      await mia(`shipment despatch ${reference} --to max --part COG=${quantity}`);
      await story.run(`shipment receive ${reference} ${differences} --as max`);
    };
    await mia("part create COG");
    await mia("production batch create COG 100 --number C-1 --serials C001..C100");
    const client = await story.as("mia");
    const owner = await client.me();
    const rowsOf = async (kind: string) =>
      chainRowsOf(await readSupplyChain(client, "C-1"))
        .filter((it) => it.kind === kind)
        .map((it) => it.quantity);

    await deliver("DN-M1", 20, "--missing 1=all");
    expect(await mia("production stock --batch C-1")).toMatch(/unaccounted for.*C-1 +80pcs +OPEN +20pcs/is);
    expect(await mia("production trace C-1")).toMatch(/UNACCOUNTED.*20pcs = 20pcs unaccounted for/s);
    expect(await story.json("part usage COG --as mia")).toMatchObject({
      stock: [{ available: "80pcs", unaccounted: "20pcs" }],
    });
    const { lists } = await client.api.call(getDashboard, { company: owner, name: "maker" });
    expect(lists.find((it) => it.name === "stock")?.items[0]).toMatchObject({
      name: "C-1",
      quantity: { value: 80 },
      unaccounted: { value: 20 },
    });
    const { items } = await showStock(client, { batchNumber: "C-1" });
    const lost = idToText("lot", must(items[0]?.lots.at(-1), "the shipped lot"));
    for (const task of [releaseLot, inspectLot, splitLot])
      expect(await isOffered(story, task, lost, "mia")).toBe(false);
    expect(await story.failure(`production lot release ${lost} --as mia`)).toMatch(
      /unaccounted for.*--found/s,
    );
    expect(await mia("production lot list --status QUARANTINED")).toContain("UNACCOUNTED");
    const shortage = await story.failure("shipment despatch DN-M0 --to max --part COG=90 --as mia");
    expect(shortage).toContain("20pcs unaccounted for");
    expect(shortage).not.toContain("release");
    await mia("production lot count C-1 80 --reason Count");
    await mia("production lot write-off C-1 1");
    expect(await totals()).toMatchObject({ left: "79pcs", lost: "1pcs", unaccounted: "20pcs" });

    // Damaged and rejected goods are at hand, also if they share a lot with missing goods.
    await deliver("DN-M2", 10, "--damaged 1=1 --rejected 1=2");
    await deliver("DN-M3", 10, "--missing 1=5 --damaged 1=3");
    expect(await totals()).toMatchObject({ left: "65pcs", despatched: "9pcs", unaccounted: "25pcs" });
    expect(await totals()).toMatchObject({
      missingSerials: ["C001..C020", expect.stringMatching(/^5 of these: C0\d\d\.\.C0\d\d$/)],
    });
    expect(await rowsOf("unaccountedFor")).toEqual([20, 5]);
    await mia("production lot release C-1");
    expect(await story.json("production stock --batch C-1 --as mia")).toMatchObject({
      onHold: "3pcs",
      unaccounted: "25pcs",
    });

    const refusal = await story.failure("production lot inspect C-1 --verdict fail --as mia");
    expect(refusal).toMatch(/5pcs of this lot are unaccounted for.*Split off the 3pcs/s);
    const mixed = must(/lot1\w+/.exec(refusal)?.[0], "the lot to split");
    expect(await story.failure(`production lot split ${mixed} 4 --as mia`)).toContain("3pcs available");

    // A correction takes the goods at hand first. If it is rejected, the missing ones are still missing.
    await mia("shipment correct-receipt DN-M3 --goods COG=2 --reference ADD-M3 --reason Found");
    await story.run("shipment receive ADD-M3 --as max");
    expect(await totals()).toMatchObject({ left: "63pcs", unaccounted: "25pcs" });
    await mia("shipment correct-receipt DN-M3 --goods COG=3 --reference ADD-M4 --reason Found");
    await story.run("shipment receive ADD-M4 --rejected 1=all --as max");
    expect(await totals()).toMatchObject({ left: "63pcs", unaccounted: "25pcs" });

    await mia("production lot quarantine C-1 --found --quantity 4");
    expect(await totals()).toMatchObject({ left: "67pcs", despatched: "11pcs", unaccounted: "21pcs" });
    const history = await client.api.call(listBatchHistory, {
      owner,
      lot: must(items[0]?.lots[0], "a lot"),
      limit: 100,
    });
    const finds = history.items.flatMap(({ event }) =>
      isEvent(event, "lot.split") && history.foundLots?.includes(idToText("lot", event.part))
        ? [event.quantity]
        : [],
    );
    expect(finds).toEqual([4]);
    await mia("production lot write-off C-1 19 --missing");

    const { recall } = await story.json("service recall create --lot C-1 --reason Chipped --as mia");
    expect(await story.json(`service recall show ${recall} --as mia`)).toMatchObject({
      goods: [
        { total: "100pcs", inQuarantine: "67pcs", atCustomers: "11pcs", lost: "20pcs", unaccounted: "2pcs" },
      ],
    });
    expect(await mia(`service recall show ${recall}`)).toMatch(
      /Written off from stock +Written off while missing.* 11pcs +1pcs +19pcs/is,
    );
    await mia(`service recall cancel ${recall}`);
    story.advance("1m");
    await mia(`service recall release ${recall}`);
    expect(await totals()).toMatchObject({ left: "67pcs", unaccounted: "2pcs" });

    // A return has a row of its own, and does not change the quantity that was shipped.
    const shipped = await rowsOf("shipped");
    await story.run("shipment return DN-M2 --goods COG=3 --reference RMA-M2 --reason Chipped --as max");
    await mia("shipment receive RMA-M2");
    expect(await rowsOf("cameBack")).toEqual([3]);
    expect(await rowsOf("shipped")).toEqual(shipped);
  },

  async "the deliveries of a supplier's batch are one batch, and its namesakes are others"(story) {
    const run = (line: string) => story.run(`${line} --as mia`);
    const imported = async (supplier: string) =>
      `${(await story.json(`production lot import ROD 10 --number H-7 --supplier ${supplier} --as mia`))["lot"]}`;
    for (const part of ["ROD", "PIN"]) await run(`part create ${part}`);
    const [first, second] = [await imported("Acme"), await imported("Acme")];
    await run("production batch create PIN 12 --number P-1 --lot H-7=12");
    await run("production lot split P-1 4");
    await run("production batch reverse P-1 --quantity 9 --reason Miscounted");
    // Neither a reversed despatch nor a subcontractor makes a customer.
    await run("shipment despatch DN-0 --to Ost --lot P-1=2");
    await run("shipment reverse DN-0 --reason Mistake");
    const { tables } = await deliveryNoteDocument(await story.as("mia"), "DN-0");
    expect(tables[0]?.columns.slice(-2).map((it) => it.label)).toEqual(["Sent", "Reversed"]);
    expect(tables[0]?.rows[0]?.slice(-2)).toEqual(["2pcs", "2pcs"]);
    await run("shipment despatch SUB-1 --to Galvano --lot P-1=3 --subcontract Plating");
    const totalsOf = (batch: string) => story.json(`production lot show ${batch} --as mia`);
    expect(await totalsOf("P-1")).toMatchObject({ received: "3pcs", subcontracted: "3pcs", left: "0pcs" });
    await run("shipment receive SUB-1");
    await run("shipment despatch DN-1 --to Nord --lot P-1=3");
    expect(await totalsOf("P-1")).toMatchObject({ despatched: "3pcs", left: "0pcs" });
    expect(await totalsOf("P-1")).not.toHaveProperty("returned");
    expect(await story.json("production lot count H-7 16 --reason Count --as mia")).toMatchObject({
      newLots: [],
    });
    expect(await story.json("production stock --part ROD --as mia")).toMatchObject({ left: "16pcs" });

    // A member sends goods with the same part number and batch number, and names raw material after the batch.
    await story.run("part create ROD --as sue");
    await story.run("production lot import sue/ROD 5 --number H-7 --as sue");
    await story.run("production lot create H-7 1kg --as sue");
    await story.run("shipment despatch GIFT --to mia --part sue/ROD=5 --as sue");
    const mia = await story.as("mia");
    const shownFor = async (goods: string) =>
      customersOf(await readSupplyChain(mia, goods)).map((it) =>
        describeCustomerGoods(it).replace(/\s/, " "),
      );
    for (const goods of ["H-7", first, second]) expect(await shownFor(goods)).toEqual(["3 pcs of PIN"]);
    await run("shipment receive GIFT");
    const other = await imported("Bolt");
    expect(await story.failure("service recall quarantine H-7 --as mia")).toMatch(
      /3 different batches.*from Acme.*from sue.*from Bolt/s,
    );
    expect(await shownFor(other)).toEqual([]);
    const chain = await readSupplyChain(mia, second);
    expect(await findNamesakes(mia, chain)).toEqual([other]);
    expect(await run(`production lot quarantine ${second}`)).toContain("Put 16pcs");

    const rows = await showStock(mia, { batchNumber: "H-7", limit: 2 });
    const rest = await showStock(mia, { batchNumber: "H-7", cursor: rows.next });
    expect([...rows.items, ...rest.items].map((it) => it.left).toSorted((a, b) => a - b)).toEqual([
      5, 10, 16,
    ]);

    const lying = await withFetch(story, mia, async (url, options) => {
      const response = await fetch(url, options);
      if (!url.includes("/stock/batches")) return response;
      return new Response((await response.text()).replaceAll(first, other), response);
    });
    await expect(readSupplyChain(lying, second)).rejects.toThrow("not of one batch");
    expect(await run(`service recall affected ${second} --reason Soft`)).toMatch(
      /Opened 1 recall.*Another batch/s,
    );
    expect(await story.json("service recall show Soft --as mia")).toMatchObject({
      customers: [{ item: "PIN", progress: "0 of 3 pieces recovered" }],
    });
    const outside = await run("shipment delivery recalled Soft");
    expect(outside).toContain("DN-1");
    expect(outside).not.toContain("DN-0");
  },

  async "raw material that was split, merged, used up or sold is traced from its registered lot"(story) {
    const sue = (line: string) => story.json(`${line} --as sue`);
    const { lot } = await sue("production lot create WAX 10kg");
    const { lots: parts = "" } = await sue("production lot split WAX 2kg 3kg");
    const { lot: merged } = await sue(`production lot merge ${parts[0]} ${parts[1]}`);
    await sue(`shipment despatch SALE-1 --lot ${lot} --to mia`);
    await story.run("shipment receive SALE-1 --as mia");
    const { lot: second } = await sue("production lot create WAX 1kg");
    const { lots: [share] = "" } = await sue(`production lot split ${merged} 1kg`);
    const { lot: mixture } = await sue(`production lot merge ${share} ${second}`);
    const rootsOf = async (goods = "") =>
      (await readSupplyChain(await story.as("sue"), goods)).roots.map((it) => it.key);
    const { lot: sold } = await story.json("production stock --batch WAX --as mia");
    for (const it of [parts[0], merged, sold]) expect(await rootsOf(it)).toEqual([lot]);
    for (const it of [second, mixture]) expect(await rootsOf(it)).toEqual([it]);
    expect(await sue(`production lot show ${merged}`)).toMatchObject({
      received: "10kg",
      consumed: "1kg",
      despatched: "5kg",
      left: "4kg",
    });
    expect(await sue(`production lot show ${mixture}`)).toMatchObject({ received: "2kg", left: "2kg" });
  },

  async "a quarantine includes the goods that came back from a subcontractor"(story) {
    for (const line of [
      "part create SHAFT --as mia",
      "production batch create SHAFT 50 --number RAW-1 --as mia",
      "part share SHAFT --with max --as mia",
      "shipment despatch OUT-1 --to max --lot RAW-1=30 --as mia",
      "shipment receive OUT-1 --as max",
      "part create PLATED --as max",
      "part bill set PLATED mia/SHAFT=1 --as max",
      "production batch create PLATED 30 --number ZINC-1 --as max",
      "shipment despatch BACK-1 --to mia --lot ZINC-1=20 --as max",
      "shipment receive BACK-1 --as mia",
    ])
      await story.run(line);
    expect(await story.run("service recall quarantine RAW-1 --as mia")).toContain("Put 2 lots in quarantine");
    const mia = await story.as("mia");
    const chain = await readSupplyChain(mia, "RAW-1");
    const { stock } = recalls.impactOf(chain, await mia.me());
    expect(stock.map((it) => `${it.name} ${it.record?.status}`)).toEqual([
      "RAW-1 QUARANTINED",
      "ZINC-1 QUARANTINED",
    ]);
    expect(chain.gaps).toEqual([]);
  },

  async "proofs link a bought piece to its assembly, and a node cannot redirect the piece's label"(story) {
    for (const line of [
      "part create ROTOR --as max",
      "production batch create ROTOR 4 --number R-B1 --serials R1..R4 --as max",
      "shipment despatch IN-1 --to mia --lot R-B1=3 --as max",
      "shipment receive IN-1 --as mia",
      "design create clamp.stl --title Pump --price 0 --policy open --as ada",
      "production job start Pump --stock --quantity 1 --machine mia-printer --as mia",
      "production job finish Pump --as mia",
    ])
      await story.run(line);
    const mia = new TaskClient({
      ...(await story.as("mia")).options,
      store: memoryStore(),
      confirm: (it) => Promise.reject(new Error(it.title)),
    });
    const { id } = await resolve(mia, lots, "R-B1");
    const [label = ""] = (await piecesOfLot(mia, id)).map((it) => it.token);
    await story.run("production lot convert R-B1 --serial R1 --as mia");
    await story.run("unit install R1 --into PUMP-1 --slot rotor --as mia");
    const recall = (goods: string, client = mia) => recalls.recallAffected(client, { goods, reason: "Soft" });
    for (const goods of ["R1", "R-B1", "IN-1", label])
      await expect(recall(goods), goods).rejects.toThrow("Open 1 recall");

    await story.run("part create SHIM --as mia");
    const other = `${(await story.json("production batch create SHIM 5 --number S1 --as mia"))["lot"]}`;
    const lot = idToText("lot", id);
    const swapped = await withSwappedTrace(story, mia, other, lot);
    await expect(recall(other, swapped)).rejects.toThrow("no proof shows");
    const wrongStart = await withFetch(story, mia, (url, options) =>
      fetch(url.includes("/trace") ? url.replace(/records=[^&]+/, `records=${other}`) : url, options),
    );
    await expect(recall(label, wrongStart)).rejects.toThrow("no lot, piece, unit or shipment");
    const wrongLot = await withFetch(story, mia, async (url, options) => {
      const response = await fetch(url, options);
      if (!url.includes(label)) return response;
      return new Response((await response.text()).replace(lot, other), response);
    });
    await expect(recall(label, wrongLot)).rejects.toThrow("not in the lot that the node named");
  },

  async "a failed or revoked certificate shows with its design until it is put right"(story) {
    await story.run('design create hub.stl --title "Wheel hub" --price 0 --policy open --as ada');
    const issue = (verdict: string) =>
      story.json(`certification certificate create design "Wheel hub" --verdict ${verdict} --as certifier`);
    const issued = [await issue("fail"), await issue("pass")];
    expect(await story.run("design search Wheel")).toContain("Failed inspection");
    for (const { certificate } of issued)
      await story.run(`certification certificate revoke ${certificate} --reason Mistake --as certifier`);
    expect(await story.json('design show "Wheel hub"')).toMatchObject({
      warnings: ["Certificate revoked: DEV-1"],
    });
    await issue("pass");
    expect(await story.json('design show "Wheel hub"')).toMatchObject({ warnings: [] });
  },
});
