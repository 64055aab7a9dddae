import { readFileSync } from "node:fs";
import { join } from "node:path";
import { op } from "@touchmark/client";
import { newKey, signerOf } from "@touchmark/client/keys";
import { NodePassportSource, readDelivery } from "@touchmark/client/light";
import { assert, bytesToHex } from "@touchmark/core";
import { loggerReadingDigest } from "@touchmark/state";
import { recordOptions } from "@touchmark/tasks/internal/forms";
import { describeOperations } from "@touchmark/tasks/internal/operations";
import {
  batchStockField,
  groupSupplyChain,
  isOpenLot,
  readSupplyChain,
} from "@touchmark/tasks/internal/production";
import * as purchasing from "@touchmark/tasks/internal/purchasing";
import { expect } from "vitest";
import { scratchFile } from "../../../../test/support/devnet.ts";
import { pdfText } from "../../../../test/support/pdf.ts";
import { checkIntegrations } from "../../../../test/support/stories/integrations.ts";
import { checkLabels } from "../../../../test/support/stories/labels.ts";
import { taskStories } from "../../../../test/support/stories/story.ts";

const PARTIES = readFileSync(
  join(import.meta.dirname, "../../../../examples/integrations/invoices/parties.yaml"),
  "utf8",
);

taskStories("purchasing", {
  async "purchase orders are confirmed, changed, received from outside and ended"(story) {
    await story.run("part create R100K --as mia");
    await story.example(purchasing.createPurchase);
    expect(await story.run("inbox --as sue")).toContain("Confirm or decline a purchase order");
    await story.example(purchasing.confirmPurchase);
    await story.example(purchasing.changePurchase);
    await story.example(purchasing.acceptPurchaseChange);
    await story.run('purchase change PO1001 --line "line 1=6000 at 0.005" --as sue');
    expect(await story.read(purchasing.showPurchase)).toMatch(
      /0\.0042 EUR incl\. VAT +25\.20 EUR.*proposes.*30\.00 EUR/s,
    );
    await story.example(purchasing.rejectPurchaseChange);
    await story.example(purchasing.closePurchase);

    await story.run('purchase create PO1002 --from Acme --line "R100K=800 at 0.01" --currency USD --as mia');
    await story.interrupted('shipment receive PO1002 --line "R100K=300 batch A077" --as mia');
    expect(await story.failure("shipment receive PO1002 --line BOLT=1 --as mia")).toContain(
      "line 1: 500pcs of R100K",
    );
    await story.interrupted("shipment receive --from Acme --line R100K=50 --batch A078 --as mia");
    expect(await story.read(purchasing.listShipments)).toMatch(
      /Batch A078 +RECEIVED +Incoming +Acme.*50pcs of R100K.*Batch A077.*300pcs/s,
    );
    await story.run("shipment receive PO1002 --as mia");
    expect(await story.run("purchase list --as mia")).toMatch(/PO1002 +COMPLETED/);

    await story.run('purchase create PO1003 --from sue --line "R100K=10 at 7.77" --hide-prices --as mia');
    expect(await story.run("purchase show PO1003 --as sue")).toMatch(/77\.70 EUR.*hidden from validators/s);
    await story.example(purchasing.cancelPurchase);

    await story.run("part create S9 --unit kg --as sue");
    await story.run("part share S9 --with mia --as sue");
    await story.run("part create RESIN --unit kg --as mia");
    await story.run("part map RESIN --to sue/S9 --as mia");
    await story.run("participant staff invite ben --role buyer --limit 10 --as mia");
    await story.run("participant staff accept mia --as ben");
    await story.attempt(
      'purchase create PO1004 --from sue --line "RESIN=2.5kg at 8" --payment invoice --yes --as ben --for mia',
    );
    const { id } = await story.json("participant approval list --as mia");
    const { out, err } = await story.attempt(`participant approval approve ${id} --yes --as mia`);
    expect(out + err).toMatch(
      /2\.5 kg of S9 of sue.* 8\.00 EUR per kg incl\. VAT.*Total incl\. VAT +20\.00 EUR/s,
    );
    expect(await story.run("inbox --as sue")).toContain("20.00 EUR incl. VAT");
    expect((await story.attempt("purchase show PO1004 --csv --as sue")).out).toMatch(/^line,part,.*\r\n1,/);
    expect(await story.run("purchase show PO1004 --as sue")).toMatch(/Amount incl\. VAT.*20\.00 EUR/is);

    expect(
      await story.run('purchase create PO1005 --from sue --line "R100K=40 at 12.50" --vat 19% --as mia'),
    ).toMatch(
      /12\.50 EUR \+ 19% VAT.*Net total +500\.00 EUR\n +19% VAT +95\.00 EUR\n +Total incl\. VAT +595\.00 EUR/s,
    );
    expect(await story.run("purchase confirm PO1005 --as sue")).toMatch(
      /12\.50 EUR \+ 19% VAT.*500\.00 EUR/s,
    );
    await story.run('purchase change PO1005 --line "line 1=40 at 8.40" --as sue');
    expect(await story.run("purchase accept-change PO1005 --as mia")).toMatch(
      /8\.40 EUR \+ 19% VAT.*Net total +336\.00 EUR.*63\.84 EUR.*399\.84 EUR/s,
    );

    await story.run("production batch create S9 5kg --number S1 --as sue");
    await story.run(
      'purchase create PO1006 --from sue --line "RESIN=1kg at 8.40" --vat 19% --payment invoice --as mia',
    );
    await story.run("purchase confirm PO1006 --as sue");
    await story.run("shipment despatch DN6 --purchase PO1006 --part S9=1kg --as sue");
    expect(await story.run("shipment receive DN6 --as mia")).toMatch(/invoiced, incl\. VAT +10\.00 EUR/);
    const exportAt = (rate: number) => {
      const parties = PARTIES.replace("mia:", "sue:")
        .replace("cy:", "mia:")
        .replace("rate: 19", `rate: ${rate}`);
      return `shipment export DN6 --parties ${scratchFile("parties.yaml", parties)} --out invoice.xml --as sue`;
    };
    expect(await story.failure(exportAt(7))).toContain("charged 19.00% tax");
    await story.run(exportAt(19));
    expect(readFileSync("invoice.xml", "utf8")).toMatch(/PriceAmount currencyID="EUR">8\.40</);
  },

  async "an outside order keeps its net prices, is printed, and accepts an excess within a limit"(story) {
    const run = (line: string) => story.run(`${line} --as mia`);
    for (const part of ["BRASS --unit kg", "STEM --name Spindle", "NUT"]) await run(`part create ${part}`);
    await run('purchase create PO1 --from "Acme Metals" --line "BRASS=100kg at 8.40" --vat 19%');
    await run('purchase partner set "Acme Metals" --contact "Dock Road 4"');
    await run('purchase change PO1 --line "STEM=3 at 0.50"');
    await run('purchase change PO1 --line "NUT=10 at 1" --vat 7%');
    const totals =
      /Net total:? 851\.50 EUR.*19% VAT:? 159\.89 EUR.*7% VAT:? 0\.70 EUR.*VAT:? 1,?012\.09 EUR/s;
    const page = await run("purchase show PO1");
    expect(page).toMatch(
      /8\.40 EUR per kg \+ 19% VAT +840\.00 EUR.*0\.50 EUR \+ 19% VAT.*1\.00 EUR \+ 7% VAT/s,
    );
    expect(page).toMatch(totals);
    expect(page).toMatch(/STEM +Spindle +3/);
    await run(`shipment packing-slip PO1 --parties ${scratchFile("parties.yaml", PARTIES)} --out order.pdf`);
    const printed = pdfText(readFileSync("order.pdf"));
    expect(printed).toMatch(
      /Purchase order.*PO1.*Acme Metals Werkstraße 12 Dock Road 4.*BRASS.*100 ?kg.*8\.40 EUR per kg 840\.00 EUR \+ 19% VAT/,
    );
    expect(printed).toMatch(totals);

    await run("participant staff invite ben --role buyer --limit 50");
    await story.run("participant staff accept mia --as ben");
    const receive = (line: string) => `shipment receive PO1 --line ${line} --as ben --for mia`;
    expect(await story.run(receive("BRASS=104kg"))).toMatch(
      /Over-delivery.*4 ?kg of BRASS more than ordered, for 39\.98 EUR incl\. VAT/,
    );
    expect(await story.failure(receive("NUT=20"))).toContain("APPROVAL_PENDING");
    const { id } = await story.json("participant approval list --as mia");
    expect(await run(`participant approval approve ${id}`)).toMatch(
      /10pcs of NUT more than ordered, for 10\.70/,
    );
    expect(await run("purchase show PO1")).toMatch(/BRASS +100 ?kg.*104 ?kg/);

    const hidden = '--line "STEM=3 at 0.50" --line "NUT=3 at 0.50" --vat 19% --hide-prices';
    await run(`purchase create PO2 --from sue ${hidden}`);
    expect(await story.run("purchase show PO2 --as sue")).toMatch(
      /Net total: 3\.00 EUR.*0\.57 EUR.*Rounding: 0\.01 EUR.*3\.58 EUR.*0\.50 EUR \+ 19% VAT/s,
    );
    const rows =
      "PO number,Supplier,Part number,Quantity,Unit,Net price,VAT rate,Currency\nPO3,Acme Metals,NUT,100,pcs,8.40";
    const importRate = (rate: string) =>
      `import purchase-orders ${scratchFile("orders.csv", `${rows},${rate},EUR\n`)} --as mia`;
    expect(await story.failure(importRate("0.19"))).toContain("percentage");
    await story.run(importRate("19 %"));
    expect(await run("purchase show PO3")).toMatch(/159\.60 EUR.*999\.60 EUR.*8\.40 EUR \+ 19% VAT/s);
    expect(await story.failure(importRate("7"))).toContain("+ 19% VAT");
  },

  async "a batch in two deliveries or two lots is shown whole, in the user's unit"(story) {
    const [mia, run] = [await story.as("mia"), (line: string) => story.run(`${line} --as mia`)];
    const parts = [{ number: "BRASS", revision: "", name: "Brass bar", unit: "mg" }];
    const [registration] = await describeOperations(mia, [op("part.register", { parts, currency: "EUR" })]);
    expect.soft(registration?.lines[0]?.value).toMatch(/unit "?kg/);

    for (const part of ["BRASS --unit kg", "VALVE"]) await run(`part create ${part}`);
    await run('purchase create PO1 --from Acme --line "BRASS=50kg at 8.40" --vat 19%');
    expect(await run("purchase show PO1")).not.toContain("Value received");
    for (const amount of ["30kg", "20.6kg"])
      await run(`shipment receive PO1 --line BRASS=${amount} --batch B77`);
    expect.soft(await run("purchase show PO1")).toMatch(/499\.80 EUR.*Value received.*505\.80 EUR/s);

    await run("production batch create VALVE 25 --number V-1 --lot B77=20kg");
    const { arrows } = groupSupplyChain(await readSupplyChain(mia, "V-1"));
    expect
      .soft(arrows.map((it) => [it.to.first.name, ...it.movements.map(({ quantity }) => quantity)]))
      .toEqual([
        ["V-1", 20_000_000],
        ["B77", 30_000_000, 20_600_000],
      ]);

    await run("production lot split V-1 8");
    const { link } = await story.json<{ link: string }>(
      "shipment despatch DN-1 --to Nord --part VALVE=25 --as mia",
    );
    expect.soft((await purchasing.listShipments(mia, {})).items[0]?.goods).toBe("25pcs of VALVE");
    expect(await readDelivery(new NodePassportSource(mia.api, mia.light), link)).toMatchObject({
      note: { items: { length: 2 } },
      items: [{ number: "V-1", quantity: 25 }],
    });
  },

  async "an approver reads a count, and expired goods warn when they are consumed, despatched or received"(
    story,
  ) {
    const run = (line: string) => story.run(`${line} --as mia`);
    for (const part of ["RESIN --unit kg", "CAP"]) await run(`part create ${part}`);
    await run("production batch create RESIN 45kg --number R7 --shelf-life 2d");
    await run("participant staff invite ben --role production");
    await story.run("participant staff accept mia --as ben");
    await story.attempt("production lot count R7 44.9kg --reason Stocktake --as ben --for mia");
    const { id } = await story.json("participant approval list --as mia");
    expect(await run(`participant approval approve ${id}`)).toMatch(
      /Count 44\.9 kg of RESIN, batch R7\n.*Requested by +Staff member ben \(production\)\n +Needs approval +No order or approved bill covers: write-off of 100\sg.*On record +45 kg\n +Difference +100 g less\n/s,
    );

    const make = (number: string) =>
      run(`production batch create CAP 10 --number ${number} --lot R7=1kg --acknowledge-warnings`);
    expect(await make("C1")).not.toContain("Expired");
    story.advance("3d");
    const warning = /Warning: Expired on [\d-]+: RESIN/;
    expect(await make("C2")).toMatch(/10pcs of CAP, batch C2.*RESIN, batch R7 +1kg.*Warning: Expired/s);
    const despatch = "shipment despatch DN-9 --to max --lot R7=2kg";
    expect(await story.failure(`${despatch} --as mia`)).toMatch(warning);
    expect(await run(`${despatch} --acknowledge-warnings`)).toMatch(warning);
    expect(await story.run("shipment receive DN-9 --as max")).toMatch(warning);
  },

  async "one company alone traces raw material from an outside supplier to its outside customers"(story) {
    const run = (line: string) => story.run(`${line} --as mia`);
    await story.example(purchasing.setPartner);
    for (const part of ["BRASS --unit kg", "STEM", "VALVE"]) await run(`part create ${part}`);
    await run('purchase create PO71 --from "Acme Metals" --line BRASS=20kg');
    for (const heat of [1, 2]) {
      await run(`shipment receive PO71 --line BRASS=10kg --batch HEAT-${heat}`);
      await run(`production batch create STEM 30 --number ST-${heat} --lot HEAT-${heat}=3kg`);
      await run(`production batch create VALVE 30 --number VA-${heat} --lot ST-${heat}=30`);
    }
    const { link: replaced } = await story.json<{ link: string }>(
      'shipment despatch DN-71 --to "Nord Pumps" --part VALVE=10 --customer-order 4500017 --as mia',
    );
    await story.example(purchasing.replaceDeliveryLink);
    await story.interrupted("shipment despatch DN-72 --to Weser --part VALVE=12 --as mia");
    // This outside customer has the name of a member.
    await run('shipment despatch DN-73 --to "sue (outside the network)" --part VALVE=8');
    expect(await story.failure("shipment despatch DN-75 --to sue --part VALVE=1 --as mia")).toContain(
      "are both named",
    );
    await run("shipment despatch DN-74 --to Spared --lot VA-2=5");
    await run('service recall create --lot HEAT-1 --reason "Cracks under load"');

    const customers = await story.read(purchasing.listRecalledDeliveries);
    expect(customers).toMatch(
      /DN-73 +sue \(outside the network\).* 8pcs.*DN-72 +Weser.* 12pcs.*DN-71 +Nord Pumps.* 10pcs/s,
    );
    expect(customers).not.toContain("Spared");
    expect(await run("production trace HEAT-1")).toMatch(/Acme Metals.*DN-71 to Nord Pumps/s);
    await run('shipment delivery notices "Cracks under load" --out notice.pdf');
    const notice = pdfText(readFileSync("notice-3.pdf"));
    expect(notice).toMatch(/Nord Pumps.*DN-71/s);
    expect(notice).not.toContain("DN-72");

    const mia = await story.as("mia");
    const open = (link: string) => readDelivery(new NodePassportSource(mia.api, mia.light), link);
    const seenWith = async (delivery: string) =>
      await open((await story.json<{ link: string }>(`shipment show ${delivery} --as mia`)).link);
    for (const delivery of ["DN-71", "DN-72", "DN-73"])
      expect(await seenWith(delivery)).toMatchObject({
        items: [{ recalls: [{ record: { reason: "Cracks under load" } }] }],
      });
    expect(await seenWith("DN-74")).toMatchObject({ items: [{ recalls: [] }] });
    expect(await open(replaced)).toMatchObject({
      status: "replaced",
      items: [{ recalls: [{ record: { reason: "Cracks under load" } }] }],
    });

    expect(await story.failure("shipment receive DN-71 --as mia")).toContain("give the reason");
    expect(await run('shipment receive DN-71 --line VALVE=2 --reason "Wrong size"')).toContain(
      "in quarantine",
    );
    await run("shipment receive DN-72 --reason Recalled");
    const { deliveries } = await readSupplyChain(mia, "HEAT-1");
    expect(
      Object.fromEntries(deliveries.map((it) => [it.goods.record?.delivery?.reference, it.quantity])),
    ).toEqual({ "DN-71": 8, "DN-73": 8 });
    await story.example(purchasing.offerDelivery, { "--to max": "--to max --acknowledge-warnings" });
    expect(await run("shipment show DN-71")).toMatch(/10pcs +2pcs +8pcs/);
    const listed: string[] = [];
    for (let cursor: string | undefined = ""; cursor !== undefined;) {
      const page = await purchasing.listShipments(mia, { limit: 2, cursor: cursor || undefined });
      listed.push(...page.items.map((it) => `${it.reference} ${it.status}`));
      cursor = page.next;
    }
    expect(listed.slice(0, 7)).toEqual([
      "DN-71 IN_TRANSIT",
      "DN-74 DELIVERED",
      "DN-73 DELIVERED",
      "DN-72 CAME_BACK",
      "DN-71 DELIVERED",
      "Batch HEAT-2 RECEIVED",
      "Batch HEAT-1 RECEIVED",
    ]);
    await story.interrupted("shipment reverse DN-74 --reason Early --as mia");
    expect(await run("shipment show DN-74")).toMatch(/Status +Reversed/i);
    expect(await run("shipment list --status REVERSED")).toMatch(/DN-74 +REVERSED/);
    await run("shipment despatch ZN-1 --to Galvano --subcontract Plating --part VALVE=30");
    expect(await run("shipment list --search galvano")).toMatch(/ZN-1 +AT_SUBCONTRACTOR/);
    expect(await run("shipment show ZN-1")).not.toContain("Link");
    expect(await run("shipment receive ZN-1")).toContain("in your stock again");
    await run("shipment despatch DN-76 --to Spared --part VALVE=30");
    await run("participant staff invite cy --role warehouse --allow outside-delivery");
    await story.run("participant staff accept mia --as cy");
    expect(await story.run("purchase partner list --as cy --for mia")).toContain("Nord Pumps");
    expect(await story.run("shipment reverse DN-76 --reason Early --as cy --for mia")).toContain(
      "in quarantine",
    );
    await story.example(purchasing.sharePartners);
    expect(await story.read(purchasing.listPartners)).toContain("quality@nord.example");
  },

  async "subcontracted goods come back as another part or batch, and keep their history"(story) {
    const run = (line: string) => story.run(`${line} --as mia`);
    const failure = (line: string) => story.failure(`${line} --as mia`);
    await run("part create BRASS --unit kg");
    for (const part of ["VALVE", "VALVE-P", "TAP"]) await run(`part create ${part}`);
    await run("part bill set VALVE BRASS=100g");
    await run("part bill set TAP VALVE=2");
    await run("production lot import BRASS 5kg --number HEAT-1");
    await run("production batch create VALVE 25 --number V-1");
    await run("shipment despatch ZN-1 --to Galvano --subcontract Plating --part VALVE=12");
    await run("shipment despatch DN-1 --to Nord --part VALVE=1");

    await run("participant staff invite cy --role warehouse --allow outside-delivery");
    await story.run("participant staff accept mia --as cy");
    expect(await story.failure("shipment receive ZN-1 --new-batch X --as cy --for mia")).toContain(
      "production staff",
    );
    for (const [line, error] of [
      ["ZN-1 --new-part BRASS", "is counted in"],
      ["ZN-1 --new-part TAP", "the bill of TAP"],
      ["ZN-1 --new-batch V-1", "already made batch V-1"],
      ["DN-1 --reason Dented --new-batch X", "does not apply"],
      ["--from Acme --line VALVE=1 --new-batch X", "does not apply"],
    ])
      expect(await failure(`shipment receive ${line}`)).toContain(error);
    expect(await run("production stock --part VALVE")).not.toContain("QUARANTINED");

    await story.interrupted("shipment receive ZN-1 --line VALVE=8 --new-part VALVE-P --as mia");
    expect(await run("production stock --part VALVE-P")).toMatch(/V-1-ZN-1 +8pcs +OPEN/);
    await run("shipment receive ZN-1 --line VALVE=3 --new-batch V-1-P");
    expect(await run("production deviation show V-1-P")).toContain("Subcontracted step: Plating");
    expect(await run("production stock --part VALVE")).toMatch(/V-1 +12pcs +OPEN/);
    expect(await failure("shipment despatch DN-2 --to Nord --part VALVE=15")).toMatch(
      /3pcs of batch V-1-P, after Plating/,
    );
    await run("shipment despatch DN-2 --to Nord --part VALVE-P=8");
    await run("shipment despatch DN-3 --to Nord --lot V-1-P=2");
    expect(await run("production trace V-1-ZN-1 --backward")).toMatch(/Galvano.*HEAT-1/s);
    expect(await run("production trace HEAT-1")).toMatch(/V-1-ZN-1.*DN-2/s);

    await run("service recall create --lot V-1 --reason Porous");
    for (const it of ["DN-2", "DN-3"]) expect(await run(`shipment show ${it}`)).toContain("Porous");
    expect(await failure("shipment receive ZN-1 --new-batch V-1-Q")).toContain("have a warning");
    expect(await run("shipment receive ZN-1")).toContain("in quarantine");
  },

  async "a despatch does not choose between goods before and after a subcontracted step"(story) {
    const run = (line: string) => story.run(`${line} --as mia`);
    for (const part of ["VALVE", "VALVE-P"]) await run(`part create ${part}`);
    await run("production batch create VALVE 25 --number V-1 --serials V01..V25");
    await run("shipment despatch ZN-0 --to Galvano --subcontract Plating --part VALVE=2");
    await run("shipment reverse ZN-0 --reason Early");
    await run("shipment despatch ZN-1 --to Galvano --subcontract Plating --lot V-1 --serial V03..V12");
    const receive = "shipment receive ZN-1 --serial V11..V12";
    expect(await story.failure(`${receive} --new-batch V-1-P --as mia`)).toContain("serial numbers");
    await run(`${receive} --new-part VALVE-P --new-batch V-1-P`);
    await run("shipment despatch DN-0 --to Nord --lot V-1-P --serial V12");

    const { lots } = await story.json("shipment receive ZN-1 --as mia");
    await run(`production lot split ${lots} 3`);
    for (const goods of ["--part VALVE=20", "--part VALVE=1", "--lot V-1=20"]) {
      const error = await story.failure(`shipment despatch DN-1 --to Nord ${goods} --as mia`);
      expect(error).toContain("5pcs of batch V-1, after Plating");
      expect(error.match(/after Plating/g)).toHaveLength(2);
    }
    const { control } = batchStockField(isOpenLot).kind;
    assert(control.kind === "record", "a lot has a picker");
    const options = await recordOptions(await story.as("mia"), control, "V-1");
    const plated = options.filter((it) => it.detail?.includes("after Plating"));
    expect(plated).toHaveLength(2);

    await run(`shipment despatch DN-1 --to Nord ${plated.map((it) => `--lot ${it.value}`).join(" ")}`);
    await run("shipment despatch DN-2 --to Nord --part VALVE=15");
  },

  async "goods are returned, a receipt is corrected, and credit notes follow"(story) {
    await story.run("part create BUSH --as max");
    await story.run("part share BUSH --with mia --as max");
    await story.run("production batch create BUSH 200 --number B500 --as max");
    const deliver = async (number: number, terms: string) => {
      await story.run(
        `purchase create PO-${number} --from max --line "max/BUSH=100 at 0.50" ${terms} --as mia`,
      );
      await story.run(`purchase confirm PO-${number} --as max`);
      await story.run(`shipment despatch DN-${number} --purchase PO-${number} --as max`);
      await story.run(`shipment receive DN-${number} --as mia`);
    };
    await deliver(5, "--payment invoice");
    await story.example(purchasing.returnGoods);
    expect(await story.run("inbox --as max")).toContain("Accept a return");
    await story.run("shipment receive RMA-1 --as max");
    expect(await story.read(purchasing.showCreditNote)).toMatch(/10pcs +0\.50 EUR incl\. VAT +5\.00 EUR/);
    await story.example(purchasing.correctReceipt);
    await story.run("shipment receive FIX-1 --as max");
    await story.example(purchasing.createCreditNote);
    expect(await story.run("shipment show DN-5 --as mia")).toMatch(/10pcs returned.*5pcs fewer received/s);
    expect(await story.run("finance invoice list --as mia")).toContain("39.50 EUR");
    await story.run(
      "shipment return DN-5 --goods BUSH=17 --credit 8.50 --reference RMA-2 --reason Bent --as mia",
    );
    expect(await story.run("shipment show RMA-2 --as max")).toMatch(/credit incl\. vat +8\.50 EUR/);
    expect(await story.failure("shipment receive RMA-2 --as max")).toContain("worth less than their credit");
    await story.run("shipment return DN-5 --goods BUSH=17 --reference RMA-3 --reason Bent --as mia");
    await story.run("shipment receive RMA-3 --as max");
    expect(await story.run("purchase credit show RMA-3 --as mia")).toMatch(
      /17pcs +0\.50 EUR incl\. VAT +7\.90 EUR/,
    );
    await story.run("purchase credit create DN-5 --goods BUSH=2 --reference CN-3 --reason Rust --as max");
    await story.run("shipment return DN-5 --goods BUSH=2 --reference RMA-4 --reason Rust --as mia");
    expect(await story.run("shipment show RMA-4 --as max")).toMatch(/credit incl\. vat +0\.00 EUR/);

    await deliver(6, "--hide-prices");
    await story.run("purchase credit create DN-6 --goods BUSH=7 --reference CN-2 --reason Rust --as max");
    expect(await story.run("purchase credit show CN-2 --as mia")).toContain("3.50 EUR");
    expect(await story.run("purchase credit list --as mia")).toContain("CN-2");
  },

  async "a return's credit is the price less the earlier credits for the same goods"(story) {
    await story.run("part create NUT --as max");
    await story.run("part share NUT --with mia --as max");
    await story.run("production batch create NUT 200 --number N1 --as max");
    for (const at of [1, 2]) {
      await story.run(
        `purchase create PO${at} --from max --line "max/NUT=100 at 10" --payment invoice --as mia`,
      );
      await story.run(`purchase confirm PO${at} --as max`);
      await story.run(`shipment despatch DN${at} --purchase PO${at} --as max`);
      await story.run(`shipment receive DN${at} --as mia`);
    }
    const sendBack = async (reference: string, line: string) => {
      const shown = await story.run(`shipment ${line} --reference ${reference} --reason Bent --as mia`);
      await story.run(`shipment receive ${reference} --as max`);
      return shown;
    };
    const credit = (line: string) => story.run(`purchase credit create ${line} --reason Rust --as max`);
    await credit("DN1 --goods NUT=100 --amount 20 --reference CN1");
    expect
      .soft(await sendBack("R1", "return DN1 --goods NUT=10 --replace"))
      .toMatch(/Credit note +98\.00 EUR.*CN1: 20\.00 EUR for goods that the buyer kept.*charged/s);
    expect
      .soft(await sendBack("R2", "correct-receipt DN1 --goods NUT=10"))
      .toMatch(/Credit note +98\.00 EUR/);

    await credit("DN2 --amount 100 --reference CN2");
    await story.run("participant staff appoint clerk --role buyer --role warehouse --limit 10 --as mia");
    const approve = async (line: string) => {
      expect(await story.failure(`${line} --as clerk --for mia`)).toContain("APPROVAL_PENDING");
      const { id } = await story.json("participant approval list --as mia");
      const shown = await story.run(`participant approval show ${id} --as mia`);
      await story.run(`participant approval approve ${id} --as mia`);
      expect(await story.run(`participant approval show ${id} --as mia`)).toContain("APPROVED");
      return shown;
    };
    expect
      .soft(await approve("shipment return DN2 --goods NUT=10 --credit 0.01 --reference R3 --reason Bent"))
      .toMatch(/Staff member clerk.*net of earlier credits +90\.00 EUR\. The credit is 89\.99 EUR lower/s);
    await story.run("shipment receive R3 --as max");
    expect
      .soft(await sendBack("R4", "return DN2 --goods NUT=75"))
      .toMatch(/Credit note +675\.00 EUR.*CN2: 100\.00 EUR as a price reduction.*R3: 0\.01 EUR/s);
    expect
      .soft(
        await approve(
          'purchase create PO3 --from max --line "max/NUT=100 at 10" --vat 19% --tolerance 10% --payment invoice',
        ),
      )
      .toMatch(
        /Their spending limit does not.*1,?439\.90 EUR.*1,?190\.00 EUR incl\. VAT \+ 119\.00 EUR for over-delivery \+ 130\.90 EUR of interest/s,
      );
  },

  async "a converted piece cannot be returned, and its refund shows an earlier credit"(story) {
    await story.run("part create NUT --as max");
    await story.run("part share NUT --with mia --as max");
    await story.run("production batch create NUT 5 --number N1 --serials N01..N05 --as max");
    await story.run("shipment despatch DN5 --to mia --part NUT=5 --price 50 --as max");
    await story.run("shipment receive DN5 --as mia");
    expect
      .soft(await story.run("production lot convert N1 --serial N01 --as mia"))
      .toContain("can no longer be returned");
    const { id } = await story.json("unit show N01 --as mia");
    for (const name of ["N01", id])
      expect
        .soft(
          await story.failure(`shipment return DN5 --goods ${name} --reference R1 --reason Bent --as mia`),
        )
        .toMatch(/converted to a unit cannot be returned.*credit note/s);

    await story.run("service recall create --lot N1 --reason Cracks --as max");
    story.advance("1m");
    await story.run("service recall request Cracks --as mia");
    await story.run("purchase credit create DN5 --goods N01 --reference CN1 --reason Cracks --as max");
    expect(await story.run("service recall offer Cracks --refund 10 --as max")).toMatch(
      /Warning: .*already credited mia.*DN5.*CN1: 10\.00 EUR/,
    );
  },

  async "pallets are despatched, received in part, breached and taken back"(story) {
    await story.run("part create PIN-8 --as max");
    await story.run("part share PIN-8 --with mia --as max");
    await story.run("production batch create PIN-8 1100 --number B200 --serials PIN-0001..PIN-1100 --as max");
    await story.run("unit gtin confirm-prefix 9529999 max --as registrar");
    await story.run(
      'purchase create PO1001 --from max --line "max/PIN-8=1000 at 0.01" --payment receipt --as mia',
    );
    await story.run("purchase confirm PO1001 --as max");
    const { pallets } = await story.example<{ pallets: string[] }>(purchasing.despatchShipment);
    const scan = await checkLabels(story, pallets);
    await story.example(purchasing.handOverShipment);
    expect(await story.run("shipment list --status IN_TRANSIT --as mia")).toContain("DN-1");
    expect(await story.failure("purchase list --status BOGUS --as mia")).toContain("PLACED, CONFIRMED");
    expect(await story.failure("part list --after junk --as mia")).toContain("Invalid page cursor");
    expect(await story.failure("part show NOPE --as mia")).toContain("no part or design matches");
    expect(await story.run(`shipment show "(00)${pallets[2]}" --as carl`)).toMatch(
      /pallet +200pcs of PIN-8, batch B200.*case +100pcs/s,
    );
    await story.run(`shipment packing-slip ${pallets[2]} --out slip.pdf --as carl`);
    expect(pdfText(readFileSync("slip.pdf"))).toMatch(new RegExp(`DN-1.*${pallets.join(".*")}`));
    expect(await story.failure(`shipment show ${pallets[2]} --as sue`)).toContain("none of your shipments");
    const changes = await story.watchBalances("mia");
    const scans = scratchFile("scans.txt", pallets.slice(0, 2).join("\r\n"));
    await story.example(purchasing.receiveShipment, { "DN-1": `${pallets[0]} --scans ${scans}` });
    expect(await changes()).toEqual({ mia: -799 });
    expect(await story.run("shipment list --role receiver --as mia")).toMatch(/DN-1 +RECEIVED/);
    expect(await story.run("shipment list --role sender --as mia")).not.toContain("DN-1");
    expect(await story.read(purchasing.showShipment)).toMatch(/status +RECEIVED/);
    expect(await story.run("purchase show PO1001 --as mia")).toContain("DN-1 was received with differences");

    await story.run("shipment despatch ON-1 --to sue --lot B200 --serial PIN-0008..PIN-0010 --as mia");
    await story.run("shipment receive ON-1 --missing PIN-0009 --as sue");
    expect(await story.run("shipment show ON-1 --as sue")).toMatch(/3pcs +2pcs +1pcs missing/);
    await story.run("part create AXLE --as mia");
    await story.run("part map AXLE --to max/PIN-8 --as mia");
    await story.run("part share AXLE --with sue --as mia");
    expect(await story.run("production stock --part AXLE --as mia")).toMatch(/B200 +796pcs/);
    // Sue also holds pins, but must not learn that Mia buys her axles from Max.
    expect(await story.run("production stock --part mia/AXLE --as sue")).toContain("No stock matches");

    await story.run("production lot convert B200 --serial PIN-0008 --as sue");
    const trace = (line: string) => story.run(`production trace ${line}`);
    const byMaker = await trace("B200 --as max");
    expect(byMaker).toMatch(
      /1100pcs = 100pcs in stock \+ 1000pcs split.*799pcs shipped to mia in shipment DN-1/s,
    );
    expect(byMaker).not.toMatch(/\bsue\b|ON-1/);
    expect(await trace("DN-1 --as mia")).toMatch(/799pcs = 796pcs in stock.*2pcs shipped to sue/s);
    expect(await trace("B200 --piece PIN-1000 --as max")).not.toContain("shipped to");
    expect(await trace(`"${scan}" --as max`)).toMatch(/799pcs split into.*799pcs shipped to mia/s);
    const byCustomer = await trace(`"${scan}" --backward --as sue`);
    expect(byCustomer).toMatch(/PIN-0008.*1pcs in stock \+ 1pcs became units.*received from mia/s);
    expect(byCustomer).not.toMatch(/from max|DN-1/);

    const [logger, mia] = [signerOf(newKey()), await story.as("mia")];
    const despatch = `shipment despatch DN-2 --to mia --part PIN-8=50 --until 1h --logger ${bytesToHex(logger.publicKey)} --limit C=2..8 --as max`;
    expect(await story.failure(`${despatch} --sscc ${pallets[0]}`)).toContain("SSCC_USED");
    const gaps = scratchFile("gaps.csv", "pallet,part,quantity\n\nP1,PIN-8,");
    expect(await story.failure(`${despatch} --packing ${gaps}`)).toContain("row 3 of the packing file");
    const packing = scratchFile("packing.csv", "pallet,part,quantity\nP1,PIN-8,20\nP2,B200,30");
    await story.run(`${despatch} --packing ${packing}`);
    const { id, record } = await purchasing.findShipment(mia, "DN-2");
    const reading = { measure: "C", value: 11_500, at: record.despatchedAt };
    const signature = bytesToHex(logger.sign(loggerReadingDigest(mia, { ...reading, shipment: id })));
    const file = scratchFile("reading.json", JSON.stringify({ ...reading, at: `${reading.at}`, signature }));
    await story.example(purchasing.reportBreach, { "reading.json": file });
    expect(await story.failure("shipment receive DN-2 --as mia")).toContain("outside their transport limits");
    const [notice] = /rcll1\w{8}/.exec(await story.run("inbox --as max")) ?? [];
    expect(await story.run(`service recall show ${notice} --as max`)).toContain("transport limits");
    expect(await story.failure(`service recall show ${notice} --as ben`)).toContain("NOT_FOUND");
    await story.run("service recall create --lot B200 --reason Brittle --as max");
    expect(await story.run("shipment show DN-2 --as mia")).toContain("Recalled: Brittle");
    expect(await story.json("shipment show DN-2 --as mia")).toMatchObject({
      warnings: expect.arrayContaining(["Recalled: Brittle"]),
    });
    const receive = "shipment receive DN-2 --as mia";
    expect(await story.failure(receive)).toContain("is recalled (Brittle;");
    await story.run(`${receive} --acknowledge-warnings --dry-run`);
    await story.run(`${receive} --rejected PIN-8=all --dry-run`);
    story.advance("2h");
    await story.example(purchasing.takeBackShipment);
    await checkIntegrations(story, `${pallets[0]}`, scan);
  },

  async "a despatch that a carrier has is reversed with the receiver's consent"(story) {
    await story.run("part create CLIP-71 --as max");
    await story.run("production lot import CLIP-71 10 --as max");
    await story.run("shipment despatch DN-71 --to mia --part CLIP-71=10 --as max");
    await story.run("shipment hand-over DN-71 carl --as max");
    await story.example(purchasing.allowShipmentReversal);
    await story.example(purchasing.reverseShipment);
    expect(await story.run("inbox --as mia")).toContain("reversed a despatch");
  },
});
