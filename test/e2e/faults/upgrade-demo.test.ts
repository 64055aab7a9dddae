import { expect, test, vi } from "vitest";
import { scratchFile } from "../../support/devnet.ts";
import { claimPorts } from "../../support/ports.ts";
import { BUG_MESSAGE, NEXT_VERSION, NODE_SOURCE, rulesDigestOf } from "./support/next-release.ts";
import { archiveOf, devnetOnArchive, WAIT } from "./support/upgrade-devnet.ts";

const EXIT_INTERNAL = 1;

test("N-376 the demo's chain upgrades twice with an open order, a dispute and a recall, and its old proofs still verify", async () => {
  const { devnet, home, node, startService, touchmark } = await devnetOnArchive("manufacturing");
  const balance = async () => JSON.parse(await touchmark("pay balance --as ada --json")).free;
  // The demo's units have seals. The disputed order adds a unit without one, and the list is in order of random ids.
  const units = (await devnet.run("unit list --as cy --json")).match(/unit1\w+/g) ?? [];
  const [genuine, recalled] = new Set(units);

  await devnet.run(
    `design create ${scratchFile("gear.step", "gear")} --title Cog --price 1 --currency EUR --as ben`,
  );
  const place = async () => {
    const { order } = await devnet.json("order create Cog --maker mia --price 10 --as cy");
    await devnet.run(`order accept ${order} --as mia`);
    return order;
  };
  const [open, disputed] = [await place(), await place()];
  for (const step of ["production job start", "production job finish", "order ship"])
    await devnet.run(`${step} ${disputed} --as mia`);
  await devnet.run(`dispute create ${disputed} --reason Scratched --as cy`);
  await devnet.run(`service recall create --unit ${recalled} --reason Cracked --as mia`);
  const proof = scratchFile("unit.proof", await touchmark(`chain proof get ${genuine} --as cy`));
  const { txid } = await devnet.json("chain op pay transfer --to ada --currency EUR --amount 1 --as cy");
  const receipt = await touchmark(`chain tx get ${txid} --as cy --json`);

  const port = await claimPorts();
  const config = scratchFile("integrations.yaml", `port: ${port + 1}\n`);
  await devnet.run(`integrations init --limit 10 --config ${config} --as mia`);
  const { key } = await devnet.json(`integrations key create erp --scope tasks:write --config ${config}`);
  const server = startService(devnet, `integrations serve --config ${config}`);
  const payThroughServer = async () => {
    const response = await fetch(`http://127.0.0.1:${port + 2}/v1/tasks/pay/transfer`, {
      method: "POST",
      headers: {
        authorization: `Bearer ${key}`,
        "content-type": "application/json",
        "idempotency-key": "one",
      },
      body: JSON.stringify({ to: "ada", amount: "0.01" }),
    });
    const text = await response.text();
    expect(response.status, text).toBe(200);
    return text;
  };
  const untilServerStarted = (times: number) =>
    vi.waitFor(() => expect(server.log().match(/Press Ctrl-C/g), server.log()).toHaveLength(times), WAIT);
  await untilServerStarted(1);
  const served = await payThroughServer();
  const before = await balance();

  await devnet.run(
    `governance proposal create activate-version ${NEXT_VERSION} --in 8s --waive-delay --as operator-0`,
  );
  // Each payment starts a new command, so some run before the switch, one during it, and one after it.
  let payments = 0;
  for (let isLast = false; !isLast; payments++) {
    isLast = node.hasSwitched();
    await touchmark(`pay transfer ada 0.01 --as cy --once payment-${payments}`);
  }
  // N-379: the server switches too, and still recognises a request that it has executed.
  await untilServerStarted(2);
  expect(await payThroughServer()).toBe(served);
  await server.stop();
  expect(await balance()).toBe(before + payments);
  expect(JSON.parse(await touchmark("chain status --json")).versions.active).toBe(NEXT_VERSION);

  expect(await touchmark(`unit verify ${genuine} --as cy`)).toMatch(/^RECORDS VERIFIED/);
  await expect(touchmark(`unit verify ${recalled} --as cy`)).rejects.toMatchObject({
    stdout: expect.stringContaining("Cracked"),
  });
  await touchmark(`chain proof verify ${proof}`);
  expect(await touchmark(`chain tx get ${txid} --as cy --json`)).toBe(receipt);
  await touchmark(`dispute rule ${disputed} --winner buyer --reason Scratched --as arbiter`);
  for (const step of ["production job start", "production job finish", "order ship"])
    await touchmark(`${step} ${open} --as mia`);
  expect(await touchmark(`order receive ${open} --as cy`)).toContain("SETTLED");
  // A client of the earlier version names the fix, and reports no forgery.
  expect(await devnet.failure(`order show ${open} --as cy`)).toMatch(/too old|upgrade/i);
  const outdated = await devnet.failure(`unit verify ${genuine} --as cy`);
  expect(outdated).toMatch(/^Warning: .* reports ledger version .*NOT_GENUINE.*Install the current release/s);
  expect(node.log()).not.toContain('"level":"error"');

  // N-371: the first release of the version after that crashes at its activation, and a corrected one replaces it.
  const [faulty, fixed] = await Promise.all([archiveOf("laterFaulty", [NODE_SOURCE]), archiveOf("later")]);
  const [later, paid] = [fixed.commandLine(devnet), await balance()];
  await later(
    `governance proposal create activate-version ${NEXT_VERSION + 1} --in 8s --waive-delay --digest ${rulesDigestOf("later")} --allow-unsupported --as operator-0`,
  );
  await node.stop();
  const crashing = faulty.startNode(home);
  expect(await crashing.closed).toEqual([EXIT_INTERNAL, null]);
  expect(crashing.log()).toContain(BUG_MESSAGE);
  fixed.startNode(home);
  const active = async () => JSON.parse(await later("chain status --json")).versions.active;
  await expect.poll(active, WAIT).toBe(NEXT_VERSION + 1);
  expect(JSON.parse(await later("pay balance --as ada --json")).free).toBe(paid);
  await later(`chain proof verify ${proof}`);
  expect(await later(`unit verify ${genuine} --as cy`)).toMatch(/^RECORDS VERIFIED/);
});
