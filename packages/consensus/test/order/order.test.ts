import { bytesToHex, concatBytes, isRejection, Prng } from "@touchmark/core";
import { MEDIAN_TIMESTAMP, ORDER_AFTER_EXPIRY, TIME_BEFORE_TIMER } from "@touchmark/simulator";
import { expect, test } from "vitest";
import { hasher, hashName, txidOf } from "./fixtures.ts";
import { allLanes, HandChain, type LaneUpdate } from "./hand-chain.ts";

test("O-1 the consensus timestamp is the (f + 1)-th smallest, for 1 to 31 lanes", () => {
  const prng = new Prng(1);
  for (let n = 1; n <= 31; n++) {
    const f = Math.floor((n - 1) / 3);
    const chain = new HandChain(n);
    chain.addBody("A", 900n);
    const timestamps = prng.shuffle(Array.from({ length: n }, (_, i) => BigInt(10 * (i + 1))));
    const point = chain.deliver(allLanes(n, 500n, (lane) => [["A", timestamps[lane] ?? 0n]]));
    expect(chain.block(point)).toEqual([`A@${10 * (f + 1)}`]);
  }
});

test("O-1 a transaction sighted by only f lanes is never ordered", () => {
  for (let n = 2; n <= 31; n++) {
    const f = Math.floor((n - 1) / 3);
    const chain = new HandChain(n);
    chain.addBody("A", 900n);
    const some = chain.deliver(allLanes(n, 100n, (lane) => (lane < f ? [["A", 10n]] : [])));
    expect(chain.block(some)).toEqual([]);
    const none = chain.deliver(allLanes(n, 400n));
    expect(none.transactions).toHaveLength(0);
    const enough = chain.deliver(allLanes(n, 500n, (lane) => (lane === f ? [["A", 450n]] : [])));
    expect(chain.block(enough)).toEqual(["A@450"]);
  }
});

test("O-1 if a lane sights a transaction twice, the smaller timestamp counts until it is ignored", () => {
  const run = (horizon: bigint): readonly string[] => {
    const chain = new HandChain(4, { ttl: 100n });
    chain.addBody("A", 155n);
    const { "lane 1": _, ...others } = allLanes(4, 60n, (lane) =>
      lane === 0
        ? [
            ["A", 10n],
            ["A", 60n],
          ]
        : [],
    ).lanes;
    chain.deliver({ lanes: others });
    const { "lane 1": __, ...quiet } = allLanes(4, horizon).lanes;
    chain.deliver({ lanes: quiet });
    return chain.block(chain.deliver(allLanes(4, 150n, (lane) => (lane === 1 ? [["A", 40n]] : []))));
  };
  // c is max(10, 40), then max(60, 40). Only the latter satisfies validUntil ≤ c + TTL.
  expect(run(109n)).toEqual([]);
  expect(run(110n)).toEqual(["A@111"]);
});

test("O-1 with the MEDIAN_TIMESTAMP fault, one Byzantine lane can order a transaction by itself", () => {
  const cut = allLanes(4, 100n, (lane) => (lane === 0 ? [["A", 5n]] : [["B", 50n]]));
  const fair = new HandChain(4);
  const faulty = new HandChain(4, { rules: MEDIAN_TIMESTAMP });
  for (const chain of [fair, faulty]) for (const name of ["A", "B"]) chain.addBody(name, 500n);
  expect(fair.block(fair.deliver(cut))).toEqual(["B@50"]);
  expect(faulty.block(faulty.deliver(cut))).toEqual(["A@5", "B@50"]);
});

test("O-2 both ends of c ≤ validUntil ≤ c + TTL are inclusive", () => {
  const cases = [
    { validUntil: 50n, block: ["A@50"] },
    { validUntil: 49n, block: [] },
    { validUntil: 150n, block: ["A@50"] },
    { validUntil: 151n, block: [] },
  ];
  for (const { validUntil, block } of cases) {
    const chain = new HandChain(1, { ttl: 100n });
    chain.addBody("A", validUntil);
    expect(chain.block(chain.deliver(allLanes(1, 60n, () => [["A", 50n]])))).toEqual(block);
  }
});

