import { afterAll, test } from "vitest";
import { inProcessDevnet } from "../../support/devnet.ts";
import { runGuide, runMarkdown } from "../../support/guides/run-page.ts";

const devnet = await inProcessDevnet();
afterAll(() => devnet.stop());

async function expectOutput(commands: readonly string[], lines: readonly string[]): Promise<void> {
  const script = commands.map((it) => `touchmark ${it}`);
  const page = ["```sh", ...script, "```", "```text", ...lines, "```"].join("\n");
  await runMarkdown(devnet, page, "gtin");
}

test("the commands in gtin.md succeed and print the output shown", async () => {
  await runGuide(devnet, "integrations/gtin.md");
});

test("a maker with a devnet prefix labels a job with its own serial numbers, and can repeat that", async () => {
  const assign = 'unit gtin assign 9521234000020 --job "Pen cup" --as mia';
  await expectOutput(
    [
      'design create cup.stl --title "Pen cup" --price 0 --currency EUR --policy open --as ada',
      'production job start "Pen cup" --stock --quantity 2 --as mia',
      'production job finish "Pen cup" --as mia',
      "unit gtin assign 9521234000020 PEN-CUP-1 --as mia",
      assign,
      assign,
      "unit gtin assign 9521234000037 PEN-CUP-1 --as mia  # fails",
    ],
    ["2 units have the GTIN.", "serials  PEN-CUP-1"],
  );
});

test("a maker's serial number that looks like a GTIN does not resolve as one", async () => {
  await expectOutput(
    [
      'production job start "Desk tray" --stock --quantity 1 --as max',
      'production job finish "Desk tray" --serial 9521234000020/FAKE --as max',
      "unit show 9521234000020/FAKE --as max  # fails",
      "unit show 9521234000020/FAKE --maker max --as max",
    ],
    ["maker … max"],
  );
});
