/**
 * I-7: requests for a recovery. The server only queues them. Access to a mailbox does not prove who a person is,
 * and the server's key cannot start a recovery. The ledger checks a customer's evidence (I-28).
 */
import { equalBytes, type Id, MILLISECOND, Nanos, portableVerifier, toId } from "@touchmark/core";
import { keys, participants, possessionDigest } from "@touchmark/state";
import {
  type EmailConfirmation,
  type QueuedRecovery,
  RECOVERY_REQUESTS_MAX,
  RECOVERY_ROUTES,
} from "@touchmark/tasks/internal/identity";
import { HttpError } from "../server/http-error.ts";
import type { Registrar } from "./registrar.ts";
import { addOpenRoute, addSignedRoute, requireRegistrarReader } from "./routes.ts";

const KEPT_MS = 30 * 86_400_000;

const TABLE = `CREATE TABLE IF NOT EXISTS recovery_requests (
  account BLOB PRIMARY KEY REFERENCES people (account) ON DELETE CASCADE,
  key BLOB NOT NULL, proof BLOB NOT NULL, code_proof BLOB, received_at INTEGER NOT NULL)`;

/** Only a caller that has the code learns whether the address has an account. */
function accountOf({ codes, people }: Registrar, confirmation: EmailConfirmation): Id<"acct"> {
  codes.check(confirmation, Date.now());
  const account = people.findByEmail(confirmation.email)?.account;
  if (account !== undefined) return account;
  throw new HttpError(
    404,
    "NOT_FOUND",
    "This registrar has no account for this address. Try another address.",
  );
}

/** A request stays listed until its key has taken effect or was vetoed, because the second registrar needs it too. */
async function openRequests({ server: { client }, people }: Registrar): Promise<readonly QueuedRecovery[]> {
  people.db.run("DELETE FROM recovery_requests WHERE received_at < ?", [Date.now() - KEPT_MS]);
  const rows = people.db.all("SELECT * FROM recovery_requests ORDER BY received_at LIMIT ?", [
    RECOVERY_REQUESTS_MAX,
  ]);
  const open: QueuedRecovery[] = [];
  for (const { account, key, proof, code_proof: signed, received_at: receivedAtMs } of rows) {
    if (!(account instanceof Uint8Array && key instanceof Uint8Array && proof instanceof Uint8Array)) {
      continue;
    }
    const participant = toId("acct", account);
    const { recovery } = await client.require(participants, participant);
    const isOpen = (await client.get(keys, key)) === undefined || (recovery && equalBytes(recovery.key, key));
    const person = isOpen ? people.find({ account: participant }) : undefined;
    const receivedAt = Nanos.of(BigInt(Number(receivedAtMs)) * MILLISECOND);
    const request = { participant, key, proof, codeProof: signed instanceof Uint8Array ? signed : undefined };
    if (person === undefined) people.db.run("DELETE FROM recovery_requests WHERE key = ?", [key]);
    else open.push({ ...request, name: person.details.name, email: person.email, receivedAt });
  }
  return open;
}

export function addRecoveryRoutes(registrar: Registrar): void {
  const { server, people, codes } = registrar;
  people.db.define(TABLE);
  addOpenRoute(server, RECOVERY_ROUTES.findAccount, (it) => ({ participant: accountOf(registrar, it) }));
  addOpenRoute(server, RECOVERY_ROUTES.request, ({ confirmation, key, proof, codeProof }) => {
    const account = accountOf(registrar, confirmation);
    const message = possessionDigest(server.client.light.chain, "participant", key, account);
    if (!portableVerifier.verify({ algorithm: "ed25519", publicKey: key, message, signature: proof })) {
      throw new HttpError(400, "POSSESSION_UNPROVEN", "The key has not signed a request for this account.");
    }
    people.db.transaction(() => {
      codes.spend(confirmation);
      people.db.run("INSERT OR REPLACE INTO recovery_requests VALUES (?, ?, ?, ?, ?)", [
        account,
        key,
        proof,
        codeProof ?? null,
        Date.now(),
      ]);
    });
    return {};
  });
  addSignedRoute(server, RECOVERY_ROUTES.list, async (_, signer) => {
    await requireRegistrarReader(server, signer);
    return { items: await openRequests(registrar) };
  });
}
