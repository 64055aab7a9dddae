import { existsSync, readFileSync } from "node:fs";
import {
  channelGenesisOf,
  type DraftPlan,
  defaultGenesisTime,
  GenesisDraft,
  genesisParameter,
} from "@touchmark/client";
import { newLedgerSecret } from "@touchmark/client/keys";
import { writeDurably } from "@touchmark/client/native";
import { timeFromText } from "@touchmark/client/text";
import {
  bytesToHex,
  fromJson,
  hexToBytes,
  idToText,
  isRejection,
  portableHasher,
  toDigest,
} from "@touchmark/core";
import { chainName, ledgerSecretToText, ROLES } from "@touchmark/state";
import { parseRole } from "@touchmark/tasks/internal";
import { Option } from "commander";
import { command, commands } from "../session/command.ts";
import type { Session } from "../session/session.ts";
import { notFoundError, usageError } from "../terminal/errors.ts";
import { readJson, writeJson } from "../terminal/files.ts";
import { collect, type Flag, requiredOption } from "../terminal/flags.ts";
import { chooseDomains, DOMAINS_FLAG } from "./domains-flag.ts";
import { foundingGaps, printGaps } from "./trade-gaps.ts";

/** N-120: commands that build a genesis entry by entry, for scripts. Organisations use `node setup` (N-510). */

const KEY_BYTES = 32;
const DIGEST_BYTES = 32;
const CURRENCY = /^([A-Z0-9.-]{1,12}):(\d)$/;

async function readDraft(session: Session, file: string): Promise<GenesisDraft> {
  return GenesisDraft.parse(await readJson(session.io, file));
}

function channelDraft({ channel, channels }: Session): GenesisDraft {
  if (channel === undefined) throw usageError("no genesis given", "Pass a genesis file, or --channel NAME.");
  return GenesisDraft.parse(channels.get(channel).genesis);
}

/** The name of a key in the local key store, or undefined if only the public key is known. */
type KeyName = string | undefined;

/** Resolves a local key name or a public key in hex. */
async function resolveKey({ keys }: Session, text: string): Promise<{ key: Uint8Array; localName: KeyName }> {
  const bytes = hexToBytes(text);
  if (bytes?.length === KEY_BYTES) return { key: bytes, localName: undefined };
  return { key: hexToBytes(await keys.publicKey(text)) ?? new Uint8Array(), localName: text };
}

/** Only the digest of the legal document goes into the genesis. The document stays private. */
function legalDigestOf(text: string): ReturnType<typeof portableHasher.sha256> {
  const digest = hexToBytes(text);
  if (digest?.length === DIGEST_BYTES) return toDigest(digest);
  if (!existsSync(text)) throw usageError(`invalid --legal ${text}`, "Pass a file, or its SHA-256 in hex.");
  return portableHasher.sha256(Uint8Array.from(readFileSync(text)));
}

const PUBLIC_NOTE = "The chain is public: it has no ledger secret, and its nodes need `--api-access public`.";
const SECRET_NOTE =
  "The chain has a ledger secret. Every node needs it for `touchmark node init --ledger-secret`.";

/** N-145: tells the operator how to handle the new secret. */
function secretNotes(secretFile: string): readonly string[] {
  return [
    `Created ${secretFile}, the ledger secret. Keep a copy: no node can start without it.`,
    "Send it only to node operators, and only encrypted. Never publish it with the genesis.",
    `Each operator passes it to \`touchmark node init --ledger-secret ${secretFile}\`.`,
  ];
}

function domainsNote({ domains }: GenesisDraft): string {
  return `Optional domains: ${domains.join(", ") || "none"}.`;
}

export const GENESIS_FLAGS: readonly Flag[] = [
  ["--currency <code:decimals>", "Initial currency, such as EUR:2 (repeatable)", collect],
  DOMAINS_FLAG,
  ["--time <time>", "Genesis time, such as 2027-01-31T12:00:00Z or +30m (default: a minute ago)"],
  ["--parameter <name=value>", "Override a ledger parameter (repeatable)", collect],
  ["--fast-periods", "Allow waiting periods as short as one second. For test chains only"],
  ["--public", "Create no ledger secret. Nodes then cannot restrict who reads the ledger"],
];

