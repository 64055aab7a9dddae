/** The ways in which staff can sign for a company without its key. */
import { Amount, addNanos, DAY, Duration, encode, type Id, MICROSECOND, must, toId } from "@touchmark/core";
import {
  delegations,
  type GoodsEffectName,
  keys,
  type Named,
  participants,
  type Receipt,
  requestedOperations,
  type StaffRole,
  staffAccess,
} from "@touchmark/engine";
import { BOUNDS } from "../../../engine/test/modules/identity/staff-world.ts";
import { idIn } from "../modules/certification/world.ts";
import type { Ledger } from "../support/ledger.ts";
import { digestOf, keyOf } from "../support/parties.ts";
import { copyOf, type Scene } from "./scenes.ts";

export interface Signer {
  readonly name: string;
  readonly roles: readonly StaffRole[];
  /** The clerk only asks, and an approver with the same limit and grants signs. */
  readonly hasApprover: boolean;
  /** The limit is that of an API key. */
  readonly hasCap: boolean;
}

/** What the company has allowed its staff. */
export interface Authority {
  /** In cents. */
  readonly limit: number;
  readonly grants: readonly GoodsEffectName[];
}

const CLERK_ROLES = ["buyer", "production", "finance", "warehouse", "administrator"] as const;

const ALONE: readonly Signer[] = [
  { name: "a clerk", roles: CLERK_ROLES, hasApprover: false, hasCap: false },
  { name: "an inspector", roles: ["quality"], hasApprover: false, hasCap: false },
  { name: "a server", roles: ["integration"], hasApprover: false, hasCap: false },
];

const SIGNERS: readonly Signer[] = [
  ...ALONE,
  { name: "a capped API key", roles: ["integration"], hasApprover: false, hasCap: true },
  ...ALONE.map((it) => ({ ...it, name: `${it.name} with an approver`, hasApprover: true })),
];

const CLERK = "the clerk";
const APPROVER = "the approver";
const TERM = Duration.of(365n * DAY);

export function signersOf({ ledger, ops }: Scene): readonly Signer[] {
  const rights = ops.map((it) => ledger.registry.operation(it.kind).rights);
  return SIGNERS.filter(({ roles }) => rights.every((it) => staffAccess(roles, it) !== "denied"));
}

/** Writes the records directly, so that a scene needs no registrar and the staff are linked to nobody. */
function plantMember(
  ledger: Ledger,
  company: Id<"acct">,
  name: string,
  signer: Signer,
  authority: Authority,
) {
  const employer = must(ledger.view.get(participants, company), "the company");
  const generation = employer.staffGeneration ?? 0;
  ledger.plant(participants, company, { ...employer, staffGeneration: generation });

  const digest = digestOf(name);
  const id = toId("acct", digest.subarray(0, 20));
  const person = { key: keyOf(name), legalDigest: digest, roles: [], affiliates: [], delegates: [] };
  ledger.plant(keys, person.key, { kind: "participant", id });
  ledger.plant(participants, id, { ...employer, ...person, status: "VERIFIED", staffGeneration: undefined });

  const delegation = toId("dlgt", digest.subarray(0, 20));
  const roles = name === APPROVER ? (["approver"] as const) : signer.roles;
  const bounds = { ...BOUNDS, term: delegation, people: 1, spent: [] };
  const staff = {
    roles,
    limit: { currency: "EUR", amount: Amount.of(authority.limit) },
    period: Duration.of(DAY),
    administers: roles.includes("administrator") ? bounds : undefined,
    spent: [],
    generation,
    appointedBy: undefined,
    grants: authority.grants.map((effect) => ({ effect, daily: undefined })),
  };
  const scope = { ops: [], objects: undefined, limits: [], until: addNanos(ledger.now, TERM) };
  ledger.plant(delegations, { from: company, to: id }, { id: delegation, accepted: true, ...scope, staff });
}

/** For a scene that builds on an earlier action of the same clerk. */
export function sendAsClerk(ledger: Ledger, company: Id<"acct">, op: Named): Receipt {
  plantMember(ledger, company, CLERK, must(SIGNERS[0], "the clerk"), { limit: 0, grants: [] });
  return ledger.sendAny({ by: CLERK, for: company, ops: [op] });
}

export interface Signed {
  readonly ledger: Ledger;
  /** The operations of the scene, and those that the signer added. */
  readonly kinds: readonly string[];
}

/** Signs the operations on a copy of the scene. Returns undefined if the ledger refuses them. */
export function sign(scene: Scene, signer: Signer, authority: Authority): Signed | undefined {
  const { company, ops } = scene;
  const ledger = copyOf(scene.ledger);
  const cost = { currency: "EUR", amount: authority.limit };

  const kinds: string[] = [];
  const send = (by: string, ...sent: readonly Named[]): Receipt => {
    kinds.push(...sent.map((it) => it.kind));
    return ledger.sendAny({ by, for: company, ops: sent, time: addNanos(ledger.now, MICROSECOND) });
  };
  const resultOf = ({ refusal }: Receipt) => (refusal === undefined ? { ledger, kinds } : undefined);

  plantMember(ledger, company, CLERK, signer, authority);
  if (signer.hasCap) return resultOf(send(CLERK, ...ops, { kind: "pay.cap", cost }));
  if (!signer.hasApprover) return resultOf(send(CLERK, ...ops));

  plantMember(ledger, company, APPROVER, signer, authority);
  const operations = encode(requestedOperations(ledger.registry), ops);
  const request = send(CLERK, { kind: "approval.request", operations, cost });
  if (request.refusal !== undefined) return undefined;

  const approval = idIn(request, "approval.requested", "aprq", "approval");
  return resultOf(send(APPROVER, { kind: "approval.approve", approval }, ...ops));
}
