
import { type Id, idToText, type Nanos } from "@touchmark/core";
import { parseNamedMeasurement, shortId, timeToText } from "@touchmark/client/text";
import { recycledShareText } from "@touchmark/client/light";
import { type WorkflowClient } from "@touchmark/tasks";
import { laterLifeOf, recycleUnit, refurbishUnit, remanufactureUnit, type WarrantyInput } from "@touchmark/tasks/service";
import { type Command } from "commander";
import { type Invocation } from "../session/invocation.ts";
import { fileField, findMachine, optionalFile, optionalPeriod, optionalPrice } from "../session/production.ts";
import { type SessionOf } from "../session/session.ts";
import { collect } from "../terminal/flags.ts";
import { group } from "../terminal/groups.ts";
import { type Row } from "../terminal/output.ts";
import { defineUnitTask, unitTask } from "../session/unit-commands.ts";

function dayOf(time: Nanos): string {
  return timeToText(time).replace(/T.*/, "");
}

/** The lines that `unit show` adds. A new unit without a warranty has none. */
export async function laterLifeFields(client: WorkflowClient, unit: Id<"unit">): Promise<Row> {
  const { work, warranties, recycledContent } = await laterLifeOf(client, unit);
  const covers = warranties.map(({ number, basis, warrantor, until, isUnhonoured }) => [
    `warranty ${number}`,
    `${basis}, owed by ${warrantor}, ${client.now() <= until ? "until" : "ended"} ${dayOf(until)}${isUnhonoured ? ", NOT HONOURED" : ""}`,
  ]);
  return {
    condition: work.map(({ label, by, at }) => `${label} by ${by} on ${dayOf(at)}`).join(", ") || undefined,
    ...Object.fromEntries(covers),
    material: recycledContent.map(recycledShareText).join(", ") || undefined,
  };
}














