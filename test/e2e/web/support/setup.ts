/** Builds the web app, and starts the devnet that all browser tests share. */
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { TestProject } from "vitest/node";
import { startDevnet } from "../../devnet-process.ts";

declare module "vitest" {
  interface ProvidedContext {
    readonly devnet: { readonly url: string; readonly home: string };
  }
}

const BUILD_SCRIPT = join(import.meta.dirname, "../../../../scripts/web.ts");

function buildWebApp(): void {
  execFileSync(process.execPath, [BUILD_SCRIPT, "build"], { stdio: "inherit" });
}

/** TOUCHMARK_WEB_DEVNET names the directory of a running devnet to use instead, which saves the start-up time. */
export async function setup(project: TestProject): Promise<() => Promise<void>> {
  buildWebApp();
  const running = process.env["TOUCHMARK_WEB_DEVNET"];
  if (running !== undefined) {
    const { portBase } = JSON.parse(readFileSync(join(running, "devnet.json"), "utf8"));
    project.provide("devnet", { url: `http://127.0.0.1:${portBase + 2}`, home: running });
    return () => Promise.resolve();
  }
  const home = mkdtempSync(join(tmpdir(), "touchmark-web-"));
  const devnet = await startDevnet(home, "--validators", "4", "--demo");
  project.provide("devnet", { url: devnet.url, home });
  return async () => {
    await devnet.stop();
    rmSync(home, { recursive: true, force: true });
  };
}
