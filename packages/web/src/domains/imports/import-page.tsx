import type { FileInput } from "@touchmark/client/files";
import { guessImporter, IMPORTERS, type Importer, proposeImport } from "@touchmark/importer/internal";
import { useMemo, useRef, useState } from "preact/hooks";
import { signedInPage } from "../../account/signed-in.tsx";
import { useLoad, valueOfLoad } from "../../network/use-load.ts";
import { fileInputOf } from "../../records/file-input.ts";
import { Button } from "../../ui/button.tsx";
import { Card } from "../../ui/card.tsx";
import { Disclosure } from "../../ui/disclosure.tsx";
import { DropZone } from "../../ui/forms/drop-zone.tsx";
import { Checkbox, FileField, Select } from "../../ui/forms/fields.tsx";
import { useSearchQuery } from "../../ui/search-query.tsx";
import { ErrorNotice, Loaded, Loading } from "../../ui/states.tsx";
import { KINDS } from "./kinds.ts";
import {
  type Answer,
  ColumnsCard,
  Entry,
  type ImportInput,
  QuestionsCard,
  withAnswers,
} from "./mapping-cards.tsx";
import { type Preview, Review, usePreview } from "./review.tsx";

const FLAGS = ["knownPartsOnly", "replace", "serialsPerPart"] as const;
const LISTS = [
  ["defaults", "Values for empty cells", "For example: unit=pcs; currency=EUR"],
  ["where", "Only rows where", "For example: Status=Active"],
] as const;

interface OptionsProps {
  readonly importer: Importer;
  readonly options: ImportInput;
  readonly change: (changed: Partial<ImportInput>) => void;
}

function Options({ importer, options, change }: OptionsProps) {
  return (
    <Disclosure summary="Options" keepsContent>
      <div class="stack disclosed">
        {FLAGS.map((name) => {
          const field = importer.task.input[name]?.options;
          return (
            field && (
              <Checkbox
                key={name}
                label={field.label}
                hint={field.hint}
                value={options[name] === true}
                onChange={(it) => change({ [name]: it })}
              />
            )
          );
        })}
        <div class="columns">
          {LISTS.map(([name, label, hint]) => (
            <Entry
              key={name}
              label={label}
              hint={hint}
              value={options[name]?.join("; ") ?? ""}
              onChange={(text) => change({ [name]: text.split(/\s*;\s*/).filter(Boolean) })}
            />
          ))}
          <Entry
            label="Header row"
            hint="0 if no row names the columns"
            value={`${options.headerRow ?? ""}`}
            onChange={(text) => change({ headerRow: /^\d+$/.test(text) ? Number(text) : undefined })}
          />
          <FileField
            label="Mapping file"
            hint="In YAML"
            onChange={async ([it]) => change({ mapping: it && { name: it.name, text: await it.text() } })}
          />
          <FileField
            label="Related files"
            hint="The files that the mapping joins"
            multiple
            onChange={(files) => change({ related: files.map(fileInputOf) })}
          />
        </div>
      </div>
    </Disclosure>
  );
}

interface MappingProps {
  readonly file: FileInput;
  readonly importer: Importer;
  readonly onKind: (kind: string) => void;
}

function Mapping({ file, importer, onKind }: MappingProps) {
  const [options, setOptions] = useState<ImportInput>({ file, skipInvalid: true });
  const [answers, setAnswers] = useState<readonly Answer[]>([]);
  const [preview, setPreview] = useState<Preview>();

  const input = useMemo(() => withAnswers(options, answers), [options, answers]);
  const load = useLoad(() => proposeImport(importer.layout, input), [input]);
  // The controls stay in place, and keep the focus, while the file is read again.
  const last = useRef(valueOfLoad(load));
  last.current = valueOfLoad(load) ?? last.current;
  const proposal = last.current;

  const isAnswered = (text: string) => answers.some((it) => it.question.text === text);
  const unanswered = proposal?.questions.filter((it) => !isAnswered(it.text)) ?? [];
  const questions = [...answers, ...unanswered.map((question) => ({ question, value: "" }))];
  const isReady = load.status === "done" && load.value.questions.length === 0;
  const startPreview = usePreview(importer, setPreview);

  const change = (changed: Partial<ImportInput>) => setOptions((before) => ({ ...before, ...changed }));
  const setColumn = (field: string, column: string) => {
    const others = options.columns?.filter((it) => !it.startsWith(`${field}=`)) ?? [];
    change({ columns: [...others, `${field}=${column}`] });

    const isReplaced = ({ question: { option, subject } }: Answer) =>
      (option === "columns" && subject === field) || (option === "otherQuantities" && subject === column);
    setAnswers(answers.filter((it) => !isReplaced(it)));
  };

  const onAnswer = (answer: Answer) => {
    const updated = questions.map((it) => (it.question === answer.question ? answer : it));
    setAnswers(updated.filter((it) => it.value));
  };

  if (preview) {
    return (
      <Review
        importer={importer}
        preview={preview}
        onPreview={startPreview}
        onBack={() => setPreview(undefined)}
      />
    );
  }

  const kinds = IMPORTERS.map(({ layout: { kind } }) => ({ value: kind, label: KINDS[kind].label }));
  return (
    <>
      <Card>
        <Select label="The file contains" value={importer.layout.kind} options={kinds} onChange={onKind} />
        <Options importer={importer} options={options} change={change} />
      </Card>
      <QuestionsCard answers={questions} onAnswer={onAnswer} />
      {proposal ? (
        <ColumnsCard proposal={proposal} onChange={setColumn} />
      ) : (
        load.status === "loading" && <Loading />
      )}
      {load.status === "failed" && <ErrorNotice error={load.error} />}
      <div class="row">
        <Button variant="primary" disabled={!isReady} onClick={() => startPreview(input)}>
          Preview
        </Button>
        <span class="muted small">
          {proposal?.questions.length ? "Answer the questions first." : "Nothing is imported yet."}
        </span>
      </div>
    </>
  );
}

function ChosenFile({
  file,
  linkedKind,
}: {
  readonly file: FileInput;
  readonly linkedKind: string | undefined;
}) {
  const [kind, setKind] = useState(linkedKind);
  const load = useLoad(
    async () => IMPORTERS.find((it) => it.layout.kind === kind) ?? (await guessImporter(file)),
    [kind],
  );
  return (
    <Loaded load={load}>
      {(importer) => <Mapping key={importer.layout.kind} file={file} importer={importer} onKind={setKind} />}
    </Loaded>
  );
}

function Import() {
  const [file, setFile] = useState<File>();
  const [linkedKind, setLinkedKind] = useState(useSearchQuery().query["kind"]);
  const choose = (next: File | undefined): void => {
    // A link names the kind of only the first file.
    if (file !== undefined && next?.name !== file.name) setLinkedKind(undefined);
    setFile(next);
  };
  return (
    <>
      <DropZone
        label="File to import"
        title={file?.name ?? "Drop a file here, or click to choose one"}
        hint={
          file
            ? "Drop or choose another file"
            : "CSV or Excel (XLSX), such as an export from KiCad, Odoo, ERPNext or InvenTree"
        }
        compact={file !== undefined}
        onFiles={([it]) => choose(it)}
      />
      {file && <ChosenFile key={file} file={fileInputOf(file)} linkedKind={linkedKind} />}
    </>
  );
}

export const ImportPage = signedInPage("import your data", ({ me }) => <Import key={me.id.join()} />, {
  title: "Import",
  description:
    "Load parts, bills of materials, stock or purchase orders from a file. Missing parts are created.",
});
