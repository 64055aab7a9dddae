/** Creating seals, attaching them to units, and activating them. */

import {
  bindSeal,
  findSealOfChip,
  InputError,
  provisionSeal,
  type SealChip,
  TransactionError,
} from "@touchmark/client";
import { bytesToHex, type Id, idToText } from "@touchmark/core";
import { orders, type PublicSeal, publicSeals, sealSlots, units } from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { selectedUnits, unitsFields, wherePrivate } from "../../fields/units.ts";
import { requireActingAs, requireOwnRole } from "../../records/checks.ts";
import { batchesOf } from "../../runtime/batches.ts";
import type { TaskClient } from "../../runtime/client.ts";
import type { Run } from "../../runtime/run.ts";
import { counted } from "../../runtime/summary.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { needsCertifier } from "../../shared/chips/replacement-seals.ts";
import { scanSeals, sealsOnUnits } from "../../shared/chips/seal-scans.ts";
import { isSealable, SLOT_FIELD } from "./seal-fields.ts";

const BATCH_NAME_BYTES = 4;
const CREATE_COUNT_MAX = 1_000;
/** SE-3: the refusals for a participant that may not activate the seal. */
const ACTIVATOR_CODES: readonly string[] = ["NOT_YOURS", "NOT_INDEPENDENT", "ROLE_MISSING"];

/** Existing chips, or a function that creates a chip. It must return the same chip for a name that it has seen. */
type ChipSource = readonly SealChip[] | ((name: string) => Promise<SealChip>);

export const createSeals = task({
  name: "unit.seal.create",
  localReason: "chip",
  operations: ["seal.provision"],
  audience: ["sealIssuer"],
  title: "Issue seals",
  summary: "Create software chips and register them as blank seals, as a seal issuer",
  details: "Give the chip files to a maker. Copying a file clones its chip.",
  examples: ["--count 10 --out chips-for-mia --as sealer"],
  input: {
    count: field.integer("Number of seals", "How many chips to create", 1, CREATE_COUNT_MAX).default("1"),
    chips: field.provided<ChipSource>("Chips", (it) =>
      typeof it === "function" ? "new" : it.map((chip) => chip.uid),
    ),
  },
  async execute(client, { count, chips }, run) {
    await requireOwnRole(client, "sealIssuer");
    const batch = bytesToHex(
      await run.remember("batch", () => crypto.getRandomValues(new Uint8Array(BATCH_NAME_BYTES))),
    );
    const all =
      typeof chips === "function"
        ? await Promise.all(Array.from({ length: count }, (_, at) => chips(`${batch}-${at + 1}`)))
        : chips;
    const issuer = await client.me();
    const seals: Id<"seal">[] = [];
    for (const [at, group] of batchesOf(all).entries()) {
      const build = () => Promise.all(group.map((it) => provisionSeal(client.chainId, it, issuer)));
      seals.push(
        ...(await run.submit(`issue ${at}`, build)).eventsOf("seal.provisioned").map((it) => it.seal),
      );
    }
    return { seals };
  },
  report: ({ result: { seals } }) => `Issued ${counted(seals.length, "seal")}.`,
  output: (out) => ({ seals: out.ids("Seals", "seal", (it) => it.result.seals) }),
});

/** Up to `count` of the chips that are registered as seals and not yet attached. */
export async function findBlankSeals(client: TaskClient, chips: readonly SealChip[], count: number) {
  const blanks: { readonly seal: Id<"seal">; readonly chip: SealChip }[] = [];
  for (const chip of chips) {
    if (blanks.length === count) break;
    const seal = await findSealOfChip(client, chip);
    if (seal && (await client.get(publicSeals, seal))?.status === "PROVISIONED") blanks.push({ seal, chip });
  }
  return blanks;
}

