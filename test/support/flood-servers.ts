/** The integration servers that `pnpm bench flood` floods. The devnet runs those of the registrar and the issuer. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { existingDevnet, servicePort } from "@touchmark/devnet";
import { INTEGRATIONS } from "@touchmark/integrations";
import type { WorldDevnet } from "./access-world.ts";
import { TOUCHMARK } from "./devnet-process.ts";
import { COMPANY, COMPANY_CONFIG, type ServerName } from "./flood-integration-requests.ts";
import { claimPorts } from "./ports.ts";

interface FloodServer {
  /** The private port, which serves all routes. */
  readonly url: string;
  /** The values of the Authorization header. */
  readonly attackerKey: string;
  readonly honestKey: string;
  hasExited(): boolean;
}

async function keysOf(devnet: WorldDevnet, flags: string) {
  const create = async (name: string, scopes: readonly string[]) => {
    const line = `integrations key create ${name} ${scopes.map((it) => `--scope ${it}`).join(" ")} ${flags}`;
    return `Bearer ${(await devnet.attempt(line)).out.trim()}`;
  };
  const all = INTEGRATIONS.flatMap((it) => Object.keys(it.scopes));
  return { attackerKey: await create("attacker", all), honestKey: await create("erp", ["tasks:read"]) };
}

export async function startFloodServers(devnet: WorldDevnet) {
  const [config, port] = [join(devnet.home, "flood.yaml"), (await claimPorts()) + 1];
  const settings = Object.entries({ port, "private-port": port + 1, data: "flood", ...COMPANY_CONFIG });
  writeFileSync(config, settings.map(([key, value]) => `${key}: ${JSON.stringify(value)}\n`).join(""));
  const flags = `--as ${COMPANY} --config ${config}`;
  await devnet.attempt(`integrations init --limit 5000 --yes ${flags}`);
  const keys = await keysOf(devnet, flags);
  // If one of these servers exits, the whole devnet exits with it.
  const ofDevnet = async (service: "registrarPrivate" | "issuerPrivate", name: string) => ({
    url: `http://127.0.0.1:${servicePort(existingDevnet(devnet.home), service)}`,
    ...(await keysOf(devnet, `--as ${name}`)),
    hasExited: () => false,
  });
  const [registrar, issuer] = [
    await ofDevnet("registrarPrivate", "registrar"),
    await ofDevnet("issuerPrivate", "bank"),
  ];
  const child = spawn(process.execPath, [TOUCHMARK, "integrations", "serve", ...flags.split(" ")], {
    stdio: ["ignore", "pipe", "inherit"],
    env: { ...process.env, TOUCHMARK_HOME: devnet.home, TOUCHMARK_NODE: devnet.url },
  });
  const ended = once(child, "close");
  await new Promise<void>((resolve, reject) => {
    child.stdout.on("data", (text: Buffer) => text.includes("Press Ctrl-C") && resolve());
    void ended.then(() => reject(new Error("the integration server exited")));
  });
  const hasExited = () => child.exitCode !== null || child.signalCode !== null;
  const company = { url: `http://127.0.0.1:${port + 1}`, ...keys, hasExited };
  const running: Readonly<Record<ServerName, FloodServer>> = { company, registrar, issuer };
  return { running, stop: () => (child.kill("SIGINT") ? ended : Promise.resolve()) };
}
