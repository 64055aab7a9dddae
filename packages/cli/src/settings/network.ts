import { Api } from "@touchmark/client";
import { LightClient, trustGenesis, trustState } from "@touchmark/client/light";
import { NATIVE_CRYPTO } from "@touchmark/client/native";
import { timeToText } from "@touchmark/client/text";
import { bytesToHex, hexToBytes, Nanos, toJson } from "@touchmark/core";
import { genesisFormatMismatch } from "@touchmark/state";
import type { Command } from "commander";
import { command, commands } from "../session/command.ts";
import type { GlobalOptions, Session } from "../session/session.ts";
import { usageError } from "../terminal/errors.ts";
import { readJson } from "../terminal/files.ts";
import { isObject, objectOf } from "../terminal/output.ts";
import { NO_WITNESSES_NOTE, WITNESS_FLAGS, type WitnessFlags, witnessesOf } from "./witnesses.ts";

interface AddFlags extends WitnessFlags {
  readonly unverified?: boolean;
}

const TRUST_DETAILS = `The CLI trusts the newest validator set that it has verified, and renews that trust whenever it reads the chain.
After 30 days without a read (the genesis can set another period), it needs the network's witnesses or a fingerprint.
Get the fingerprint from a validator's operator, who runs this command without an argument. Never take it from the node that you query.`;

interface TrustFlags {
  readonly ownNode?: boolean;
}

function parseFingerprint(text: string): Uint8Array {
  const fingerprint = /^[0-9a-f]{64}$/i.test(text) ? hexToBytes(text.toLowerCase()) : undefined;
  if (fingerprint !== undefined) return fingerprint;
  throw usageError(`invalid fingerprint ${text}`, "A fingerprint has 64 hex digits.");
}

async function trustNetwork(session: Session, text: string | undefined, flags: TrustFlags): Promise<void> {
  // Only the first node can be the user's own.
  const api = flags.ownNode === true ? session.firstApi : session.api;
  const light = new LightClient(api, await session.requireTrusted(), NATIVE_CRYPTO);
  if (text !== undefined) {
    await light.acceptCheckpoint(parseFingerprint(text));
    return printTrust(session, light, "trusted");
  }
  if (flags.ownNode === true) {
    const claimed = await light.claimedFingerprint();
    await light.acceptCheckpoint(claimed);
  }
  await light.readHead().catch((error: unknown) => {
    printTrust(session, light, "not verified");
    throw error;
  });
  printTrust(session, light, "trusted");
}

function printTrust(session: Session, light: LightClient, status: "trusted" | "not verified"): void {
  const { chainId, epoch, validators, expiry, witnesses, store } = light.trusted;
  const state = store?.load();
  const conflict = state?.conflict && objectOf(toJson(trustState, state))["conflict"];
  session.out.record({
    chainId,
    status,
    // A user who copied an unverified fingerprint into this command could trust retired keys.
    fingerprint: status === "trusted" ? bytesToHex(light.fingerprint) : undefined,
    epoch,
    validators: validators.length,
    expiresAt: expiry && timeToText(Nanos.of(expiry.confirmedAt + expiry.period)),
    witnesses: session.isJson
      ? witnesses
      : witnesses && `${witnesses.quorum} of ${witnesses.urls.join(", ")}`,
    conflict: session.isJson ? conflict : undefined,
  });
}

const addCommand = command("config network add <name>", {
  summary: "Save a network's nodes (--node) and genesis (--trust) under a name",
  examples: ["config network add mint --node http://10.0.0.1:7702 --trust genesis.json"],
  flags: [
    ["--unverified", "Save the network without a genesis, and so believe whatever its nodes report"],
    ...WITNESS_FLAGS,
  ],
}).onSession(async (session, name: string, { unverified, ...flags }: AddFlags, self: Command) => {
  const { node = [], trust } = self.optsWithGlobals<GlobalOptions>();
  if (node.length === 0) throw usageError("no nodes given", "Pass at least one --node URL.");
  if (trust === undefined && unverified !== true) {
    const advice = "Pass the genesis file from a validator with --trust GENESIS, or pass --unverified.";
    throw usageError("no genesis given, so the nodes' responses could not be verified", advice);
  }

  const nodes = node.map((url) => new Api({ url }).url);
  const genesis = trust === undefined ? undefined : await readJson(session.io, trust);
  const chainId = genesis === undefined ? undefined : trustGenesis(genesis, NATIVE_CRYPTO).chainId;
  const witnesses = witnessesOf(flags);

  session.networks.put(name, { nodes, genesis: isObject(genesis) ? genesis : undefined, witnesses });
  session.out.record({ name, nodes: session.out.items(nodes, " "), chainId });
  if (genesis !== undefined && witnesses === undefined) session.out.note("", ...NO_WITNESSES_NOTE);
});

const trustCommand = command("config network trust [fingerprint]", {
  summary: "Show which validators are trusted, or trust those with this fingerprint",
  details: TRUST_DETAILS,
  examples: ["config network trust"],
  flags: [
    ["--own-node", "Trust the validators that the node reports. Use it only for a node that you run"],
    ["--as <name>", "Key to sign in with, which a channel's node requires"],
  ],
}).onSession((session, text: string | undefined, flags: TrustFlags) => trustNetwork(session, text, flags));

/** A network that another version saved must not hide the others. */
function listedChainId(genesis: unknown): string {
  return genesisFormatMismatch(genesis) === undefined
    ? trustGenesis(genesis, NATIVE_CRYPTO).chainId
    : "unsupported format";
}

const listCommand = command("config network list", {
  summary: "List saved networks; * marks the current one",
  examples: ["config network list"],
  csv: true,
}).onSession(({ networks, out, isJson }) => {
  const { inUse } = networks;
  const markOf = (name: string) => (name === inUse ? "*" : "");
  const rows = networks.all.map(([name, { nodes, genesis }]) => ({
    inUse: isJson ? name === inUse : markOf(name),
    name,
    chainId: genesis === undefined ? "" : listedChainId(genesis),
    nodes: out.items(nodes, " "),
  }));
  out.list(
    ["inUse", "name", "chainId", "nodes"],
    rows,
    "No networks yet. Save one with `touchmark config network add`.",
  );
});

const useCommand = command("config network use <name>", {
  summary: "Select the current network",
  examples: ["config network use mint"],
}).onSession(({ networks, out }, name: string) => {
  networks.use(name);
  out.record({ inUse: name });
});

const removeCommand = command("config network remove <name>", {
  summary: "Remove a saved network",
  examples: ["config network remove mint"],
}).onSession(({ networks, out }, name: string) => {
  networks.remove(name);
  out.record({ removed: name });
});

/** Commands that manage named networks. */
export const addNetworkCommands = commands(addCommand, trustCommand, listCommand, useCommand, removeCommand);
