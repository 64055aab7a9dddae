import { Amount, addNanos, DAY, Duration, HOUR, type Id, Nanos } from "@touchmark/core";
import { arbiterRoster, balances, SINGLETON_KEY } from "@touchmark/engine";
import type { Op } from "../../../src/ledger/ledger.ts";
import type { contractsModule } from "../../../src/modules/contracts/module.ts";
import { readingOf } from "../../../src/modules/contracts/periods.ts";
import { type Contract, type ContractTerms, contracts } from "../../../src/modules/contracts/records.ts";
import { meterReadingDigest } from "../../../src/modules/service/meters/reading-digest.ts";
import { designVersions } from "../../../src/records/designs.ts";
import { type Job, jobs } from "../../../src/records/fabrication.ts";
import { meterStateOf, unitUsage } from "../../../src/records/meters.ts";
import { type Unit, units } from "../../../src/records/units.ts";
import { signerOf } from "../../walk/keys.ts";
import { type ActionTable, isSame, type WalkAction, type World } from "../../walk/world.ts";

type Party = "provider" | "customer" | "arbiter";

const RUNNING: readonly Contract["status"][] = ["ACTIVE", "SUSPENDED"];

function isFree({ status, flag, lien, offer: pending, contract, owner, custodian }: Unit): boolean {
  const isUnbound = flag === "none" && lien === undefined && pending === undefined && contract === undefined;
  return status === "LIVE" && isUnbound && isSame(owner, custodian);
}

function prices(world: World, isMetered: boolean) {
  const upTo = (max: number) => Amount.of(world.prng.between(0, max));
  const periodPrice = upTo(3);
  const minimum = Amount.of(periodPrice + (isMetered ? upTo(3) : 1));
  const cap = Amount.of(world.chance(0.05) ? 0 : minimum + (isMetered ? world.amountUpTo(12) : 0));
  const escrowed = { deposit: upTo(15), arbiterFee: world.chance(0.5) ? Amount.of(0) : upTo(3) };
  const usagePrice = upTo(isMetered ? 2 : 0);
  return { usagePrice, periodPrice, minimum, cap, availabilityCredit: upTo(minimum), ...escrowed };
}

function offer(world: World): WalkAction | undefined {
  const hasDevice = (id: Id<"unit">) =>
    readingOf(world.store.view, { unit: id, meter: "hours" }) !== undefined;
  const [unit, { owner } = { owner: undefined }] =
    (world.chance(0.8) ? world.pickMatching(units, (it, id) => isFree(it) && hasDevice(id)) : undefined) ??
    world.pickMatching(units, (it) => (world.chance(0.1) ? it.status === "LIVE" : isFree(it))) ??
    [];
  const [payer] =
    world.pickLikely(
      balances,
      (it, key) => it.free >= 80 && it.frozen === undefined && !isSame(key.account, owner),
    ) ?? [];
  if (unit === undefined || owner === undefined || payer === undefined) return undefined;
  const isMetered = hasDevice(unit) || world.chance(0.1);
  const roster = world.find(arbiterRoster, SINGLETON_KEY) ?? [world.anyParticipant()];
  return world.by(owner, {
    ...{ kind: "contract.offer", unit, customer: payer.account, currency: payer.currency },
    meter: isMetered ? "hours" : undefined,
    ...prices(world, isMetered),
    period: Duration.of(world.pick([DAY, DAY, DAY, DAY + HOUR, 3n * DAY, DAY - 1n])),
    periods: world.prng.between(1, 12),
    ...{
      arbiter: world.pick(roster),
      termsDigest: world.digest(),
      acceptBy: world.chance(0.7) ? world.after(20n * DAY) : world.deadline(10n * DAY),
    },
  });
}

