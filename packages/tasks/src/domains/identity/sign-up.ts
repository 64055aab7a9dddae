/** I-18: a newcomer confirms an email address, and applies to a registrar's server with a new key. */
import { InputError } from "@touchmark/client";
import type { AsyncSigner } from "@touchmark/client/keys";
import { equalBytes, type Id } from "@touchmark/core";
import type { Role } from "@touchmark/state";
import { type ListedServer, listServers } from "../../records/servers.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { requireTradingRoles } from "./checks.ts";
import { checkRecoveryCode, signerOfCode } from "./recovery-code.ts";
import {
  type ApplicantDetails,
  CODE_DIGITS,
  callRegistrar,
  callRegistrarAs,
  type EmailConfirmation,
  type NewPasskey,
  OPEN_ROUTES,
  PERSON_SALT_BYTES,
  parseEmail,
  personDigest,
  SIGNED_ROUTES,
} from "./registrar-api.ts";
import { checkProfile, isNameTaken, requestRegistration } from "./registration.ts";

/** The node that serves reads can be a few blocks behind the registrar's. */
const ACCOUNT_READS_MAX = 50;
const ACCOUNT_READ_PAUSE_MS = 200;

export interface RegistrarServer extends ListedServer {
  readonly admitsCustomers: boolean;
  /** The web apps whose passkeys the server accepts. */
  readonly origins: readonly string[];
}

/** The registrars whose servers take applications now. */
export async function listRegistrarServers(client: TaskClient): Promise<readonly RegistrarServer[]> {
  const asked = (await listServers(client, "registrar")).map(async (server) => ({
    ...server,
    ...(await callRegistrar(client, server, OPEN_ROUTES.policy, {})),
  }));
  return (await Promise.allSettled(asked)).flatMap((it) => (it.status === "fulfilled" ? [it.value] : []));
}

/** The server of this registrar. The default is the first one that takes this kind of application. */
export async function chooseRegistrarServer(
  client: TaskClient,
  kind: ApplicantDetails["kind"],
  registrar?: Id<"acct">,
): Promise<RegistrarServer> {
  const found = (await listRegistrarServers(client)).find(
    (it) =>
      (kind === "business" || it.admitsCustomers) && equalBytes(it.participant, registrar ?? it.participant),
  );
  if (found !== undefined) return found;
  throw new InputError(
    `${registrar === undefined ? "no registrar takes" : "the registrar does not take"} this kind of application now`,
    "Try again later, or send a request file to a registrar.",
    "SERVER_UNAVAILABLE",
    { fix: suggest("participant.request") },
  );
}

export type SentCode = Omit<EmailConfirmation, "code">;

/** Makes the server send a code to the address. */
export async function sendEmailCode(client: TaskClient, server: ListedServer, to: string): Promise<SentCode> {
  const email = parseEmail(to);
  return { email, ...(await callRegistrar(client, server, OPEN_ROUTES.sendCode, { email })) };
}

/** The result is valid for one application. */
export async function confirmEmail(
  client: TaskClient,
  server: ListedServer,
  sent: SentCode,
  entry: string,
): Promise<EmailConfirmation> {
  const confirmation = confirmationOf(sent, entry);
  await callRegistrar(client, server, OPEN_ROUTES.checkCode, confirmation);
  return confirmation;
}

/** Checks only the format of the code. */
export function confirmationOf(sent: SentCode, entry: string): EmailConfirmation {
  const code = entry.replaceAll(/\s/g, "");
  if (code.length !== CODE_DIGITS || /\D/.test(code)) {
    throw new InputError(`the code has ${CODE_DIGITS} digits`, "Copy it from the email.", "CODE_INVALID");
  }
  return { ...sent, code };
}

export interface SignUpProfile {
  /** A customer's name stays on the registrar's server. A business's name is public and permanent. */
  readonly name: string;
  /** ISO 3166-1 alpha-2. It is public. */
  readonly country: string;
  /** Makes this an application that the registrar reviews. */
  readonly business?: { readonly legalId: string | undefined; readonly roles: readonly Role[] } | undefined;
}

/** Throws for a profile that cannot be registered. Call it before a code is sent. */
export async function checkSignUp(client: TaskClient, profile: SignUpProfile): Promise<void> {
  const { name } = checkProfile(profile);
  if (profile.business === undefined) return;
  requireTradingRoles(profile.business.roles, "grant");
  if (await isNameTaken(client, name)) {
    throw new InputError(
      `a participant named ${JSON.stringify(name)} already exists`,
      "Choose another name.",
    );
  }
}

interface SignUpInput extends SignUpProfile {
  readonly server: ListedServer;
  readonly confirmation: EmailConfirmation;
  /** The new key. Store it first. A repeated call with the same key has no further effect. */
  readonly signer: AsyncSigner;
  /** The result of `newRecoveryCode`. Show it first. For a business, it becomes the recovery key (I-6). */
  readonly recoveryCode?: string | undefined;
  readonly passkey?: NewPasskey | undefined;
}

async function detailsOf(client: TaskClient, input: SignUpInput): Promise<ApplicantDetails> {
  const { business, signer, server, confirmation } = input;
  const { name, country } = checkProfile(input);
  const registrar = server.participant;

  if (business !== undefined) {
    const legalId = business.legalId ?? name;
    const request = { name, country, legal: legalId, registrar, signer: () => Promise.resolve(signer) };
    const { proof, recovery } = await requestRegistration(client, {
      ...request,
      recoveryCode: input.recoveryCode,
    });
    return { kind: "business", name, country, legalId, roles: [...new Set(business.roles)], proof, recovery };
  }

  const salt = crypto.getRandomValues(new Uint8Array(PERSON_SALT_BYTES));
  const legalDigest = personDigest({ salt, name, email: confirmation.email });
  const proof = await client.proofs.firstKey(signer, { legalDigest, name: undefined, country }, registrar);
  const recoveryCode = input.recoveryCode ? signerOfCode(input.recoveryCode).publicKey : undefined;
  return { kind: "customer", name, country, salt, proof, recoveryCode };
}

/** Returns the proven account, or undefined if the application waits. The server then sends an email later. */
export async function signUp(client: TaskClient, input: SignUpInput): Promise<Id<"acct"> | undefined> {
  const { confirmation, passkey, signer, recoveryCode } = input;
  const details = await detailsOf(client, input);
  const { account } = await callRegistrarAs(client, input, SIGNED_ROUTES.apply, {
    confirmation,
    details,
    passkey,
  });
  for (let reads = 0; account !== undefined && reads < ACCOUNT_READS_MAX; reads++) {
    const holder = await client.holderOf(signer.publicKey);
    // The server could have registered a code of its own.
    if (holder && recoveryCode && details.kind === "customer") {
      await checkRecoveryCode(client, holder, recoveryCode);
    }
    if (holder !== undefined) return holder;
    await client.sleep(ACCOUNT_READ_PAUSE_MS);
  }
  return undefined;
}
