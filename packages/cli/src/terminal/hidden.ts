/** Hides the commands and flags of disabled domains. They still parse, because a vote may have added the domain. */
import { type Command, Help, type Option } from "commander";

const domains = new WeakMap<Command | Option, string>();
const hidden = new WeakMap<Command | Option, string>();

/** A command's subcommands need the domain too. */
export function inDomain<T extends Command | Option>(domain: string | undefined, item: T): T {
  if (domain !== undefined) domains.set(item, domain);
  return item;
}

export function domainOf(item: Command | Option): string | undefined {
  return domains.get(item);
}

/** The disabled domain because of which the item is hidden. Undefined if the item is offered. */
export function missingDomainOf(item: Command | Option): string | undefined {
  return hidden.get(item);
}

export function isOffered(item: Command | Option): boolean {
  return !hidden.has(item);
}

/** The help of a hidden group still lists its commands. */
function visibleCommands(this: Help, parent: Command): Command[] {
  return Help.prototype.visibleCommands
    .call(this, parent)
    .filter((it) => isOffered(it) || !isOffered(parent));
}

/** Call it when the tree is complete. */
export function hideDomains(command: Command, disabled: readonly string[], inherited?: string): void {
  const missingFor = (item: Command | Option) => disabled.find((it) => it === domains.get(item));
  const missing = inherited ?? missingFor(command);
  if (missing !== undefined) hidden.set(command, missing);
  for (const option of command.options) {
    const domain = missingFor(option);
    if (domain !== undefined) hidden.set(option.hideHelp(), domain);
  }
  command.configureHelp({ ...command.configureHelp(), visibleCommands });
  for (const it of command.commands) hideDomains(it, disabled, missing);
}
