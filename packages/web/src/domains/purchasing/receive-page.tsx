/** Receiving by scan: the user checks each pallet, and then signs one receipt for the shipment. */
import { InputError } from "@touchmark/client";
import { idToText } from "@touchmark/core";
import {
  describeContent,
  describeShortfall,
  differencesOf,
  expectedInShipment,
  findPackage,
  type Packing,
  type Pallet,
  parseSscc,
  receiveShipment,
  type ShipmentPage as ShipmentView,
} from "@touchmark/tasks/internal/purchasing";
import { useState } from "preact/hooks";
import { useLocation, useRoute } from "preact-iso";
import { useMe } from "../../account/account.ts";
import { useLiveRead } from "../../account/reads.tsx";
import { parseId } from "../../records/ids.ts";
import { Scanner } from "../../scanner/scanner.tsx";
import { useStartTask } from "../../tasks/task-controls.tsx";
import { Badge } from "../../ui/badge.tsx";
import { Button, ButtonLink } from "../../ui/button.tsx";
import { Card } from "../../ui/card.tsx";
import { lines } from "../../ui/details.tsx";
import { Checkbox, TextArea, TextField } from "../../ui/forms/fields.tsx";
import { Form } from "../../ui/forms/form.tsx";
import { Notice } from "../../ui/notice.tsx";
import { Page, PendingPage } from "../../ui/page.tsx";
import { Redirect } from "../../ui/redirect.ts";
import { capitalize } from "../../ui/text.ts";
import { shipmentHref } from "./lists.tsx";
import { ReceiptForm } from "./receipt-form.tsx";
import { readShipmentView } from "./shipment-view.ts";

const BACK = { href: "/shipments", label: "Shipments" };
const KINDS = ["missing", "damaged"] as const;

/** The fields of a pallet's form: "missing" has codes and serial numbers, and "missing 0" a quantity of item 0. */
type Check = Readonly<Record<string, string>>;
/** By SSCC. */
type Checks = Readonly<Record<string, Check>>;

function findingsOf({ sscc, contents }: Pallet, check: Check | undefined) {
  if (check === undefined) return { missing: [sscc], damaged: [] };
  const textsOf = (kind: string) => [
    ...(check[kind] ?? "").split("\n").flatMap((it) => it.trim() || []),
    ...contents.flatMap(({ item }) => {
      const amount = check[`${kind} ${item}`]?.trim();
      return amount && amount !== "0" ? [`${sscc}/${item + 1}=${amount}`] : [];
    }),
  ];
  return { missing: textsOf("missing"), damaged: textsOf("damaged") };
}

interface PalletProps {
  readonly packing: Packing;
  readonly pallet: Pallet;
  readonly check: Check | undefined;
}

function PalletCard({
  packing,
  pallet,
  check,
  onCheck,
}: PalletProps & { readonly onCheck: (check: Check | undefined) => void }) {
  const [values, setValues] = useState(check ?? {});
  const [isReporting, setReporting] = useState(Object.values(values).some(Boolean));

  const bind = (name: string) => ({
    value: values[name] ?? "",
    onChange: (value: string) => setValues({ ...values, [name]: value }),
  });
  const save = () => {
    // This throws if an entry does not fit the pallet.
    differencesOf(packing, findingsOf(pallet, values), pallet);
    onCheck(values);
  };

  const { sscc, contents, cases } = pallet;
  const hasCodes = cases.length > 0 || contents.some((it) => it.positions !== undefined);
  return (
    <Card
      title={`Pallet ${sscc}`}
      description={`It should hold${cases.length > 1 ? `, in ${cases.length} cases` : ""}:`}
    >
      <Form onSubmit={save}>
        {isReporting && hasCodes && (
          <p>Enter a quantity. If you know which cases or pieces, list those instead.</p>
        )}
        {contents.map((it) => (
          <fieldset class="stack-tight">
            <legend>{describeContent(packing.goods, it)}</legend>
            {isReporting &&
              KINDS.map((kind) => <TextField label={`Quantity ${kind}`} {...bind(`${kind} ${it.item}`)} />)}
          </fieldset>
        ))}
        {isReporting &&
          hasCodes &&
          KINDS.map((kind) => (
            <TextArea
              label={`${capitalize(kind)} cases or serial numbers`}
              hint="Instead of a quantity. One on each line."
              {...bind(kind)}
            />
          ))}
        <div class="row">
          <Button submit variant="primary">
            {isReporting ? "Accept the rest" : "Accept the pallet"}
          </Button>
          {!isReporting && <Button onClick={() => setReporting(true)}>Report a difference</Button>}
          {isReporting && <Button onClick={() => onCheck(check)}>Cancel</Button>}
          {check && <Button onClick={() => onCheck(undefined)}>Undo the check</Button>}
        </div>
      </Form>
    </Card>
  );
}

