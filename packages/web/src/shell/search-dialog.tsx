/** Finds the pages, tasks and records of this user. */

import { bestMatches, type PickerOption, searchOptions } from "@touchmark/tasks/internal/forms";
import { useState } from "preact/hooks";
import { useLocation } from "preact-iso";
import type { Trait } from "../declarations/destination.ts";
import { isInChannel } from "../network/chains.ts";
import { valueOfLoad } from "../network/use-load.ts";
import { useOptions } from "../records/pickers.tsx";
import { recordKindOf } from "../records/record-kind.ts";
import { recordPath, serialPath } from "../records/record-link.tsx";
import { Button } from "../ui/button.tsx";
import { Dialog } from "../ui/dialog.tsx";
import { Combobox } from "../ui/forms/combobox.tsx";
import { capitalize } from "../ui/text.ts";
import { findTasks, taskPath, useDomainTasks, useTaskFilter } from "../views/task-pages.ts";
import { accountPages, isShownTo, menuPages } from "./destinations.ts";
import type { SerialItem } from "@touchmark/api";
import { idToText } from "@touchmark/core";
import {
  findOutsideDelivery,
  findSerials,
  serialReference,
  type TaskClient,
} from "@touchmark/tasks/internal";

const TASKS_MAX = 5;
/** The search repeats while the user types. The page of a serial number searches further. */
const SERIAL_PAGES_MAX = 1;

async function serialOptions(
  client: TaskClient,
  items: readonly SerialItem[],
): Promise<readonly PickerOption[]> {
  if (items.length === 0) return [];
  const { describeSerialStatus, nameSerials } = await import("@touchmark/tasks/internal/production");
  return (await nameSerials(client, items)).map((it) => ({
    value: serialPath(serialReference(it)),
    label: it.serial,
    detail: ["Serial number", it.item, describeSerialStatus(it)].join(" · "),
  }));
}

/** Each value is the address of a page. */
async function findRecords(client: TaskClient, typed: string): Promise<readonly PickerOption[]> {
  const text = typed.trim();
  const [records, { items, isComplete }, delivery] = await Promise.all([
    searchOptions(client, text),
    findSerials(client, text, SERIAL_PAGES_MAX),
    findOutsideDelivery(client, text),
  ]);
  return [
    ...(await serialOptions(client, items)),
    ...(delivery?.note.items ?? []).map((it, at) => ({
      value: `/trace/${idToText("lot", it.lot)}`,
      label: text,
      detail: `Delivery to an outside customer · item ${at + 1}`,
    })),
    ...records
      .filter(({ value }) => !items.some((it) => it.position === undefined && it.record === value))
      .map(({ value, label, detail }) => ({
        value: recordPath(value),
        label,
        detail: [capitalize(recordKindOf(value)), detail].filter(Boolean).join(" · "),
      })),
    ...(isComplete ? [] : [{ value: serialPath(text), label: text, detail: "Search all serial numbers" }]),
  ];
}

export function SearchDialog({
  traits,
  onClose,
}: {
  readonly traits: readonly Trait[];
  readonly onClose: () => void;
}) {
  const [[text, setText], { route }, isMine] = [useState(""), useLocation(), useTaskFilter()];
  const [tasks, records] = [useDomainTasks(), useOptions(findRecords, text)];
  const pages = [...menuPages(), ...accountPages()].filter((it) => text !== "" || isShownTo(traits, it));
  const found =
    text.trim() === ""
      ? []
      : findTasks(valueOfLoad(tasks)?.flatMap((it) => it.tasks.filter(isMine)) ?? [], text);
  // Records arrive last, so they come last. Otherwise the options would move while the user chooses one.
  const options = [
    ...bestMatches(pages, text, (it) => [it.label]).map((it) => ({
      value: it.href,
      label: it.label,
      detail: "Page",
    })),
    ...found
      .slice(0, TASKS_MAX)
      .map((it) => ({ value: taskPath(it), label: it.title, detail: `Task · ${it.summary}` })),
    ...records.options,
  ].filter((it, at, all) => all.findIndex(({ value }) => value === it.value) === at);
  const open = ({ value }: PickerOption): void => {
    onClose();
    // The passport is a separate document.
    if (value.startsWith("/p/") && !isInChannel()) location.assign(value);
    else route(value);
  };
  return (
    <Dialog class="search-dialog" title="Search" onClose={onClose}>
      <Combobox
        label="Tasks, records and pages"
        example="A task, a name, or a part, batch or serial number"
        value={text}
        options={options}
        status={
          tasks.status === "loading"
            ? "Searching…"
            : (records.status ?? (options.length === 0 ? "Nothing matches." : undefined))
        }
        onChange={setText}
        onChoose={open}
      />
      <div class="dialog-actions">
        <Button onClick={onClose}>Close</Button>
      </div>
    </Dialog>
  );
}
