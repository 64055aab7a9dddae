import { readFileSync, writeFileSync } from "node:fs";
import { bytesSource } from "@touchmark/client/files";
import * as imports from "@touchmark/importer";
import { expect } from "vitest";
import { runFirstImport } from "../../../../test/support/stories/first-import.ts";
import { type Story, taskStories } from "../../../../test/support/stories/story.ts";

const NO_BATCHES = "--column batch=- ";
const FILES = {
  parts: "Number;Name;Unit\nBRK-100;Bracket;EA\nM4;Screw;Pc(s)\nM4A;;Nos\nPAINT;Red paint;litres\n",
  "supplier-parts": "part,supplier,member,supplier part\nM4,Bolt & Co,,77-104\nM4,,sue,S-4\n",
  bills: "part;component;quantity\nBRK-100;M4;4\nBRK-100;PAINT;0,25 l\n",
  substitutes: "part,component,substitute\nBRK-100,M4,M4A\n",
  stock: "part,quantity,unit,batch\nM4,30,,BOX-1\nM4,30,,BOX-1\nPAINT,2500,ml,\n",
  serials: "part,serial\n,K7\n,Q2\n",
  "purchase-orders": `reference,supplier,part,quantity,pack size,price,currency,due\nPO-1,Paints,PAINT,3 l,10,107.5,USD,31.01.${new Date().getFullYear() + 1}\n`,
};

async function checkUntidyFiles(story: Story): Promise<void> {
  const imported = (kind: string, lines: readonly string[], flags = "") => {
    writeFileSync("untidy.csv", lines.join("\n"));
    return story.json(`import ${kind} untidy.csv ${kind === "stock" ? NO_BATCHES : ""}${flags}--as mia`);
  };
  const long = "L".repeat(120);
  const bill = [
    "part,component,quantity,unit",
    "CART,AXLE,1,pcs",
    "AXLE,NUT,2,pcs",
    "CART,AXLE,1,pcs",
    "AXLE,NUT,2,pcs",
    "CART,BELL,0,pcs",
    `CART,${long}1,50,g`,
    `CART,${long}2,1,pcs`,
    "SLED,=ROPE,some,m",
    "SLED,NUT,1,pcs",
  ];
  expect(await imported("bills", bill, "--refused refused-rows ")).toMatchObject({
    imported: 6,
    newParts: { length: 5 },
  });
  expect(await story.run("part bill show CART --as mia")).toMatch(/AXLE +2\s?pcs.*50\s?g/s);
  expect(await story.run("part bill show AXLE --as mia")).toMatch(/NUT +2\s?pcs/);
  const corrected = readFileSync("refused-rows", "utf8").replace("'=ROPE,some", "'=ROPE,3");
  expect(await imported("bills", [corrected])).toMatchObject({
    imported: 2,
    newParts: [{ partNumber: "SLED" }, { partNumber: "=ROPE", unit: "m" }],
  });

  await imported("parts", ["number,unit", "GLUE,pcs", "GLUE,pcs"]);
  expect(await imported("parts", ["number,name,unit", "GLUE,,kg", "PIN,,pcs", "NUT,Nut,pcs"])).toMatchObject({
    imported: 3,
  });
  const stock = ["part,quantity,unit", "GLUE,2,kg", "SHEET,2.5,pcs", "NUT,-4,pcs", "PIN,9,pcs", "PIN,-2,pcs"];
  expect(await imported("stock", stock, "--skip-invalid ")).toMatchObject({
    imported: 2,
    skipped: [{ row: 4 }, { row: 5 }, { row: 6 }],
  });

  const expired = ["part,quantity,unit,bestBefore", "PIN,5,pcs,2020-03-31", "PINN,5,pcs,2020-03-31"];
  expect(await imported("stock", expired, "--known-parts-only --refused refused-stock ")).toMatchObject({
    imported: 1,
    notes: [{ row: 2, column: "bestBefore" }],
  });
  const [header, twin] = readFileSync("refused-stock", "utf8").replaceAll("PINN", "PIN").split(/\r?\n/);
  expect(await imported("stock", [`${header}`, `${twin}`], "--skip-invalid ")).toMatchObject({
    unchanged: 0,
    skipped: [{ row: 2, column: "reference" }],
  });
  expect(
    await imported("stock", [`${header},reference`, `${twin},BOX-2`], "--default differences=add "),
  ).toMatchObject({ imported: 1 });

  const shelf = ["part,quantity,location", "GLUE,1 lb,Shelf"];
  expect(await imported("stock", shelf, "--default differences=skip ")).toMatchObject({ imported: 0 });
  expect(await story.failure(`import stock untidy.csv ${NO_BATCHES}--skip-invalid --as mia`)).toContain(
    "differences=add",
  );
  const rounding = { reason: expect.stringContaining("rounded") };
  expect(await imported("stock", shelf, "--default differences=add ")).toMatchObject({
    imported: 1,
    notes: [rounding],
  });
  expect(await imported("stock", [...shelf, "GLUE,2 kg,", "GLUE,1 kg,Yard"])).toMatchObject({
    imported: 1,
    unchanged: 2,
  });
  await imported("bills", ["part,component,quantity", "DESK,LEG,4", "LEG,GLUE,8.00 OZ"]);
  expect(await story.run("part bill show LEG --as mia")).toContain("226.796");
  await imported("purchase-orders", [
    "reference,supplier,part,quantity,price,currency",
    "PO-6,Acme,GLUE,10001 lb,10,USD",
  ]);
  expect(await story.run("purchase show PO-6 --as mia")).toMatch(/100,?010\.00/);

  const orders = [
    "reference,supplier,member,part,quantity,unit,received,status",
    "PO-2,,sue,NUT,10,pcs,4,Closed",
    "PO-3,Acme,,SAND,10,kg,0,Canceled",
    "PO-4,Acme,,NUT,10,pcs,25,To Bill",
    "PO-5,Acme,,NUT,3,pcs,4,Purchase Order",
    "PO-5,Acme,,PIN,3,pcs,0,Purchase Order",
  ];
  expect(await imported("purchase-orders", orders)).toMatchObject({ imported: 5, needs: { openObjects: 1 } });
  expect(await imported("purchase-orders", orders)).toMatchObject({ unchanged: 5 });
  expect(await story.run("purchase show PO-2 --as mia")).toMatch(/closed/i);
}

