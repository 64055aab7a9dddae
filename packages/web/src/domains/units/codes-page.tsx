/** Scratch-off codes, intended markets and the diversion report. */

import { type Diversion, listDiversions, SEARCH_PAGE_MAX } from "@touchmark/api";
import { allItems } from "@touchmark/client";
import { idToText } from "@touchmark/core";
import { type Fields, performTask, type Task } from "@touchmark/tasks";
import {
  assignMarket,
  type CodeCheck,
  checkCode,
  createCodes,
  type IssuedCode,
} from "@touchmark/tasks/units";
import { useState } from "preact/hooks";
import type { Me } from "../../account/account.ts";
import { useAction } from "../../account/action.tsx";
import { Read } from "../../account/reads.tsx";
import { SignedIn } from "../../account/signed-in.tsx";
import { RecordLink } from "../../records/record-link.tsx";
import { TaskButton } from "../../tasks/task-controls.tsx";
import { useTaskFields } from "../../tasks/task-fields.tsx";
import { Card } from "../../ui/card.tsx";
import { Form } from "../../ui/forms/form.tsx";
import { Notice } from "../../ui/notice.tsx";
import { Page } from "../../ui/page.tsx";
import { type Column, Table } from "../../ui/tables/table.tsx";
import { Time } from "../../ui/time.tsx";

export function CodesPage() {
  return (
    <Page
      title="Codes and markets"
      description="Scratch-off codes authenticate goods that are too cheap for a chip."
    >
      <SignedIn to="check a code">
        {(me) => (
          <>
            <CheckCode />
            {me.roles.includes("maker") && <IssueCodes />}
            {me.roles.some((it) => it === "maker" || it === "designer") && <Diversions me={me} />}
          </>
        )}
      </SignedIn>
    </Page>
  );
}

function CheckResult({ check: { result, firstUsedAt, warnings } }: { readonly check: CodeCheck }) {
  if (result === "scan the seal") {
    return (
      <Notice tone="warning" title="Scan the seal">
        <p>A seal identifies this unit, so its code does not prove that the item is genuine.</p>
        {warnings.map((it) => (
          <p>{it.message}</p>
        ))}
      </Notice>
    );
  }
  if (firstUsedAt === undefined) {
    return (
      <Notice tone="danger" title="Wrong code">
        Check it for typing errors. If it is correct, the item may be a counterfeit.
      </Notice>
    );
  }
  const isFirst = result === "first use";
  const title = warnings.length === 0 ? "Genuine" : "The code matches, but the unit has a warning";
  return (
    <Notice
      tone={isFirst && warnings.length === 0 ? "success" : "danger"}
      title={isFirst ? title : "Already used"}
    >
      {isFirst ? (
        <p>This is the first use of the code.</p>
      ) : (
        <p>
          The code was first used on <Time value={firstUsedAt} />. Unless you checked it then, the label may
          be a copy.
        </p>
      )}
      {warnings.map((it) => (
        <p>{it.message}</p>
      ))}
    </Notice>
  );
}

/** A form for a task whose result the page shows. */
function ResultForm<F extends Fields, Result>(props: {
  readonly task: Task<F, Result>;
  readonly onResult: (result: Result) => void;
  readonly onStart?: () => void;
}) {
  const { task, onResult, onStart } = props;
  const fields = useTaskFields(task);
  const start = useAction();
  const submit = () => {
    onStart?.();
    return start({
      title: task.title,
      success: "The result is on the page.",
      run: async (client) => (await performTask(client, task, fields.entries)).result,
      onDone: onResult,
    });
  };
  return (
    <Form submitLabel={task.title} onSubmit={submit}>
      {fields.renderRest()}
    </Form>
  );
}

function CheckCode() {
  const [check, setCheck] = useState<CodeCheck | undefined>(undefined);
  return (
    <Card title="Check a code" description="Only the first check of a code can succeed.">
      <ResultForm task={checkCode} onStart={() => setCheck(undefined)} onResult={setCheck} />
      {check && <CheckResult check={check} />}
    </Card>
  );
}

const CODE_COLUMNS: readonly Column<IssuedCode>[] = [
  { header: "Unit", cell: ({ unit }) => <RecordLink id={idToText("unit", unit)} /> },
  { header: "Code", cell: ({ code }) => <code>{code}</code> },
];

function IssueCodes() {
  const [issued, setIssued] = useState<readonly IssuedCode[]>([]);
  return (
    <Card title="Issue codes" description="Each unit that you still own and hold can get one code.">
      <ResultForm task={createCodes} onResult={(codes) => setIssued([...issued, ...codes])} />
      {issued.length > 0 && (
        <>
          <Notice tone="warning">
            Print these codes before you leave this page. They cannot be shown again.
          </Notice>
          <Table label="New codes" columns={CODE_COLUMNS} rows={issued} keyOf={(it) => it.code} />
        </>
      )}
    </Card>
  );
}

const SOURCES: Readonly<Record<Diversion["source"], string>> = {
  sale: "Sold",
  scan: "Chip scanned",
  code: "Code used",
};

const DIVERSION_COLUMNS: readonly Column<Diversion>[] = [
  { header: "Unit", cell: ({ serial }) => <bdi>{serial}</bdi> },
  { header: "Event", cell: ({ source }) => SOURCES[source] },
  { header: "Country", cell: ({ country }) => country },
  { header: "Intended market", cell: ({ market }) => market },
  { header: "Time", wideOnly: true, cell: ({ time }) => <Time value={time} /> },
];

function Diversions({ me }: { readonly me: Me }) {
  const empty = <p class="muted small">No recent sale or scan is outside its market.</p>;
  return (
    <Card
      title="Diversion report"
      description="Recent sales and scans outside the intended market. Locations can be faked, so treat this as advice."
      actions={me.roles.includes("maker") && <TaskButton small task={assignMarket} />}
    >
      <Read
        read={({ api }) =>
          allItems(
            (after) => api.call(listDiversions, { participant: me.id, limit: SEARCH_PAGE_MAX, after }),
            SEARCH_PAGE_MAX,
          )
        }
      >
        {(items) => (
          <Table
            label="Diversions"
            columns={DIVERSION_COLUMNS}
            rows={items}
            keyOf={(it) => items.indexOf(it)}
            empty={empty}
          />
        )}
      </Read>
    </Card>
  );
}
