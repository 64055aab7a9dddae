/** I-18: a participant reads and erases what the registrars' servers hold about it. */
import { InputError } from "@touchmark/client";
import { type Json, toJson } from "@touchmark/core";
import { hasRole, participants, SINGLETON_KEY, servers } from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { participantName } from "../../records/names.ts";
import type { ListedServer } from "../../records/servers.ts";
import type { TaskClient } from "../../runtime/client.ts";
import {
  callRegistrarAs,
  type PersonalData,
  personalDataSchema,
  type RegistrarRoute,
  SIGNED_ROUTES,
} from "./registrar-api.ts";

/**
 * Asks every registrar. The participant's registrar can have changed, and a registrar that is suspended
 * still holds the data. One failure does not stop the other requests.
 */
async function askEveryServer<Response>(client: TaskClient, route: RegistrarRoute<object, Response>) {
  const signer = await client.participantSigner();
  const ask = async (server: ListedServer) => {
    const registrar = await participantName(client, server.participant);
    try {
      const answer = await callRegistrarAs(client, { server, signer }, route, {});
      return { answers: [{ registrar, answer }] };
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
      // A server without the registrar's feature has no such route.
      return {
        answers: [],
        failure: error.code === "NOT_FOUND" ? undefined : `${registrar}: ${error.message}. ${error.advice}`,
      };
    }
  };

  const listed = await registrarServers(client);
  const results = await Promise.all(listed.map(ask));
  const failures = results.flatMap((it) => it.failure ?? []);
  if (failures.length === 0) return results.flatMap((it) => it.answers);

  throw new InputError(
    "not every registrar's server completed the request",
    failures.join("\n"),
    "SERVER_UNAVAILABLE",
  );
}

async function registrarServers(client: TaskClient): Promise<readonly ListedServer[]> {
  const checked = ((await client.get(servers, SINGLETON_KEY)) ?? []).map(async (it) => {
    const record = await client.require(participants, it.participant);
    const isOnlyIssuer =
      hasRole(record, "issuer", client.now()) && !hasRole(record, "registrar", client.now());
    return isOnlyIssuer ? [] : [it];
  });
  return (await Promise.all(checked)).flat();
}

/** What each registrar holds about the caller, as JSON. */
export async function exportPersonalData(client: TaskClient): Promise<readonly Json[]> {
  const isEmpty = ({ person, passkeys }: PersonalData) => person === undefined && passkeys.length === 0;
  return (await askEveryServer(client, SIGNED_ROUTES.exportData))
    .filter((it) => !isEmpty(it.answer))
    .map(({ registrar, answer }) => ({ registrar, data: toJson(personalDataSchema, answer) }));
}

const ERASURE_NOTES = [
  "Your account, money, orders and products stay. You get no more emails, and the registrar can no longer tell who you are if you lose your key.",
  "Your passkey will no longer sign you in on a new device. It still works in browsers that you have already signed in on, until their data is cleared. Download a backup of your key first.",
];

export const erasePersonalData = task({
  name: "participant.erase",
  localReason: "outsideLedger",
  operations: [],
  audience: ["participant"],
  title: "Erase my personal data",
  summary: "Erase your name, email address and passkeys from the registrars' servers",
  details: ERASURE_NOTES.join(" "),
  examples: ["--as dana"],
  input: {},
  async execute(client) {
    const lines = [{ label: "Erased", value: "your name, email address and passkeys" }];
    await client.confirmNow({ title: "Erase your personal data", lines, notes: ERASURE_NOTES });
    client.stopDryRunBefore("erase the data");
    await askEveryServer(client, SIGNED_ROUTES.erase);
  },
  report: "Your personal data was erased.",
});