test("O-2 a late transaction is ordered only while the parent's horizon is below its validUntil", () => {
  for (const [validUntil, block] of [
    [41n, ["A@41"]],
    [40n, []],
  ] as const) {
    const chain = new HandChain(4);
    chain.addBody("A", validUntil);
    chain.deliver(allLanes(4, 40n, (lane) => (lane === 0 ? [["A", 10n]] : [])));
    const late = { "lane 3": { head: 50n, sees: [["A", 41n]] as const } };
    const point = chain.deliver({ lanes: { ...allLanes(3, 60n).lanes, ...late } });
    // c = 41, from lane 3's late sighting.
    expect(chain.block(point)).toEqual(block);
    expect(chain.deliver(allLanes(4, 70n)).transactions).toHaveLength(0);
  }
});

test("O-2 timestamps up to the parent's T − TTL are ignored", () => {
  for (const [timestamp, block] of [
    [51n, ["A@151"]],
    [50n, []],
  ] as const) {
    const chain = new HandChain(4, { ttl: 100n });
    chain.addBody("A", 151n);
    // Lane 0 falls behind, so its sighting is covered late.
    const { "lane 0": _, ...others } = allLanes(4, 150n).lanes;
    chain.deliver({ lanes: others });
    const point = chain.deliver({
      lanes: {
        ...allLanes(4, 160n, (lane) => (lane === 1 ? [["A", 151n]] : [])).lanes,
        "lane 0": { head: 160n, sees: [["A", timestamp]] },
      },
    });
    expect(point.liveBefore).toEqual([block.length, 1, 0, 0]);
    expect(chain.block(point)).toEqual(block);
  }
});

test("O-2 no timestamp is ignored shortly after genesis", () => {
  const chain = new HandChain(1, { ttl: 100n });
  chain.addBody("A", 1n);
  expect(chain.block(chain.deliver(allLanes(1, 1n, () => [["A", 1n]])))).toEqual(["A@1"]);
});

test("O-2, trace (c): a transaction sighted again by f lanes and one late correct lane is ordered only once", () => {
  const chain = new HandChain(4);
  chain.addBody("A", 90n);
  const { "lane 3": _, ...others } = allLanes(4, 60n, (lane) =>
    lane < 2 ? [["A", 50n + BigInt(lane)]] : [],
  ).lanes;
  const first = chain.deliver({ lanes: others });
  // Lane 3 reports a timely sighting late, and lane 0 sights the transaction again.
  const again = chain.deliver(
    allLanes(4, 95n, (lane) => {
      if (lane === 3) return [["A", 55n]];
      return lane === 0 ? [["A", 61n]] : [];
    }),
  );
  const later = chain.deliver(allLanes(4, 120n, (lane) => (lane < 2 ? [["A", 96n]] : [])));
  expect([first, again, later].map((point) => chain.block(point))).toEqual([["A@51"], [], []]);
  expect([again.liveBefore, later.liveBefore]).toEqual([
    [0, 0, 0, 0],
    [0, 0, 0, 0],
  ]);
});

test("O-2 with the ORDER_AFTER_EXPIRY fault, an expired transaction is ordered", () => {
  const run = (chain: HandChain): readonly string[] => {
    chain.addBody("A", 35n);
    const sees = (lane: number) => (lane === 0 ? ([["A", 10n]] as const) : []);
    chain.deliver({ lanes: allLanes(3, 40n, sees).lanes });
    const late = chain.deliver(allLanes(4, 60n, (lane) => (lane === 3 ? [["A", 30n]] : [])));
    return chain.block(late);
  };
  expect(run(new HandChain(4))).toEqual([]);
  expect(run(new HandChain(4, { rules: ORDER_AFTER_EXPIRY }))).toEqual(["A@41!"]);
});

test("O-2 an ordered transaction is remembered exactly until T ≥ validUntil + TTL", () => {
  for (const [horizon, live] of [
    [189n, 0],
    [190n, 1],
  ] as const) {
    const chain = new HandChain(1, { ttl: 100n });
    chain.addBody("A", 90n);
    chain.deliver(allLanes(1, 60n, () => [["A", 50n]]));
    chain.deliver(allLanes(1, horizon));
    expect(chain.exportState().remembered).toHaveLength(live === 0 ? 1 : 0);
    const point = chain.extend(
      chain.engine.settled,
      allLanes(1, 200n, () => [["A", 195n]]),
    );
    expect(point.liveBefore).toEqual([live]);
    expect(point.transactions).toHaveLength(0);
  }
});

