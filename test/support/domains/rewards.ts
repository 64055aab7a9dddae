import { op } from "@touchmark/client";
import { Amount, DAY, HOUR, idToText, must, ZERO_DIGEST } from "@touchmark/core";
import { services } from "@touchmark/state";
import { rewards } from "@touchmark/state/rewards";
import { createReward } from "@touchmark/tasks/rewards";
import { idOf } from "../ids.ts";
import type { EndToEndDomain, RecordWriter } from "./domain.ts";

/** Alice funds a programme, and Cy claims from it for a repair of its own unit. */
async function addRecords({ world, api, send, until, order }: RecordWriter): Promise<void> {
  const amount = Amount.of(10);
  const rates = [{ activity: "repair", amount }] as const;
  const terms = {
    name: "Repairs",
    currency: "EUR",
    budget: amount,
    cap: amount,
    rates,
    until,
    reviewTerm: HOUR,
  };
  const attestors = [idOf("acct", world.account("ivo"))];
  await send("alice", op("reward.open", { ...terms, attestors, designs: [], regions: [] }));
  const work = { kind: "repair", id: must(order.units[0], "a unit") } as const;
  const details = {
    summary: "",
    removed: [],
    installed: [],
    report: ZERO_DIGEST,
    file: undefined,
    certificates: [],
  };
  await send("cy", op("service.record", { unit: work.id, work: "repair", ...details }));
  const reward = must((await api.list(rewards)).items[0], "a programme").id;
  const service = (await api.list(services)).items.find((it) => it.record.work === "repair")?.id;
  await send("cy", op("reward.claim", { reward, work, service }));
}

function claimRepair(unit: string): string[] {
  return [
    `unit transfer ${unit} --to cy --as mia`,
    `unit accept ${unit} --as cy`,
    `service record ${unit} --work repair --as cy`,
    `finance reward claim Hooks repair ${unit} --as cy`,
  ];
}

export const rewardsEndToEnd: EndToEndDomain = {
  pages: { cy: ["/rewards", "/rewards/new", "/rewards/:reward"] },
  pageRecords: {
    async reward(cy, order) {
      const amount = Amount.of(10);
      const terms = { name: "Repairs", currency: "EUR", budget: amount, cap: amount, ends: DAY };
      const { reward } = await createReward(cy, {
        ...terms,
        repair: amount,
        attestors: [order.terms.arbiter],
      });
      return idToText("rwrd", reward);
    },
  },
  forms: [["/rewards/new", "cy"]],
  addRecords,
  partyLists: { "reward-claims": "cy" },
  memberLists: ["rewards"],
  commandsWithoutRecords: ["finance reward show"],
  tradeDemos: ["rewards"],
  guide: "rewards",
  stateCases: {
    rewards: { viewer: "alice", command: "finance reward" },
    "reward-claims": {
      viewer: "cy",
      inbox: [["ivo", "reward.decide", "Pending"]],
      story: [
        [
          "finance reward create Hooks --budget 1 --currency EUR --cap 1 --repair 0.10 --attestor ivo --ends 30d --as alice",
          "part create HOOK --as mia",
          "production job start HOOK --stock --quantity 2 --machine mia-printer --as mia",
          "production job finish HOOK --as mia",
          ...claimRepair("HOOK-1"),
          "finance reward accept HOOK-1 --as ivo",
        ],
        [...claimRepair("HOOK-2"), "finance reward reject HOOK-2 --reason Unseen --as ivo"],
      ],
    },
  },
};
