/** Honest moves within one company, and the reports of defects. */
import { must } from "@touchmark/core";
import { DOCUMENT, MATERIAL, machineKeyOf, NETWORK, workshopOf } from "../network.ts";
import * as ops from "../operations.ts";
import type { Episode, Work } from "./episode.ts";
import type { Bin, Origin } from "./reality.ts";
import { deliver, partnerOf } from "./trade.ts";

const RAW_QUANTITY = 200;
const BATCH_QUANTITY = 40;
const FORGET_CHANCE = 0.2;
const reason = "Mistake";

interface Input {
  readonly bin: Bin;
  readonly quantity: number;
}

const portionOf = ({ bin, quantity }: Input) => ({ lot: bin.lot, quantity });
const binsOf = (inputs: readonly Input[]) => inputs.map((it) => it.bin);
const isInput = (bin: Bin) => bin.material !== workshopOf(bin.owner).part;

export function* supplyMaterial(episode: Episode): Work {
  const { world } = episode;
  const goods = { ...MATERIAL, quantity: RAW_QUANTITY, programme: NETWORK.programme };
  episode.send("Supplier", [], { kind: "lot.register", ...goods, producedAt: world.now, digest: DOCUMENT });
  const { lot } = must(world.last("lot.registered"), "a lot");
  const stock = { owner: "Supplier", material: MATERIAL.class, quantity: RAW_QUANTITY };
  const bin = episode.add({ ...stock, lot, origins: [], sale: undefined });
  episode.send("Lab", [bin], ops.certify("lot", lot, "PASS"));
  yield* deliver(episode, bin, "Maker", 0);
}

/** Some of the bin, and often some of another bin of its owner. */
function inputsWith(episode: Episode, first: Bin): Input[] {
  const second = episode.pick((it) => it !== first && it.owner === first.owner && isInput(it));
  const bins = second !== undefined && episode.prng.chance(0.6) ? [first, second] : [first];
  return bins.map((bin) => ({ bin, quantity: episode.some(bin) }));
}

function outputOf(episode: Episode, owner: string, inputs: readonly Input[]): ops.Output {
  const consumed = inputs.map(portionOf);
  return { version: workshopOf(owner).part, quantity: BATCH_QUANTITY, number: episode.number, consumed };
}

function addBatch(episode: Episode, owner: string, origins: Origin[]): Bin {
  const { lot } = must(episode.world.last("batch.made"), "a batch");
  const material = workshopOf(owner).part;
  return episode.add({ owner, material, lot, quantity: BATCH_QUANTITY, origins, sale: undefined });
}

function consume(episode: Episode, { bin, quantity }: Input): Origin {
  bin.quantity -= quantity;
  return episode.origin(bin, "consumed");
}

function enterBatch(episode: Episode, owner: string, inputs: readonly Input[]): void {
  episode.send(owner, binsOf(inputs), ops.declareBatch(episode.world, outputOf(episode, owner, inputs)));
}

function makeFrom(episode: Episode, bin: Bin): Bin {
  const inputs = inputsWith(episode, bin);
  enterBatch(episode, bin.owner, inputs);
  const origins = inputs.map((it) => consume(episode, it));
  return addBatch(episode, bin.owner, origins);
}

/** Goods that a wrong entry has removed from their lot. They wait for the correction. */
function setAside(episode: Episode, { bin, quantity }: Input): Bin {
  bin.quantity -= quantity;
  const aside = episode.add({ ...bin, quantity, origins: [episode.origin(bin, "split")] });
  aside.isBusy = true;
  return aside;
}

function restore(episode: Episode, bins: readonly Bin[]): void {
  const events = episode.world.steps.slice(-1).flatMap((it) => it.events);
  for (const bin of bins) {
    const event = events.filter((it) => it.kind === "lot.restored").find((it) => it.lot === bin.lot);
    bin.lot = must(event, "a restored lot").into;
  }
  for (const bin of bins) episode.shelve(bin);
}

export function* declare(episode: Episode): Work {
  const bin = episode.pick(isInput);
  if (bin !== undefined) makeFrom(episode, bin);
  yield "later";
}

