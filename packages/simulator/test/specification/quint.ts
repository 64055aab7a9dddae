/** Runs the Quint simulator on a specification in packages/consensus/spec. */
import { execFile } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

const QUINT = join(import.meta.dirname, "../../node_modules/@informalsystems/quint/dist/src/cli.js");
const SPECIFICATIONS = join(import.meta.dirname, "../../../consensus/spec");

/** The first few traces of this seed expose rare bugs in agreement. Other seeds need up to 24 traces. */
export const EVENTFUL_SEED = 16_834;

interface Simulation {
  readonly seed: number;
  readonly traces: number;
  readonly steps: number;
  /** A bug to plant: a string in the specification and its replacement. */
  readonly change?: readonly [string, string];
}

/** Converts the Informal Trace Format to plain values. A set becomes a list, and a map a list of pairs. */
function fromItf(_key: string, value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value;
  if ("#bigint" in value) return Number(value["#bigint"]);
  if ("#set" in value) return value["#set"];
  return "#map" in value ? value["#map"] : value;
}

/** Returns each trace as a list of states, and whether the invariant `safety` held in all of them. */
export async function simulate<State>(
  name: string,
  { seed, traces, steps, change = ["", ""] }: Simulation,
): Promise<{ readonly isSafe: boolean; readonly traces: readonly (readonly State[])[] }> {
  const source = readFileSync(join(SPECIFICATIONS, name), "utf8");
  if (!source.includes(change[0])) throw new Error(`${name} does not contain ${change[0]}`);
  const cwd = mkdtempSync(join(tmpdir(), "touchmark-quint-"));
  try {
    writeFileSync(join(cwd, name), source.replace(...change));
    // Quint stops at the first violation only if it needs no further traces.
    const limits = [
      `--seed=${seed}`,
      `--max-samples=${traces}`,
      `--n-traces=${change[0] === "" ? traces : 1}`,
      `--max-steps=${steps}`,
    ];
    // The default backend downloads a binary.
    const args = [
      QUINT,
      "run",
      name,
      "--backend=typescript",
      "--invariant=safety",
      // Printing a trace takes seconds.
      "--verbosity=1",
      "--out-itf={seq}.json",
      ...limits,
    ];
    const output = await new Promise<string>((resolve) => {
      execFile(process.execPath, args, { cwd }, (_error, out, err) => resolve(out + err));
    });
    const isSafe = output.includes("No violation found");
    if (!isSafe && !output.includes("Invariant violated")) throw new Error(`quint failed:\n${output}`);
    const files = readdirSync(cwd).filter((it) => it.endsWith(".json"));
    return {
      isSafe,
      traces: files.sort().map((it) => JSON.parse(readFileSync(join(cwd, it), "utf8"), fromItf).states),
    };
  } finally {
    rmSync(cwd, { recursive: true });
  }
}