/** Draws a step on a contract that usually has one of these statuses. */
function step(
  statuses: readonly Contract["status"][],
  parties: readonly Party[],
  opOf: (contract: Id<"ctrt">, world: World, record: Contract) => WalkAction["op"],
) {
  return (world: World): WalkAction | undefined => {
    const found = world.pickLikely(
      contracts,
      (it) => statuses.includes(it.status) && world.now <= (it.until ?? 0n),
    );
    return found && world.by(found[1].terms[world.pick(parties)], opOf(found[0], world, found[1]));
  };
}

/** A valid reading from the device that the walk binds. It may be late, or ahead of the clock. */
function submitReading(world: World, { unit }: ContractTerms): WalkAction["op"] | undefined {
  const device = world.find(unitUsage, unit)?.device;
  if (device === undefined || device.at >= world.now) return undefined;
  const at = Nanos.of(
    world.pick([world.now, world.now, world.now + 1_000n, (device.at + world.now + 1n) / 2n]),
  );
  const hours = world.prng.between(0, Math.min(40, Number((at - device.at) / HOUR)));
  const values = [{ meter: "hours", value: (device.meters[0]?.value ?? 0) + hours }] as const;
  const signature = signerOf("meter device").sign(meterReadingDigest(world.chain, { unit, at, values }));
  return { kind: "meter.submit", unit, at, values, signature };
}

/** Usually submits a reading first if the step needs one. */
function afterReading(world: World, terms: ContractTerms, op: WalkAction["op"]): WalkAction["op"] {
  const readAt = world.find(unitUsage, terms.unit)?.device?.at ?? world.now;
  const isStale = terms.meter !== undefined && readAt + HOUR < world.now;
  return (isStale && world.chance(0.8) ? submitReading(world, terms) : undefined) ?? op;
}

const accept = step(["OFFERED"], ["customer"], (contract, world, { terms }) => {
  const usage = world.find(unitUsage, terms.unit);
  const total = terms.meter && usage && meterStateOf([usage], terms.meter).total;
  const funds = Amount.of(
    Math.max(0, terms.cap * world.pick([1, 1, 2, 3, 6]) + world.pick([-1, 0, 0, 0, 1, 5])) % 1_000,
  );
  const reading = world.chance(0.95) ? total : 7;
  return afterReading(world, terms, { kind: "contract.accept", contract, funds, reading });
});

const fund = step(RUNNING, ["customer"], (contract, world, { terms }) => {
  const op = { kind: "contract.fund", contract, amount: world.amountNear(terms.cap) } as const;
  return (terms.meter !== undefined && world.chance(0.3) ? submitReading(world, terms) : undefined) ?? op;
});

function rule(world: World): WalkAction | undefined {
  const found = world.pickLikely(contracts, (it) => world.now <= (it.dispute?.until ?? 0n));
  if (found === undefined) return undefined;
  const [contract, { terms, status }] = found;
  const hasAward = (status === "DISPUTED") === world.chance(0.95);
  return world.by(terms.arbiter, {
    ...{ kind: "contract.rule", contract, digest: world.digest(), isReturned: world.chance(0.7) },
    waiver: world.chance(0.3) ? Amount.of(0) : world.amountUpTo(3 * terms.cap),
    endsTerm: world.chance(0.4),
    award: hasAward ? world.amountNear(terms.deposit + world.pick([0, 0, terms.cap])) : undefined,
    feeFrom: world.pick(["provider", "customer"] as const),
  });
}

function plain<Kind extends string>(kind: Kind) {
  return (contract: Id<"ctrt">) => ({ kind, contract });
}

function isDown({ status, account }: Contract): boolean {
  return RUNNING.includes(status) && account?.outageSince !== undefined;
}

/** Hands the unit of a contract with an outage to its provider, who then tries to end the outage. */
function restoreWithCustody(world: World): WalkAction | undefined {
  const found = world.pickMatching(contracts, isDown);
  if (found === undefined || world.chance(0.2)) return undefined;
  const [contract, { terms }] = found;
  const record = world.find(units, terms.unit);
  const handover = { unit: terms.unit, what: "custody", price: undefined } as const;
  if (isSame(record?.custodian, terms.provider))
    return world.by(terms.provider, { kind: "contract.restore", contract });
  if (record?.offer !== undefined) return world.by(terms.provider, { kind: "unit.accept", ...handover });
  const until = addNanos(world.now, DAY);
  return world.by(terms.customer, { kind: "unit.offer", ...handover, to: terms.provider, until });
}