async function checkUnitCorrections(story: Story): Promise<void> {
  const command = (kind: string, text: string, flags = "") => {
    writeFileSync("units.csv", text);
    return `import ${kind} units.csv ${flags}--as mia`;
  };
  const correct = "--default partUnits=correct ";
  await story.run(command("parts", "number\nENAMEL\nTUBE\nWAX\n", "--default unit=pcs "));
  const bills = "part,component,quantity,unit\nFORK,ENAMEL,8,OZ\nFORK,TUBE,20,IN\nSTEM,TUBE,1,FT\n";
  expect(await story.failure(command("bills", bills))).toMatch(
    /ENAMEL from pcs to oz, TUBE from pcs to in\?.*--default .?partUnits=correct/s,
  );
  expect(await story.json(command("bills", bills, "--skip-invalid --default partUnits=keep "))).toMatchObject(
    {
      needs: { transactions: 0 },
      skipped: Array(3).fill({ reason: expect.stringContaining("partUnits=correct") }),
    },
  );
  for (const unit of ["EA", "OZ", ""])
    expect(await story.failure(command("bills", `${bills}SEAT,TUBE,2,${unit}\n`, correct))).toContain(
      "TUBE has the unit pcs, and row 5 does not agree",
    );
  // WAX keeps its unit, because its only bill is skipped.
  const invalid = `${bills}SEAT,WAX,1,l\nSEAT,NUT,some,EA\n`;
  expect(await story.run(command("bills", invalid, `--skip-invalid ${correct}`))).toContain(
    "TUBE from pcs to in",
  );
  expect(await story.run("part bill show STEM --as mia")).toMatch(/TUBE +12\s?in/);
  expect(await story.json(command("bills", bills))).toMatchObject({ unchanged: 3 });
  const stock = "part,quantity\nWAX,2 kg\nTUBE,3 kg\n";
  expect(await story.json(command("stock", stock, `--skip-invalid ${NO_BATCHES}${correct}`))).toMatchObject({
    imported: 1,
    notes: [{ reason: expect.stringContaining("WAX from pcs to kg") }],
    skipped: [{ reason: expect.stringContaining("new revision") }],
  });
}

