import {
  type FinalityCertificate,
  isValidatorIndex,
  type PeerKey,
  splitDiagnosis,
} from "@touchmark/consensus";
import { Epoch, equalBytes, Height, must, Nanos, SECOND, toDigest, ZERO_DIGEST } from "@touchmark/core";
import { toValidatorKeys } from "@touchmark/node/execution/chain-genesis";
import { LAST_SIGNED_REQUEST, PeerResults } from "@touchmark/node/membership/peer-results";
import { describe, expect, test } from "vitest";
import { statusOf } from "../../src/doctor/command.ts";
import type { Finding } from "../../src/doctor/finding.ts";
import { Shell } from "../../src/doctor/shell.ts";
import { checkSplit } from "../../src/doctor/split-check.ts";
import type { Subject } from "../../src/doctor/subject.ts";

const FINAL_HEIGHT = 10;
const FIRST = Height.of(FINAL_HEIGHT + 1);
const NAMES = ["Acme", "Bolt", "Cog", "Dyn", "Echo", "Flux", "Gear"];
/** Each root is one repeated byte. */
const [A, B, C] = [0xaa, 0xbb, 0xcc];

interface NodeState {
  /** The roots that it reports, from the first height that is not final on the doctor's node. */
  readonly roots?: readonly number[];
  /** Its valid certificates, as roots by height. */
  readonly certified?: Readonly<Record<number, number>>;
  /** Absent on a release that does not report it. */
  readonly lastSigned?: number;
  readonly isOutsideSet?: boolean;
}

interface OwnState {
  readonly halted?: string;
  readonly waitedSeconds?: bigint;
}

const rootOf = (byte: number) => toDigest(new Uint8Array(32).fill(byte));
const reporting = (...roots: readonly number[]): NodeState => ({ roots });

function certificateOf(height: number, root: number): FinalityCertificate {
  return {
    epoch: Epoch.min,
    height: Height.of(height),
    digest: ZERO_DIGEST,
    blockHash: ZERO_DIGEST,
    stateRoot: rootOf(root),
    validatorsSince: Epoch.min,
    nextValidatorsHash: undefined,
    liveHash: undefined,
    signers: [{ validator: must([0].find(isValidatorIndex), "an index"), signature: new Uint8Array(64) }],
  };
}

const divergedAt = (height: number) => splitDiagnosis(certificateOf(height, A), certificateOf(height, B));

/** Runs the check on the first node, which asks the others through the real peer requests. */
async function doctor(nodes: readonly NodeState[], own: OwnState = {}): Promise<readonly Finding[]> {
  const keys = toValidatorKeys(nodes.map((_, at) => new Uint8Array(32).fill(at + 1)));
  const ownKey = must(keys[0], "a key");
  const stateOf = (key: PeerKey) => must(nodes[keys.findIndex((it) => equalBytes(it, key))], "a node");

  function resultsOf(key: PeerKey): PeerResults {
    const { roots = [], certified = {}, lastSigned } = stateOf(key);
    return new PeerResults({
      ownKey: key,
      reader: {
        outcome: (height) => {
          const root = roots[height - FIRST];
          return root === undefined ? undefined : { stateRoot: rootOf(root) };
        },
        finality: (height) => {
          const root = certified[height];
          return Promise.resolve(root === undefined ? undefined : certificateOf(height, root));
        },
      },
      contradictingFinality: () => undefined,
      lastSignedHeight: () => (lastSigned === undefined ? undefined : Height.of(lastSigned)),
      isValid: async () => true,
      request: async (peer, name, body) => {
        if (name !== LAST_SIGNED_REQUEST) return await resultsOf(peer).serve(body);
        return resultsOf(peer).serveLastSigned();
      },
    });
  }

  const validators = keys.map((key, at) => ({
    key,
    name: NAMES[at],
    isInSet: nodes[at]?.isOutsideSet !== true,
    health: { release: "1.0.0" },
  }));
  const report = {
    unfinalHeights: await resultsOf(ownKey).compare(keys, FIRST),
    lastSigned: await resultsOf(ownKey).lastSigned(keys),
    unfinalSince: Nanos.min,
    quorum: Math.floor((2 * validators.filter((it) => it.isInSet).length) / 3) + 1,
    isConsensusRunning: own.halted === undefined,
  };
  const status = { key: ownKey, finalHeight: FINAL_HEIGHT, halted: own.halted };
  const overview = { validators, status, time: Nanos.of((own.waitedSeconds ?? 0n) * SECOND) };

  const shell = new Shell("/srv/node", { uid: 1, gid: 1 }, {});
  // The check reads only these fields.
  return await checkSplit({ node: { report, overview }, shell } as unknown as Subject);
}

const commandsOf = (findings: readonly Finding[]) =>
  findings.flatMap((it) => ("fix" in it ? it.fix.commands : []));
const severityOf = (findings: readonly Finding[]) =>
  statusOf(findings.map((it) => ({ check: "split", ...it })));

/** The advice is to leave the node running, and has no command. */
function expectNoShutdown(findings: readonly Finding[]): void {
  expect(severityOf(findings)).toBe("warning");
  expect(commandsOf(findings)).toEqual([]);
  expect(findings[0]).toMatchObject({ fix: { advice: expect.stringContaining("Keep this node running") } });
}

