/** `touchmark devnet` as a user starts it: a process with four validators and the default home. */
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { setUp } from "@touchmark/devnet";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { EXIT, TestUser } from "../../../packages/cli/test/support/test-io.ts";
import { inProcessDevnet } from "../../support/devnet.ts";
import { readGuide, runGuide } from "../../support/guides/run-page.ts";
import { claimPorts } from "../../support/ports.ts";
import { GOVERNANCE_PAGE } from "./support/guide-groups.ts";

const TOUCHMARK = join(import.meta.dirname, "../../../scripts/touchmark.ts");
const EVENTUALLY = { timeout: 240_000, interval: 200 };
/** The follower's ports come after those of the four validators. */
const FOLLOWER_API_OFFSET = 42;

function startProcess(home: string, ...args: readonly string[]) {
  const { PATH, NODE_COMPILE_CACHE } = process.env;
  const env = { PATH, NODE_COMPILE_CACHE, HOME: home };
  const child = spawn(process.execPath, [TOUCHMARK, ...args], { stdio: ["ignore", "pipe", "inherit"], env });
  const ended = once(child, "close");
  let output = "";
  const ready = new Promise<void>((resolve, reject) => {
    child.stdout.setEncoding("utf8").on("data", (text: string) => {
      output += text;
      if (output.includes("Press Ctrl-C")) resolve();
    });
    void ended.then(() => reject(new Error(`the devnet exited:\n${output}`)));
  });
  const interrupt = () => {
    child.kill("SIGINT");
    return ended;
  };
  return { ready, interrupt, output: () => output };
}

