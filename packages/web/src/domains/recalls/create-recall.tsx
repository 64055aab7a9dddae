import { createRecall } from "@touchmark/tasks/recalls";
import { TriangleAlert } from "lucide-preact";
import { useState } from "preact/hooks";
import { useLocation } from "preact-iso";
import { TaskButton } from "../../tasks/task-controls.tsx";
import { Select } from "../../ui/forms/fields.tsx";
import { capitalize } from "../../ui/text.ts";

/** The fields that name each kind of source. */
const SOURCES: Readonly<Record<string, readonly string[]>> = {
  lot: ["lot", "isSingleLot"],
  part: ["part"],
  design: ["design"],
  job: ["job"],
  machine: ["machine", "from", "to"],
  units: ["units", "maker"],
};

const OPTIONS = Object.keys(SOURCES).map((value) => ({ value, label: capitalize(value) }));

export function CreateRecall() {
  const { route } = useLocation();
  const [source, setSource] = useState("lot");
  const unused = Object.entries(SOURCES).flatMap(([kind, names]) => (kind === source ? [] : names));
  return (
    <TaskButton
      variant="primary"
      icon={TriangleAlert}
      task={createRecall}
      fixed={Object.fromEntries(unused.map((name) => [name, ""]))}
      required={SOURCES[source]?.filter((it) => it !== "maker" && it !== "isSingleLot")}
      note={<Select label="What to recall" options={OPTIONS} value={source} onChange={setSource} />}
      onDone={({ fields }) => route(`/recalls/${fields?.["recall"]}`)}
    />
  );
}
