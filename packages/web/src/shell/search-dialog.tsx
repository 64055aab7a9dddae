/** Finds the pages, tasks and records of this user. */

import type { TaskClient } from "@touchmark/tasks/internal";
import { exactFirst, findByWords, findTasks, type PickerOption } from "@touchmark/tasks/internal/forms";
import { useState } from "preact/hooks";
import { useLocation } from "preact-iso";
import type { Trait } from "../declarations/destination.ts";
import { isInChannel } from "../network/chains.ts";
import { valueOfLoad } from "../network/use-load.ts";
import { useOptions } from "../records/pickers.tsx";
import { Button } from "../ui/button.tsx";
import { Dialog } from "../ui/dialog.tsx";
import { Combobox } from "../ui/forms/combobox.tsx";
import { taskPath, useTaskFilter, useTasks } from "../views/task-pages.ts";
import { accountPages, isShownTo, menuPages } from "./destinations.ts";

const TASKS_MAX = 5;

/** Every page loads this dialog, so the search's own code loads only when it is used. */
async function findRecords(client: TaskClient, text: string): Promise<readonly PickerOption[]> {
  const { findRecords: find } = await import("./search-results.ts");
  return await find(client, text);
}

export function SearchDialog({
  traits,
  onClose,
}: {
  readonly traits: readonly Trait[];
  readonly onClose: () => void;
}) {
  const [text, setText] = useState("");
  const { route } = useLocation();
  const { isMine } = useTaskFilter();
  const tasks = useTasks();
  const records = useOptions(findRecords, text);

  const pages = [...menuPages(), ...accountPages()].filter((it) => text !== "" || isShownTo(traits, it));
  const found = text.trim() === "" ? [] : findTasks(valueOfLoad(tasks)?.filter(isMine) ?? [], text);
  const pageOptions = findByWords(pages, text, (it) => [it.label]).map((it) => ({
    value: it.href,
    label: it.label,
    detail: "Page",
  }));
  const taskOptions = found
    .slice(0, TASKS_MAX)
    .map((it) => ({ value: taskPath(it), label: it.title, detail: `Task · ${it.summary}` }));

  // Records arrive last, so only an exact number moves before the options that the user is already reading.
  const listed = [...pageOptions, ...taskOptions, ...records.options].filter(
    (option, at, all) => all.findIndex((it) => it.value === option.value) === at,
  );
  const options = exactFirst(listed, text, (it) => it.label);

  const open = ({ value }: PickerOption): void => {
    onClose();
    // The passport is a separate document.
    if (value.startsWith("/p/") && !isInChannel()) location.assign(value);
    else route(value);
  };

  const recordsStatus = records.status ?? (options.length === 0 ? "Nothing matches." : undefined);
  return (
    <Dialog class="search-dialog" title="Search" onClose={onClose}>
      <Combobox
        label="Tasks, records and pages"
        example="A task, a name, or a part, batch or serial number"
        value={text}
        options={options}
        status={tasks.status === "loading" ? "Searching…" : recordsStatus}
        onChange={setText}
        onChoose={open}
      />
      <div class="dialog-actions">
        <Button onClick={onClose}>Close</Button>
      </div>
    </Dialog>
  );
}
