import { isPresetName, TERMS_PRESETS, termsTemplate } from "@touchmark/tasks/internal/trade";
import { Argument } from "commander";
import { command } from "../../session/command.ts";
import { usageError } from "../../terminal/errors.ts";

const PRESET_LINES = Object.entries(TERMS_PRESETS).map(([name, { summary }]) => `${name}: ${summary}.`);

export const addOrderTermsCommand = command("order terms", {
  summary: "Print a preset as a YAML file that you can edit and pass to --terms",
  details: PRESET_LINES.join("\n"),
  examples: ["order terms inspected > terms.yaml"],
  argument: new Argument("[preset]", "The preset to start from").default("basic"),
}).onSession((session, name: string) => {
  if (!isPresetName(name)) throw usageError(`there is no preset named ${name}`, PRESET_LINES.join("\n"));
  session.out.value("yaml", termsTemplate(name).trimEnd());
});
