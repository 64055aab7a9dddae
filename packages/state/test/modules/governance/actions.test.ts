import { DAY, Duration, MINUTE, must } from "@touchmark/core";
import {
  type Action,
  findParameterConflict,
  type ParameterName,
  type ParameterValue,
  parameters,
  type StoredParameter,
} from "@touchmark/engine";
import { open, pass, statusOf } from "@touchmark/engine/testing";
import { describe, expect, test } from "vitest";
import { catalog, PARAMETERS } from "../../../src/records/all.ts";
import { codeOf, eventsOf, Ledger } from "../../support/ledger.ts";

function set(name: ParameterName, value: StoredParameter): Action {
  return { kind: "params.set", parameter: PARAMETERS[name].number, value };
}

function duration(value: bigint): StoredParameter {
  return { kind: "duration", value: Duration.of(value) };
}

/** The result code of opening a proposal for this action. */
function openingCode(ledger: Ledger, action: Action): string {
  return codeOf(open(ledger, "Reg", action));
}

describe("params.set", () => {
  test("L-17 of two individually valid changes that conflict, the second fails", () => {
    const ledger = new Ledger();
    const shorter = pass(ledger, set("deadlineMax", duration(40n * DAY)));
    const longer = pass(ledger, set("windowMax", duration(90n * DAY)));
    ledger.wait(8n * DAY);
    expect([statusOf(ledger, shorter), statusOf(ledger, longer)]).toEqual(["EXECUTED", "FAILED"]);
    // The value is written before the conflict is detected, so the write and its event must be rolled back.
    expect(ledger.view.get(parameters, PARAMETERS.windowMax.number)?.value).toBe(
      PARAMETERS.windowMax.defaultValue,
    );
    const last = ledger.blocks.at(-1)?.receipts.flatMap(eventsOf);
    expect(last).toEqual(["parameter.set", "proposal.executed", "proposal.failed"]);
    expect(openingCode(ledger, set("windowMax", duration(41n * DAY)))).toBe("PARAMETERS_CONFLICT");
    expect(openingCode(ledger, set("deadlineMax", duration(29n * DAY)))).toBe("PARAMETERS_CONFLICT");
  });

  test("L-17 the defaults satisfy every parameter relation, and each relation can be violated", () => {
    const table: Readonly<Record<string, { readonly defaultValue: number | bigint }>> = PARAMETERS;
    function lookup(changes: Partial<Record<ParameterName, bigint>>) {
      return <Name extends ParameterName>(name: Name) =>
        (changes[name] ?? must(table[name], name).defaultValue) as ParameterValue<Name>;
    }
    expect(findParameterConflict(catalog, lookup({}))).toBeUndefined();
    // L-4: the parameter bounds already rule this out. The relation is a second line of defence.
    expect(findParameterConflict(catalog, lookup({ window: 5n * MINUTE }))?.name).toBe(
      "window + skew ≤ timestamp TTL",
    );
    expect(findParameterConflict(catalog, lookup({ windowMin: 31n * DAY }))?.name).toBe(
      "windowMin ≤ windowMax",
    );
    expect(findParameterConflict(catalog, lookup({ deadlineMax: 30n * DAY - 1n }))?.name).toBe(
      "windowMax ≤ deadlineMax",
    );
    expect(findParameterConflict(catalog, lookup({ revealMin: 731n * DAY }))?.name).toBe(
      "revealMin ≤ deadlineMax",
    );
  });
});
