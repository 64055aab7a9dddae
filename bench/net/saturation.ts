import type { Context, FigureKind, Measured } from "../figure.ts";
import { mean } from "../harness.ts";
import { until } from "../until.ts";
import { type Measuring, VERIFIED_BY_TWO } from "./floors.ts";
import { type Load, type Make, NODES } from "./load.ts";
import { quantile, readNodes } from "./node-figures.ts";
import { type Offer, type Offered, offer } from "./offer.ts";

/**
 * What a client waits at which load, until the network is full and beyond: four validators as processes, and clients that
 * send at their own pace.
 */
interface Shape {
  readonly name: string;
  /** In each transaction. */
  readonly ops: number;
  readonly make: (load: Load) => Make;
}

/** Payments, of which one takes 0.2 kB and 64 take 6 kB; and one operation that has 0.9 kB. */
const SHAPES: readonly Shape[] = [
  ...[1, 8, 64].map((ops) => ({
    name: ops === 1 ? "one-op" : `${ops}-ops`,
    ops,
    make: (load: Load) => (number: number) => load.transfer(number, ops),
  })),
  { name: "large-op", ops: 1, make: (load) => (number) => load.place(number) },
];
/** Of the most that the network does. */
export const SHARES = [0.25, 0.5, 0.75, 0.9, 1] as const;
const BEYOND = 3;
/** For so many times as long: a few seconds leave the database's compaction for later, and say more than lasts. */
const LONGER = 5;
/** So often too much is offered, in turns with the most: a shared machine changes its speed by a third within a minute. */
const TURNS = 3;
/** What is judged is looked at for so many times as long: one in a hundred is to be more than the latest of all. */
const JUDGED_LONGER = 10;
const OFFER_MS_TINY = 200;
const MS_PER_SECOND = 1_000;
/** However much is asked of it, a node has answered by then: it refuses what waited for a second and a half (N-68). */
const ANSWERED_WITHIN_MS = 5_000;

const THE_MOST = "the most that it kept up for as long, in turns with this";

/** Design 5: what a client may wait, and how late a loop may be, at half of the most. */
function isJudged(share: number, { name }: Shape): boolean {
  return share === 0.5 && name === "one-op";
}

/** How late a node's loop is, the worst one in a hundred times. */
export function delayKind(bench: string, most: number): FigureKind {
  return { bench, unit: "ms", floorIs: "that of an idle process meanwhile", target: { of: "value", most } };
}

async function measureShape(
  { load, floors }: Measuring,
  shape: Shape,
  { inputs, isTiny }: Context,
): Promise<readonly Measured[]> {
  const make = shape.make(load);
  // Enough to fill the network: with too few under way its most seems less than it is.
  const count = Math.ceil((2 * inputs) / Math.cbrt(shape.ops));
  await load.sustain(Math.ceil(count / 2), make);
  const { rate: most } = await load.most(count, make);
  const ms = isTiny ? OFFER_MS_TINY : inputs;
  const least = await floors.usualFinality();
  const waits: Measured[] = [];
  for (const share of SHARES) {
    const times = isJudged(share, shape) && !isTiny ? JUDGED_LONGER : 1;
    await Promise.all([readNodes(load.network, NODES), floors.delay()]);
    const { latencies } = await offer(load, { rate: share * most, ms: times * ms, make, isPatient: true });
    for (const part of [0.5, 0.99]) waits.push({ value: quantile(latencies, part), floor: least });
    if (!isJudged(share, shape)) continue;
    const nodes = await readNodes(load.network, NODES);
    waits.push({ value: Math.max(...nodes.map((it) => it.delayMs)), floor: await floors.delay() });
  }
  const beyond = await overload(load, {
    make,
    count: isTiny ? count : Math.ceil((most * LONGER * ms) / MS_PER_SECOND),
    ms: (isTiny ? 1 : LONGER) * ms,
    turns: isTiny ? 1 : TURNS,
  });
  const meanOf = (part: "refused" | "shut" | "sent" | "rate") => mean(beyond.offers.map((it) => it[part]));
  const [kept, given] = [beyond.rates, beyond.offers.map((it) => it.rate)].map((it) =>
    it.map(Math.round).join(", "),
  );
  const [refused, shut] = [meanOf("refused"), meanOf("shut")].map((it) => Math.round(100 * it));
  process.stderr.write(
    `${shape.name}: at most ${kept} tx/s; given too much ${given}, ${refused} % refused, ${shut} % by 503\n`,
  );
  // Each by themselves: quick refusals must not hide what those wait who were let in.
  const answers = [beyond.offers.flatMap((it) => it.latencies), beyond.offers.flatMap((it) => it.refusals)];
  const late = Math.max(...answers.filter((it) => it.length > 0).map((it) => quantile(it, 0.99)));
  return [
    { value: most, floor: await floors.verified() },
    ...waits,
    { value: meanOf("sent"), floor: beyond.most },
    { value: meanOf("rate"), floor: beyond.most },
    { value: late, floor: least },
  ];
}

