import { Epoch } from "@touchmark/core";
import { expect, test, vi } from "vitest";
import { Instance } from "../../src/agreement/instance.ts";
import { ViewChanger } from "../../src/agreement/view-change.ts";
import { defaultParams } from "../../src/protocol/params.ts";
import { ReplicaState } from "../../src/state/replica-state.ts";
import * as world from "../wire/signed-world.ts";

test("P-1 a second vote of one phase in the same view or an earlier one fails an assertion", () => {
  const instance = new Instance(world.height(1));
  for (const kind of ["prepare", "commit"] as const) {
    instance.recordVote(kind, world.view(1));
    for (const view of [0, 1]) expect(() => instance.recordVote(kind, world.view(view))).toThrow("P-1");
    instance.recordVote(kind, world.view(2));
  }
});

function createViewChanger() {
  const digest = world.digestOf("genesis");
  const genesis = { digest, time: world.at(0), stateRoot: digest, validators: world.KEYS };
  const signer = world.signerAt(0);
  const state = new ReplicaState({ chain: world.CHAIN, params: defaultParams(4), genesis, signer });
  const listener = { left: vi.fn(), entered: vi.fn() };
  const voting = { prepared: [], adoptCertificate: vi.fn() };
  const views = new ViewChanger(
    { state, open: { add: vi.fn() }, delivery: { adoptFinality: vi.fn() }, voting },
    listener,
  );
  return { state, listener, views };
}

test("P-4 a peer's repeated or outdated NEW-VIEW is ignored before it can fail an assertion", () => {
  const { listener, views } = createViewChanger();
  const newView = { ...world.newView([]), epoch: Epoch.of(0), chosen: [] };

  views.onNewView(newView);
  views.onNewView(newView);
  expect(() => views.accept(newView)).toThrow("P-4");
  views.leaveFor(world.view(3), "P-5 TIMER");
  views.onNewView(newView);
  expect(() => views.accept(newView)).toThrow("P-4");
  expect(listener.entered).toHaveBeenCalledOnce();
});

test("P-4 a leader signs one NEW-VIEW in each of its views, even if more than a quorum requests them", () => {
  const { state, views } = createViewChanger();
  for (const view of [4, 8])
    for (const by of [1, 2, 3, 0])
      views.onViewChange({
        ...world.viewChange(by, view, { finality: undefined, prepared: [] }),
        epoch: Epoch.min,
      });
  const sent = state.out.take().flatMap((it) => (it.kind === "broadcast" ? it.message : []));
  expect(sent.filter((it) => it.kind === "newView").map((it) => it.view)).toEqual([4, 8]);
});
