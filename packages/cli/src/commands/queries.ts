import {
  type Api,
  balancesAnswer,
  blockAnswer,
  blocksAnswer,
  bytesToHex,
  clocksAnswer,
  Height,
  hexToBytes,
  type Id,
  idFromText,
  idToText,
  isRejection,
  peersAnswer,
  statusAnswer,
  toJson,
  validatorsAnswer,
} from "@touchmark/client";
import type { Command } from "commander";
import { usage } from "../cli-error.ts";
import { withExample } from "../help.ts";
import { isObject, objectOf, rowsOf, textOf } from "../json-object.ts";
import type { Row } from "../output.ts";
import type { SessionOf } from "../program.ts";
import { type Session, wholeNumber } from "../session.ts";

const KEY_BYTES = 32;
const BLOCKS_MAX = 1_000;
/** N-115 */
const AS_OF = [
  "--height <height>",
  "as it was behind this height (the node runs with storage.history)",
] as const;

interface AsOf {
  readonly height?: string;
}

function asOf(text: string | undefined): { readonly height?: Height } {
  if (text === undefined) return {};
  return { height: Height.of(wholeNumber("--height", text, 0, Number.MAX_SAFE_INTEGER)) };
}

/** An account by its id, by a public key, or by the name of a key of one's own. */
async function accountOf({ keys, api }: Session, text: string): ReturnType<typeof byKey> {
  const id = idFromText("acct", text);
  if (!isRejection(id)) return id;
  const key = hexToBytes(text) ?? hexToBytes(await keys.publicKey(text));
  if (key?.length !== KEY_BYTES)
    throw usage(`${text} is no account`, "name an id, a public key, or a key of yours");
  return await byKey(api, key);
}

async function byKey(api: Api, key: Uint8Array) {
  return (await api.participant(key)).id;
}

function addBlockCommand(program: Command, sessionOf: SessionOf): void {
  const command = program.command("block [height]");
  command
    .description("a block with its transactions; without a height the newest ones")
    .option("--limit <count>", "how many of the newest", "10")
    .action(async (text: string | undefined, { limit }: { limit: string }, self: Command) => {
      const { api, out, isJson } = sessionOf(self);
      if (text === undefined) {
        const page = await api.blocks({ limit: wholeNumber("--limit", limit, 1, BLOCKS_MAX) });
        const columns = ["height", "transactionCount", "eventCount", "isFinal", "horizon", "stateRoot"];
        out.list(columns, rowsOf(toJson(blocksAnswer, page)), "the chain has no block yet");
        return;
      }
      const answer = await api.block(Height.of(wholeNumber("a height", text, 0, Number.MAX_SAFE_INTEGER)));
      const { transactions, finality, ...block } = objectOf(toJson(blockAnswer, answer));
      out.record(isJson ? { ...block, transactions, finality } : block);
      const rows: readonly Row[] = Array.isArray(transactions) ? transactions.filter(isObject) : [];
      if (!isJson) out.list(["txid", "time", "expired"], rows, "no transactions");
    });
  withExample(command, "block", "block 12");
}