async function checkLaterExports(story: Story): Promise<void> {
  const command = (rows: readonly string[], answer?: string, others = "") => {
    writeFileSync(
      "export.csv",
      ["part,batch,location,quantity,unit", ...rows.map((it) => `${it},pcs`)].join("\n"),
    );
    return `import stock export.csv ${answer ? `--default differences=${answer} ` : ""}${others}--as mia`;
  };
  const countsOf = async (line: string) =>
    (await story.json<imports.ImportResult>(line)).counts.map((it) =>
      `${it.batchNumber} ${it.recordedText} ${it.countedText}`.replaceAll(/\spcs/g, ""),
    );
  const opening = ["CAP,C1,A,30", "CAP,C1,B,30", "CAP,C2,A,10", "CAP,C3,A,5", "RING,R1,A,8"];
  await story.run(command(opening));

  const later = ["CAP,C1,A,20", "CAP,C1,B,30", "CAP,C2,A,14", "CAP,C4,A,7"];
  expect(await story.failure(command(later))).toMatch(
    /CAP batch C1 from 60\spcs to 50\spcs.*does not list 5\spcs of CAP batch C3.*differences=count.*differences=replace/s,
  );
  expect(await countsOf(command(later, "count", "--dry-run "))).toEqual(["C1 60 50", "C2 10 14"]);
  // The run ends between its counts and its new batch.
  await story.runUntilExecuted(command(later, "count"));
  expect(await story.json(command(later, "count"))).toMatchObject({ imported: 1, counts: [] });
  for (const answer of [undefined, "count"])
    expect(await story.json(command(later, answer))).toMatchObject({
      unchanged: 4,
      needs: { transactions: 0 },
    });
  // Repeating the first import must not undo the counts.
  expect(await story.json(command(opening))).toMatchObject({ needs: { transactions: 0 } });

  // One location's export leaves the batch's other location alone, unless it is marked as complete.
  expect(await countsOf(command(["CAP,C1,B,25"], "count"))).toEqual(["C1 30 25"]);
  expect(await story.failure(command(["CAP,C1,B,26"], "count"))).toContain(
    "20\u00a0pcs of this stock from rows",
  );
  expect(await story.failure(command(["CAP,C1,Yard,3"], "count"))).toContain("differences=replace");
  const mistyped = ["CAP,C1,A,20", "CAP,C1,B,many", "CAP,C2,A,14"];
  expect(await countsOf(command(mistyped, "replace", "--skip-invalid "))).toEqual([]);
  expect(await countsOf(command(["CAP,C1,B,26", "CAP,C2,A,0", "CAP,C4,A,7"], "replace"))).toEqual([
    "C1 45 26",
    "C2 14 0",
    "C3 5 0",
  ]);
  expect(await countsOf(command(["CAP,C3,A,5", "RING,R1,A,8"], "count"))).toEqual(["C3 0 5"]);

  // An ERP system also lists what was made or received since, under the company's own part numbers.
  await story.run("production lot import S-4 12 --number SUE-1 --as sue");
  await story.run("shipment despatch DN-SUE --to mia --part S-4=12 --as sue");
  await story.run("shipment receive DN-SUE --as mia");
  const moved = ["BRK-100,B-1,A,9", "M4,SUE-1,A,13"];
  expect(await countsOf(command(moved, "count"))).toEqual(["B-1 10 9", "SUE-1 12 13"]);
  expect(await story.json(command(moved))).toMatchObject({ unchanged: 2 });

  writeFileSync("totals.csv", "part,quantity\nCAP,38\nRING,6\n");
  const totals = `import stock totals.csv ${NO_BATCHES}--default differences=replace --as mia`;
  expect(await story.json(totals)).toMatchObject({ unchanged: 1, counts: [{ partNumber: "RING" }] });
  writeFileSync("totals.csv", "part,quantity\nCAP,30\n");
  expect(await story.failure(totals)).toContain("several batches");

  writeFileSync(
    "estoque.csv",
    "Código;Descrição;Lote;Quantidade;Unidade\n10023;Cera;L23A;1.250;KG\n10517;Cola;L9;40;GL\n",
  );
  const questions = await story.failure("import stock estoque.csv --as mia");
  const answers = [...questions.matchAll(/\?\n +(--\w+ \S+)/g)].map((it) => it[1]);
  const flags = answers.join(" ").replaceAll('"', "");
  expect(flags).toBe(
    "--column unit=Unidade --column part=Código --column quantity=Quantidade --column batch=Lote --decimal point --unit GL=GL",
  );
  // A caller of the SDK or the HTTP API cannot be asked either.
  const file = { name: "estoque.csv", source: bytesSource(readFileSync("estoque.csv")) };
  await expect(imports.importOpeningStock(await story.as("mia"), { file })).rejects.toThrow("6 questions");
  expect(await story.json(`import stock estoque.csv ${flags} --as mia`)).toMatchObject({ imported: 2 });
}