async function blankSeals(client: TaskClient, chips: readonly SealChip[], count: number) {
  const blanks = await findBlankSeals(client, chips, count);
  if (blanks.length === count) return blanks;
  throw new InputError(
    `too few blank seals: ${count} needed, ${blanks.length} found`,
    "Ask a seal issuer for more, and add their files to your chips. The CLI reads the `chips` directory in its home.",
    "NOT_FOUND",
  );
}

async function activatorOf(client: TaskClient, id: Id<"unit">, seal: PublicSeal) {
  const unit = await client.require(units, id);
  if (await needsCertifier(client, unit, seal)) return "certifier";

  const { order, royalty } = unit;
  // A sold unit's order has ended, and its owner may not be allowed to read it.
  const record = order && royalty === "DUE" ? await client.require(orders, order) : undefined;
  const isOpen = record !== undefined && record.status !== "SETTLED" && record.status !== "CANCELLED";
  return isOpen ? record.terms.activation : "independent";
}

const ACTIVATORS = {
  inspector: "The order's inspector must activate each seal.",
  buyer: "The buyer activates each seal on receipt.",
  certifier:
    "A certifier must activate each seal that replaces an activated one, or a used scratch-off code.",
  independent: "A participant that is independent of you must activate each seal.",
} as const;

/** Replaces the client's chips. Chips that belong to other seals are ignored. */
const CHIPS_FIELD = field.provided<readonly SealChip[]>("Chips", () => "given").optional();

export const attachSeals = task({
  name: "unit.seal.attach",
  localReason: "chip",
  operations: ["seal.bind", "seal.prove"],
  title: "Attach seals",
  summary: "Attach a blank seal to each unit",
  details: "The seals are also activated if the order leaves that to the maker.",
  examples: ['--order "Wheel hub" --as mia', "WHEEL-HUB-1 --slot lid --as mia"],
  input: {
    ...unitsFields({ where: wherePrivate(isSealable) }),
    slot: SLOT_FIELD,
    chips: CHIPS_FIELD,
  },
  usesChips: true,
  inbox: ["order.attachSeals"],
  async execute(client, input, run) {
    const { slot, chips = await client.chips() } = input;
    const all = await selectedUnits(client, input, run);

    await bindBlankSeals(client, run, { all, slot, chips });
    const { seals, activator } = await activateAttachedSeals(client, run, { all, slot, chips });
    return { seals, activator, units: all };
  },
  report({ input, result: { seals, activator, units: sealed } }) {
    const order = input.order && idToText("ordr", input.order);
    // A certifier cannot read the order.
    const namesUnits = order === undefined || activator === "certifier";
    const targets = namesUnits ? sealed.map((it) => idToText("unit", it)) : [order];
    const isNamed = activator === "inspector" || activator === "certifier";
    const by = isNamed ? `the ${activator}` : "an independent participant";
    const isWaiting = activator !== undefined && activator !== "buyer";
    return {
      message:
        activator === undefined
          ? `Attached and activated ${counted(seals.length, "seal")}.`
          : `Attached ${counted(seals.length, "seal")}. ${ACTIVATORS[activator]}`,
      next: [
        ...(isWaiting ? targets.map((it) => ({ ...suggest("unit.seal.activate", it), by })) : []),
        ...(order === undefined ? [] : [suggest("order.ship", order)]),
      ],
    };
  },
  output: (out) => ({ seals: out.ids("Seals", "seal", (it) => it.result.seals) }),
});

interface Sealing {
  /** Includes the units that already have a seal in the slot. */
  readonly all: readonly Id<"unit">[];
  readonly slot: string;
  readonly chips: readonly SealChip[];
}

async function sealInSlot(
  client: TaskClient,
  unit: Id<"unit">,
  slot: string,
): Promise<Id<"seal"> | undefined> {
  return (await client.get(sealSlots, unit))?.find((it) => it.slot === slot)?.seal;
}

