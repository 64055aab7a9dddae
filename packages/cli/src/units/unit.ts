import { type FieldsOf } from "@touchmark/client";
import { formatMeasurement, parseNamedMeasurement, shortId } from "@touchmark/client/text";
import { idToText } from "@touchmark/core";
import { publicUnits } from "@touchmark/state";
import { formatTolerance, inspectUnits } from "@touchmark/tasks/production";
import { type Acknowledgement } from "@touchmark/tasks/recalls";
import { acceptUnit, addUnitNote, changeUnit, concedeUnit, disposeOfUnit, fingerprintUnit, flagUnit, installUnit, offerUnit, pledgeUnit, regulariseUnit, reworkUnit } from "@touchmark/tasks/units";
import { Argument, type Command, Option } from "commander";
import { defineCommand, onWrite, parsePeriod } from "../session/invocation.ts";
import { fileField, findMachine, findUnit, findUnits, makerOption, type OfferFlags, optionalFile, optionalPrice, optionalStandard, parseOffer, type UnitFlags, type UnitsFlags, withOfferFlags, withUnitsFlags } from "../session/production.ts";
import { type SessionOf } from "../session/session.ts";
import { withCsv } from "../terminal/csv.ts";
import { fileInput } from "../terminal/files.ts";
import { collect, parseInteger, requiredOption } from "../terminal/flags.ts";
import { group } from "../terminal/groups.ts";
import { defineUnitTask, type NoteFlags, noteOf, unitTask, withNoteFlags } from "../session/unit-commands.ts";

interface InspectFlags extends UnitsFlags {
  readonly measure?: readonly string[];
  readonly defect?: string;
  readonly instrument?: string;
  readonly standard?: string;
  readonly report?: string;
}

function addInspectCommands(noun: Command, sessionOf: SessionOf): void {
  const inspect = defineCommand(noun, "inspect [units...]", {
    summary: "Record measurements, and compare them with the design's tolerances",
    details:
      "With several units, the same measurements are recorded for each. A FAIL is recorded only after confirmation.",
    examples: [
      "unit inspect WHEEL-HUB-1 --measure width=40.02mm --as ivo",
      'unit inspect --order "Wheel hub" --measure width=40.02mm --as ivo',
      'unit inspect WHEEL-HUB-1 --measure width=40.02mm --defect "Cracked rim" --as ivo',
    ],
  })
    .option("--measure <name=value>", "A measured value with its unit, once for each characteristic", collect)
    .option("--defect <text>", "A defect that you observed, which fails the unit. Anyone can read it")
    .option("--instrument <serial>", "The instrument (default: your only calibrated one)")
    .option(
      "--standard <code>",
      "For a laboratory, its standard (default: the only one that you are accredited for)",
    )
    .option(
      "--report <file>",
      "The inspection report. It is stored encrypted, for the maker, buyer and arbiters",
    );
  onWrite(
    withUnitsFlags(withCsv(inspect)),
    sessionOf,
    async (cli, names: readonly string[], flags: InspectFlags) => {
      const measurements = (flags.measure ?? []).map(parseNamedMeasurement);
      const units = await findUnits(cli, names, flags);
      const { verdict, results, ...stored } = await inspectUnits(cli.client, {
        units,
        measurements,
        defect: flags.defect,
        instrument:
          flags.instrument === undefined ? undefined : (await findMachine(cli, flags.instrument)).id,
        standard: await optionalStandard(cli, flags.standard),
        document: await optionalFile(flags.report),
      });
      const rows = results.map((it) => ({
        characteristic: it.code,
        measured: formatMeasurement(it.value, it.unit),
        tolerance: formatTolerance(it),
        result: it.isWithin ? "PASS" : "FAIL",
      }));
      const serials: string[] = [];
      for (const id of units) serials.push((await cli.client.get(publicUnits, id))?.serial ?? "");
      const { isJson } = cli.session;
      const details = { verdict, units: units.map((it) => idToText("unit", it)), results: rows };
      cli.done({
        message: `${verdict}: ${serials.join(", ")}`,
        fields: { ...(isJson && details), ...fileField(stored) },
      });
      if (!isJson)
        cli.out.list(
          ["characteristic", "measured", "tolerance", "result"],
          rows,
          "The design has no tolerances.",
        );
      const [first] = units;
      const rework = first && `unit rework ${shortId("unit", first)} --note TEXT --as MAKER`;
      cli.hint(verdict === "FAIL" && rework !== undefined ? rework : "inbox");
    },
  );
}

interface TransferFlags extends OfferFlags {
  readonly only?: "ownership" | "custody";
  readonly coreDeposit?: string;
  readonly coreTerm: string;
}

