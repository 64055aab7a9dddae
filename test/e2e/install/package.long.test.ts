import { join } from "node:path";
import { expect, test } from "vitest";
import { claimPorts } from "../../support/ports.ts";
import { installPackages, run, withOwnBuild } from "./support/installation.ts";

test("the installed packages run a network of two validators", async () => {
  const { directory, touchmark } = await withOwnBuild(installPackages);

  const home = ["--home", join(directory, "network"), "--port-base", `${await claimPorts()}`];
  const demo = ["--validators", "2", "--demo", "payments", "--exit"];
  const { stdout } = await run(process.execPath, [touchmark, "devnet", ...home, ...demo]);

  expect(stdout).toContain("2 nodes agree");
});
