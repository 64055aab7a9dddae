import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { collectPages } from "@touchmark/tasks/internal";
import * as identity from "@touchmark/tasks/internal/identity";
import { expect } from "vitest";
import type { Story } from "../../../../test/support/stories/story.ts";

/** Creates a managed account, and returns a function that runs commands with its key. */
async function appoint(story: Story, key: string, company: string, terms: string) {
  await story.run(`participant staff appoint ${key} --role ${terms} --as ${company}`);
  return (line: string) => story.run(`${line} --as ${key} --for ${company}`);
}

export const STAFF_STORIES: Readonly<Record<string, (story: Story) => Promise<void>>> = {
  async "a company appoints a server from a request"(story) {
    writeFileSync("server.json", (await story.attempt("integrations request mia")).out);
    const { member = "" } = await story.example(identity.appointServer);
    const { actors } = story;
    const server = await identity.staffMember(
      await story.as("mia"),
      actors.account("mia"),
      actors.account(member),
    );
    expect(server?.staff).toMatchObject({ roles: ["integration"], limit: { amount: 100_000 } });
  },

  async "servers, the warehouse and quality go from a part to a recall without an approval"(story) {
    const seller = await appoint(story, "seller", "max", "integration");
    const buyer = await appoint(story, "buyer", "mia", "integration --limit 50");
    const packer = await appoint(story, "packer", "max", "warehouse --allow write-off=5");
    const dock = await appoint(story, "dock", "mia", "warehouse");
    const quality = await appoint(story, "quality", "max", "quality");
    // The command line would otherwise open files with the companies' keys.
    for (const company of ["max", "mia"]) rmSync(join(story.home, "keys", `${company}.json`));

    writeFileSync("parts.csv", "number,name,unit\nPIN,Pin,pcs\nWIRE,Wire,pcs\n");
    writeFileSync("stock.csv", "part,quantity,batch\nWIRE,500,W1\n");
    for (const kind of ["parts", "stock"]) await seller(`import ${kind} ${kind}.csv`);
    await seller("part bill set PIN WIRE=1");
    await seller("part share PIN --with mia");
    await buyer("part create AXLE --name Axle");
    await buyer("part map AXLE --to max/PIN");
    await buyer('purchase create PO1 --from max --line "AXLE=50 at 0.10" --payment invoice');
    await seller("purchase confirm PO1");
    await buyer('purchase change PO1 --line "line 1=60"');
    await seller("purchase accept-change PO1");
    await seller("production batch create PIN 100 --number B1 --serials P001..P100");
    await quality("production batch inspect B1 --sample 10 --defective 0 --accept 1");
    await quality("production lot quarantine B1");
    await quality("production lot release B1");

    await story.run("unit gtin confirm-prefix 9529999 max --as registrar");
    await packer("production label B1 --serial P001 --out piece.zpl");
    await packer("shipment despatch DN1 --purchase PO1 --per-pallet 30 --prefix 9529999");
    await packer("production label DN1 --out pallets.zpl");
    expect(await dock("shipment show DN1")).toMatch(/pallet +30pcs/);
    await dock("shipment receive DN1");
    const { id } = await story.json("finance invoice list --of mia --as buyer");
    await buyer(`finance invoice pay ${id}`);
    // The order and its payment have each used at least 6.00 of the limit.
    expect(await story.failure("pay transfer max 39 --as buyer --for mia")).toContain("APPROVAL_PENDING");
    await buyer("pay transfer max 30");
    await seller("shipment despatch DN2 --to mia --part PIN=40");
    await buyer("shipment receive DN2");

    await packer("production lot write-off W1 3");
    expect(await story.failure("production lot write-off W1 3 --as packer --for max")).toContain(
      "APPROVAL_PENDING",
    );

    await quality("service recall create --lot B1 --reason Brittle");
    await seller("service recall create --lot W1 --reason Rust");
    expect(await seller("production trace B1")).toContain("shipped to mia");
    expect(await buyer("production stock --part AXLE")).toMatch(/recalled/i);

    const { file } = await story.json("file create report.pdf --grant mia --as seller --for max");
    await seller(`file download ${file} --out own.bin`);
    await buyer(`file download ${file} --out granted.bin`);

    // The grant of hidden prices opens only with the company's key, so a server asks for its own copy.
    await buyer('purchase create PO2 --from max --line "AXLE=10 at 777" --currency USD --hide-prices');
    const change = 'purchase change PO2 --line "line 1=9"';
    expect(await story.failure(`${change} --as seller --for max`)).toContain("KEY_PENDING");
    await buyer(`file release ${/freq1\w+/.exec(await buyer("inbox --json"))?.[0]}`);
    await seller(change);
    expect(await seller("purchase show PO2")).toContain("777.00 USD");
  },

  async "a clerk's planned work needs no approval, and an approver reads why a return or a correction does"(
    story,
  ) {
    const run = (line: string) => story.run(`${line} --as mia`);
    for (const part of ["WIRE", "PIN"]) await run(`part create ${part}`);
    await run("part bill set PIN WIRE=2");
    await run("part share PIN --with max");
    await story.run("part create ROD --as max");
    await story.run("part share ROD --with mia --as max");
    await run("part map WIRE --to max/ROD");
    await story.run("production batch create ROD 100 --number R1 --as max");
    await run('purchase create PO1 --from max --line "WIRE=100 at 0.10" --payment invoice');
    await story.run("purchase confirm PO1 --as max");
    await story.run("shipment despatch DN1 --purchase PO1 --as max");
    await story.run('purchase create PO2 --from mia --line "mia/PIN=5 at 1" --as max');
    await run("purchase confirm PO2");
    const clerk = await appoint(story, "clerk", "mia", "production");
    await run("participant staff invite ada --role approver --allow transfer=10");
    await story.run("participant staff accept mia --as ada");

    await clerk("shipment receive DN1");
    await clerk("production batch create PIN 20 --number B1");
    await clerk("shipment despatch DN2 --purchase PO2");

    const ask = async (line: string) => {
      expect(await story.failure(`${line} --as clerk --for mia`)).toContain("APPROVAL_PENDING");
      const { id } = await story.json("participant approval list --as ada");
      return `participant approval approve ${id}`;
    };
    const sendBack = await ask("shipment return DN1 --goods ROD=10 --reason Bent --reference RT1");
    expect(await story.run("inbox --as ada")).toMatch(
      /Return or correct received goods.*transfer of 10\spcs/,
    );
    expect(await story.run("participant approval list --as ada")).toMatch(
      /goods of .*DN1.*transfer of 10\spcs/,
    );
    expect(await story.run(`${sendBack} --as ada`)).toMatch(
      /transfer of 10\spcs.*10\spcs.*ROD.*Bent.*1\.00 EUR/s,
    );

    const reversal = await ask("production batch reverse B1 --quantity 5 --reason Miscounted");
    const [listed] = await identity.showApprovals(await story.as("ada"), {});
    expect(listed?.summary.title).toMatch(/Reverse 5\spcs of PIN/);
    const refused = await story.failure(`${reversal} --as ada`);
    expect(refused).toMatch(
      /grants do not cover: write-off of 5\spcs, consumption of 10\spcs.*mia must run .*approval approve/s,
    );
    expect(await run(reversal)).toContain("Miscounted");
  },

  async "an administrator manages staff within its bounds, and they leave with it"(story) {
    await story.example(identity.appointStaff);
    const admin = await appoint(
      story,
      "admin",
      "cy",
      "administrator --may-grant finance --people 1 --cap 10",
    );
    const { member } = await story.json(
      "participant staff appoint clerk --role finance --expires 1d --as admin --for cy",
    );
    await admin(`participant staff change ${member} --limit 99 --expires 9d`);
    for (const [line, code] of [
      ["appoint other --role finance", "ADMINISTRATOR_LIMIT"],
      ["change clerk --role buyer", "ADMINISTRATOR_LIMIT"],
      ["remove dock", "NOT_YOURS"],
    ])
      expect(await story.failure(`participant staff ${line} --as admin --for cy`)).toContain(code);
    story.advance("2d");
    await story.run("pay transfer mia 10 --as clerk --for cy");
    expect(await story.failure("pay transfer mia 1 --as clerk --for cy")).toContain("APPROVAL_PENDING");
    expect(await admin("participant staff list")).toContain(member);
    expect(await story.failure("participant staff list --as clerk --for cy")).toContain("ACCESS_DENIED");

    const cy = await story.as("cy");
    const count = async () =>
      (await collectPages((it) => identity.listStaff(cy, it), { pageSize: 1 })).items.length;
    expect(await count()).toBe(3);
    await story.run("participant staff remove admin --as cy");
    expect(await count()).toBe(1);
    expect(await story.run("inbox --as cy")).not.toContain("aprq1");
    await story.example(identity.removeAllStaff);
    expect(await count()).toBe(0);
  },
};
