import * as core from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { sampleSize } from "../../../../test/support/sample-size.ts";
import {
  chooseForView,
  highestFinality,
  highestViewClaimedBy,
  sameChoice,
} from "../../src/agreement/view-change.ts";
import type { FinalityCertificate, Prepared, ViewChange } from "../../src/protocol/messages.ts";

/** Uses a cut's name as its digest, to keep the test cases readable. */
const digestFor = (name: string): core.Digest => {
  const bytes = new Uint8Array(32);
  bytes.set(core.utf8ToBytes(name).subarray(0, 32));
  return core.toDigest(bytes);
};
const nameOf = (digest: Uint8Array): string => core.bytesToUtf8(digest)?.replaceAll("\0", "") ?? "?";
const EPOCH = core.Epoch.of(0);

function pc(height: number, name: string, parent: string, view: number): Prepared {
  const [h, digest] = [core.Height.of(height), digestFor(name)];
  const cut = { height: h, parent: digestFor(parent), horizon: core.Nanos.of(BigInt(height)), tips: [] };
  return { cut, certificate: { epoch: EPOCH, view: core.View.of(view), height: h, digest, signers: [] } };
}

function fc(height: number, name: string): FinalityCertificate {
  const digest = digestFor(name);
  const rest = {
    blockHash: digest,
    stateRoot: digest,
    validatorsSince: EPOCH,
    nextValidatorsHash: digest,
    liveHash: undefined,
  };
  return { epoch: EPOCH, height: core.Height.of(height), digest, ...rest, signers: [] };
}

let validators = 0;
function change(finality: FinalityCertificate | undefined, ...prepared: Prepared[]): ViewChange {
  const validator = (validators++ % 31) as ViewChange["validator"];
  return {
    epoch: EPOCH,
    view: core.View.of(9),
    finality,
    prepared,
    validator,
    signature: new Uint8Array(64),
  };
}

const chosen = (...changes: ViewChange[]): string =>
  chooseForView(changes)
    .chosen.map((it) => `${it.cut.height}${nameOf(it.certificate.digest)}/${it.certificate.view}`)
    .join(" ");

describe("chooseForView", () => {
  test("P-4 with nothing prepared, the base is genesis or the highest finality certificate", () => {
    expect(chooseForView([change(undefined), change(undefined)])).toEqual({
      base: undefined,
      chosen: [],
    });
    const changes = [change(fc(3, "c")), change(fc(5, "e")), change(undefined)];
    expect(chooseForView(changes).base?.height).toBe(5);
    expect(highestFinality(changes)?.height).toBe(5);
  });

  test("P-4 the certificate of the highest view wins, regardless of the sender", () => {
    const [a, b] = [pc(1, "a", "genesis", 2), pc(1, "b", "genesis", 4)];
    expect(chosen(change(undefined, a), change(undefined, b), change(undefined, a))).toBe("1b/4");
    expect(chosen(change(undefined, b), change(undefined, a))).toBe("1b/4");
  });

  test("P-4 a cut is chosen only if it extends the cut chosen below, whatever its view", () => {
    const low = [pc(1, "a", "genesis", 0), pc(2, "aa", "a", 1)];
    const high = [pc(1, "b", "genesis", 3)];
    expect(chosen(change(undefined, ...low), change(undefined, ...high))).toBe("1b/3");
    expect(chosen(change(undefined, ...low), change(undefined, pc(2, "xx", "x", 8)))).toBe("1a/0 2aa/1");
  });

  test("P-4 without a finality certificate, the choice starts at the lowest prepared height", () => {
    expect(chosen(change(undefined, pc(8, "b", "a", 1)), change(undefined, pc(7, "a", "end", 0)))).toBe(
      "7a/0 8b/1",
    );
  });

  test("P-4 the choice ends at the first gap", () => {
    expect(chosen(change(undefined, pc(1, "a", "genesis", 0), pc(3, "c", "b", 0)))).toBe("1a/0");
    expect(chosen(change(fc(4, "d"), pc(6, "f", "e", 0)))).toBe("");
  });

  test("P-4 final heights and cuts on a conflicting branch are not chosen", () => {
    const behind = change(fc(1, "a"), pc(2, "b", "a", 1), pc(3, "c", "b", 1));
    expect(chosen(behind, change(fc(2, "b")))).toBe("3c/1");
    expect(chosen(behind, change(fc(2, "z")))).toBe("");
  });

  test("P-1, P-4 trace (a): an unseen certificate of view 0 does not override that of a later view", () => {
    // View 0 certified a at height 1, unseen. View 1 certified a' there, so it may not certify b on top of a.
    const unseen = change(undefined, pc(1, "a", "genesis", 0));
    const seen = change(undefined, pc(1, "a'", "genesis", 1));
    expect(chosen(unseen, seen, change(undefined))).toBe("1a'/1");
    // Even if view 1 had certified b on a, violating P-1, a' would still be chosen.
    expect(chosen(change(undefined, pc(1, "a", "genesis", 0), pc(2, "b", "a", 1)), seen)).toBe("1a'/1");
  });

  test("P-1, P-4 trace (b): every quorum includes the whole chain below a committed height", () => {
    // Validators 0, 1 and 2 committed h and h + 1, so each holds both certificates (P-1).
    const both = () => change(undefined, pc(1, "h", "genesis", 0), pc(2, "i", "h", 0));
    const fourth = change(undefined);
    const three = [both(), both(), both()];
    for (let missing = 0; missing < 3; missing++)
      expect(chosen(...three.filter((_, i) => i !== missing), fourth)).toBe("1h/0 2i/0");
    // Without P-1, a validator could hold only h + 1, and a quorum could lose both heights.
    expect(chosen(change(fc(1, "g"), pc(3, "i", "h", 0)), fourth, change(undefined))).toBe("");
  });
});

