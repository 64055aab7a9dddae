/** The governance parameters (L-17) as text. */

import { InputError } from "@touchmark/client";
import { formatParameter, parseParameter } from "@touchmark/client/text";
import {
  type Action,
  catalog,
  namesOnlyIn,
  type ParameterName,
  parameterMin,
  parameterOf,
} from "@touchmark/state";
import type { TaskClient } from "../../runtime/client.ts";
import { readDisabledDomains } from "../../runtime/disabled-domains.ts";

export interface ParameterRow {
  readonly name: ParameterName;
  readonly value: string;
  readonly default: string;
  readonly min: string;
  readonly max: string;
}

export async function enabledParameters(client: TaskClient): Promise<readonly ParameterName[]> {
  const omitted = namesOnlyIn(await readDisabledDomains(client.light), "parameter");
  return catalog.parameterNames.filter((it) => !omitted.includes(it));
}

export async function listParameters(client: TaskClient): Promise<readonly ParameterRow[]> {
  const isFast = (await client.parameter("fastPeriods")) === 1;
  const names = await enabledParameters(client);
  return await Promise.all(names.map((name) => parameterRow(client, name, isFast)));
}

export async function readParameter(client: TaskClient, name: ParameterName): Promise<ParameterRow> {
  const hasFastPeriods = (await client.parameter("fastPeriods")) === 1;
  return await parameterRow(client, name, hasFastPeriods);
}

async function parameterRow(client: TaskClient, name: ParameterName, isFast: boolean): Promise<ParameterRow> {
  const parameter = parameterOf(name);
  return {
    name,
    value: formatParameter(await client.parameter(name)),
    default: formatParameter(parameter.defaultValue),
    min: formatParameter(parameterMin(parameter, isFast)),
    max: formatParameter(parameter.max),
  };
}

/** The action that sets a parameter to a value such as `72h` or `150`. */
export async function parameterAction(
  client: TaskClient,
  text: { readonly name: string; readonly value: string },
): Promise<Action> {
  const isFast = (await client.parameter("fastPeriods")) === 1;
  const parsed = parseParameter(text.name, text.value, isFast);
  const advice = "The list of parameters shows each name and its bounds.";
  if (typeof parsed === "string") throw new InputError(parsed, advice);
  const { number, by } = parameterOf(parsed.name);
  if (by === "genesis") {
    throw new InputError(`${parsed.name} is fixed by the genesis`, advice, "PARAMETER_NOT_SETTABLE");
  }
  return by === "fundBps"
    ? { kind: "fundBps", bps: Number(parsed.value.value) }
    : { kind: "params.set", parameter: number, value: parsed.value };
}
