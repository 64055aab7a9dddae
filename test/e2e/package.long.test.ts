import { execFile } from "node:child_process";
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { claimPorts } from "../support/ports.ts";
import { startDevnetWith } from "./devnet-process.ts";

const ROOT = join(import.meta.dirname, "../..");
const ARCHIVES = join(ROOT, "out/packages");
const run = promisify(execFile);

const directory = mkdtempSync(join(tmpdir(), "touchmark-install-"));
let nodes: readonly string[] = [];

/** Builds the packages and installs them with npm into an empty directory outside the workspace. */
beforeAll(async () => {
  await run(process.execPath, [join(ROOT, "scripts/package.ts")]);
  const archives = readdirSync(ARCHIVES).filter((it) => it.endsWith(".tgz"));
  const flags = ["--no-audit", "--no-fund", "--loglevel=error"];
  await run("npm", ["install", ...flags, ...archives.map((it) => join(ARCHIVES, it))], { cwd: directory });
  const { stdout } = await run(process.execPath, [join(ROOT, "scripts/test-nodes.ts"), "--binaries"]);
  nodes = stdout.trim().split("\n");
});

afterAll(() => rmSync(directory, { recursive: true, force: true }));

test("N-94 the installed packages run a network on every supported Node version", async () => {
  expect(nodes).toHaveLength(3);
  for (const [at, node] of nodes.entries()) {
    const touchmark = (...args: readonly string[]) =>
      run(node, [join(directory, "node_modules/.bin/touchmark"), ...args]);
    const home = ["--home", join(directory, `net-${at}`), "--port-base", String(await claimPorts())];
    const { stdout } = await touchmark(
      "devnet",
      ...home,
      "--validators",
      "2",
      "--demo",
      "payments",
      "--exit",
    );
    expect(stdout).toContain("2 nodes agree");
  }
});

test("N-246 an installed node serves the web app", async () => {
  const binary = join(directory, "node_modules/.bin/touchmark");
  const devnet = await startDevnetWith(binary, join(directory, "web"), []);
  onTestFinished(async () => void (await devnet.stop()));
  expect(await (await fetch(devnet.url)).text()).toContain("<title>Touchmark</title>");
});

test("N-94 the installed CLI loads the gateway, its inputs and the integration server", async () => {
  const binary = join(directory, "node_modules/.bin/touchmark");
  const [home, cwd] = [join(directory, "factory"), join(directory, "mill")];
  const devnet = await startDevnetWith(binary, home, []);
  onTestFinished(async () => void (await devnet.stop()));
  cpSync(join(ROOT, "examples/integrations/mtconnect"), cwd, { recursive: true });
  const touchmark = async (line: string) => {
    const args = [binary, ...line.split(" "), "--home", home];
    const { stdout, stderr } = await run(process.execPath, args, { cwd });
    return stdout + stderr;
  };
  await touchmark(
    "design publish housing.stl --title Housing --price 0 --currency EUR --policy open --yes --as ben",
  );
  await touchmark("job open Housing --stock --yes --as mia");
  expect(await touchmark("gateway --config gateway.yaml --as mia-printer --until-done")).toContain(
    "completed step",
  );
  for (const input of ["mqtt", "octoprint", "opc-ua"]) {
    writeFileSync(join(cwd, "incomplete.yaml"), `inputs: [{ type: ${input} }]`);
    await expect(touchmark("gateway --config incomplete.yaml --as mia-printer --check")).rejects.toThrow(
      /inputs\[0\]/,
    );
  }
  await touchmark("integrations serve --check --as mia");
});

test("N-430 the installed node includes the licences of the packages in its bundles", () => {
  const licences = readFileSync(join(directory, "node_modules/@touchmark/node/bundles/LICENCES.md"), "utf8");
  expect(licences).toMatch(/^## @noble\/hashes .*\n\nThe MIT License/m);
  expect(licences).toMatch(/^## libp2p /m);
});

test("N-81 the installed type declarations compile in strict mode", async () => {
  writeFileSync(
    join(directory, "use.ts"),
    `import { Api, type StatusResponse } from "@touchmark/client";
export const status: Promise<StatusResponse> = new Api({ url: "http://127.0.0.1:7702" }).status();
`,
  );
  const flags = [
    "--noEmit",
    "--strict",
    "--module",
    "nodenext",
    "--target",
    "es2024",
    "--types",
    "",
    "--lib",
    "es2024,dom",
  ];
  const checked = await run(join(ROOT, "node_modules/.bin/tsc"), [...flags, join(directory, "use.ts")], {
    cwd: directory,
  });
  expect(checked.stdout).toBe("");
});