async function checkOtherQuantities(story: Story): Promise<void> {
  const command = (lines: readonly string[], flags = "") => {
    writeFileSync("spread.csv", ["SKU,Batch,Qty,Blocked,Yard,On order,Unit", ...lines].join("\n"));
    return `import stock spread.csv ${flags}--as mia`;
  };
  const rows = ["RIVET,R1,332,199000,668,50,pcs", "STUD,S1,,,40,,pcs", "CLIP,C1,0,0,0,7,pcs"];
  expect(await story.failure(command(rows))).toMatch(
    /3 questions.*"Blocked" adds up to 199,000 pcs.*--other-quantity .?Blocked=quarantine/s,
  );
  const answers = (blocked: string, yard: string) =>
    `--other-quantity Blocked=${blocked} --other-quantity Yard=${yard} --other-quantity OnOrder=skip `;
  expect(await story.run(command(rows, `${answers("skip", "add")}`))).toMatch(
    /Imported 2 rows \(0 already on the ledger, 1 skipped\).*Blocked +1 +199,000 pcs.*On order +2 +57 pcs/s,
  );
  // A second answer adds only the column that was left out.
  const all = answers("quarantine", "add");
  expect(await story.json(command(rows, all))).toMatchObject({
    imported: 1,
    unchanged: 1,
    leftOut: [{ column: "On order" }],
  });
  expect(await story.run("production stock --part RIVET --as mia")).toMatch(
    /200000\s?pcs +MIXED +199000\s?pcs/,
  );
  expect(await story.json(command(rows, all))).toMatchObject({ imported: 0, unchanged: 2 });
  expect(
    await story.json(command(["STUD,S1,30,,,,pcs"], `${all}--default differences=count `)),
  ).toMatchObject({
    counts: [{ recordedText: "40\u00a0pcs", countedText: "30\u00a0pcs" }],
  });
  // One unreadable quantity refuses its whole row, so that the corrected row can be imported.
  expect(await story.json(command(["PEG,P1,5,few,6,,pcs"], `${all}--refused refused-pegs `))).toMatchObject({
    imported: 0,
    unchanged: 0,
    skipped: [{ row: 2, column: "Blocked" }],
    leftOut: [{ totalText: "5 pcs" }, { totalText: "6 pcs" }],
  });
  expect(readFileSync("refused-pegs", "utf8")).toContain("column Blocked: expected a number");
}

