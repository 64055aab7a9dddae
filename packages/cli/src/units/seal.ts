import { existsSync } from "node:fs";
import { join } from "node:path";
import { ClientError, DEFAULT_CHIP_TYPE, InputError, type SealChip, newChipRecord, SoftwareChip } from "@touchmark/client";
import { ChipFile, createDirectory } from "@touchmark/client/native";
import { shortId } from "@touchmark/client/text";
import { equalBytes, type Id, idToText } from "@touchmark/core";
import { sealUids } from "@touchmark/state";
import { checkSeal, chipOf, onlyChoice, resolveSeal, sealsOnUnits, type UnitSeal } from "@touchmark/tasks";
import { textDocument } from "@touchmark/tasks/files";
import { activateSeals, attachSeals, changeSeal, issueSeals, reportSeal, ruleOnSeal } from "@touchmark/tasks/units";
import { type Command, Option } from "commander";
import { type ChipFlags, chipDirectory, chipOption, loadChips } from "../session/chips.ts";
import { defineCommand, type Invocation, onWrite } from "../session/invocation.ts";
import { fileField, findUnit, findUnits, makerOption, type UnitFlags, type UnitsFlags, withUnitsFlags } from "../session/production.ts";
import { type SessionOf } from "../session/session.ts";
import { shellQuote } from "../session/suggestions.ts";
import { CliError, EXIT, usageError } from "../terminal/errors.ts";
import { collect, parseInteger, requiredOption } from "../terminal/flags.ts";
import { group } from "../terminal/groups.ts";
import { printAuthenticity } from "./authenticity-output.ts";

const ISSUE_COUNT_MAX = 1_000;

function unsavedChip(): SoftwareChip {
  const record = newChipRecord(DEFAULT_CHIP_TYPE);
  return new SoftwareChip(record, (change) => Promise.resolve(change(record)));
}

function sealsField(seals: readonly Id<"seal">[]) {
  return { seals: seals.map((it) => idToText("seal", it)) };
}

function countOf(seals: readonly unknown[]): string {
  return `${seals.length} ${seals.length === 1 ? "seal" : "seals"}`;
}

interface IssueFlags extends ChipFlags {
  readonly count: string;
  readonly out?: string;
}

function addIssueCommands(noun: Command, sessionOf: SessionOf): void {
  const issue = defineCommand(noun, "issue", {
    summary: "Create software chips and register them as blank seals, as a seal issuer",
    details:
      "Give the files to a maker, who puts them in the `chips` directory of its home. Copying a file clones its chip.",
    examples: ["unit seal create --count 10 --out chips-for-mia --as sealer"],
  })
    .option("--count <count>", "How many chips to create", "1")
    .option("--out <directory>", "Where to write the chip files (default: the `chips` directory of the home)")
    .addOption(
      new Option("--chip <file>", "Register this existing chip instead, repeatable")
        .argParser(collect)
        .conflicts(["count", "out"]),
    );
  onWrite(issue, sessionOf, async (cli, flags: IssueFlags) => {
    const directory = flags.out ?? chipDirectory(cli.session);
    const chipNamed = (name: string) => {
      if (cli.session.isDryRun) return Promise.resolve(unsavedChip());
      const path = join(directory, `${name}.json`);
      createDirectory(directory);
      return existsSync(path) ? ChipFile.open(path) : ChipFile.create(path, DEFAULT_CHIP_TYPE);
    };
    const count = parseInteger("--count", flags.count, 1, ISSUE_COUNT_MAX);
    const chips = flags.chip === undefined ? { count, chipNamed } : await loadChips(cli.session, flags);
    const { seals } = await issueSeals(cli.client, { chips });
    cli.done({
      message: `Issued ${countOf(seals)}.`,
      fields: { ...sealsField(seals), directory: flags.chip === undefined ? directory : undefined },
      next: ["unit seal attach SERIAL --as MAKER"],
    });
  });
}

const ACTIVATORS = {
  inspector: "The order's inspector must activate each seal.",
  buyer: "The buyer activates each seal on receipt.",
  independent: "A participant that is independent of you must activate each seal.",
} as const;