function acknowledgeOption(): Option {
  return new Option(
    "--acknowledge-recall",
    "Proceed even if the unit is recalled or contains a recalled part",
  );
}

function addOfferCommands(noun: Command, sessionOf: SessionOf): void {
  const transfer = defineUnitTask(
    noun,
    "transfer",
    "Offer a unit to another participant",
    "--to ben --price 12.50 --as cy",
  );
  withOfferFlags(transfer)
    .addOption(
      new Option("--only <right>", "Transfer only one of the two rights (default: both)").choices([
        "ownership",
        "custody",
      ]),
    )
    .option("--core-deposit <amount>", "A deposit that the buyer gets back for a used unit of this design")
    .option("--core-term <duration>", "How long the buyer has to return the used unit", "90d");
  unitTask(transfer, sessionOf, async (cli, { unit, serial }, flags: TransferFlags) => {
    const deposit = await optionalPrice(cli, flags.coreDeposit, flags.currency);
    const coreCharge = deposit && { ...deposit, term: parsePeriod("--core-term", flags.coreTerm) };
    await offerUnit(cli.client, {
      unit,
      what: flags.only ?? "both",
      coreCharge,
      ...(await parseOffer(cli, flags)),
    });
    return {
      message: `Offered ${serial} to ${flags.to}.`,
      next: [`unit accept ${shortId("unit", unit)} --as RECIPIENT`],
    };
  });
}

function addTransferCommands(noun: Command, sessionOf: SessionOf): void {
  addOfferCommands(noun, sessionOf);
  const accept = defineUnitTask(
    noun,
    "accept",
    "Accept a unit that is offered to you, and pay its price",
    "--as ben",
  );
  unitTask(
    accept.addOption(acknowledgeOption()),
    sessionOf,
    async (cli, { unit, serial }, { acknowledgeRecall }: Acknowledgement) => {
      await acceptUnit(cli.client, { unit, acknowledgeRecall });
      return { message: `Accepted ${serial}.`, next: [`unit seal scan ${idToText("unit", unit)}`] };
    },
  );

  const install = defineUnitTask(
    noun,
    "install",
    "Install a unit as a part of another",
    "--into WHEEL-HUB-2 --slot front --as cy",
  )
    .addOption(requiredOption("--into <unit>", "The assembly"))
    .addOption(requiredOption("--slot <name>", "The position in the assembly"))
    .addOption(acknowledgeOption());
  unitTask(
    install,
    sessionOf,
    async (
      cli,
      { unit, serial },
      flags: Acknowledgement & { readonly into: string; readonly slot: string },
    ) => {
      const { id: into, record } = await findUnit(cli, flags.into);
      await installUnit(cli.client, {
        unit,
        into,
        slot: flags.slot,
        acknowledgeRecall: flags.acknowledgeRecall,
      });
      return {
        message: `Installed ${serial} in ${record.serial}.`,
        next: [`unit thread ${idToText("unit", into)}`],
      };
    },
  );

  const pledge = defineUnitTask(
    noun,
    "pledge",
    "Pledge a unit to a financier as collateral",
    "--to FINANCIER --as cy",
  );
  pledge.addOption(requiredOption("--to <participant>", "The financier. Only it can release the unit"));
  unitTask(pledge, sessionOf, async (cli, { unit, serial }, flags: { readonly to: string }) => {
    await pledgeUnit(cli.client, { unit, to: await cli.participant(flags.to) });
    return { message: `Pledged ${serial} to ${flags.to}.` };
  });

  const summary = "Pay the royalties of a unit whose order failed, so that you can sell it";
  unitTask(
    defineUnitTask(noun, "regularise", summary, "--as mia"),
    sessionOf,
    async (cli, { unit, serial }) => {
      await regulariseUnit(cli.client, { unit });
      return {
        message: `${serial} can now be sold.`,
        next: [`unit transfer ${shortId("unit", unit)} --to BUYER`],
      };
    },
  );
}

function addFailureCommands(noun: Command, sessionOf: SessionOf): void {
  const rework = defineUnitTask(
    noun,
    "rework",
    "Record the rework of a unit that failed inspection",
    '--note "Reamed the bore" --as mia',
  );
  unitTask(
    withNoteFlags(rework, "What was done"),
    sessionOf,
    async (cli, { unit, serial }, flags: NoteFlags) => {
      const fields = fileField(await reworkUnit(cli.client, { unit, document: await noteOf(flags) }));
      const next = [`unit inspect ${shortId("unit", unit)} --measure NAME=VALUE`];
      return { message: `Recorded the rework. ${serial} must be inspected again.`, fields, next };
    },
  );

  const details = "The design's owner and the buyer must both run this, with the same note or file.";
  const concede = defineUnitTask(
    noun,
    "concede",
    "Accept a unit although it failed inspection",
    '--note "0.1mm too wide" --as ada',
    details,
  );
  unitTask(
    withNoteFlags(concede, "The deviation"),
    sessionOf,
    async (cli, { unit, serial }, flags: NoteFlags) => {
      const fields = fileField(await concedeUnit(cli.client, { unit, document: await noteOf(flags) }));
      const isAgreed = (await cli.client.get(publicUnits, unit))?.quality === "CONCESSION";
      return {
        message: isAgreed ? `${serial} is accepted with its deviation.` : `Recorded your consent. ${details}`,
        fields,
      };
    },
  );
}

