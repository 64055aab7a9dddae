/** Builds a story's initial state from its headers: participants, balances, parameters and named times. */
import { Amount, addNanos, DAY, Duration, must, NANOSECOND } from "@touchmark/core";
import { type GenesisBody, ROLES, type StoredParameter } from "@touchmark/engine";
import { isParameterName, parameterOf } from "../../src/records/all.ts";
import { channelGenesisOf } from "../support/channel-genesis.ts";
import { genesisBodyOf } from "../support/genesis.ts";
import { codeOf, Ledger, type LedgerOptions } from "../support/ledger.ts";
import { digestOf, keyOf } from "../support/parties.ts";
import type { Coverage } from "../support/transition-table.ts";
import { type Fail, StoryError } from "./literals.ts";
import { Names } from "./names.ts";
import type { Story } from "./parse.ts";

export interface Setup {
  readonly ledger: Ledger;
  readonly names: Names;
  /** The names of the declared participants. */
  readonly declared: ReadonlySet<string>;
  /** The sender and timestamp pairs used so far. */
  readonly usedTimestamps: Set<string>;
}

interface Item {
  readonly name: string;
  readonly value: string;
  readonly fail: Fail;
}

const RESERVES = Amount.of(1_000_000);
const RESERVES_TERM = Duration.of(30n * DAY);

/** Splits each item of a header, such as `Sue supplier`, into a name and a value. */
function itemsOf({ file, headers }: Story, header: string): readonly Item[] {
  return headers
    .filter((it) => it.name === header)
    .flatMap(({ line, items }) =>
      items.map((item) => {
        const [, name = "", value = ""] = /^(.*?)(?:(?: = | )(.*))?$/.exec(item) ?? [];
        const fail: Fail = (message) => {
          throw new StoryError(file, line, message);
        };
        return { name, value, fail };
      }),
    );
}

function participantsOf(declared: readonly Item[]): GenesisBody["participants"] {
  const all = genesisBodyOf().participants;
  const byName = new Map(declared.map((it) => [it.name, it]));
  const unknown = declared.find((it) => it.value !== "new" && !all.some(({ name }) => name === it.name));
  unknown?.fail(
    `"${unknown.name}" is not in the genesis: mark it new, or use one of ${all.map((it) => it.name)}`,
  );
  return all.map((entry) => {
    const item = byName.get(entry.name ?? "");
    if (item === undefined) return entry;
    if (item.value === "new") return item.fail(`${item.name} is in the genesis and cannot be new`);
    const words = item.value === "" || item.value === "no role" ? [] : item.value.split(" and ");
    const roles = words.map((word) => {
      return (
        ROLES.find((it) => it === word) ??
        item.fail(`unknown role "${word}", expected one of ${ROLES.join(", ")}`)
      );
    });
    return { ...entry, roles };
  });
}

function parametersOf(items: readonly Item[], names: Pick<Names, "readings">): GenesisBody["parameters"] {
  return items.map(({ name, value: text, fail }) => {
    if (!isParameterName(name)) return fail(`unknown parameter "${name}"`);
    const [value] = names.readings(text, fail);
    return {
      number: parameterOf(name).number,
      value: storedOf(value) ?? fail(`invalid parameter value "${text}"`),
    };
  });
}

function storedOf(value: unknown): StoredParameter | undefined {
  if (typeof value === "number") return { kind: "number", value };
  return Duration.is(value) ? { kind: "duration", value } : undefined;
}

function genesisFor(story: Story, declared: readonly Item[]): Partial<GenesisBody> {
  const base = genesisBodyOf();
  const validating = itemsOf(story, "validators");
  const validators = validating.map(({ name, fail }) => {
    const key = keyOf(`validator of ${name}`);
    return (
      base.validators.find((it) => Buffer.compare(it.key, key) === 0) ??
      fail(`${name} is not a genesis validator`)
    );
  });
  const parameters = itemsOf(story, "parameters");
  const participants = participantsOf(declared);
  const isDefault = participants.every((it, i) => `${it.roles}` === `${base.participants[i]?.roles}`);
  const [chain] = itemsOf(story, "chain");
  if (chain !== undefined && chain.name !== "channel")
    chain.fail(`unknown chain "${chain.name}", expected channel`);
  return {
    ...(chain === undefined ? {} : channelGenesisOf()),
    ...(isDefault ? {} : { participants }),
    ...(validators.length === 0 ? {} : { validators }),
    ...(parameters.length === 0 ? {} : { parameters: parametersOf(parameters, new Names(new Ledger())) }),
  };
}

/** Attests reserves for thirty days and mints the starting balances, in the first two nanoseconds. */
function fund(ledger: Ledger, names: Names, funds: readonly Item[]): void {
  const reserves = { currency: "EUR", amount: RESERVES, until: addNanos(ledger.now, RESERVES_TERM) };
  const attested = ledger.sendAny({
    by: "Att",
    time: addNanos(ledger.now, NANOSECOND),
    ops: [{ kind: "currency.attest", ...reserves, digest: digestOf("reserves") }],
  });
  const ops = funds.map(({ name, value, fail }) => {
    if (!/^\d+$/.test(value)) fail(`invalid EUR amount "${value}"`);
    const amount = Amount.of(Number(value));
    return { kind: "currency.mint", currency: "EUR", to: names.participant(name, fail), amount };
  });
  const minted = ledger.sendAny({ by: "Iss", time: addNanos(ledger.now, NANOSECOND), ops });
  const refused = [attested, minted].map(codeOf).find((it) => it !== "ok");
  if (refused !== undefined) funds[0]?.fail(`cannot mint the starting balances: ${refused}`);
}

/**
 * Sets up the ledger for a chain of stories. The first story's headers apply. Later ones only add named
 * times.
 */
export function setUpStory(
  stories: readonly Story[],
  coverage?: Coverage,
  create = (options: LedgerOptions) => new Ledger(options),
): Setup {
  const story = must(stories[0], "a story");
  const declared = itemsOf(story, "participants");
  if (declared.length === 0) throw new StoryError(story.file, 1, "missing participants header");
  const genesis = genesisFor(story, declared);
  const ledger = create(coverage === undefined ? { genesis } : { genesis, coverage });
  const names = new Names(ledger);
  for (const { name, value, fail } of declared)
    if (value !== "new") names.define(name, ledger.id(name), fail);
  for (const { name, value, fail } of stories.flatMap((it) => itemsOf(it, "times")))
    names.times.set(name, names.time(value, fail));
  const funds = itemsOf(story, "balances");
  if (funds.length > 0) fund(ledger, names, funds);
  return { ledger, names, declared: new Set(declared.map((it) => it.name)), usedTimestamps: new Set() };
}