/** A naive reference implementation of P-4. */
function referenceChoice(changes: readonly ViewChange[]): readonly string[] {
  const finals = changes.flatMap((it) => (it.finality === undefined ? [] : [it.finality]));
  const top = Math.max(0, ...finals.map((it) => it.height));
  const base = finals.find((it) => it.height === top);
  const all = changes.flatMap((it) => [...it.prepared]);
  const names: string[] = [];
  let parent = base && nameOf(base.digest);
  const lowest = all.map((it) => it.cut.height).sort((a, b) => a - b)[0] ?? 1;
  for (let height = base === undefined ? lowest : top + 1; ; height++) {
    const fitting = all.filter(
      (it) => it.cut.height === height && [undefined, nameOf(it.cut.parent)].includes(parent),
    );
    const best = Math.max(-1, ...fitting.map((it) => it.certificate.view));
    const next = fitting.find((it) => it.certificate.view === best);
    if (next === undefined) return names;
    parent = nameOf(next.certificate.digest);
    names.push(`${height}${parent}`);
  }
}

/** Random VIEW-CHANGE messages from a history in which each view certifies at most one cut per height. */
function drawChanges(prng: core.Prng): ViewChange[] {
  const world: Prepared[] = [];
  const byHeight: string[][] = [["genesis"]];
  for (let height = 1; height <= 6; height++) {
    const names: string[] = [];
    for (let view = 0; view < 4; view++) {
      if (prng.chance(0.4)) continue;
      // Either re-certify an earlier view's cut, or certify a new one on any cut below.
      const earlier = world.find((it) => it.cut.height === height);
      if (earlier !== undefined && prng.chance(0.4)) {
        world.push(pc(height, nameOf(earlier.certificate.digest), nameOf(earlier.cut.parent), view));
        continue;
      }
      const name = `${String.fromCharCode(96 + height)}${view}`;
      names.push(name);
      world.push(pc(height, name, prng.pick(byHeight[height - 1] ?? ["nowhere"]), view));
    }
    byHeight.push(names.length > 0 ? names : ["nowhere"]);
  }
  return Array.from({ length: prng.between(1, 5) }, () => {
    const held = prng.shuffle(world.filter(() => prng.chance(0.5)));
    const height = prng.below(4);
    const finality = height === 0 ? undefined : fc(height, prng.pick(byHeight[height] ?? ["nowhere"]));
    return change(finality, ...held);
  });
}

describe("random VIEW-CHANGE messages", () => {
  test("P-4 the choice matches the reference implementation and is independent of message order", () => {
    const prng = new core.Prng(4);
    const lengths = new Map<number, number>();
    const runs = sampleSize({ quick: 2_000, full: 10_000 });
    for (let i = 0; i < runs; i++) {
      const changes = drawChanges(prng);
      // With at most f faults, finality certificates for one height agree.
      const finals = new Map(changes.map((it) => [it.finality?.height ?? 0, it.finality]));
      const agreed = changes.map((it) => ({ ...it, finality: finals.get(it.finality?.height ?? 0) }));
      const names = (order: readonly ViewChange[]) =>
        chooseForView(order).chosen.map((it) => `${it.cut.height}${nameOf(it.certificate.digest)}`);
      const expected = referenceChoice(agreed);
      if (names(agreed).join() !== expected.join())
        throw new Error(`run ${i}: got ${names(agreed)}, expected ${expected}`);
      if (names(prng.shuffle(agreed)).join() !== expected.join())
        throw new Error(`run ${i} depends on message order`);
      lengths.set(expected.length, (lengths.get(expected.length) ?? 0) + 1);
    }
    for (const length of [0, 1, 2, 3, 4]) expect(lengths.get(length) ?? 0).toBeGreaterThan(runs / 200);
  });
});

describe("highestViewClaimedBy", () => {
  test("P-5 returns the highest view that enough validators have requested or passed", () => {
    expect(highestViewClaimedBy([], 1)).toBe(undefined);
    expect(highestViewClaimedBy([7], 2)).toBe(undefined);
    expect(highestViewClaimedBy([7, 3], 2)).toBe(3);
    expect(highestViewClaimedBy([1, 9_000, 8_640, 2], 2)).toBe(8_640);
    expect(highestViewClaimedBy([5, 5, 5], 3)).toBe(5);
    expect(highestViewClaimedBy([Number.MAX_SAFE_INTEGER, 4, 4], 2)).toBe(4);
  });
});

describe("sameChoice", () => {
  test("P-4 requires identical heights and digests", () => {
    const own = [pc(1, "a", "genesis", 0), pc(2, "b", "a", 0)];
    const listed = own.map((it) => ({ height: it.cut.height, digest: it.certificate.digest }));
    expect(sameChoice(listed, own)).toBe(true);
    expect(sameChoice(listed.slice(0, 1), own)).toBe(false);
    expect(sameChoice([], [])).toBe(true);
    expect(sameChoice(listed.toReversed(), own)).toBe(false);
    expect(
      sameChoice([...listed.slice(0, 1), { height: core.Height.of(2), digest: digestFor("x") }], own),
    ).toBe(false);
  });
});
