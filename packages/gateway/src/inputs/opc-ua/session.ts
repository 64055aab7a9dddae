/** Opens a secure channel and a session. */
import { setTimeout as sleep } from "node:timers/promises";
import { inputErrorFrom } from "@touchmark/client";
import {
  type ClientSession,
  MessageSecurityMode,
  OPCUAClient,
  SecurityPolicy,
  setErrorLogger,
  setWarningLogger,
  UserTokenType,
} from "node-opcua-client";
import { APPLICATION_NAME, type Identity } from "./identity.ts";
import type { Settings } from "./settings.ts";

const MODES = { "sign-and-encrypt": MessageSecurityMode.SignAndEncrypt, sign: MessageSecurityMode.Sign };
const REQUEST_TIMEOUT_MS = 30_000;
/** A server allows few sessions, and keeps that of a crashed gateway for this long. */
const SESSION_TIMEOUT_MS = 60_000;

/** A server that has gone silent does not answer the request to close the session either. */
const DISCONNECT_WAIT_MS = 2_000;

const ADVICE: readonly (readonly [RegExp, string])[] = [
  [/BadUserAccessDenied|BadIdentityToken|user token policy/i, "Check username and password-file."],
  [/ECONNREFUSED|ENOTFOUND|EHOSTUNREACH|EAI_AGAIN|ETIMEDOUT/, "Check url, and that the server is running."],
];
const SECURITY_ADVICE =
  "Check that the server trusts the gateway's certificate, that server-certificate is its current certificate, and that it offers the configured security and security-policy.";

function createClient({ security }: Settings, { certificate, privateKey }: Identity): OPCUAClient {
  // The library prints to the console. Its failures also reach the gateway's log, as errors.
  for (const setLogger of [setWarningLogger, setErrorLogger]) setLogger(() => undefined);
  const key = { hidden: privateKey.export({ type: "pkcs8", format: "pem" }).toString() };
  return OPCUAClient.create({
    applicationName: APPLICATION_NAME,
    certificateKeyPairProvider: {
      getCertificate: () => certificate.raw,
      getCertificateChain: () => [certificate.raw],
      getPrivateKey: () => key,
    },
    // With this option, the library never adopts a certificate that the server presents.
    ...(security && {
      securityMode: MODES[security.mode],
      securityPolicy: SecurityPolicy[security.policy],
      serverCertificate: security.serverCertificate.raw,
    }),
    // A server often lists its endpoints under a host name that the gateway does not use.
    endpointMustExist: false,
    // The gateway reconnects itself, because it must then catch up from its stored position.
    connectionStrategy: { maxRetry: 0 },
    defaultTransactionTimeout: REQUEST_TIMEOUT_MS,
    requestedSessionTimeout: SESSION_TIMEOUT_MS,
  });
}

async function openSession(client: OPCUAClient, { url, user }: Settings): Promise<ClientSession> {
  try {
    await client.connect(url);
    return await client.createSession(
      user === undefined ? { type: UserTokenType.Anonymous } : { type: UserTokenType.UserName, ...user },
    );
  } catch (error) {
    const reason = (error instanceof Error ? error.message : String(error)).replaceAll(/\s+/g, " ").trim();
    const advice = ADVICE.find(([pattern]) => pattern.test(reason))?.[1] ?? SECURITY_ADVICE;
    throw inputErrorFrom(error, `cannot connect to ${url}: ${reason}`, advice);
  }
}

/** `use` gets a signal that aborts, with an error as its reason, once the connection is lost. */
export async function withSession(
  settings: Settings,
  identity: Identity,
  use: (session: ClientSession, lost: AbortSignal) => Promise<void>,
): Promise<void> {
  const client = createClient(settings, identity);
  const lost = new AbortController();
  const onLost = () => lost.abort(new Error(`lost the connection to ${settings.url}`));
  client.on("connection_lost", onLost).on("close", onLost);

  try {
    const session = await openSession(client, settings);
    await use(session, lost.signal);
  } finally {
    await Promise.race([client.disconnect(), sleep(DISCONNECT_WAIT_MS, undefined, { ref: false })]);
  }
}
