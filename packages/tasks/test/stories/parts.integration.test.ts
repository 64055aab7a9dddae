import { listParts } from "@touchmark/api";
import { searchParts } from "@touchmark/tasks/internal";
import * as parts from "@touchmark/tasks/internal/parts";
import { lookUp } from "@touchmark/tasks/internal/views";
import { expect } from "vitest";
import { type Story, taskStories } from "../../../../test/support/stories/story.ts";

async function errorOf(story: Story, line: string): Promise<string> {
  return (await story.attempt(line)).err;
}

taskStories("parts", {
  async "a company describes, revises and shares a part, and a contract maker makes it"(story) {
    await story.example(parts.createPart);
    await story.run("part create SCREW-M4 --as mia");
    await story.run("part create PAINT-RED --unit litres --as mia");
    await story.example(parts.setBill);
    const { part: version } = await story.example(parts.revisePart);
    expect(await story.read(parts.showBill, { "BRK-100": "BRK-100@B" })).toMatch(/PAINT-RED +250ml +1pcs/);
    expect(await story.failure("design show BRK-100@A --as mia")).toContain("part show vers1");
    expect(await story.run("part show BRK-100@A --as mia")).toMatch(/newest.* BRK-100@B/i);
    expect(await lookUp(await story.as("mia"), "BRK-100")).toEqual([{ kind: "record", id: version }]);
    expect(await errorOf(story, "design revise BRK-100 hub.stl --as mia")).toContain("a part, not a design");
    await story.example(parts.retirePart);

    await story.run("part create SK4012 --as sue");
    await story.run("part share SK4012 --with mia --as sue");
    await story.example(parts.mapPart);
    expect(await story.read(parts.listOwnParts, { "--as": "4012 --as" })).toContain("SCREW-M4");
    await story.run("production lot import SK4012 500 --number S-1 --as sue");
    await story.run("purchase create PUR-7 --from sue --line sue/SK4012=300 --as mia");
    await story.run("purchase confirm PUR-7 --as sue");
    await story.run("shipment despatch DN-7 --purchase PUR-7 --part SK4012=100 --as sue");
    await story.run("shipment receive PUR-7 --line SCREW-M4=100 --as mia");
    await story.run("part revise SCREW-M4 B --as mia");
    const { lots } = await story.json<{ lots: string[] }>(
      "production lot quarantine S-1 --quantity 30 --as mia",
    );
    expect(await story.run(`production lot show ${lots[0]} --as mia`)).toMatch(/sue +PUR-7 +DN-7/);
    expect(await story.run(`production lot show ${lots[0]} --as max`)).not.toContain("PUR-7");
    await story.run("purchase create PUR-8 --from Acme --line SCREW-M4=50 --as mia");
    await story.run("shipment receive PUR-8 --line SCREW-M4=20 --batch A-1 --delivery-note LS-8 --as mia");
    await story.run("production batch inspect A-1 --sample 5 --defective 5 --as mia");
    await story.run("production lot release A-1 --as mia");
    expect(await story.run("production lot show A-1 --as mia")).toMatch(
      /OPEN: Failed inspection.*Acme.*PUR-8 +LS-8/s,
    );
    expect(await story.read(parts.showPartUsage)).toMatch(/used in.*BRK-100@B.*BRK-100@A.*retired/is);
    expect(await story.json("part usage SCREW-M4 --as mia")).toMatchObject({
      stock: [
        { available: "0pcs", unusable: "20pcs" },
        { available: "70pcs", quarantined: "30pcs" },
      ],
      openOrders: [{ side: "buying" }, { side: "buying" }],
    });
    // A supplier sees its own side, but neither the customer's bills nor what the customer buys the part as.
    expect(await story.json("part usage SK4012 --as sue")).toMatchObject({
      stock: [{ available: "400pcs" }],
      openOrders: [{ side: "selling", outstanding: "200pcs" }],
      usedIn: [],
    });
    await story.example(parts.unmapPart, { "SCREW-M4": "SCREW-M4@" });

    await story.run('part bill set BRK-100 --optional "SCREW-M4|sue/SK4012=0.25" --as mia');
    expect(await story.run("part usage sue/SK4012 --as mia")).toMatch(/BRK-100@B.*(substitute|optional)/);
    expect(await errorOf(story, "part show mia/BRK-100 --as max")).toContain("must be shared with you");
    await story.example(parts.sharePart);
    expect(await story.run("part bill show mia/BRK-100 --as max")).toMatch(
      /25pcs +100pcs +optional, or SK4012/,
    );
    await story.run("production job start mia/BRK-100 --stock --as max");
    await story.run("production job finish BRK-100 --as max");
    expect(await story.read(parts.showPart)).toContain("max: 1pcs");

    await story.run("order create mia/BRK-100 --maker max --quantity 1 --price 5 --due 14d --as mia");
    expect(await story.run("order accept BRK-100 --as max")).not.toContain("licence");
    await story.run("production job start BRK-100 --as max");
  },

  async "an unused part gets another name and unit"(story) {
    await story.run("part create WIRE-2 --name Wier --as mia");
    await story.example(parts.correctPart);
    expect(await story.run("part show WIRE-2 --as mia")).toContain("Copper wire");
    await story.run("production lot import WIRE-2 2.5m --as mia");
  },

  async "a part can be licensed, labelled with a GTIN and recalled, but not priced"(story) {
    await story.run("part create V8 --name Valve --as mia");
    await story.run("design licence grant V8 --to max --quantity 1 --as mia");
    await story.run("production job start mia/V8 --stock --as max");
    await story.run("production job finish V8 --as max");
    await story.run("unit gtin confirm-prefix 9526666 max --as registrar");
    await story.run("unit gtin assign 9526666000013 V8-1 --as max");
    await story.run("service recall create --part V8 --reason Leaks --as mia");
    story.advance("1m");
    const { out } = await story.attempt("unit show V8-1 --as max");
    expect(out).toMatch(/Leaks.*part +V8\n/s);
    expect(await errorOf(story, "design reprice V8 --price 5 --as mia")).toContain("a part, not a design");
  },

  async "only the owner reads a hidden name, also after a revision, and lists its parts in pages"(story) {
    await story.interrupted('part create X/1@2 --name "Secret valve" --hide-name --as mia');
    const { part: version } = await story.interrupted("part revise X/1@2 B --as mia");
    expect(await story.run("part show X/1@2@B --as mia")).toContain("Secret valve");
    expect(await story.run(`part show ${version} --as max`)).toContain("(hidden)");

    const [mia, max] = [await story.as("mia"), await story.as("max")];
    const numbers = Array.from({ length: 300 }, (_, at) => `R_${1_000 + at}`);
    const resistors = numbers.map((number) => ({ number, revision: "", name: "Resistor 1%", unit: "pcs" }));
    await mia.run("register resistors", [], (run) => parts.registerParts(mia, run, resistors));
    const first = await searchParts(mia, "r_ 1%", 200);
    const rest = await searchParts(mia, "r_ 1%", 200, first.next);
    expect([...first.items, ...rest.items].map((it) => it.part.number)).toEqual(numbers);
    expect((await searchParts(mia, "r%0", 10)).items).toEqual([]);
    await expect(max.api.call(listParts, { id: await mia.me() })).rejects.toMatchObject({ status: 403 });
  },
});