function PalletStatus({ packing, pallet, check }: PalletProps) {
  if (check === undefined) return <Badge>Not checked</Badge>;
  const found = Object.values(check).some(Boolean) ? differencesOf(packing, findingsOf(pallet, check)) : [];
  const text = found.map((it) => describeShortfall(it, packing.goods[it.item]?.unit ?? "")).join(", ");
  return <Badge tone={text ? "warning" : "success"}>{text || "Complete"}</Badge>;
}

function Receiving({
  id,
  shipment,
  sender,
  warnings,
  packing,
}: ShipmentView & { readonly packing: Packing }) {
  const { path, query, route } = useLocation();
  const start = useStartTask();

  const storageKey = `touchmark.receipt.${idToText("ship", id)}`;
  // A phone's camera app opens each Digital Link in a new tab, so each change starts from the stored checks.
  const stored = (): Checks => JSON.parse(localStorage.getItem(storageKey) ?? "{}");
  const [checks, setChecks] = useState(stored);
  const [isAcknowledged, setAcknowledged] = useState(false);

  const { pallets } = packing;
  const current = findPackage(packing, query["sscc"])?.pallet;

  const open = (code: string) => {
    const sscc = parseSscc(code);
    if (findPackage(packing, sscc) === undefined) {
      throw new InputError(
        `${sscc} is not in this shipment`,
        "Set it aside, and scan it under Receive goods.",
      );
    }
    route(`${path}?sscc=${sscc}`, true);
  };

  const save = (sscc: string, check: Check | undefined) => {
    localStorage.setItem(storageKey, JSON.stringify({ ...stored(), [sscc]: check }));
    setChecks(stored());
    route(path, true);
  };

  const finish = () => {
    const latest = stored();
    const findings = pallets.map((it) => findingsOf(it, latest[it.sscc]));
    const entries = {
      shipment: idToText("ship", id),
      missing: findings.flatMap((it) => it.missing),
      damaged: findings.flatMap((it) => it.damaged),
      acknowledgeWarnings: `${isAcknowledged}`,
    };
    return start(receiveShipment, entries, { onDone: () => localStorage.removeItem(storageKey) });
  };

  const checked = Object.keys(checks).length;
  return (
    <Page
      narrow
      title={`Receive ${shipment.reference}`}
      description={`From ${sender}`}
      back={{ href: shipmentHref(id), label: "Shipment" }}
      actions={<ButtonLink href={`${path}?by=lines`}>Receive without scanning</ButtonLink>}
    >
      {warnings.length > 0 && <Notice tone="warning">{lines(warnings)}</Notice>}
      {current && (
        <PalletCard
          key={current.sscc}
          packing={packing}
          pallet={current}
          check={checks[current.sscc]}
          onCheck={(it) => save(current.sscc, it)}
        />
      )}
      <Scanner onScan={open} />
      <Card
        title={`Checked ${checked} of ${pallets.length}`}
        description="Your checks stay on this device until you finish."
      >
        {pallets.map((it) => (
          <div class="row-between" key={it.sscc}>
            <a href={`${path}?sscc=${it.sscc}`}>{it.sscc}</a>
            <PalletStatus packing={packing} pallet={it} check={checks[it.sscc]} />
          </div>
        ))}
        {checked < pallets.length && (
          <p class="muted small">If you finish now, unchecked pallets are recorded as missing.</p>
        )}
        {warnings.length > 0 && (
          <Checkbox
            label="Accept the goods despite the warning"
            value={isAcknowledged}
            onChange={setAcknowledged}
          />
        )}
        <Button
          variant={checked === pallets.length ? "primary" : undefined}
          disabled={checked === 0}
          onClick={finish}
        >
          Finish the receipt
        </Button>
      </Card>
    </Page>
  );
}

export function ReceivePage() {
  const { params, query } = useRoute();
  const me = useMe();
  const id = params["shipment"];
  const load = useLiveRead((client) => readShipmentView(client, parseId("ship", id), me));
  if (load.status !== "done") return <PendingPage title="Receive goods" back={BACK} load={load} />;

  const view = load.value;
  if (!view.isIncoming) return <Redirect to={`/shipments/${id}`} />;
  if (view.packing.pallets.length > 0 && query["by"] !== "lines") return <Receiving {...view} />;
  return (
    <ReceiptForm
      kind="shipment"
      source={idToText("ship", view.id)}
      reference={view.shipment.reference}
      partner={view.sender}
      expected={expectedInShipment(view.shipment, view.packing)}
      warnings={view.warnings}
      next={shipmentHref(view.id)}
    />
  );
}
