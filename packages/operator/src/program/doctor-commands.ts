/** `doctor`, and the `config set` command that its fixes use. */

import { findNodeHome } from "@touchmark/client/native";
import { setSetting } from "@touchmark/node/config/edit";
import { isReloadable } from "@touchmark/node/config/settings";
import type { Command } from "commander";
import { type DoctorOptions, runDoctor } from "../doctor/command.ts";

interface Invocation {
  readonly program: Command;
  readonly io: Pick<DoctorOptions, "env" | "out" | "err">;
  readonly flags: { readonly home?: string; readonly json?: true };
  readonly home: string;
  exitCode: number;
  print(result: unknown, text: string): void;
}

export function addDoctorCommands(run: Invocation): void {
  const { program, io } = run;
  program
    .command("doctor [options...]")
    .description("check a running or stopped node, and print each problem with its fix")
    // The doctor parses its own flags, because the exit code of a usage error would mean "critical".
    .allowUnknownOption()
    .helpOption(false)
    .action(async (args: readonly string[]) => {
      const isNamed = (run.flags.home ?? io.env["TOUCHMARK_HOME"]) !== undefined;
      const home = isNamed ? run.home : findNodeHome(run.home);
      run.exitCode = await runDoctor(args, { ...io, home, isJson: run.flags.json === true });
    });
  program
    .command("config")
    .description("change config.toml")
    .command("set <name> <value>")
    .description("set one setting, such as api.port")
    .action((name: string, value: string) => {
      setSetting(run.home, name, value);
      const when = isReloadable(name) ? "after `touchmark node admin reload`" : "when the node starts";
      const next = name.startsWith("doctor.") ? "" : ` It takes effect ${when}.`;
      run.print({ name, value }, `Set ${name}.${next}`);
    });
}
