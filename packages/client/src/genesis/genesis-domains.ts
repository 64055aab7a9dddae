import { type BuiltGenesis, buildGenesis as buildChainGenesis, type GenesisPlan } from "@touchmark/light";
import { DOMAIN_PRESETS, findDomainDefect, OPTIONAL_DOMAIN_NAMES, OPTIONAL_DOMAINS } from "@touchmark/state";
import { InputError } from "../errors.ts";

/** L-60: what founders need to know to choose their optional domains. */
export const DOMAIN_CHOICES = {
  warning: "A vote can add a domain later, but nothing can remove one.",
  presets: [...DOMAIN_PRESETS, "all", "none"].map((name) => ({ name, domains: expand(name) })),
} as const;

/** L-60: there is no default, because the choice is permanent. The check is for callers without types. */
export function requireChosenDomains(domains: readonly string[] | undefined): readonly string[] {
  if (domains !== undefined) return domains;

  const presets = DOMAIN_CHOICES.presets.map((it) => it.name).join(", ");
  throw new InputError(
    "the genesis plan does not choose its optional domains",
    `Set \`domains\` to \`genesisDomains(PRESET)\`, with one of these presets: ${presets}. ${DOMAIN_CHOICES.warning}`,
  );
}

/** N-85: `domains` is a result of `genesisDomains`. */
export function buildGenesis(plan: GenesisPlan & { readonly domains: readonly string[] }): BuiltGenesis {
  return buildChainGenesis({ ...plan, domains: requireChosenDomains(plan.domains) });
}

function expand(word: string): readonly string[] {
  if (word === "all") return OPTIONAL_DOMAIN_NAMES;
  if (word === "none") return [];
  const preset = DOMAIN_PRESETS.find((it) => it === word);
  if (preset === undefined) return [word];
  return OPTIONAL_DOMAINS.filter((it) => it.presets?.includes(preset)).map((it) => it.name);
}

/** L-60: parses presets and optional domains, such as "factory,finance". Their order does not affect the result. */
export function genesisDomains(text: string): readonly string[] {
  const chosen = new Set(text.split(",").flatMap((it) => expand(it.trim())));
  const defect = findDomainDefect([...chosen], OPTIONAL_DOMAINS);
  if (defect === undefined) return OPTIONAL_DOMAIN_NAMES.filter((it) => chosen.has(it));
  throw new InputError(
    defect,
    `Use ${DOMAIN_PRESETS.join(", ")}, all or none, or list some of these: ${OPTIONAL_DOMAIN_NAMES.join(",")}.`,
  );
}
