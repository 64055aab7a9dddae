import { ClientError } from "@touchmark/client";
import {
  fetchProof,
  isDisclosureProof,
  openProofFile,
  verifyDisclosureProof,
  verifyProofFile,
} from "@touchmark/client/light";
import { parseEntryKey } from "@touchmark/client/text";
import { printDisclosure } from "../domains/channels/disclosure-output.ts";
import { command, commands } from "../session/command.ts";
import { usageError } from "../terminal/errors.ts";
import { readJson } from "../terminal/files.ts";

const getCommand = command("chain proof get <key>", {
  summary: "Print the proof for an id, a currency, a balance (acct1…/EUR) or a raw key in hex",
  examples: ["chain proof get unit1… > unit.proof"],
}).onSession(async (session, text: string) => {
  const key = parseEntryKey(text);
  if (key === undefined) {
    throw usageError(
      `invalid state key ${text}`,
      "Use an id such as unit1…, a currency code, or acct1…/EUR.",
    );
  }

  const { api } = session;
  const trusted = await session.trusted();
  const chainId = trusted?.chainId ?? (await api.status()).chainId;
  const light = await session.light();
  const head = await light?.readHead();
  const file = await fetchProof(api, chainId, key);

  // Do not output a proof that would fail verification, or that the node has replayed (N-150).
  const proven = trusted && verifyProofFile(trusted, file);
  if (proven !== undefined && head !== undefined && proven.height < head.header.height) {
    throw new ClientError(
      "STALE",
      api.url,
      `got height ${proven.height}, expected at least ${head.header.height}`,
    );
  }

  session.io.out(`${JSON.stringify(file)}\n`);
});

const verifyCommand = command("chain proof verify <file>", {
  summary: "Verify a proof file offline against a genesis (--trust)",
  details:
    "If the file's signers are no longer validators, the witnesses of the saved network must confirm it.",
  examples: ["chain proof verify unit.proof --trust genesis.json"],
}).onSession(async (session, file: string) => {
  const json = await readJson(session.io, file);
  if (isDisclosureProof(json)) {
    const main = await session.on(undefined).refreshedTrust();
    return void printDisclosure(session, await verifyDisclosureProof(main, json));
  }
  const trusted = await session.refreshedTrust();
  const proven = await openProofFile(trusted, json);
  const { record, ...location } = proven;
  if (session.isJson) return session.out.record({ ...proven });
  session.out.record({
    proven: record === undefined ? "the entry does not exist" : "the entry exists",
    ...location,
  });
  if (record !== undefined) session.out.details(record);
});

/** N-122: commands that export and verify proof files. */
export const addProofCommands = commands(getCommand, verifyCommand);