interface Overload extends Pick<Offer, "make" | "ms"> {
  /** Of transactions in a try for the most, which is to take as long as an offer. */
  readonly count: number;
  readonly turns: number;
}

/** Each offer stands between two tries for the most, at the depth that did more in the first. */
async function overload(load: Load, { make, count, ms, turns }: Overload) {
  const { rate, depth } = await load.most(count, make);
  const rates = [rate];
  // All transactions by all the time, as the offers are counted: the tries have as many each, and slow ones take longer.
  const most = (): number => 1 / mean(rates.map((it) => 1 / it));
  const offers: Offered[] = [];
  for (let turn = 0; turn < turns; turn++) {
    offers.push(await offer(load, { rate: BEYOND * most(), ms, make, isPatient: false }));
    // What an offer has left for the databases to do must not make the most seem less.
    await until(performance.now() + ms / LONGER);
    rates.push(await load.sustain(count, make, depth));
  }
  return { offers, rates, most: most() };
}

function kindsOf(shape: Shape): readonly FigureKind[] {
  const name = `net.${shape.name}`;
  const finality = "six durable messages in a row between two processes";
  return [
    {
      bench: `${name}.most`,
      unit: "tx/s",
      floorIs: VERIFIED_BY_TWO,
    },
    ...SHARES.flatMap((share): readonly FigureKind[] => {
      const at = `${name}.at-${100 * share}-percent`;
      return [
        {
          bench: `${at}.p50`,
          unit: "ms",
          floorIs: finality,
          ...(isJudged(share, shape) && { target: { of: "value", most: 60 } }),
        },
        {
          bench: `${at}.p99`,
          unit: "ms",
          floorIs: finality,
          ...(isJudged(share, shape) && { target: { of: "value", most: 250 } }),
        },
        ...(isJudged(share, shape) ? [delayKind(`${at}.loop-delay-p99`, 10)] : []),
      ];
    }),
    // Whoever sends has the same cores, and may fall behind.
    {
      bench: `${name}.offered-${BEYOND}-times.sent`,
      unit: "tx/s",
      floorIs: THE_MOST,
      isOurs: true,
      target: { of: "ratio", least: 2.7 },
    },
    {
      bench: `${name}.offered-${BEYOND}-times`,
      unit: "tx/s",
      floorIs: THE_MOST,
      isOurs: true,
      target: { of: "ratio", least: 0.9 },
    },
    {
      bench: `${name}.offered-${BEYOND}-times.p99`,
      unit: "ms",
      floorIs: finality,
      target: { of: "value", most: ANSWERED_WITHIN_MS },
    },
  ];
}

export const saturationKinds: readonly FigureKind[] = SHAPES.flatMap(kindsOf);

export async function measureSaturation(on: Measuring, context: Context): Promise<readonly Measured[]> {
  const measured: Measured[] = [];
  await on.load.addMachines();
  for (const shape of SHAPES) measured.push(...(await measureShape(on, shape, context)));
  return measured;
}
