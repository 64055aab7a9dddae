import { createRecall } from "@touchmark/tasks/recalls";
import { TriangleAlert } from "lucide-preact";
import { useState } from "preact/hooks";
import { useLocation } from "preact-iso";
import { TaskForm } from "../tasks/task-controls.tsx";
import { Button } from "../ui/button.tsx";
import { Dialog } from "../ui/dialog.tsx";
import { Select } from "../ui/forms/fields.tsx";
import { capitalize } from "../ui/text.ts";

/** The fields that name each kind of source. */
const SOURCES: Readonly<Record<string, readonly string[]>> = {
  lot: ["lot"],
  design: ["design"],
  job: ["job"],
  machine: ["machine", "from", "to"],
  units: ["units", "maker"],
};

const OPTIONS = Object.keys(SOURCES).map((value) => ({ value, label: capitalize(value) }));

export function CreateRecall() {
  const [{ route }, [isOpen, setOpen], [source, setSource]] = [
    useLocation(),
    useState(false),
    useState("lot"),
  ];
  const unused = Object.entries(SOURCES).flatMap(([kind, names]) => (kind === source ? [] : names));
  return (
    <>
      <Button variant="primary" icon={TriangleAlert} onClick={() => setOpen(true)}>
        {createRecall.title}
      </Button>
      {isOpen && (
        <Dialog title={createRecall.title} onClose={() => setOpen(false)}>
          <TaskForm
            task={createRecall}
            fixed={Object.fromEntries(unused.map((name) => [name, ""]))}
            onCancel={() => setOpen(false)}
            onDone={({ fields }) => route(`/recalls/${fields?.["recall"]}`)}
          >
            <Select label="What to recall" options={OPTIONS} value={source} onChange={setSource} />
          </TaskForm>
        </Dialog>
      )}
    </>
  );
}