function addSealingCommands(noun: Command, sessionOf: SessionOf): void {
  const attach = defineCommand(noun, "attach [units...]", {
    summary: "Attach a blank seal to each unit",
    details: "The seals are also activated if the order leaves that to the maker.",
    examples: [
      'unit seal attach --order "Wheel hub" --as mia',
      "unit seal attach WHEEL-HUB-1 --slot lid --as mia",
    ],
  }).option("--slot <name>", "Where the seal is on the unit", "body");
  withUnitsFlags(attach).addOption(chipOption());
  onWrite(
    attach,
    sessionOf,
    async (cli, names: readonly string[], flags: UnitsFlags & ChipFlags & { readonly slot: string }) => {
      const [units, chips] = [await findUnits(cli, names, flags), await loadChips(cli.session, flags)];
      const { seals, activator } = await attachSeals(cli.client, { units, chips, slot: flags.slot });
      const order = flags.order && shellQuote(flags.order);
      const activate = `unit seal activate ${order === undefined ? names.map(shellQuote).join(" ") : `--order ${order}`}`;
      const steps = {
        inspector: [`${activate} --as INSPECTOR`],
        independent: [`${activate} --as OTHER`],
        buyer: [],
      };
      cli.done({
        message:
          activator === undefined
            ? `Attached and activated ${countOf(seals)}.`
            : `Attached ${countOf(seals)}. ${ACTIVATORS[activator]}`,
        fields: sealsField(seals),
        next: [...steps[activator ?? "buyer"], ...(order === undefined ? [] : [`order ship ${order}`])],
      });
    },
  );

  const activate = defineCommand(noun, "activate [units...]", {
    summary: "Confirm that new seals are on the right units, by scanning their chips",
    examples: ['unit seal activate --order "Wheel hub" --as ivo'],
  });
  withUnitsFlags(activate).addOption(chipOption());
  onWrite(activate, sessionOf, async (cli, names: readonly string[], flags: UnitsFlags & ChipFlags) => {
    const [units, chips] = [await findUnits(cli, names, flags), await loadChips(cli.session, flags)];
    const { seals } = await activateSeals(cli.client, { units, chips });
    cli.done({
      message: seals.length === 0 ? "No seal was waiting for activation." : `Activated ${countOf(seals)}.`,
      fields: sealsField(seals),
      next: units.slice(0, 1).map((it) => `unit verify ${idToText("unit", it)}`),
    });
  });
}

interface SealFlags extends UnitFlags {
  readonly slot?: string;
}

function withSealFlags(command: Command): Command {
  return command.option("--slot <name>", "Which seal, if the unit has several").addOption(makerOption());
}

/** Takes the serial number or id of a unit, or the id of a seal. `prefer` chooses among a unit's seals. */
async function findSeal(
  cli: Invocation,
  text: string,
  flags: SealFlags,
  prefer = (_: UnitSeal) => false,
): Promise<UnitSeal> {
  if (text.startsWith("seal1")) {
    const { id, record } = await resolveSeal(cli.client, text);
    return { seal: id, record, serial: shortId("seal", id) };
  }
  const { id, record } = await findUnit(cli, text, flags);
  const found = (await sealsOnUnits(cli.client, [id])).filter(
    (it) => it.record.slot === (flags.slot ?? it.record.slot),
  );
  const chosen = onlyChoice(
    found.some(prefer) ? found.filter(prefer) : found,
    { plural: "seals", flag: "--slot" },
    (it) => `${it.record.slot}`,
  );
  if (chosen !== undefined) return chosen;
  throw new InputError(
    `${record.serial} has no seal${flags.slot === undefined ? "" : " in that slot"}`,
    `Run \`touchmark unit verify ${idToText("unit", id)}\` to see its state.`,
    "NOT_FOUND",
  );
}

async function scanTarget(cli: Invocation, text: string | undefined, flags: SealFlags & ChipFlags) {
  if ((flags.chip?.length ?? 0) > 1) throw usageError("more than one --chip", "Scan one chip at a time.");
  const chips: readonly SealChip[] = await loadChips(cli.session, flags);
  const given = flags.chip === undefined ? undefined : chips[0];
  if (text !== undefined) {
    const found = await findSeal(
      cli,
      text,
      flags,
      (it) => given !== undefined && equalBytes(it.record.uid, given.uid),
    );
    // A chip with another UID is challenged too, so that a fake gets the same result as every other wrong chip.
    return { seal: found.seal, chip: given ?? chipOf(found, chips) };
  }
  if (given === undefined)
    throw usageError("nothing to scan", "Give a unit's serial number, or --chip FILE.");
  const seal = await cli.client.get(sealUids, given.uid);
  if (seal !== undefined) return { seal, chip: given };
  throw new CliError(
    "NOT_GENUINE",
    EXIT.notGenuine,
    "this chip is not a registered seal",
    "Do not accept the item as genuine.",
  );
}

