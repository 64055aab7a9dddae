/** I-7: a person who has lost their key asks the registrar that has their email address for a recovery. */
import type { AsyncSigner } from "@touchmark/client/keys";
import {
  binary,
  idSchema,
  list,
  Nanos,
  optional,
  SIGNATURE_BYTES,
  text,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import { publicKey } from "@touchmark/state";
import type { KeyRequestOf } from "../../fields/key-requests.ts";
import { type ListedServer, serverOf } from "../../records/servers.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { type RecoveryKeys, requestRecovery } from "./participant-keys.ts";
import {
  callRegistrar,
  callRegistrarAs,
  type EmailConfirmation,
  OPEN_ROUTES,
  registrarRoute,
} from "./registrar-api.ts";

export const RECOVERY_REQUESTS_MAX = 500;

const confirmed = OPEN_ROUTES.checkCode.request;
const account = { participant: idSchema("acct") } as const;
const signature = binary(SIGNATURE_BYTES);
const newKey = { key: publicKey, proof: signature, codeProof: optional(signature) } as const;
const queuedRecovery = tuple({
  ...account,
  ...newKey,
  name: text(1, 64),
  email: text(1, 254),
  receivedAt: Nanos.schema,
});
export type QueuedRecovery = ValueOf<typeof queuedRecovery>;

export const RECOVERY_ROUTES = {
  findAccount: registrarRoute("find-account", confirmed, tuple(account)),
  request: registrarRoute("request-recovery", tuple({ confirmation: confirmed, ...newKey }), tuple({})),
  list: registrarRoute(
    "recoveries",
    tuple({}),
    tuple({ items: list(queuedRecovery, 0, RECOVERY_REQUESTS_MAX) }),
  ),
};

interface RecoveryInput {
  readonly server: ListedServer;
  readonly confirmation: EmailConfirmation;
}

/** The account that the registrar has for the confirmed address. */
export async function findAccount(client: TaskClient, { server, confirmation }: RecoveryInput) {
  return (await callRegistrar(client, server, RECOVERY_ROUTES.findAccount, confirmation)).participant;
}

/** Queues a request for the registrar's review, and returns it for the second registrar. Store the key first. */
export async function sendRecoveryRequest(
  client: TaskClient,
  input: RecoveryInput & RecoveryKeys,
): Promise<KeyRequestOf<"recovery">> {
  const { server, confirmation } = input;
  const request = await requestRecovery(client, { ...input, participant: await findAccount(client, input) });
  const { key, proof, codeProof } = request;
  await callRegistrar(client, server, RECOVERY_ROUTES.request, { confirmation, key, proof, codeProof });
  return request;
}

/** The requests on the caller's own server. `signer` is the registrar's key, or one of its sessions that may read. */
export async function listRecoveryRequests(
  client: TaskClient,
  signer: AsyncSigner,
): Promise<readonly QueuedRecovery[]> {
  const participant = await client.me();
  const url = await serverOf(client, participant);
  if (url === undefined) return [];
  return (await callRegistrarAs(client, { server: { participant, url }, signer }, RECOVERY_ROUTES.list, {}))
    .items;
}
