/** The devnet's financier as a company with a directory, and servers that host the web app with sign-on. */
import { ConfigSection, op } from "@touchmark/client";
import { type AsyncSigner, newKey, signerOf } from "@touchmark/client/keys";
import { Amount, DAY, Nanos } from "@touchmark/core";
import { INTEGRATIONS, planServer, startServer } from "@touchmark/integrations";
import { possessionDigest } from "@touchmark/state";
import type { TaskClient } from "@touchmark/tasks";
import { inProcessDevnet, scratchDirectory, scratchFile } from "../../../support/devnet.ts";
import { claimPorts } from "../../../support/ports.ts";
import { CLIENT_SECRET, Directory } from "./directory.ts";

const GROUPS = `{ accounts: { roles: [finance], limit: 100 }, purchasing: { roles: [buyer], limit: 20.50 }, stores: { roles: [warehouse] } }`;

export async function deviceProof(company: TaskClient, signer: AsyncSigner): Promise<Uint8Array> {
  return await signer.sign(
    possessionDigest(company.light.chain, "device", signer.publicKey, await company.me()),
  );
}

async function appointServer(company: TaskClient): Promise<AsyncSigner> {
  const [signer, until] = [signerOf(newKey()), Nanos.of(company.now() + DAY)];
  const cap = { currency: "EUR", amount: Amount.of(90_000) };
  const appoint = op("delegation.appoint", {
    roles: ["administrator", "integration"],
    administers: { roles: ["buyer", "finance", "warehouse"], peopleMax: 50, cap },
    limit: undefined,
    period: DAY,
    until,
    key: signer.publicKey,
    proof: await deviceProof(company, signer),
    keyUntil: until,
  });
  await company.submit("appoint", {}, () => appoint);
  return signer;
}

export async function companyWithDirectory() {
  const base = (await claimPorts()) + 1;
  const url = `http://127.0.0.1:${base + 1}`;
  const devnet = await inProcessDevnet("setup", "members", { TOUCHMARK_API_CORS_ORIGINS: url });
  const company = await devnet.actors.as("financier");
  const options = { ...company.options, key: await appointServer(company), for: await company.me() };
  const directory = new Directory(base, `${url}/sign-in`);
  await directory.start();
  const logged: string[] = [];
  const log = (message: string) => void logged.push(message);
  const servers: { stop(): unknown }[] = [devnet, directory];
  return {
    ...{ url, devnet, company, directory, logged },
    /** Starts a replica, and returns its address. The first one listens on `url`. */
    async serve({ config = "", groups = GROUPS } = {}): Promise<string> {
      // Each replica also takes the next port, for its private routes.
      const port = base + 1 + 2 * (servers.length - 2);
      const yaml = `port: ${port}
public-url: ${url}
history: none
${config}
web:
  sign-on:
    issuer: ${directory.url}
    client-id: touchmark
    client-secret-file: ${scratchFile("secret", CLIENT_SECRET)}
    groups: ${groups}`;
      const defaults = { nodeUrl: devnet.url, dataDirectory: scratchDirectory() };
      const plan = planServer(INTEGRATIONS, ConfigSection.parse("integrations.yaml", yaml, ""), defaults);
      servers.push(await startServer(plan, options, { info: log, warn: log }));
      return `http://127.0.0.1:${port}`;
    },
    async stop(): Promise<void> {
      for (const it of servers.toReversed()) await it.stop();
    },
  };
}