async function bindBlankSeals(client: TaskClient, run: Run, { all, slot, chips }: Sealing): Promise<void> {
  const unsealed = new Set<Id<"unit">>();
  for (const unit of all) {
    const { owner, serial } = await client.require(units, unit);
    await requireActingAs(client, [owner], `seal ${serial}`);
    if ((await sealInSlot(client, unit, slot)) === undefined) unsealed.add(unit);
  }

  const blanks = await blankSeals(client, chips, unsealed.size);
  const bindings = [...unsealed].flatMap((unit, at) =>
    blanks.slice(at, at + 1).map((it) => ({ ...it, unit })),
  );

  let kept = 0;
  for (const [at, batch] of batchesOf(all).entries()) {
    const step = `attach ${at}`;
    const due = bindings.filter((it) => batch.includes(it.unit));
    const isSigned = await run.isSigned(step);
    if (!isSigned) kept += batch.length - due.length;
    if (isSigned || due.length > 0) {
      await run.submit(step, () =>
        Promise.all(due.map(({ seal, chip, unit }) => bindSeal(client.chainId, chip, { seal, unit, slot }))),
      );
    }
  }
  if (kept > 0) client.warn(`Units that already have a seal in the slot "${slot}" keep it: ${kept}.`);
}

/** Activates the seals that are left to the maker. `activator` is the party that must activate the others. */
async function activateAttachedSeals(client: TaskClient, run: Run, { all, slot, chips }: Sealing) {
  const seals: Id<"seal">[] = [];
  const byMaker: Id<"unit">[] = [];
  let activator: keyof typeof ACTIVATORS | undefined;
  for (const unit of all) {
    const seal = await sealInSlot(client, unit, slot);
    const record = seal && (await client.get(publicSeals, seal));
    if (seal === undefined || record === undefined) continue;
    seals.push(seal);

    const party = await activatorOf(client, unit, record);
    if (party === "maker") byMaker.push(unit);
    else if (record.status === "BOUND") activator = party;
  }

  await scanSeals(client, run, { units: byMaker, purpose: { kind: "activate" }, chips });
  return { seals, activator };
}

export const activateSeals = task({
  name: "unit.seal.activate",
  localReason: "chip",
  operations: ["seal.prove"],
  title: "Scan and activate",
  summary: "Confirm that new seals are on the right units, by scanning their chips",
  examples: ['--order "Wheel hub" --as ivo'],
  input: {
    ...unitsFields({
      where: async (_, { client }, id) =>
        (await sealsOnUnits(client, [id])).some((it) => it.record.status === "BOUND"),
    }),
    chips: CHIPS_FIELD,
  },
  usesChips: true,
  inbox: ["order.activateSeals"],
  async execute(client, input, run) {
    const { chips = await client.chips() } = input;
    const ids = await selectedUnits(client, input, run);
    const found = await sealsOnUnits(client, ids);
    for (const { record, serial } of found) {
      if (record.profile === "attested" && record.status === "BOUND") {
        client.warn(`The seal of ${serial} is an NFC tag. Activate it with a tap.`);
      }
    }
    if (found.length === 0) {
      throw new InputError("there is no seal to activate", "The owner must attach seals first.", "NOT_FOUND");
    }
    const seals = await scanSeals(client, run, { units: ids, purpose: { kind: "activate" }, chips }).catch(
      (error: unknown) => {
        if (!(error instanceof TransactionError) || !ACTIVATOR_CODES.includes(error.code)) throw error;
        throw new InputError(
          "you may not activate this seal",
          "An open order says who does. Otherwise it is a participant that is independent of the maker, or a certifier if the maker did not attach the seal. A seal that replaces an activated one needs an independent certifier even during an order, unless the maker owns the design.",
          error.code,
        );
      },
    );
    return { seals, units: ids };
  },
  report: ({ result: { seals, units: ids } }) => ({
    message:
      seals.length === 0
        ? "No seal was waiting for activation."
        : `Activated ${counted(seals.length, "seal")}.`,
    next: ids.slice(0, 1).map((it) => suggest("unit.verify", idToText("unit", it))),
  }),
  output: (out) => ({ seals: out.ids("Seals", "seal", (it) => it.result.seals) }),
});
