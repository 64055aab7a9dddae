import { RULES } from "@touchmark/consensus";
import { must } from "@touchmark/core";
import { mean } from "@touchmark/report";
import { describe, expect, test } from "vitest";
import { sampleSize } from "../../../test/support/sample-size.ts";
import { measureProtocol } from "../src/fairness/fairness.ts";
import { measureRecovery } from "../src/fairness/recovery.ts";
import { PROTOCOLS, type Protocol, TOUCHMARK } from "../src/run/run.ts";

const BASELINE = must(PROTOCOLS.get("leader-ordered"), "the baseline");
const PAIRS = 12;
const SIZES = sampleSize({ quick: [4], full: [4, 7] });

function measure(protocol: Protocol, validators: number) {
  const options = { seed: 3, pairs: PAIRS, validators };
  return {
    honest: measureProtocol(protocol, "honest", options),
    byzantine: measureProtocol(protocol, "Byzantine", options),
  };
}

describe("a Byzantine leader that tries to reverse concurrent transactions", () => {
  test.each(SIZES)("O-3 always succeeds against leader-ordered PBFT with %i validators", (n) => {
    const { honest, byzantine } = measure(BASELINE, n);
    expect(honest).toMatchObject({ pairs: PAIRS, unfair: 0 });
    expect(byzantine).toMatchObject({ pairs: PAIRS, flipped: PAIRS });
    expect(byzantine.unfair).toBeGreaterThan(0);
  });

  test.each(SIZES)(
    "O-1, C-2 succeeds against Touchmark with %i validators only where correct timestamps overlap",
    (n) => {
      const { honest, byzantine } = measure(TOUCHMARK, n);
      for (const it of [honest, byzantine])
        expect(it).toMatchObject({ pairs: PAIRS, unfair: 0, flipped: it.overlappingFlipped });
      // The attack is tight: it reverses almost every pair that the guarantee does not cover.
      expect(byzantine.overlapping).toBeGreaterThan(0);
      expect(byzantine.flipped).toBeGreaterThanOrEqual(byzantine.overlapping - 1);
      expect(byzantine.flipped).toBeGreaterThan(honest.flipped);
      expect(byzantine.flipped / byzantine.pairs).toBeLessThan(0.5);
    },
  );
});

test("with 10 ms between validators, latency and traffic match each protocol's design", () => {
  const [touchmark, baseline] = [measure(TOUCHMARK, 4).honest, measure(BASELINE, 4).honest];
  // Finality takes at least 5 message delays. Jitter and the other transaction of a pair add some.
  expect(mean(touchmark.latenciesMs)).toBeGreaterThan(50);
  expect(mean(touchmark.latenciesMs)).toBeLessThan(90);
  expect(mean(baseline.latenciesMs)).toBeGreaterThan(50);
  expect(mean(baseline.latenciesMs)).toBeLessThan(90);
  // A block takes three phases of 12 votes, and holds one or both transactions of a pair.
  expect(baseline.messages).toBeGreaterThan(18);
  expect(touchmark.messages).toBeGreaterThan(baseline.messages);
  expect(baseline.bytes).toBeGreaterThan(3 * 200);
});

test("recovery from a crashed leader takes about the view timeout, and never ends if a quorum needs every validator", () => {
  const options = { seed: 3, validators: 4 };
  const rules = { ...RULES, agreement: { ...RULES.agreement, quorum: () => 4 } };
  for (const protocol of [TOUCHMARK, BASELINE])
    expect(measureRecovery(protocol, options)).toSatisfy((ms) => ms > 800 && ms < 1_400);
  expect(measureRecovery({ ...TOUCHMARK, rules }, options)).toBe(Number.POSITIVE_INFINITY);
});
