/** N-233: admitting participants, and managing their roles and standing. */

import { InputError, op } from "@touchmark/client";
import type { AsyncSigner } from "@touchmark/client/keys";
import { shortId } from "@touchmark/client/text";
import {
  type Digest,
  type Duration,
  equalBytes,
  type Id,
  type Nanos,
  portableHasher,
  utf8ToBytes,
} from "@touchmark/core";
import {
  hasRole,
  keys,
  nameKey,
  participantNames,
  participants,
  type Role,
  TRADING_ROLES,
} from "@touchmark/state";
import { participantName } from "../records/names.ts";
import type { WorkflowClient } from "../runtime/client.ts";
import { type KeyRequestOf, verifyKeyRequest } from "./key-requests.ts";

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
  /** The default is the network's only registrar. */
  readonly registrar?: Id<"acct"> | undefined;
  /** Creates or unlocks the applicant's key. It is called only once the input is valid. */
  readonly signer: () => Promise<AsyncSigner>;
}

/** Signs a request for a registrar. Nothing is sent. */
export async function requestRegistration(
  client: WorkflowClient,
  input: RegistrationInput,
): Promise<KeyRequestOf<"registration">> {
  const [name, country] = [input.name.trim(), input.country.toUpperCase()];
  const { legal = name } = input;
  requireLength("name", name, NAME_BYTES_MAX);
  requireClearName(name);
  if (!/^[A-Z]{2}$/.test(country))
    throw new InputError(
      `invalid country ${JSON.stringify(input.country)}`,
      "Use a two-letter code, such as DE.",
    );
  const legalId = typeof legal === "string" ? legal : undefined;
  if (legalId !== undefined) requireLength("register number", legalId, LEGAL_ID_BYTES_MAX);
  const legalDigest = typeof legal === "string" ? legalDigestOf(country, legal) : legal;
  const registrar = input.registrar ?? (await onlyRegistrar(client));
  await requireRegistrar(client, registrar);
  const signer = await input.signer();
  await requireUnusedKey(client, signer.publicKey);
  const applicant = { name, country, legalDigest };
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

function requireLength(label: string, value: string, max: number): void {
  const { length } = utf8ToBytes(value);
  if (length === 0 || length > max)
    throw new InputError(`the ${label} has ${length} bytes`, `Use 1 to ${max} bytes.`);
}

/** The registrars that a node lists. `requestRegistration` proves the role of the chosen one. */
export async function listRegistrars(client: WorkflowClient) {
  const { items, next } = await client.api.list(participants, { limit: REGISTRAR_SEARCH_MAX });
  const registrars = items.filter(
    ({ record }) => record.status === "VERIFIED" && hasRole(record, "registrar", client.now()),
  );
  return { registrars, isComplete: next === undefined };
}

async function onlyRegistrar(client: WorkflowClient): Promise<Id<"acct">> {
  const { registrars, isComplete } = await listRegistrars(client);
  const [only] = registrars;
  if (only !== undefined && registrars.length === 1 && isComplete) return only.id;
  const names = await Promise.all(registrars.map((it) => participantName(client, it.id)));
  throw new InputError("no registrar given", `Choose one with --registrar: ${names.join(", ")}.`);
}

export async function requireRegistrar(client: WorkflowClient, id: Id<"acct">): Promise<void> {
  if (hasRole(await client.require(participants, id), "registrar", client.now())) return;
  const message = `${await participantName(client, id)} is not a registrar`;
  throw new InputError(
    message,
    "`touchmark participant show NAME` lists a participant's roles.",
    "ROLE_MISSING",
  );
}

export async function requireUnusedKey(client: WorkflowClient, key: Uint8Array): Promise<void> {
  if ((await client.get(keys, key)) === undefined) return;
  const holder = await client.holderOf(key);
  const owner = holder === undefined ? "" : ` to ${await participantName(client, holder)}`;
  throw new InputError(
    `this key is already registered${owner}`,
    "A key can be registered only once. Use a new key with another name.",
    "KEY_USED",
  );
}

function requireTradingRoles(roles: readonly Role[], verb: "grant" | "withdraw"): void {
  const other = roles.find((it) => !TRADING_ROLES.has(it));
  if (other === undefined) return;
  throw new InputError(
    `a registrar cannot ${verb} the role ${other}, only ${[...TRADING_ROLES].join(", ")}`,
    `A validator's operator can propose it: \`touchmark proposal open ${verb}-role NAME ${other}\`.`,
    "ROLE_NOT_GRANTABLE",
  );
}

export interface ApprovalInput {
  readonly request: KeyRequestOf<"registration">;
  readonly roles: readonly Role[];
  /** The digest of the applicant's legal document, if the request has no register number. */
  readonly legalDigest?: Digest | undefined;
  /** A second participant with a name makes that name ambiguous for everyone, permanently. */
  readonly allowsSameName?: boolean | undefined;
}

/** Registers the applicant as a verified participant, and grants the roles. */
export async function approveRegistration(
  client: WorkflowClient,
  input: ApprovalInput,
): Promise<{ readonly participant: Id<"acct"> }> {
  const { request } = input;
  const { key, proof, legalDigest, name, country, legalId = "see the document" } = request;
  const roles = [...new Set(input.roles)];
  requireTradingRoles(roles, "grant");
  return await client.run("participant.approve", { key, roles }, async (run) => {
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
      return op("participant.register", { key, proof, legalDigest, name, country });
    });
    const participant = registered.id("acct", "participant.registered", "participant");
    if (roles.length > 0)
      await run.submit("grant", () =>
        roles.map((role) => op("participant.grant", { participant, role, until: undefined })),
      );
    return { participant };
  });
}

