/**
 * The cases that the model checker explores. Each is a list of *phases*: steps that deliver some kinds of
 * message or fire the timers. Every allowed choice of which messages get lost is tried.
 */
import type { Crashes, Space } from "./explorer.ts";
import { type DeliveryPhase, delivery, type Phase, viewChangePhases } from "./phase.ts";

/**
 * One setup to explore. In view 0, any message may be lost.
 *
 * To limit the number of states, large cases lose no votes in the last view, and deliver that view's proposal
 * together with its NEW-VIEW. This hides few bugs, because a replica that misses votes in the last view
 * merely delivers fewer blocks.
 */
export interface Case {
  readonly heights: number;
  readonly space: Space;
  readonly hasByzantineLeader: boolean;
}

const NO_CRASHES: Crashes = { who: "nobody", isAllowedAfter: () => false };

function all(phase: DeliveryPhase): DeliveryPhase {
  return { ...phase, subsets: "all" };
}

function oneHeight(view: number): readonly DeliveryPhase[] {
  return [delivery(view, ["preprepare", 1]), delivery(view, ["prepare", 1]), delivery(view, ["commit", 1])];
}

/** Height 2 is proposed before height 1 is committed. */
function twoHeights(...last: readonly DeliveryPhase[]): readonly DeliveryPhase[] {
  const first = [delivery(0, ["preprepare", 1]), delivery(0, ["prepare", 1])];
  return [...first, delivery(0, ["preprepare", 2]), delivery(0, ["prepare", 2]), ...last];
}

const LAST_VIEW_ONE_HEIGHT: readonly Phase[] = [
  delivery(1, ["newView", 0], ["preprepare", 1]),
  all(delivery(1, ["prepare", 1])),
  all(delivery(1, ["commit", 1])),
];
const LAST_VIEW_TWO_HEIGHTS: readonly Phase[] = [
  delivery(1, ["newView", 0], ["preprepare", 1]),
  all(delivery(1, ["prepare", 1])),
  all(delivery(1, ["preprepare", 2])),
  all(delivery(1, ["prepare", 2])),
  all(delivery(1, ["commit", 1], ["commit", 2])),
];
/** Two views of one height, in which any message may be lost. */
const FULL_ONE_HEIGHT: readonly Phase[] = [
  ...oneHeight(0),
  delivery(0, ["final", 1]),
  ...viewChangePhases(1, "any"),
  delivery(1, ["newView", 0]),
  ...oneHeight(1),
  delivery(1, ["final", 1]),
];
const POWER_CUT_PHASES = twoHeights(delivery(0, ["commit", 1], ["commit", 2]));

export const CASES: ReadonlyMap<string, Case> = new Map<string, Case>([
  [
    "one height",
    { heights: 1, hasByzantineLeader: false, space: { phases: FULL_ONE_HEIGHT, crashes: NO_CRASHES } },
  ],
  [
    "one crash",
    {
      heights: 1,

      hasByzantineLeader: false,
      space: {
        phases: [...oneHeight(0), ...viewChangePhases(1, "any"), ...LAST_VIEW_ONE_HEIGHT],
        crashes: { who: "one", isAllowedAfter: () => true },
      },
    },
  ],
  [
    "two cuts",
    { heights: 1, hasByzantineLeader: true, space: { phases: FULL_ONE_HEIGHT, crashes: NO_CRASHES } },
  ],
  [
    "two heights",
    {
      heights: 2,

      hasByzantineLeader: false,
      space: {
        phases: [
          ...twoHeights(delivery(0, ["commit", 1]), delivery(0, ["commit", 2])),
          ...viewChangePhases(1, "all or none"),
          ...LAST_VIEW_TWO_HEIGHTS,
        ],
        crashes: NO_CRASHES,
      },
    },
  ],
  [
    "power cut",
    {
      heights: 2,

      hasByzantineLeader: false,
      space: {
        phases: [...POWER_CUT_PHASES, ...viewChangePhases(1, "all"), ...LAST_VIEW_TWO_HEIGHTS],
        crashes: { who: "all", isAllowedAfter: (phase) => phase === POWER_CUT_PHASES.length - 1 },
      },
    },
  ],
  [
    "two cuts, two heights",
    {
      heights: 2,

      hasByzantineLeader: true,
      space: {
        phases: [
          ...twoHeights(delivery(0, ["commit", 2])),
          ...viewChangePhases(1, "all"),
          ...LAST_VIEW_ONE_HEIGHT,
        ],
        crashes: NO_CRASHES,
      },
    },
  ],
]);

const BRIEF_ONE_HEIGHT: Space = {
  phases: [...oneHeight(0), ...viewChangePhases(1, "any"), ...LAST_VIEW_ONE_HEIGHT],
  crashes: NO_CRASHES,
};

/**
 * Smaller versions of the first four `CASES`, for the regular test suite. They deliver no FINAL messages, and
 * have fewer crashes and lost votes.
 */
export const BRIEF_CASES: ReadonlyMap<string, Case> = new Map<string, Case>([
  ["one height", { heights: 1, hasByzantineLeader: false, space: BRIEF_ONE_HEIGHT }],
  [
    "one crash",
    {
      heights: 1,
      hasByzantineLeader: false,
      space: {
        phases: [...oneHeight(0), ...viewChangePhases(1, "all"), ...LAST_VIEW_ONE_HEIGHT],
        crashes: { who: "one", isAllowedAfter: (phase) => phase < oneHeight(0).length },
      },
    },
  ],
  ["two cuts", { heights: 1, hasByzantineLeader: true, space: BRIEF_ONE_HEIGHT }],
  [
    "two heights",
    {
      heights: 2,
      hasByzantineLeader: false,
      space: {
        phases: [
          ...twoHeights(delivery(0, ["commit", 1], ["commit", 2])),
          ...viewChangePhases(1, "all"),
          ...LAST_VIEW_TWO_HEIGHTS,
        ],
        crashes: NO_CRASHES,
      },
    },
  ],
]);
