/** N-233: an applicant requests admission, and a registrar approves it. */

import { InputError, op } from "@touchmark/client";
import type { AsyncSigner } from "@touchmark/client/keys";
import { looksLikeHandle, shortId } from "@touchmark/client/text";
import { type Digest, equalBytes, type Id, idToText, portableHasher, utf8ToBytes } from "@touchmark/core";
import { hasRole, nameKey, participantNames, participants, type Role, TRADING_ROLES } from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { type KeyRequestOf, keyRequestField, verifyKeyRequest } from "../../fields/key-requests.ts";
import { roleField } from "../../fields/roles.ts";
import { participantName } from "../../records/names.ts";
import { listServers } from "../../records/servers.ts";
import type { TaskClient } from "../../runtime/client.ts";
import type { Run } from "../../runtime/run.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { requireRegistrar, requireTradingRoles, requireUnusedKey } from "./checks.ts";
import { signerOfCode } from "./recovery-code.ts";

const NAME_BYTES_MAX = 64;
const LEGAL_ID_BYTES_MAX = 128;
const REGISTRAR_SEARCH_MAX = 1_000;

/** I-4: spelling variants of one register number must give one digest, or they would count as independent. */
export function legalDigestOf(country: string, legalId: string): Digest {
  const normalised = legalId
    .normalize("NFKC")
    .toUpperCase()
    .replaceAll(/[\s\p{P}]/gu, "");
  return portableHasher.sha256(utf8ToBytes(`legal entity ${country} ${normalised}`));
}

export interface RegistrationInput {
  readonly name: string;
  /** ISO 3166-1 alpha-2. */
  readonly country: string;
  /** A register number, or the digest of a document as in a genesis. The default is the name. */
  readonly legal?: string | Digest | undefined;
  /** The default is the network's only registrar, or else the only one that has a server. */
  readonly registrar?: Id<"acct"> | undefined;
  /** Creates or unlocks the applicant's key. It is called only once the input is valid. */
  readonly signer: () => Promise<AsyncSigner>;
  /** I-6: 128 random bits in hex, which become the account's recovery key. The owner must keep them offline. */
  readonly recoveryCode?: string | undefined;
}

/** Signs a request for a registrar. Nothing is sent. */
export async function requestRegistration(
  client: TaskClient,
  input: RegistrationInput,
): Promise<KeyRequestOf<"registration">> {
  const { name, country } = checkProfile(input);
  const { legal = name } = input;
  const legalId = typeof legal === "string" ? legal : undefined;
  if (legalId !== undefined) requireLength("register number", legalId, LEGAL_ID_BYTES_MAX);
  const legalDigest = typeof legal === "string" ? legalDigestOf(country, legal) : legal;

  const registrar = input.registrar ?? (await defaultRegistrar(client));
  await requireRegistrar(client, registrar);
  const signer = await input.signer();
  await requireUnusedKey(client, signer.publicKey);

  const recoverySigner = input.recoveryCode === undefined ? undefined : signerOfCode(input.recoveryCode);
  const recovery = recoverySigner && {
    key: recoverySigner.publicKey,
    proof: client.proofs.recoveryKey(recoverySigner, signer.publicKey),
  };

  const applicant = { name, country, legalDigest, recovery };
  const proof = await client.proofs.firstKey(signer, applicant, registrar);
  return {
    kind: "registration",
    ...applicant,
    legalId,
    registrar,
    chainId: client.chainId,
    key: signer.publicKey,
    proof,
  };
}

type Profile = Pick<RegistrationInput, "name" | "country">;

/** Returns the name and the country in their stored form. */
export function checkProfile(input: Profile): Profile {
  const name = input.name.trim();
  const country = input.country.toUpperCase();
  requireLength("name", name, NAME_BYTES_MAX);
  requireClearName(name);
  if (/^[A-Z]{2}$/.test(country)) return { name, country };
  throw new InputError(
    `invalid country ${JSON.stringify(input.country)}`,
    "Use a two-letter code, such as DE.",
  );
}

function requireLength(label: string, value: string, max: number): void {
  const { length } = utf8ToBytes(value);
  if (length === 0 || length > max) {
    throw new InputError(`the ${label} has ${length} bytes`, `Use 1 to ${max} bytes.`);
  }
}

/** The registrars that a node lists. `requestRegistration` proves the role of the chosen one. */
export async function listRegistrars(client: TaskClient) {
  const { items, next } = await client.api.list(participants, { limit: REGISTRAR_SEARCH_MAX });
  const registrars = items.filter(
    ({ record }) => record.status === "VERIFIED" && hasRole(record, "registrar", client.now()),
  );
  return { registrars, isComplete: next === undefined };
}

async function defaultRegistrar(client: TaskClient): Promise<Id<"acct">> {
  const { registrars, isComplete } = await listRegistrars(client);
  const [only] = registrars;
  if (only !== undefined && registrars.length === 1 && isComplete) return only.id;

  const [server, ...otherServers] = await listServers(client, "registrar");
  if (server !== undefined && otherServers.length === 0) return server.participant;

  const names = await Promise.all(registrars.map((it) => participantName(client, it.id)));
  throw new InputError("no registrar given", `Choose one of these registrars: ${names.join(", ")}.`);
}

interface Approval {
  readonly request: KeyRequestOf<"registration">;
  /** The digest of the applicant's legal document, if the request has no register number. */
  readonly legalDigest?: Digest | undefined;
  readonly allowsSameName?: boolean | undefined;
  readonly roles?: readonly Role[] | undefined;
}

