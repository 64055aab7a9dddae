import { join } from "node:path";
import { createChannel, joinChannel } from "@touchmark/tasks/channels";
import { afterAll, expect, test } from "vitest";
import { inProcessDevnet, scratchDirectory, stoppedDevnet } from "../../support/devnet.ts";
import { claimPorts } from "../../support/ports.ts";
import { runExample } from "./support/examples.ts";

const devnet = await inProcessDevnet();
afterAll(() => devnet.stop());

test.each([
  ["text", "", "Warning: "],
  ["json", "--json", '{"warning":"'],
])(
  "channel create warns in %s output that fewer than four validators tolerate no failure",
  async (format, flag, prefix) => {
    const flags = `--arbiter arbiter --insecure-plain-keys --out ${join(scratchDirectory(), "invitation.json")}`;
    expect(await devnet.run(`channel create small-${format} ${flags} --as sue --yes ${flag}`)).toContain(
      `${prefix}A channel of fewer than four validators tolerates no failure, and this one has 1.`,
    );
  },
);

test("an interrupted channel create or channel join resumes, and signs once", async () => {
  const mia = devnet;
  // Each member needs its own home. A copy of the devnet's directory has the same keys.
  const max = { home: (await stoppedDevnet()).home, url: mia.url };
  const directory = scratchDirectory();
  const [request, invitation] = [join(directory, "request.json"), join(directory, "invitation.json")];
  const files = { "parts-request-max.json": request, "parts-invitation.json": invitation };
  const nodeFlags = async () => `--insecure-plain-keys --port-base ${await claimPorts()}`;
  await mia.run(`channel join parts --home ${max.home} ${await nodeFlags()} --out ${request} --as max`);
  const created = await runExample(createChannel, mia, files, `${await nodeFlags()} --out ${invitation}`);
  expect(created).toMatch(/Created parts\..*PROPOSED.*max/s);
  expect(await runExample(joinChannel, max, files)).toMatch(/Joined parts\..*OPEN/s);
});
