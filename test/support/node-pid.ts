import { spawnSync } from "node:child_process";
import { must } from "@touchmark/core";

/** The process id of the node that runs in this home. */
export function pidOfNode(home: string): number {
  const { stdout } = spawnSync("pgrep", ["-f", `start --home ${home} `], { encoding: "utf8" });
  return Number(must(/^\d+$/.exec(stdout.trim())?.[0], "one process"));
}