function addNoteCommands(noun: Command, sessionOf: SessionOf): void {
  const note = defineUnitTask(
    noun,
    "note",
    "Add a note to a unit's digital thread",
    '--note "Serviced" --public --as cy',
  );
  withNoteFlags(note, "The note")
    .option("--public", "Let anyone read it. By default it is stored encrypted: share it with `file grant`")
    .option("--corrects <index>", "The earlier event that it corrects, counting from 0");
  unitTask(
    note,
    sessionOf,
    async (
      cli,
      { unit, serial },
      flags: NoteFlags & { readonly public?: boolean; readonly corrects?: string },
    ) => {
      const corrects =
        flags.corrects === undefined
          ? undefined
          : parseInteger("--corrects", flags.corrects, 0, Number.MAX_SAFE_INTEGER);
      const result = await addUnitNote(cli.client, {
        unit,
        corrects,
        isPublic: flags.public,
        document: await noteOf(flags),
      });
      return { message: `Added a note to ${serial}.`, fields: fileField(result) };
    },
  );

  const fingerprint = defineUnitTask(
    noun,
    "fingerprint",
    "Record a scan that identifies the physical unit",
    "--scan surface.png --as mia",
  );
  fingerprint.addOption(
    requiredOption("--scan <file>", "For example an image of its surface. It is stored encrypted"),
  );
  unitTask(fingerprint, sessionOf, async (cli, { unit, serial }, flags: { readonly scan: string }) => {
    const result = await fingerprintUnit(cli.client, { unit, document: await fileInput(flags.scan) });
    return { message: `Added a fingerprint to ${serial}.`, fields: fileField(result) };
  });
}

const CHANGES = [
  ["unflag", "Clear a unit's stolen or lost flag", "Cleared the flag of"],
  ["rescind", "Cancel or decline the offer of a unit", "Cancelled the offer of"],
  ["remove", "Take a part out of its assembly", "Removed"],
  ["release", "Release a unit that is pledged to you", "Released"],
] as const;

const DISPOSALS = [
  ["scrap", "Scrap a defective unit. An open order then needs a replacement", "Scrapped"],
  ["retire", "Retire a unit at the end of its life", "Retired"],
] as const;

export function addUnitCommands(program: Command, sessionOf: SessionOf): void {
  const noun = group(program, "unit");
  addInspectCommands(noun, sessionOf);
  addTransferCommands(noun, sessionOf);
  addFailureCommands(noun, sessionOf);
  addNoteCommands(noun, sessionOf);
  const flag = defineUnitTask(noun, "flag", "Flag your unit as stolen or lost", "stolen --as cy")
    .addArgument(new Argument("<flag>", "What happened").choices(["stolen", "lost"]))
    .addOption(makerOption());
  onWrite(flag, sessionOf, async (cli, name: string, value: "stolen" | "lost", flags: UnitFlags) => {
    const { id, record } = await findUnit(cli, name, flags);
    await flagUnit(cli.client, { unit: id, flag: value });
    cli.done({ message: `Flagged ${record.serial} as ${value}.`, fields: { unit: idToText("unit", id) } });
  });
  for (const [action, summary, past] of CHANGES)
    unitTask(defineUnitTask(noun, action, summary, "--as cy"), sessionOf, async (cli, { unit, serial }) => {
      await changeUnit(cli.client, { unit, action });
      return { message: `${past} ${serial}.` };
    });
  for (const [action, summary, past] of DISPOSALS) {
    const how = new Option("--how <method>", "How it is disposed of. A core is returned for remanufacturing");
    const command = defineUnitTask(noun, action, summary, "--how recycled --as cy");
    command.addOption(how.choices(["destroyed", "recycled", "core"]).default("destroyed"));
    unitTask(
      command,
      sessionOf,
      async (cli, { unit, serial }, flags: Pick<FieldsOf<"unit.scrap">, "how">) => {
        await disposeOfUnit(cli.client, { unit, action, how: flags.how });
        return { message: `${past} ${serial}.` };
      },
    );
  }
}
