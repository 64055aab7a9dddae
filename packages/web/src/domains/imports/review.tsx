/** The preview of an import, and then its result. */
import { idToText } from "@touchmark/core";
import type { ImportResult } from "@touchmark/importer";
import { describeNeeds, type Importer } from "@touchmark/importer/internal";
import { TaskClient } from "@touchmark/tasks";
import { useEffect, useState } from "preact/hooks";
import { useAction } from "../../account/action.tsx";
import { ActionButton } from "../../account/action-button.tsx";
import { DesignTitle } from "../../records/links.tsx";
import { recordPath } from "../../records/record-link.tsx";
import { Button, ButtonLink } from "../../ui/button.tsx";
import { Card } from "../../ui/card.tsx";
import { Details } from "../../ui/details.tsx";
import { Disclosure } from "../../ui/disclosure.tsx";
import { countOf } from "../../ui/text.ts";
import { BillApproval } from "../parts/bill-approval.tsx";
import { KINDS } from "./kinds.ts";
import { type ImportInput, QuestionsCard, withAnswers } from "./mapping-cards.tsx";
import { LeftOutCard, PreviewCards, SkippedCard } from "./result-cards.tsx";

export interface Preview {
  readonly input: ImportInput;
  readonly result: ImportResult;
}

/** A preview signs nothing, but it can take long, and may have to unlock the list of suppliers. */
export function usePreview({ task }: Importer, onDone: (preview: Preview) => void) {
  const start = useAction();
  return (input: ImportInput) =>
    start({
      title: "Check the file",
      success: "Checked the file.",
      run: (client) => task(new TaskClient({ ...client.options, dryRun: true }), input),
      onDone: (result) => onDone({ input, result }),
    });
}

function previewHeading({ imported, counts, refusedCsv }: ImportResult): string {
  if (imported + counts.length === 0) return "Nothing to import";
  return refusedCsv ? "Some rows cannot be imported" : "Ready to import";
}

function summaryOf({ newParts, counts, unchanged, skipped }: ImportResult): string {
  return [
    newParts.length > 0 && countOf(newParts.length, "new part"),
    counts.length > 0 && countOf(counts.length, "count"),
    skipped.length > 0 && `${countOf(skipped.length, "row")} skipped`,
    unchanged > 0 && `${countOf(unchanged, "row")} already recorded`,
  ]
    .filter(Boolean)
    .join(", ");
}

interface ReviewProps {
  readonly importer: Importer;
  readonly preview: Preview;
  readonly onPreview: (input: ImportInput) => void;
  readonly onBack: () => void;
}

/** The questions that depend on the company's parts and stock. */
function LedgerQuestions({ preview: { input, result }, onPreview, onBack }: Omit<ReviewProps, "importer">) {
  const [answers, setAnswers] = useState(result.questions.map((question) => ({ question, value: "" })));
  return (
    <QuestionsCard
      answers={answers}
      onAnswer={(answer) => setAnswers(answers.map((it) => (it.question === answer.question ? answer : it)))}
    >
      <div class="row">
        <Button onClick={onBack}>Back</Button>
        <Button
          variant="primary"
          disabled={answers.some((it) => it.value === "")}
          onClick={() => onPreview(withAnswers(input, answers))}
        >
          Preview
        </Button>
      </div>
    </QuestionsCard>
  );
}

export function Review({
  importer: { task, layout },
  preview: { input, result },
  onPreview,
  onBack,
}: ReviewProps) {
  const [done, setDone] = useState<ImportResult>();
  useEffect(() => void scrollTo(0, 0), []);

  const [href, label] = KINDS[layout.kind].list;
  const { imported, counts } = done ?? result;
  const rows = imported === 0 ? countOf(counts.length, "count") : countOf(imported, "row");
  const skipped = (
    <>
      <LeftOutCard result={done ?? result} />
      <SkippedCard result={done ?? result} fileName={input.file.name} />
    </>
  );

  if (done) {
    return (
      <>
        <Card title={`Imported ${rows}`} description={summaryOf(done)}>
          <div class="row">
            <ButtonLink variant="primary" href={href}>
              {label}
            </ButtonLink>
            {done.firstAssembly && (
              <a href={recordPath(idToText("vers", done.firstAssembly))}>
                Open <DesignTitle version={done.firstAssembly} />
              </a>
            )}
          </div>
        </Card>
        {done.firstAssembly && <BillApproval part={done.firstAssembly} />}
        {skipped}
      </>
    );
  }

  if (result.questions.length > 0) {
    return <LedgerQuestions key={result} preview={{ input, result }} onPreview={onPreview} onBack={onBack} />;
  }

  const actions = (
    <>
      <Button onClick={onBack}>Back</Button>
      {imported + counts.length > 0 && (
        <ActionButton
          variant="primary"
          title={task.title}
          success="Imported the file."
          isApproved
          run={(client) => task(client, input)}
          onDone={(it) => setDone(it)}
        >
          Import {rows}
        </ActionButton>
      )}
    </>
  );
  return (
    <>
      <Card title={previewHeading(result)} description={summaryOf(result)} actions={actions}>
        <p>The file was read as: {KINDS[layout.kind].label}.</p>
        {result.unusedColumns.length > 0 && (
          <p class="muted small">Unused columns: {result.unusedColumns.join(", ")}</p>
        )}
        <Disclosure summary="Limits">
          <Details items={Object.entries(describeNeeds(result.needs, result.available))} />
        </Disclosure>
      </Card>
      {skipped}
      <PreviewCards result={result} />
    </>
  );
}