/** What a node says of the chain and of itself. */
export function addQueryCommands(program: Command, sessionOf: SessionOf): void {
  const status = program
    .command("status")
    .description("how far the chain is, as the node sees it")
    .action(async (_: object, command: Command) => {
      const { api, out } = sessionOf(command);
      out.record(objectOf(toJson(statusAnswer, await api.status())));
    });
  withExample(status, "status --node http://127.0.0.1:7702");
  addBlockCommand(program, sessionOf);

  const validators = program
    .command("validators")
    .description("who validates, and who comes and goes")
    .action(async (_: object, command: Command) => {
      const { api, out } = sessionOf(command);
      const rows = rowsOf(toJson(validatorsAnswer, await api.validators())).map(({ record, ...it }) => ({
        ...it,
        ...(isObject(record) ? record : {}),
      }));
      out.list(["key", "status", "isInSet", "participant"], rows, "no validators");
    });
  withExample(validators, "validators");

  const peers = program
    .command("peers")
    .description("to whom the node is connected, what is held against them, and who is banned")
    .action(async (_: object, command: Command) => {
      const { api, out } = sessionOf(command);
      const { items = [], bans = [] } = objectOf(toJson(peersAnswer, await api.peers()));
      const columns = ["key", "address", "direction", "bytesIn", "bytesOut", "queuedBytes", "score"];
      out.list(columns, rowsOf({ items }), "the node is connected to nobody");
      const banned = rowsOf({ items: bans });
      if (banned.length > 0) out.list(["who", "why", "until"], banned, "");
    });
  withExample(peers, "peers");

  const clocks = program
    .command("clocks")
    .description("by how many nanoseconds each validator's clock is ahead of the node's")
    .action(async (_: object, command: Command) => {
      const { api, out } = sessionOf(command);
      const rows = rowsOf(toJson(clocksAnswer, await api.clocks()));
      out.list(["key", "offset", "measuredAt"], rows, "no other validator has answered yet");
    });
  withExample(clocks, "clocks");
}

/** Page by page: one may be empty, and go on all the same. */
async function allBalances(
  api: Api,
  account: Id<"acct">,
  when: { readonly height?: Height },
): Promise<ReturnType<typeof rowsOf>> {
  const rows: ReturnType<typeof rowsOf>[number][] = [];
  let page = await api.balances(account, when);
  for (;;) {
    rows.push(...rowsOf(toJson(balancesAnswer, page)));
    if (page.next === undefined) return rows;
    page = await api.balances(account, { ...when, after: page.next });
  }
}

/** What somebody has, and who somebody is: by an id, a public key, or the name of a key of one's own. */
export function addAccountCommands(nouns: ReadonlyMap<string, Command>, sessionOf: SessionOf): void {
  const balanceCommand = nouns
    .get("pay")
    ?.command("balance [account]")
    .description("what an account has; yours without one")
    .option("--as <name>", "the key whose account it is")
    .option(...AS_OF)
    .action(async (text: string | undefined, { as, height }: { as?: string } & AsOf, command: Command) => {
      const session = sessionOf(command);
      const [only] = session.keys.names();
      const who = text ?? as ?? only;
      if (who === undefined)
        throw usage("whose balance?", "name an account, a public key, or a key of yours");
      const account = await accountOf(session, who);
      const rows = (await allBalances(session.api, account, asOf(height))).map(({ currency, balance }) => ({
        account: idToText("acct", account),
        currency: textOf(currency),
        ...(isObject(balance) ? balance : {}),
      }));
      session.out.list(["currency", "free", "held", "frozen"], rows, "nothing");
    });
  if (balanceCommand !== undefined) withExample(balanceCommand, "pay balance", "pay balance acct1…");

  const reputation = nouns
    .get("participant")
    ?.command("reputation <account>")
    .description("what a participant is known for: each number counts legal persons")
    .option(...AS_OF)
    .action(async (text: string, { height }: AsOf, command: Command) => {
      const session = sessionOf(command);
      const known = await session.api.reputation(await accountOf(session, text), asOf(height));
      const rows = (["maker", "buyer"] as const).map((side) => ({ side, ...known[side] }));
      session.out.list(["side", ...Object.keys(known.maker)], rows, "nothing");
    });
  if (reputation !== undefined) withExample(reputation, "participant reputation acct1…");

  const show = nouns
    .get("participant")
    ?.command("show <account>")
    .description("a participant, by its id, its public key, or the name of a key of yours")
    .option(...AS_OF)
    .action(async (text: string, { height }: AsOf, command: Command) => {
      const session = sessionOf(command);
      const { id, record } = await session.api.participant(await accountOf(session, text), asOf(height));
      const { name, status, country, key, roles } = record;
      const held = roles.map((it) => it.role).join(", ");
      session.out.record({
        id: idToText("acct", id),
        name,
        status,
        country,
        key: bytesToHex(key),
        roles: held,
      });
    });
  if (show !== undefined) withExample(show, "participant show acct1…");
}
