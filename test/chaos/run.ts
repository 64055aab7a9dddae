/**
 * `node run.ts DIRECTORY PROGRAM [PLANT]` runs the plan in DIRECTORY, and writes the history there. It is the
 * first process of the namespaces that `sandbox.ts` creates, so its exit ends every node, link and mount.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { assert } from "@touchmark/core";
import { bundle } from "../../scripts/bundle.ts";
import { check } from "./checker.ts";
import { Clients } from "./clients.ts";
import { collect } from "./collect.ts";
import { Faults } from "./faults.ts";
import { shell } from "./links.ts";
import { Network } from "./network.ts";
import { type Plan, specialNodeOf } from "./plan.ts";
import { PLANTS } from "./plants.ts";
import { splitAndRecover } from "./split.ts";
import { Workload } from "./workload.ts";

assert(
  process.pid === 1,
  "run.ts changes mounts and links, so it must run in its own namespaces: use pnpm chaos",
);
// The parent holds the other end, so the run also ends if the parent is killed.
process.stdin.on("close", () => process.exit(1)).resume();

const [directory = "", program = "", plant = ""] = process.argv.slice(2);
const plan: Plan = JSON.parse(readFileSync(join(directory, "plan.json"), "utf8"));
await shell("mount -t tmpfs run /run");
const source = specialNodeOf(plan);
if (source !== undefined) await bundle({ programs: { node: source }, directory: "/run/program" });
const network = new Network(plan, source === undefined ? program : "/run/program/node.mjs", directory);
const clients = new Clients(network);
const [workload, faults] = [new Workload(network, clients), new Faults(network, clients)];
try {
  await network.start();
  network.log(`${network.nodes().length} nodes are running`);
  await workload.start();
  network.log("the clients are running");
  await splitAndRecover(network, clients);
  for (const round of plan.rounds) await faults.runRound(round);
  await faults.setOutage([]);
  await workload.finish();
  await faults.untilAllCaughtUp();
  network.log("the clients have finished");
  await workload.proofs.verifyAll();
  await PLANTS.get(plant)?.(network, clients);
} catch (error) {
  network.reportError(error);
}
await collect(network).catch((error: unknown) => network.report({ kind: "error", message: `${error}` }));
writeFileSync(join(directory, "history.json"), JSON.stringify(network.history));
if (check(network.history).length > 0) {
  await Promise.all(network.hosts.map((it) => it.stop("SIGKILL")));
  await shell(`tar -czf "${join(directory, "homes.tar.gz")}" --exclude filler -C /run/disks . 2>/dev/null`);
}
process.exit(0);