export const APPROVAL_FIELDS = {
  roles: roleField(
    "Roles to grant",
    `Any of ${[...TRADING_ROLES].join(", ")}. A customer needs no role`,
    TRADING_ROLES,
  )
    .list()
    .optional()
    .flag("role"),
  allowsSameName: field
    .flag(
      "Allow the same name",
      "Approve even if another participant has this name. Neither can be found by name again",
    )
    .flag("allow-same-name"),
};

/** The steps that register an applicant and grant its roles. */
export async function registerApplicant(client: TaskClient, run: Run, input: Approval) {
  const { key, proof, legalDigest, name, country, recovery, legalId = "see the document" } = input.request;
  const roles = [...new Set(input.roles)];
  requireTradingRoles(roles, "grant");

  const registered = await run.submit("register", async () => {
    await checkApproval(client, input);
    await client.confirm({
      title: `Register ${name} as a verified participant`,
      lines: [
        { label: "Country", value: country },
        { label: "Legal entity", value: legalId },
        { label: "Roles", value: roles.join(", ") || "none" },
      ],
      notes: ["You vouch that the request comes from this legal entity."],
    });
    return op("participant.register", { key, proof, legalDigest, name, country, recovery });
  });
  const { participant } = registered.event("participant.registered");

  if (roles.length > 0) {
    await run.submit("grant", () =>
      roles.map((role) => op("participant.grant", { participant, role, until: undefined })),
    );
  }
  return { participant };
}

export const approveRegistration = task({
  name: "participant.approve",
  localReason: "severalSteps",
  operations: ["participant.register", "participant.grant"],
  audience: ["registrar"],
  title: "Approve a request file",
  summary: "Register and verify an applicant who sent a request file, as a registrar",
  examples: ["dana.json --role designer --as registrar"],
  input: {
    request: keyRequestField("registration", "Application", "The file that the applicant sent"),
    ...APPROVAL_FIELDS,
    legal: field
      .file("Legal document", "The applicant's legal document, if the request was made with one")
      .optional(),
  },
  execute: (client, input, run) =>
    registerApplicant(client, run, { ...input, legalDigest: input.legal?.digest }),
  report({ input, shown, result }) {
    const participant = idToText("acct", result.participant);
    return {
      message: `Registered ${input.request.name}${shown.roles === "" ? "" : ` as ${shown.roles}`}.`,
      next: [suggest("participant.show", participant)],
    };
  },
  output: (out) => ({ participant: out.id("Participant", "acct", (it) => it.result.participant) }),
});

/** Names that a reader could mistake for another participant's name or id. */
const MISLEADING_NAMES = [
  [/[\p{C}\p{Zl}\p{Zp}]|^\s|\s$|\s\s/u, "has invisible characters or extra spaces"],
  [{ test: looksLikeHandle }, "looks like the handle of a private customer"],
  [/acct1[0-9a-z]{4}/i, "contains an account id"],
  [
    /\p{sc=Latn}[\p{sc=Cyrl}\p{sc=Grek}]|[\p{sc=Cyrl}\p{sc=Grek}]\p{sc=Latn}/u,
    "mixes alphabets within a word",
  ],
] as const;

/** Why the name could be mistaken for another participant's. Undefined for a clear name. */
export function nameDefectOf(name: string): string | undefined {
  return MISLEADING_NAMES.find(([pattern]) => pattern.test(name))?.[1];
}

function requireClearName(name: string): void {
  const defect = nameDefectOf(name);
  if (defect !== undefined) {
    throw new InputError(
      `the name ${JSON.stringify(name)} ${defect}`,
      "It could be mistaken for another participant. The applicant must choose another name.",
    );
  }
}

/** I-14: whether a verified participant has, or has had, this name. */
export async function isNameTaken(client: TaskClient, name: string): Promise<boolean> {
  return (await client.get(participantNames, nameKey(client.light.chain, name))) !== undefined;
}

/** Throws the error that `approveRegistration` would throw before it signs. */
async function checkApproval(client: TaskClient, input: Approval): Promise<void> {
  const { request } = input;
  const { name, country, legalId, registrar } = request;
  verifyKeyRequest(client, request);
  requireClearName(name);

  const me = await client.me();
  await requireRegistrar(client, me);
  if (!equalBytes(me, registrar)) {
    throw new InputError(
      `the request is addressed to ${await participantName(client, registrar)}`,
      `Pass it on, or ask the applicant to choose you (${shortId("acct", me)}) as the registrar.`,
      "NOT_YOURS",
    );
  }

  // The registrar recomputes the digest. Otherwise one legal entity could register two accounts that count as independent.
  const expected = input.legalDigest ?? (legalId === undefined ? undefined : legalDigestOf(country, legalId));
  if (expected === undefined || !equalBytes(expected, request.legalDigest)) {
    throw new InputError(
      "the request's legal digest does not match its register number or document",
      "If the applicant used a document, supply the same file as the legal document. Otherwise ask for a new request.",
      "DIGEST_MISMATCH",
    );
  }

  await requireUnusedKey(client, request.key);
  if (input.allowsSameName !== true && (await isNameTaken(client, name))) {
    throw new InputError(
      `a participant named ${JSON.stringify(name)} already exists`,
      "Ask the applicant to choose another name. If you allow the same name, neither participant can be found by name again.",
      "DUPLICATE",
    );
  }
}
