import { type BuiltGenesis, buildGenesis as buildChainGenesis, type GenesisPlan } from "@touchmark/light";
import { DOMAIN_PRESETS, findDomainDefect, OPTIONAL_DOMAIN_NAMES, OPTIONAL_DOMAINS } from "@touchmark/state";
import { InputError } from "../errors.ts";

/** N-85: the chain has all optional domains, unless the plan lists some from `genesisDomains`. */
export function buildGenesis(plan: GenesisPlan): BuiltGenesis {
  return buildChainGenesis({ ...plan, domains: plan.domains ?? OPTIONAL_DOMAIN_NAMES });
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
