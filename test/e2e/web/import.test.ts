import { expect, test } from "vitest";
import { workbook } from "../../support/workbook.ts";
import { checkLayout, VIEWS } from "./support/accessibility.ts";
import { visit } from "./support/browser.ts";
import { button, card, press, savedText, upload } from "./support/controls.ts";
import { webDevnet } from "./support/devnet.ts";

const BILL = `Parent,Component,Description,Needed,Unit
LAMP-1,LAMP-SCREW,Screw M3,2,pcs
LAMP-1,LAMP-CABLE,Mains cable,1.5,m
LAMP-1,LAMP-SCREW,Screw M3,4,pcs
LAMP-2,=SHADE,Shade,some,pcs
`;

const devnet = await webDevnet();

test("a dropped bill is mapped, previewed and imported with its parts, and its refused row can be saved", async () => {
  const page = await visit("/import", "max");
  await page.getByLabel("File to import").setInputFiles(upload("lamps.csv", BILL));
  await card(page, "Columns").getByLabel("Quantity", { exact: true }).selectOption("Needed");
  for (const view of VIEWS) await checkLayout(page, "import columns", view);
  await press(page, "Preview");
  expect(await card(page, "Quantities").innerText()).toMatch(/LAMP-SCREW.*6\spcs.*LAMP-CABLE.*1\.5\sm/s);
  expect(await card(page, "New parts").innerText()).toMatch(/LAMP-CABLE\s+Mains cable\s+m/);
  for (const view of VIEWS) await checkLayout(page, "import preview", view);
  await press(page, "Import 3 rows");
  expect(await savedText(button(page, "Download the refused rows"))).toContain(
    ",LAMP-2,'=SHADE,Shade,some,pcs",
  );
  await page.getByRole("link", { name: "Open LAMP-1" }).click();
  await page
    .getByRole("link", { name: /LAMP-CABLE/ })
    .first()
    .waitFor();
});

test("the user's answers correct an unused part's unit, name the batches and record counts, and a total row is skipped", async () => {
  await devnet.json("part create LAMP-PAINT --name Paint --unit pcs --as max");
  const rows = [
    ["Parent", "Component", "Quantity", "Unit"],
    ["LAMP-3", "LAMP-PAINT", "25", "g"],
  ].map((cells) => `<row>${cells.map((it) => `<c t="str"><v>${it}</v></c>`).join("")}</row>`);
  const page = await visit("/import", "max");
  await page.getByLabel("File to import").setInputFiles(upload("paint.xlsx", workbook(rows.join(""))));
  await press(page, "Preview");
  await page.getByLabel("Yes, correct the units").check();
  await press(page, "Preview");
  await button(page, "Import 1 row").waitFor();
  expect(await card(page, "Quantities").innerText()).toMatch(/LAMP-PAINT.*25\sg/s);
  await press(page, "Import 1 row");
  await page.getByRole("link", { name: "Open LAMP-3" }).waitFor();

  const dropStock = async (name: string, lines: string) => {
    await page
      .getByLabel("File to import")
      .setInputFiles(upload(name, `SKU,Lote,Qty,Unit,Blocked,Ordered\n${lines}`));
    await page.getByRole("radio", { name: /^Lote/ }).check();
  };
  await dropStock("stock.csv", "LAMP-PAINT,LP-1,5,kg,,30\nLAMP-PAINT,LP-2,2,kg,7,12");
  await page
    .getByRole("group", { name: /"Blocked" adds up to 7 kg/ })
    .getByLabel("into quarantine")
    .check();
  await page
    .getByRole("group", { name: /"Ordered" adds up to 42 kg/ })
    .getByLabel("leave it out")
    .check();
  for (const view of VIEWS) await checkLayout(page, "import questions", view);
  await press(page, "Preview");
  await button(page, "Import 2 rows").waitFor();
  expect(await card(page, "Quantities").innerText()).toMatch(/Blocked, in quarantine\s+7\skg/);
  await press(page, "Import 2 rows");
  await page.getByRole("link", { name: "See your stock" }).waitFor();
  expect(await card(page, "Left out").innerText()).toMatch(/Ordered\s+2\s+42 kg/);
  await dropStock("stock-later.csv", "LAMP-PAINT,LP-1,4.5,kg");
  await press(page, "Preview");
  await page.getByLabel("keep the stock that the file does not list").check();
  for (const view of VIEWS) await checkLayout(page, "import differences", view);
  await press(page, "Preview");
  expect(await card(page, "Counts").innerText()).toMatch(/LP-1\s+5\skg\s+4\.5\skg/);
  for (const view of VIEWS) await checkLayout(page, "import counts", view);
  await press(page, "Import 1 row");
  await page.getByRole("link", { name: "See your stock" }).waitFor();

  // The last row has no label, so only its sum shows that it is the total.
  await dropStock(
    "stock-total.csv",
    "LAMP-PIN,N-1,40000000,pcs,,5\nLAMP-CLIP,C-1,24000000,pcs,,6\n,,64000000,pcs,,11",
  );
  expect(await page.getByRole("group", { name: /"Ordered" adds up/ }).innerText()).toContain("to 11 pcs");
  await page.getByLabel("leave it out").check();
  await press(page, "Preview");
  await card(page, "Ready to import").waitFor();
  await press(page, "Import 2 rows");
  await page.getByRole("link", { name: "See your stock" }).waitFor();
  expect(await card(page, "Skipped rows").innerText()).toMatch(/4\s+The row is a total or a summary/);
  const leftOut = await card(page, "Left out").innerText();
  expect(leftOut).toMatch(/Ordered\s+2\s+11 pcs/);
  expect(leftOut).not.toContain("64,000,000");
});
