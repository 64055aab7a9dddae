import { isPresetName, TERMS_PRESETS, termsTemplate } from "@touchmark/tasks/trade";
import type { Command } from "commander";
import { defineCommand } from "../session/invocation.ts";
import type { SessionOf } from "../session/session.ts";
import { usageError } from "../terminal/errors.ts";
import { group } from "../terminal/groups.ts";

export function addOrderTermsCommand(program: Command, sessionOf: SessionOf): void {
  const presets = Object.entries(TERMS_PRESETS).map(([name, { summary }]) => `${name}: ${summary}.`);
  defineCommand(group(program, "order"), "terms", {
    summary: "Print a preset as a YAML file that you can edit and pass to --terms",
    details: presets.join("\n"),
    examples: ["order terms inspected > terms.yaml"],
  })
    .argument("[preset]", "The preset to start from", "basic")
    .action((name: string, _: object, self: Command) => {
      if (!isPresetName(name)) throw usageError(`there is no preset named ${name}`, presets.join("\n"));
      sessionOf(self).out.value("yaml", termsTemplate(name).trimEnd());
    });
}
