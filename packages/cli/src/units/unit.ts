import { formatMeasurement, parseNamedMeasurement, shortId } from "@touchmark/client/text";
import { idToText } from "@touchmark/core";
import { publicUnits } from "@touchmark/state";
import { formatTolerance, inspectUnits } from "@touchmark/tasks/production";
import { type Command } from "commander";
import { defineCommand, onWrite } from "../session/invocation.ts";
import { fileField, findMachine, findUnits, optionalFile, optionalStandard, type UnitsFlags, withUnitsFlags } from "../session/production.ts";
import { type SessionOf } from "../session/session.ts";
import { withCsv } from "../terminal/csv.ts";
import { collect } from "../terminal/flags.ts";
import { group } from "../terminal/groups.ts";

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

export function addUnitCommands(program: Command, sessionOf: SessionOf): void {
  addInspectCommands(group(program, "unit"), sessionOf);
}