/** The job uses its first lot, and reserves any second one as a spare. */
export function* runJob(episode: Episode): Work {
  const { world, prng, working } = episode;
  const bin = episode.pick((it) => isInput(it) && !working.has(it.owner));
  if (bin === undefined) return;
  const { owner } = bin;
  const reserved = inputsWith(episode, bin);
  const [bins, used] = [binsOf(reserved), reserved.slice(0, 1)];
  episode.send(owner, bins, ops.openJob(world, owner, outputOf(episode, owner, reserved)));
  const { job } = must(world.last("job.opened"), "a job");
  working.add(owner);
  for (const it of bins) it.isBusy = true;
  episode.send(machineKeyOf(owner), bins, { kind: "job.start", job, content: DOCUMENT });
  yield "later";
  const marks = world.view.acknowledgement(...bins.map((it) => it.lot));
  if (marks > 0) world.send(owner, { kind: "job.acknowledgeRecalls", job, marks });
  // The maker stops the job if one of its lots is blocked.
  const isMade = episode.trySend(owner, bins, ops.produceBatch(job, outputOf(episode, owner, used)));
  const spares = bins.slice(1).map((it) => episode.origin(it, "reserved"));
  if (isMade) addBatch(episode, owner, [...used.map((it) => consume(episode, it)), ...spares]);
  const isForgotten = prng.chance(FORGET_CHANCE);
  yield isForgotten ? "forgotten" : "later";
  if (!isForgotten) episode.send(owner, bins, { kind: isMade ? "job.close" : "job.abort", job });
  working.delete(owner);
  for (const it of bins) it.isBusy = false;
}

export function* subcontract(episode: Episode): Work {
  const bin = episode.pick();
  if (bin === undefined) return;
  const received = yield* deliver(episode, bin, partnerOf(episode, bin), 0);
  if (received !== undefined && isInput(received))
    yield* deliver(episode, makeFrom(episode, received), bin.owner, 1);
}

export function* split(episode: Episode): Work {
  const bin = episode.pick((it) => it.quantity > 1);
  if (bin === undefined) return;
  const quantity = episode.prng.between(1, bin.quantity - 1);
  episode.send(bin.owner, [bin], { kind: "lot.split", lot: bin.lot, quantities: [quantity] });
  episode.separate(bin, quantity);
  yield "later";
}

/** Raw material can be mixed. */
export function* merge(episode: Episode): Work {
  const first = episode.pick((it) => it.material === MATERIAL.class);
  const second = episode.pick(
    (it) => it !== first && it.owner === first?.owner && it.material === first.material,
  );
  if (first === undefined || second === undefined) return;
  const bins = [first, second];
  episode.send(first.owner, bins, { kind: "lot.merge", lots: bins.map((it) => it.lot), digest: DOCUMENT });
  const { lot } = must(episode.world.last("lot.merged"), "a merged lot");
  const origins = bins.map((it) => episode.origin(it, "split"));
  episode.add({ ...first, lot, quantity: first.quantity + second.quantity, origins, sale: undefined });
  for (const it of bins) it.quantity = 0;
  yield "later";
}

export function* writeOffByMistake(episode: Episode): Work {
  const bin = episode.pick();
  if (bin === undefined) return;
  const input = { bin, quantity: episode.some(bin) };
  episode.send(bin.owner, [bin], { kind: "lot.lose", ...portionOf(input) });
  bin.isBusy = true;
  const aside = setAside(episode, input);
  yield "later";
  bin.isBusy = false;
  episode.send(bin.owner, [aside], { kind: "lot.restore", ...portionOf(input), reason });
  restore(episode, [aside]);
}

/** The batch was never made. */
export function* declareByMistake(episode: Episode): Work {
  const bin = episode.pick(isInput);
  if (bin === undefined) return;
  const inputs = inputsWith(episode, bin);
  enterBatch(episode, bin.owner, inputs);
  const { lot } = must(episode.world.last("batch.made"), "a batch");
  const bins = inputs.map((it) => setAside(episode, it));
  // The guide says that the warnings of a reversed batch pass to its inputs.
  for (const it of bins) it.origins.push(...inputs.map((input) => episode.origin(input.bin, "mistaken")));
  yield "later";
  const returned = bins.map((it) => ({ lot: it.lot, quantity: it.quantity }));
  episode.send(bin.owner, bins, { kind: "batch.reverse", lot, reason, quantity: BATCH_QUANTITY, returned });
  restore(episode, bins);
}

