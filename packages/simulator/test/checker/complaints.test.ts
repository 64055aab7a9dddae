import { expect, test } from "vitest";
import { ms, RunBuilder } from "./run-builder.ts";

const MUCH_LATER = 600_000;

interface Case {
  /** The host that sends the complaint of validator 2. */
  readonly from: number;
  readonly gap: number;
  readonly progresses: boolean;
}

/** Host 0 receives the complaints of validators 1 and 2. Returns which of its choices are allowed. */
function allowedChoices({ from, gap, progresses }: Case): readonly string[] {
  return ["leave", "leave late", "stay"].filter((choice) => {
    const run = new RunBuilder();
    const complain = (signer: number, sender: number, at: number) => {
      const message = { kind: "complaint", ...run.at(0), ...run.by(signer) } as const;
      run.push(ms(at), 0, { kind: "received", message, from: sender, rejection: undefined });
    };
    complain(1, 1, 0);
    if (progresses) {
      const finality = run.finality(run.makeBlock({ horizon: ms(1) }));
      run.push(ms(1), 0, { kind: "signed", message: { kind: "final", ...finality, ...run.by(0) } });
      run.final(0, finality);
    }
    complain(2, from, gap);
    const request = {
      kind: "viewChange",
      ...run.at(1),
      ...run.by(0),
      finality: undefined,
      prepared: [],
    } as const;
    const message = choice !== "stay" ? request : run.vote("prepare", 0, "cut", 2);
    const signedAt = choice === "leave" ? gap : gap + 1;
    return run.push(ms(signedAt), 0, { kind: "signed", message }).violations(["complaints"]).length === 0;
  });
}

test("P-12 a host must repeat its complaint only while f + 1 others complain", () => {
  const check = (others: readonly number[], repeats: boolean) => {
    const run = new RunBuilder();
    const complaint = (signer: number) => ({ kind: "complaint", ...run.at(0), ...run.by(signer) }) as const;
    run.push(ms(0), 0, { kind: "signed", message: complaint(0) });
    for (const at of [0, 1_000, 2_000, 3_000]) {
      for (const from of others)
        run.push(ms(at), 0, { kind: "received", message: complaint(from), from, rejection: undefined });
      if (repeats) run.push(ms(at), 0, { kind: "complaintRepeated" });
    }
    return run.violations(["complaints"])[0]?.detail ?? "valid";
  };
  expect(check([1, 2], false)).toContain("has not repeated");
  expect(check([1, 2], true)).toBe("valid");
  expect(check([1], false)).toBe("valid");
});

test.each([
  ["leave", "two recent complaints", { from: 2, gap: 100, progresses: true }],
  ["leave", "two distant complaints in one stall", { from: 2, gap: MUCH_LATER, progresses: false }],
  ["stay", "two distant complaints in separate stalls", { from: 2, gap: MUCH_LATER, progresses: true }],
  ["stay", "one direct and one relayed complaint", { from: 3, gap: 100, progresses: false }],
])("P-12 a host must %s after %s", (choice, _name, it) => {
  expect(allowedChoices(it)).toEqual([choice]);
});
