/**
 * Enters the random model of physical goods through the tasks, and compares what they show with the model.
 * It leaves out serial numbers, because no task lets the user choose the pieces that a batch consumes.
 */
import { listStock } from "@touchmark/api";
import { idToText, must } from "@touchmark/core";
import { collectPages } from "@touchmark/tasks/internal";
import { deliveryNoteDocument, shipmentPackingSlip } from "@touchmark/tasks/internal/documents";
import { customersOf, readSupplyChain, showStock } from "@touchmark/tasks/internal/production";
import { findShipment } from "@touchmark/tasks/internal/purchasing";
import { expect } from "vitest";
import {
  type Bin,
  COMPANIES,
  type Delivery,
  type Holder,
  MAKERS,
  PARTS,
} from "../../../packages/state/test/physical-goods/model.ts";
import {
  isOutside,
  MISTAKES,
  Scenario,
  type Step,
} from "../../../packages/state/test/physical-goods/scenario.ts";
import { sampleSize } from "../sample-size.ts";
import type { Story } from "./story.ts";

const MEMBERS: Partial<Record<Holder, string>> = { Mia: "mia", Max: "max", Cy: "sue" };
/** Two deliveries of one batch, and another supplier's batch with the same number. */
const RESIN_BATCHES = [
  { number: "R-1", supplier: "Acme" },
  { number: "R-1", supplier: "Acme" },
  { number: "R-1", supplier: "Bolt" },
  { number: "R-2", supplier: "Acme" },
  { number: "R-3", supplier: "Bolt" },
] as const;
const REASON = "--reason Mistake";

interface Label {
  readonly number: string;
  readonly supplier?: string;
}

const nameOf = (holder: Holder) => MEMBERS[holder] ?? holder;
const sum = <T>(items: readonly T[], count: (item: T) => number) =>
  items.reduce((total, it) => total + count(it), 0);

/** A correction of an outside delivery note is a return on paper. A member's corrected receipt is not. */
function onPaper({ goods, count, returned, overstated }: Delivery) {
  const extra = isOutside(goods) ? overstated : 0;
  return { sent: count + extra, returned: returned + extra };
}

interface Comparison {
  readonly shown: string[];
  readonly expected: string[];
}

class TaskRecords {
  private readonly story: Story;
  private readonly scenario: Scenario;
  private readonly lots = new Map<Bin, string>();
  private readonly seen = new Set<string>();
  private readonly labels = new Map<Bin, Label>();
  /** By found stock: the bin that was counted. */
  private readonly counted = new Map<Bin, Bin>();
  private readonly references = new Map<Bin, string>();

  constructor(story: Story, scenario: Scenario) {
    this.story = story;
    this.scenario = scenario;
  }

  async enterAll(): Promise<void> {
    for (const part of PARTS) await this.run(MAKERS[part], `part create ${part}`);
    for (const [at, step] of this.scenario.steps.entries()) {
      await this.enter(step, `N-${at}`);
      // Warnings spread in the meantime.
      this.story.advance("1s");
    }
  }

  private async run(by: Holder, line: string): Promise<void> {
    await this.story.run(`${line} --as ${nameOf(by)}`);
  }

  private lotOf(bin: Bin): string {
    return must(this.lots.get(bin), "the bin's lot");
  }

  private labelOf(bin: Bin): Label {
    return must(this.labels.get(bin), "the bin's label");
  }

  /** Gives each bin one of the lots that are new in its holder's stock. Found stock comes last. */
  private async adopt(label: Label, ...bins: readonly Bin[]): Promise<void> {
    const client = await this.story.as(nameOf(must(bins[0], "a bin").holder));
    const owner = await client.me();
    const { items } = await collectPages((page) => client.api.call(listStock, { owner, ...page }));
    const added = items
      .filter((it) => it.record.version !== undefined)
      .map(({ id, record }) => ({ id: idToText("lot", id), parents: record.parents.length }))
      .filter((it) => !this.seen.has(`${owner} ${it.id}`))
      .toSorted((a, b) => b.parents - a.parents);
    for (const it of added) this.seen.add(`${owner} ${it.id}`);
    for (const [at, bin] of bins.entries()) {
      this.lots.set(bin, must(added[at], "a new lot").id);
      this.labels.set(bin, label);
    }
  }

