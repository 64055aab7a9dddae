/** Reads what each view says about one record. The pages are the app's own, and the commands are the CLI's own. */
import { shortIdText } from "@touchmark/client/text";
import { h } from "preact";
import type { TestDevnet } from "../../../../test/support/devnet.ts";
import type { StateCase } from "../../../../test/support/domains/domain.ts";
import { recordHref } from "../../src/records/ids.ts";
import { Pages } from "../../src/shell/pages.tsx";
import type { Screen } from "../forms/screen.ts";

/** A code and its optional remark, such as "CONFIRMED (overdue)". */
const STATE = /^[A-Z_]{3,}(?: \([a-z, ]+\))?/;
const MISSING = "(missing)";

export interface Sample {
  readonly id: string;
  readonly status: string;
  /** Identifies its row in a table that shows no ids. */
  readonly reference: string | undefined;
}

/** What each view says, by the view's name. */
type Readings = Record<string, string>;

export function stateInTable(text: string, { id, reference }: Pick<Sample, "id" | "reference">): string {
  const lines = text.split("\n");
  const row = lines.find((it) => it.includes(shortIdText(id)) || (reference && it.startsWith(reference)));
  const header = lines.slice(0, lines.indexOf(row ?? "")).findLast((it) => / {2}status\b/.test(it));
  return STATE.exec(row?.slice(header?.indexOf("status")) ?? "")?.[0] ?? MISSING;
}

export async function readCommands(devnet: TestDevnet, kind: StateCase, sample: Sample): Promise<Readings> {
  const { command, listFlags = "", viewer } = kind;
  if (command === undefined) return {};

  const shown = await devnet.run(`${command} show ${sample.id} --as ${viewer}`);
  const show = STATE.exec(/^ *status {2,}(.*)$/m.exec(shown)?.[1] ?? "")?.[0] ?? MISSING;
  if (listFlags === false) return { show };
  return {
    show,
    list: stateInTable(await devnet.run(`${command} list ${listFlags} --as ${viewer}`), sample),
  };
}

/** The first badge in an element of a page. In a table's row, only the status column counts. */
async function firstBadge(screen: Screen, path: string, selector: string): Promise<string | undefined> {
  await screen.show(h(Pages, {}), path);
  const element = screen.body.querySelector(selector);
  const headers = [...(element?.closest("table")?.querySelectorAll("thead th") ?? [])];
  const cell = element?.children[headers.findIndex((it) => it.textContent === "Status")];
  return (cell ?? element)?.querySelector(".badge")?.textContent;
}

export async function readPages(screen: Screen, path: string, kind: StateCase, { id, status }: Sample) {
  const link = `a[href$="${id}"]`;
  const readings: Readings = {
    header: (await firstBadge(screen, recordHref(id), ".page-header")) ?? MISSING,
  };

  const { list = `/lists/${path}?role=any&status=${kind.hasNoLinks ? status : "any"}` } = kind;
  if (list !== false) {
    readings["row"] =
      (await firstBadge(
        screen,
        list,
        kind.hasNoLinks ? ".list-rows tbody tr, .list-rows li" : `tr:has(${link})`,
      )) ?? MISSING;
  }

  // Home has only the records that need attention.
  const home = kind.home && (await firstBadge(screen, `/home?show=${kind.home}`, `.home-row:has(${link})`));
  if (home) readings["home"] = home;
  return readings;
}
