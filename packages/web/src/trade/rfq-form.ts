/** The values of the form for a request for quotes, and the request that they stand for. */
import { type CurrencyFormat, parseMoney } from "@touchmark/client/text";
import type { Id } from "@touchmark/core";
import { standards } from "@touchmark/state";
import { resolve, resolveParticipant, type WorkflowClient } from "@touchmark/tasks";
import { machineTagsFor, type RfqInput } from "@touchmark/tasks/trade";
import { DEFAULT_TERMS, readTermsForm, type TermsForm } from "../records/terms-fields.tsx";
import { type DurationText, inDays, parseDuration } from "../ui/forms/duration-field.tsx";
import { parseList } from "../ui/forms/form-input.ts";
import { hashFiles, parseQuantity } from "./form-values.ts";

export interface RfqForm {
  readonly quantity: string;
  readonly maxPrice: string;
  readonly due: DurationText;
  readonly configuration: readonly File[];
  readonly bidding: "open" | "sealed";
  readonly closes: DurationText;
  readonly reveal: DurationText;
  readonly isChosenByBuyer: boolean;
  readonly choose: DurationText;
  readonly bonus: string;
  readonly process: string;
  readonly material: string;
  /** These three are lists with commas between the items. */
  readonly regions: string;
  readonly standards: string;
  readonly invited: string;
  readonly terms: TermsForm;
  readonly contract: readonly File[];
}

export const INITIAL_RFQ_FORM: RfqForm = {
  quantity: "1",
  maxPrice: "",
  due: inDays("14"),
  configuration: [],
  bidding: "open",
  closes: inDays("3"),
  reveal: inDays("1"),
  isChosenByBuyer: false,
  choose: inDays("1"),
  bonus: "",
  process: "",
  material: "",
  regions: "",
  standards: "",
  invited: "",
  terms: DEFAULT_TERMS,
  contract: [],
};

export const PERIOD_LABELS = {
  due: "Deliver within",
  closes: "Time to bid",
  reveal: "Time to reveal bids",
  choose: "Time to choose",
} as const;

export async function rfqInputOf(
  client: WorkflowClient,
  version: Id<"vers">,
  currency: CurrencyFormat,
  form: RfqForm,
): Promise<RfqInput> {
  const period = (name: keyof typeof PERIOD_LABELS) => parseDuration(PERIOD_LABELS[name], form[name]);
  const [[contract], [configuration]] = await Promise.all([
    hashFiles(form.contract),
    hashFiles(form.configuration),
  ]);
  return {
    version,
    currency: currency.code,
    qty: parseQuantity(form.quantity),
    maxUnitPrice: parseMoney(form.maxPrice.trim(), currency),
    dueIn: period("due"),
    closesIn: period("closes"),
    bidding: form.bidding === "open" ? { kind: "open" } : { kind: "sealed", revealWithin: period("reveal") },
    chooseWithin: form.isChosenByBuyer ? period("choose") : undefined,
    bonus: form.bonus.trim() === "" ? undefined : parseMoney(form.bonus.trim(), currency),
    eligibility: {
      tags: machineTagsFor(form.process.trim(), form.material.trim()),
      regions: parseList(form.regions),
      invited: await Promise.all(parseList(form.invited).map((it) => resolveParticipant(client, it))),
      standards: await Promise.all(
        parseList(form.standards).map(async (it) => (await resolve(client, standards, it)).id),
      ),
    },
    terms: await readTermsForm(client, form.terms, currency),
    contract,
    configuration,
  };
}