  private async enter(step: Step, reference: string): Promise<void> {
    const { bin } = step;
    const run = (line: string) => this.run(bin.holder, `production ${line}`);
    switch (step.kind) {
      case "import": {
        const label = must(RESIN_BATCHES[bin.contains[0] ?? 0], "a batch of resin");
        await run(`lot import resin ${step.count} --number ${label.number} --supplier ${label.supplier}`);
        return await this.adopt(label, bin);
      }
      case "make": {
        const consumed = step.inputs.map((it) => `--lot ${this.lotOf(it.from)}=${it.count}`).join(" ");
        await run(
          `batch create ${bin.part} ${step.count} --number ${reference} ${consumed} --acknowledge-warnings`,
        );
        return await this.adopt({ number: reference }, bin);
      }
      case "reverse":
      case "amend": {
        const { from, into, count } = step.returned;
        const change =
          step.kind === "amend" ? `--add ${this.lotOf(step.added)}=${count}` : `--quantity ${step.count}`;
        await run(
          `batch ${step.kind} ${this.lotOf(bin)} ${change} --return ${this.lotOf(from)}=${count} ${REASON}`,
        );
        return await this.adopt(this.labelOf(from), into);
      }
      case "writeOff":
        return await run(`lot write-off ${this.lotOf(bin)} ${step.count}`);
      case "split":
        await run(`lot split ${this.lotOf(bin)} ${step.count}`);
        return await this.adopt(this.labelOf(bin), step.into);
      case "restore":
        await run(`lot restore ${this.lotOf(bin)} --quantity ${step.count} ${REASON}`);
        return await this.adopt(this.labelOf(bin), step.into);
      case "count": {
        await run(`lot count ${this.lotOf(bin)} ${step.count} --single-lot --without-surplus ${REASON}`);
        const added = [step.restored, step.found].filter((it) => it !== undefined);
        if (added.length > 0) await this.adopt(this.labelOf(bin), ...added);
        if (step.found === undefined) return;
        this.labels.set(step.found, { number: `${this.labelOf(bin).number}-FOUND` });
        this.counted.set(step.found, bin);
        return;
      }
      default:
        return await this.trade(step, reference);
    }
  }

  /** All uses of the tasks that despatch and receive. */
  private async trade(step: Extract<Step, { goods: Bin }>, reference: string): Promise<void> {
    const { bin, goods, count } = step;
    const label = this.labelOf(bin);
    const earlier = (it: Bin) => must(this.references.get(it), "the goods' shipment");
    const receive = async (name: string, options = "") => {
      await this.run(goods.holder, `shipment receive ${name} ${options} --acknowledge-warnings`);
      await this.adopt(label, goods);
    };
    const release = () => this.run(goods.holder, `production lot release ${this.lotOf(goods)} --single-lot`);
    switch (step.kind) {
      case "despatch": {
        const isMember = step.to in MEMBERS;
        await this.run(
          bin.holder,
          `shipment despatch ${reference} --to ${nameOf(step.to)} --lot ${this.lotOf(bin)}=${count}`,
        );
        this.references.set(goods, reference);
        this.labels.set(goods, label);
        if (!isMember) return;
        // The lot in transit is the sender's, and is its stock again after a reversal.
        const sent = goods.holder === bin.holder ? goods : { ...bin };
        return await this.adopt(label, sent);
      }
      case "receive":
        return await receive(earlier(goods), count > 0 ? `--missing ${goods.part}=${count}` : "");
      case "reverseDespatch":
        return await this.run(bin.holder, `shipment reverse ${earlier(goods)} ${REASON}`);
      case "takeBack":
        await this.run(
          goods.holder,
          `shipment receive ${earlier(bin)} --line ${goods.part}=${count} ${REASON}`,
        );
        await this.adopt(label, goods);
        return await release();
      case "return":
      case "correctReceipt": {
        const correction = `--goods ${goods.part}=${count} --reference ${reference} ${REASON}`;
        const command = step.kind === "return" ? `return --lot ${this.lotOf(bin)}` : "correct-receipt";
        await this.run(step.by, `shipment ${command} ${earlier(bin)} ${correction}`);
        await this.adopt(label, { ...bin, holder: step.by });
        await receive(reference);
        if (step.by === bin.holder) await release();
      }
    }
  }

  /** Only an importer knows its outside suppliers. */
  private batchOf(bin: Bin): string {
    const { number, supplier } = this.labelOf(bin);
    return [bin.part, number, bin.holder === MAKERS.resin ? supplier : ""].join();
  }

