/**
 * Enters the random model of physical goods through the tasks, and compares what they show with the model.
 * It leaves out serial numbers, because no task lets the user choose the pieces that a batch consumes.
 */
import { listStock } from "@touchmark/api";
import { idToText, must } from "@touchmark/core";
import { collectPages } from "@touchmark/tasks/internal";
import { customersOf, readSupplyChain, showStock } from "@touchmark/tasks/internal/production";
import {
  type Bin,
  COMPANIES,
  type Holder,
  MAKERS,
  PARTS,
} from "../../../packages/state/test/physical-goods/model.ts";
import type { Scenario, Step } from "../../../packages/state/test/physical-goods/scenario.ts";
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

export class TaskRecords {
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
      case "correctReceipt": {
        const correction = `--goods ${goods.part}=${count} --reference ${reference} ${REASON}`;
        await this.run(step.by, `shipment correct-receipt ${earlier(bin)} ${correction}`);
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
    return this.scenario.model.deliveries.filter((it) => it.from.holder === holder && reached.has(it.from));
  }

  /** For each row of each company's stock list: its quantity, and the customers that each of its lots leads to. */
  async compare() {
    const [shown, expected]: [string[], string[]] = [[], []];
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
          (it) => `${nameOf(it.to)} ${it.from.part}`,
        ))
          expected.push(`${from} ${key.replace(" ", ` got ${all.reduce((sum, it) => sum + it.count, 0)} `)}`);
      }
    }
    return { shown: shown.toSorted(), expected: expected.toSorted() };
  }
}
