/** The attacker is a compromised node. It controls its home, and waits for root to run a command there. */
import { execFile, execFileSync } from "node:child_process";
import { chmodSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { readModulePackage, readSavedModules, saveModule } from "@touchmark/client/native";
import { bytesToHex } from "@touchmark/core";
import { homePaths } from "@touchmark/node/config/home";
import { describe, expect, test } from "vitest";
import { NOTES_MODULE, writeModulePackage } from "../../../../test/support/custom-module.ts";
import { genesisWith } from "../../../../test/support/module-genesis.ts";
import { CHANNEL_SECRET } from "../../../services/test/api/channel-node.ts";
import { run } from "./run.ts";

const NODE_BINARY = join(import.meta.dirname, "../../../../scripts/touchmark-node.ts");
const CLI = join(dirname(NODE_BINARY), "touchmark.ts");
const NODE_USER = 64_123;
const REPORT_USER = `process.stderr.write("module runs as " + process.geteuid() + ":" + process.getegid() + "\\n");`;

async function serviceHome() {
  const directory = dirname(writeModulePackage());
  const module = readModulePackage(writeModulePackage(`${REPORT_USER}${NOTES_MODULE}`));
  const at = (name: string) => join(directory, name);
  const paths = homePaths(at("home"));
  writeFileSync(at("genesis"), JSON.stringify(genesisWith(module)));
  writeFileSync(at("secret"), `${bytesToHex(CHANNEL_SECRET)}\n`, { mode: 0o600 });
  writeFileSync(at("passphrase"), "only root reads this", { mode: 0o600 });
  const flags = ["--genesis", at("genesis"), "--ledger-secret", at("secret"), "--insecure-plain-keys"];
  await run("init", "--home", paths.home, ...flags);
  await saveModule(paths.modules, module);
  chmodSync(directory, 0o755);
  execFileSync("chown", ["-R", `${NODE_USER}:${NODE_USER}`, paths.home]);
  const asRoot = (...args: readonly string[]) =>
    new Promise<string>((resolve) =>
      execFile(process.execPath, [NODE_BINARY, ...args, "--home", paths.home], (_, out, err) =>
        resolve(out + err),
      ),
    );
  return { paths, module, at, asRoot };
}

describe.runIf(process.getuid?.() === 0)("a command that root runs in another user's home", () => {
  test("N-597 runs the home's code as that user, and can still use root's passphrase file", async () => {
    const { paths, at, asRoot } = await serviceHome();
    const flags = ["--to", join(paths.home, "backup"), "--passphrase-file", at("passphrase")];
    const output = await asRoot("backup", ...flags);
    expect(output).toContain(`module runs as ${NODE_USER}:${NODE_USER}\n`);
    expect(output).toContain("STORE_EMPTY");
  });

  test("N-597 leaves no file of root there if it is a command of the CLI", async () => {
    const { paths, at } = await serviceHome();
    const flags = ["--home", paths.home, "--passphrase-file", at("passphrase")];
    for (const line of ["key create mine", "node custodian rotate"])
      execFileSync(process.execPath, [CLI, ...line.split(" "), ...flags]);
    expect(execFileSync("find", [paths.home, "-user", "root"], { encoding: "utf8" })).toBe("");
  });

  test("N-597 refuses that user's modules if it stays root, as the CLI does with --channel", async () => {
    const { paths, module } = await serviceHome();
    expect(() => readSavedModules(paths.modules, [module])).toThrow("belongs to another user");
  });

  test("N-597 does not follow a link to root's file", async () => {
    const { paths, at, asRoot } = await serviceHome();
    expect(await asRoot("config", "set", "api.port", "7000")).toContain("Set api.port.");
    expect(statSync(paths.config).uid).toBe(NODE_USER);
    writeFileSync(at("victim"), "");
    rmSync(paths.config);
    symlinkSync(at("victim"), paths.config);
    await asRoot("config", "set", "api.port", "7000");
    expect(readFileSync(at("victim"), "utf8")).toBe("");
  });
});