  /** The model's deliveries of the batch and its products, also of those that came back from a direct partner. */
  private deliveriesOf(start: Bin) {
    const { holder } = start;
    const bins = [...this.labels.keys()].filter((it) => this.scenario.model.bins.has(it));
    const own = bins.filter((it) => it.holder === holder);
    const batches = new Set([this.batchOf(start)]);
    for (const batch of batches)
      for (const [found, counted] of this.counted)
        if (found.holder === holder && this.batchOf(found) === batch) batches.add(this.batchOf(counted));
    const reached = new Set(own.filter((it) => batches.has(this.batchOf(it))));
    for (const from of reached)
      for (const to of bins) {
        const isVisible = from.holder === holder || to.holder === holder || to.holder === from.holder;
        if (isVisible && this.scenario.records.sourcesOf(to).includes(from)) reached.add(to);
      }
    return this.scenario.model.deliveries.filter(
      (it) => it.from.holder === holder && reached.has(it.from) && it.returned < it.count,
    );
  }

  async compare(): Promise<Comparison> {
    const all: Comparison = { shown: [], expected: [] };
    await this.compareStock(all);
    await this.compareBatchPages(all);
    await this.compareDeliveryNotes(all);
    await this.compareRecalls(all);
    return { shown: all.shown.toSorted(), expected: all.expected.toSorted() };
  }

  /** For each row of each company's stock list: its quantity, and the customers that each of its lots leads to. */
  private async compareStock({ shown, expected }: Comparison): Promise<void> {
    for (const company of COMPANIES) {
      const client = await this.story.as(nameOf(company));
      const own = [...this.lots.keys()].filter(
        (it) => it.holder === company && this.scenario.model.bins.has(it),
      );
      const inStock = own.filter((it) => it.pieces.length > 0);
      for (const row of (await showStock(client, {})).items.filter((it) => it.version !== undefined))
        shown.push(`${company} has ${row.left} of ${row.number}`);
      for (const bins of Map.groupBy(inStock, (it) => this.batchOf(it)).values()) {
        const { number } = this.labelOf(must(bins[0], "a bin"));
        expected.push(`${company} has ${bins.flatMap((it) => it.pieces).length} of ${number}`);
      }
      for (const bin of own) {
        const from = `From ${company}'s ${this.batchOf(bin)} ${this.lotOf(bin)}:`;
        for (const it of customersOf(await readSupplyChain(client, this.lotOf(bin))))
          shown.push(`${from} ${it.customer.name.split(" ")[0]} got ${it.quantity} ${it.product}`);
        for (const [key, all] of Map.groupBy(
          this.deliveriesOf(bin),
          (it) => `${nameOf(it.goods.holder)} ${it.from.part}`,
        ))
          expected.push(`${from} ${key.replace(" ", ` got ${sum(all, (it) => it.count - it.returned)} `)}`);
      }
    }
  }

  /** What happened to all of a company's goods with the bin's label. */
  private historyOf(bin: Bin) {
    const { bins, changes, deliveries } = this.scenario.model;
    const isOfBatch = (it: Bin) =>
      it.holder === bin.holder && this.labels.has(it) && this.batchOf(it) === this.batchOf(bin);
    const changed = (kind: (typeof changes)[number]["kind"]) =>
      sum(changes, (it) => (it.kind === kind && isOfBatch(it.bin) ? it.count : 0));
    const bought = deliveries.filter((it) => isOfBatch(it.goods));
    const sold = deliveries.filter((it) => isOfBatch(it.from)).map(onPaper);
    return {
      received: changed("added") + sum(bought, (it) => it.count),
      consumed: changed("used"),
      despatched: sum(sold, (it) => it.sent),
      returned: sum(sold, (it) => it.returned),
      sentBack: sum(bought, (it) => it.returned),
      lost: changed("scrapped"),
      left: sum([...bins].filter(isOfBatch), (it) => it.pieces.length),
    };
  }

