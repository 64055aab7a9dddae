import { existsSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { loadedModules, readModulePackage, saveModule } from "@touchmark/client/native";
import { bytesToHex } from "@touchmark/core";
import { homePaths } from "@touchmark/node/config/home";
import { setModuleDirectory } from "@touchmark/services/ledger/chain-modules";
import { expect, onTestFinished, test } from "vitest";
import { NOTES_MODULE, writeModulePackage } from "../../../../test/support/custom-module.ts";
import { genesisWith } from "../../../../test/support/module-genesis.ts";
import { CHANNEL_SECRET } from "../../../services/test/api/channel-node.ts";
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