/** Names that a reader could mistake for another participant's name or id. */
const MISLEADING_NAMES = [
  [/[\p{C}\p{Zl}\p{Zp}]|^\s|\s$|\s\s/u, "has invisible characters or extra spaces"],
  [/acct1[0-9a-z]{4}/i, "contains an account id"],
  [
    /\p{sc=Latn}[\p{sc=Cyrl}\p{sc=Grek}]|[\p{sc=Cyrl}\p{sc=Grek}]\p{sc=Latn}/u,
    "mixes alphabets within a word",
  ],
] as const;

function requireClearName(name: string): void {
  const [, defect] = MISLEADING_NAMES.find(([pattern]) => pattern.test(name)) ?? [];
  if (defect !== undefined)
    throw new InputError(
      `the name ${JSON.stringify(name)} ${defect}`,
      "It could be mistaken for another participant. The applicant must choose another name.",
    );
}

/** I-14: whether a verified participant has, or has had, this name. */
export async function isNameTaken(client: WorkflowClient, name: string): Promise<boolean> {
  return (await client.get(participantNames, nameKey(client.light.chain, name))) !== undefined;
}

/** Throws the error that `approveRegistration` would throw before it signs. */
export async function checkApproval(client: WorkflowClient, input: ApprovalInput): Promise<void> {
  const { request } = input;
  const { name, country, legalId, registrar } = request;
  verifyKeyRequest(client, request);
  requireClearName(name);
  const me = await client.me();
  await requireRegistrar(client, me);
  if (!equalBytes(me, registrar))
    throw new InputError(
      `the request is addressed to ${await participantName(client, registrar)}`,
      `Ask the applicant to repeat it with --registrar ${shortId("acct", me)}.`,
      "NOT_YOURS",
    );
  // The registrar recomputes the digest. With a digest of its own choice, an applicant could pass as independent of itself.
  const expected = input.legalDigest ?? (legalId === undefined ? undefined : legalDigestOf(country, legalId));
  if (expected === undefined || !equalBytes(expected, request.legalDigest))
    throw new InputError(
      "the request's legal digest does not match its register number or document",
      "If the applicant used a document, pass the same file with --legal. Otherwise ask for a new request.",
      "DIGEST_MISMATCH",
    );
  await requireUnusedKey(client, request.key);
  if (input.allowsSameName !== true && (await isNameTaken(client, name)))
    throw new InputError(
      `a participant named ${JSON.stringify(name)} already exists`,
      "Ask for a request with another name. With --allow-same-name, neither participant can be found by name again.",
      "DUPLICATE",
    );
}

