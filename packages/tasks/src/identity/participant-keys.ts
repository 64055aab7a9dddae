/** Replacing a participant's key (I-6, I-7). The caller stores a new key before passing it in. */

import { InputError, op } from "@touchmark/client";
import type { AsyncSigner } from "@touchmark/client/keys";
import { bytesToHex, equalBytes, type Id, type Nanos } from "@touchmark/core";
import { participants } from "@touchmark/state";
import { participantName } from "../records/names.ts";
import type { WorkflowClient } from "../runtime/client.ts";
import { type KeyRequestOf, verifyKeyRequest } from "./key-requests.ts";
import { requireRegistrar, requireUnusedKey } from "./participants.ts";

interface NewKeyInput {
  readonly signer: AsyncSigner;
}

/** When a pending change takes effect. Undefined if it is no longer pending. */
interface Pending {
  readonly due: Nanos | undefined;
}

/** F-10: the owner copies for a replaced key stay in the chain's history. */
const OLD_KEY_OPENS_FILES =
  "The old key still decrypts every encrypted file that the account has stored or bought. If it may have leaked, run `touchmark file reencrypt --all` with the new key. Otherwise run `touchmark file rekey --all`.";

/** Signed with the current key or the recovery key. Does nothing if the new key is already the current one. */
export async function rotateKey(client: WorkflowClient, { signer }: NewKeyInput): Promise<void> {
  const { publicKey: key } = signer;
  const me = await client.me();
  if (equalBytes((await client.require(participants, me)).key, key)) return;
  await client.submit("participant.rotate", { key }, async () => {
    await requireUnusedKey(client, key);
    const title = `Replace the key of ${await participantName(client, me)}`;
    await client.confirm({
      title,
      lines: [],
      notes: ["The old key can no longer sign transactions, and all sessions end."],
    });
    return op("participant.rotate", { key, proof: await client.proofs.participantKey(signer, me) });
  });
  client.warn(OLD_KEY_OPENS_FILES);
}

export async function setRecoveryKey(client: WorkflowClient, { signer }: NewKeyInput): Promise<Pending> {
  const { publicKey: key } = signer;
  const me = await client.me();
  await client.submit("participant.setRecoveryKey", { key }, async () => {
    await requireUnusedKey(client, key);
    return op("participant.setRecoveryKey", { key, proof: await client.proofs.recoveryKey(signer, me) });
  });
  return { due: (await client.require(participants, me)).pendingRecoveryKey?.due };
}

/** Signs a request for a registrar with the key that is to replace a lost one. Nothing is sent. */
export async function requestRecovery(
  client: WorkflowClient,
  { participant, signer }: NewKeyInput & { readonly participant: Id<"acct"> },
): Promise<KeyRequestOf<"recovery">> {
  await requireUnusedKey(client, signer.publicKey);
  const proof = await client.proofs.participantKey(signer, participant);
  return { kind: "recovery", participant, chainId: client.chainId, key: signer.publicKey, proof };
}

/** Starts a recovery or, after an objection, confirms it as the second registrar. */
export async function recoverAccount(
  client: WorkflowClient,
  { request }: { readonly request: KeyRequestOf<"recovery"> },
): Promise<Pending> {
  const { participant, key, proof } = request;
  await client.submit("participant.recover", { participant, key }, async () => {
    verifyKeyRequest(client, request);
    await requireRegistrar(client, await client.me());
    const { recovery } = await client.require(participants, participant);
    const name = await participantName(client, participant);
    if (recovery !== undefined && (!recovery.objected || recovery.second !== undefined))
      throw new InputError(
        `a recovery of ${name} is already in progress`,
        "It completes by itself unless the participant objects.",
        "WRONG_STATUS",
      );
    await client.confirm({
      title: `Give the account of ${name} to a new key${recovery === undefined ? "" : ", despite an objection"}`,
      lines: [{ label: "New key", value: bytesToHex(key) }],
      notes: [
        `Anyone can create such a request. Check with ${name} that this key is theirs.`,
        OLD_KEY_OPENS_FILES,
      ],
    });
    return recovery === undefined
      ? op("participant.recover", { participant, key, proof })
      : op("participant.recoverSecond", { participant, key });
  });
  return { due: (await client.require(participants, participant)).recovery?.due };
}

/** Objects to the pending recovery or recovery key. The ledger never has both. */
export async function objectToKeyChange(client: WorkflowClient): Promise<void> {
  await client.submit("participant.object", {}, async () => {
    const { recovery, pendingRecoveryKey } = await client.require(participants, await client.me());
    if (recovery === undefined && pendingRecoveryKey === undefined)
      throw new InputError(
        "no recovery or new recovery key is pending",
        "If your key was stolen, run `touchmark participant rotate`.",
        "WRONG_STATUS",
      );
    return op("participant.object", { to: recovery === undefined ? "recoveryKey" : "recovery" });
  });
}