describe("a new devnet", () => {
  const user = new TestUser();
  let portBase = 0;
  let devnet: ReturnType<typeof startProcess>;

  /** Runs a command with the default home and no environment, as in a new terminal. */
  function inNewTerminal(command: string, interrupted?: AbortSignal) {
    const options = { env: { TOUCHMARK_NODE: undefined }, hasRealNodes: true };
    return user.runIn({ ...options, ...(interrupted && { interrupted }) }, ...command.split(" "));
  }

  async function statusOf(flags = "") {
    const { code, out } = await inNewTerminal(`chain status --json${flags}`);
    return code === EXIT.ok ? JSON.parse(out) : undefined;
  }

  beforeAll(async () => {
    portBase = await claimPorts();
    devnet = startProcess(user.directory, "devnet", "--port-base", `${portBase}`, "--demo", "payments");
    await devnet.ready;
  });

  afterAll(async () => {
    await devnet.interrupt();
    await user.stop();
  });

  test("orders the payments of the demo identically on four nodes", () => {
    expect(devnet.output()).toContain("All 4 nodes agree on the order");
  });

  test("L-39 lists its participants, has fast periods and needs no flags in another terminal", async () => {
    expect(devnet.output()).toMatch(/^ {2}mia +maker/m);
    expect(devnet.output()).not.toContain("export");
    expect(devnet.output(), "this demo leaves the shop empty").toContain("Open the web app:");
    expect((await inNewTerminal("participant show moe --as cy")).out).toContain("Moe Hartley Additive Ltd");
    expect(await statusOf()).toMatchObject({ fastPeriods: true });
    expect(await inNewTerminal("devnet --validators 1 --exit")).toMatchObject({ code: EXIT.usage });
  });

  test("G-4 its validators are certifiers and registrars, and a request goes to the registrar with a server", async () => {
    const { out } = await inNewTerminal("chain validators");
    expect(out).toMatch(/^Elbe Certification GmbH +certifier /m);
    expect(out).toMatch(/^Isar Registry GmbH +registrar /m);

    const request = await inNewTerminal("participant request --name Dana --country DE");
    const file = join(user.directory, "dana.json");
    writeFileSync(file, request.out);
    const approval = await inNewTerminal(`participant approve ${file} --as registrar --yes`);
    expect(approval.code, `${request.err}${approval.err}`).toBe(EXIT.ok);
  });

  test.each([GOVERNANCE_PAGE, "load-testing.md"])("runs the commands in %s", async (page) => {
    await runGuide({ home: join(user.directory, ".touchmark/devnet") }, page);
  });

  test("prints the maker's address and API key, and answers the curl call of demos.md", async () => {
    const [call = ""] = /^curl [^`]+/m.exec(readGuide("../demos.md")) ?? [];
    const script = call.replace(/:77(\d\d)/, (_, offset) => `:${portBase + Number(offset)}`);
    expect(devnet.output()).toContain(/http:\S+?\/v1/.exec(script)?.[0]);
    expect(devnet.output()).toContain(
      readFileSync(join(user.directory, ".touchmark/devnet/api-key"), "utf8"),
    );
    const env = { ...process.env, HOME: user.directory };
    const send = async () => JSON.parse((await promisify(execFile)("bash", ["-c", script], { env })).stdout);
    await expect.poll(send, EVENTUALLY).toMatchObject({ task: "part.create", status: "succeeded" });
  });

  test("runs the commands of the README and demos.md, whose paths are relative to the clone", async () => {
    const text = `${readGuide("../../README.md")}${readGuide("../demos.md")}`;
    // Both pages publish the same file, which can be registered only once.
    const lines = new Set(text.match(/(?<=^npx -y pnpm touchmark )(?!devnet).+/gm));
    expect(lines).toContain("chain validators");

    for (const line of lines) {
      const words = [...line.matchAll(/"(.+?)"|\S+/g)].map(([word, quoted]) => quoted ?? word);
      const args = words.map((it) => (it.includes("/") ? join(TOUCHMARK, "../..", it) : it));
      const { code, err } = await user.runIn({ env: { TOUCHMARK_NODE: undefined } }, ...args);
      expect(code, `${line}\n${err}`).toBe(EXIT.ok);
    }
  });

  test("runs a demo from a second terminal, and refuses to start twice", async () => {
    const out = expect.stringMatching(/All 4 nodes agree.*still running/s);
    expect(await inNewTerminal("devnet --demo payments")).toMatchObject({ code: EXIT.ok, out });
    const err = expect.stringContaining("is already running");
    expect(await inNewTerminal("devnet")).toMatchObject({ code: EXIT.usage, err });
  });

  test("another devnet on its ports gets an error that names the port, and creates nothing", async () => {
    const home = join(user.directory, "other");
    const { err } = await inNewTerminal(`devnet --home ${home} --port-base ${portBase}`);
    expect(err).toContain(`port ${portBase + 1}: another devnet or program uses it`);
    expect(existsSync(home)).toBe(false);
  });

  test("serves a follower", async () => {
    const stop = new AbortController();
    const follower = inNewTerminal("devnet follow", stop.signal);
    const { finalHeight } = await statusOf();
    const node = ` --node http://127.0.0.1:${portBase + FOLLOWER_API_OFFSET}`;
    const followerHeight = async () => (await statusOf(node))?.finalHeight ?? 0;
    await expect.poll(followerHeight, EVENTUALLY).toBeGreaterThanOrEqual(finalHeight);
    stop.abort("SIGINT");
    expect(await follower).toMatchObject({ code: EXIT.ok });
  });

  test("stops cleanly on SIGINT", async () => {
    expect(await devnet.interrupt()).toEqual([EXIT.ok, null]);
    expect(devnet.output()).toContain("The network has stopped.");
  });
});

test("a devnet that was killed at the end of its setup repeats no step", async () => {
  const devnet = await inProcessDevnet();
  onTestFinished(() => devnet.stop());
  rmSync(join(devnet.home, "setup.done"));
  await setUp(devnet.actors);
  expect(await devnet.json("pay balance --as cy")).toMatchObject({ free: 1_000_000 });
  expect((await devnet.run("production machine list --json --as mia")).trimEnd().split("\n")).toHaveLength(3);
});
