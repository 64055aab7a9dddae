/** Replacing a participant's key (I-6, I-7). The caller stores a new key before passing it in. */

import { InputError, op } from "@touchmark/client";
import type { AsyncSigner } from "@touchmark/client/keys";
import { bytesToHex, equalBytes, type Id, idToText } from "@touchmark/core";
import { machines, participants, recoveryCodeDigest } from "@touchmark/state";
import { field } from "../fields/field.ts";
import { type KeyRequestOf, keyRequestField, verifyKeyRequest } from "../fields/key-requests.ts";
import { renewMessageKey } from "../messages/keys.ts";
import { task } from "../reads/task.ts";
import { participantName } from "../records/names.ts";
import type { TaskClient } from "../runtime/client.ts";
import { suggest } from "../runtime/task.ts";
import { requireUnusedKey } from "./checks.ts";
import { checkRecoveryCode, signerOfCode } from "./recovery-code.ts";

/** The caller has stored this key durably. Only its public part identifies the request. */
export const newKeyField = field.provided<AsyncSigner>("New key", (it) => it.publicKey);

/** F-10: the owner copies for a replaced key stay in the chain's history. */
const OLD_KEY_OPENS_FILES =
  "The old key still decrypts every encrypted file that the account has stored or bought. If it may have leaked, re-encrypt all files with the new key. Otherwise rekey them.";

const PENDING_KEY_DISCARDED =
  "A recovery key that is not active yet is discarded. If it is yours, create a new one afterwards.";

export const DEBTS_REMAIN =
  'The ledger still collects debts that a thief accepted with the old key. If it was stolen, list your invoices to pay since the theft. To keep your income from such debts, see "Move to a new account" in docs/guide/how-to/registrar.md.';

const MACHINES_KEEP_KEYS =
  "Your machines keep their keys. If your key was stolen, list your machines, and suspend each one that the thief may have registered or given a new key.";
const MACHINES_SHOWN_MAX = 20;

/** Returns none if the node refuses, because a failed list must never delay the replacement of a stolen key. */
async function activeMachineIds(client: TaskClient, owner: Id<"acct">): Promise<readonly string[]> {
  const query = { of: idToText("acct", owner), status: "ACTIVE", limit: MACHINES_SHOWN_MAX };
  const page = await client.api.list(machines, query).catch(() => undefined);
  return (page?.items ?? [])
    .filter(({ record }) => equalBytes(record.owner, owner))
    .map(({ id }) => idToText("mach", id));
}

/** Signed with the current key or the recovery key. Does nothing if the new key is already the current one. */
export const rotateKey = task({
  name: "participant.rotate",
  localReason: "newKey",
  operations: ["participant.rotate", "delegation.revokeAll"],
  audience: ["participant"],
  title: "Replace your key",
  summary: "Replace your key with a new one",
  details:
    "Keep the old key until you have rekeyed all your files. It can decrypt them until you re-encrypt them.",
  examples: ["--as dana", "--as dana-recovery --key dana-new"],
  input: {
    signer: newKeyField,
    endDelegations: field.flag(
      "End all delegations",
      "Also remove your staff, delegates and auditors. Choose this if the old key may have been stolen",
    ),
  },
  async execute(client, { signer, endDelegations }, run) {
    const { publicKey: key } = signer;
    const me = await client.me();
    const { key: current } = await client.require(participants, me);
    if (equalBytes(current, key)) {
      // The proven key decides, so the caller can finish even if no node still knows the earlier transaction.
      if (!(await run.hasEffects())) return;
      client.reportResumed();
      return client.warn(OLD_KEY_OPENS_FILES);
    }
    // I-6: the ledger ends the delegations by itself if the recovery key signs.
    const isRecovery = !equalBytes(current, await client.publicKey());
    await run.submitOnly(async () => {
      const title = `Replace the key of ${await participantName(client, me)}`;
      const { staffGeneration, delegates, pendingRecoveryKey } = await client.require(participants, me);
      const label = isRecovery || endDelegations ? "Loses its access" : "Keeps its access";
      const names = await Promise.all(delegates.map((it) => participantName(client, it)));
      if (staffGeneration !== undefined) names.push("Your staff");
      // In members mode, a recovery key cannot list machines.
      const machineIds = isRecovery ? [] : await activeMachineIds(client, me);
      await client.confirm({
        title,
        lines: [
          ...names.map((value) => ({ label, value })),
          ...machineIds.map((value) => ({ label: "Keeps its key", value })),
        ],
        notes: [
          "The old key can no longer sign transactions, and all sessions end.",
          ...(pendingRecoveryKey === undefined ? [] : [PENDING_KEY_DISCARDED]),
        ],
      });
      const proof = await client.proofs.participantKey(signer, me);
      return [
        ...(endDelegations && !isRecovery ? [op("delegation.revokeAll", {})] : []),
        op("participant.rotate", { key, proof }),
        ...(await renewMessageKey(client, signer)),
      ];
    });
    // Read again, because a thief can add a delegate until the rotation executes.
    const rotated = await client.require(participants, me);
    for (const delegate of rotated.delegates) {
      client.warn(
        `${await participantName(client, delegate)} can still act for you. Revoke the delegation if you did not grant it.`,
      );
    }
    if (rotated.staffGeneration !== undefined && !isRecovery && !endDelegations) {
      client.warn("Your staff can still act for you. If the old key was stolen, remove them all.");
    }
    // Only a verified participant can register machines.
    if (rotated.memberSince !== undefined) client.warn(MACHINES_KEEP_KEYS);
    client.warn(OLD_KEY_OPENS_FILES);
    if (isRecovery || endDelegations) client.warn(DEBTS_REMAIN);
  },
  report: "Replaced your key.",
});

