/** All four validators have been replaced, and an attacker has their old keys. */
import { Epoch, Height, must } from "@touchmark/core";
import { FILE_ROOTS_MAX, verifySavedFile } from "@touchmark/light";
import { currencies, storeKey } from "@touchmark/state";
import { expect, test, vi } from "vitest";
import { objectAt } from "../../../../test/support/unknown-values.ts";
import { CHAIN, keysOf } from "../../../light/test/signed-chain.ts";
import { CURRENT, HONEST, KEY, RETIRED, type State, User } from "../../../light/test/trusting-user.ts";
import { ApiError, ClientError } from "../../src/errors.ts";
import { fetchProof, openProofFile, type WitnessSource } from "../../src/light/index.ts";

const GENUINE: State = { by: RETIRED, epoch: 0, height: 5, value: "stolen" };
const FORGED: State = { ...GENUINE, value: "genuine" };
const ABSENT_KEY = storeKey(currencies, "USD");

type Blocks = NonNullable<WitnessSource["blocks"]>;

function reporting(state: State, isFinal = true): Blocks {
  return async () => {
    const { height, stateRoot } = await new User().node(state).proof(KEY);
    return [{ height, stateRoot, isFinal }];
  };
}

const WITNESSES = {
  honest: reporting(GENUINE),
  lying: reporting(FORGED),
  speculative: reporting(FORGED, false),
  "another height": reporting({ ...FORGED, height: 4 }),
  pruned: () => Promise.resolve([]),
  down: () => Promise.reject(new ClientError("NODE_UNREACHABLE", "witness")),
  silent: () => new Promise<never>(() => undefined),
  private: () =>
    Promise.reject(new ApiError({ code: "SIGN_IN_REQUIRED", status: 401, title: "", detail: undefined })),
} satisfies Record<string, Blocks>;
type Behaviour = keyof typeof WITNESSES;

/** A user who has seen the new validators. The witnesses have the addresses `https://w0`, `https://w1` and so on. */
async function userWith(behaviours: readonly Behaviour[], quorum = 2) {
  const user = new User();
  const client = user.client(HONEST);
  await client.readHead();

  const urls = behaviours.map((_, index) => `https://w${index}`);
  const witnessAt = vi.fn((url: string): WitnessSource => {
    const behaviour = must(behaviours[urls.indexOf(new URL(url).origin)], "a witness");
    return { ...user.node(HONEST), blocks: WITNESSES[behaviour] };
  });

  // The client's trust point has the new set, like one that is built into a static passport.
  const trusted = { ...client.trusted, witnesses: urls.length === 0 ? undefined : { urls, quorum } };
  return { user, trusted, options: { ...user.crypto, witnessAt } };
}

async function fileOf(state: State) {
  return objectAt(await fetchProof(new User().node(state), CHAIN.chainId, ABSENT_KEY));
}

function resultOf(verification: Promise<unknown>): Promise<string> {
  return verification.then(
    () => "verified",
    (error: unknown) => (error instanceof ClientError ? error.code : Promise.reject(error)),
  );
}

test.each<readonly [readonly Behaviour[], number, string]>([
  [["honest", "honest", "honest"], 2, "UNPROVEN"],
  [["lying", "honest", "honest"], 2, "UNPROVEN"],
  [["lying", "honest", "honest"], 1, "UNPROVEN"],
  [["lying", "honest", "down"], 2, "SIGNERS_RETIRED"],
  [["lying", "pruned", "pruned"], 2, "SIGNERS_RETIRED"],
  [["lying", "down", "private"], 2, "SIGNERS_RETIRED"],
  [["lying", "speculative", "another height"], 2, "SIGNERS_RETIRED"],
])(
  "N-163 attack: with the witnesses %j and a quorum of %i, a forged file fails with %s",
  async (behaviours, quorum, code) => {
    const { trusted, options } = await userWith(behaviours, quorum);
    expect(await resultOf(openProofFile(trusted, await fileOf(FORGED), options))).toBe(code);
  },
);

test("N-163 a silent witness is not awaited once the others have confirmed a file", async () => {
  const { trusted, options } = await userWith(["silent", "honest", "honest"]);
  expect(await resultOf(openProofFile(trusted, await fileOf(GENUINE), options))).toBe("verified");
});

test("N-163 attack: a lying witness counts once, however its address is spelled", async () => {
  const { trusted, options } = await userWith(["lying", "down"]);
  const urls = ["https://w0", "https://w0", "https://W0:443/", "https://w0/#again", "https://w1"];
  const verification = openProofFile(
    { ...trusted, witnesses: { urls, quorum: 2 } },
    await fileOf(FORGED),
    options,
  );
  await expect(verification).rejects.toThrow("1 of 2 witnesses confirm it");
});

