import type { MaintenanceItem } from "@touchmark/api";
import { getFleetMaintenance, getUnitMaintenance } from "@touchmark/api";
import { formatTotals, shortId, timeToText } from "@touchmark/client/text";
import { type Id, idToText } from "@touchmark/core";
import {
  METER_TOTAL_MAX,
  METERS,
  type PlannedMeter,
  publicUnits,
  SERVICE_WORK,
  type ServiceWork,
  servicePlans,
} from "@touchmark/state";
import { participantName, resolveVersion } from "@touchmark/tasks";
import {
  authoriseService,
  declareServicePlan,
  describePlan,
  parseCondition,
  parseMeter,
  parseMeterValue,
  readServiceHistory,
  recordService,
  reportDamage,
  revokeService,
} from "@touchmark/tasks/service";
import type { Command } from "commander";
import { defineCommand, type Invocation, onRead, onWrite, parsePeriod } from "../session/invocation.ts";
import {
  fileField,
  findUnit,
  findUnits,
  makerOption,
  optionalFile,
  optionalPeriod,
  optionalStandard,
  type UnitFlags,
} from "../session/production.ts";
import type { SessionOf } from "../session/session.ts";
import { parseLimit, withCsv } from "../terminal/csv.ts";
import { usageError } from "../terminal/errors.ts";
import { collect, parseInteger, requiredOption } from "../terminal/flags.ts";
import { group } from "../terminal/groups.ts";
import type { Row } from "../terminal/output.ts";
import { readingNow } from "./meter.ts";

type Repeated = readonly string[];

interface PlanFlags {
  readonly maxRate?: Repeated;
  readonly serviceEvery?: Repeated;
  readonly lifeLimit?: Repeated;
  readonly track?: Repeated;
  readonly condition?: Repeated;
  readonly unmeteredMax: string;
  readonly standard?: string;
  readonly warranty?: string;
}

function parseRate(text: string) {
  const [, name, amount = "", per = ""] = /^([^=]+)=([^/]+)\/(.+)$/.exec(text) ?? [];
  if (name === undefined)
    throw usageError(`invalid --max-rate ${text}`, "Write it as hours=1/1h or kilometres=250/1h.");
  const maxRate = {
    amount: parseInteger("--max-rate", amount, 1, METER_TOTAL_MAX),
    per: parsePeriod("--max-rate", per),
  };
  return { meter: parseMeter(name), maxRate };
}

function plannedMeters({
  maxRate = [],
  serviceEvery = [],
  lifeLimit = [],
  track = [],
}: PlanFlags): readonly PlannedMeter[] {
  const [rates, intervals, limits] = [
    maxRate.map(parseRate),
    serviceEvery.map(parseMeterValue),
    lifeLimit.map(parseMeterValue),
  ];
  const named = [...[...rates, ...intervals, ...limits].map((it) => it.meter), ...track.map(parseMeter)];
  return METERS.filter((it) => named.includes(it)).map((meter) => ({
    meter,
    maxRate: rates.findLast((it) => it.meter === meter)?.maxRate,
    serviceInterval: intervals.findLast((it) => it.meter === meter)?.value,
    lifeLimit: limits.findLast((it) => it.meter === meter)?.value,
  }));
}

function addPlanCommands(noun: Command, sessionOf: SessionOf): void {
  const plan = defineCommand(noun, "plan <design>", {
    summary: "Declare a design version's meters, service intervals, life limits and warranty",
    details: `The meters are ${METERS.join(", ")}. A plan cannot be changed. Repeat a flag for each meter. The warranty does not cover earlier orders or jobs.`,
    examples: [
      "service plan Pump --max-rate hours=1/1h --service-every hours=500 --warranty 730d --as ada",
      "service plan Impeller --life-limit hours=9000 --as ada",
    ],
  })
    .option("--max-rate <meter=amount/period>", "Lets a unit count this meter with its own device", collect)
    .option("--service-every <meter=value>", "The usage between two services", collect)
    .option("--life-limit <meter=value>", "The total at which a unit expires", collect)
    .option("--track <meter>", "A meter without limits, whose total must still be known", collect)
    .option(
      "--unmetered-max <duration>",
      "The time without readings after which a removed part's usage is unknown",
      "1h",
    )
    .option(
      "--condition <name=min..max>",
      "A sensor report outside this range requires an inspection",
      collect,
    )
    .option("--standard <code>", "The standard under which a workshop needs a certified machine")
    .option("--warranty <duration>", "The warranty period of a new unit");
  onWrite(plan, sessionOf, async (cli, design: string, flags: PlanFlags) => {
    const { id: version } = await resolveVersion(cli.client, design);
    await declareServicePlan(cli.client, {
      version,
      meters: plannedMeters(flags),
      unmeteredMax: parsePeriod("--unmetered-max", flags.unmeteredMax),
      conditions: flags.condition?.map(parseCondition),
      standard: await optionalStandard(cli, flags.standard),
      warranty: optionalPeriod("--warranty", flags.warranty),
    });
    const next = ["service authorise UNIT --to CERTIFIER --as OWNER"];
    cli.done({
      message: "Declared the service plan.",
      fields: { version: idToText("vers", version) },
      next,
    });
  });

  const show = defineCommand(noun, "show-plan <design>", {
    summary: "Show a design version's verified service plan",
    examples: ["service show-plan Pump"],
  });
  onRead(withCsv(show), sessionOf, async (cli, design: string) => {
    const found = await cli.client.get(servicePlans, (await resolveVersion(cli.client, design)).id);
    const lines = found === undefined ? [] : await describePlan(cli.client, found);
    const rows = lines.map(({ label, value }) => ({ term: label, value }));
    cli.out.list(["term", "value"], rows, "This version has no service plan.");
    cli.out.verification(true);
  });
}

