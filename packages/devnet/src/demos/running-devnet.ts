/** Access to a devnet that another process runs, through its `DevnetService`. */
import type { NodeHost } from "@touchmark/client/native";
import { propertiesOf } from "@touchmark/core";
import { Actors } from "../actors.ts";
import { DevnetChannel } from "../channel.ts";
import { type Devnet, serviceUrl } from "../devnet-home.ts";
import { DevnetError } from "../errors.ts";
import type { Demo } from "./demo.ts";

/** An unrelated program on the service's port may never respond. */
const STATUS_TIMEOUT_MS = 30_000;

async function request(devnet: Devnet, method: string, path: string, signal: AbortSignal): Promise<unknown> {
  const origin = serviceUrl(devnet);
  const failure = (reason: unknown) =>
    new DevnetError(
      "DEMO_FAILED",
      `the running devnet failed: ${reason}`,
      "Restart it with the same --demo.",
    );
  const response = await fetch(origin + path, { method, headers: { origin }, signal }).catch(() => undefined);
  if (response === undefined) throw failure("it does not respond");
  const json: unknown = await response.json();
  if (!response.ok) throw failure(propertiesOf(json)["error"]);
  return json;
}

export async function devnetStatus(
  host: NodeHost,
  devnet: Devnet,
): Promise<"stopped" | "starting" | "ready"> {
  const signal = AbortSignal.any([host.interrupted, AbortSignal.timeout(STATUS_TIMEOUT_MS)]);
  const status = await request(devnet, "GET", "/status", signal).catch(() => undefined);
  const { chainId, isReady } = propertiesOf(status);
  if (chainId !== devnet.chainId) return "stopped";
  return isReady === true ? "ready" : "starting";
}

/** The other process starts the servers and the channel, so that they keep running after the demo. */
export function connectToDevnet(host: NodeHost, devnet: Devnet): Omit<Demo, "apis" | "out"> {
  const actors = new Actors(devnet, host.interrupted);
  const channel = new DevnetChannel(host, actors);
  const post = async (path: string): Promise<void> => {
    await request(devnet, "POST", path, host.interrupted);
  };
  return {
    actors,
    servers: { start: () => post("/servers/start") },
    channel: {
      get id() {
        return channel.id;
      },
      start: () => post("/channel/start").then(() => channel.actors()),
    },
  };
}