export interface RolesInput {
  readonly participant: Id<"acct">;
  readonly roles: readonly Role[];
}

async function checkRoles(
  client: WorkflowClient,
  { participant, roles }: RolesInput,
  verb: "grant" | "withdraw",
) {
  requireTradingRoles(roles, verb);
  await requireRegistrar(client, await client.me());
  const record = await client.require(participants, participant);
  const wrong = roles.find((role) =>
    verb === "grant" ? hasRole(record, role, client.now()) : !record.roles.some((it) => it.role === role),
  );
  if (wrong === undefined) return;
  throw new InputError(
    `${await participantName(client, participant)} ${verb === "grant" ? "already has" : "does not have"} the role ${wrong}`,
    `See \`touchmark participant show ${shortId("acct", participant)}\`.`,
    verb === "grant" ? "DUPLICATE" : "ROLE_MISSING",
  );
}

export async function grantRoles(
  client: WorkflowClient,
  input: RolesInput & { readonly validFor?: Duration | undefined },
): Promise<void> {
  const { participant, roles, validFor } = input;
  await client.submit("participant.grant", input, async () => {
    await checkRoles(client, input, "grant");
    const until = validFor === undefined ? undefined : client.after(validFor);
    return roles.map((role) => op("participant.grant", { participant, role, until }));
  });
}

export async function withdrawRoles(client: WorkflowClient, input: RolesInput): Promise<void> {
  await client.submit("participant.withdraw", input, async () => {
    await checkRoles(client, input, "withdraw");
    return input.roles.map((role) => op("participant.withdraw", { participant: input.participant, role }));
  });
}

interface ParticipantInput {
  readonly participant: Id<"acct">;
}

/** I-5: only a participant's own registrar decides on its suspension. */
async function requireOwnRegistrar(client: WorkflowClient, id: Id<"acct">, verb: "suspend" | "reinstate") {
  const { registrar } = await client.require(participants, id);
  if (registrar !== undefined && equalBytes(registrar, await client.me())) return;
  throw new InputError(
    `you are not the registrar of ${await participantName(client, id)}`,
    `A validator's operator can propose it: \`touchmark proposal open ${verb} ${shortId("acct", id)}\`.`,
    "NOT_YOURS",
  );
}

export async function suspendParticipant(
  client: WorkflowClient,
  input: ParticipantInput,
): Promise<{ readonly until: Nanos | undefined }> {
  const { participant } = input;
  await client.submit("participant.suspend", input, async () => {
    await requireOwnRegistrar(client, participant, "suspend");
    const title = `Suspend ${await participantName(client, participant)}`;
    await client.confirm({ title, lines: [], notes: ["Its sessions end permanently."] });
    return op("participant.suspend", { participant });
  });
  return { until: (await client.require(participants, participant)).suspendedUntil };
}

export async function reinstateParticipant(client: WorkflowClient, input: ParticipantInput): Promise<void> {
  await client.submit("participant.reinstate", input, async () => {
    await requireOwnRegistrar(client, input.participant, "reinstate");
    return op("participant.reinstate", input);
  });
}

/** I-1: verifies a participant that registered itself. */
export async function verifyParticipant(client: WorkflowClient, input: ParticipantInput): Promise<void> {
  await client.submit("participant.verify", input, () => op("participant.verify", input));
}

export interface AffiliationInput extends ParticipantInput {
  readonly other: Id<"acct">;
  readonly areAffiliated: boolean;
}

/** I-4: records or ends an affiliation, as a registrar. */
export async function setAffiliation(client: WorkflowClient, input: AffiliationInput): Promise<void> {
  const { areAffiliated, ...pair } = input;
  await client.submit("participant.affiliate", input, async () => {
    await requireRegistrar(client, await client.me());
    return areAffiliated
      ? op("participant.affiliate", { ...pair, consent: undefined })
      : op("participant.separate", pair);
  });
}

export async function closeAccount(client: WorkflowClient): Promise<void> {
  await client.submit("participant.close", {}, async () => {
    const title = `Close the account of ${await participantName(client, await client.me())}`;
    await client.confirm({ title, lines: [], notes: ["This cannot be undone."] });
    return op("participant.close", {});
  });
}