function addScanCommands(noun: Command, sessionOf: SessionOf): void {
  const scan = defineCommand(noun, "scan [unit]", {
    summary: "Challenge a unit's chip, and check that the item is genuine",
    details:
      "Takes a serial number, a unit id or a seal id, or only --chip. Exits with code 11 unless the result is genuine.",
    examples: ["unit seal scan WHEEL-HUB-1 --as cy"],
  });
  onWrite(
    withSealFlags(scan).addOption(chipOption()),
    sessionOf,
    async (cli, name: string | undefined, flags: SealFlags & ChipFlags) => {
      const authenticity = await checkSeal(cli.client, await scanTarget(cli, name, flags)).catch(
        (error: unknown) => {
          if (!(error instanceof ClientError) || error.code !== "OUTCOME_PENDING") throw error;
          const advice =
            "The item has not been checked. Repeat the scan, or choose another node with --node URL.";
          throw new CliError(
            error.code,
            EXIT.pending,
            "the network did not confirm the scan in time",
            advice,
            error,
          );
        },
      );
      await printAuthenticity({ out: cli.out, isJson: cli.session.isJson }, cli.client, authenticity);
    },
  );
}

const CHANGES = [
  ["suspend", "Suspend a seal, as its unit's owner or its issuer", "Suspended"],
  ["resume", "Reactivate a suspended seal", "Resumed"],
  ["retire", "Retire a seal permanently, which frees its slot", "Retired"],
] as const;

export function addSealCommands(program: Command, sessionOf: SessionOf): void {
  const noun = group(program, "unit seal");
  addIssueCommands(noun, sessionOf);
  addSealingCommands(noun, sessionOf);
  addScanCommands(noun, sessionOf);
  const report = defineCommand(noun, "report <unit>", {
    summary: "Report a unit's seal as suspect, against a bond",
    examples: ['unit seal report WHEEL-HUB-1 --reason "The chip was glued on" --as cy'],
  })
    .addOption(requiredOption("--reason <text>", "Why. The arbiters and the seal's issuer can read it"))
    .option("--currency <code>", "Currency of the bond (default: the network's only one)");
  onWrite(
    withSealFlags(report),
    sessionOf,
    async (cli, name: string, flags: SealFlags & { readonly reason: string; readonly currency?: string }) => {
      const { seal } = await findSeal(cli, name, flags);
      const { code: currency } = await cli.client.currency(flags.currency);
      const result = await reportSeal(cli.client, { seal, currency, document: textDocument(flags.reason) });
      cli.done({
        message: "Reported the seal. An arbiter must now decide.",
        fields: { seal: idToText("seal", seal), ...fileField(result) },
        next: [`unit seal rule ${idToText("seal", seal)} --finding counterfeit --as ARBITER`],
      });
    },
  );

  const rule = defineCommand(noun, "rule <unit>", {
    summary: "Decide whether a suspect seal is genuine, as an arbiter",
    examples: ["unit seal rule WHEEL-HUB-1 --finding genuine --as arbiter"],
  })
    .addOption(requiredOption("--finding <finding>", "Your decision").choices(["genuine", "counterfeit"]))
    .option("--reason <text>", "Why. It is public");
  onWrite(
    withSealFlags(rule),
    sessionOf,
    async (cli, name: string, flags: SealFlags & { readonly finding: string; readonly reason?: string }) => {
      const { seal } = await findSeal(cli, name, flags, (it) => it.record.status === "SUSPECT");
      const document = flags.reason === undefined ? undefined : textDocument(flags.reason);
      const result = await ruleOnSeal(cli.client, {
        seal,
        isGenuine: flags.finding === "genuine",
        document,
      });
      cli.done({
        message: `Ruled that the seal is ${flags.finding}.`,
        fields: { seal: idToText("seal", seal), ...fileField(result) },
      });
    },
  );

  for (const [action, summary, past] of CHANGES) {
    const command = defineCommand(noun, `${action} <unit>`, {
      summary,
      examples: [`seal ${action} WHEEL-HUB-1 --as cy`],
    });
    onWrite(withSealFlags(command), sessionOf, async (cli, name: string, flags: SealFlags) => {
      const { seal } = await findSeal(cli, name, flags);
      await changeSeal(cli.client, { seal, action });
      cli.done({ message: `${past} the seal.`, fields: { seal: idToText("seal", seal) } });
    });
  }
}
