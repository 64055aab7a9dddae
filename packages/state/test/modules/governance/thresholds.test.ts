import { type ActionKind, actionRuleOf } from "@touchmark/engine";
import { expect, test } from "vitest";
import { ACTION_SAMPLES } from "../../wire/samples/governance.ts";

test("G-2 each action kind has the threshold, delay and veto rule listed in G-5", () => {
  const quorum: ActionKind[] = [
    "validator.add",
    "validator.remove",
    "operator.add",
    "member.add",
    "member.remove",
    "follower.add",
    "limits.set",
    "params.set",
    "version.activate",
    "module.activate",
    "upgrade.cancel",
    "kind.withdraw",
    "kind.restore",
    "domain.enable",
    "timer.refund",
    "timer.pause",
  ];
  const veto: ActionKind[] = ["fund.spend", "fundBps", "arbiter.add", "arbiter.remove"];
  const rules = ACTION_SAMPLES.map((it) => [it.kind, actionRuleOf(it)] as const);
  const byThreshold = rules.filter(([, it]) => it.threshold === "quorum");
  expect(byThreshold.map(([name]) => name).sort()).toEqual([...quorum].sort());
  const withVeto = rules.filter(([, it]) => it.veto);
  expect(withVeto.map(([name]) => name).sort()).toEqual([...veto].sort());
  const delays = Object.fromEntries(
    rules.flatMap(([name, it]) => (it.delay === undefined ? [] : [[name, it.delay]])),
  );
  expect(delays).toEqual({
    "params.set": "parametersDelay",
    "domain.enable": "parametersDelay",
    "role.grant": "roleDelay",
    "role.withdraw": "roleDelay",
    "currency.license": "roleDelay",
    "currency.pause": "roleDelay",
    "currency.resume": "roleDelay",
    "redemption.release": "roleDelay",
    "fund.spend": "fundDelay",
    fundBps: "fundDelay",
    "arbiter.add": "fundDelay",
    "arbiter.remove": "fundDelay",
    "limits.set": "roleDelay",
  });
});
