/** Vitest's global setup for the browser tests. It builds the web app if its sources have changed. */
import { execFileSync } from "node:child_process";
import { join } from "node:path";

const BUILD_SCRIPT = join(import.meta.dirname, "../../../../scripts/web.ts");

export function setup(): void {
  execFileSync(process.execPath, [BUILD_SCRIPT, "build"], { stdio: "inherit" });
}
