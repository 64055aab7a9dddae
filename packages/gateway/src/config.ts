/** Reads `gateway.yaml`. See docs/guide/integrations/gateway.md. */
import { dirname, join } from "node:path";
import { ConfigSection } from "@touchmark/client";
import { SIZE_FORMAT, sizeFromText } from "@touchmark/client/text";
import { INPUT_TYPES } from "./input-types.ts";
import type { Input } from "./machine-data/input.ts";
import { readBatchRule } from "./rules/batches.ts";
import { readConditionRule, reportedConditions } from "./rules/conditions.ts";
import { type MeterRule, readMeterRule } from "./rules/meters.ts";
import type { Rule } from "./rules/rule.ts";
import { readStepRule } from "./rules/steps.ts";
import { readUnitConditionRule } from "./rules/unit-conditions.ts";

const ADVICE = "See docs/guide/integrations/gateway.md for the format.";
const DEFAULT_BUFFER_BYTES = 2 ** 30;
/** A name is also the name of a directory. */
const INPUT_NAME = /^[\w-]{1,64}$/;

export interface BufferConfig {
  readonly directory: string;
  readonly bytesMax: number;
}

export interface InputConfig {
  readonly name: string;
  readonly type: string;
  readonly input: Input;
  readonly rules: readonly Rule[];
  readonly meters: readonly MeterRule[];
  /** The observations that the rules name explicitly, each with its alternative names. */
  readonly observations: readonly (readonly string[])[];
}

export interface GatewayConfig {
  readonly buffer: BufferConfig;
  readonly inputs: readonly InputConfig[];
}

function readBuffer(fileName: string, root: ConfigSection): BufferConfig {
  const section = root.section("buffer");
  const directory = section.path("directory") ?? join(dirname(fileName), "buffer");
  const bytesMax = section.parsed("max-size", SIZE_FORMAT, sizeFromText);
  section.rejectUnknownKeys();
  return { directory, bytesMax: bytesMax ?? DEFAULT_BUFFER_BYTES };
}

/** Fails if two sections have the same values for the keys, because their state in the buffer would be shared. */
function requireDistinct(
  sections: readonly ConfigSection[],
  key: string,
  ...others: readonly string[]
): void {
  const seen = new Set<string>();
  for (const section of sections) {
    const values = [key, ...others].map((it) => section.text(it)).join(" ");
    if (seen.has(values)) section.fail(key, `another rule already has ${values}`, "Combine the two rules.");
    seen.add(values);
  }
}

async function readInput(section: ConfigSection): Promise<InputConfig> {
  const type = section.choice("type", Object.keys(INPUT_TYPES)) ?? section.missing("type");
  const name = section.parsed("name", "letters, digits, - and _", (it) =>
    INPUT_NAME.test(it) ? it : undefined,
  );
  const load = INPUT_TYPES[type] ?? section.missing("type");
  const configure = await load();
  const input = await configure(section);

  const steps = readStepRule(section, input.steps);
  const meters = section.sections("meters").map(readMeterRule);
  const conditions = section.sections("conditions");
  const unitConditions = section.sections("unit-conditions");
  const batches = section.has("batches") ? [readBatchRule(section.section("batches"))] : [];

  const rules = [
    ...(steps === undefined ? [] : [steps]),
    reportedConditions,
    ...conditions.map(readConditionRule),
    ...meters.map((it) => it.rule),
    ...batches.map((it) => it.rule),
    ...unitConditions.map(readUnitConditionRule),
  ];
  const observations = [
    steps === undefined ? [] : (section.section("steps").texts("state") ?? []),
    ...[...conditions, ...unitConditions].map((it) => [it.text("observation") ?? it.missing("observation")]),
    ...batches.map((it) => [it.counter]),
    ...meters.flatMap((it) => it.observations.map((observation) => [observation])),
  ].filter((it) => it.length > 0);

  requireDistinct(conditions, "code");
  requireDistinct(unitConditions, "unit", "measured");
  return { name: name ?? type, type, input, rules, meters, observations };
}

/** Reads only the `buffer` section, which needs neither the inputs' libraries nor their secrets. */
export function readBufferConfig(fileName: string, text: string): BufferConfig {
  return readBuffer(fileName, ConfigSection.parse(fileName, text, ADVICE));
}

export async function readGatewayConfig(fileName: string, text: string): Promise<GatewayConfig> {
  const root = ConfigSection.parse(fileName, text, ADVICE);
  const buffer = readBuffer(fileName, root);
  const sections = root.sections("inputs");
  if (sections.length === 0) root.missing("inputs");

  const inputs: InputConfig[] = [];
  for (const section of sections) {
    const input = await readInput(section);
    if (inputs.some((it) => it.name === input.name)) {
      section.fail("name", `another input is named ${input.name}`, "Give each input its own name.");
    }
    inputs.push(input);
  }

  requireDistinct(
    sections.flatMap((it) => it.sections("meters")),
    "unit",
  );
  root.rejectUnknownKeys();
  return { buffer, inputs };
}
