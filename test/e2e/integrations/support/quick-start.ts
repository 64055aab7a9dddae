/** Runs the quick start's commands as written, apart from the ports and the devnet's directory. */
import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { onTestFinished } from "vitest";
import { scratchDirectory, type TestDevnet } from "../../../support/devnet.ts";
import { readGuide, runMarkdown } from "../../../support/guides/run-page.ts";
import { claimPorts } from "../../../support/ports.ts";
import { RunningCommand } from "./command.ts";

const GUIDE = readGuide("integrations/quick-start.md");
const OUTPUT_BYTES_MAX = 2 ** 24;

/** The `bash` blocks under a heading. */
export function quickStartBlocks(heading: string): readonly string[] {
  const section = GUIDE.split(/^## /m).find((it) => it.startsWith(`${heading}\n`)) ?? "";
  return [...section.matchAll(/^```bash\n(.*?)^```/gms)].map(([, block = ""]) => block);
}

/** Starts both servers until the test ends. `shell` runs a script in `directory`, and returns its output. */
export async function startQuickStart(devnet: TestDevnet) {
  const [directory, port] = [scratchDirectory(), (await claimPorts()) + 1];
  const mia = await devnet.servers.startMaker();
  onTestFinished(() => devnet.servers.stop());
  await runMarkdown({ home: devnet.home, directory }, GUIDE.replace(" init ", ` init --port ${port} `));
  const [serve = "", variables = ""] = quickStartBlocks("Start two servers");
  const line = `${serve.replace("touchmark ", "")} --config ${join(directory, "integrations.yaml")}`;
  const max = new RunningCommand(devnet, line, "interrupt");
  onTestFinished(async () => void (await max.stop()));
  await max.logged("Press Ctrl-C");
  const exports = variables
    .replace(":7714", `:${new URL(mia.url).port}`)
    .replace(":7801", `:${port + 1}`)
    .replace("~/.touchmark/devnet", devnet.home);
  const shell = async (script: string) =>
    (
      await promisify(execFile)("bash", ["-euc", exports + script], {
        cwd: directory,
        maxBuffer: OUTPUT_BYTES_MAX,
      })
    ).stdout;
  return { directory, shell };
}
