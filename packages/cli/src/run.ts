/** Answers --version and the top-level help itself, and loads program.ts only for any other command line. */
import { domainsOfNetwork } from "./known-domains.ts";
import { rootCommand, VERSION, withOverview } from "./root-command.ts";
import { hideDomains } from "./terminal/hidden.ts";
import type { Io } from "./terminal/io.ts";

/** Runs one command and returns its exit code. `argv` excludes the binary's name. */
export async function run(argv: readonly string[], io: Io): Promise<number> {
  const line = argv.join(" ");
  if (line === "--version" || line === "-V") {
    io.out(`${VERSION}\n`);
  } else if (["", "help", "--help", "-h"].includes(line)) {
    if (line === "") io.out(`touchmark ${VERSION}\n\n`);
    const { disabled } = domainsOfNetwork(io);
    const program = withOverview(rootCommand(io.out, io.err), disabled);
    hideDomains(program, disabled);
    program.outputHelp();
  } else {
    const { runCommand } = await import("./program.ts");
    return await runCommand(argv, io);
  }

  return (await io.flush()) === undefined ? 0 : 1;
}