describe("one validator cannot make the doctor order a shutdown", () => {
  const liar = reporting(B, B, B, B, B, B, B, B);
  const ahead = { roots: [A], certified: { [FIRST]: A } };

  test.for<readonly [string, readonly NodeState[], OwnState?]>([
    ["a block is in flight", [{}, reporting(A), {}, liar]],
    ["this node is one block behind", [{}, ahead, ahead, liar]],
    ["this node has executed the block", [reporting(A), {}, {}, liar]],
    ["this node's root is certified", [reporting(A), ahead, ahead, liar]],
    ["it lies about several heights", [reporting(A, A, A), reporting(A, A, A), {}, liar]],
    ["its second key waits to join", [reporting(A), {}, {}, liar, { ...liar, isOutsideSet: true }]],
    ["this node is not in the set", [{ roots: [A], isOutsideSet: true }, reporting(A), {}, liar, {}]],
    ["a second liar of seven helps it", [reporting(A), {}, {}, liar, reporting(C), {}, {}]],
    ["the set has only three validators", [reporting(A), {}, { isOutsideSet: true }, liar]],
    ["this node has lost its signer", [reporting(A), {}, {}, liar], { halted: "The signer is unreachable." }],
  ])(
    "N-538 attack: the doctor only warns, and names a validator that lies while %s",
    async ([, nodes, own]) => {
      const findings = await doctor(nodes, own);

      expectNoShutdown(findings);
      expect(findings[0]?.message).toContain("Dyn (04040404)");
    },
  );

  test("N-538 the warning blames no validator that has this node's root", async () => {
    const [warning] = await doctor([reporting(A), reporting(A), reporting(A), liar]);

    expect(warning?.message).toBe(
      "Dyn (04040404) reports another state root for height 11 than this node. That does not prove a split.",
    );
  });

  test("N-538 attack: a validator that reports the right root but withholds its vote causes no recovery", async () => {
    const findings = await doctor([reporting(A), reporting(A), {}, reporting(A)], { waitedSeconds: 60n });

    expectNoShutdown(findings);
    expect(findings[0]?.message).toContain("Cog (03030303)");
  });

  test("N-538 attack: a lie about an earlier height changes neither a split's height nor the choice of program", async () => {
    const earlyLiar = { roots: [C, B], certified: { [FIRST]: A } };
    const nodes = [reporting(A, A), reporting(A, A), reporting(A, B), earlyLiar];

    expect((await doctor(nodes))[0]?.message).toContain("height 12 differ. No root is certified");
  });
});

describe("a proven split", () => {
  test.for<readonly [string, readonly NodeState[], OwnState, string]>([
    ["two of four validators differ", [reporting(A), {}, reporting(B), reporting(C)], {}, "STATE_SPLIT"],
    [
      "three of seven validators differ",
      [reporting(A), {}, {}, {}, reporting(B), reporting(B), reporting(B)],
      {},
      "STATE_SPLIT",
    ],
    [
      "a certificate contradicts this node",
      [reporting(A), { roots: [B], certified: { [FIRST]: B } }, {}, {}],
      {},
      "SPLIT_CERTIFIED",
    ],
    [
      "this node has halted, and nobody responds",
      [reporting(A), {}, {}, {}],
      { halted: divergedAt(11) },
      "STATE_SPLIT",
    ],
  ])("N-538 the doctor orders a rollback if %s", async ([, nodes, own, code]) => {
    const findings = await doctor(nodes, own);

    expect(findings[0]).toMatchObject({ status: "critical", code });
    expect(commandsOf(findings)).toContainEqual(expect.stringContaining("node rollback"));
  });

  test("N-538 a halted node whose root is certified keeps its program, even if a later height has the certificate", async () => {
    const certifying = { roots: [A, A], certified: { [FIRST + 1]: A } };
    const nodes = [reporting(A, A), certifying, reporting(B, B), reporting(B, B)];

    expect((await doctor(nodes, { halted: divergedAt(11) }))[0]).toMatchObject({
      code: "SPLIT_CERTIFIED",
      fix: { advice: expect.stringContaining("Keep this node's program"), commands: [] },
    });
  });

  test("N-538 the doctor shows each side's programs, and how many heights it signed rather than executed", async () => {
    const findings = await doctor([
      { roots: [A, A, A, A], lastSigned: 11 },
      { roots: [A, A, A, A], lastSigned: 10 },
      { roots: [B, B, B, B], lastSigned: 14 },
      { roots: [B, B, B, B] },
      {},
    ]);

    expect(findings.map((it) => it.message)).toEqual([
      "The state roots of height 11 differ. No root is certified. This node's last final height is 10.",
      "Root aaaaaaaa: Acme (01010101) runs 1.0.0, and signed 1 height; Bolt (02020202) runs 1.0.0, and signed 0 heights.",
      "Root bbbbbbbb: Cog (03030303) runs 1.0.0, and signed 4 heights; Dyn (04040404) runs 1.0.0, and does not report what it signed.",
      "No root reported: Echo (05050505) runs 1.0.0.",
    ]);
    expect(findings[0]).toMatchObject({
      fix: { advice: expect.stringContaining("that 2 validators have signed for 4 heights") },
    });
  });
});

test("N-538 equal roots are reported only if the validators have waited long for their certificate", async () => {
  const all = [reporting(A), reporting(A), reporting(A), reporting(A)];
  const long = { waitedSeconds: 60n };

  expect(await doctor(all, long)).toMatchObject([{ status: "critical", code: "RESULT_NOT_FINAL" }]);

  expect(severityOf(await doctor(all, { waitedSeconds: 1n }))).toBe("ok");
  expect(severityOf(await doctor(all.with(1, { roots: [A], certified: { [FIRST]: A } }), long))).toBe("ok");
  expect(severityOf(await doctor([reporting(A), reporting(A), {}, {}], long))).toBe("ok");
});
