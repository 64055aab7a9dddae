/** Installs Schemathesis from PyPI, and runs it. */
import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect } from "vitest";
import { scratchDirectory } from "../../../support/devnet.ts";

const { SEED = "1", PYTHON = "python3", VITEST_POOL_ID } = process.env;
/** One for each worker, because two test files can install at the same time. */
const ENVIRONMENT = join(tmpdir(), `touchmark-schemathesis-${VITEST_POOL_ID}`);
const BINARY = join(ENVIRONMENT, "bin/schemathesis");

const execute = promisify(execFile);

export async function installSchemathesis(): Promise<void> {
  if (existsSync(BINARY)) return;
  await execute(PYTHON, ["-m", "venv", ENVIRONMENT]);
  await execute(join(ENVIRONMENT, "bin/pip"), ["install", "--quiet", "schemathesis==4.32.*"]);
}

/** Prints the report, and fails if a check has failed. */
export async function runSchemathesis(args: readonly string[], env: NodeJS.ProcessEnv = {}): Promise<void> {
  const all = [
    ...["run", ...args, "--no-color", "--seed", SEED],
    ...["--suppress-health-check", "all", "--generation-with-security-parameters", "false"],
  ];
  const options = { cwd: scratchDirectory(), env: { ...process.env, ...env } };
  const { code = 0, stdout, stderr } = await execute(BINARY, all, options).catch((it) => it);
  process.stdout.write(stdout);
  expect(code, stderr).toBe(0);
}
