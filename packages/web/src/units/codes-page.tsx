/** Scratch-off codes, intended markets and the diversion report. */

import { type Diversion, listDiversions, SEARCH_PAGE_MAX } from "@touchmark/api";
import { idToText } from "@touchmark/core";
import { resolveUnit } from "@touchmark/tasks";
import { assignMarket, type CodeCheck, checkCode, type IssuedCode, issueCodes } from "@touchmark/tasks/units";
import { useState } from "preact/hooks";
import { type Me, useClient } from "../account/account.ts";
import { ActionForm, ActionPrompt } from "../account/action-controls.tsx";
import { SignedIn } from "../account/signed-in.tsx";
import { useLoad } from "../network/use-load.ts";
import { resolveUnitList, UNITS_HINT } from "../recalls/unit-names.ts";
import { RecordLink } from "../records/record-link.tsx";
import { Card } from "../ui/card.tsx";
import { TextField } from "../ui/forms/fields.tsx";
import { useForm } from "../ui/forms/use-form.ts";
import { Notice } from "../ui/notice.tsx";
import { Page } from "../ui/page.tsx";
import { Loaded } from "../ui/states.tsx";
import { type Column, Table } from "../ui/tables/table.tsx";
import { Time } from "../ui/time.tsx";

export function LabelsPage() {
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
  if (firstUsedAt === undefined)
    return (
      <Notice tone="danger" title="Wrong code">
        Check it for typing errors. If it is correct, the item may be a counterfeit.
      </Notice>
    );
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

function CheckCode() {
  const [{ unit, code }, bind] = useForm({ unit: "", code: "" });
  const [check, setCheck] = useState<CodeCheck | undefined>(undefined);
  return (
    <Card title="Check a code" description="Only the first check of a code can succeed.">
      <ActionForm
        submitLabel="Check"
        title="Check a scratch-off code"
        success="The check is complete."
        run={async (client) => {
          setCheck(undefined);
          return await checkCode(client, { unit: (await resolveUnit(client, unit.trim())).id, code });
        }}
        onDone={setCheck}
      >
        <TextField label="Serial number or id" required {...bind("unit")} />
        <TextField label="Code" example="7K2MQ-9XW4T-B0HZC-5RD8N" required {...bind("code")} />
      </ActionForm>
      {check && <CheckResult check={check} />}
    </Card>
  );
}

const CODE_COLUMNS: readonly Column<IssuedCode>[] = [
  { header: "Unit", cell: ({ unit }) => <RecordLink id={idToText("unit", unit)} /> },
  { header: "Code", cell: ({ code }) => <code>{code}</code> },
];

function IssueCodes() {
  const [names, setNames] = useState("");
  const [issued, setIssued] = useState<readonly IssuedCode[]>([]);
  return (
    <Card title="Issue codes" description="Each unit that you still own and hold can get one code.">
      <ActionForm
        submitLabel="Issue"
        title="Issue scratch-off codes"
        success="The codes are registered."
        run={async (client) => await issueCodes(client, await resolveUnitList(client, names))}
        onDone={(codes) => setIssued([...issued, ...codes])}
      >
        <TextField label="Units" hint={UNITS_HINT} required value={names} onChange={setNames} />
      </ActionForm>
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

function MarketPrompt() {
  const [{ names, market }, bind] = useForm({ names: "", market: "" });
  return (
    <ActionPrompt
      small
      buttonLabel="Assign a market"
      title="Assign a market"
      success="You assigned the market."
      run={async (client) =>
        await assignMarket(client, { units: await resolveUnitList(client, names), market })
      }
    >
      <TextField label="Unsold units" hint={UNITS_HINT} required {...bind("names")} />
      <TextField
        label="Market"
        hint="EU, or country codes such as US,CA. It cannot be changed."
        required
        {...bind("market")}
      />
    </ActionPrompt>
  );
}

function Diversions({ me }: { readonly me: Me }) {
  const { api } = useClient();
  const load = useLoad(() => api.call(listDiversions, { participant: me.id, limit: SEARCH_PAGE_MAX }), [api]);
  const empty = <p class="muted small">No recent sale or scan is outside its market.</p>;
  return (
    <Card
      title="Diversion report"
      description="Recent sales and scans outside the intended market. Locations can be faked, so treat this as advice."
      actions={me.roles.includes("maker") && <MarketPrompt />}
    >
      <Loaded load={load}>
        {({ items }) => (
          <Table
            label="Diversions"
            columns={DIVERSION_COLUMNS}
            rows={items}
            keyOf={(it) => items.indexOf(it)}
            empty={empty}
          />
        )}
      </Loaded>
    </Card>
  );
}
