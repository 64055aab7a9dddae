/** N-512: what a member reads before it accepts a network file. */
import { GenesisDraft } from "@touchmark/client";
import { formatParameter, timeToText } from "@touchmark/client/text";
import { bytesToHex, equalBytes, portableHasher } from "@touchmark/core";
import { catalog, genesisDigest, isPrivateChain } from "@touchmark/state";
import { type NetworkFile, parseNetworkFile } from "@touchmark/tasks/internal/governance";
import { foundingGaps, printGaps } from "../node/trade-gaps.ts";
import { command } from "../session/command.ts";
import type { Session } from "../session/session.ts";
import { readJson } from "../terminal/files.ts";

const NONE = "-";

function membersOf({ genesis: { body }, peers }: NetworkFile) {
  const addressesOf = (key: Uint8Array | undefined) =>
    peers.find((it) => key !== undefined && equalBytes(it.key, key))?.addresses.join(" ");
  const founders = body.participants
    .filter((it) => !equalBytes(it.key, body.fund))
    .map(({ key, name, country, roles }) => ({
      name,
      country,
      roles: roles.join(" ") || NONE,
      address: addressesOf(body.validators.find((it) => equalBytes(it.participant, key))?.key) ?? NONE,
    }));
  const later = peers
    .filter(({ key }) => !body.validators.some((it) => equalBytes(it.key, key)))
    .map(({ key }) => ({ name: bytesToHex(key), country: NONE, roles: NONE, address: addressesOf(key) }));
  return [...founders, ...later];
}

/** An invitation is for a running network, whose genesis no longer shows what it lacks. */
function isInvitation({ genesis: { body }, envelopes }: NetworkFile): boolean {
  const founders = body.validators.flatMap((it) => (it.encryptionKey ? [it.encryptionKey] : []));
  return envelopes.some(({ recipient }) => !founders.some((it) => equalBytes(it, recipient)));
}

export function printNetwork(
  { out, isJson }: Session,
  network: NetworkFile,
  isRunning = isInvitation(network),
): void {
  const { chainId, fingerprint, genesis } = network;
  const { body } = genesis;

  const nameOf = (key: Uint8Array) => body.participants.find((it) => equalBytes(it.key, key))?.name;
  const currencies = body.currencies.map(
    (it) =>
      `${it.code} with ${it.decimals} decimals, issued by ${nameOf(it.issuer)}, attested by ${nameOf(it.attestor)}`,
  );
  const parameters = body.parameters.map(
    ({ number, value }) => `${catalog.parameterLabel(number)} = ${formatParameter(value.value)}`,
  );
  const members = membersOf(network);
  const gaps = isRunning ? undefined : foundingGaps(GenesisDraft.parse(network.genesisJson));

  if (!isJson) out.list(["name", "country", "roles", "address"], members, "");
  if (gaps !== undefined) printGaps(out, gaps);
  out.note("");
  out.record({
    members: isJson ? members : undefined,
    gaps: isJson ? gaps : undefined,
    validators: body.validators.length,
    ledger: isPrivateChain(body) ? "private" : "PUBLIC: anyone can read every record",
    currencies: currencies.length > 0 || isJson ? currencies : "none",
    parameters: parameters.length > 0 || isJson ? parameters : "the defaults",
    domains: isJson ? body.domains : body.domains.join(", ") || "only the required ones",
    ledgerVersion: body.ledgerVersion,
    genesisTime: timeToText(body.time),
    chainId,
    // The author of a genesis can make a second one with the same chain id, and each invitation has its own fingerprint.
    genesisDigest: bytesToHex(genesisDigest({ hasher: portableHasher }, body)),
    fingerprint,
  });
}

export const addShowCommand = command("node setup show <file>", {
  summary: "Show the members, rules and fingerprint of a network file or an invitation",
  examples: ["node setup show mint.network.json"],
}).onSession(async (session, file: string) => {
  printNetwork(session, parseNetworkFile(await readJson(session.io, file)));
});
