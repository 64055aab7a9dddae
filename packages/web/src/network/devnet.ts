import { InputError } from "@touchmark/client";
import { isInChannel } from "./chains.ts";
import { network } from "./network.ts";

export function isDevnet(): boolean {
  return network().devnetService !== undefined;
}

/** Calls the service of the `touchmark devnet` command. `T` is not checked, because a devnet is trusted. */
export async function callDevnet<T>(
  method: "GET" | "POST",
  path: string,
  query: Readonly<Record<string, string>> = {},
): Promise<T> {
  const url = `${network().devnetService}${path}?${new URLSearchParams(query)}`;
  const response = await fetch(url, { method }).catch(() => undefined);
  if (response === undefined) {
    throw new InputError("the devnet is not running", "Start it again with `touchmark devnet`.", "NO_DEVNET");
  }
  const json = await response.json();
  if (!response.ok) throw new InputError(String(json.error), "", "DEVNET");
  return json;
}

/** Calls a route for chips or machine keys, which each chain of the devnet has separately. */
export function callEquipment<T>(
  method: "GET" | "POST",
  path: string,
  query: Readonly<Record<string, string>> = {},
): Promise<T> {
  return callDevnet<T>(method, path, isInChannel() ? { ...query, chain: "channel" } : query);
}
