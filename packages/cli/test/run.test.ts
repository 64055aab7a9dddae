import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer, type Socket } from "node:net";
import { join } from "node:path";
import { writeDurably } from "@touchmark/client/native";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { listeningPort } from "../../../test/support/ports.ts";
import { TOP_LEVEL_NAMES } from "../src/top-level.ts";
import { type RunResult, TestUser } from "./support/test-io.ts";

const MANIFEST = readFileSync(new URL("../package.json", import.meta.url), "utf8");

let user: TestUser;

beforeEach(async () => {
  user = await new TestUser().start();
});

afterEach(() => user.stop());

function runWith(...argv: readonly string[]): Promise<RunResult> {
  return user.run(...argv);
}

describe("the command line", () => {
  test("--version prints only the package version", async () => {
    const { code, out, err } = await runWith("--version");
    expect({ code, err }).toEqual({ code: 0, err: "" });
    expect(MANIFEST).toContain(`"version": "${out.trimEnd()}"`);
  });

  test.each(["bogus --help", "order bogus --help", "chain op order bogus -h"])(
    "%s is a usage error",
    async (line) => {
      const { code, out, err } = await runWith(...line.split(" "));
      expect({ code, out }).toEqual({ code: 2, out: "" });
      expect(err).toContain("unknown command 'bogus'");
    },
  );

  test.each([["--help"], ["-h"], ["help"]])("%s prints the help", async (argument) => {
    const { code, out, err } = await runWith(argument);
    expect({ code, err }).toEqual({ code: 0, err: "" });
    expect(out).toContain("Usage: touchmark");
  });

  test.each(["--help", "--json --help"])("%s lists only the everyday commands and options", async (line) => {
    const { out } = await runWith(...line.split(" "));
    const names = ["order", "node", "--json", "governance", "--read-as"];
    expect(names.filter((it) => out.includes(`\n  ${it} `))).toEqual(["order", "node", "--json"]);
    expect(out).toContain("touchmark --help --all");
  });

  test("--help --all lists every command and option", async () => {
    const { code, out } = await runWith("--help", "--all");
    expect(code).toBe(0);
    expect([...TOP_LEVEL_NAMES, "--read-as"].filter((it) => !out.includes(`\n  ${it} `))).toEqual([]);
  });

  test.each([
    ["--help --all", "channel", "order"],
    ["order --help", "buy", "create"],
    ["production --help", "gateway", "batch"],
    ["chain --help", "op", "status"],
    ["unit transfer --help", "--core-deposit", "--to"],
  ])("%s marks %s as beta, and not %s", async (line, beta, stable) => {
    const { out } = await runWith(...line.split(" "));
    const entries = out.split(/\n {2}(?=\S)/);
    const entryOf = (name: string) => entries.find((it) => it.startsWith(`${name} `));
    expect(entryOf(beta)).toContain("(beta)");
    expect(entryOf(stable)).not.toContain("(beta)");
    expect(out).toContain("A minor release can change what is beta.");
  });

  test("the help of a command in a beta group says that it is beta", async () => {
    expect((await runWith("trade", "contract", "list", "--help")).out).toContain("This command is beta.");
    expect((await runWith("trade", "offer", "list", "--help")).out).not.toContain("beta");
  });

  test("a command that the short help omits is still suggested", async () => {
    expect((await runWith("governanse")).err).toContain("Did you mean governance?");
  });

  test("no arguments prints the version and the help", async () => {
    const { code, out, err } = await runWith();
    expect({ code, err }).toEqual({ code: 0, err: "" });
    expect(out).toMatch(/^touchmark \d+\.\d+\.\d+(?:-rc\.\d+)?\n/);
    expect(out).toContain("Usage: touchmark");
  });

  test("an unknown command fails with a suggestion", async () => {
    const { code, out, err } = await runWith("ordre");
    expect({ code, out }).toEqual({ code: 2, out: "" });
    expect(err).toContain("unknown command 'ordre'");
    expect(err).toContain("Did you mean order?");
  });

  test("a command without its group fails with the full command", async () => {
    expect((await runWith("status")).err).toMatch(/Did you mean:\s+touchmark chain status\n/);
  });

  test.each<[string, string, (socket: Socket) => void]>([
    ["https", "use http://127.0.0.1:", (it) => it.end("HTTP/1.1 400 Bad Request\r\n\r\n")],
    ["http", "7701 is for peers", (it) => it.resetAndDestroy()],
  ])("%s on a port with another protocol advises: %s", async (scheme, advice, respond) => {
    const server = createServer((it) => it.on("error", () => undefined).once("data", () => respond(it)));
    await once(server.listen(0, "127.0.0.1"), "listening");
    const { err } = await runWith(
      "chain",
      "status",
      "--node",
      `${scheme}://127.0.0.1:${listeningPort(server)}`,
    );
    server.close();
    expect(err).toContain(advice);
  });

  test("the home of a node that has never run does not fall back to the default port", async () => {
    writeDurably(join(user.directory, ".touchmark/config/config.toml"), "");
    expect((await user.runIn({ env: { TOUCHMARK_NODE: undefined } }, "chain", "status")).err).toContain(
      "has not started yet",
    );
  });

  test("an unknown flag fails with a suggestion", async () => {
    const { code, out, err } = await runWith("--versoin");
    expect({ code, out }).toEqual({ code: 2, out: "" });
    expect(err).toContain("unknown option '--versoin'");
    expect(err).toContain("Did you mean --version?");
  });

  test.each([["zzzzzzz"], ["-x"], ["help", "more"]])(
    "%s has no close match, so the error points to --help",
    async (...argv) => {
      const { code, out, err } = await runWith(...argv);
      expect({ code, out }).toEqual({ code: 2, out: "" });
      expect(err).toMatch(/touchmark(?: help)? --help/);
    },
  );
});
