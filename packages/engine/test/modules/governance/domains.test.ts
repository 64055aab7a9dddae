import {
  createRegistry,
  type Domain,
  enabledDomains,
  findDomainDefect,
  operation,
  SINGLETON_KEY,
} from "@touchmark/engine";
import { expect, test } from "vitest";
import { codeOf, TestChain } from "../../support/chain.ts";
import { TEST_MODULES } from "../../support/test-domain.ts";
import { Company } from "../identity/staff-world.ts";
import { enact, open } from "./support.ts";

function toyDomain(name: string, number: number, dependsOn: readonly string[]): Domain {
  const use = operation({
    name: `${name}.use`,
    number,
    fields: {},
    who: "Anyone",
    rights: { staff: ["finance"], session: "scoped", essential: false },
    staffCost: { none: "It does nothing" },
    description: "Does nothing.",
    run: () => undefined,
  });
  const modules = [{ name, operations: { [use.name]: use }, timers: [] }];
  return { name, isOptional: true, dependsOn, modules, manifests: [], parameters: {} };
}

const TOYS = [toyDomain("tools", 9_001, ["identity"]), toyDomain("loans", 9_002, ["tools"])];
const registry = createRegistry([...TEST_MODULES, ...TOYS.flatMap((it) => it.modules)], TOYS);

const newLedger = () => new TestChain({ registry, genesis: { domains: [] } });
const enable = (domain: string) => ({ kind: "domain.enable", domain }) as const;

test("L-60 a vote enables one domain, once, and only after its dependencies", () => {
  const ledger = newLedger();
  const use = (...names: readonly string[]) =>
    codeOf(ledger.sendAny({ by: "Mia", ops: names.map((it) => ({ kind: `${it}.use` })) }));
  expect(use("tools")).toBe("DOMAIN_DISABLED");
  expect(codeOf(open(ledger, "Reg", enable("loans")))).toBe("DOMAIN_DISABLED");
  expect(enact(ledger, enable("tools"))).toBe("EXECUTED");
  expect([use("tools"), use("tools", "loans")]).toEqual(["ok", "DOMAIN_DISABLED"]);
  expect(codeOf(open(ledger, "Reg", enable("tools")))).toBe("WRONG_STATUS");
  expect(enact(ledger, enable("loans"))).toBe("EXECUTED");
  expect(ledger.view.get(enabledDomains, SINGLETON_KEY)).toEqual(["tools", "loans"]);
});

test("L-60 I-22 an approval runs an operation only after its domain is enabled", () => {
  const ledger = newLedger();
  const company = new Company(ledger).hire("Ada", "finance").hire("Ben", "approver");
  const use = { kind: "tools.use" };
  const approve = (by: string) => company.code(by, company.request("Ada", undefined, use), use);
  expect(["Ben", "Cy"].map(approve)).toEqual(["DOMAIN_DISABLED", "DOMAIN_DISABLED"]);
  expect(enact(ledger, enable("tools"))).toBe("EXECUTED");
  expect(["Ben", "Cy"].map(approve)).toEqual(["ok", "ok"]);
});

test("L-60 a required domain and an unknown one cannot be proposed", () => {
  const ledger = newLedger();
  for (const name of ["identity", "lottery"])
    expect(codeOf(open(ledger, "Reg", enable(name)))).toBe("NOT_FOUND");
});

test.each([
  [["loans", "tools"], undefined],
  [["loans"], "the domain loans needs the domain tools"],
  [["tools", "tools"], "the domain tools is listed twice"],
  [["identity"], '"identity" is not an optional domain'],
])("L-60 the genesis domains %j have the defect: %s", (names, defect) => {
  expect(findDomainDefect(names, TOYS)).toBe(defect);
});
