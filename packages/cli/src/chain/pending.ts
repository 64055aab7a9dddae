import { describeTransaction, isOutcomeUnknown, type Outcome, readTransaction } from "@touchmark/client";
import { Journal } from "@touchmark/client/native";
import { bytesToHex, isRejection } from "@touchmark/core";
import { isStepKey } from "@touchmark/tasks/internal";
import { command, commands } from "../session/command.ts";
import { outcomeRow, settle } from "../session/outcomes.ts";
import type { Session } from "../session/session.ts";
import { CliError, EXIT, notFoundError, usageError } from "../terminal/errors.ts";
import { objectOf, rowsOf, textOf } from "../terminal/output.ts";

const NONE_PENDING = "No transactions are pending.";

const UNFINISHED =
  "A step belongs to a task command that did not finish. Repeat that command to finish it. No step executes twice.";

/** The transactions of generated commands, and the steps of unfinished task runs. */
export function pendingTransactions({ journalHome: home }: Session) {
  const steps = Journal.unfinishedRuns(home).flatMap((run) =>
    run.entries().flatMap(([key, entry]) => (isStepKey(key) ? [{ run, key, entry }] : [])),
  );
  const single = Journal.pending(home)
    .entries()
    .map(([key, entry]) => ({ run: undefined, key, entry }));
  return [...single, ...steps].map(({ run, key, entry }) => {
    const transaction = readTransaction(entry.bytes);
    if (isRejection(transaction)) {
      throw usageError(
        `${key}.json under ${home} is corrupt`,
        "Check whether its transaction executed, then delete the file.",
      );
    }
    return { run, key, entry, transaction, txid: bytesToHex(transaction.txid) };
  });
}

function opsOf(bytes: Uint8Array): string {
  const described = describeTransaction(bytes);
  const { ops = [] } = isRejection(described) ? {} : objectOf(described.body);
  return rowsOf({ items: ops })
    .map((it) => textOf(it["kind"]))
    .join(", ");
}

async function resolveAll(session: Session): Promise<void> {
  const { out, isJson, timeoutMs, io } = session;
  const submitter = await session.submitter();
  const chainId = await session.chainId();
  const pending = pendingTransactions(session).filter((it) => it.transaction.chainId === chainId);
  const resolved = new Map<string, Outcome>();
  const rows = await Promise.all(
    pending.map(async ({ run, key, transaction, txid }) => {
      const about = { operations: opsOf(transaction.bytes), isStep: run !== undefined };
      try {
        const outcome = await submitter.submit(transaction, { timeoutMs, signal: io.interrupted });
        if (run === undefined) resolved.set(key, outcome);
        return { ...outcomeRow(outcome), ...about, isProven: outcome.isVerified };
      } catch (error) {
        if (!isOutcomeUnknown(error)) throw error;
        return { txid, ...about, status: "unknown", isProven: false };
      }
    }),
  );
  out.list(["txid", "operations", "status", "code", "isProven", "isStep"], rows, NONE_PENDING);
  if (rows.some((it) => it.isStep)) out.note(UNFINISHED);
  if (rows.length > 0 && !isJson && (await session.trusted()) === undefined) out.verification(false);
  for (const [key, outcome] of resolved) await settle(session, key, outcome);
  const unknown = rows.filter((it) => it.status === "unknown").length;
  if (unknown === 0) return;
  const advice =
    "They may still execute, so do not sign them again. Run this command later, or with another --node.";
  throw new CliError(
    "OUTCOME_PENDING",
    EXIT.pending,
    `the outcome of ${unknown} of these is not known yet`,
    advice,
  );
}

const pendingCommand = command("chain tx pending", {
  summary: "List the transactions signed here whose outcome is not known yet",
  examples: ["chain tx pending"],
  csv: true,
}).onSession((session) => {
  const rows = pendingTransactions(session).map(
    ({ run, txid, transaction: { bytes, chainId, validUntil } }) => {
      return {
        txid,
        operations: opsOf(bytes),
        chainId,
        validUntil: `${validUntil}`,
        isStep: run !== undefined,
      };
    },
  );
  session.out.list(["txid", "operations", "chainId", "validUntil", "isStep"], rows, NONE_PENDING, {
    times: ["validUntil"],
  });
  if (rows.some((it) => it.isStep)) session.out.note(UNFINISHED);
});

const resolveCommand = command("chain tx resolve", {
  summary: "Resend this chain's pending transactions and show their outcomes. Nothing executes twice.",
  examples: ["chain tx resolve"],
  csv: true,
}).onSession(resolveAll);

const forgetCommand = command("chain tx forget <txid>", {
  summary:
    "Drop a pending transaction, or all steps of its task command. If it executes or has executed, repeating its command pays twice.",
  examples: ["chain tx forget 9f86d081…"],
}).onSession(async (session, txid: string) => {
  const found = pendingTransactions(session).find((it) => it.txid === txid);
  if (found === undefined) {
    throw notFoundError(`${txid} is not pending`, "See `touchmark chain tx pending`.", "NOT_PENDING");
  }
  if (found.run !== undefined) await found.run.remove(found.run.entries());
  else await Journal.pending(session.journalHome).replace(found.key, found.entry, undefined);
  session.out.record({ forgotten: txid });
});

/** Commands for the transactions whose outcome is not known yet. */
export const addPendingCommands = commands(pendingCommand, resolveCommand, forgetCommand);
