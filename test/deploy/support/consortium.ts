/** Founds and uses the network `mint` with the commands of docs/guide/validator.md. */
import { expect } from "vitest";
import { guideCommand } from "./guides.ts";
import type { Host } from "./host.ts";
import type { Shell, Variables } from "./shell.ts";
import type { Site } from "./site.ts";

const GUIDE = "docs/guide/validator.md";
export const GENESIS_FILE = "~/.touchmark/operator/genesis.json";
/** The guide's founders. acme issues the currency, and bolt attests its reserves. */
const ROLES = {
  acme: "--issues EUR --role standards",
  bolt: "--attests EUR --role arbiter --role sealIssuer",
  cast: "--role registrar --role sealVerifier",
  dome: "--role registrar --role arbiter --role certifier",
};

interface FounderPlan {
  readonly name: keyof typeof ROLES;
  /** The name under which the other validators reach the founder's node. Without it, the founder runs none. */
  readonly nodeHost?: string;
  /** Whether the node serves its API over TLS under that name. */
  readonly hasTls?: boolean;
  /** The validity of its first certificate. */
  readonly certificateDays?: number;
}

export interface Member {
  readonly name: string;
  /** The member's operator, whose home has passphrase.txt. */
  readonly shell: Shell;
}

export type Founder = Member & FounderPlan;

export function nodeUrl(nodeHost: string | undefined): string {
  return `https://${nodeHost}:7702`;
}

/** Adds a user with the variables that the guides' commands need. */
export async function addMember(host: Host, name: string, variables: Variables = {}): Promise<Member> {
  const passphrase = `insecure test passphrase of ${name}`;
  const user = await host.addUser(name);
  await user.write("passphrase.txt", passphrase, "600");

  const identity = {
    ORG: name,
    LEGAL_ID: `HRB ${name}`,
    // Most parts run too few nodes for a quorum of witnesses.
    WITNESSES: "",
    TOUCHMARK_AS: name,
    TOUCHMARK_PASSPHRASE: passphrase,
  };
  return { name, shell: user.with({ ...identity, ...variables }) };
}

export async function addFounder(host: Host, plan: FounderPlan): Promise<Founder> {
  const { name, nodeHost = "" } = plan;
  const { shell } = await addMember(host, name, { ROLES: ROLES[name], HOST: nodeHost });
  return { ...plan, shell };
}

function requestCommand({ nodeHost }: Founder): string {
  const command = guideCommand(GUIDE, "setup request mint --name $ORG");
  return nodeHost === undefined ? command.replace("--host $HOST", "--no-validator") : command;
}

async function join(site: Site, founder: Founder, fingerprint: string): Promise<void> {
  const { shell, nodeHost, hasTls, certificateDays } = founder;
  const withTls = guideCommand(GUIDE, "setup join mint.network.json --tls-cert");
  if (nodeHost === undefined) {
    await shell.run(
      `${guideCommand(GUIDE, "setup join mint.network.json --node")} --fingerprint ${fingerprint}`,
    );
  } else if (hasTls) {
    await site.authority.issue([nodeHost], shell, ".", certificateDays);
    await shell.run(`${withTls} --fingerprint ${fingerprint}`);
  } else {
    await shell.run(`${withTls.replace(/ --tls-.*/, "")} --fingerprint ${fingerprint}`);
  }
}

/** Steps 1 to 3, which start no node. A founder without a node needs the variable NODE. Returns the chain id. */
export async function foundNetwork(
  site: Site,
  founders: readonly [Founder, ...Founder[]],
  combineFlags = "",
): Promise<string> {
  const [{ shell: combiner }] = founders;
  for (const founder of founders) {
    const file = `${founder.name}.request.json`;
    await founder.shell.run(requestCommand(founder));
    await founder.shell.send(file, combiner, file);
  }

  const hasEveryOffice = founders.length === Object.keys(ROLES).length;
  const combine = `${guideCommand(GUIDE, "setup combine")} ${combineFlags}`;
  const report = await combiner.run(hasEveryOffice ? combine : `${combine} --allow-incomplete`);
  const field = (name: string) => new RegExp(`^${name} +(.+)`, "m").exec(report)?.[1] ?? "";

  for (const founder of founders) {
    await combiner.send("mint.network.json", founder.shell, "mint.network.json");
    await join(site, founder, `"${field("fingerprint")}"`);
  }
  return field("chainId");
}

/** `--yes` does not accept terms that another party sets. Returns the flag that the error asks for. */
export function termsFlagIn(error: string): string | undefined {
  return /--accept-terms [0-9a-f]{64}/.exec(error)?.[0];
}

/** Step 6, after which acme can mint. */
export async function attestReserves({ shell }: Founder): Promise<void> {
  await shell.write("reserves.pdf", "The bank's statement");
  await shell.run(guideCommand(GUIDE, "pay currency attest"));
}

/** Reads the output of `touchmark pay balance`, which omits an empty balance. */
export function eurosIn(balances: string): number {
  return Number(/^EUR\b.*?(\d+\.\d\d)/m.exec(balances)?.[1] ?? 0);
}

/** Mints one euro, and checks that the recipient's node shows it exactly once. */
export async function expectPayment(issuer: Founder, recipient: Founder): Promise<void> {
  const balance = async () => eurosIn(await recipient.shell.run("touchmark pay balance"));
  const before = await balance();
  await issuer.shell.run(`touchmark pay currency mint ${recipient.name} 1 EUR --yes`);
  await expect.poll(balance).toBe(before + 1);
}

/** Appoints the integration server that wrote `request`, and returns the endorsement for its settings. */
export async function appointServer({ name, shell }: Founder, request: string): Promise<string> {
  await shell.write("server.json", request);
  const command = guideCommand("docs/guide/integrations/README.md", "appoint-server").replace("mia", name);
  const { endorsement } = await shell.json<{ endorsement: string }>(`${command} --yes --json`);
  return endorsement;
}

/** Runs a command line that ends in `node doctor`. Warnings pass, because a busy computer causes some. */
export async function expectNoCriticalFinding(shell: Shell, doctor: string): Promise<void> {
  const { stdout } = await shell.attempt(`${doctor} --json`);
  const { status, results }: { status: string; results: readonly { status: string }[] } = JSON.parse(stdout);
  expect(results.filter((it) => it.status === "critical")).toEqual([]);
  expect(["ok", "warning"]).toContain(status);
}