/** The batch is in use before its maker notices the mistake. */
export function* nameWrongInput(episode: Episode): Work {
  const { world } = episode;
  const right = episode.pick(isInput);
  const wrong = episode.pick(
    (it) => it !== right && it.owner === right?.owner && it.material === right.material,
  );
  if (right === undefined || wrong === undefined) return;
  const quantity = Math.min(episode.some(right), wrong.quantity);
  const [used, named] = [
    { bin: right, quantity },
    { bin: wrong, quantity },
  ];
  const { claims } = episode.goodsOf(wrong);
  enterBatch(episode, right.owner, [named]);
  const { job, lot } = must(world.last("batch.made"), "a batch");
  const mistake = episode.origin(wrong, "mistaken");
  const batch = addBatch(episode, right.owner, [consume(episode, used), mistake]);
  const aside = setAside(episode, named);
  right.isBusy = true;
  yield "later";
  const bins = [batch, right, aside];
  const amendment = { kind: "job.amend", job, batch: lot, reason, added: [portionOf(used)] };
  // The guide says that a replacement needs at least the same certificates, and must have no warning.
  const isReturned =
    world.view.warningsOn(right.lot).length === 0 &&
    episode.goodsOf(right).claims.length >= claims.length &&
    episode.trySend(right.owner, bins, { ...amendment, returned: [{ lot: aside.lot, quantity }] });
  mistake.correctedAt = world.now;
  if (isReturned) restore(episode, [aside]);
  else {
    // The record keeps both inputs, so the batch counts as made from both.
    batch.origins.push(consume(episode, { bin: aside, quantity }));
    episode.send(right.owner, bins, { ...amendment, returned: [] });
  }
  right.isBusy = false;
}

const isRegistered = (bin: Bin) => bin.origins.length === 0;
const isProduced = (bin: Bin) => isRegistered(bin) || bin.origins.some((it) => it.relation === "consumed");

function warn(episode: Episode, by: string, source: Bin, op: ReturnType<typeof ops.recall>): string {
  const { world } = episode;
  const known = world.view.warnings;
  episode.send(by, [source], op);
  return must(
    [...world.view.warnings.keys()].find((it) => !known.has(it)),
    "a warning",
  );
}

function pickSource(episode: Episode, where: (bin: Bin) => boolean): Bin | undefined {
  const { reality, prng } = episode;
  return prng.shuffle(reality.bins).find((it) => where(it) && !reality.isDefective(it));
}

export function* reportDefect(episode: Episode): Work {
  const { prng, reality, world } = episode;
  // Most defects are found late, when the goods have a history.
  yield "later";
  const kind = prng.pick(["inspection", "inspection", "recall", "block", "block", "laboratory"] as const);
  const source =
    kind === "inspection"
      ? episode.pick()
      : pickSource(episode, kind === "recall" ? isProduced : isRegistered);
  if (source === undefined) return;
  const { lot, owner } = source;
  const [by, op] = (
    {
      inspection: [owner, ops.failLot(lot)],
      recall: [owner, ops.recall("lot", lot)],
      block: ["Cert", { kind: "lot.block", lot, reason: DOCUMENT }],
      laboratory: ["Lab", ops.certify("lot", lot, "FAIL")],
    } as const
  )[kind];
  const warning = warn(episode, by, source, op);
  source.lot = world.last("lot.inspected")?.lot ?? lot;
  reality.defects.push({ source, warning, kind, at: world.now });
}

export function* raiseFalseAlarm(episode: Episode): Work {
  const source = pickSource(episode, isProduced);
  if (source === undefined) return;
  const recall = warn(episode, source.owner, source, ops.recall("lot", source.lot));
  yield "later";
  episode.send(source.owner, [source], { kind: "recall.withdraw", recall });
}
