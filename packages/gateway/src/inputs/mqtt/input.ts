import type { ConfigureInput, StepDefaults } from "../../machine-data/input.ts";
import { Connection } from "./connection.ts";
import { readMqttSettings } from "./settings.ts";

/** MQTT has no vocabulary of its own. These are the words of MTConnect and PackML, and their common synonyms. */
const STEP_DEFAULTS: StepDefaults = {
  state: ["state", "status", "execution"],
  running: ["running", "active", "execute"],
  completed: ["idle", "ready", "complete", "completed", "program_completed"],
  interrupted: ["stopped", "aborted", "failed", "error"],
  parameters: ["program", "recipe"],
};

export const configureMqtt: ConfigureInput = (section) => {
  const settings = readMqttSettings(section);
  return {
    source: settings.url,
    isFinite: false,
    steps: STEP_DEFAULTS,
    // A certificate or the password may have been renewed since the last connection.
    run: async (context) => await new Connection(readMqttSettings(section), context).run(),
  };
};
