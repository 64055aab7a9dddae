import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { loadedModules, loadModules, readModulePackage, saveModule } from "@touchmark/client/native";
import { bytesToHex } from "@touchmark/core";
import { ACCEPTED_MODULES } from "@touchmark/core/internal/launcher";
import { homePaths } from "@touchmark/node/config/home";
import { upgradeObstacle } from "@touchmark/node/execution/supported-version";
import { setModuleDirectory } from "@touchmark/services/ledger/chain-modules";
import { nodeLedger } from "@touchmark/services/ledger/node-ledger";
import { LEDGER_VERSION } from "@touchmark/state";
import { expect, onTestFinished, test, vi } from "vitest";
import { NOTES_MODULE, writeModulePackage } from "../../../../test/support/custom-module.ts";
import { genesisWith } from "../../../../test/support/module-genesis.ts";
import { CHANNEL_SECRET } from "../../../services/test/api/channel-node.ts";
import { acceptActiveModules, loadHomeModules, recordActiveModules } from "../../src/admin/home-modules.ts";
import { run } from "./run.ts";

async function initHome() {
  onTestFinished(() => setModuleDirectory(undefined));
  const directory = writeModulePackage();
  const module = readModulePackage(directory);
  const [home, genesis, secret] = [
    join(directory, "home"),
    join(directory, "genesis"),
    join(directory, "secret"),
  ];
  writeFileSync(genesis, JSON.stringify(genesisWith(module)));
  writeFileSync(secret, `${bytesToHex(CHANNEL_SECRET)}\n`, { mode: 0o600 });
  const flags = ["--genesis", genesis, "--ledger-secret", secret, "--insecure-plain-keys"];
  expect(await run("init", "--home", home, ...flags)).toMatchObject({ code: 0, err: "" });
  return { paths: homePaths(home), module };
}

test("N-473 a node's commands refuse a missing or modified module, and run none of its code", async () => {
  const { paths, module } = await initHome();
  const commands = [
    ["start"],
    ["verify"],
    ["repair"],
    ["rollback", "--to", "1"],
    ["snapshot", "import", "--snapshot", "x"],
  ];
  const expectRefusals = async (err: RegExp) => {
    for (const words of commands)
      expect(await run(...words, "--home", paths.home)).toEqual({
        code: 3,
        out: "",
        err: expect.stringMatching(err),
      });
  };
  await expectRefusals(/^MODULE_MISSING: .*notes@1\.0\.0.*touchmark channel module install/);
  await saveModule(paths.modules, module);
  const [file, marker] = [join(paths.modules, readdirSync(paths.modules)[0] ?? ""), join(paths.home, "ran")];
  writeFileSync(
    file,
    `process.getBuiltinModule("fs").writeFileSync(${JSON.stringify(marker)}, "");${NOTES_MODULE}`,
  );
  await expectRefusals(/^MODULE_MISMATCH: /);
  expect(existsSync(marker)).toBe(false);

  await saveModule(paths.modules, module);
  expect((await run("verify", "--home", paths.home)).err).not.toMatch(/^MODULE/);
  expect(loadedModules()).toEqual([module]);
});

test("N-376 a validator is ready for the next version only if its program has loaded the modules that votes have chosen", async () => {
  const { paths, module } = await initHome();
  const voted = readModulePackage(writeModulePackage(`${NOTES_MODULE}// A replacement`, "notes", "1.1.0"));
  const colliding = readModulePackage(writeModulePackage(NOTES_MODULE.replaceAll("NOTE_EMPTY", "NOT_FOUND")));
  for (const it of [module, voted, colliding]) await saveModule(paths.modules, it);
  for (const it of [paths.data, join(paths.home, "bin")]) mkdirSync(it, { recursive: true });
  writeFileSync(join(paths.home, "bin/touchmark-node"), "");
  vi.stubEnv("TOUCHMARK_NEXT_RELEASE", paths.home);
  onTestFinished(() => void vi.unstubAllEnvs());
  const warnings: string[] = [];
  const startNextProgram = () => {
    loadHomeModules(paths.home);
    const accepted = acceptActiveModules(paths.home, (it) => warnings.push(it));
    vi.stubEnv(ACCEPTED_MODULES, accepted);
  };
  const emptyState = { get: () => undefined };
  const obstacleWith = (running: typeof module) => {
    loadModules([running]);
    recordActiveModules(paths);
    return upgradeObstacle(nodeLedger, emptyState, { kind: "ledger", version: LEDGER_VERSION + 1 });
  };

  startNextProgram();
  expect(obstacleWith(module)).toBeUndefined();
  expect(obstacleWith(voted)).toContain("restart the node");
  startNextProgram();
  expect(obstacleWith(voted)).toBeUndefined();
  expect(warnings).toEqual([]);

  // One program plays both roles here, so the module that the next one refuses is recorded directly.
  const record = readFileSync(paths.activeModules, "utf8");
  writeFileSync(paths.activeModules, record.replace(bytesToHex(voted.digest), bytesToHex(colliding.digest)));
  startNextProgram();
  expect(warnings).toEqual([expect.stringContaining("NOT_FOUND is declared twice")]);
  expect(obstacleWith(voted)).toContain("has not accepted");
});