export const setRecoveryKey = task({
  name: "participant.set-recovery-key",
  localReason: "newKey",
  operations: ["participant.setRecoveryKey"],
  audience: ["verified"],
  title: "Create a recovery key",
  summary: "Create a recovery key, which can replace a lost or stolen key",
  details:
    "It becomes active after the period in the parameter recoveryKeyDelay, or recoveryDelay if it replaces one.",
  examples: ["--as dana"],
  input: { signer: newKeyField },
  execute: (client, { signer }, run) =>
    run.submitOnly(async () => {
      const proof = await client.proofs.recoveryKey(signer, await client.me());
      return op("participant.setRecoveryKey", { key: signer.publicKey, proof });
    }),
  async report({ client }) {
    const { pendingRecoveryKey } = await client.require(participants, await client.me());
    return {
      message: "Created a recovery key. Move its file to offline storage.",
      activeFrom: pendingRecoveryKey?.due,
    };
  },
  output: (out) => ({ effectiveAt: out.optional.time("Active from", (it) => it.report.activeFrom) }),
});

export interface RecoveryKeys {
  readonly signer: AsyncSigner;
  /** I-28: without it, a customer must confirm the new key by a bank transfer. */
  readonly recoveryCode?: string | undefined;
}

/** Signs a request for two registrars with the key that is to replace a lost one. Nothing is sent. */
export async function requestRecovery(
  client: TaskClient,
  { participant, signer, recoveryCode }: RecoveryKeys & { readonly participant: Id<"acct"> },
): Promise<KeyRequestOf<"recovery">> {
  await requireUnusedKey(client, signer.publicKey);
  const proof = await client.proofs.participantKey(signer, participant);
  if (recoveryCode) await checkRecoveryCode(client, participant, recoveryCode);
  const digest = recoveryCodeDigest(client.light.chain, participant, signer.publicKey);
  const codeProof = recoveryCode ? signerOfCode(recoveryCode).sign(digest) : undefined;
  return { kind: "recovery", participant, chainId: client.chainId, key: signer.publicKey, proof, codeProof };
}

export const recoverAccount = task({
  name: "participant.recover",
  operations: ["participant.recover", "participant.recoverSecond"],
  audience: ["registrar"],
  title: "Recover an account",
  summary: "Give an account a new key, as a registrar",
  details:
    "A second, independent registrar must run this with the same request. The key takes effect a delay after that, unless the participant objects.",
  examples: ["recovery.json --as registrar"],
  input: { request: keyRequestField("recovery", "Recovery request", "The file that the participant sent") },
  execute: (client, { request }, run) =>
    run.submitOnly(async () => {
      const { participant, key, proof, codeProof } = request;
      verifyKeyRequest(client, request);
      const { recovery } = await client.require(participants, participant);
      const name = await participantName(client, participant);
      await client.confirm({
        title: `${recovery === undefined ? "Start" : "Confirm"} giving the account of ${name} to a new key`,
        lines: [{ label: "New key", value: bytesToHex(key) }],
        notes: [
          `Anyone can create such a request. Check with ${name} that this key is theirs.`,
          OLD_KEY_OPENS_FILES,
        ],
      });
      return recovery === undefined
        ? op("participant.recover", { participant, key, proof, codeProof })
        : op("participant.recoverSecond", { participant, key });
    }),
  async report({ client, input: { request } }) {
    const { recovery } = await client.require(participants, request.participant);
    const participant = idToText("acct", request.participant);
    const isConfirmed = recovery?.second !== undefined;
    const stage = isConfirmed ? "is confirmed" : "needs a second, independent registrar";
    return {
      message: `The recovery of ${await participantName(client, request.participant)} ${stage}.`,
      isConfirmed,
      due: recovery?.due,
      next: [suggest("participant.show", participant)],
    };
  },
  output: (out) => ({
    participant: out.id("Participant", "acct", (it) => it.input.request.participant),
    effectiveAt: out.optional.time("Takes effect", (it) =>
      it.report.isConfirmed ? it.report.due : undefined,
    ),
    confirmBy: out.optional.time("Confirm by", (it) => (it.report.isConfirmed ? undefined : it.report.due)),
  }),
});

/** The ledger never has a pending recovery and a pending recovery key at the same time. */
export const objectToKeyChange = task({
  name: "participant.object",
  operations: ["participant.object"],
  audience: ["participant"],
  title: "Object to the key change",
  summary: "Object to a recovery or a new recovery key that you did not ask for",
  examples: ["--as dana"],
  input: {},
  inbox: ["participant.object"],
  execute: (client, _, run) =>
    run.submitOnly(async () => {
      const { recovery, pendingRecoveryKey } = await client.require(participants, await client.me());
      if (recovery === undefined && pendingRecoveryKey === undefined) {
        throw new InputError(
          "no recovery or new recovery key is pending",
          "If your key was stolen, replace it.",
          "WRONG_STATUS",
          { fix: suggest("participant.rotate") },
        );
      }
      return op("participant.object", { to: recovery === undefined ? "recoveryKey" : "recovery" });
    }),
  async report({ client }) {
    const participant = idToText("acct", await client.me());
    return {
      message: "Recorded your objection.",
      participant,
      next: [suggest("participant.show", participant)],
    };
  },
  output: (out) => ({ participant: out.text("Participant", (it) => it.report.participant) }),
});
