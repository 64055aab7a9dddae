import { InputError } from "@touchmark/client";
import { blobSource } from "@touchmark/client/files";
import { parseMoney } from "@touchmark/client/text";
import { DAY, Duration, type Id } from "@touchmark/core";
import { resolveUnit, type WorkflowClient } from "@touchmark/tasks";
import { hashFile } from "@touchmark/tasks/files";
import { fundRecall, offerRemedy, type RemedyOffer, withdrawRecall } from "@touchmark/tasks/recalls";
import { useState } from "preact/hooks";
import { ActionButton, ActionPrompt } from "../account/action-controls.tsx";
import { valueOfLoad } from "../network/use-load.ts";
import { useCurrencyCodes } from "../records/currencies.ts";
import { DurationField, inDays, parseDuration } from "../ui/forms/duration-field.tsx";
import { FileField, RadioGroup, Select, TextField } from "../ui/forms/fields.tsx";
import { useForm } from "../ui/forms/use-form.ts";

interface RecallProps {
  readonly recall: Id<"rcll">;
}

const OFFER_DAYS = 90n;

function FundPrompt({ recall }: RecallProps) {
  const codes = valueOfLoad(useCurrencyCodes()) ?? [];
  const [values, bind] = useForm({ currency: "", perUnit: "", units: "", term: inDays("180") });
  const code = values.currency || (codes[0] ?? "");
  const run = async (client: WorkflowClient) => {
    const perUnit = parseMoney(values.perUnit.trim(), await client.currency(code));
    if (!/^[1-9]\d{0,8}$/.test(values.units.trim()))
      throw new InputError("the number of refunds is invalid", "Enter a positive whole number.");
    const openFor = parseDuration("Open for", values.term);
    await fundRecall(client, { recall, currency: code, perUnit, units: Number(values.units), openFor });
  };
  return (
    <ActionPrompt
      variant="primary"
      buttonLabel="Fund refunds"
      title="Fund refunds"
      success="Owners can now claim a refund."
      run={run}
    >
      {codes.length > 1 && (
        <Select
          label="Currency"
          options={codes.map((it) => ({ value: it, label: it }))}
          {...bind("currency")}
          value={code}
        />
      )}
      <TextField label="Refund per unit" inputMode="decimal" unit={code} required {...bind("perUnit")} />
      <TextField label="Number of refunds" inputMode="numeric" required {...bind("units")} />
      <DurationField
        label="Open for"
        hint="Unclaimed money returns to you after this time."
        required
        {...bind("term")}
      />
    </ActionPrompt>
  );
}

const REMEDIES = [
  { value: "repair", label: "Repair", hint: "Once the owner accepts it, the passport stops warning." },
  { value: "replacement", label: "Replacement", hint: "The owner becomes the owner of one of your units." },
  {
    value: "refund",
    label: "Refund",
    hint: "Needs an offer only if the unit's job was still making units after the recall, or used a recycled unit.",
  },
] as const;

interface RemedyValues {
  readonly unit: string;
  readonly kind: RemedyOffer["remedy"]["kind"];
  readonly replacement: string;
}

function RemedyPrompt({ recall }: RecallProps) {
  const [values, bind] = useForm<RemedyValues>({ unit: "", kind: "repair", replacement: "" });
  const [file, setFile] = useState<File | undefined>(undefined);
  const { kind } = values;
  const remedyOf = async (client: WorkflowClient): Promise<RemedyOffer["remedy"]> => {
    if (kind === "refund") return { kind };
    if (kind === "replacement")
      return { kind, unit: (await resolveUnit(client, values.replacement.trim())).id };
    if (file === undefined) throw new InputError("no repair report is selected", "Choose a file.");
    return { kind, report: (await hashFile({ source: blobSource(file), name: file.name })).digest };
  };
  const run = async (client: WorkflowClient) => {
    const { id: unit } = await resolveUnit(client, values.unit.trim());
    await offerRemedy(client, {
      recall,
      unit,
      remedy: await remedyOf(client),
      expiresIn: Duration.of(OFFER_DAYS * DAY),
    });
  };
  return (
    <ActionPrompt
      buttonLabel="Offer a remedy"
      title="Offer a remedy"
      success={`The owner has ${OFFER_DAYS} days to accept.`}
      run={run}
    >
      <TextField label="Recalled unit" hint="A serial number or id" required {...bind("unit")} />
      <RadioGroup label="Remedy" options={REMEDIES} {...bind("kind")} />
      {kind === "replacement" && <TextField label="Replacement unit" required {...bind("replacement")} />}
      {kind === "repair" && (
        <FileField
          label="Repair report"
          hint="Only its digest is recorded."
          required
          onChange={([chosen]) => setFile(chosen)}
        />
      )}
    </ActionPrompt>
  );
}

export function IssuerActions({ recall }: RecallProps) {
  return (
    <>
      <FundPrompt recall={recall} />
      <RemedyPrompt recall={recall} />
      <ActionButton
        title="Withdraw the recall"
        success="You withdrew the recall."
        run={(client) => withdrawRecall(client, recall)}
      >
        Withdraw
      </ActionButton>
    </>
  );
}
