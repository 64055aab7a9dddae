/** N-317: scratch-off codes, and the market for which a unit is intended. */

import { ClientError, type FieldsOf, InputError, op, TransactionError } from "@touchmark/client";
import { keyFromSeed, signerOf } from "@touchmark/client/keys";
import { type AuthenticityReason, verifyAuthenticity } from "@touchmark/client/light";
import { formatTimestamp, shortId } from "@touchmark/client/text";
import { equalBytes, type Id, idToText, type Nanos, utf8ToBytes } from "@touchmark/core";
import {
  type ChainHasher,
  CODE_NONCE_BYTES,
  chainDigest,
  codeUseDigest,
  isIdentifiedBySeal,
  publicUnits,
  scratchCodes,
  sealSlots,
  units,
} from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { selectedUnits, unitFields, unitsFields, wherePrivate } from "../../fields/units.ts";
import { requireActingAs } from "../../records/checks.ts";
import { namedUnits } from "../../records/production-names.ts";
import { batchesOf } from "../../runtime/batches.ts";
import type { TaskClient } from "../../runtime/client.ts";
import type { Run } from "../../runtime/run.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { isSealable } from "./seal-fields.ts";

/** Crockford's base 32, which has no letters that look like digits. */
const ALPHABET = "0123456789ABCDEFGHJKMNPQRSTVWXYZ";
/** 100 bits. The public key is on the ledger, so a code must withstand offline guessing. */
const CODE_CHARACTERS = 20;

function randomBytes(length: number): Uint8Array {
  return crypto.getRandomValues(new Uint8Array(length));
}

function codeText(secret: Uint8Array): string {
  const characters = Array.from(secret, (byte) => ALPHABET.charAt(byte % ALPHABET.length));
  return characters.join("").replace(/(.{5})(?=.)/g, "$1-");
}

/** Removes separators, and replaces letters that were typed for digits. */
function plainCode(code: string): string {
  return code.toUpperCase().replace(/[\s-]/g, "").replace(/O/g, "0").replace(/[IL]/g, "1");
}

/** The unit is part of the key, so that one guess cannot be tried against every code at once. */
function signerOfCode(chain: ChainHasher, unit: Id<"unit">, code: string) {
  const seed = chainDigest(
    chain,
    "scratch-code",
    utf8ToBytes(`${idToText("unit", unit)} ${plainCode(code)}`),
  );
  return signerOf(keyFromSeed(seed));
}

export interface IssuedCode {
  readonly unit: Id<"unit">;
  readonly serial: string;
  readonly code: string;
}

const UNSOLD_UNITS = unitsFields({
  where: wherePrivate((it, viewer) => viewer.isMe(it.maker) && isSealable(it, viewer)),
});

/** The client's store keeps the codes until the task has reported them. */
export const createCodes = task({
  name: "unit.code.create",
  localReason: "secret",
  operations: ["code.register"],
  audience: ["maker"],
  title: "Issue codes",
  summary: "Create a scratch-off code for each of your unsold units",
  details:
    "The codes are shown once. Print each one under a scratch-off layer, and then delete them. A code cannot be used while its unit has a seal.",
  examples: ["WHEEL-HUB-1 --as mia"],
  input: UNSOLD_UNITS,
  async execute(client, input, run) {
    const ids = await selectedUnits(client, input, run);
    const issued: IssuedCode[] = [];
    for (const unit of ids) {
      const secret = await run.remember(idToText("unit", unit), () => randomBytes(CODE_CHARACTERS));
      issued.push({ unit, code: codeText(secret), serial: (await client.require(namedUnits, unit)).serial });
    }
    // A refusal of a later batch would withhold the codes that earlier batches registered.
    if (!(await run.isSigned("codes 0"))) for (const unit of ids) await requireCodable(client, unit);
    for (const [at, batch] of batchesOf(issued).entries()) {
      await run.submit(`codes ${at}`, () =>
        batch.map(({ unit, code }) =>
          op("code.register", { unit, key: signerOfCode(client.light.chain, unit, code).publicKey }),
        ),
      );
    }
    return issued;
  },
  report: "Registered the codes.",
});

async function requireCodable(client: TaskClient, id: Id<"unit">): Promise<void> {
  const [{ serial, maker, owner, custodian }, code] = await Promise.all([
    client.require(units, id),
    client.get(scratchCodes, id),
  ]);
  await requireActingAs(client, [maker], `issue a code for ${serial}`);
  if (code !== undefined) {
    throw new InputError(`${serial} already has a code`, "A unit can only ever have one.", "DUPLICATE");
  }
  if (![owner, custodian].every((it) => it !== undefined && equalBytes(it, maker))) {
    throw new InputError(
      `${serial} has left its maker`,
      "Issue codes before selling or installing units.",
      "WRONG_STATUS",
    );
  }
}

export interface CodeInput extends Pick<IssuedCode, "unit" | "code"> {
  /** Where the code is checked, such as DE. The maker sees it in its diversion report. */
  readonly country?: string | undefined;
}

interface CodeUse {
  readonly result: "first use" | "already used" | "wrong code" | "scan the seal";
  /** Undefined for a wrong code, and for a code that a seal has made unusable. */
  readonly firstUsedAt: Nanos | undefined;
}

/** The item is genuine if this check was the code's first use and there are no warnings. */
export interface CodeCheck extends CodeUse {
  readonly unit: Id<"unit">;
  /** The unit's other problems, such as a recall. The code takes the place of a seal, so a missing seal is none. */
  readonly warnings: readonly AuthenticityReason[];
}

