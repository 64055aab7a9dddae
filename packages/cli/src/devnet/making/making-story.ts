import { readFileSync } from "node:fs";
import { join } from "node:path";
import { Amount, type Id, LightClient, newKey, op, portableHasher, trustGenesis } from "@touchmark/client";
import { writeKeyFile } from "@touchmark/client/native";
import { CliError } from "../../cli-error.ts";
import { EXIT } from "../../exit-codes.ts";
import { ThreadTeller } from "../../thread-teller.ts";
import { treeLines } from "../../tree.ts";
import { CURRENCY } from "../devnet-home.ts";
import { design } from "./designs.ts";
import { handOver, seal } from "./handover.ts";
import { make, tender } from "./order.ts";
import { setUpWorkshop } from "./papers.ts";
import { drawn, idIn, Stage, type StageParts } from "./stage.ts";

/** Who gets what for three hinges, worked out by hand; what Cy pays is their sum. */
const PAYOUTS = {
  ivo: [1_200, "inspection"],
  fund: [225, "the community fund: 1.5 % of 149.97, rounded"],
  ada: [348, "her design, 3 · 1.16"],
  ben: [699, "his remix, 3 · 2.33"],
  otto: [240, "his kit, 3 · 0.80"],
  mia: [13_485, "making them"],
} as const;
const PRICE = 16_197;

/**
 * N-99: from a standard to a thing in a customer's hand: design and remix, a tested kit, certified material, sealed bids, a
 * machine that makes what was ordered, seals, and money that reaches everybody in one step. Whoever looks on sees that it
 * comes to what was worked out by hand, and that the thing's thread is proven.
 */
export async function tellMaking(parts: StageParts): Promise<void> {
  const stage = new Stage(parts);
  const run = Date.now().toString(36);
  const act = async <T>(what: string, play: () => Promise<T>): Promise<T> => {
    const begin = performance.now();
    const result = await play();
    parts.out.note(`${((performance.now() - begin) / 1_000).toFixed(1).padStart(5)} s  ${what}`);
    return result;
  };
  await act("Cy joins, and everybody has money", () => welcome(stage, run));
  const workshop = await act("a standard, calibrated machines, certified material", () =>
    setUpWorkshop(stage, run),
  );
  const designed = await act("Ada's design, Ben's remix, Otto's tested kit", () =>
    design(stage, workshop, run),
  );
  const before = await balances(stage);
  const order = await act("three sealed bids; of two equal ones the earlier wins", () =>
    tender(stage, designed),
  );
  const made = await act("Mia's printer makes three, Ivo measures them", () =>
    make(stage, { order, designed, workshop, run }),
  );
  const sealed = await act("each gets a seal", () => seal(stage, made));
  await act("handed over, proven to be there, and paid", () => handOver(stage, order, sealed));
  await compare(stage, before);
  await showThread(stage, made);
}

const START = { cy: 30_000, mia: 2_000, max: 2_000, moe: 2_000 };

/** A customer who wasn't there before; the registrar has seen who it is. */
async function welcome(stage: Stage, run: string): Promise<void> {
  const secret = newKey();
  // What she buys is hers also when the story is over: whoever plays on does it with her key.
  await writeKeyFile(join(stage.directory, "keys", `cy-${run}.json`), secret, undefined);
  const signer = stage.newSigner("cy", undefined, secret);
  const legalDigest = portableHasher.sha256(drawn(32));
  const registered = await stage.act(
    "registrar",
    op("participant.register", {
      key: signer.publicKey,
      proof: stage.statements.firstKey(signer, legalDigest, stage.account("registrar")),
      legalDigest,
      name: `Cy ${run}`,
      country: "DE",
    }),
  );
  stage.join("cy", idIn(registered, "acct", "participant.registered", "participant"));
  await stage.act(
    "bank",
    ...Object.entries(START).map(([name, amount]) =>
      op("currency.mint", { currency: CURRENCY, to: stage.account(name), amount: Amount.of(amount) }),
    ),
  );
}

type Balances = ReadonlyMap<string, number>;

async function balances(stage: Stage): Promise<Balances> {
  const found = new Map<string, number>();
  for (const name of ["cy", ...Object.keys(PAYOUTS)]) {
    const answer = await stage.apis[0]?.balances(stage.account(name));
    found.set(name, answer?.items.find((it) => it.currency === CURRENCY)?.balance.free ?? 0);
  }
  return found;
}

async function compare(stage: Stage, before: Balances): Promise<void> {
  const after = await balances(stage);
  const gained = (name: string) => (after.get(name) ?? 0) - (before.get(name) ?? 0);
  const rows = Object.entries(PAYOUTS).map(([payee, [amount, what]]) => {
    return { payee, got: gained(payee), expected: amount, for: what };
  });
  stage.out.list(["payee", "got", "expected", "for"], rows, "nobody was paid");
  const isRight = rows.every((it) => it.got === it.expected) && gained("cy") === -PRICE;
  if (!isRight) throw differs("the payments aren't those that were worked out by hand");
  stage.out.note(`Cy has paid ${PRICE / 100} ${CURRENCY}: all of it has reached somebody`);
}

/** What one node says of a thing, held against what the validators signed: the light client believes the genesis alone. */
async function showThread(stage: Stage, made: readonly Id<"unit">[]): Promise<void> {
  const [unit] = made;
  const [api] = stage.apis;
  if (unit === undefined || api === undefined) throw differs("nothing was made");
  const genesis: unknown = JSON.parse(readFileSync(join(stage.directory, "genesis.json"), "utf8"));
  const teller = new ThreadTeller(api, new LightClient(api, trustGenesis(genesis)));
  const { text, branches = [], height, events } = await teller.tree(unit);
  for (const line of treeLines({ text, branches })) stage.out.note(line);
  stage.out.note(`verified: ${events} events, none left out, under the signatures of height ${height}`);
}

function differs(what: string): CliError {
  return new CliError(
    "STORY_DIFFERS",
    EXIT.network,
    what,
    "this must never happen: keep the folder and report it",
  );
}
