/** The checks are in the node binary, which knows the configuration and the layout of a home. */
import type { Command } from "commander";
import { runNodeBinary } from "../node/node.ts";
import type { SessionOf } from "../session/session.ts";
import { DOCTOR_UNKNOWN } from "../terminal/errors.ts";
import { group } from "../terminal/groups.ts";
import type { Io } from "../terminal/io.ts";
import { objectOf, rowsOf, textOf } from "../terminal/output.ts";

export function addDoctorCommand(
  program: Command,
  sessionOf: SessionOf,
  setExit: (code: number) => void,
): void {
  group(program, "node")
    .command("doctor [options...]")
    .description("Check a node, and print each problem with its fix")
    .allowUnknownOption()
    .helpOption(false)
    .action(async (args: readonly string[], _: object, command: Command) => {
      const { io, options, channel, nodeHome, isJson } = sessionOf(command, { keepsRoot: true });
      // Without --home, the binary also looks for the service's home.
      const home = options.home === undefined && channel === undefined ? [] : ["--home", nodeHome];
      const code = await runNodeBinary(io, ["doctor", ...home, ...(isJson ? ["--json"] : []), ...args]);
      setExit(Math.min(code, DOCTOR_UNKNOWN));
    });
}

export interface CheckResult {
  readonly check: string;
  readonly status: string;
  readonly message: string;
}

/** Runs the doctor without showing its output. */
export async function checkNode(
  io: Io,
  home: string,
  interrupted: AbortSignal,
): Promise<readonly CheckResult[]> {
  let json = "";
  let errors = "";
  const out = (text: string) => {
    json += text;
  };
  const err = (text: string) => {
    errors += text;
  };
  try {
    await runNodeBinary({ ...io, out, err, interrupted }, ["doctor", "--home", home, "--json"]);
    return rowsOf({ items: objectOf(JSON.parse(json))["results"] ?? [] }).map((it) => ({
      check: textOf(it["check"]),
      status: textOf(it["status"]),
      message: textOf(it["message"]),
    }));
  } catch (error) {
    return [{ check: "doctor", status: "unknown", message: errors.trim() || `${error}` }];
  }
}
