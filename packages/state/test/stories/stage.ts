/** What is there before the first row: the cast, its money, the parameters, named moments. */
import { Amount, addNanos, DAY, must, Nanos } from "@touchmark/core";
import type { GenesisBody } from "../../src/engine/genesis.ts";
import { ROLES } from "../../src/records/identity.ts";
import { isParameterName, parameterOf, type StoredParameter } from "../../src/records/parameters.ts";
import { genesisBodyOf } from "../support/genesis.ts";
import { codeOf, Ledger, type LedgerOptions } from "../support/ledger.ts";
import { digestOf, keyOf } from "../support/parties.ts";
import type { Coverage } from "../support/transition-table.ts";
import { Names } from "./names.ts";
import type { Story } from "./parse.ts";
import { type Complain, StoryError } from "./written.ts";

export interface Stage {
  readonly ledger: Ledger;
  readonly names: Names;
  /** Who may send: by the name of the key. */
  readonly cast: ReadonlySet<string>;
  /** Senders, each with the stamps that it has used. */
  readonly timestamped: Set<string>;
}

interface Item {
  readonly name: string;
  readonly value: string;
  readonly complain: Complain;
}

const RESERVES = Amount.of(1_000_000);
const RESERVES_HOLD = Nanos.of(30n * DAY);
const MOMENT = Nanos.of(1n);

/** `Sue supplier`: a name, and the words behind it. */
function itemsOf({ file, headers }: Story, header: string): readonly Item[] {
  return headers
    .filter((it) => it.name === header)
    .flatMap(({ line, items }) =>
      items.map((item) => {
        const [, name = "", value = ""] = /^(.*?)(?:(?: = | )(.*))?$/.exec(item) ?? [];
        const complain: Complain = (message) => {
          throw new StoryError(file, line, message);
        };
        return { name, value, complain };
      }),
    );
}

function participantsOf(cast: readonly Item[]): GenesisBody["participants"] {
  const all = genesisBodyOf().participants;
  const told = new Map(cast.map((it) => [it.name, it]));
  const stranger = cast.find((it) => it.value !== "new" && !all.some(({ name }) => name === it.name));
  stranger?.complain(
    `"${stranger.name}" isn't there at the genesis: new, or one of ${all.map((it) => it.name)}`,
  );
  return all.map((entry) => {
    const item = told.get(entry.name ?? "");
    if (item === undefined) return entry;
    if (item.value === "new") return item.complain(`${item.name} is there from the genesis on`);
    const words = item.value === "" || item.value === "no role" ? [] : item.value.split(" and ");
    const roles = words.map((word) => {
      return ROLES.find((it) => it === word) ?? item.complain(`"${word}" is none of ${ROLES.join(", ")}`);
    });
    return { ...entry, roles };
  });
}

function parametersOf(items: readonly Item[], names: Pick<Names, "readings">): GenesisBody["parameters"] {
  return items.map(({ name, value: text, complain }) => {
    if (!isParameterName(name)) return complain(`"${name}" is no parameter`);
    const [value] = names.readings(text, complain);
    return { number: parameterOf(name).number, value: storedOf(value) ?? complain(`"${text}" is no value`) };
  });
}

function storedOf(value: unknown): StoredParameter | undefined {
  if (typeof value === "number") return { kind: "number", value };
  return Nanos.is(value) ? { kind: "nanos", value } : undefined;
}

function genesisFor(story: Story, cast: readonly Item[]): Partial<GenesisBody> {
  const base = genesisBodyOf();
  const validating = itemsOf(story, "validators");
  const validators = validating.map(({ name, complain }) => {
    const key = keyOf(`validator of ${name}`);
    return (
      base.validators.find((it) => Buffer.compare(it.key, key) === 0) ?? complain(`${name} has no such key`)
    );
  });
  const parameters = itemsOf(story, "parameters");
  const participants = participantsOf(cast);
  const isUsual = participants.every((it, i) => `${it.roles}` === `${base.participants[i]?.roles}`);
  return {
    ...(isUsual ? {} : { participants }),
    ...(validators.length === 0 ? {} : { validators }),
    ...(parameters.length === 0 ? {} : { parameters: parametersOf(parameters, new Names(new Ledger())) }),
  };
}

/** Money is minted against reserves for thirty days, within the first two nanoseconds. */
function fund(ledger: Ledger, names: Names, funds: readonly Item[]): void {
  const reserves = { currency: "EUR", amount: RESERVES, until: addNanos(ledger.now, RESERVES_HOLD) };
  const attested = ledger.sendAny({
    by: "Att",
    time: addNanos(ledger.now, MOMENT),
    ops: [{ kind: "currency.attest", ...reserves, digest: digestOf("reserves") }],
  });
  const ops = funds.map(({ name, value, complain }) => {
    if (!/^\d+$/.test(value)) complain(`"${value}" is no amount of EUR`);
    const amount = Amount.of(Number(value));
    return { kind: "currency.mint", currency: "EUR", to: names.participant(name, complain), amount };
  });
  const minted = ledger.sendAny({ by: "Iss", time: addNanos(ledger.now, MOMENT), ops });
  const refused = [attested, minted].map(codeOf).find((it) => it !== "ok");
  if (refused !== undefined) funds[0]?.complain(`this money can't be minted: ${refused}`);
}

/** For the first of the stories; those that go on after it add moments. */
export function setStage(
  stories: readonly Story[],
  coverage?: Coverage,
  create = (options: LedgerOptions) => new Ledger(options),
): Stage {
  const story = must(stories[0], "a story");
  const cast = itemsOf(story, "cast");
  if (cast.length === 0) throw new StoryError(story.file, 1, "a story has a cast");
  const genesis = genesisFor(story, cast);
  const ledger = create(coverage === undefined ? { genesis } : { genesis, coverage });
  const names = new Names(ledger);
  for (const { name, value, complain } of cast)
    if (value !== "new") names.name(name, ledger.id(name), complain);
  for (const { name, value, complain } of stories.flatMap((it) => itemsOf(it, "moments")))
    names.moments.set(name, names.moment(value, complain));
  const funds = itemsOf(story, "money");
  if (funds.length > 0) fund(ledger, names, funds);
  return { ledger, names, cast: new Set(cast.map((it) => it.name)), timestamped: new Set() };
}
