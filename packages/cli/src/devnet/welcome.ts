import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { passportUrl } from "@touchmark/client/light";
import type { Id } from "@touchmark/core";
import {
  apiUrl,
  type Devnet,
  listedParticipants,
  mailViewerUrl,
  testBankUrl,
  webUrl,
} from "@touchmark/devnet";
import { Networks } from "../session/networks.ts";
import type { Session } from "../session/session.ts";
import { objectOf } from "../terminal/output.ts";

const NETWORK = "devnet";

/**
 * Saves the devnet as a network, so that other commands need no flags. It never displaces the user's own
 * network. Returns the shell command that selects the devnet, if one is needed.
 */
export function saveNetwork({ root, networks }: Session, devnet: Devnet): string | undefined {
  const { directory } = devnet;
  const nodes = Array.from({ length: devnet.validators }, (_, index) => apiUrl(devnet, index));
  const genesis = objectOf(JSON.parse(readFileSync(join(directory, "genesis.json"), "utf8")));
  new Networks(directory).put(NETWORK, { nodes, genesis });
  const isNameTaken = networks.all.some(([name, { home }]) => name === NETWORK && home !== directory);
  if (root === directory || isNameTaken || existsSync(join(root, "genesis.json")))
    return `export TOUCHMARK_HOME=${directory}`;
  networks.put(NETWORK, { nodes, genesis, home: directory });
  return networks.inUse === NETWORK ? undefined : `touchmark network use ${NETWORK}`;
}

interface Welcome {
  /** From `saveNetwork`. */
  readonly selection: string | undefined;
  /** The unit that the demo made. */
  readonly unit: Id<"unit"> | undefined;
  readonly hasServers: boolean;
}

/** Lists the participants, the first commands to try and the pages to open. */
export function printWelcome(
  { out }: Session,
  devnet: Devnet,
  { selection, unit, hasServers }: Welcome,
): void {
  const url = webUrl(devnet, 0);
  out.note(
    "",
    "Participants. Act as one of them with --as NAME:",
    ...listedParticipants(devnet.validators).map(({ name, about }) => `  ${name.padEnd(12)}${about}`),
    "",
    "In another terminal, try:",
    ...(selection === undefined ? [] : [`  ${selection}`]),
    "  touchmark pay balance --as cy",
    "",
    "To run a follower:",
    "  touchmark devnet follow",
    "",
    "In a browser, open:",
    `  Marketplace  ${url}/`,
    ...(unit === undefined ? [] : [`  Passport     ${passportUrl(url, unit)}`]),
    `  Explorer     ${url}/explorer`,
    ...(hasServers
      ? [`  Test mailbox ${mailViewerUrl(devnet)}/`, `  Test bank    ${testBankUrl(devnet)}/`]
      : []),
  );
  if (devnet.access === "members")
    out.note("", "Private records need sign-in: pass --as NAME when you read.");
}
