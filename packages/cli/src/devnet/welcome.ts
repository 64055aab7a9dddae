import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { passportUrl } from "@touchmark/client/light";
import type { Id } from "@touchmark/core";
import {
  apiUrl,
  type Devnet,
  foundingDomains,
  hasCatalogue,
  listedParticipants,
  type MakerServer,
  mailViewerUrl,
  partiesPath,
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
  if (root === directory || isNameTaken || existsSync(join(root, "genesis.json"))) {
    return `export TOUCHMARK_HOME=${directory}`;
  }
  networks.put(NETWORK, { nodes, genesis, home: directory });
  return networks.inUse === NETWORK ? undefined : `touchmark config network use ${NETWORK}`;
}

interface Welcome {
  /** From `saveNetwork`. */
  readonly selection: string | undefined;
  /** The unit that the demo made. */
  readonly unit: Id<"unit"> | undefined;
  readonly maker: MakerServer | undefined;
  readonly hasServers: boolean;
}

export function demoReportPath({ directory }: Devnet): string {
  return join(directory, "logs", "demo.txt");
}

/** One screen, with the pages to open and the first commands to try. */
export function printWelcome(
  { io, out }: Session,
  devnet: Devnet,
  { selection, unit, maker, hasServers }: Welcome,
): void {
  const url = webUrl(devnet, 0);
  const hasShop = foundingDomains(devnet.directory).includes("shop") && hasCatalogue(devnet);
  // A checkout has no `touchmark` on the PATH.
  const prefix = io.env["npm_package_name"] === "touchmark" ? "npx -y pnpm " : "";
  const commands = [
    ...(selection === undefined ? [] : [selection]),
    "touchmark pay balance --as cy",
    "touchmark participant list --as cy",
  ];
  out.note(
    "",
    `Open the ${hasShop ? "shop" : "web app"}: ${url}/`,
    "",
    ...(unit === undefined ? [] : [`  Passport     ${passportUrl(url, unit)}`]),
    `  Explorer     ${url}/explorer`,
    ...(hasServers
      ? [`  Test mailbox ${mailViewerUrl(devnet)}/`, `  Test bank    ${testBankUrl(devnet)}/`]
      : []),
    ...(maker === undefined
      ? []
      : [`  Mia's API    ${maker.url}/v1/openapi.json`, `  API key      ${maker.apiKey}`]),
    `  Addresses    ${partiesPath(devnet.directory)}`,
    ...(unit === undefined ? [] : [`  Demo report  ${demoReportPath(devnet)}`]),
    "",
    "In another terminal, try:",
    ...commands.map((it) => `  ${it.startsWith("touchmark") ? prefix : ""}${it}`),
    "",
    "--as chooses the participant that signs and reads, such as:",
    ...listedParticipants(devnet.validators)
      .filter((it) => it.isMain)
      .map(({ name, about }) => `  ${name.padEnd(5)}${about}`),
  );
}
