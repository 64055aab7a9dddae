/** A chain proves these records to another chain, and these operations carry the proofs. Their versions can differ. */
export const CROSS_CHAIN = [
  ...["ledgerHead", "balances", "accountCurrencies", "channels", "channelLink", "channelInflows"],
  ...["sentTransfers", "receivedTransfers"],
  ...["anchor", "receive", "acknowledge", "refund", "reportFork", "confirmClosure", "claim", "disclose"].map(
    (it) => `channel.${it}`,
  ),
];
