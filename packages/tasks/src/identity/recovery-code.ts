/** I-6, I-28: a recovery code is the seed of a signing key, so neither a registrar nor the ledger ever sees it. */
import { InputError, op } from "@touchmark/client";
import { keyFromRecoveryCode, RECOVERY_CODE_BYTES, signerOf } from "@touchmark/client/keys";
import { bytesToHex, equalBytes, type Id, utf8ToBytes } from "@touchmark/core";
import { knownPayers, participants } from "@touchmark/state";
import { field } from "../fields/field.ts";
import { task } from "../reads/task.ts";
import type { TaskClient } from "../runtime/client.ts";
import { moneyLine } from "../runtime/summary.ts";

export function newRecoveryCode(): string {
  return bytesToHex(crypto.getRandomValues(new Uint8Array(RECOVERY_CODE_BYTES))).replaceAll(
    /.{4}(?!$)/g,
    "$&-",
  );
}

/** What a business must know about the code that is its recovery key. */
export const BUSINESS_CODE_ADVICE =
  "Keep it offline, apart from your key. If your key is stolen, only this code can take your account back.";

export function signerOfCode(code: string) {
  return signerOf(keyFromRecoveryCode(code));
}

export async function checkRecoveryCode(client: TaskClient, id: Id<"acct">, code: string): Promise<void> {
  const { recoveryCode, recoveryKey } = await client.require(participants, id);
  const { publicKey } = signerOfCode(code);
  if (recoveryCode !== undefined && equalBytes(recoveryCode, publicKey)) return;
  if (recoveryKey !== undefined && equalBytes(recoveryKey, publicKey)) {
    throw new InputError(
      "this code is the account's recovery key, so you need no registrar",
      "Enter it in `touchmark key import recovery -`, and then run `touchmark participant rotate --as recovery --key NAME`.",
    );
  }
  throw new InputError(
    "the ledger does not have this recovery code for the account",
    "Check the code. If it is the one that you got last, ask your registrar.",
    "CODE_INVALID",
  );
}

export const setRecoveryCode = task({
  name: "participant.set-recovery-code",
  localReason: "secret",
  operations: ["participant.setRecoveryCode"],
  audience: ["participant"],
  title: "Replace your recovery code",
  summary:
    "Replace your recovery code as a private customer, and choose whether your bank account can recover",
  examples: ["--as dana", "--by-bank --as dana"],
  input: {
    byBank: field.flag(
      "Allow recovery by bank transfer",
      "Also accept a transfer from the bank account that first added money",
    ),
  },
  async execute(client, { byBank }, run) {
    const code = new TextDecoder().decode(await run.remember("code", () => utf8ToBytes(newRecoveryCode())));
    await run.submitOnly(async () => {
      const known = byBank ? await client.get(knownPayers, await client.me()) : undefined;
      const paid =
        known && (await moneyLine(client, "The bank account has paid in", known.paid, known.currency));
      await client.confirm({
        title: "Replace your recovery code",
        lines: [{ label: "New code", value: code }, ...(paid ? [paid] : [])],
        notes: [
          "Write down the new code, and do not email it. The old code stops working.",
          byBank
            ? "Continue only if you paid exactly this total yourself. The payer can take over your account."
            : "A bank transfer cannot recover your account.",
        ],
      });
      return op("participant.setRecoveryCode", { recoveryCode: signerOfCode(code).publicKey, byBank });
    });
    return code;
  },
  report: "Replaced your recovery code.",
  output: (out) => ({ recoveryCode: out.text("Recovery code", (it) => it.result) }),
});
