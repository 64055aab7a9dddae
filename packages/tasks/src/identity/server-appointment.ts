/** The managed account of a company's integration server. The server's key never leaves its host. */

import { InputError, op } from "@touchmark/client";
import type { AsyncSigner } from "@touchmark/client/keys";
import { endorse } from "@touchmark/client/light";
import { bytesToHex, equalBytes, type Id } from "@touchmark/core";
import { keys, type StaffRole } from "@touchmark/state";
import { type KeyRequestOf, keyRequestField, verifyKeyRequest } from "../fields/key-requests.ts";
import { sharePartnersWith } from "../files/partner-list.ts";
import { shareOrderKeys } from "../messages/staff.ts";
import { task } from "../reads/task.ts";
import { type StaffMember, staffMember } from "../records/staff.ts";
import type { TaskClient } from "../runtime/client.ts";
import { confirmStaffTerms, DEFAULT_PERIOD, periodField, STAFF_FIELDS } from "./staff.ts";

const { roles: _, ...TERM_FIELDS } = STAFF_FIELDS;

export async function requestAppointment(
  { chainId, proofs }: TaskClient,
  signer: AsyncSigner,
  participant: Id<"acct">,
): Promise<KeyRequestOf<"device">> {
  const proof = await proofs.deviceKey(signer, participant);
  return { kind: "device", participant, chainId, key: signer.publicKey, proof };
}

/** The appointment of the caller's server that has this key. */
export async function findServer(client: TaskClient, key: Uint8Array): Promise<StaffMember | undefined> {
  const use = await client.get(keys, key);
  const found = use?.kind === "device" ? await staffMember(client, await client.me(), use.id) : undefined;
  return found?.staff.roles.includes("integration") ? found : undefined;
}

function unusableKey(): InputError {
  return new InputError(
    "the server's appointment has ended, or its key belongs to another account",
    "Move the server's key file away, and set up the server again. It keeps its data.",
    "KEY_USED",
  );
}

export const appointServer = task({
  name: "participant.staff.appoint-server",
  localReason: "outsideLedger",
  operations: ["delegation.appoint", "delegation.update", "delegation.renewDevices"],
  offeredWith: "delegation.invite",
  audience: ["verified"],
  title: "Appoint an integration server",
  summary: "Let an integration server act for your company, within a limit",
  details:
    "The default period is 30 days. For single sign-on, also give it an administrator's bounds. Repeat this to renew the appointment. Limits and bounds that you leave out then stay as they are.",
  examples: ["server.json --limit 1000 --as mia"],
  input: {
    request: keyRequestField("device", "Server request", "The request that was created on the server"),
    ...TERM_FIELDS,
    period: periodField.optional(),
  },
  async execute(client, { request, ...input }, run) {
    const { key, proof } = request;
    await run.submitOnly(async () => {
      verifyKeyRequest(client, request);
      if (!equalBytes(request.participant, await client.me())) {
        throw new InputError("the request is for another company", "Use that company's key.");
      }
      const old = await findServer(client, key);
      if (old === undefined && (await client.get(keys, key)) !== undefined) throw unusableKey();
      const bounds = input.mayGrant ?? input.people ?? input.cap ?? old?.staff.administers;
      const roles: StaffRole[] = bounds === undefined ? ["integration"] : ["integration", "administrator"];
      const title = `${old === undefined ? "Appoint" : "Renew"} your integration server`;
      const notes = [
        `Its key is ${bytesToHex(key)}.`,
        "It can also issue product passports in your name, and read the delivery addresses of open orders.",
      ];
      const { period = old?.staff.period ?? DEFAULT_PERIOD } = input;
      const terms = await confirmStaffTerms(client, title, { ...input, roles, period }, notes, old?.staff);
      if (old === undefined) return op("delegation.appoint", { ...terms, key, proof, keyUntil: terms.until });
      return [
        op("delegation.update", { to: old.member, ...terms }),
        op("delegation.renewDevices", { keys: [key], until: terms.until }),
      ];
    });
    const server = await findServer(client, key);
    if (server === undefined) throw unusableKey();
    const { member, until } = server;
    await sharePartnersWith(client, run, member);
    await shareOrderKeys(client, [member]);
    const endorsement = await endorse(client.light.chain, await client.participantSigner(), key, until);
    return { member, until, endorsement };
  },
  report: "Appointed the server. If it issues product passports, set `endorsement` in its configuration.",
  output: (out) => ({
    member: out.id("Member", "acct", (it) => it.result.member),
    until: out.time("Expires", (it) => it.result.until),
    endorsement: out.text("Endorsement", (it) => it.result.endorsement),
  }),
});