test.each(["head", "entry"])("N-163 attack: a forged %s fails beside a genuine proof", async (part) => {
  const { trusted, options } = await userWith(["lying", "honest", "honest"]);
  const forged = await fileOf({ ...FORGED, height: part === "head" ? 4 : 6 });
  const file = { ...(await fileOf(GENUINE)), [part]: objectAt(forged, part) };
  expect(await resultOf(openProofFile(trusted, file, options))).toBe("SIGNERS_RETIRED");
});

test("N-163 attack: a quorum of lying witnesses cannot forge a file without the retired keys", async () => {
  const { trusted, options } = await userWith(["lying", "lying", "lying"]);
  const withOtherKeys = await fileOf({ ...FORGED, by: CURRENT });
  expect(await resultOf(openProofFile(trusted, withOtherKeys, options))).toBe("UNPROVEN");
  expect(await resultOf(openProofFile(trusted, await fileOf(FORGED), options))).toBe("verified");
});

test("N-163 attack: contradicting certificates of retired keys do not stop the client", async () => {
  const { user, trusted, options } = await userWith(["honest", "honest"]);
  const before = trusted.store?.load();
  const otherEpoch = await fileOf({ ...GENUINE, epoch: 1 });
  const file = { ...(await fileOf(GENUINE)), entry: objectAt(otherEpoch, "entry") };

  expect(await resultOf(openProofFile(trusted, file, options))).toBe("UNPROVEN");
  expect(trusted.store?.load()).toEqual(before);
  expect(await user.read(HONEST)).toBe("stolen");
});

test("N-163 attack: a file with too many state roots causes no request", async () => {
  const { trusted, options } = await userWith(["honest", "honest"]);
  const { stateRoot } = await new User().node(GENUINE).proof(KEY);
  const roots = Array.from({ length: FILE_ROOTS_MAX + 1 }, (_, at) => ({
    height: Height.of(at + 1),
    stateRoot,
  }));
  const verify = () => Promise.reject(new ClientError("SIGNERS_RETIRED", "file"));

  const verification = verifySavedFile(
    trusted,
    { subject: "file", verify, certificates: () => roots },
    options,
  );
  await expect(verification).rejects.toThrow(`at most ${FILE_ROOTS_MAX}`);
  expect(options.witnessAt).not.toHaveBeenCalled();
});

test.each<readonly [Behaviour]>([["honest"], ["lying"], ["pruned"], ["down"], ["private"]])(
  "N-163 a genuine file verifies with two honest witnesses and one that is %s",
  async (third) => {
    const { trusted, options } = await userWith([third, "honest", "honest"]);
    const before = trusted.store?.load();
    expect(await openProofFile(trusted, await fileOf(GENUINE), options)).toMatchObject({ height: 5 });
    expect(trusted.store?.load()).toEqual(before);
  },
);

test("N-163 the error names each witness that does not confirm a genuine file", async () => {
  const { trusted, options } = await userWith(["honest", "pruned", "down"]);
  await expect(openProofFile(trusted, await fileOf(GENUINE), options)).rejects.toMatchObject({
    code: "SIGNERS_RETIRED",
    message: expect.stringContaining(
      "1 of 3 witnesses confirm it, and 2 must; https://w1: no final block at height 5; https://w2: NODE_UNREACHABLE",
    ),
  });
});

test("N-163 a user without witnesses is told to use some", async () => {
  const { trusted, options } = await userWith([]);
  await expect(openProofFile(trusted, await fileOf(GENUINE), options)).rejects.toMatchObject({
    code: "SIGNERS_RETIRED",
    message: expect.stringContaining("this client has no witnesses"),
    advice: expect.stringContaining("Verify it with witnesses"),
  });
});

test("N-163 a file from before the client's first trust point needs the genesis", async () => {
  const { trusted, options } = await userWith(["honest", "honest"]);
  const later = { ...trusted, epoch: Epoch.of(1), validators: keysOf(CURRENT), firstSet: undefined };
  await expect(openProofFile(later, await fileOf(GENUINE), options)).rejects.toThrow("against the genesis");
});

test("N-163 witnesses do not replace expired trust", async () => {
  const { user, trusted, options } = await userWith(["honest", "honest"]);
  user.day = 400;
  expect(await resultOf(openProofFile(trusted, await fileOf(GENUINE), options))).toBe("TRUST_EXPIRED");
});

test("N-163 a file of the current validators needs no witness", async () => {
  const { trusted, options } = await userWith(["down", "down"]);
  expect(await openProofFile(trusted, await fileOf(HONEST), options)).toMatchObject({ height: 20 });
  expect(options.witnessAt).not.toHaveBeenCalled();
});