export async function draftPlanOf(session: Session, name: string, options: GenesisFlags): Promise<DraftPlan> {
  if (isRejection(fromJson(chainName, name))) {
    throw usageError(
      `invalid chain name ${JSON.stringify(name)}`,
      "Use 3 to 32 lowercase letters, digits and hyphens. Start with a letter, and do not end with a hyphen.",
    );
  }
  const time = options.time === undefined ? defaultGenesisTime() : timeFromText(options.time, Date.now());
  if (time === undefined) {
    throw usageError(`invalid --time ${options.time}`, "Use 2027-01-31T12:00:00Z or +30m.");
  }
  const isFast = options.fastPeriods === true;
  return {
    name,
    time,
    secret: options.public === true ? undefined : newLedgerSecret(),
    currencies: (options.currency ?? []).map(parseCurrency),
    parameters: [...(isFast ? ["fastPeriods=1"] : []), ...(options.parameter ?? [])].map((pair) => {
      const at = pair.indexOf("=");
      return genesisParameter(pair.slice(0, Math.max(at, 0)), pair.slice(at + 1), isFast);
    }),
    // The question comes last, so that an invalid flag does not waste the answer.
    domains: await chooseDomains(session, options.domains),
  };
}

const createCommand = command("node genesis create <file>", {
  summary: "Create a draft genesis file and the chain's ledger secret",
  examples: ["node genesis create genesis.json --name mint --currency EUR:2 --domains factory"],
  flags: [
    requiredOption("--name <name>", "Chain name: lowercase letters, digits and hyphens"),
    ...GENESIS_FLAGS,
  ],
}).onSession(async (session, file: string, options: GenesisFlags & { readonly name: string }) => {
  const secretFile = `${file.replace(/\.json$/, "")}.secret`;
  const existing = (options.public === true ? [file] : [file, secretFile]).find((it) => existsSync(it));
  if (existing !== undefined) throw usageError(`${existing} already exists`, "Choose another file name.");

  const plan = await draftPlanOf(session, options.name, options);
  const { secret } = plan;
  const draft = GenesisDraft.create(plan);

  // The secret is written first: a genesis whose secret is lost can never start.
  if (secret !== undefined) writeDurably(secretFile, ledgerSecretToText(secret));
  writeJson(file, draft.json);
  session.out.note(
    `Created ${file}.`,
    domainsNote(draft),
    ...(secret === undefined ? [PUBLIC_NOTE] : secretNotes(secretFile)),
    "Next, run `touchmark node genesis add-participant`.",
  );
});

export interface GenesisFlags {
  readonly currency?: readonly string[];
  readonly domains?: readonly string[];
  readonly time?: string;
  readonly parameter?: readonly string[];
  readonly fastPeriods?: true;
  readonly public?: true;
}

function parseCurrency(text: string) {
  const [, code, decimals] = CURRENCY.exec(text) ?? [];
  if (code !== undefined) return { code, decimals: Number(decimals) };
  throw usageError(`invalid --currency ${text}`, "Use CODE:DECIMALS, such as EUR:2.");
}

interface ParticipantOptions {
  readonly as: string;
  readonly name: string;
  readonly country: string;
  readonly legal: string;
  readonly recoveryKey?: string;
  readonly role?: readonly string[];
  readonly issues?: readonly string[];
  readonly attests?: readonly string[];
}

const addParticipantCommand = command("node genesis add-participant <file>", {
  summary: "Add or update a participant, and sign the entry if the key is yours",
  examples: [
    "node genesis add-participant genesis.json --as acme --name Acme --country DE --legal register.pdf --role maker",
  ],
  flags: [
    requiredOption("--as <key>", "Participant's key: a local key name, or a public key in hex"),
    requiredOption("--name <name>", "Participant's name"),
    requiredOption("--country <code>", "ISO country code, such as DE"),
    requiredOption("--legal <file>", "Document that identifies the legal entity, or its SHA-256"),
    ["--recovery-key <key>", "Offline key that can replace a lost key"],
    new Option("--role <role>", "Role to grant (repeatable)").choices(ROLES).argParser(collect),
    ["--issues <currency>", "Currency that the participant issues (repeatable)", collect],
    ["--attests <currency>", "Currency whose reserves the participant attests (repeatable)", collect],
  ],
}).onSession(async (session, file: string, options: ParticipantOptions) => {
  const roles = (options.role ?? []).map(parseRole);
  const draft = await readDraft(session, file);
  const { key, localName } = await resolveKey(session, options.as);
  const recovery =
    options.recoveryKey === undefined ? undefined : await resolveKey(session, options.recoveryKey);
  const { name, country, issues = [], attests = [] } = options;
  const legalDigest = legalDigestOf(options.legal);
  const entry = { key, recoveryKey: recovery?.key, legalDigest, name, country, roles };
  draft.putParticipant(entry, { issues, attests });
  await signAndSave(session, file, draft, [localName, recovery?.localName]);
});