const restore = step(RUNNING, ["provider", "customer"], plain("contract.restore"));

export const contractActions: ActionTable<keyof (typeof contractsModule)["operations"]> = {
  "contract.offer": [10, offer],
  "contract.cancel": [0.7, step(["OFFERED"], ["provider", "customer"], plain("contract.cancel"))],
  "contract.accept": [10, accept],
  "contract.fund": [2, fund],
  "contract.reportOutage": [0.7, step(["ACTIVE"], ["customer"], plain("contract.reportOutage"))],
  "contract.restore": [0.5, (world) => restoreWithCustody(world) ?? restore(world)],
  "contract.terminate": [0.3, step(RUNNING, ["provider", "customer"], plain("contract.terminate"))],
  "contract.return": [
    3,
    step(["ENDED"], ["customer"], (contract, world, { terms }) =>
      afterReading(world, terms, { kind: "contract.return", contract }),
    ),
  ],
  "contract.acceptReturn": [0.7, step(["RETURNED"], ["provider"], plain("contract.acceptReturn"))],
  "contract.dispute": [
    0.7,
    step([...RUNNING, "ENDED", "RETURNED"], ["provider", "customer"], (contract, world) => {
      return { kind: "contract.dispute", contract, digest: world.digest() };
    }),
  ],
  "contract.rule": [2, rule],
};

const NEXT_FOR_CONTRACT = {
  OFFERED: ["contract.accept", "contract.accept", "contract.accept", "contract.accept", "contract.cancel"],
  ACTIVE: [
    "contract.fund",
    "contract.reportOutage",
    "contract.restore",
    "contract.dispute",
    "meter.submit",
    "meter.certify",
  ],
  SUSPENDED: ["contract.fund", "contract.fund", "contract.terminate", "contract.dispute", "meter.bind"],
  ENDED: ["contract.return"],
  RETURNED: ["contract.acceptReturn", "contract.dispute", "contract.offer", "contract.offer"],
  DISPUTED: ["contract.rule"],
  CLOSED: [],
  CANCELLED: [],
} as const satisfies Readonly<Record<Contract["status"], readonly Op["kind"][]>>;
const LIVE_UNITS_WANTED = 8;

/** The operations that lead to stock units, then to contracts, and then through a contract's statuses. */
export function kindsForContracts(world: World): readonly Op["kind"][] {
  if (world.all(contracts).some(([, it]) => isDown(it)) && world.chance(0.3)) return ["contract.restore"];
  const open = world.pickMatching(contracts, (it) => world.now <= (it.until ?? 0n));
  if (open?.[1].dispute?.until !== undefined && world.chance(0.15)) return ["contract.rule"];
  if (open !== undefined && world.chance(0.5)) return NEXT_FOR_CONTRACT[open[1].status];
  const live = world.all(units).filter(([, it]) => it.status === "LIVE");
  if (world.chance(live.length / LIVE_UNITS_WANTED) || (live.length > 0 && world.chance(0.4)))
    return [
      "contract.offer",
      "contract.offer",
      "contract.offer",
      "meter.bind",
      "meter.certify",
      "currency.mint",
    ];
  const isMaking = (it: Job) =>
    it.type === "stock" && it.made < it.quantity && ["OPEN", "RUNNING"].includes(it.status);
  if (world.pickMatching(jobs, isMaking) !== undefined && world.chance(0.7))
    return ["job.start", "job.step", "job.produce"];
  return world.pickMatching(designVersions, (it) => it.status === "LIVE" && it.policy === "open") ===
    undefined
    ? ["design.claim", "design.register"]
    : ["job.open", "job.open", "job.open", "lot.register", "shipment.receive", "currency.mint"];
}
