import type { Action } from "../../../src/records/governance-actions.ts";
import type { Deed } from "./book.ts";
import { addFree, type Effect, needFree, needRoom } from "./money.ts";
import { show } from "./names.ts";

function license(deed: Deed, action: Extract<Action, { kind: "currency.license" }>): Effect {
  const { currency } = action;
  const [issuer, attestor] = [show(action.issuer), show(action.attestor)];
  deed.need(!deed.book.coins.has(currency), "DUPLICATE");
  return () => {
    const none = { supply: 0n, attested: 0n, attestedUntil: 0n, paused: false };
    const decimals = BigInt(action.decimals);
    deed.book.coins.set(currency, { issuer, attestor, decimals, ...none });
    deed.tell("currency.licensed", { currency, issuer, attestor });
  };
}

function pause(deed: Deed, currency: string, paused: boolean): Effect {
  const coin = deed.book.coins.get(currency);
  deed.need(coin !== undefined, "NOT_FOUND");
  if (coin === undefined) return undefined;
  deed.need(coin.paused !== paused, "WRONG_STATUS");
  return () => {
    deed.book.coins.set(currency, { ...coin, paused });
    deed.tell(paused ? "currency.paused" : "currency.resumed", { currency });
  };
}

function spend(deed: Deed, action: Extract<Action, { kind: "fund.spend" }>): Effect {
  const { fund } = deed.book;
  const { currency, digest } = action;
  const [to, amount] = [show(action.to), BigInt(action.amount)];
  deed.need(to !== fund, "SAME_PARTY");
  needFree(deed, fund, currency, amount);
  needRoom(deed, to, currency, amount);
  return () => {
    addFree(deed.book, fund, currency, -amount);
    addFree(deed.book, to, currency, amount);
    deed.tell("fund.spent", { currency, amount, to, digest });
  };
}

/** What a proposal does to money and currencies. */
export function actionEffect(deed: Deed, action: Action): Effect | "other" {
  switch (action.kind) {
    case "currency.license":
      return license(deed, action);
    case "currency.pause":
    case "currency.resume":
      return pause(deed, action.currency, action.kind === "currency.pause");
    case "fund.spend":
      return spend(deed, action);
    default:
      return "other";
  }
}
