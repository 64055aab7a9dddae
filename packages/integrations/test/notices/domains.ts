import type { InboxAction } from "@touchmark/api";

interface DomainActions {
  /** What a participant can lose if it ignores an item. */
  readonly losses: Readonly<Record<string, readonly InboxAction[]>>;
  readonly withoutLoss: readonly InboxAction[];
}

const BY_DOMAIN: Readonly<Record<string, DomainActions>> = {
  channels: {
    losses: {
      "its share of a channel": ["channel.anchor", "channel.refund", "channel.settle", "channel.claim"],
      "an arbiter's fee": ["channel.rule"],
    },
    withoutLoss: ["channel.close"],
  },
  contracts: {
    losses: {
      "a deposit": ["contract.return", "contract.close"],
      "money that it is owed": ["contract.report", "contract.restore"],
      "the use of a machine": ["contract.fund"],
      "a dispute": ["contract.reviewDispute"],
      "an arbiter's fee": ["contract.rule"],
    },
    withoutLoss: ["contract.accept", "contract.terminate"],
  },
  finance: {
    losses: { "money that it is owed": ["receivable.claim"], "the chance to settle": ["advance.consent"] },
    withoutLoss: ["receivable.accept", "advance.fund"],
  },
  remanufacture: {
    losses: { "a deposit": ["core.return", "core.review"], "an arbiter's fee": ["core.rule"] },
    withoutLoss: [],
  },
  rewards: { losses: {}, withoutLoss: ["reward.decide"] },
  shop: {
    losses: { "the price of an order": ["shop.receive"], "its earnings": ["shop.make", "shop.ship"] },
    withoutLoss: ["shop.accept", "shop.checkout"],
  },
};

/** The inbox actions of the optional domains. */
export const OPTIONAL_ACTIONS = Object.values(BY_DOMAIN);