const addValidatorCommand = command("node genesis add-validator <file>", {
  summary: "Add a validator, and sign the entry if the key is yours",
  examples: ["node genesis add-validator genesis.json --key acme-validator --participant acme"],
  flags: [
    requiredOption("--key <key>", "Validator's key: a local key name, or a public key in hex"),
    requiredOption("--participant <key>", "Key of the participant that operates the validator"),
  ],
}).onSession(async (session, file: string, options: { key: string; participant: string }) => {
  const draft = await readDraft(session, file);
  const { key, localName } = await resolveKey(session, options.key);
  const participant = await resolveKey(session, options.participant);
  // N-191: `init` copies this key with the validator key. Any other node registers its key when it starts.
  const { keys } = session;
  const encryption =
    localName === undefined ? undefined : await keys.custodianKey(keys.path(localName), localName);
  draft.putValidator(key, participant.key, encryption?.publicKey);
  await signAndSave(session, file, draft, [localName]);
});

/** Signs the draft with the named local keys and saves it. */
async function signAndSave(session: Session, file: string, draft: GenesisDraft, signers: readonly KeyName[]) {
  const names = signers.filter((it) => it !== undefined);
  let signed = 0;
  for (const name of names) {
    signed += draft.sign(await session.keys.validatorSigner(session.keys.path(name), name));
  }
  if (signed === 0 && names.length > 0) {
    const advice = "Add an entry with `touchmark node genesis add-participant`.";
    throw notFoundError(`${file} has no entry for ${names.join(", ")}`, advice, "ENTRY_MISSING");
  }
  writeJson(file, draft.json);
  const missing = draft.signatures.filter((it) => it.state !== "signed").length;
  session.out.record({ file, signed, missing, chainId: chainIdOf(draft) });
}

/** The chain id that the draft yields, or undefined until the genesis is complete. */
function chainIdOf(draft: GenesisDraft): string | undefined {
  const { chainId } = draft;
  return isRejection(chainId) ? undefined : chainId;
}

const ERROR_EXPLANATIONS: Readonly<Record<string, string>> = {
  GENESIS_MALFORMED: "it needs at least one validator, and an issuer and an attestor for each currency",
  GENESIS_DUPLICATE: "a key, role or currency appears twice",
  GENESIS_KEY: "a public key is invalid",
  GENESIS_PROOF: "signatures are missing or invalid",
  GENESIS_UNKNOWN_KEY: "an entry refers to a key that is not a participant's",
  GENESIS_ROLE:
    "an issuer or attestor lacks the matching role, or a currency's issuer and attestor are the same legal entity",
  GENESIS_SHARED_OPERATOR: "a legal entity has more than one validator",
  GENESIS_CHANNEL:
    "a channel needs a ledger secret, the domain channels, and exactly one validator for each member",
  GENESIS_DOMAIN: "a domain is unknown, is listed twice, or needs one that is not listed",
  GENESIS_PARAMETER: "the parameters are inconsistent",
};

export function explainGenesisError(code: string): string {
  return ERROR_EXPLANATIONS[code] ?? code;
}

const showCommand = command("node genesis show [file]", {
  summary: "Show the entries, signatures and chain id of a genesis file, or of --channel",
  examples: ["node genesis show genesis.json"],
  csv: true,
}).onSession(async (session, file: string | undefined) => {
  const draft = file === undefined ? channelDraft(session) : await readDraft(session, file);
  const channel = channelGenesisOf(draft.json);
  const rows = draft.signatures.map((it) => ({ ...it, key: bytesToHex(it.key) }));
  const { chainId, ledgerVersion, domains } = draft;
  const gaps = channel || isRejection(chainId) ? undefined : foundingGaps(draft);

  if (session.isJson) {
    const error = isRejection(chainId) ? chainId.code : undefined;
    session.out.record({
      chainId: chainIdOf(draft),
      error,
      public: draft.isPublic,
      ledgerVersion,
      domains,
      channel: channel && idToText("chan", channel.id),
      signatures: rows,
      gaps,
    });
    return;
  }

  session.out.list(["name", "kind", "key", "state"], rows, "No entries.");
  session.out.note(
    `The chain starts at ledger version ${ledgerVersion}.`,
    domainsNote(draft),
    ...(channel ? [`It is the channel ${idToText("chan", channel.id)} of ${channel.mainChainId}.`] : []),
    draft.hasSecret ? SECRET_NOTE : PUBLIC_NOTE,
    isRejection(chainId)
      ? `Incomplete (${chainId.code}): ${explainGenesisError(chainId.code)}.`
      : `Complete. Chain id: ${chainId}. Check that every organisation sees this id.`,
  );
  if (gaps !== undefined) printGaps(session.out, gaps);
});

const signCommand = command("node genesis sign <file>", {
  summary: "Sign the entries that were added for one of your keys",
  examples: ["node genesis sign genesis.json --as acme-recovery"],
  flags: [requiredOption("--as <name>", "Name of the signing key")],
}).onSession(async (session, file: string, options: { as: string }) => {
  const draft = await readDraft(session, file);
  await signAndSave(session, file, draft, [options.as]);
});

export const addGenesisCommands = commands(
  createCommand,
  addParticipantCommand,
  addValidatorCommand,
  showCommand,
  signCommand,
);
