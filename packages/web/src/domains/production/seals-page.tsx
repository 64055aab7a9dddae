import { type ChipIdentity, chipIdentity, findSealOfChip } from "@touchmark/client";
import { bytesToHex, hexToBytes } from "@touchmark/core";
import { publicSeals, publicUnits } from "@touchmark/state";
import type { TaskClient } from "@touchmark/tasks";
import { createSeals } from "@touchmark/tasks/units";
import { Nfc, Plus } from "lucide-preact";
import type { Me } from "../../account/account.ts";
import { chipNamed, deleteChip, storedChips } from "../../account/chips.ts";
import { devnetChips } from "../../account/devnet-chips.ts";
import { useLiveRead } from "../../account/reads.tsx";
import { SignedIn } from "../../account/signed-in.tsx";
import { isDevnet } from "../../network/devnet.ts";
import { useLoad } from "../../network/use-load.ts";
import { LocalPrompt } from "../../records/local-prompt.tsx";
import { TaskButton } from "../../tasks/task-controls.tsx";
import { Badge } from "../../ui/badge.tsx";
import { Card } from "../../ui/card.tsx";
import { Page } from "../../ui/page.tsx";
import { Empty, Loaded } from "../../ui/states.tsx";
import { PagedTable } from "../../ui/tables/paged.tsx";
import { actionsColumn, type Column, TwoLines } from "../../ui/tables/table.tsx";
import { Tabs } from "../../ui/tabs.tsx";
import { HandOverChip, LoadChips, RestoreChips } from "../units/chip-controls.tsx";
import { PassportLink, SealBadge } from "../units/labels.tsx";
import { WORKSHOP_TABS } from "./workshop.ts";

interface Row {
  readonly uid: Uint8Array;
  /** Deriving a public key is slow, so only the rows on the page do it. */
  identity(): ChipIdentity;
  readonly location: "In this browser" | "Handed over" | "On the devnet";
}

export function SealsPage() {
  return (
    <Page title="Seals" description="The chips that this browser can use.">
      <Tabs label="Related lists" tabs={WORKSHOP_TABS} />
      <SignedIn to="see your seals">{(me) => <Seals me={me} />}</SignedIn>
    </Page>
  );
}

async function listChips(): Promise<readonly Row[]> {
  const stored = (await storedChips()).map(
    ({ record, isHandedOver }): Row => ({
      uid: hexToBytes(record.uid) ?? new Uint8Array(),
      identity: () => chipIdentity(record),
      location: isHandedOver ? "Handed over" : "In this browser",
    }),
  );
  const shared = isDevnet() ? await devnetChips() : [];
  return [
    ...stored,
    ...shared.map((it): Row => ({ uid: it.uid, identity: () => it, location: "On the devnet" })),
  ];
}

const COLUMNS: readonly Column<Row>[] = [
  {
    header: "Chip",
    cell: ({ uid, location }) => <TwoLines first={<code>{bytesToHex(uid)}</code>} second={location} />,
  },
  { header: "Seal", cell: (row) => <SealOfChip {...row} /> },
];

const ACTIONS_COLUMN: Column<Row> = actionsColumn(
  ({ uid, location }) =>
    location !== "On the devnet" && (
      <>
        <HandOverChip uid={uid} />
        <LocalPrompt
          small
          variant="danger"
          buttonLabel="Delete"
          title="Delete the chip"
          submitLabel="Delete the chip"
          success="You deleted the chip."
          run={() => deleteChip(uid)}
        >
          <p>Unless someone has the chip's file, its seal can never be scanned again.</p>
        </LocalPrompt>
      </>
    ),
);

function Seals({ me }: { readonly me: Me }) {
  const actions = (
    <>
      <LoadChips />
      <RestoreChips />
      {me.roles.includes("sealIssuer") && (
        <TaskButton
          icon={Plus}
          variant="primary"
          task={createSeals}
          initial={{ count: "10" }}
          provide={() => ({ chips: chipNamed })}
        />
      )}
    </>
  );
  const description = isDevnet()
    ? "Software chips simulate the chips in seals. On the devnet, all participants share one stock."
    : "Software chips simulate the chips in seals. Your account keeps encrypted copies, which you can restore in another browser.";
  const empty = (
    <Empty icon={Nfc} title="No seals in stock">
      Ask a seal issuer for blank seals, and load their chip files here.
    </Empty>
  );
  return (
    <Card title="Seal stock" description={description} actions={actions}>
      <Loaded load={useLoad(listChips, [], { live: true })}>
        {(rows) => (
          <PagedTable
            label="Chips"
            columns={
              rows.every((it) => it.location === "On the devnet") ? COLUMNS : [...COLUMNS, ACTIONS_COLUMN]
            }
            rows={rows}
            keyOf={(it) => bytesToHex(it.uid)}
            empty={empty}
          />
        )}
      </Loaded>
    </Card>
  );
}

async function readSeal(client: TaskClient, chip: ChipIdentity) {
  const id = await findSealOfChip(client, chip);
  const seal = id && (await client.get(publicSeals, id));
  return seal && { ...seal, serial: seal.unit && (await client.get(publicUnits, seal.unit))?.serial };
}

function SealOfChip({ uid, identity }: Row) {
  const seal = useLiveRead((client) => readSeal(client, identity()), [bytesToHex(uid)]);
  return (
    <Loaded load={seal} inline>
      {(it) => (
        <div class="row">
          {it === undefined ? (
            <Badge tone="warning">Not a registered seal</Badge>
          ) : (
            <SealBadge status={it.status} />
          )}
          {it?.unit && <PassportLink unit={it.unit} serial={it.serial ?? ""} />}
        </div>
      )}
    </Loaded>
  );
}
