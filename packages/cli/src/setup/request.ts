import { existsSync } from "node:fs";
import { newKey } from "@touchmark/client/keys";
import { peerAddressOf } from "@touchmark/client/native";
import { bytesToHex, type Signer } from "@touchmark/core";
import { parseRole } from "@touchmark/tasks/internal";
import {
  checkOperatorDetails,
  isJoining,
  signFounderRequest,
  signOperatorRequest,
} from "@touchmark/tasks/internal/governance";
import { command } from "../session/command.ts";
import type { NewKeyFlags } from "../session/new-keys.ts";
import { checkHost, PORT_BASE_FLAG, PORTS, parsePortBase } from "../session/node-address.ts";
import type { Session } from "../session/session.ts";
import { usageError } from "../terminal/errors.ts";
import { writeJson } from "../terminal/files.ts";
import { collect, requiredOption } from "../terminal/flags.ts";
import { OperatorDirectory } from "./operator-directory.ts";

const STEM_CHARS_MAX = 48;

interface RequestFlags extends NewKeyFlags {
  readonly name: string;
  readonly country: string;
  readonly legalId: string;
  readonly host?: string;
  readonly validator: boolean;
  readonly portBase: string;
  readonly role?: readonly string[];
  readonly issues?: readonly string[];
  readonly attests?: readonly string[];
  readonly as?: string;
}

/** An organisation's name, in a form that is safe as the name of a key or a file. */
export function fileStemOf(name: string): string {
  const words = name.toLowerCase().match(/[a-z0-9]+/g) ?? ["operator"];
  return words.join("-").slice(0, STEM_CHARS_MAX);
}

function detailsOf(network: string, flags: RequestFlags) {
  const { name, country, legalId, host } = flags;
  if (flags.validator === (host === undefined)) {
    throw usageError(
      "a request needs either --host or --no-validator",
      "Pass your validator's host name with --host, or --no-validator if you will run no node.",
    );
  }
  if (host !== undefined) checkHost(host);

  const issues = [...new Set(flags.issues)];
  const attests = [...new Set(flags.attests)];
  const offices = [...issues.map(() => "issuer"), ...attests.map(() => "attestor")];
  const roles = [...new Set([...(flags.role ?? []), ...offices].map(parseRole))];
  const address = host && peerAddressOf(host, parsePortBase(flags.portBase) + PORTS.p2p);
  return checkOperatorDetails({ network, name, country, legalId, roles, issues, attests, address });
}

async function request(session: Session, network: string, flags: RequestFlags): Promise<void> {
  const { keys, out } = session;
  const directory = new OperatorDirectory(session);
  const { address, ...details } = detailsOf(network, flags);
  const { requestFile, validatorKeyFile, recoveryKeyFile } = directory;

  if (existsSync(directory.networkFile)) {
    throw usageError(
      `${session.root} is already set up for a network`,
      "Use another --home for another network, or for a new request.",
    );
  }
  // A second recovery key would make the copy that is kept offline useless.
  if (existsSync(requestFile) && !existsSync(recoveryKeyFile)) {
    throw usageError(`${recoveryKeyFile} is missing`, "Put the file back, and repeat the command.");
  }

  const openOrCreate = async (path: string, label: string): Promise<Signer> => {
    const isPlain = flags.insecurePlainKeys === true;
    if (!existsSync(path)) await keys.writeFile(path, newKey(), { isPlain }, label);
    return await keys.validatorSigner(path, label);
  };

  const stem = fileStemOf(details.name);
  const account = await openOrCreate(keys.path(flags.as ?? stem), "your account key");
  const recovery = await openOrCreate(recoveryKeyFile, "the recovery key");
  // One offline key recovers both the account (I-6) and the validator (K-1).
  // `operator.add` sets none for the account.
  const accountKeys = { account, accountRecovery: isJoining(details) ? undefined : recovery };
  const nodeKeys = async () => ({
    validator: await openOrCreate(validatorKeyFile, "the validator key"),
    recovery,
    encryptionKey: (await keys.custodianKey(validatorKeyFile)).publicKey,
  });

  const json =
    address === undefined
      ? signFounderRequest(details, accountKeys)
      : signOperatorRequest({ ...details, address }, { ...accountKeys, ...(await nodeKeys()) });
  const file = `${stem}.request.json`;
  writeJson(requestFile, json);
  writeJson(file, json);

  out.record({ file, address, accountKey: bytesToHex(account.publicKey) });
  const nodeFlag = address === undefined ? " --node URL" : "";
  out.note(
    "",
    isJoining(details)
      ? `Send ${file} to the members. It holds no secret. Confirm the account key to them by phone.`
      : `Send ${file} to the member that combines the requests. It holds no secret.`,
    `When you get the ${isJoining(details) ? "invitation" : "network file"}, run: touchmark node setup join FILE${nodeFlag}`,
  );
}

export const addRequestCommand = command("node setup request <network>", {
  summary:
    "Create your organisation's keys, and a public request to found a network or to operate a validator",
  details:
    "A new network needs a currency's issuer and attestor, a registrar, a sealIssuer and two arbiters among its founders. To change the request, repeat the command. It keeps the keys.",
  argument: "The name of a new network, or the chain id of a running one",
  examples: [
    'node setup request mint --name Acme --country DE --legal-id "HRB 1234" --host node.acme.example --issues EUR',
  ],
  flags: [
    requiredOption("--name <name>", "Your organisation's name"),
    requiredOption("--country <code>", "ISO country code, such as DE"),
    requiredOption("--legal-id <number>", "Your number in the commercial register"),
    ["--host <host>", "Host name or IP address at which the other validators reach yours"],
    ["--no-validator", "Be a founder without running a node, for example as an arbiter"],
    PORT_BASE_FLAG,
    ["--role <role>", "Role in a new network, such as registrar (repeatable)", collect],
    ["--issues <currency>", "Currency that you issue in a new network (repeatable)", collect],
    ["--attests <currency>", "Currency whose reserves you attest in a new network (repeatable)", collect],
    ["--as <key>", "Name of the account key to use or create (default: from --name)"],
    ["--insecure-plain-keys", "Store the new keys unencrypted"],
  ],
}).onSession(request);
