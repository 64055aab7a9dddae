import { type Id, toId } from "@touchmark/core";
import {
  type EventHandlers,
  type EventName,
  handleEvent,
  isEvent,
  isEventName,
  type Named,
} from "@touchmark/state";
import { expect, expectTypeOf, test } from "vitest";

const lot = toId("lot", new Uint8Array(20));
const registered: Named = { kind: "lot.registered", lot };

test("an event matches only its own name, and an unknown name does not compile", () => {
  expect(isEvent(registered, "lot.merged", "lot.registered")).toBe(true);
  expect(isEvent(registered, "lot.merged")).toBe(false);
  // @ts-expect-error: if this compiles, a handler's `events` has been widened to `EventDefinition[]`.
  expect(isEvent(registered, "lot.registred")).toBe(false);
  // @ts-expect-error: this is the name of an operation.
  expect(isEventName(registered.kind, "lot.register")).toBe(false);
});

test("events that only a timer emits have types", () => {
  const names = ["programme.lapsed", "proposal.executed"] satisfies EventName[];
  expect(isEventName("programme.lapsed", ...names)).toBe(true);
});

test("a wrong field or id kind of a matched event does not compile", () => {
  if (!isEvent(registered, "lot.registered")) expect.unreachable();
  expectTypeOf(registered.lot).toEqualTypeOf<Id<"lot">>();
  expectTypeOf(registered.programme).toEqualTypeOf<Id<"prog"> | undefined>();
  // @ts-expect-error: the event has no such field.
  expect(registered.job).toBeUndefined();
  // @ts-expect-error: the id is that of a lot.
  registered.lot satisfies Id<"unit">;
});

test("only the handler with the event's name runs, and it gets that event's type", () => {
  const handlers: EventHandlers<string, unknown> = {
    "lot.registered": (it, context) => [it.lot, context],
    // @ts-expect-error: the field belongs to another event.
    "pay.held": (it) => it.lot,
  };
  expect(handleEvent(handlers, registered, "context")).toEqual([lot, "context"]);
  expect(handleEvent(handlers, { kind: "lot.merged" }, "context")).toBeUndefined();
  // @ts-expect-error: no event has this name.
  ({ "lot.registred": () => 0 }) satisfies typeof handlers;
});