test("O-3 ties are broken by later timestamps, with missing ones last, then by the salted hash", () => {
  const chain = new HandChain(4);
  for (const name of ["A", "B", "C", "D", "E"]) chain.addBody(name, 500n);
  const point = chain.deliver({
    lanes: {
      "lane 0": {
        head: 90n,
        sees: [
          ["A", 10n],
          ["B", 11n],
          ["C", 12n],
          ["D", 13n],
          ["E", 14n],
        ],
      },
      "lane 1": {
        head: 90n,
        sees: [
          ["A", 50n],
          ["B", 60n],
          ["C", 70n],
        ],
      },
      "lane 2": {
        head: 90n,
        sees: [
          ["B", 50n],
          ["A", 60n],
          ["D", 70n],
        ],
      },
      "lane 3": {
        head: 90n,
        sees: [
          ["C", 50n],
          ["A", 59n],
          ["D", 60n],
          ["E", 70n],
        ],
      },
    },
  });
  // c is 50 for A, B and C, 60 for D and 70 for E. The next timestamps are A 59, B 60 and C 70.
  expect(chain.block(point)).toEqual(["A@50", "B@51", "C@52", "D@60", "E@70"]);

  const tied = new HandChain(4);
  const names = ["A", "B", "C", "D"];
  for (const name of names) tied.addBody(name, 500n);
  // Each lane rotates the order, so all transactions have the same four timestamps.
  const both = tied.deliver(
    allLanes(4, 90n, (lane) =>
      names.map((_, turn) => [names[(turn + lane) % 4] ?? "", BigInt(10 * (turn + 1))] as const),
    ),
  );
  const salted = (name: string): string =>
    bytesToHex(hasher.sha256(concatBytes(hashName("genesis"), txidOf(tied.txid(name)))));
  const expected = names.toSorted((a, b) => (salted(a) < salted(b) ? -1 : 1));
  expect(tied.block(both)).toEqual(expected.map((name, i) => `${name}@${20 + i}`));
});

test("O-4 transaction times strictly increase across blocks", () => {
  const chain = new HandChain(4);
  for (const name of ["A", "B", "C"]) chain.addBody(name, 500n);
  const all = (name: string, timestamp: bigint) => [[name, timestamp]] as const;
  const one = chain.deliver(allLanes(4, 40n, (lane) => (lane < 2 ? [["A", 40n]] : [["B", 40n]])));
  expect(chain.block(one).map((it) => it.slice(1))).toEqual(["@40", "@41"]);
  expect([one.horizon, one.lastTime, one.timersUntil]).toEqual([40n, 41n, 41n]);
  const two = chain.deliver(allLanes(4, 41n, () => all("C", 41n)));
  expect(chain.block(two)).toEqual(["C@42"]);
  const three = chain.deliver(allLanes(4, 60n));
  expect([three.lastTime, three.timersUntil]).toEqual([42n, 60n]);
});

test("O-4, trace (d): a late transaction's time is after the timers that have already run", () => {
  const run = (chain: HandChain): readonly string[] => {
    chain.addBody("A", 900n);
    const first = chain.deliver({
      lanes: { ...allLanes(3, 380n, (lane) => (lane === 0 ? [["A", 330n]] : [])).lanes },
    });
    expect(first.timersUntil).toBe(380n);
    const late = chain.deliver({
      lanes: { ...allLanes(3, 400n).lanes, "lane 3": { head: 400n, sees: [["A", 331n]] } },
    });
    return chain.block(late);
  };
  expect(run(new HandChain(4))).toEqual(["A@381"]);
  expect(run(new HandChain(4, { rules: TIME_BEFORE_TIMER }))).toEqual(["A@331"]);
});

