/** A registrar decides on the applications that wait on its server. */
import { InputError } from "@touchmark/client";
import type { AsyncSigner } from "@touchmark/client/keys";
import { bytesToHex, type Id, idToText } from "@touchmark/core";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { type KeyRequestOf, keyRequestToJson, parseKeyRequest } from "../../fields/key-requests.ts";
import { type ListedServer, serverOf } from "../../records/servers.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { requireRegistrar } from "./checks.ts";
import { callRegistrarAs, type QueuedApplication, REASON_BYTES_MAX, SIGNED_ROUTES } from "./registrar-api.ts";
import { APPROVAL_FIELDS, legalDigestOf, registerApplicant } from "./registration.ts";
import { setServer } from "./servers.ts";

const APPLICATION_ID_DIGITS = 16;

/** The start of the applicant's public key. */
export function applicationId({ key }: Pick<QueuedApplication, "key">): string {
  return bytesToHex(key).slice(0, APPLICATION_ID_DIGITS);
}

async function ownServer(client: TaskClient): Promise<ListedServer> {
  const participant = await client.me();
  await requireRegistrar(client, participant);
  const url = await serverOf(client, participant);
  if (url !== undefined) return { participant, url };
  throw new InputError(
    "you have no server that takes applications",
    "Start one, and publish its address.",
    "NOT_FOUND",
    {
      fix: suggest(setServer.name),
    },
  );
}

/** The oldest first. `signer` is the registrar's key, or one of its sessions that may read. */
export async function listApplications(
  client: TaskClient,
  signer?: AsyncSigner,
): Promise<readonly QueuedApplication[]> {
  const call = { server: await ownServer(client), signer: signer ?? (await client.signer()) };
  return (await callRegistrarAs(client, call, SIGNED_ROUTES.applications, {})).items;
}

async function findApplication(client: TaskClient, id: string): Promise<QueuedApplication> {
  const [only, other] = (await listApplications(client)).filter((it) => applicationId(it) === id);
  if (only !== undefined && other === undefined) return only;
  throw new InputError(
    `no single application has the id ${id}`,
    "It may have been decided already.",
    "NOT_FOUND",
    {
      fix: suggest("participant.application.list"),
    },
  );
}

/** The request that the applicant signed. Its proof of possession fails if the server changed a field. */
function requestOfApplication(
  chainId: string,
  registrar: Id<"acct">,
  { key, name, country, legalId, proof, recovery }: QueuedApplication,
): KeyRequestOf<"registration"> {
  const legalDigest = legalDigestOf(country, legalId);
  return {
    kind: "registration",
    name,
    country,
    legalId,
    legalDigest,
    registrar,
    chainId,
    key,
    proof,
    recovery,
  };
}

const applicationField = field.text("Application", "Its id in the list of applications").positional();

export const approveApplication = task({
  name: "participant.application.approve",
  localReason: "outsideLedger",
  operations: ["participant.register", "participant.grant"],
  audience: ["registrar"],
  title: "Approve the application",
  summary: "Register and verify an applicant from your server's queue, as a registrar",
  details: "Only the roles that you name are granted. The server tells the applicant by email.",
  examples: ["3f9c… --role maker --as registrar"],
  inbox: ["application.decide"],
  input: { application: applicationField, ...APPROVAL_FIELDS },
  async execute(client, input, run) {
    // The server drops the application once the key is registered, so a resumed run needs its own copy.
    const saved = await run.remember("request", async () => {
      const application = await findApplication(client, input.application);
      const request = requestOfApplication(client.chainId, await client.me(), application);
      return new TextEncoder().encode(JSON.stringify(keyRequestToJson(request)));
    });
    const request = parseKeyRequest("registration", JSON.parse(new TextDecoder().decode(saved)));
    return { name: request.name, ...(await registerApplicant(client, run, { ...input, request })) };
  },
  report({ shown, result }) {
    const participant = idToText("acct", result.participant);
    return {
      message: `Registered ${result.name}${shown.roles === "" ? "" : ` as ${shown.roles}`}.`,
      next: [suggest("participant.show", participant)],
    };
  },
  output: (out) => ({ participant: out.id("Participant", "acct", (it) => it.result.participant) }),
});

export const rejectApplication = task({
  name: "participant.application.reject",
  localReason: "outsideLedger",
  operations: [],
  audience: ["registrar"],
  title: "Reject the application",
  summary: "Reject an application and erase it from your server, as a registrar",
  examples: ['3f9c… --reason "The register number is unknown." --as registrar'],
  inbox: ["application.decide"],
  input: {
    application: applicationField,
    reason: field.text("Reason", "It is sent to the applicant", { bytesMax: REASON_BYTES_MAX }).optional(),
  },
  async execute(client, { application, reason }) {
    const { key, name } = await findApplication(client, application);
    await client.confirmNow({ title: `Reject the application of ${name}`, lines: [] });
    client.stopDryRunBefore("reject the application");
    const call = { server: await ownServer(client), signer: await client.participantSigner() };
    return await callRegistrarAs(client, call, SIGNED_ROUTES.reject, { key, reason });
  },
  report: ({ result }) =>
    `Rejected the application. ${result.isNotified ? "The applicant was notified by email." : "The email to the applicant could not be sent."}`,
});
