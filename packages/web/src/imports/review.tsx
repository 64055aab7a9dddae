/** The preview of an import, and then its result. */
import { idToText } from "@touchmark/core";
import { TaskClient } from "@touchmark/tasks";
import type { ImportResult } from "@touchmark/tasks/imports";
import {
  describeNeeds,
  EXTRA_STOCK,
  type Importer,
  UNIT_DIFFERS,
  UNIT_MISSING,
} from "@touchmark/tasks/internal/imports";
import { useEffect, useState } from "preact/hooks";
import { useAction } from "../account/action.tsx";
import { ActionButton } from "../account/action-button.tsx";
import { DesignTitle } from "../records/links.tsx";
import { recordPath } from "../records/record-link.tsx";
import { Button, ButtonLink } from "../ui/button.tsx";
import { Card } from "../ui/card.tsx";
import { Details } from "../ui/details.tsx";
import { Disclosure } from "../ui/disclosure.tsx";
import { Notice } from "../ui/notice.tsx";
import { countOf } from "../ui/text.ts";
import { KINDS } from "./kinds.ts";
import { PreviewCards, SkippedCard } from "./result-cards.tsx";

export type ImportInput = Parameters<Importer["task"]>[1];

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

function titleOf({ imported, refusedCsv }: ImportResult): string {
  if (imported === 0) return "Nothing to import";
  return refusedCsv ? "Some rows cannot be imported" : "Ready to import";
}

function summaryOf({ newParts, unchanged, skipped }: ImportResult): string {
  return [
    newParts.length > 0 && countOf(newParts.length, "new part"),
    skipped.length > 0 && `${countOf(skipped.length, "row")} skipped`,
    unchanged > 0 && `${countOf(unchanged, "row")} imported earlier`,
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

export function Review({
  importer: { task, layout },
  preview: { input, result },
  onPreview,
  onBack,
}: ReviewProps) {
  const [done, setDone] = useState<ImportResult>();
  useEffect(() => void scrollTo(0, 0), []);
  const [href, label] = KINDS[layout.kind].list;
  const rows = countOf((done ?? result).imported, "row");
  const skipped = <SkippedCard result={done ?? result} fileName={input.file.name} />;
  if (done)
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
        {skipped}
      </>
    );
  const answer = (value: string) => onPreview({ ...input, defaults: [...(input.defaults ?? []), value] });
  const actions = (
    <>
      <Button onClick={onBack}>Back</Button>
      {result.imported > 0 && (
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
      <Card title={titleOf(result)} description={summaryOf(result)} actions={actions}>
        {result.skipped.some((it) => it.reason === UNIT_MISSING) && (
          <Notice tone="warning" title="Some new parts have no unit. Are they all counted in pieces?">
            <Button small onClick={() => answer("unit=pcs")}>
              Yes, use pieces
            </Button>
            <p class="small">If not, go back and choose the column of units, or add one to the file.</p>
          </Notice>
        )}
        {result.skipped.some((it) => it.reason === EXTRA_STOCK) && (
          <Notice tone="warning" title="Some parts already have stock. Are these rows additional stock?">
            <Button small onClick={() => answer("extraStock=add")}>
              Yes, add them
            </Button>
            <p class="small">
              If you only renamed a location or a batch, adding them counts the stock twice.
            </p>
          </Notice>
        )}
        {result.skipped.some((it) => it.reason.startsWith(UNIT_DIFFERS)) && (
          <Notice tone="warning" title="The file has other units for some unused parts. Correct these parts?">
            <Button small onClick={() => answer("partUnits=correct")}>
              Yes, correct the units
            </Button>
            <p class="small">The skipped rows below name each part and its new unit.</p>
          </Notice>
        )}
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
