/** Puts the validators about 20 ms apart. Each delays the packets that it sends by half of that round trip. */
import { join } from "node:path";
import { compiledProgram } from "./downloads.ts";
import type { Host } from "./host.ts";

export const ROUND_TRIP_MS = 20;
const SCRIPT = "/usr/local/bin/delay-link";

/** Installs a script that delays the network namespace in which it runs, and returns its path. */
export async function installLinkDelay({ root }: Host): Promise<string> {
  const program = await compiledProgram(join(import.meta.dirname, "delay-packets.c"));
  const script = `#!/bin/sh -e
    address=$(ip -json -4 address show eth0 | jq --raw-output '.[0].addr_info[0].local')
    nice -n -20 ${program} ${ROUND_TRIP_MS / 2}
    ip link set delay up
    ip route add default dev delay src $address table 100
    ip rule add iif lo lookup 100`;
  await root.write(SCRIPT, script, "755");
  return SCRIPT;
}

export async function delayLink(host: Host): Promise<void> {
  await host.root.run(await installLinkDelay(host));
}
