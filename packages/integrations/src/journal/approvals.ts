/** An approval runs without the server, so the server must withdraw it if its key is revoked or its request has ended. */
import { op, systemTimer } from "@touchmark/client";
import { numberIn, type Sql, textIn } from "@touchmark/client/native";
import { hexToBytes, MILLISECOND, must, toTxid } from "@touchmark/core";
import { APPROVAL_TERM, approvalRequests } from "@touchmark/state";
import { StepReceipt, type TaskClient } from "@touchmark/tasks/internal";

const POLL_MS = 1_000;

/** `CROSS JOIN` makes SQLite start from the small table. */
const ABANDONED = `SELECT t.txid, t.outcome, t.valid_until_ms
  FROM open_approvals a CROSS JOIN request_transactions t CROSS JOIN requests r CROSS JOIN api_keys k
  WHERE t.txid = a.txid AND r.id = t.request AND k.name = t.caller
  AND t.outcome IS NOT NULL AND (k.is_revoked = 1 OR r.due_ms IS NULL)`;

async function withdraw(client: TaskClient, txid: string): Promise<void> {
  const receipt = await StepReceipt.read(
    client.api,
    client.light,
    toTxid(must(hexToBytes(txid), "a stored txid")),
  );
  const { approval } = receipt.event("approval.requested");
  const isPending = async () => {
    const { status, until } = await client.require(approvalRequests, approval);
    return status === "PENDING" && client.now() <= until;
  };
  try {
    if (await isPending()) await client.submit("withdraw", txid, () => op("approval.reject", { approval }));
  } catch (error) {
    // Another replica may have been faster.
    if (await isPending()) throw error;
  }
}

/** Runs until the client's signal aborts. One failure does not delay the other withdrawals. */
export async function withdrawAbandonedApprovals(sql: Sql, client: TaskClient): Promise<void> {
  while (!client.signal.aborted) {
    const failures: unknown[] = [];
    for (const row of await sql.query(ABANDONED)) {
      const txid = textIn(row, "txid");
      const hasExpired = Date.now() > numberIn(row, "valid_until_ms") + Number(APPROVAL_TERM / MILLISECOND);
      try {
        if (row["outcome"] === "ok" && !hasExpired) await withdraw(client, txid);
        await sql.query("DELETE FROM open_approvals WHERE txid = ?", [txid]);
      } catch (error) {
        failures.push(error);
      }
    }
    if (failures.length > 0) throw failures[0];
    await systemTimer.sleep(POLL_MS, client.signal);
  }
}