test("O-4 a transaction whose time is after its validUntil is included as expired", () => {
  const chain = new HandChain(1, { transactions: 10 });
  chain.addBody("A", 50n);
  chain.addBody("B", 50n);
  const point = chain.deliver({
    lanes: {
      "lane 0": {
        head: 60n,
        sees: [
          ["A", 49n],
          ["B", 50n],
        ],
      },
    },
  });
  expect(chain.block(point)).toEqual(["A@49", "B@50"]);
  const late = new HandChain(4);
  for (const name of ["A", "B"]) late.addBody(name, 41n);
  late.deliver(allLanes(3, 40n));
  const both = late.deliver(allLanes(4, 50n, (lane) => (lane < 2 ? [["A", 41n]] : [["B", 41n]])));
  expect(late.block(both).map((it) => it.slice(1))).toEqual(["@41", "@42!"]);
});

test("C-2 the horizon is the (f + 1)-th smallest head, so f slow lanes cannot hold it back", () => {
  for (let n = 1; n <= 31; n++) {
    const f = Math.floor((n - 1) / 3);
    const chain = new HandChain(n);
    const heads = allLanes(n, 0n).lanes;
    const lanes = Object.fromEntries(Object.keys(heads).map((name, i) => [name, { head: BigInt(100 + i) }]));
    expect(chain.deliver({ lanes }).horizon).toBe(BigInt(100 + f));
  }
});

test("C-1 a cut that advances neither the horizon nor any lane is rejected", () => {
  const chain = new HandChain(4);
  chain.deliver(allLanes(4, 50n));
  const same = chain.tryExtend(chain.engine.settled, { lanes: {} });
  expect(isRejection(same) && same.code).toBe("HORIZON_NOT_LATER");
});

test("C-2 while too few lanes pass the parent's horizon, cuts advance lanes and order nothing", () => {
  const chain = new HandChain(4);
  chain.addBody("A", 500n);
  chain.deliver(allLanes(4, 50n));
  const seen: LaneUpdate = { head: 90n, sees: [["A", 60n]] };
  const behind = chain.deliver({ lanes: { "lane 0": seen, "lane 1": seen } });
  expect(behind).toMatchObject({ horizon: 50n, full: false, transactions: [], timersUntil: 50n });
  const caughtUp = chain.deliver({ lanes: { "lane 2": { head: 91n } } });
  expect(caughtUp.horizon).toBe(90n);
  expect(caughtUp.transactions).toHaveLength(1);
});

test("C-2 if the due transactions do not fit, the horizon stops just below the first that overflows", () => {
  const chain = new HandChain(1, { transactions: 2 });
  for (const name of ["A", "B", "C"]) chain.addBody(name, 500n);
  const one = chain.deliver({
    lanes: {
      "lane 0": {
        head: 90n,
        sees: [
          ["A", 10n],
          ["B", 20n],
          ["C", 30n],
        ],
      },
    },
  });
  expect([one.horizon, one.full, one.stillDue, chain.block(one)]).toEqual([29n, true, 0, ["A@10", "B@20"]]);
  expect([one.liveBefore, one.liveAfter]).toEqual([[3], [1]]);
  const two = chain.deliver({ lanes: {} });
  expect([two.horizon, two.full, chain.block(two)]).toEqual([90n, false, ["C@30"]]);
});

test("C-2 the byte limit lowers the horizon like the transaction limit", () => {
  const chain = new HandChain(1, { bytes: 10 });
  for (const [name, bytes] of [
    ["A", 6],
    ["B", 4],
    ["C", 1],
  ] as const)
    chain.addBody(name, 500n, bytes);
  const point = chain.deliver({
    lanes: {
      "lane 0": {
        head: 90n,
        sees: [
          ["A", 10n],
          ["B", 20n],
          ["C", 30n],
        ],
      },
    },
  });
  expect([point.horizon, point.full, chain.block(point)]).toEqual([29n, true, ["A@10", "B@20"]]);
});

