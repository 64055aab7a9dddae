import { execFileSync } from "node:child_process";
import { hash } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { Api } from "@touchmark/client";
import { expect, inject, onTestFinished, test, vi } from "vitest";
import { TestUser } from "../../packages/cli/test/support/test-io.ts";
import { scratchDirectory } from "../support/devnet.ts";
import { claimPorts } from "../support/ports.ts";
import { createIdentity, FILES_ARCHIVE, RELEASES_DIRECTORY, recordedReleases, unpack } from "./releases.ts";

const WAIT = { timeout: 240_000, interval: 200 };

test.each(recordedReleases())(
  "the files of release %s can be read, and its chain continues",
  async (release) => {
    const path = unpack(join(RELEASES_DIRECTORY, release, FILES_ARCHIVE), scratchDirectory());
    const home = ["--home", path("home")];
    const genesis = join(path("home"), "config/genesis.json");
    const user = new TestUser(inject("runDirectory"));
    const interrupt = new AbortController();
    const env = { TOUCHMARK_PASSPHRASE: "insecure test passphrase", TOUCHMARK_NODE: undefined };
    const touchmark = async (...args: readonly string[]): Promise<string> => {
      const options = { env, hasRealNodes: true, interrupted: interrupt.signal };
      const { code, out, err } = await user.runIn(options, ...args);
      expect(code, `${args.join(" ")}\n${out}${err}`).toBe(0);
      return `${out}${err}`;
    };

    expect(await touchmark("chain", "proof", "verify", path("proof"), "--trust", genesis)).toContain(
      "entry exists",
    );

    const imported = ["--home", join(scratchDirectory(), "imported")];
    const secret = join(path("home"), "config/ledger.secret");
    await touchmark("node", "init", ...imported, "--genesis", genesis, "--ledger-secret", secret);
    await touchmark("node", "snapshot", "import", ...imported, "--snapshot", path("snapshot"));

    const restored = ["--home", join(scratchDirectory(), "restored")];
    const [identity, backup] = [`${path("backup")}.identity`, `${path("backup")}.age`];
    execFileSync("age", ["-r", createIdentity(identity), "-o", backup, path("backup")]);
    const digest = ["--sha256", hash("sha256", readFileSync(backup))];
    await touchmark("node", "restore", ...restored, "--backup", backup, "--identity", identity, ...digest);
    expect(await touchmark("node", "verify", ...restored)).toContain("match their certificates");

    const verified = await touchmark("node", "verify", ...home, "--signatures");
    const height = Number(/heights 1 to (\d+) match/.exec(verified)?.[1]);
    expect(height).toBeGreaterThan(1);

    const portBase = await claimPorts();
    const running = touchmark("node", "start", ...home, "--port-base", `${portBase}`);
    onTestFinished(() => interrupt.abort("SIGINT"));
    const api = new Api({ url: `http://127.0.0.1:${portBase + 2}` });
    const continued = vi.waitFor(
      async () => expect((await api.status()).finalHeight).toBeGreaterThan(height),
      WAIT,
    );
    await Promise.race([running, continued]);
    interrupt.abort("SIGINT");
    await running;
    await continued;
  },
);