taskStories("imports", {
  async "interrupted imports resume, repeated ones change nothing, and changed rows are errors"(story) {
    for (const [kind, text] of Object.entries(FILES)) writeFileSync(`${kind}.csv`, text);
    await story.run("part create S-4 --as sue");
    await story.run("part share S-4 --with mia --as sue");
    expect(await story.run("import parts parts.csv --dry-run --as mia")).toMatch(
      /would import 4 rows.*Transactions\W+1\n.*Import allowance\W+about/is,
    );
    expect(await story.failure("import parts parts.csv --dry-run --as ivo")).toContain("role");
    expect(await story.failure("import bills bills.csv --known-parts-only --as mia")).toContain(
      'Row 2, column part: you have no part "BRK-100"',
    );
    await story.example(imports.importParts);
    await story.example(imports.importSupplierParts);
    await story.example(imports.importBills);
    await story.example(imports.importSubstitutes);
    await story.example(imports.importOpeningStock);
    await story.example(imports.importSerials);
    await story.example(imports.importPurchaseOrders);
    expect(await story.run("part bill show BRK-100 --as mia")).toMatch(/or M4A.*PAINT +250ml/s);
    expect(await story.run("purchase show PO-1 --as mia")).toContain("322.50 USD");
    await story.run("production batch create BRK-100 10 --number B-1 --as mia");
    expect(await story.run("production trace B-1 --backward --as mia")).toContain("BOX-1");
    for (const kind of ["bills", "stock"])
      expect(await story.json(`import ${kind} ${kind}.csv --as mia`)).toMatchObject({ imported: 0 });

    writeFileSync("zeros.csv", `${FILES.stock}M4,0,,\nM4,0.000,,\nPAINT,0 ml,,\nOLD,0,,\n`);
    expect(await story.run("import stock zeros.csv --as mia")).toMatch(
      /3 already on the ledger, 4 skipped.*5, 6, 7 and 1 more .*the quantity is zero/s,
    );

    const edits = [
      ["parts", "litres", "kg", "the part is already used with the unit l"],
      ["bills", "0,25", "0,3", "Row 3, column component: the bill on the ledger does not have this line"],
      ["stock", "2500", "2400", "differences=count"],
      ["stock", ",ml", ",", "expected the unit"],
      ["purchase-orders", "107.5", "108", "Row 2, column price: the row has changed"],
    ] as const;
    for (const [kind, before, after, error] of edits) {
      writeFileSync("edited.csv", FILES[kind].replace(before, after));
      expect(await story.failure(`import ${kind} edited.csv --as mia`)).toContain(error);
    }
    writeFileSync("serials.csv", "serial\nQ2\nA1\nK7\n");
    expect(await story.json("import serials serials.csv --default part=BRK-100 --as mia")).toMatchObject({
      imported: 1,
      unchanged: 2,
    });

    writeFileSync("bills.csv", "part,component,quantity\nM4,PAINT,1 ml\n,WIRE,1\nM4A,M4,1\n");
    await story.failure("import bills bills.csv --as mia");
    expect(await story.failure("import bills bills.csv --skip-invalid --as mia")).toContain("Which unit");
    expect(await story.json("import bills bills.csv --skip-invalid --default unit=- --as mia")).toMatchObject(
      {
        imported: 1,
        skipped: [{ row: 2 }, { row: 3, column: "unit" }],
      },
    );
    writeFileSync("bills.csv", "part,component,quantity\nM4A,M4,2\n");
    expect(await story.failure("import bills bills.csv --as mia")).toContain("replace");
    expect(await story.json("import bills bills.csv --replace --as mia")).toMatchObject({ imported: 1 });

    await checkUntidyFiles(story);
    await checkUnitCorrections(story);
    await checkLaterExports(story);
    await checkOtherQuantities(story);

    writeFileSync("many.csv", ["number", ...Array.from({ length: 260 }, (_, at) => `P-${at}`)].join("\n"));
    expect(await story.failure("import parts many.csv --as mia")).toMatch(/--default .?unit=pcs/);
    await story.runUntilExecuted("import parts many.csv --default unit=pcs --as mia");
    expect(await story.json("import parts many.csv --default unit=pcs --as mia")).toMatchObject({
      imported: 4,
      unchanged: 256,
    });

    // L-100: this exceeds the burst of the daily budget.
    await runFirstImport(story, 550);
    const renamed = Array.from({ length: 400 }, (_, at) => `ITEM-${100 + at},500,RENAMED-${at}`);
    writeFileSync("renamed.csv", ["part,quantity,batch", ...renamed].join("\n"));
    expect(await story.failure("import stock renamed.csv --as max")).toMatch(/and 395 more.*count it twice/s);
  },
});