  /** Each lot leads to the same figures. */
  private async compareBatchPages({ shown, expected }: Comparison): Promise<void> {
    for (const [bin, lot] of this.lots) {
      if (!this.scenario.model.bins.has(bin)) continue;
      const page = await this.story.json(`production lot show ${lot} --as ${nameOf(bin.holder)}`);
      for (const [name, count] of Object.entries(this.historyOf(bin))) {
        const figure = `Page of ${bin.holder}'s ${this.batchOf(bin)} ${lot}: ${name}`;
        shown.push(`${figure} ${page[name] ?? "0pcs"}`);
        expected.push(`${figure} ${count}pcs`);
      }
    }
  }

  private async compareDeliveryNotes({ shown, expected }: Comparison): Promise<void> {
    for (const delivery of this.scenario.model.deliveries) {
      const { from, goods, count, overstated } = delivery;
      const client = await this.story.as(nameOf(from.holder));
      const reference = must(this.references.get(goods), "the goods' shipment");
      const { tables } = isOutside(goods)
        ? await deliveryNoteDocument(client, reference)
        : await shipmentPackingSlip(client, (await findShipment(client, reference)).id);
      const quantities = tables[0]?.rows.flat().filter((it) => it.endsWith("pcs"));
      const { returned } = onPaper(delivery);
      shown.push(`Note ${reference}: ${quantities}`);
      expected.push(`Note ${reference}: ${count + overstated}pcs${returned > 0 ? `,${returned}pcs` : ""}`);
    }
  }

  /** Recalls each batch number of resin. Its marks follow the entered links, also those that were corrected. */
  private async compareRecalls({ shown, expected }: Comparison): Promise<void> {
    const { steps, model, records } = this.scenario;
    const names = new Map<string | undefined, string>();
    for (const name of COMPANIES.map(nameOf))
      names.set(idToText("acct", await (await this.story.as(name)).me()), name);
    const resins = steps.filter((it) => it.kind === "import").map((it) => it.bin);
    for (const [number, bins] of Map.groupBy(resins, (it) => this.labelOf(it).number)) {
      const lot = this.lotOf(must(bins[0], "a delivery of resin"));
      const { recall } = await this.story.json(`service recall create --lot ${lot} ${REASON} --as mia`);
      this.story.advance("1m");
      const affected = new Set(bins);
      for (const source of affected)
        for (const it of model.bins) if (records.sourcesOf(it).includes(source)) affected.add(it);
      for (const company of COMPANIES) {
        const start = `Recall of ${number}, for ${company}:`;
        const { customers = [] } = await this.story.json<{ customers?: Record<string, string>[] }>(
          `service recall show ${recall} --as ${nameOf(company)}`,
        );
        for (const it of customers)
          shown.push(
            `${start} ${names.get(it["customer"]) ?? it["customer"]?.split(" ")[0]} ${it["item"]} ${it["progress"]}`,
          );
        const own = model.deliveries.filter((it) => it.from.holder === company && affected.has(it.goods));
        for (const [key, all] of Map.groupBy(own, (it) => `${nameOf(it.goods.holder)} ${it.goods.part}`)) {
          const [sent, returned] = [
            sum(all, (it) => onPaper(it).sent),
            sum(all, (it) => onPaper(it).returned),
          ];
          expected.push(
            `${start} ${key} ${returned} of ${sent} ${sent === 1 ? "piece" : "pieces"} recovered`,
          );
        }
      }
    }
  }
}

const MODEL_STEPS = sampleSize({ quick: MISTAKES.length, full: 40 });
const MODEL_SEEDS = Array.from({ length: sampleSize({ quick: 1, full: 5 }) }, (_, at) => at + 1);

async function compareWithModel(story: Story, seed: number): Promise<void> {
  const scenario = new Scenario(seed);
  scenario.run(MODEL_STEPS);
  expect(scenario.corrected).toEqual(new Set(MISTAKES));
  const records = new TaskRecords(story, scenario);
  await records.enterAll();
  const { shown, expected } = await records.compare();
  expect(shown).toEqual(expected);
  expect(shown.join()).toMatch(/resin.* got \d+ bush/);
  expect(scenario.steps.map((it) => it.kind)).toEqual(
    expect.arrayContaining(["split", "takeBack", "return"]),
  );
  expect(shown.join()).toMatch(/ (\d+) of \1 pieces? recovered/);
}

export const MODEL_STORIES = Object.fromEntries(
  MODEL_SEEDS.map((seed) => [
    `from any lot, the stock, batch pages, delivery notes and recalls equal the model's (seed ${seed})`,
    (story: Story) => compareWithModel(story, seed),
  ]),
);
