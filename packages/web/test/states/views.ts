/** Reads what each view says about one record. The pages are the app's own, and the commands are the CLI's own. */
import { shortIdText } from "@touchmark/client/text";
import { readInbox } from "@touchmark/tasks/internal/overview";
import type { ShownState } from "@touchmark/tasks/internal/reads";
import type { Element } from "happy-dom";
import { h } from "preact";
import type { TestDevnet } from "../../../../test/support/devnet.ts";
import type { StateCase } from "../../../../test/support/domains/domain.ts";
import { recordHref } from "../../src/records/ids.ts";
import { Pages } from "../../src/shell/pages.tsx";
import type { Screen } from "../forms/screen.ts";

/** A code and its optional remark, such as "CONFIRMED (overdue)". */
const STATE = /^[A-Z_]{3,}(?: \([a-z, ]+\))?/;
const MISSING = "(missing)";
/** A badge on Home that is not a state. */
const EXPIRY_NOTICE = "Expires soon";

export interface Sample {
  readonly id: string;
  /** Its status on the ledger, by which a list is filtered. */
  readonly status: string;
  /** What its kind's rule gives. */
  readonly state: ShownState;
  readonly hasDocument: boolean;
  /** Identifies its row in a table that shows no ids. */
  readonly reference: string | undefined;
}

/** What each view says, by the view's name. */
export type Readings = Record<string, string>;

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

/** An inbox item has no badge, but its action and its text imply a state. */
export async function inboxDisagreements(devnet: TestDevnet, kind: StateCase, { id, state }: Sample) {
  const disagreements: string[] = [];
  for (const [reader, text, ...labels] of kind.inbox ?? []) {
    const { items } = await readInbox(await devnet.actors.as(reader));
    const own = items.filter((it) => it.record === id).map((it) => `${it.action}: ${it.otherwise}`);
    if (own.some((it) => it.includes(text)) === labels.includes(state.badge[0])) continue;

    disagreements.push(`"${text}" is for ${labels.join(" or ")}, but ${reader} has [${own.join(" ")}]`);
  }
  return disagreements;
}

function nextPagePath(screen: Screen): string | undefined {
  const links = [...screen.body.querySelectorAll('nav[aria-label="Pages"] a')];
  const next = links.find((it) => it.textContent === "Next page");
  return next?.getAttribute("href") ?? undefined;
}

/** Follows a list's pages, because random ids decide which record is the sample and which page has it. */
async function findElement(screen: Screen, path: string, selector: string): Promise<Element | undefined> {
  await screen.show(h(Pages, {}), path);
  const element = screen.body.querySelector(selector);
  if (element !== null) return element;

  const next = nextPagePath(screen);
  return next === undefined ? undefined : await findElement(screen, next, selector);
}

/** The first badge in an element of a page. In a table's row, only the status column counts. */
async function firstBadge(screen: Screen, path: string, selector: string): Promise<string> {
  const element = await findElement(screen, path, selector);
  const headers = [...(element?.closest("table")?.querySelectorAll("thead th") ?? [])];
  const cell = element?.children[headers.findIndex((it) => it.textContent === "Status")];
  return (cell ?? element)?.querySelector(".badge")?.textContent ?? MISSING;
}

export async function readPages(
  screen: Screen,
  path: string,
  kind: StateCase,
  { id, status, state }: Sample,
) {
  const readings: Readings = { header: await firstBadge(screen, recordHref(id), ".page-header") };

  const { list = `/lists/${path}?role=any&status=${kind.hasNoLinks ? status : "any"}` } = kind;
  if (list !== false && !kind.listOmits?.includes(state.badge[0])) {
    const row = kind.hasNoLinks ? ".list-rows tbody tr, .list-rows li" : `tr:has(a[href$="${id}"])`;
    readings["row"] = await firstBadge(screen, list, row);
  }
  return readings;
}

/** Home states a batch's missing quantity in the badge. */
const MISSING_QUANTITY = /^[\d,.]+\s\S+ unaccounted for$/;

/** What each dashboard says. A dashboard has only the records that need attention. */
export async function readHome(screen: Screen, kind: StateCase, { id }: Sample): Promise<Readings> {
  const readings: Readings = {};
  for (const dashboard of kind.home?.dashboards ?? []) {
    await screen.show(h(Pages, {}), `/home?show=${dashboard}`);
    const row = screen.body.querySelector(`.home-row:has(a[href$="${id}"])`);
    if (row === null) continue;

    const badges = [...row.querySelectorAll(".badge")].map((it) => it.textContent);
    const badge = badges.find((it) => it !== EXPIRY_NOTICE)?.replace(MISSING_QUANTITY, "Unaccounted for");
    readings[`home ${dashboard}`] = badge ?? kind.normalLabel ?? MISSING;
  }
  return readings;
}
