import { type BankActivity, readBankActivity } from "@touchmark/tasks/internal/payments";
import { useEffect } from "preact/hooks";
import { useConnection } from "../../account/account.ts";
import { readingSigner } from "../../account/connection.ts";
import { useRead } from "../../account/reads.tsx";
import type { Load } from "../../network/use-load.ts";
import { usePolling } from "../../ui/use-polling.ts";

/**
 * The issuer's report of incoming transfers and withdrawals. It is read again when `revision` changes, and is undefined
 * if the browser has no key that signs without a prompt.
 */
export function useBankActivity(currency: string, revision: unknown): Load<BankActivity | undefined> {
  const connection = useConnection();
  const load = useRead(
    async (client) => {
      if (connection === undefined) return undefined;
      const { key, chain } = connection;
      const signer = readingSigner({ key, chain });
      return signer && (await readBankActivity(client, currency, signer));
    },
    [currency],
  );
  // The bank's files arrive without a new block, and a read for every block would exceed the server's rate limit.
  usePolling(load.reload);
  useEffect(load.reload, [revision]);
  return load;
}
