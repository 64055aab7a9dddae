import { bytesToKey, Epoch, encode, Height, Nanos, toId } from "@touchmark/core";
import { type Keyspace, SINGLETON_KEY, storeKey, validatorSet, validators, viewOf } from "@touchmark/state";
import { expect, test } from "vitest";
import { Viewer } from "../../src/access/viewer.ts";
import { overviewAccessOf } from "../../src/api/overview.ts";

const participant = toId("acct", new Uint8Array(20).fill(1));
const OWN_KEY = new Uint8Array(32).fill(1);
const OTHER_KEY = new Uint8Array(32).fill(2);

test.each([
  { status: "ACTIVE", isInSet: true, access: "voting" },
  { status: "LEAVING", isInSet: true, access: "voting" },
  { status: "JOINING", isInSet: false, access: "membership" },
  { status: "SUSPENDED", isInSet: true, access: "membership" },
] as const)(
  "N-535 the operator of a validator that is $status sees the $access",
  ({ status, isInSet, access }) => {
    const entries = new Map<string, Uint8Array>();
    const put = <K, V>(space: Keyspace<K, V>, id: K, value: V) =>
      entries.set(bytesToKey(storeKey(space, id)), encode(space.value, value));
    const members = [OWN_KEY, OTHER_KEY];
    const suspendedAt = status === "SUSPENDED" ? Height.of(5) : undefined;
    const times = { since: Nanos.min, runsSince: undefined };
    put(validatorSet, SINGLETON_KEY, {
      epoch: Epoch.of(0),
      current: isInSet ? members : [OTHER_KEY],
      members,
    });
    put(validators, OWN_KEY, { ...times, participant, status, suspendedAt, replaces: undefined });

    const state = viewOf({ get: (it) => entries.get(bytesToKey(it)) });
    const viewer = new Viewer("members", { kind: "member", participant }, { state, now: () => Nanos.min });
    expect(overviewAccessOf(viewer, state)).toBe(access);
  },
);