function addAuthorisationCommands(noun: Command, sessionOf: SessionOf): void {
  const authorise = defineCommand(noun, "authorise <units...>", {
    summary: "Let a workshop service your units, or a certifier bind their meters",
    details: "It covers the parts inside the units. Also name the spare parts that a workshop may install.",
    examples: ["service authorise PUMP-1 IMPELLER-2 --to max --as mia"],
  })
    .addOption(requiredOption("--to <participant>", "The workshop or certifier"))
    .option("--valid-for <duration>", "How long it lasts, unless the unit is sold first", "30d")
    .addOption(makerOption());
  type Flags = UnitFlags & { readonly to: string; readonly validFor: string };
  onWrite(authorise, sessionOf, async (cli, names: Repeated, flags: Flags) => {
    const [units, organisation] = [await findUnits(cli, names, flags), await cli.participant(flags.to)];
    await authoriseService(cli.client, {
      units,
      organisation,
      validFor: parsePeriod("--valid-for", flags.validFor),
    });
    const next = [
      "service record UNIT --work maintenance --as WORKSHOP",
      "service meter bind UNIT --device KEY --as CERTIFIER",
    ];
    cli.done({ message: `Authorised ${flags.to} for ${names.join(", ")}.`, next });
  });

  const revoke = defineCommand(noun, "revoke <units...>", {
    summary: "End an authorisation to work on your units",
    examples: ["service revoke PUMP-1 --from max --as mia"],
  })
    .addOption(requiredOption("--from <participant>", "The workshop or certifier"))
    .addOption(makerOption());
  onWrite(revoke, sessionOf, async (cli, names: Repeated, flags: UnitFlags & { readonly from: string }) => {
    const [units, organisation] = [await findUnits(cli, names, flags), await cli.participant(flags.from)];
    await revokeService(cli.client, { units, organisation });
    cli.done({ message: `Revoked the authorisation of ${flags.from}.` });
  });
}

interface RecordFlags extends UnitFlags {
  readonly work: ServiceWork;
  readonly summary?: string;
  readonly remove?: Repeated;
  readonly install?: Repeated;
  readonly reading?: Repeated;
  readonly report?: string;
  readonly public?: boolean;
}

async function parseInstallation(cli: Invocation, text: string) {
  const [, slot, part] = /^([^=]+)=(.+)$/.exec(text) ?? [];
  if (slot === undefined || part === undefined)
    throw usageError(`invalid --install ${text}`, "Write it as SLOT=PART.");
  return { unit: (await findUnit(cli, part)).id, slot };
}

function addWorkCommands(noun: Command, sessionOf: SessionOf): void {
  const record = defineCommand(noun, "record <unit>", {
    summary: "Record work on a unit, and exchange its parts",
    details:
      "An inspection or overhaul clears a required inspection. Maintenance or an overhaul restarts the service intervals.",
    examples: [
      "service record PUMP-1 --work repair --remove IMPELLER-1 --install rotor=IMPELLER-2 --reading hours=950 --as max",
    ],
  })
    .addOption(requiredOption("--work <kind>", "The kind of work").choices(SERVICE_WORK))
    .option("--summary <text>", "What was done, in a public sentence")
    .option("--remove <part>", "A part to take out, repeatable", collect)
    .option("--install <slot=part>", "A part to put in, repeatable", collect)
    .option(
      "--reading <meter=value>",
      "A reading to submit first, if the device key is in your key store",
      collect,
    )
    .option("--report <file>", "The service report. It is stored encrypted: share it with `file grant`")
    .option("--public", "Let anyone read the report")
    .addOption(makerOption());
  onWrite(record, sessionOf, async (cli, name: string, flags: RecordFlags) => {
    const { id: unit, record: found } = await findUnit(cli, name, flags);
    const { service, ...stored } = await recordService(cli.client, {
      ...{ unit, work: flags.work, summary: flags.summary, isPublic: flags.public },
      removed: flags.remove && (await findUnits(cli, flags.remove, {})),
      installed: await Promise.all((flags.install ?? []).map((it) => parseInstallation(cli, it))),
      document: await optionalFile(flags.report),
      reading: flags.reading && (await readingNow(cli, unit, flags.reading)),
    });
    const fields = { service: idToText("srvc", service), ...fileField(stored) };
    cli.done({
      message: `Recorded the ${flags.work} of ${found.serial}.`,
      fields,
      next: [`service history ${shortId("unit", unit)}`],
    });
  });

  const damage = defineCommand(noun, "report-damage <unit>", {
    summary: "Report damage or an incident, which requires an inspection",
    examples: ['service report-damage PUMP-1 --reason "Ran dry" --as mia'],
  })
    .addOption(
      requiredOption(
        "--reason <text>",
        "What happened, in a few words. It is public if an inspection is required",
      ),
    )
    .option("--no-inspection", "Only record it. The unit can still be installed and certified")
    .option("--report <file>", "A report or photograph. It is stored encrypted")
    .addOption(makerOption());
  type DamageFlags = UnitFlags & {
    readonly reason: string;
    readonly inspection: boolean;
    readonly report?: string;
  };
  onWrite(damage, sessionOf, async (cli, name: string, { reason, inspection, ...flags }: DamageFlags) => {
    const { id: unit, record: found } = await findUnit(cli, name, flags);
    const document = await optionalFile(flags.report);
    const stored = await reportDamage(cli.client, { unit, reason, needsInspection: inspection, document });
    cli.done({
      message: inspection
        ? `${found.serial} now requires an inspection.`
        : `Recorded the report on ${found.serial}.`,
      fields: fileField(stored),
      next: inspection ? [`service record ${shortId("unit", unit)} --work inspection`] : [],
    });
  });
}