test("C-2 transactions with the same consensus timestamp are included or deferred together", () => {
  const chain = new HandChain(4, { transactions: 3 });
  for (const name of ["A", "B", "C", "D"]) chain.addBody(name, 500n);
  const point = chain.deliver({
    lanes: {
      "lane 0": {
        head: 90n,
        sees: [
          ["A", 10n],
          ["B", 20n],
          ["C", 30n],
          ["D", 31n],
        ],
      },
      "lane 1": {
        head: 90n,
        sees: [
          ["A", 11n],
          ["B", 21n],
        ],
      },
      "lane 2": { head: 90n, sees: [["C", 40n]] },
      "lane 3": { head: 90n, sees: [["D", 40n]] },
    },
  });
  // c is 11 for A, 21 for B and 40 for C and D. Four do not fit, so T stops below 40.
  expect([point.horizon, point.full, chain.block(point)]).toEqual([39n, true, ["A@11", "B@21"]]);
});

test("C-2 a tie larger than a block gives an empty full block, and is then split in O-3 order", () => {
  const chain = new HandChain(2, { transactions: 1 });
  for (const name of ["A", "B"]) chain.addBody(name, 500n);
  const one = chain.deliver({
    lanes: {
      "lane 0": { head: 90n, sees: [["A", 40n]] },
      "lane 1": {
        head: 90n,
        sees: [
          ["B", 40n],
          ["A", 41n],
        ],
      },
    },
  });
  expect([one.horizon, one.full, one.transactions.length]).toEqual([39n, true, 0]);
  const two = chain.deliver({ lanes: {} });
  // A has a second timestamp and B does not.
  expect([two.horizon, two.full, two.stillDue, chain.block(two)]).toEqual([40n, true, 1, ["A@40"]]);
  const three = chain.deliver({ lanes: {} });
  expect([three.horizon, three.full, chain.block(three)]).toEqual([90n, false, ["B@41"]]);
});

test("C-2, trace (g): a slow lane's backlog below the parent's horizon is ordered over several blocks", () => {
  const chain = new HandChain(4, { transactions: 2 });
  const names = ["A", "B", "C", "D", "E"];
  for (const name of names) chain.addBody(name, 900n);
  const sees = (from: bigint) => names.map((name, i) => [name, from + BigInt(i)] as const);
  chain.deliver({ lanes: { ...allLanes(3, 500n).lanes, "lane 0": { head: 500n, sees: sees(10n) } } });
  let point = chain.deliver({
    lanes: { ...allLanes(3, 600n).lanes, "lane 3": { head: 600n, sees: sees(20n) } },
  });
  expect([point.horizon, point.full, point.stillDue, chain.block(point)]).toEqual([
    501n,
    true,
    3,
    ["A@501", "B@502"],
  ]);
  point = chain.deliver({ lanes: {} });
  expect([point.horizon, point.full, point.stillDue, chain.block(point)]).toEqual([
    502n,
    true,
    1,
    ["C@503", "D@504"],
  ]);
  point = chain.deliver({ lanes: {} });
  expect([point.horizon, point.full, point.stillDue, chain.block(point)]).toEqual([
    600n,
    false,
    0,
    ["E@505"],
  ]);
});

test("V-1 only bodies within the chosen horizon are required", () => {
  const chain = new HandChain(1, { transactions: 2 });
  const cut = {
    lanes: {
      "lane 0": {
        head: 90n,
        sees: [
          ["A", 10n],
          ["B", 20n],
          ["C", 30n],
          ["D", 40n],
        ] as const,
      },
    },
  };
  const missingNames = (): readonly string[] => {
    const extension = chain.tryExtend(chain.engine.settled, cut);
    return "missing" in extension ? extension.missing.map(({ txid }) => chain.nameOf(txid)) : [];
  };
  expect(missingNames()).toEqual(["A", "B", "C", "D"]);
  chain.addBody("A", 900n);
  chain.addBody("B", 900n);
  expect(missingNames()).toEqual(["C", "D"]);
  chain.addBody("C", 900n);
  // With three transactions due, the horizon is below D regardless of its body.
  expect(missingNames()).toEqual([]);
  expect(chain.block(chain.deliver(cut))).toEqual(["A@10", "B@20"]);
});

test("V-1 a cut with missing bodies leaks no references", () => {
  const chain = new HandChain(1);
  const before = chain.refCountOf("A");
  const extension = chain.tryExtend(
    chain.engine.settled,
    allLanes(1, 50n, () => [["A", 10n]]),
  );
  expect("missing" in extension).toBe(true);
  // The batch itself holds one reference.
  expect(chain.refCountOf("A")).toBe(before + 1);
});
