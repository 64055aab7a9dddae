/** Marks the commands and flags that a minor release can change. See docs/compatibility.md. */
import { type Command, Help, type Option } from "commander";
import { domainOf } from "./hidden.ts";

export const BETA_MARK = "(beta)";
const BETA_NOTE = "A minor release can change what is beta. The changelog lists each change.";

/** The command of each package that declares itself beta. The help loads no package, so a test compares them. */
export const BETA_PACKAGE_COMMANDS = {
  agent: "production agent",
  gateway: "production gateway",
  importer: "import",
  integrations: "integrations",
};

/** The flags of `chain op` are generated from the ledger's operations, and change with them. */
const BETA_PATHS = [...Object.values(BETA_PACKAGE_COMMANDS), "chain op"];

const betaItems = new WeakSet<Command | Option>();

/** For a flag that several optional domains share. */
export function markBeta(option: Option): void {
  betaItems.add(option);
}

export function isBeta(item: Command | Option): boolean {
  return betaItems.has(item);
}

function withMark(text: string, item: Command | Option): string {
  return isBeta(item) ? `${text} ${BETA_MARK}` : text;
}

const BETA_HELP = {
  subcommandDescription(this: Help, command: Command): string {
    return withMark(Help.prototype.subcommandDescription.call(this, command), command);
  },
  optionDescription(this: Help, option: Option): string {
    return withMark(Help.prototype.optionDescription.call(this, option), option);
  },
  commandDescription(this: Help, command: Command): string {
    const description = command.description();
    if (isBeta(command)) return `${description}\n\nThis command is beta.\n${BETA_NOTE}`;
    const listed = [...this.visibleCommands(command), ...this.visibleOptions(command)];
    const hasMark = listed.some(isBeta) || description.includes(BETA_MARK);
    return hasMark ? `${description}\n${BETA_NOTE}` : description;
  },
};

/** Call it when the tree is complete. The subcommands of a beta command are beta too. */
export function showStability(command: Command, betaDomains: readonly string[], path = ""): void {
  const isInBetaDomain = (item: Command | Option) => betaDomains.some((it) => it === domainOf(item));
  const hasBetaParent = command.parent !== null && isBeta(command.parent);
  if (hasBetaParent || isInBetaDomain(command) || BETA_PATHS.includes(path)) betaItems.add(command);
  for (const option of command.options.filter(isInBetaDomain)) markBeta(option);

  command.configureHelp({ ...command.configureHelp(), ...BETA_HELP });
  for (const child of command.commands) showStability(child, betaDomains, `${path} ${child.name()}`.trim());
}
