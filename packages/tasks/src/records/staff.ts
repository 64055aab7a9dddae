/** Reads a company's staff (I-19). Each appointment is proven, but a node can omit some (T-19). */
import { listStaffMembers, type Page } from "@touchmark/api";
import { bytesToKey, encode, type Id } from "@touchmark/core";
import {
  currentDelegation,
  type Delegation,
  delegations,
  employers,
  type Staff,
  storeKey,
} from "@touchmark/state";
import type { TaskClient } from "../runtime/client.ts";
import { withProvenState } from "../runtime/proven-state.ts";

export interface StaffMember extends Delegation {
  readonly company: Id<"acct">;
  readonly member: Id<"acct">;
  readonly staff: Staff;
}

async function currentStaff(
  client: TaskClient,
  pairs: readonly Pick<StaffMember, "company" | "member">[],
): Promise<readonly StaffMember[]> {
  const wanted = pairs.map((it) => ({ from: it.company, to: it.member }));
  const values = (await client.getMany(delegations, wanted)).map((it) => it && encode(delegations.value, it));
  const entries = new Map(wanted.map((it, at) => [bytesToKey(storeKey(delegations, it)), values[at]]));
  return await withProvenState(
    client,
    (state) =>
      pairs.flatMap((pair) => {
        const record = currentDelegation(state, pair.company, pair.member);
        return record?.staff && client.now() <= record.until
          ? [{ ...record, ...pair, staff: record.staff }]
          : [];
      }),
    // An appointee whose administrator has left may no longer read that administrator's record.
    { isDenialAbsent: true, entries },
  );
}

/** An invitation or a current appointment. */
export async function staffMember(
  client: TaskClient,
  company: Id<"acct">,
  member: Id<"acct">,
): Promise<StaffMember | undefined> {
  return (await currentStaff(client, [{ company, member }]))[0];
}

/** One page of the caller's staff, including open invitations. */
export async function listStaff(
  client: TaskClient,
  page: { readonly after?: string | undefined; readonly limit?: number | undefined } = {},
): Promise<Page<StaffMember>> {
  const company = await client.me();
  const { items, next } = await client.api.call(listStaffMembers, { id: company, ...page });
  return {
    items: await currentStaff(
      client,
      items.map(({ member }) => ({ company, member })),
    ),
    next,
  };
}

/** The companies for which the caller works. */
export async function listEmployers(client: TaskClient): Promise<readonly StaffMember[]> {
  if (client.options.for !== undefined) return [];
  const member = await client.me();
  const companies = (await client.get(employers, member)) ?? [];
  return await currentStaff(
    client,
    companies.map(({ company }) => ({ company, member })),
  );
}
