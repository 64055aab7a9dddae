import { DAY, Duration } from "@touchmark/core";
import { Company } from "../../../engine/test/modules/identity/staff-world.ts";
import { idIn, plantRole } from "../modules/certification/world.ts";
import { code, later } from "../modules/identity/world.ts";
import type { LedgerOptions } from "../support/ledger.ts";
import { fundedLedger } from "../support/money.ts";
import { keyOf } from "../support/parties.ts";
import { ENVELOPE } from "../support/transition-table.ts";
import { type Case, casesOf } from "./cases.ts";

const FREE = { kind: "pay.cap", cost: undefined } as const;

function setup(options: LedgerOptions): Company {
  return new Company(fundedLedger({ Cy: 1_000 }, options))
    .hire("Ada", "finance", 10)
    .hire("Ben", "approver", 100)
    .appoint("Cy", "server", "administrator")
    .appoint("server", "clerk", "finance");
}

function requested(cy: Company, value = 50) {
  return cy.request("Ada", value, cy.pay(value));
}

function grantAudit({ ledger }: Company, name = "Aud") {
  const pair = { company: ledger.id("Cy"), auditor: ledger.id(name) };
  code(ledger, "Cy", { kind: "auditor.grant", ...pair, areas: ["orders"], until: later(ledger, DAY) });
  return pair;
}

export const STAFF: readonly Case[] = casesOf(setup, {
  [ENVELOPE]: {
    APPROVAL_NEEDED: (it) => it.code("Ada", it.pay(11)),
    APPROVAL_MISMATCH: (it) => it.code("Ben", requested(it), it.pay(49)),
    COST_ABOVE_CAP: (it) => it.hire("Moe", "integration", 10).code("Moe", it.pay(1), FREE),
    COST_UNKNOWN: (it) => {
      it.code("Cy", it.pay(1));
      const terms = {
        ...it.pay(1),
        releaser: it.ledger.id("Max"),
        payee: it.id,
        until: later(it.ledger, DAY),
      };
      const hold = idIn(
        it.ledger.sendAny({ by: "Max", ops: [{ ...terms, kind: "pay.hold" }] }),
        "pay.held",
        "hold",
        "hold",
      );
      return it.hire("Moe", "integration", 10).code("Moe", { kind: "pay.void", hold }, FREE);
    },
    APPROVER_GRANT: (it) => {
      plantRole(it.ledger, "Cy", "maker");
      const parts = [{ number: "W", revision: "", name: "", unit: "pcs" }];
      const registered = it.send("Cy", [{ kind: "part.register", parts, currency: "EUR" }]);
      const versions = [idIn(registered, "part.registered", "vers", "version")];
      const share = { kind: "part.share", versions, with: it.ledger.id("Max"), mayMake: true };
      return it.hire("Moe", "production").code("Ben", it.request("Moe", undefined, share), share);
    },
    APPROVER_LIMIT: (it) => it.code("Ben", requested(it, 101), it.pay(101)),
  },
  "delegation.invite": {
    ok: (it) => it.code("Cy", it.inviteOp("Moe", "viewer")),
    SAME_PARTY: (it) => it.code("Cy", it.inviteOp("Cy", "viewer")),
    DUPLICATE: (it) => it.code("Cy", it.inviteOp("Ada", "viewer")),
    DEADLINE_OUT_OF_BOUNDS: (it) =>
      it.code("Cy", { ...it.inviteOp("Moe", "viewer"), period: Duration.of(1n) }),
    DEADLINE_PASSED: (it) => it.code("Cy", { ...it.inviteOp("Moe", "viewer"), until: it.ledger.now }),
  },
  "pay.cap": {
    ok: (it) => it.hire("Moe", "integration").code("Moe", FREE),
    NOT_PERMITTED: (it) => it.code("Cy", FREE),
  },
  "delegation.appoint": {
    ok: (it) => it.appoint("server", "new", "buyer"),
    ADMINISTRATOR_LIMIT: (it) => it.code("server", it.appointOp("new", "viewer")),
    KEY_USED: (it) => it.code("server", it.appointOp("Ben", "buyer")),
    POSSESSION_UNPROVEN: (it) => it.code("server", { ...it.appointOp("new", "buyer"), key: keyOf("other") }),
  },
  "delegation.update": {
    ok: (it) => it.code("server", it.updateOp("clerk", "buyer")),
    ADMINISTRATOR_LIMIT: (it) => it.code("server", it.updateOp("clerk", "viewer")),
  },
  "delegation.dismiss": {
    ok: (it) => it.code("Cy", it.dismissOp("clerk")),
    NOT_YOURS: (it) => it.code("server", it.dismissOp("Ben")),
  },
  "delegation.addDevice": { ok: (it) => it.code("server", it.addDeviceOp("clerk", "phone")) },
  "delegation.removeDevice": {
    ok: (it) => it.code("Cy", { kind: "delegation.removeDevice", key: keyOf("clerk") }),
  },
  "delegation.renewDevices": {
    ok: (it) => it.code("server", it.renewOp("clerk")),
    DEADLINE_OUT_OF_BOUNDS: (it) =>
      it.code("Cy", { ...it.renewOp("clerk", "server"), until: later(it.ledger, DAY) }),
  },
  "delegation.devicesExpire": { ok: (it) => [it.code("server", it.renewOp("clerk")), it.ledger.wait(DAY)] },
  "delegation.revokeAll": { ok: (it) => it.code("Cy", { kind: "delegation.revokeAll" }) },
  "approval.request": {
    ok: (it) => requested(it),
    NOT_PERMITTED: (it) => it.code("Cy", it.requestOp(50, it.pay(50))),
  },
  "approval.approve": {
    ok: (it) => it.code("Ben", requested(it), it.pay(50)),
    NOT_YOURS: (it) => code(it.ledger, "Ben", requested(it), it.pay(50)),
  },
  "approval.reject": { ok: (it) => it.code("Ben", { ...requested(it), kind: "approval.reject" }) },
  "auditor.grant": { ok: (it) => grantAudit(it), SAME_PARTY: (it) => grantAudit(it, "Cy") },
  "auditor.accept": { ok: (it) => code(it.ledger, "Aud", { kind: "auditor.accept", ...grantAudit(it) }) },
  "auditor.revoke": { ok: (it) => code(it.ledger, "Cy", { kind: "auditor.revoke", ...grantAudit(it) }) },
  "notification.set": {
    ok: ({ ledger }) => code(ledger, "Cy", { kind: "notification.set", registrar: ledger.id("Reg") }),
    ROLE_MISSING: ({ ledger }) =>
      code(ledger, "Cy", { kind: "notification.set", registrar: ledger.id("Ada") }),
  },
});