/** Signs a use of the code. It needs no account, and any participant can relay the result with `code.use`. */
export function signCodeUse(chain: ChainHasher, input: CodeInput, nonce: Uint8Array): FieldsOf<"code.use"> {
  const use = { unit: input.unit, nonce, country: input.country?.toUpperCase() };
  const signature = signerOfCode(chain, input.unit, input.code).sign(codeUseDigest(chain, use));
  return { ...use, signature };
}

export const checkCode = task({
  name: "unit.code.check",
  localReason: "secret",
  operations: ["code.use"],
  audience: ["participant"],
  title: "Check a scratch-off code",
  summary: "Check a scratch-off code, and record its first use",
  details:
    "Your key relays the use. The item is genuine only if this is the first use, and the unit has no warning. If the unit has a seal, scan that instead.",
  examples: ["WHEEL-HUB-1 7K2MQ-9XW4T-B0HZC-5RD8N --as cy"],
  input: {
    ...unitFields(),
    code: field
      .parsed<string>("Code", "The code under the scratch-off layer", {
        parse: (it) => it,
        identify: plainCode,
      })
      .positional(),
    country: field.text("Country", "Where you are, such as DE. The maker sees it").optional(),
  },
  async execute(client, input, run): Promise<CodeCheck> {
    const { unit } = input;
    const use = await relayUse(client, input, run);
    if (use.result === "wrong code") return { ...use, unit, warnings: [] };
    const { reasons } = await verifyAuthenticity(client.light, { unit });
    return { ...use, unit, warnings: reasons.filter((it) => it.code !== "NO_SEAL") };
  },
  report({ result: { result, firstUsedAt, warnings } }) {
    const messages = {
      "first use": `${warnings.length === 0 ? "GENUINE: the" : "The"} code matches, and this is its first use`,
      "already used": `ALREADY USED: the code was first used on ${firstUsedAt && formatTimestamp(firstUsedAt)}`,
      "wrong code": "WRONG CODE: the code does not belong to this unit",
      "scan the seal":
        "SCAN THE SEAL: a seal identifies this unit, so its code does not prove that the item is genuine",
    };
    return messages[result];
  },
});

async function relayUse(client: TaskClient, input: CodeInput, run: Run): Promise<CodeUse> {
  const { unit } = input;
  const before = await client.get(scratchCodes, unit);
  if (before === undefined) {
    const name = (await client.get(publicUnits, unit))?.serial ?? shortId("unit", unit);
    throw new InputError(
      `${name} has no scratch-off code`,
      "A label on it is not from its maker.",
      "NOT_FOUND",
    );
  }

  const { publicKey } = signerOfCode(client.light.chain, unit, input.code);
  if (!equalBytes(publicKey, before.key)) {
    return { result: "wrong code", firstUsedAt: undefined };
  }

  const nonce = await run.remember("nonce", () => randomBytes(CODE_NONCE_BYTES));
  const isUsable = before.firstUse === undefined && !(await isSealed(client, unit));
  if (isUsable || (await run.isSigned("code.use"))) {
    await run
      .submit("code.use", () => op("code.use", signCodeUse(client.light.chain, input, nonce)))
      .catch(ignoreLostRace);
  }

  const firstUse = (await client.get(scratchCodes, unit))?.firstUse;
  if (firstUse === undefined) {
    if (await isSealed(client, unit)) return { result: "scan the seal", firstUsedAt: undefined };
    throw new ClientError("STALE", scratchCodes.name, "the code's use is missing");
  }
  return {
    result: equalBytes(firstUse.nonce, nonce) ? "first use" : "already used",
    firstUsedAt: firstUse.at,
  };
}

async function isSealed(client: TaskClient, id: Id<"unit">): Promise<boolean> {
  const [unit, slots] = await Promise.all([client.get(publicUnits, id), client.get(sealSlots, id)]);
  return unit !== undefined && isIdentifiedBySeal(unit, slots);
}

/** Another check, or a new seal, came first. */
function ignoreLostRace(error: unknown): void {
  if (!(error instanceof TransactionError && ["CODE_USED", "UNIT_SEALED"].includes(error.code))) throw error;
}

export const assignMarket = task({
  name: "unit.assign-market",
  operations: ["unit.assignMarket"],
  audience: ["maker"],
  title: "Assign a market",
  summary: "State the market for which your unsold units are intended",
  details: "An order can also set the market of its units. A market cannot be changed.",
  examples: ["WHEEL-HUB-1 --market US,CA --as mia"],
  input: {
    ...UNSOLD_UNITS,
    market: field.text("Market", "EU, or country codes separated by commas. It cannot be changed"),
  },
  async execute(client, input, run) {
    const market = input.market.toUpperCase().replaceAll(" ", "");
    if (!/^[A-Z]{2}(?:,[A-Z]{2})*$/.test(market)) {
      throw new InputError(
        `${JSON.stringify(input.market)} is not a market`,
        "Use EU or two-letter country codes, separated by commas, such as US,CA.",
      );
    }
    for (const [at, batch] of batchesOf(await selectedUnits(client, input, run)).entries()) {
      await run.submit(`market ${at}`, () => batch.map((unit) => op("unit.assignMarket", { unit, market })));
    }
  },
  report: ({ shown }) => ({
    message: `Assigned the market ${shown.market}.`,
    next: [suggest("unit.diversions")],
  }),
});
