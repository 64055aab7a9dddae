import { isDeepStrictEqual } from "node:util";
import { Api } from "@touchmark/client";
import type { Witnesses } from "@touchmark/client/light";
import {
  checkNetworkFile,
  type FounderRequest,
  hasValidator,
  isJoining,
  type NetworkFile,
  networkNameOf,
  parseNetworkFile,
} from "@touchmark/tasks/internal/governance";
import { command } from "../session/command.ts";
import type { Session } from "../session/session.ts";
import { NO_WITNESSES_NOTE, WITNESS_FLAGS, type WitnessFlags, witnessesOf } from "../settings/witnesses.ts";
import { CliError, EXIT, usageError } from "../terminal/errors.ts";
import { readJson } from "../terminal/files.ts";
import { objectOf } from "../terminal/output.ts";
import { endpointOf, NodeHome } from "./node-home.ts";
import { OperatorDirectory } from "./operator-directory.ts";
import { printNetwork } from "./review.ts";
import { readTls, TLS_FLAGS, type TlsFlags } from "./tls.ts";

const FOUNDER_QUESTION =
  "Are the members and rules as agreed, and have the others confirmed this fingerprint?";
const NEWCOMER_QUESTION = "Has the sender confirmed this fingerprint, and another member the genesis digest?";

interface JoinFlags extends TlsFlags, WitnessFlags {
  readonly fingerprint?: string;
  readonly newKey?: boolean;
}

function requireFingerprint({ fingerprint }: NetworkFile, expected: string): void {
  if (expected.replaceAll(/\s/g, "").toLowerCase() === fingerprint) return;
  throw new CliError(
    "FINGERPRINT_MISMATCH",
    EXIT.unproven,
    `the file's fingerprint is ${fingerprint}, not ${expected}`,
    "Nothing was changed. If you typed all 64 digits correctly, the members have different files. Tell them.",
  );
}

async function confirm({ io }: Session, question: string): Promise<void> {
  const answer = await io.confirm(`\n${question}`);
  if (answer === true) return;
  const message = answer === false ? "the network was not accepted" : "there is no terminal to confirm on";
  const advice = "Compare the fingerprint with the other members, and pass it with --fingerprint.";
  throw new CliError("CONFIRMATION_REQUIRED", EXIT.usage, message, advice);
}

async function review(session: Session, network: NetworkFile, request: FounderRequest, flags: JoinFlags) {
  printNetwork(session, network, isJoining(request));
  if (flags.fingerprint === undefined) {
    await confirm(session, isJoining(request) ? NEWCOMER_QUESTION : FOUNDER_QUESTION);
  }
}

function backupAdvice({ path, recoveryKeyFile }: OperatorDirectory, request: FounderRequest): string[] {
  return [
    `Back up ${path} and your account key offline. Then delete ${recoveryKeyFile} from this host.`,
    isJoining(request)
      ? "To survive a theft of your account key, run `touchmark participant set-recovery-key` once you have joined."
      : "If your account key is stolen, only that recovery key can take your account back.",
  ];
}

/** A repeated command without --witness, for example to replace a lost key, keeps the saved witnesses. */
function witnessesFor(
  { networks }: Session,
  network: NetworkFile,
  request: FounderRequest,
  flags: JoinFlags,
): Witnesses | undefined {
  const saved = new Map(networks.all).get(networkNameOf(request));
  const isSameChain = isDeepStrictEqual(saved?.genesis, network.genesisJson);
  return witnessesOf(flags) ?? (isSameChain ? saved?.witnesses : undefined);
}

async function joinWithoutValidator(
  session: Session,
  network: NetworkFile,
  request: FounderRequest,
  flags: JoinFlags,
): Promise<void> {
  const nodes = (session.options.node ?? []).map((url) => new Api({ url }).url);
  if (nodes.length === 0) {
    throw usageError(
      "your request has no validator, so you need another member's node",
      "Pass its API with --node, such as --node https://node.acme.example:7702. It need not be running yet.",
    );
  }
  const witnesses = witnessesFor(session, network, request, flags);
  await review(session, network, request, flags);

  session.networks.put(request.network, { nodes, genesis: objectOf(network.genesisJson), witnesses });
  session.networks.use(request.network);
  session.out.note(
    "",
    `Saved the network ${request.network}.`,
    ...(witnesses === undefined ? NO_WITNESSES_NOTE : []),
    ...backupAdvice(new OperatorDirectory(session), request),
  );
}

async function joinNetwork(session: Session, file: string, flags: JoinFlags): Promise<void> {
  const { io, out, root } = session;
  const directory = new OperatorDirectory(session);
  const request = directory.readRequest();

  const network = parseNetworkFile(await readJson(io, file));
  if (flags.fingerprint !== undefined) requireFingerprint(network, flags.fingerprint);
  checkNetworkFile(network, request);
  if (!hasValidator(request)) return await joinWithoutValidator(session, network, request, flags);

  const tls = await readTls(io, flags, endpointOf(request).host);
  const witnesses = witnessesFor(session, network, request, flags);
  const secret = await directory.openSecret(network);
  // An operator that replaces a key has compared this file's fingerprint before, perhaps years ago.
  const wasAccepted = flags.newKey === true && directory.readNetwork()?.fingerprint === network.fingerprint;
  if (!wasAccepted) await review(session, network, request, flags);

  const plan = { network, request, secret, tls, witnesses, hasNewKey: flags.newKey === true };
  const isNew = await new NodeHome(session, directory).create(plan);
  out.note(
    "",
    isNew ? `Created the node's home in ${root}.` : `The node's home in ${root} exists, and was not changed.`,
    ...(witnesses === undefined ? NO_WITNESSES_NOTE : []),
    ...backupAdvice(directory, request),
    `Next, run: sudo touchmark node service install --home ${root}`,
    "To run the node in the foreground instead: touchmark node start",
  );
}

export const addJoinCommand = command("node setup join <file>", {
  summary: "Verify a network file or an invitation, create your node's home, and save the network",
  details:
    "If the command is interrupted, repeat it. A founder without a validator passes another member's API with --node.",
  examples: ["node setup join mint.network.json --tls-cert fullchain.pem --tls-key privkey.pem"],
  flags: [
    [
      "--fingerprint <hex>",
      "The fingerprint that the other members have confirmed. Without it, you are asked",
    ],
    ...TLS_FLAGS,
    ...WITNESS_FLAGS,
    ["--new-key", "Create a new validator key, because the node's first home is lost"],
  ],
}).onSession(joinNetwork);