export const MAINTENANCE_COLUMNS = [
  "serial",
  "in",
  "limit",
  "meter",
  "total",
  "due at",
  "status",
  "forecast",
];

export function maintenanceRow({ unit, assembly, dueAt, forecast, ...rest }: MaintenanceItem): Row {
  return {
    ...rest,
    unit: idToText("unit", unit),
    in: assembly?.serial,
    "due at": dueAt,
    forecast: forecast && timeToText(forecast),
  };
}

const HISTORY_MAX = 1_000;

function addReadCommands(noun: Command, sessionOf: SessionOf): void {
  const due = defineCommand(noun, "due [unit]", {
    summary: "List service intervals and life limits, with the date that recent usage forecasts",
    details: "Without a unit, it lists all units that you own. Parts are included.",
    examples: ["service due --as mia", "service due PUMP-1"],
  }).addOption(makerOption());
  onRead(withCsv(due), sessionOf, async (cli, name: string | undefined, flags: UnitFlags) => {
    const { api } = cli.client;
    const { items, isComplete } =
      name === undefined
        ? await api.call(getFleetMaintenance, { owner: await cli.client.me() })
        : await api.call(getUnitMaintenance, { id: (await findUnit(cli, name, flags)).id });
    cli.out.list(
      MAINTENANCE_COLUMNS,
      items.map(maintenanceRow),
      "No unit has a service interval or a life limit.",
      { csvColumns: ["unit"] },
    );
    if (!isComplete) cli.warn("There are more units than one request lists. Name one unit at a time.");
    cli.out.unproven("`touchmark meter show UNIT` verifies a unit's totals.");
  });

  const history = defineCommand(noun, "history <unit>", {
    summary: "Show a unit's verified service records, newest first",
    examples: ["service history PUMP-1"],
  })
    .option("--limit <count>", "How many records to show", "50")
    .addOption(makerOption());
  onRead(
    withCsv(history),
    sessionOf,
    async (cli, name: string, flags: UnitFlags & { readonly limit: string }) => {
      const { client } = cli;
      const limit = parseLimit(flags.limit, HISTORY_MAX);
      const { items, isComplete } = await readServiceHistory(
        client,
        (await findUnit(cli, name, flags)).id,
        limit,
      );
      const serials = async (ids: readonly Id<"unit">[]) =>
        (await Promise.all(ids.map(async (id) => (await client.get(publicUnits, id))?.serial))).join(", ");
      const rows: Row[] = [];
      for (const { id, record } of items)
        rows.push({
          ...{
            id: idToText("srvc", id),
            time: cli.out.time(record.at),
            work: record.work,
            summary: record.summary,
          },
          by: await participantName(client, record.organisation),
          usage: formatTotals(record.totals),
          removed: await serials(record.removed),
          installed: await serials(record.installed.map((it) => it.unit)),
        });
      cli.out.list(
        ["time", "work", "by", "usage", "removed", "installed", "summary"],
        rows,
        "The unit has no service records.",
        { csvColumns: ["id"] },
      );
      if (!isComplete) cli.warn("There are older records. Raise --limit to see them.");
      cli.out.verification(true);
    },
  );
}

export function addServiceCommands(program: Command, sessionOf: SessionOf): void {
  const noun = group(program, "service");
  addPlanCommands(noun, sessionOf);
  addAuthorisationCommands(noun, sessionOf);
  addWorkCommands(noun, sessionOf);
  addReadCommands(noun, sessionOf);
}
